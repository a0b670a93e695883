/** Takes faults through the monitor's metrics and the shipped rules, and compares the alerts with the states. */
import { expect, test } from "vitest";
import type { DeploymentStatus, TenantStatus } from "#analysis/status/health";
import { computeStatus, deriveStatus } from "#analysis/status/status";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { followChange } from "#test/harness/analysis/loss-agreement";
import { sampleCases } from "#test/harness/combinations";
import type { Alert } from "#test/harness/icctl/alerts";
import { evaluateAlerts, scrapeMonitor } from "#test/harness/icctl/alerts";
import { SLOW_TEST_TIMEOUT_MS } from "#test/harness/wait";
import { CASES } from "#test/unit/analysis/doctor/cases/all";
import { addPolicy, addRoutedNetworks } from "#test/unit/analysis/reachability/fixtures";
import { createDeploymentWithVms } from "#test/unit/analysis/trace/fixtures";

/** Returns the severity of the alert that each failed or degraded subject must have. */
function getImpliedSeverities({ ic, zones }: DeploymentStatus, tenants: readonly TenantStatus[]) {
  const subjects = [
    { ...ic, name: "ic" },
    ...zones.map((status) => ({ ...status, name: status.zone })),
    ...tenants.filter(({ cause }) => cause === "tenant"),
  ];
  return Object.fromEntries(
    subjects
      .filter(({ state }) => state === "failed" || state === "degraded")
      .map(({ name, state }) => [name, state === "failed" ? "critical" : "warning"]),
  );
}

/** Returns the highest severity of the alerts of each subject. One alert can name several zones. */
function getSeverities(alerts: readonly Alert[] = []) {
  const pages = alerts.filter(({ severity }) => severity === "critical");
  return Object.fromEntries(
    [...alerts, ...pages].flatMap(({ az, tenant, kind, severity }) =>
      (az?.split(",") ?? [tenant ?? kind]).map((name) => [name, severity]),
    ),
  );
}

// One run of promtool evaluates all cases.
test("each doctor case raises the alerts that its states imply, and no others", {
  timeout: SLOW_TEST_TIMEOUT_MS,
}, async () => {
  const results = [];
  for (const { code, mutate } of sampleCases(CASES)) {
    const fixture = new DeploymentFixture();
    mutate(fixture);
    const deployment = new DeploymentState(fixture.dumps);
    const monitor = followChange(deployment, deployment);
    const status = deriveStatus(deployment, { findings: monitor.health.findings, skipped: [], paths: null });
    results.push({
      code,
      implied: getImpliedSeverities(status, monitor.health.tenants),
      scrape: await scrapeMonitor(monitor, deployment),
    });
  }
  const alerts = evaluateAlerts(results.map(({ scrape }) => scrape));
  for (const [i, { code, implied }] of results.entries())
    expect.soft(getSeverities(alerts[i]), `${code} (result ${i + 1})`).toEqual(implied);
});

test("a note has the severity label info", async () => {
  const fixture = new DeploymentFixture();
  CASES.find(({ code }) => code === "IC0107")?.mutate(fixture);
  const deployment = new DeploymentState(fixture.dumps);
  const scrape = await scrapeMonitor(followChange(deployment, deployment), deployment);
  expect(scrape).toMatch(/^ovn_ic_doctor_findings\{.*code="IC0107".*severity="info"/m);
});

const withRoutedNetwork = () =>
  addRoutedNetworks(createDeploymentWithVms(), ["172.16.1.0/24"]).set(
    "az1.nb",
    "Logical_Router_Static_Route",
    "172.16.1.0/24",
    { options: { origin: "static" } },
  );
const match = "ip4.dst == 172.16.1.0/24";

test.each([
  {
    change: "a policy that blocks one path",
    fixture: addPolicy(withRoutedNetwork(), { match, action: "drop" }),
    states: ["failed", "healthy"],
    alert: { alertname: "OvnIcFailed", az: "az1", check: "path-lost" },
  },
  {
    change: "a policy that breaks one path",
    fixture: addPolicy(withRoutedNetwork(), { match, action: "reroute", nexthops: ["10.0.1.99"] }),
    states: ["failed", "healthy"],
    alert: { alertname: "OvnIcFailed", az: "az1" },
  },
  {
    change: "a removed route",
    fixture: createDeploymentWithVms(),
    states: ["healthy", "degraded"],
    alert: { alertname: "OvnIcPathsRemoved", severity: "info" },
  },
])("$change gives the states of --baseline, and one alert", async ({ fixture, states, alert }) => {
  const baseline = new DeploymentState(withRoutedNetwork().dumps);
  const deployment = new DeploymentState(fixture.dumps);
  const monitor = followChange(baseline, deployment);
  for (const { zones } of [computeStatus(deployment, { baseline }), monitor.health])
    expect(zones.map(({ state }) => state)).toEqual(states);
  expect(evaluateAlerts([await scrapeMonitor(monitor, deployment)])).toMatchObject([[alert]]);
});
