// Suspends or defers the analyses of `monitor`, in a deployment that is evaluated as one shard.

import { expect, onTestFinished, test, vi } from "vitest";
import type { MonitorReport } from "#analysis/monitoring/reports/monitor-report";
import { RoundPause } from "#analysis/monitoring/round-pause";
import { Shard } from "#analysis/monitoring/shards/shard";
import { WorkloadPause } from "#analysis/monitoring/workload-pause";
import { HealthMonitor } from "#commands/icctl/health/health-monitor";
import { createMonitorExporter } from "#commands/icctl/subcommands/monitor/metrics";
import { resolveDeploymentEndpoints } from "#commands/shared/databases/endpoints";
import { serveExporter } from "#commands/shared/metrics/exporter";
import { LiveDeployment } from "#deployment/reader/index";
import { describeTenant } from "#sandbox/layouts/tenants";
import { shareTenants } from "#test/harness/icctl/tenants";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";

const TENANTS = 3;
const getSandbox = shareTenants({ tenants: TENANTS });

/** Makes each analysis run its first step, and then continue only when the test allows it. */
function holdAnalyses() {
  const counts = { started: 0, allowed: 0, finished: 0 };
  const { evaluate } = Shard.prototype;
  vi.spyOn(Shard.prototype, "evaluate").mockImplementation(function* (this: Shard, ...args) {
    const steps = evaluate.apply(this, args);
    // The checks of servers have their own shard.
    if (this.seeds !== null) return yield* steps;
    expect(steps.next().done).toBe(false);
    counts.started++;
    while (counts.allowed < counts.started) yield;
    const result = yield* steps;
    counts.finished++;
    return result;
  });
  onTestFinished(() => void vi.restoreAllMocks());
  return counts;
}

/** Runs a monitor in this process until the test ends. */
async function runMonitor(interval = 600_000) {
  const readMutes = vi.fn(() => []);
  const monitor = new HealthMonitor(resolveDeploymentEndpoints({}, (await getSandbox()).env), {
    timeout: WAIT_TIMEOUT_MS,
    interval,
    readMutes,
  });
  const exporter = { ...createMonitorExporter(() => monitor.report), cacheTtlMs: 0 };
  const server = await serveExporter(exporter, "127.0.0.1:0");
  const stop = new AbortController();
  const reports: MonitorReport[] = [];
  const running = monitor.run(stop.signal, (report) => reports.push(report));
  onTestFinished(async () => {
    stop.abort();
    await Promise.all([running, monitor.close(), server.close()]);
  });
  return { monitor, reports, readMutes, get: (path: string) => fetch(`http://${server.address}${path}`) };
}

function countReachable(report: MonitorReport | undefined): number | undefined {
  return report?.health.paths.reduce((sum, { counts }) => sum + counts.reachable, 0);
}

test("during the first analysis, the monitor is alive but not ready, and reports every zone as unknown", async () => {
  const analyses = holdAnalyses();
  const { get } = await runMonitor();
  await waitUntil(() => analyses.started === 1, "the first analysis has started");
  expect([(await get("/healthz")).status, (await get("/readyz")).status]).toEqual([200, 503]);
  const metrics = await (await get("/metrics")).text();
  expect(metrics).toMatch(/^ovn_ic_zone_state\{az="az1",state="unknown"\} 1$/m);
  expect(metrics).not.toMatch(/state="(healthy|working)"\} [1-9]|^ovn_ic_(paths|analysis_age_seconds)/m);
  expect(analyses.finished).toBe(0);
});

test("a change during an analysis affects only the next one, during which scrapes return the last result", async () => {
  const sandbox = await getSandbox();
  const analyses = holdAnalyses();
  const { contexts } = vi.spyOn(LiveDeployment.prototype, "takeChanges").mock;
  const { get, reports } = await runMonitor();
  await waitUntil(() => analyses.started === 1, "the first analysis has started");
  const ports = Array.from({ length: TENANTS }, (_, i) => describeTenant(i + 1, { name: "az1", n: 1 }));
  const setPorts = (state: string) =>
    sandbox.run(
      "ovn-nbctl",
      ports.flatMap(({ routerPort }) => ["--", "lrp-set-enabled", routerPort, state]),
      "az1",
    );
  await setPorts("disabled");
  onTestFinished(async () => void (await setPorts("enabled")));
  const replicated = (contexts[0] as LiveDeployment).replicas.find("nb", 0).rows("nb");
  await waitUntil(
    () => [...replicated.table("Logical_Router_Port")].some(({ enabled }) => enabled === false),
    "the replica has the change",
  );

  analyses.allowed = 1;
  await waitUntil(() => analyses.started === 2, "the change has started another analysis");
  expect(countReachable(reports[0])).toBe(2 * TENANTS);
  expect(reports[0]?.health.findings.filter(({ severity }) => severity === "error")).toEqual([]);
  const metrics = await (await get("/metrics")).text();
  expect(metrics).toContain(`ovn_ic_paths{verdict="reachable"} ${2 * TENANTS}\n`);
  expect(metrics).toMatch(/^ovn_ic_analysis_age_seconds \d/m);
  expect(analyses.finished).toBe(1);

  analyses.allowed = Number.POSITIVE_INFINITY;
  await waitUntil(() => countReachable(reports.at(-1)) === 0, "the result includes the change");
});

test("a round without new input reuses the state, and a change gives a new state", async () => {
  const sandbox = await getSandbox();
  const { monitor, reports } = await runMonitor();
  await waitUntil(() => {
    monitor.requestUpdate();
    return reports.length > 1 && reports.at(-1)?.deployment === reports.at(-2)?.deployment;
  }, "two rounds have shared their state");
  const { deployment, evaluations } = monitor.report;
  await sandbox.run("ovn-nbctl", ["acl-add", "net-t2", "to-lport", "10", "ip4", "allow"], "az1");
  await waitUntil(() => monitor.report.evaluations > evaluations, "the ACL has been evaluated");
  expect(monitor.report.deployment === deployment).toBe(false);
});

test("no round runs during the pause after a change, although the probes continue", async () => {
  const sandbox = await getSandbox();
  const { reports, readMutes } = await runMonitor(1);
  await waitUntil(() => reports.length > 1, "the initial rows have been evaluated");
  const { measureRound } = RoundPause.prototype;
  let reportsAtPause = 0;
  const measure = vi.spyOn(RoundPause.prototype, "measureRound");
  onTestFinished(() => measure.mockRestore());
  measure.mockImplementation(async function (this: RoundPause, ...args) {
    const { hasChange } = this;
    await measureRound.apply(this, args);
    if (!hasChange) return;
    this.endsAt += 600_000;
    reportsAtPause ||= reports.length + 1;
  });
  await sandbox.run("ovn-nbctl", ["acl-add", "net-t3", "to-lport", "10", "ip4", "allow"], "az1");
  await waitUntil(() => reportsAtPause > 0, "the change has started a pause");
  readMutes.mockClear();
  await waitUntil(() => readMutes.mock.calls.length > 2, "three more probes have ended");
  expect(reports).toHaveLength(reportsAtPause);
});

test("a pause defers a new VM while the analysis time advances, and a change of an ACL or chassis includes the VM", async () => {
  const sandbox = await getSandbox();
  const run = (program: "ovn-nbctl" | "ovn-sbctl", command: string) =>
    sandbox.run(program, command.split(" "), "az1");
  await run("ovn-sbctl", "chassis-add spare geneve 192.0.2.200");
  await run("ovn-nbctl", "--wait=sb sync");
  const admit = vi.spyOn(WorkloadPause.prototype, "admitChanges").mockReturnValue(false);
  onTestFinished(() => admit.mockRestore());
  const { get, reports } = await runMonitor(1);
  await waitUntil(() => countReachable(reports.at(-1)) === 2 * TENANTS, "all paths work");
  const isEvaluated = (vm: string) =>
    reports.at(-1)?.deployment.rows.zones[0]?.nb.table("Logical_Switch_Port").index(["name"]).count(vm) === 1;
  const addVm = (vm: string) => run("ovn-nbctl", `--wait=sb lsp-add net-t1 ${vm}`);

  await addVm("first");
  const start = reports.length;
  // Every sixth probe requests a full search, which must also wait.
  await waitUntil(
    () => new Set(reports.slice(start).map(({ analyzedAt }) => analyzedAt.epoch)).size > 6,
    "six more probes have advanced the analysis time",
  );
  expect(isEvaluated("first")).toBe(false);
  expect(await (await get("/metrics")).text()).toMatch(/^ovn_ic_analysis_deferred_seconds (?!0$)/m);

  await run("ovn-nbctl", "acl-add net-t1 to-lport 10 ip4 allow");
  await waitUntil(() => isEvaluated("first"), "the ACL has been evaluated");
  await addVm("second");
  await run("ovn-sbctl", "chassis-del spare");
  await waitUntil(() => isEvaluated("second"), "the deleted chassis has been evaluated");
  await addVm("third");
  admit.mockRestore();
  await waitUntil(
    () => isEvaluated("third") && reports.at(-1)?.deferredSince === undefined,
    "the pause has ended",
  );
});
