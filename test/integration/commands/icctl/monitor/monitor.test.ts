// Runs `ovn-icctl monitor` on a deployment that is large enough to be divided into shards.
import { get } from "node:http";
import { text as readText } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { Shard } from "#analysis/monitoring/shards/shard";
import type { GatewayList } from "#analysis/status/gateways";
import type { DeploymentStatus } from "#analysis/status/health";
import type { Topology } from "#analysis/topology/index";
import { HealthMonitor } from "#commands/icctl/health/health-monitor";
import { createMonitorExporter } from "#commands/icctl/subcommands/monitor/metrics";
import { resolveDeploymentEndpoints } from "#commands/shared/databases/endpoints";
import { serveExporter } from "#commands/shared/metrics/exporter";
import { joinCtlCommands } from "#sandbox/command-line";
import { describeTenant } from "#sandbox/layouts/tenants";
import { createTenants } from "#sandbox/tenants";
import type { RunningMonitor } from "#test/harness/icctl/monitor";
import { startMonitor } from "#test/harness/icctl/monitor";
import { shareTenants } from "#test/harness/icctl/tenants";
import { OVN_ICCTL_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { createRandom, pickRandom, SEED } from "#test/harness/random";
import { expectEventually, WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import { WriteRecorder } from "#test/harness/write-recorder";
import { PUBLIC_NETWORK_COMMANDS, TENANT_CHANGES } from "../scope/tenant-changes.ts";

const TENANTS = 24;
const PATHS = 2 * TENANTS;
const getSandbox = shareTenants({ tenants: TENANTS });
const getTenant = (number: number) => ({
  ...describeTenant(number, { name: "az1", n: 1 }),
  number,
  zone: "az1",
});

async function nbctl(...commands: readonly string[]): Promise<void> {
  await (await getSandbox()).run("ovn-nbctl", ["--wait=sb", ...joinCtlCommands(...commands)], "az1");
}

function expectMetric(
  monitor: RunningMonitor,
  metric: string,
  samples: Record<string, number>,
): Promise<void> {
  return expectEventually(() => monitor.read(`ovn_ic_${metric}`), samples);
}

async function expectHealthy(monitor: RunningMonitor): Promise<void> {
  await expectMetric(monitor, "paths", { reachable: PATHS });
  await expectMetric(monitor, "zone_state", { "az1 healthy": 1, "az2 healthy": 1 });
  await expectMetric(monitor, "transits", { healthy: TENANTS });
  await expectMetric(monitor, "transit_paths", {});
}

test("a scrape is answered between the shards of an analysis", async () => {
  const endpoints = resolveDeploymentEndpoints({}, (await getSandbox()).env);
  const monitor = new HealthMonitor(endpoints, {
    timeout: WAIT_TIMEOUT_MS,
    interval: 600_000,
    readMutes: () => [],
  });
  const server = await serveExporter(
    createMonitorExporter(() => monitor.report),
    "127.0.0.1:0",
  );
  // Each shard appears to take a second, so the result does not depend on the speed of the machine.
  const [evaluate, now] = [vi.spyOn(Shard.prototype, "evaluate"), performance.now.bind(performance)];
  vi.spyOn(performance, "now").mockImplementation(() => now() + 1000 * evaluate.mock.calls.length);
  onTestFinished(async () => {
    vi.restoreAllMocks();
    await Promise.all([monitor.close(), server.close()]);
  });
  const stop = new AbortController();
  let scrape: Promise<string> | undefined;
  await monitor.run(stop.signal, ({ isComplete }) => {
    scrape ??= new Promise((resolve, reject) =>
      get(`http://${server.address}/metrics`, (response) => resolve(readText(response))).on("error", reject),
    );
    if (isComplete) stop.abort();
  });
  expect(await scrape).toMatch(/^ovn_ic_analysis_evaluations_total [1-9]/m);
  expect(await scrape).toMatch(/^ovn_ic_analysis_timestamp_seconds 0$/m);
});

test("the web UI merges the shards into the verdict, zones and paths that `topology` prints", async () => {
  const { env } = await getSandbox();
  const monitor = await startMonitor(env, "--interval=600");
  await nbctl(`lrp-set-enabled ${getTenant(3).routerPort} disabled`);
  onTestFinished(() => nbctl(`lrp-set-enabled ${getTenant(3).routerPort} enabled`));
  await expectMetric(monitor, "transit_paths", { "ts-t3 broken": 2 });
  const summarize = ({ verdict, zones, destinations }: Topology) => ({
    verdict,
    zones: zones.map(({ name, state, steps }) => ({ name, state, steps })),
    destinations,
  });
  const { stdout } = await runProgram([...OVN_ICCTL_COMMAND, "topology", "--json"], {
    ...process.env,
    ...env,
  });
  const served = await (await monitor.request("/api/v1/topology")).text();
  expect(summarize(JSON.parse(served))).toEqual(summarize(JSON.parse(stdout)));
});

test("a policy that diverts half of a network degrades its tenant, and its paths count as partly broken", async () => {
  const monitor = await startMonitor((await getSandbox()).env, "--interval=600");
  await expectHealthy(monitor);
  await nbctl("lr-policy-add vpc-t5 10 ip4.dst==10.2.0.128/25 reroute 10.1.0.99");
  onTestFinished(() => nbctl("lr-policy-del vpc-t5"));
  await expectMetric(monitor, "fault", { "tenant ts-t5 degraded IC0650 broken-path routes": 1 });
  await expectMetric(monitor, "transit_paths", { "ts-t5 partly-broken": 2 });
  await expectMetric(monitor, "tenant_fault", {
    "transit-switch ts-t5 degraded tenant IC0650 broken-path": 1,
  });
  for (const [status, ...words] of [
    [2, "status"],
    [2, "doctor", "--switch=ts-t5"],
    [0, "status", "--switch=ts-t4"],
  ] as const)
    expect(
      await runProgram([...OVN_ICCTL_COMMAND, ...words, `--from=http://${monitor.address}`]),
    ).toMatchObject({ status });
  expect(await monitor.stop()).toBe(0);
  expect(monitor.readLog()).toMatch(/: warning: IC0650 az1: /);
});

test("a disabled port is reported for its tenant, and the other shards are not evaluated", async () => {
  const monitor = await startMonitor((await getSandbox()).env, "--interval=600");
  await expectHealthy(monitor);
  const countEvaluations = async () => (await monitor.read("ovn_ic_analysis_evaluations_total"))[""] ?? 0;
  const analyzedAt = await monitor.read("ovn_ic_analysis_timestamp_seconds");
  const before = await countEvaluations();
  await nbctl(
    "create Address_Set name=unused",
    'set NB_Global . external_ids:"neutron:liveness_check_at"=now',
    `lrp-set-enabled ${getTenant(7).routerPort} disabled`,
  );
  await expectMetric(monitor, "transit_paths", { "ts-t7 broken": 2 });
  await expectMetric(monitor, "fault", { "tenant ts-t7 failed IC0412 port-disabled ports": 1 });
  // One shard, and possibly the checks that count all domains.
  expect((await countEvaluations()) - before).toBeLessThanOrEqual(2);
  await expectMetric(monitor, "tenant_fault", {
    "transit-switch ts-t7 failed tenant IC0412 port-disabled": 1,
  });
  await expectMetric(monitor, "zone_state", { "az1 healthy": 1, "az2 healthy": 1 });
  await expectMetric(monitor, "transit_ports", {
    "az1 down": 1,
    "az1 redundant": TENANTS - 1,
    "az2 redundant": TENANTS,
  });
  await nbctl(`lrp-set-enabled ${getTenant(7).routerPort} enabled`);
  await expectHealthy(monitor);
  // No probe has run since the start, so the time of the analysis must not change.
  expect(await monitor.read("ovn_ic_analysis_timestamp_seconds")).toEqual(analyzedAt);
  expect(await monitor.stop()).toBe(0);
  expect(monitor.readLog()).toMatch(
    /: error: IC0412 az1: router port lrp-vpc-t7-ts-t7 .*: repaired: IC0412 /s,
  );
});

test.each([
  ["ic-sb", "stopped", "OVN_IC_Southbound unknown", "reachable"],
  ["az2/nb", "frozen", "az2 OVN_Northbound unknown", "unknown"],
])(
  "while %s is %s, no tenant is healthy, and only the zones that are read have path verdicts",
  async (name, fault, sample, verdict) => {
    const { env, processes } = await getSandbox();
    const monitor = await startMonitor(env, "--interval=1", "--timeout=3");
    await expectHealthy(monitor);
    const server = processes.get(name);
    if (server?.pid == null) throw new Error(`${name} is not running`);
    const { pid } = server;
    if (fault === "stopped") await server.stop();
    else {
      process.kill(pid, "SIGSTOP");
      onTestFinished(() => void process.kill(pid, "SIGCONT"));
    }
    await waitUntil(() => monitor.readLog().includes("cannot read"), "the monitor has lost the database");
    await expectMetric(monitor, "transits", { unknown: TENANTS });
    await waitUntil(
      async () => Object.keys(await monitor.read("ovn_ic_paths")).join() === verdict,
      `all paths are ${verdict}`,
    );
    expect(await monitor.read("ovn_ic_database_state")).toHaveProperty([sample]);
    expect(await monitor.read("ovn_ic_zone_state")).not.toHaveProperty(["az2 healthy"]);
    expect(await monitor.read("ovn_ic_component_state")).not.toHaveProperty(["az2 controller working"]);
    if (fault === "stopped") await server.start();
    else process.kill(pid, "SIGCONT");
    await expectHealthy(monitor);
  },
);

test("the controllers that could not reach a stopped IC-SB are not reported when it returns", async () => {
  const { env, processes } = await getSandbox();
  const monitor = await startMonitor(env, "--interval=1", "--timeout=1800");
  await processes.get("ic-sb")?.stop();
  await waitUntil(
    async () => "az1 controller not-working" in (await monitor.read("ovn_ic_component_state")),
    "a probe has found the disconnected controller",
  );
  // The next probe waits for the suspended controller, so the shards are evaluated before it ends.
  const pid = processes.get("az1/ovn-ic")?.pid;
  if (pid == null) throw new Error("the controller is not running");
  process.kill(pid, "SIGSTOP");
  onTestFinished(() => void process.kill(pid, "SIGCONT"));
  await processes.get("ic-sb")?.start();
  await waitUntil(() => monitor.readLog().includes("no longer reported: cannot read"), "IC-SB has returned");
  await expectMetric(monitor, "paths", { reachable: PATHS });
  process.kill(pid, "SIGCONT");
  await expectHealthy(monitor);
  await monitor.stop();
  expect(monitor.readLog()).not.toContain("IC0205");
});

test("SIGTERM ends the monitor while a probe waits for a frozen database", async () => {
  const { env, processes } = await getSandbox();
  const monitor = await startMonitor(env, "--interval=600", "--timeout=1800");
  const [pid, other] = [processes.get("ic-nb")?.pid, processes.get("az2/nb")];
  if (pid == null || other === undefined) throw new Error("a database is not running");
  process.kill(pid, "SIGSTOP");
  onTestFinished(async () => {
    process.kill(pid, "SIGCONT");
    await other.start();
  });
  // The loss of a database starts a probe that also reads the schemas.
  await other.stop();
  await waitUntil(() => monitor.readLog().includes("cannot read"), "the monitor has lost the database");
  expect(await monitor.stop()).toBe(0);
});

test("without any database, the monitor runs and counts no paths", async () => {
  const monitor = await startMonitor({}, "--ic-nb-db=unix:/nonexistent", "--ic-sb-db=unix:/nonexistent");
  expect(await monitor.read("ovn_ic_database_state")).toMatchObject({
    "OVN_IC_Northbound unknown": 1,
    "OVN_IC_Southbound unknown": 1,
  });
  expect(await (await fetch(`http://${monitor.address}/metrics`)).text()).not.toMatch(/^ovn_ic_paths/m);
  expect(await runOvnIc(await getSandbox(), "monitor", `--metrics-listen=${monitor.address}`)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("cannot listen"),
  });
});

function countKeys(keys: readonly string[]): Record<string, number> {
  return Object.fromEntries(keys.map((key) => [key, keys.filter((otherKey) => otherKey === key).length]));
}

test(`after random changes with seed ${SEED}, the metrics equal the results of status and gateway list, and the monitor has written nothing`, async () => {
  const sandbox = await getSandbox();
  const recorder = new WriteRecorder();
  const remotes = [
    `--ic-nb-db=${await recorder.intercept(sandbox.icNb)}`,
    `--ic-sb-db=${await recorder.intercept(sandbox.icSb)}`,
  ];
  for (const { name, nb, sb } of sandbox.azs.values())
    remotes.push(`--az=${name},nb=${await recorder.intercept(nb)},sb=${await recorder.intercept(sb)}`);
  const monitor = await startMonitor(sandbox.env, "--interval=1", ...remotes);
  const compare = async () => {
    const status: DeploymentStatus = JSON.parse((await runOvnIc(sandbox, "status", "--json")).stdout);
    const { ports }: GatewayList = JSON.parse((await runOvnIc(sandbox, "gateway", "list", "--json")).stdout);
    const reported = Object.keys(await monitor.read("ovn_ic_tenant_fault"));
    // Without a baseline, status cannot report a lost path, which can be the worst finding of its tenant.
    const losses = reported.filter((key) => key.includes(" IC0655 "));
    const faults = [...status.transits, ...status.detachedRouters].filter(
      ({ kind, name, code, state }) =>
        state === "failed" ||
        (code !== undefined && !losses.some((key) => key.startsWith(`${kind} ${name} `))),
    );
    expect({
      paths: await monitor.read("ovn_ic_paths"),
      zones: await monitor.read("ovn_ic_zone_state"),
      ports: await monitor.read("ovn_ic_transit_ports"),
      faults: reported
        .filter((key) => !losses.includes(key))
        .map((key) => key.replace(/ IC\d+ .*/, ""))
        .sort(),
    }).toEqual({
      paths: Object.fromEntries(Object.entries(status.paths ?? {}).filter(([, count]) => count > 0)),
      zones: countKeys(status.zones.map(({ zone, state }) => `${zone} ${state}`)),
      ports: countKeys(ports.map(({ zone, state }) => `${zone} ${state}`)),
      faults: faults.map(({ kind, name, state, cause }) => `${kind} ${name} ${state} ${cause}`).sort(),
    });
    return true;
  };
  await createTenants(sandbox, { tenants: TENANTS + 2, existing: TENANTS });
  await nbctl(...PUBLIC_NETWORK_COMMANDS);
  const random = createRandom(SEED);
  const tenants = Array.from({ length: TENANTS + 2 }, (_, i) => getTenant(i + 1));
  for (const change of Object.values(TENANT_CHANGES)) {
    const tenant = pickRandom(random, tenants);
    await nbctl(
      ...change(
        tenant,
        pickRandom(
          random,
          tenants.filter((otherTenant) => otherTenant !== tenant),
        ),
      ),
    );
  }
  await expect.poll(compare, { timeout: WAIT_TIMEOUT_MS }).toBe(true);
  await sandbox.run("ovn-ic-nbctl", ["ts-del", pickRandom(random, tenants).transitSwitch]);
  await expect.poll(compare, { timeout: WAIT_TIMEOUT_MS }).toBe(true);
  await monitor.stop();
  recorder.expectNoWrites();
});
