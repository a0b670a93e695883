/**
 * Measures how abusive clients of `--metrics-listen` affect a controller's /healthz latency, route
 * advertisement latency, CPU use and memory use. Three phases alternate. The `quiet` phase has no clients,
 * and the `abusive` phase has 500. The `control` phase connects the same 500 clients to another daemon, which
 * shows the effect of the machine load alone.
 *
 *     npm run bench -- abusive-clients [--clients=N] [--seconds=N] [--rounds=N] [--checkout=DIRECTORY]
 *       [--port-only]
 *
 * `--checkout` measures another built checkout. With `--port-only`, the benchmark does not add routes.
 */
import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { OvsdbClient } from "ovsdb-client-ts";
import { nb } from "#core/schema/nb";
import { startSandbox } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";

// The path is relative to dist/run, because the benchmark is bundled into that directory before it runs.
const root = join(import.meta.dirname, "../..");
const readOption = (name: string, otherwise: string) =>
  process.argv.find((word) => word.startsWith(`--${name}=`))?.split("=")[1] ?? otherwise;
const CLIENTS = readOption("clients", "500");
const SECONDS = Number(readOption("seconds", "60"));
const ROUNDS = Number(readOption("rounds", "2"));
const CHECKOUT = readOption("checkout", root);
const withRoutes = !process.argv.includes("--port-only");

const sandbox = await startSandbox({ azs: ["az1"], routes: true });
const zone = sandbox.azs.get("az1");
if (zone === undefined) throw new Error("no zone");
const env = { ...process.env, ...sandbox.env, OVN_NB_DB: zone.nb, OVN_SB_DB: zone.sb, OVN_RUNDIR: zone.dir };
const log = join(zone.dir, "measured.log");
const daemon = startDaemon(log, env);
const otherLog = join(zone.dir, "other.log");
const variables = ["OVN_NB_DB", "OVN_SB_DB", "OVN_IC_NB_DB", "OVN_IC_SB_DB"];
const other = startDaemon(otherLog, {
  ...env,
  ...Object.fromEntries(variables.map((name) => [name, "unix:none"])),
});
const observer = await OvsdbClient.connect({ remotes: sandbox.icSb, database: "OVN_IC_Southbound" });

/** The measurements of one phase. */
interface Phase {
  readonly probes: number[];
  unanswered: number;
  readonly routes: number[];
  peak: number;
  cpu: number;
}

const PHASE_KINDS = ["quiet", "control", "abusive"] as const;
type PhaseKind = (typeof PHASE_KINDS)[number];

try {
  const port = await readMetricsPort(log);
  const otherPort = await readMetricsPort(otherLog);
  if (withRoutes) await connectRouter();
  await probe(port);
  const phases: Record<PhaseKind, Phase[]> = { quiet: [], control: [], abusive: [] };
  const start = readRss();
  console.log(
    `${CLIENTS} abusive clients, ${ROUNDS} rounds of ${SECONDS} s; initial RSS ${start.toFixed(0)} MiB`,
  );
  for (let round = 0; round < ROUNDS; round++) {
    for (const kind of PHASE_KINDS) {
      const clients = kind === "quiet" ? null : startAbusiveClients(kind === "abusive" ? port : otherPort);
      // Exclude process startup from the measurement in every phase.
      await delay(2000);
      const phase = await measure(port);
      phases[kind].push(phase);
      const connections = clients === null ? "" : `, ${await stopClients(clients)} connections`;
      console.log(
        `${kind}: ${formatPhase(phase)}, RSS up to +${(phase.peak - start).toFixed(0)} MiB${connections}`,
      );
    }
  }
  const routes = (kind: PhaseKind) => median(phases[kind].flatMap((phase) => phase.routes));
  if (withRoutes) {
    for (const kind of ["quiet", "control"] as const)
      console.log(`route latency, abusive / ${kind}: ${(routes("abusive") / routes(kind)).toFixed(2)}`);
  }
} finally {
  daemon.kill("SIGTERM");
  other.kill("SIGTERM");
  await observer.close();
  await sandbox.stop();
}

async function measure(port: number): Promise<Phase> {
  const phase: Phase = { probes: [], unanswered: 0, routes: [], peak: 0, cpu: 0 };
  const end = performance.now() + SECONDS * 1000;
  const cpu = readCpuTicks();
  const watch = setInterval(() => {
    phase.peak = Math.max(phase.peak, readRss());
  }, 100);
  const probing = (async () => {
    const under: Promise<void>[] = [];
    while (performance.now() < end) {
      under.push(
        probe(port).then(
          (milliseconds) => void phase.probes.push(milliseconds),
          () => void phase.unanswered++,
        ),
      );
      await delay(1000);
    }
    await Promise.all(under);
  })();
  if (withRoutes) await addRoutes(end, phase.routes);
  await probing;
  clearInterval(watch);
  phase.cpu = (readCpuTicks() - cpu) / SECONDS;
  return phase;
}

function formatPhase({ probes, unanswered, routes, cpu }: Phase): string {
  const ms = (values: readonly number[], part: number) => `${quantile(values, part).toFixed(1)} ms`;
  const parts = [
    `${probes.length} probes answered, median ${ms(probes, 0.5)}, worst ${ms(probes, 1)}, ${unanswered} timed out after 2 s`,
  ];
  if (routes.length > 0)
    parts.push(`${routes.length} routes, median ${ms(routes, 0.5)}, p95 ${ms(routes, 0.95)}`);
  return [...parts, `CPU ${cpu.toFixed(0)} %`].join("; ");
}

/** Sends one health probe, as a kubelet does. */
async function probe(port: number): Promise<number> {
  const began = performance.now();
  const response = await fetch(`http://127.0.0.1:${port}/healthz`, {
    signal: AbortSignal.timeout(2000),
    headers: { connection: "close" },
  });
  if ((await response.text()) !== "ok\n") throw new Error("unexpected reply from /healthz");
  return performance.now() - began;
}

function startAbusiveClients(port: number): ChildProcess {
  const script = [join(root, "scripts/run-ts.mjs"), join(root, "bench/abusive-clients/clients.ts")];
  return spawn(process.execPath, [...script, String(port), CLIENTS], { stdio: ["pipe", "pipe", "inherit"] });
}

/** Stops the clients and returns their connection count. */
async function stopClients(clients: ChildProcess): Promise<string> {
  let output = "";
  clients.stdout?.on("data", (chunk: Buffer) => {
    output += chunk.toString();
  });
  const ended = new Promise((resolve) => clients.once("close", resolve));
  clients.stdin?.end();
  await ended;
  return output;
}

function startDaemon(file: string, environment: NodeJS.ProcessEnv): ChildProcess {
  const words = ["--metrics-listen=0", `--log-file=${file}`, "-vconsole:off"];
  return spawn(process.execPath, [join(CHECKOUT, "bin/ovn-ic"), ...words], {
    env: environment,
    stdio: "ignore",
  });
}

async function readMetricsPort(file: string): Promise<number> {
  for (;;) {
    const [, port] = /metrics at http:\/\/127\.0\.0\.1:(\d+)\//.exec(read(file)) ?? [];
    if (port !== undefined) return Number(port);
    await delay(20);
  }
}

async function connectRouter(): Promise<void> {
  const nbctl = (...words: string[]) => sandbox.run("ovn-nbctl", words, "az1");
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  await nbctl("--timeout=60", "wait-until", "Logical_Switch", "ts1");
  await nbctl(
    ...joinCtlCommands(
      "lr-add lr1",
      "lrp-add lr1 lr1-net aa:aa:aa:aa:aa:01 10.0.1.1/24",
      "lrp-add lr1 lr1-ts1 aa:aa:aa:aa:aa:02 169.254.100.1/24",
      "lsp-add ts1 ts1-lr1",
      "lsp-set-type ts1-lr1 router",
      "lsp-set-addresses ts1-lr1 router",
      "lsp-set-options ts1-lr1 router-port=lr1-ts1",
    ),
  );
  await waitForAdvertisement("10.0.1.1/24");
  // Suspend northd, which is not being measured and would use more CPU than the controller.
  sandbox.processes.get("az1/northd")?.kill("SIGSTOP");
}

/**
 * Adds and removes routes one at a time, and records how long the controller takes to advertise each added
 * route.
 */
async function addRoutes(end: number, times: number[]): Promise<void> {
  const client = await OvsdbClient.connect({ remotes: zone?.nb ?? "", schema: nb });
  const replica = await client.replica({ Logical_Router: {}, Logical_Router_Static_Route: {} }).synced();
  const router = [...replica.table("Logical_Router")][0]?._uuid ?? "";
  for (let n = 0; performance.now() < end; n++) {
    const prefix = `172.16.${(n >> 8) & 255}.${n & 255}/32`;
    const add = replica.transaction();
    const made = add.insert("Logical_Router_Static_Route", { ip_prefix: prefix, nexthop: "10.0.1.9" });
    add.mutate("Logical_Router", router, "static_routes", "insert", [made]);
    const began = performance.now();
    const [result] = await Promise.all([add.commit(), waitForAdvertisement(prefix)]);
    times.push(performance.now() - began);
    if (result.status !== "committed") throw new Error(`cannot add a route: ${result.status}`);
    const remove = replica.transaction();
    for (const row of replica.table("Logical_Router_Static_Route"))
      remove.mutate("Logical_Router", router, "static_routes", "delete", [row._uuid]);
    await remove.commit();
    await delay(50);
  }
  await client.close();
}

/** Waits until a route is in IC-SB. */
async function waitForAdvertisement(prefix: string): Promise<void> {
  const rows = [{ ip_prefix: prefix }];
  const where = [["ip_prefix", "==", prefix]];
  const wait = {
    op: "wait",
    table: "Route",
    where,
    columns: ["ip_prefix"],
    until: "==",
    rows,
    timeout: 60_000,
  };
  const reply = JSON.stringify(
    await observer.session.request("transact", [observer.database, wait], { wait: true }),
  );
  if (reply.includes("error")) throw new Error(reply);
}

function read(path: string): string {
  try {
    return readFileSync(path, "latin1");
  } catch {
    return "";
  }
}

/** CPU time of the controller, in hundredths of a second (proc(5), /proc/PID/stat, fields 14 and 15). */
function readCpuTicks(): number {
  const stat = read(`/proc/${daemon.pid}/stat`);
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return Number(fields[11]) + Number(fields[12]);
}

/** Returns the controller's resident memory in MiB. */
function readRss(): number {
  return Number(/^VmRSS:\s+(\d+)/m.exec(read(`/proc/${daemon.pid}/status`))?.[1]) / 1024;
}

function median(values: readonly number[]): number {
  return quantile(values, 0.5);
}

function quantile(values: readonly number[], part: number): number {
  const sorted = values.toSorted((left, right) => left - right);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * part))] ?? Number.NaN;
}
