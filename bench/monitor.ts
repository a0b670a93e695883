/**
 * Measures `ovn-icctl monitor` in a running deployment of the `tenants` benchmark.
 *
 *     eval "$(npm run -s bench -- tenants --tenants=1000 --runs=0 --keep | grep '^export')"
 *     npm run bench -- monitor [--faults=N] [--idle=SECONDS] [--churn=MINUTES]
 *
 * `--churn` adds and deletes a route, and disables or enables a port, once per second, and prints the memory.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import type { JsonValue } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { nb } from "#core/schema/nb";
import { describeTenant } from "#sandbox/layouts/tenants";

const POLL_INTERVAL_MS = 120;
/** Long enough for the reactions to a change to arrive. */
const SETTLE_MS = 3000;

const { values } = parseArgs({
  options: {
    faults: { type: "string", default: "10" },
    idle: { type: "string", default: "120" },
    churn: { type: "string", default: "0" },
  },
});
const remotes = process.env.OVN_NB_DB_az1;
if (remotes === undefined) {
  console.error(
    "bench: OVN_NB_DB_az1 is not set; the header of bench/monitor.ts shows how to start a deployment",
  );
  process.exit(1);
}
// The path is relative to dist/run, because the benchmark is bundled into that directory before it runs.
const program = join(import.meta.dirname, "../../bin/ovn-icctl");

/** Returns the CPU time of a full `status`, in seconds. Fields 16 and 17 of proc_pid_stat(5) count exited children. */
function measureStatus(): number {
  const read = () =>
    readFileSync("/proc/self/stat", "utf8")
      .split(" ")
      .slice(15, 17)
      .reduce((sum, ticks) => sum + Number(ticks) / 100, 0);
  const before = read();
  execFileSync(process.execPath, [program, "status", "--fail-on=never"]);
  return read() - before;
}

const statusSeconds = measureStatus();
const startedAt = performance.now();
const monitor = spawn(process.execPath, [program, "monitor", "--metrics-listen=0"], {
  // Keeps the monitor's token out of the home directory.
  env: { ...process.env, XDG_STATE_HOME: join(import.meta.dirname, "../.cache") },
});
process.once("exit", () => monitor.kill());
const url = /http:\S+/.exec(String(await once(monitor.stderr, "data")))?.[0] ?? "";
const client = await OvsdbClient.connect({ remotes, schema: nb });

/** Returns the value of a sample, or 0 if it is absent. */
async function read(sample: string): Promise<number> {
  const lines = (await (await fetch(url)).text()).split("\n");
  return Number(lines.find((line) => line.startsWith(`${sample} `))?.slice(sample.length) ?? 0);
}

const readCpuSeconds = () => read("process_cpu_seconds_total");
const readMemory = async () => `${((await read("process_resident_memory_bytes")) / 2 ** 20).toFixed(0)} MiB`;

while ((await read("ovn_ic_analysis_timestamp_seconds").catch(() => 0)) === 0) await delay(1000);
const tenants = await read('ovn_ic_transits{state="healthy"}');
console.log(`${tenants} healthy tenants; status: ${statusSeconds.toFixed(1)} s of CPU time`);
console.log(
  `first analysis: ${((performance.now() - startedAt) / 1000).toFixed(1)} s, ${(await readCpuSeconds()).toFixed(1)} s of CPU time, ${await readMemory()}`,
);

/** Spreads consecutive steps over the tenants. */
const getTenant = (step: number) => describeTenant(((step * 97) % tenants) + 1, { name: "az1", n: 1 });
const transact = (...operations: JsonValue[]) => client.session.request("transact", [nb.name, ...operations]);

function setEnabled(step: number, enabled: boolean): Promise<JsonValue> {
  const where = [["name", "==", getTenant(step).routerPort]];
  return transact({ op: "update", table: "Logical_Router_Port", where, row: { enabled } });
}

async function measureIdle(seconds: number): Promise<void> {
  // The garbage of the first analysis is collected in the first half minute.
  await delay(30_000);
  const before = await readCpuSeconds();
  for (let elapsed = 0; elapsed < seconds; elapsed += 5) await delay(5000).then(readCpuSeconds);
  const share = ((await readCpuSeconds()) - before) / seconds;
  console.log(`idle, scraped every 5 s: ${(100 * share).toFixed(2)}% of a core, ${await readMemory()}`);
}

async function measureFaults(count: number): Promise<void> {
  const times: number[] = [];
  const before = await readCpuSeconds();
  for (let step = 0; step < count; step++)
    for (const enabled of [false, true]) {
      const sample = `ovn_ic_transit_paths{transit_switch="${getTenant(step).transitSwitch}",verdict="broken"}`;
      const changedAt = performance.now();
      await setEnabled(step, enabled);
      while (((await read(sample)) === 0) !== enabled) await delay(POLL_INTERVAL_MS);
      if (!enabled) times.push((performance.now() - changedAt) / 1000);
      await delay(SETTLE_MS);
    }
  const cost = ((await readCpuSeconds()) - before) / (2 * count);
  times.sort((left, right) => left - right);
  console.log(
    `broken tenant visible: median ${times[count >> 1]?.toFixed(2)} s, maximum ${times.at(-1)?.toFixed(2)} s`,
  );
  console.log(`one change: ${cost.toFixed(3)} s of CPU time, ${(cost / statusSeconds).toFixed(3)} x status`);
}

async function measureChassisChange(command: string): Promise<void> {
  const before = await readCpuSeconds();
  execFileSync("ovn-sbctl", [`--db=${process.env.OVN_SB_DB_az1}`, ...command.split(" ")]);
  const settledAt = (Date.now() + SETTLE_MS) / 1000;
  while ((await read("ovn_ic_analysis_timestamp_seconds").catch(() => 0)) < settledAt) await delay(1000);
  console.log(`${command}: ${((await readCpuSeconds()) - before).toFixed(1)} s of CPU time`);
}

async function measureChurn(minutes: number): Promise<void> {
  const end = performance.now() + minutes * 60_000;
  for (let step = 0; performance.now() < end; step++) {
    const uuid = crypto.randomUUID();
    const where = [["name", "==", getTenant(step).router]];
    const mutate = (mutator: string) => ({
      op: "mutate",
      table: "Logical_Router",
      where,
      mutations: [["static_routes", mutator, ["uuid", uuid]]],
    });
    const row = { ip_prefix: `172.16.${step % 256}.0/24`, nexthop: "10.1.0.11" };
    await transact({ op: "insert", table: "Logical_Router_Static_Route", uuid, row }, mutate("insert"));
    await setEnabled(step, false);
    await delay(1000);
    await transact(mutate("delete"));
    await setEnabled(step, true);
    await delay(1000);
    if (step % 150 === 0)
      console.log(
        `churn, ${((performance.now() - end) / 60_000 + minutes).toFixed(0)} min: ${await readMemory()}`,
      );
  }
  console.log(
    `churn, ${minutes} min: ${await readMemory()}, ${await read("ovn_ic_analysis_evaluations_total")} evaluations`,
  );
}

if (Number(values.idle) > 0) await measureIdle(Number(values.idle));
if (Number(values.faults) > 0) await measureFaults(Number(values.faults));
await measureChassisChange(`set Chassis az1-gw1 hostname=host${process.pid}`);
await measureChassisChange("chassis-add az1-hv2 geneve 192.0.2.200");
await measureChassisChange("chassis-del az1-hv2");
if (Number(values.churn) > 0) await measureChurn(Number(values.churn));
console.log(`load average ${loadavg()[0]?.toFixed(1)}`);
await client.close();
monitor.kill();
