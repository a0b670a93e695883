// Tests the zone status that is computed from fixture rows. In addition, checks.test.ts compares `status`
// with `doctor` for every check.

import { expect, test } from "vitest";
import { applyMutes, DOCTOR_CHECKS, FindingConfirmer, runChecks } from "#analysis/doctor/index";
import { summarizeHealth } from "#analysis/monitoring/shards/health-summary";
import { countStaticTransitRoutes } from "#analysis/status/stages";
import { computeStatus, deriveStatus } from "#analysis/status/status";
import { summarizeStatus } from "#analysis/status/verdict";
import { formatStatus } from "#commands/icctl/subcommands/status/format";
import { selectPalette } from "#commands/shared/colors";
import { runSteps } from "#core/util/steps";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { readSnapshot, writeSnapshot } from "#deployment/state/snapshot";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { addOtherTenantPort } from "../doctor/cases/mutations.ts";
import { addAcl, addPolicy, setRoutes } from "../reachability/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

const getStatus = (dumps: DeploymentDumps) => computeStatus(new DeploymentState(dumps));
const getStates = (dumps: DeploymentDumps) => getStatus(dumps).zones.map(({ state }) => state);

/** Formats the status for a terminal with 80 columns. */
async function format({ dumps }: DeploymentFixture, verbose = false): Promise<string> {
  const palette = await selectPalette({ isTTY: true, columns: 80 }, { NO_COLOR: "1" });
  return formatStatus(getStatus(dumps), { verbose, live: true, muted: 0 }, palette);
}

/** Returns a fixture in which no zone has advertised or learned routes. */
function withoutRoutes(): DeploymentFixture {
  const fixture = new DeploymentFixture().drop("ic.sb", "Route");
  for (const n of [1, 2] as const)
    fixture
      .drop(`az${n}.nb`, "Logical_Router_Static_Route")
      .set(`az${n}.nb`, "Logical_Router", `lr${n}`, { static_routes: [] })
      .set(`az${n}.nb`, "NB_Global", `az${n}`, {
        options: { "ic-route-adv": "false", "ic-route-learn": "false" },
      });
  return fixture;
}

test("two connected zones are healthy", async () => {
  expect(await format(new DeploymentFixture())).toBe(
    [
      "Both zones are healthy.",
      "",
      "ZONE  STATE    DETAILS",
      "az1   healthy  1 gateway, 1 port, 1 route advertised, 1 learned",
      "az2   healthy  1 gateway, 1 port, 1 route advertised, 1 learned",
      "",
      "IC databases: 1 transit switch, 0 transit routers, 2 routes.",
      "Paths between zones: 2 not connected.",
      "Not tested: tunnel gw1/gw2 (run ovn-icctl gateway ping --watch).",
      "",
    ].join("\n"),
  );
});

test("other zones at fault are listed in natural order", async () => {
  const palette = await selectPalette({ isTTY: false }, {});
  const options = { verbose: true, live: true, muted: 0, otherZonesAtFault: ["az10", "az9", "az3"] };
  expect(formatStatus(getStatus(new DeploymentFixture().dumps), options, palette)).toContain(
    "Paths are broken by a fault in az3, az9, az10;",
  );
});

test("a stopped controller fails its zone, is shown before its stale rows, and survives a snapshot", async () => {
  const fixture = new DeploymentFixture()
    .set("az2.nb", "Logical_Router", "lr2", { ports: ["lr2-ts1"] })
    .drop("az2.nb", "Logical_Router_Port", "lr2-ls1");
  fixture.stopController("az2");
  const { dumps } = await readSnapshot(await writeSnapshot(fixture.dumps, "2026-11-29T00:00:00.000Z"));
  expect(getStatus(dumps).zones[1]).toMatchObject({
    state: "failed",
    code: "IC0215",
    text: "the controller (ovn-ic) of zone az2 is stopped or paused",
    occurrences: { examples: expect.arrayContaining([expect.stringMatching(/^IC070\d /)]) },
  });
});

test("a port that fails over to a chassis without is-interconn fails its zone", () => {
  const { dumps } = new DeploymentFixture().set("az1.sb", "Chassis", "gw1", {
    other_config: { "is-interconn": "false" },
  });
  expect(getStatus(dumps).zones[0]?.steps).toContainEqual(
    expect.objectContaining({ stage: "ports", state: "failed", code: "IC0405" }),
  );
});

test("a muted finding does not affect the state", () => {
  const fixture = new DeploymentFixture();
  fixture.stopController("az1").stopController("az2");
  const deployment = new DeploymentState(fixture.dumps);
  const report = runChecks(deployment, DOCTOR_CHECKS);
  const ids = report.findings.filter(({ zone }) => zone === "az1").map(({ id }) => id);
  const mute = { code: "IC0215", row: "az1", until: null, ids };
  const { zones } = deriveStatus(deployment, applyMutes(report, [mute], new Date()).diagnosis);
  expect(zones.map(({ state }) => state)).toEqual(["healthy", "failed"]);
  expect(zones[0]?.steps[1]).toEqual({
    stage: "controller",
    state: "healthy",
    text: "stopped or paused (muted)",
  });
});

test("a zone is unknown if its controller was not probed or a database was not read", () => {
  const fixture = new DeploymentFixture();
  const { dumps } = fixture;
  const zones = dumps.zones.map((zone, i) => (i === 0 ? zone : { ...zone, sb: buildUnreachable("sb") }));
  expect(getStates({ ...dumps, zones })).toEqual(["healthy", "unknown"]);
  expect(getStates({ ...dumps, zones: dumps.zones.slice(0, 1) })).toEqual(["healthy", "peer"]);
  expect(getStates({ ...dumps, zones: [] })).toEqual(["unknown", "unknown"]);
  expect(getStates({ ...dumps, icNb: buildUnreachable("icNb") })).toEqual(["unknown", "unknown"]);
  expect(getStates({ ...dumps, icSb: buildUnreachable("icSb") })).toEqual(["unknown", "unknown"]);
  fixture.liveness.delete("az2");
  expect(getStates(fixture.dumps)).toEqual(["healthy", "unknown"]);
});

test("an unbound port fails a zone whose databases are not configured", () => {
  const { dumps } = new DeploymentFixture().set("ic.sb", "Port_Binding", "ts1-az2", { gateway: "" });
  expect(getStatus({ ...dumps, zones: [] }).zones[1]).toMatchObject({
    state: "failed",
    text: "port ts1-az2 on ts1 is not bound to a gateway",
  });
});

test("zones that exchange no routes are degraded, and healthy once they have static routes", () => {
  const fixture = withoutRoutes();
  expect(getStates(fixture.dumps)).toEqual(["degraded", "degraded"]);
  for (const [n, other] of [
    [1, 2],
    [2, 1],
  ] as const) {
    const prefix = `10.0.${other}.0/24`;
    fixture
      .add(`az${n}.nb`, "Logical_Router_Static_Route", {
        _uuid: prefix,
        ip_prefix: prefix,
        nexthop: `169.254.100.${other}`,
      })
      .set(`az${n}.nb`, "Logical_Router", `lr${n}`, { static_routes: [prefix] });
  }
  const healthy = { state: "healthy", text: "1 gateway, 1 port, 1 static route" };
  expect(getStatus(fixture.dumps).zones).toMatchObject([healthy, healthy]);
});

test("a local static route does not count as a transit route if another tenant's port has its next hop", () => {
  const fixture = addOtherTenantPort("10.0.1.9")(withoutRoutes())
    .add("az1.nb", "Logical_Router_Static_Route", {
      _uuid: "local",
      ip_prefix: "0.0.0.0/0",
      nexthop: "10.0.1.9",
    })
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["local"] });
  const deployment = new DeploymentState(fixture.dumps);
  const counts = [...deployment.zones.values()].map((zone) => countStaticTransitRoutes(deployment, zone));
  expect(counts).toEqual([0, 0]);
});

/**
 * Returns a fixture in which az2 has the given options and az1 no longer has the route that it learned from
 * az2.
 */
function withdrawAz2(options: Record<string, string>): DeploymentFixture {
  return new DeploymentFixture()
    .set("az2.nb", "NB_Global", "az2", { options: { "ic-route-learn": "true", ...options } })
    .drop("ic.sb", "Route", "az2")
    .drop("az1.nb", "Logical_Router_Static_Route")
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] });
}

test("draining one of two zones leaves the other zone healthy", async () => {
  const fixture = withdrawAz2({ "ic-route-adv": "false", "ovn-ic-drained": "true" });
  expect(await format(fixture)).toMatch(/^1 zone is healthy; az2 is drained\.\n/);
});

test("a filter that denies every route fails no zone", () => {
  const fixture = withdrawAz2({ "ic-route-adv": "true" });
  fixture.set("az2.nb", "Logical_Router", "lr2", { options: { "ic-route-deny-adv": "10.0.0.0/8" } });
  expect(getStates(fixture.dumps)).toEqual(["healthy", "degraded"]);
});

test("the fix for a failed zone comes first, and the output fits 80 columns", async () => {
  const fixture = withoutRoutes();
  fixture.stopController("az2");
  const text = await format(fixture);
  expect(text).toMatch(/^az2 has failed; az1 is degraded \(routes missing\)\.\n/);
  expect(text.match(/^Next, for \w+/gm)).toEqual(["Next, for az2", "Next, for az1"]);
  const lines = `${text}${await format(fixture, true)}`.split("\n");
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
});

test("missing routes count against the zone whose option is off, unless a policy replaces them", () => {
  const fixture = withdrawAz2({ "ic-route-adv": "false" });
  expect(getStatus(fixture.dumps).zones).toMatchObject([
    { state: "healthy" },
    {
      state: "degraded",
      reason: "no-routes",
      text: expect.stringMatching(/router lr1 in az1 has no route to az2$/),
    },
  ]);
  addPolicy(fixture, { match: "ip4.dst == 10.0.2.0/24", action: "reroute", nexthops: ["169.254.100.2"] });
  expect(getStates(fixture.dumps)).toEqual(["healthy", "healthy"]);
});

test("the next step for a policy that breaks some traffic shows a path and the policy", async () => {
  const policy = { match: "ip4.dst == 10.0.2.0/25", action: "reroute", nexthops: ["10.0.1.99"] };
  expect(await format(addPolicy(createDeploymentWithVms(), policy))).toMatch(
    /^Next, for az1 .*\n {2}ovn-icctl trace .*\n {2}# inspection, in az1\n {2}ovn-nbctl --db=<REMOTE> list Logical_Router_Policy /m,
  );
});

test("a warning that affects no traffic leaves the zone healthy", () => {
  const { dumps } = new DeploymentFixture().set("az1.nb", "Logical_Switch_Port", "ts1-az1", {
    addresses: [],
  });
  expect(runChecks(new DeploymentState(dumps), DOCTOR_CHECKS).findings).toMatchObject([
    { severity: "warning" },
  ]);
  expect(getStates(dumps)).toEqual(["healthy", "healthy"]);
});

test("the zones are unknown if none of their paths can be evaluated, but a failure outranks that", async () => {
  const fixture = addAcl(createDeploymentWithVms(), "reg0 == 1");
  expect(await format(fixture)).toMatch(/^Neither zone could be fully checked; 2 paths are unknown\.\n/);
  expect(await format(fixture)).toMatch(/no path over ts1 can be evaluated: in az\d, /);
  expect(getStates(fixture.stopController("az2").dumps)).toEqual(["unknown", "failed"]);
});

test("a fault fails the zone that can repair it, and the other zone is affected", async () => {
  const fixture = createDeploymentWithVms().set("az1.nb", "Logical_Router_Port", "lr1-ts1", {
    enabled: false,
  });
  expect(await format(fixture)).toMatch(/^az1 has failed; 2 paths are broken\.\n/);
});

test.each([
  ["on-time", false, { state: "healthy" }],
  ["on-time", true, { state: "degraded", reason: "paths-waiting" }],
  ["no-interval", false, { state: "healthy" }],
  ["no-interval", true, { state: "degraded", reason: "paths-waiting" }],
  ["unknown", false, { state: "unknown" }],
  ["unknown", true, { state: "unknown" }],
  ["overdue", false, { state: "degraded", reason: "sync-overdue", code: "IC0221" }],
  ["overdue", true, { state: "failed", code: "IC0206" }],
] as const)(
  "a cron job that is %s (pending change: %s) gives %j, however long it is observed",
  (job, isPending, health) => {
    const fixture = createDeploymentWithVms().runFromCron("az1", job);
    const deployment = new DeploymentState((isPending ? setRoutes(fixture, "drop") : fixture).dumps);
    expect(deriveStatus(deployment, runChecks(deployment, DOCTOR_CHECKS)).zones[0]).toMatchObject(health);
    const tracker = new FindingConfirmer(1000);
    for (const now of [0, 1_000_000]) {
      const observation = tracker.observe(deployment, DOCTOR_CHECKS, now);
      expect(observation.awaited).toEqual(new Set());
      expect(deriveStatus(deployment, observation.report).zones[0]).toMatchObject(health);
      const { overdueChanges } = runSteps(summarizeHealth(deployment, deployment, observation, []));
      expect(overdueChanges.length > 0).toBe(health.state === "failed");
    }
  },
);

test("the overview shows the age of a cron job's last run", async () => {
  const text = await format(createDeploymentWithVms().runFromCron("az1", "overdue"));
  expect(text.replaceAll("\n", " ")).toContain(
    "Zone az1 runs sync from cron every 60 s, and is overdue; last successful run 10 min ago.",
  );
});

test("the monitor counts neither a muted fault nor its paths", () => {
  const { dumps } = createDeploymentWithVms().set("az1.nb", "Logical_Router_Port", "lr1-ts1", {
    enabled: false,
  });
  const deployment = new DeploymentState(dumps);
  const observation = new FindingConfirmer(1000).observe(deployment, DOCTOR_CHECKS, 0);
  const summarize = (ids: string[]) =>
    runSteps(
      summarizeHealth(deployment, deployment, observation, [{ code: "IC0412", row: null, until: null, ids }]),
    );
  expect(summarize([]).paths).toMatchObject([{ counts: { broken: 2 } }]);
  expect(summarize(observation.report.findings.map(({ id }) => id))).toMatchObject({
    zones: [{ state: "healthy" }, { state: "healthy" }],
    paths: [{ counts: { broken: 0, reachable: 0 } }],
  });
});

test("an unbound port of a zone that was not read is one finding", () => {
  const { dumps } = createDeploymentWithVms()
    .set("ic.sb", "Port_Binding", "ts1-az2", { gateway: "" })
    .set("az1.sb", "Port_Binding", "ts1-az2", { chassis: null });
  const { findings } = runChecks(
    new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1) }),
    DOCTOR_CHECKS,
  );
  expect(
    findings.filter(({ severity }) => severity === "error").map(({ code, zone }) => `${code} ${zone}`),
  ).toEqual(["IC0404 az2"]);
});

test("broken paths open the first line even if their finding is muted", () => {
  const { dumps } = createDeploymentWithVms().set("az1.nb", "Logical_Router_Port", "lr1-ts1", {
    enabled: false,
  });
  const deployment = new DeploymentState(dumps);
  const status = deriveStatus(deployment, { ...runChecks(deployment, DOCTOR_CHECKS), findings: [] });
  expect(summarizeStatus(status).text).toBe("2 paths are broken");
});

test("a zone without a name is called the local zone", async () => {
  const { dumps } = new DeploymentFixture().set("az1.nb", "NB_Global", "az1", { name: "" });
  const status = getStatus({
    ...dumps,
    zones: dumps.zones.slice(0, 1).map((zone) => ({ ...zone, name: null })),
  });
  const text = formatStatus(status, { verbose: false, live: true, muted: 0 }, await selectPalette({}, {}));
  expect(text).toMatch(/^The local zone has failed/);
  expect(text).toContain("Next, for the local zone (IC0201):\n  # in the local zone\n");
});
