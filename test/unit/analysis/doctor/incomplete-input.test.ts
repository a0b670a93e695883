// Tests the reports for database files, for absent databases and for incomplete baselines.
import { expect, test } from "vitest";
import { getCheck, identifyComponentFault, runChecks } from "#analysis/doctor/index";
import { createAbsentDatabase } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import type { DeploymentFixture as Fixture } from "#test/harness/analysis/deployment-fixture";
import { STOPPED, UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import { advertise, combine, forgetRoutes, setRouterPort } from "#test/harness/analysis/fixture-mutations";
import { addVms } from "../trace/fixtures.ts";
import { addAssertion } from "./cases/ports.ts";
import type { Scenario } from "./check-tables.ts";
import { asPeer, buildState, itReports } from "./check-tables.ts";

const OFFLINE = { state: "unknown", text: "was not tested", hint: "connect", isOffline: true } as const;
const TIMING = "; the files may have been copied at different times";

const fromFiles = (f: Fixture) => f.setLiveness("az1", { controller: OFFLINE, northd: OFFLINE });
const withoutIc = ({ dumps }: Fixture): DeploymentDumps => ({
  ...dumps,
  icNb: createAbsentDatabase("icNb"),
  icSb: createAbsentDatabase("icSb"),
});
const run = (code: string, scenario: Scenario, baseline?: Scenario) =>
  runChecks(buildState(scenario), [getCheck(code)], { baseline: baseline && buildState(baseline) });

itReports("IC0703", [
  [
    "a stale route in files as a warning",
    combine(fromFiles, advertise(1, "10.8.0.0/16")),
    new RegExp(`^warning .*${TIMING}$`),
  ],
]);
itReports("IC0412", [
  [
    "a disabled port in files as an error",
    combine(fromFiles, setRouterPort(1, "lr1-ts1", { enabled: false })),
    /^error (?!.*the files)/,
  ],
]);
itReports("IC0209", [
  [
    "an unprocessed switch in files without IC-SB",
    (f) => withoutIc(fromFiles(f).add("az1.nb", "Logical_Switch", { name: "new" })),
    new RegExp(`${TIMING}$`),
  ],
]);

test("absent IC databases are not an outage", () => {
  expect(run("IC0412", withoutIc).icImpact).toBeUndefined();
});

test("a filter that blocks a family remains a warning without the IC databases", () => {
  const block = combine(
    addVms,
    forgetRoutes,
    setRouterPort(1, "lr1-ts1", { options: { "ic-route-filter-learn": "fd00::/8" } }),
  );
  expect(run("IC0503", (f) => withoutIc(block(f))).findings).toMatchObject([{ severity: "warning" }]);
});

const unchanged = (f: Fixture) => f;
test.each<[string, Scenario, Scenario, string[]]>([
  ["a zone that was a peer", asPeer, unchanged, ["az2: its NB or SB"]],
  [
    "a zone without any row",
    (f) => ({ ...withoutIc(f), zones: f.dumps.zones.slice(0, 1) }),
    unchanged,
    ["az2: its NB or SB"],
  ],
  ["a peer without IC-SB", withoutIc, asPeer, ["az2: IC-SB"]],
  ["a peer with IC-SB", asPeer, asPeer, []],
  [
    "a new zone",
    (f) =>
      asPeer(
        f
          .drop("ic.sb", "Route", "az2")
          .drop("ic.sb", "Port_Binding", "ts1-az2")
          .drop("ic.sb", "Gateway", "gw2")
          .drop("ic.sb", "Encap", "gw2")
          .drop("ic.sb", "Availability_Zone", "az2"),
      ),
    unchanged,
    [],
  ],
])("a baseline that has %s lacks the databases of the listed zones", (_, baseline, now, expected) => {
  const failed = run("IC0655", now, baseline).skipped.filter((skipped) => skipped.failed);
  expect(failed.map(({ reason }) => reason.replace(/^the paths to and from (\w+) .* lacks/, "$1:"))).toEqual(
    expected,
  );
});

test("an incomplete baseline does not affect the report of another check", () => {
  expect(run("IC0412", unchanged, asPeer).skipped).toEqual([]);
});

const assertUnknown = (f: Fixture) => addAssertion(addVms(f), { to_prefix: "10.0.2.0/23" });
const tagTenants = (f: Fixture, tags: readonly string[]) =>
  tags.reduce(
    (next, tag, i) =>
      setRouterPort(i === 0 ? 1 : 2, `lr${i + 1}-ts1`, {
        options: { "ic-route-tag": tag, "ic-route-learn-tag-rules": "allow:red,blue" },
      })(next).set("ic.sb", "Route", `az${i + 1}`, { external_ids: { "ic-route-tag": tag } }),
    f,
  );

test("an unknown assertion skips only its own check, for the whole switch", () => {
  expect(run("IC0651", assertUnknown).skipped).toMatchObject([
    { transit: "ts1", reason: "an assertion on ts1 is unknown (IC0654)" },
  ]);
  expect(run("IC0652", assertUnknown).skipped).toEqual([]);
});

test("an unknown assertion between tenants by tag counts only against its source", () => {
  const { skipped } = run("IC0651", (f) => tagTenants(assertUnknown(f), ["red", "blue"]));
  expect(skipped).toMatchObject([{ transit: "ts1", tag: "red" }]);
});

test("a forbidden path between tenants by tag names both routers", () => {
  const { findings } = run("IC0652", (f) =>
    tagTenants(addAssertion(addVms(f), { expect: "unreachable" }), ["red", "blue"]),
  );
  expect(findings[0]?.rows.map(({ name }) => name)).toEqual(expect.arrayContaining(["lr1", "lr2"]));
});

test.each([
  ["controller", STOPPED, false, "IC0215:az1"],
  ["controller", UNRESPONSIVE, false, "IC0205:az1"],
  ["controller", STOPPED, true, "IC0221:az1"],
  ["northd", STOPPED, false, "IC0209:az1"],
] as const)("a %s with the state %j and cron %s has the identity %s", (kind, liveness, runsFromCron, id) => {
  expect(identifyComponentFault({ zone: "az1", kind, liveness, runsFromCron })).toBe(id);
});
