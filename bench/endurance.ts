/**
 * Measures the daemon's CPU use while idle. Also measures its memory use after a million changes, and after a
 * simulated day of inactivity probes and reconnections.
 *
 *     npm run bench -- endurance [--seconds=N] [--changes=N] [--hours=N]
 *
 * Set OVSDB_TEST_CONTROLLER=c to measure OVN's ovn-ic from Debian sid. Set OVSDB_TEST_NATIVE=1 to measure the
 * single-executable build.
 */
import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import type { OvsSchema } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { nb } from "#core/schema/nb";
import { startSandbox } from "#sandbox/index";
import type { ZoneRemotes } from "#test/harness/databases/names";
import { getSandboxRemotes } from "#test/harness/databases/names";
import { SCHEMA_DIRECTORY } from "#test/harness/faults/controller-under-test";
import { DaemonInstance } from "#test/harness/faults/daemon-instance";
import { startZoneProxies } from "#test/harness/faults/zone-proxies";
import { printHead, printRow } from "./markdown.ts";

const readOption = (name: string, otherwise: number) =>
  Number(process.argv.find((word) => word.startsWith(`--${name}=`))?.split("=")[1] ?? otherwise);
const SECONDS = readOption("seconds", 30);
const CHANGES = readOption("changes", 1_000_000);
/** Simulated uptime. */
const HOURS = readOption("hours", 24);
/** The number of changes in one transaction. */
const BATCH_SIZE = 1000;
/** The simulated rates of inactivity probes and reconnections. */
const PROBES_PER_HOUR = 720;
const CUTS_PER_HOUR = 6;
const TICKS_PER_SECOND = 100;

let observer: OvsdbClient<OvsSchema> | null = null;
const sandbox = await startSandbox({ azs: ["az1"], routes: true, schemas: SCHEMA_DIRECTORY });
const zone = sandbox.azs.get("az1");
if (zone === undefined) throw new Error("no zone");
const remotes: ZoneRemotes = { nb: zone.nb, sb: zone.sb, icNb: sandbox.icNb, icSb: sandbox.icSb };
const active = new DaemonInstance(remotes, sandbox.dir);
await active.active;
const standby = new DaemonInstance(remotes, sandbox.dir);
await standby.waitForState("standby");
try {
  await connectRouter();
  if (SECONDS > 0) await measureIdleCost();
  if (CHANGES > 0) await measureChangeCost();
  await Promise.all([active.stop(), standby.stop()]);
  if (HOURS > 0) await measureUptimeCost();
} finally {
  await stop();
}

async function stop(): Promise<void> {
  await Promise.all([active.stop(), standby.stop(), observer?.close()]);
  await sandbox.stop();
}

function nbctl(...words: string[]): Promise<string> {
  return sandbox.run("ovn-nbctl", words, "az1");
}

async function connectRouter(): Promise<void> {
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await nbctl(
    "--wait=sb",
    "lr-add",
    "lr1",
    "--",
    "lrp-add",
    "lr1",
    "lr1-net",
    "aa:aa:aa:aa:aa:01",
    "10.0.1.1/24",
  );
  await nbctl("wait-until", "Logical_Switch", "ts1");
  await nbctl("lrp-add", "lr1", "lr1-ts1", "aa:aa:aa:aa:aa:02", "169.254.100.1/24");
  await nbctl("lsp-add", "ts1", "ts1-lr1", "--", "lsp-set-type", "ts1-lr1", "router");
  await nbctl("lsp-set-addresses", "ts1-lr1", "router");
  await nbctl("--wait=sb", "lsp-set-options", "ts1-lr1", "router-port=lr1-ts1");
  await waitForAdvertisement("10.0.1.1/24", true);
}

async function measureIdleCost(): Promise<void> {
  const server = sandbox.processes.get("ic-sb");
  if (server === undefined) throw new Error("no server");
  printHead(["Idle daemon"], ["CPU (% of a core)"]);
  await sampleIdle("Active", "Standby");
  await standby.pause();
  await sampleIdle("Active, with a paused standby", "Paused");
  await standby.resume();
  server.kill("SIGSTOP");
  await sampleIdle("Active, with IC-SB frozen", "Standby, with IC-SB frozen");
  server.kill("SIGCONT");
  server.kill("SIGKILL");
  await server.ended;
  await sampleIdle("Active, with IC-SB down", "Standby, with IC-SB down");
  await server.start();
}

/** Measures the CPU use of the active and the standby controller while they are idle. */
async function sampleIdle(ofActive: string, ofStandby: string): Promise<void> {
  await delay(2000);
  const before = [active, standby].map(({ child }) => readCpuTicks(child.pid));
  await delay(SECONDS * 1000);
  const spent = [active, standby].map(({ child }, i) => readCpuTicks(child.pid) - (before[i] ?? 0));
  for (const [i, name] of [ofActive, ofStandby].entries()) {
    const percent = ((spent[i] ?? 0) / TICKS_PER_SECOND / SECONDS) * 100;
    printRow(name, percent.toFixed(1));
  }
}

/** Adds and deletes routes, which the controller advertises and withdraws. */
async function measureChangeCost(): Promise<void> {
  // Suspend northd, which is not being measured and would use more CPU than the controller.
  sandbox.processes.get("az1/northd")?.kill("SIGSTOP");
  const client = await OvsdbClient.connect({ remotes: remotes.nb, schema: nb });
  const replica = await client.replica({ Logical_Router: {}, Logical_Router_Static_Route: {} }).synced();
  const router = [...replica.table("Logical_Router")][0]?._uuid ?? "";
  const began = performance.now();
  console.log();
  printHead([], ["Changes", "Time (s)", "Active daemon (MiB)", "Standby daemon (MiB)"]);
  for (let done = 0, i = 0; done < CHANGES; i++) {
    const route = (n: number) => `172.${16 + (i % 8)}.${n >> 8}.${n & 255}/32`;
    const add = replica.transaction();
    for (let n = 0; n < BATCH_SIZE; n++) {
      const made = add.insert("Logical_Router_Static_Route", { ip_prefix: route(n), nexthop: "10.0.1.9" });
      add.mutate("Logical_Router", router, "static_routes", "insert", [made]);
    }
    await add.commit();
    await waitForAdvertisement(route(BATCH_SIZE - 1), true);
    const remove = replica.transaction();
    for (const row of replica.table("Logical_Router_Static_Route"))
      remove.mutate("Logical_Router", router, "static_routes", "delete", [row._uuid]);
    await remove.commit();
    await waitForAdvertisement(route(BATCH_SIZE - 1), false);
    const before = done;
    done += 2 * BATCH_SIZE;
    for (const mark of [10_000, 100_000, 300_000, 1_000_000])
      if (before < mark && done >= mark) printProgress(done, began);
  }
  await client.close();
  sandbox.processes.get("az1/northd")?.kill("SIGCONT");
}

/**
 * Simulates hours of uptime in a few minutes. After each reconnection, checks that the controller still
 * advertises a route.
 */
async function measureUptimeCost(): Promise<void> {
  const all = getSandboxRemotes(sandbox);
  const zoneProxies = await startZoneProxies("az1", (database) => all.get(database) ?? "", true);
  const proxies = Object.values(zoneProxies.proxies);
  const controller = new DaemonInstance(zoneProxies.remotes, sandbox.dir);
  try {
    await controller.active;
    console.log();
    printHead([], ["Simulated hours", "Memory (MiB)"]);
    const print = (hour: number) => printRow(hour, formatRss(controller.pid));
    for (let hour = 0; hour < HOURS; hour++) {
      if (hour % 8 === 0) print(hour);
      for (let cut = 0; cut < CUTS_PER_HOUR; cut++) {
        for (let i = 0; i < PROBES_PER_HOUR / CUTS_PER_HOUR; i++)
          await Promise.all(proxies.map((proxy) => proxy.probe()));
        for (const proxy of proxies) proxy.cut();
        const prefix = `172.16.${hour}.${cut}/32`;
        await nbctl("lr-route-add", "lr1", prefix, "10.0.1.9");
        await waitForAdvertisement(prefix, true);
        await nbctl("lr-route-del", "lr1", prefix);
        await waitForAdvertisement(prefix, false);
      }
    }
    print(HOURS);
  } finally {
    await controller.stop();
    await zoneProxies.stop();
  }
}

async function waitForAdvertisement(prefix: string, isPresent: boolean): Promise<void> {
  const until = isPresent ? "==" : "!=";
  const rows = [{ ip_prefix: prefix }];
  const where = [["ip_prefix", "==", prefix]];
  const wait = { op: "wait", table: "Route", where, columns: ["ip_prefix"], until, rows, timeout: 60_000 };
  observer ??= await OvsdbClient.connect({ remotes: remotes.icSb, database: "OVN_IC_Southbound" });
  const reply = JSON.stringify(
    await observer.session.request("transact", [observer.database, wait], { wait: true }),
  );
  if (reply.includes("error")) throw new Error(reply);
}

function printProgress(done: number, began: number): void {
  const seconds = (performance.now() - began) / 1000;
  printRow(done, seconds.toFixed(0), ...[active, standby].map(({ child }) => formatRss(child.pid)));
}

/** CPU time of a process, in clock ticks (proc(5), /proc/PID/stat, fields 14 and 15). */
function readCpuTicks(pid = 0): number {
  const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return Number(fields[11]) + Number(fields[12]);
}

/** Formats the resident memory of a process in MiB. */
function formatRss(pid = 0): string {
  const kibibytes = Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "latin1"))?.[1]);
  return (kibibytes / 1024).toFixed(0);
}
