/**
 * Measures the CPU time that one change costs `ovn-icctl monitor`, in the deployment of the `tenants` benchmark with a
 * three-member IC-NB. The monitors of all builds run at the same time, and see the same changes.
 *
 *     npm run bench -- monitor-changes [--tenants=N] [--only=NAME,...] [--against=CHECKOUT] [--window=SECONDS]
 *
 * `--against` compares with another built checkout. `--only` selects scenarios by their key in `SCENARIOS`.
 * `--window` sets the time for which each row is measured. With 63, each row includes the monitor's rarest periodic
 * work: the probe of the servers, and the write of the working paths.
 */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { createServer } from "node:net";
import { loadavg, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { parseCount, selectEntries } from "./ctl/options.ts";
import type { Build } from "./large-zone/commands.ts";
import { readUsage, withMonitor } from "./large-zone/commands.ts";
import { waitUntilIdle } from "./large-zone/deployment.ts";
import { printHead, printRow } from "./markdown.ts";
import { MonitoredDeployment } from "./monitor-changes/deployment.ts";
import { SCENARIOS } from "./monitor-changes/scenarios.ts";
import { describeMachine } from "./sync/report.ts";

/** Exceeds the monitor's `--interval`, after which it has probed the servers and evaluated the changed VM ports. */
const MIN_REACTION_SECONDS = 12;
/** The window exceeds the monitor's longest pause. */
const IDLE_LIMITS = { windowMs: 4000, maxCpuMs: 200 };
const DEFAULT_IDLE_SECONDS = 20;
/** V8 collects the garbage of the first analysis within this time. */
const COLLECTION_DELAY_MS = 30_000;

const { values } = parseArgs({
  options: {
    tenants: { type: "string", default: "300" },
    only: { type: "string" },
    against: { type: "string" },
    window: { type: "string" },
  },
});
const tenants = parseCount("--tenants", values.tenants, 10);
const windowSeconds = values.window && parseCount("--window", values.window, MIN_REACTION_SECONDS);
const reactionMs = 1000 * (windowSeconds || MIN_REACTION_SECONDS);
const idleSampleMs = 1000 * (windowSeconds || DEFAULT_IDLE_SECONDS);
const scenarios = selectEntries("--only", values.only, SCENARIOS).map(([, scenario]) => scenario);
// The path is relative to dist/run, because the benchmark is bundled into that directory before it runs.
const root = join(import.meta.dirname, "../..");
const builds: Build[] = [
  { name: "ovn-ic-tools", checkout: root },
  ...(values.against === undefined ? [] : [{ name: "Baseline", checkout: values.against }]),
];

/** Returns the CPU time in seconds that each process uses during `action`. */
async function measureCpuTime(pids: readonly number[], action: () => Promise<unknown>): Promise<number[]> {
  const before = pids.map((pid) => readUsage(pid).cpuSeconds);
  await action();
  return pids.map((pid, i) => readUsage(pid).cpuSeconds - (before[i] ?? 0));
}

function waitForMonitors(pids: readonly number[]): Promise<void> {
  return waitUntilIdle(
    pids.map((pid) => ({ pid })),
    IDLE_LIMITS,
  );
}

function printValues(label: string, cells: readonly number[], digits = 2): void {
  const [own = 0, baseline] = cells;
  const ratio = baseline === undefined ? [] : [(own / baseline).toFixed(2)];
  printRow(label, ...cells.map((cell) => cell.toFixed(digits)), ...ratio);
}

async function printTable(deployment: MonitoredDeployment, pids: readonly number[]): Promise<void> {
  const columns = [...builds.map(({ name }) => name), ...(builds.length > 1 ? ["Ratio"] : [])];
  printHead([`Event, with ${tenants.toLocaleString("en-US")} tenants`], columns);
  await delay(COLLECTION_DELAY_MS);
  await waitForMonitors(pids);
  printValues(
    "Start (s)",
    pids.map((pid) => readUsage(pid).cpuSeconds),
  );
  const idle = await measureCpuTime(pids, () => delay(idleSampleMs));
  printValues(`Idle for ${idleSampleMs / 1000} s (s)`, idle);
  for (const { label, apply } of scenarios.flatMap((scenario) => scenario(deployment))) {
    const startedAt = performance.now();
    const seconds = await measureCpuTime(pids, async () => {
      await apply();
      await delay(reactionMs);
      await waitForMonitors(pids);
    });
    const idleSamples = (performance.now() - startedAt) / idleSampleMs;
    printValues(
      `${label} (s)`,
      seconds.map((total, i) => Math.max(total - idleSamples * (idle[i] ?? 0), 0)),
    );
  }
  printValues(
    "Peak memory (MiB)",
    pids.map((pid) => readUsage(pid).memory),
    0,
  );
  console.log(`\nMachine: ${describeMachine()}; load average ${loadavg()[0]?.toFixed(1)}.`);
}

/** Starts the monitors one after another, so that their first analyses do not compete. */
async function measureBuilds(deployment: MonitoredDeployment, pids: readonly number[]): Promise<void> {
  const build = builds[pids.length];
  if (build === undefined) return printTable(deployment, pids);
  const environment = { ...deployment.environment, XDG_STATE_HOME: stateHome };
  // A monitor on port 0 writes no state files.
  const args = [`--metrics-listen=${await findFreePort()}`];
  return withMonitor(build, environment, (pid) => measureBuilds(deployment, [...pids, pid]), { args });
}

async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

const deployment = await MonitoredDeployment.start(root, tenants);
const stateHome = mkdtempSync(join(tmpdir(), "monitor-changes-"));
try {
  await measureBuilds(deployment, []);
} finally {
  await deployment.stop();
  rmSync(stateHome, { recursive: true, force: true });
}
