// Tests the functions that combine, compare and complete findings.
import { expect, test } from "vitest";
import { createFixCompleter, mergeLossFixes, USED_ATTACHMENTS } from "#analysis/doctor/assessment/loss-fixes";
import { referToPeer } from "#analysis/doctor/assessment/peer-contact";
import { createPathMatcher } from "#analysis/doctor/confirmation/finding-confirmer";
import { dryRunZone } from "#analysis/doctor/dry-run/zone-dry-run";
import { getPortFilter, getRouterFilter } from "#analysis/doctor/facts/filters/prefix-filters";
import { renameZoneFix } from "#analysis/doctor/facts/zones/zone-names";
import type { DoctorFinding } from "#analysis/doctor/index";
import {
  applyMutes,
  getCheck,
  listFixesWithTrace,
  runChecks,
  subtractFindings,
} from "#analysis/doctor/index";
import { findRejectedRoute } from "#analysis/doctor/reporting/report-rejected-routes";
import { selectSupportedFixes } from "#analysis/doctor/run/supported-fixes";
import { nbctlFix } from "#analysis/fixes/fixes";
import { clearColumn, setColumn, setKey } from "#analysis/fixes/nb-writes";
import { undoFix } from "#analysis/fixes/undo";
import { analyzeReachability } from "#analysis/reachability/index";
import { DENY_ADVERTISE_OPTION, DENY_LEARN_OPTION } from "#core/schema/keys/index";
import type { Fix } from "#core/util/problem";
import type { DeploymentFixture as Fixture } from "#test/harness/analysis/deployment-fixture";
import {
  advertise,
  combine,
  setRouter,
  setRouterPort,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import { addVms } from "../trace/fixtures.ts";
import type { Scenario } from "./check-tables.ts";
import { buildState } from "./check-tables.ts";

const ROW = { database: "nb", table: "Logical_Router", uuid: "router", name: "lr1" } as const;
const FINDING: DoctorFinding = {
  id: "IC0412:az1",
  code: "IC0412",
  name: "port-disabled",
  group: "ports",
  subject: "interconnection",
  severity: "error",
  zone: "az1",
  text: "a fault",
  rows: [ROW],
  fix: [],
};
const PATHS = { count: 2, isTotalLoss: false, zones: [], transits: [], example: "", trace: ["vm1", "vm2"] };

const format = (fixes: readonly Fix[]) => fixes.map(({ argv }) => argv.join(" "));

function getZone(scenario: Scenario) {
  const zone = buildState(scenario).loadedZones.get("az1");
  if (zone === undefined) throw new Error("zone az1 is not loaded");
  return zone;
}

test.each([
  ["the same column and row", "enabled", "enabled", "router", 1],
  ["another row", "enabled", "enabled", "other", 2],
  ["a column that the fix does not write", "name", "enabled", "router", 2],
  ["a column with many working values", "name", "name", "router", 2],
])("an undo of %s is kept unless the fix has its effect", (_, fixed, undone, record, count) => {
  const fault = { ...FINDING, fix: [nbctlFix("az1", [setColumn("Logical_Router", "lr1", fixed, "true")])] };
  const loss = { ...FINDING, fix: [undoFix("az1", [clearColumn("Logical_Router", record, undone)])] };
  expect(mergeLossFixes(fault, [loss, loss])).toHaveLength(count);
});

test.each([
  ["the fault's row", ROW, "lr1", "attach az1/lr1 ts1"],
  ["another row", { ...ROW, uuid: "other" }, "lr1", "attach az1/ROUTER SWITCH"],
])("an attachment that used %s fills in the names only of its own fault", (_, port, router, command) => {
  const fix = [{ zone: "az1", argv: ["attach", "az1/ROUTER", "SWITCH"], placeholders: ["ROUTER", "SWITCH"] }];
  const loss = { ...FINDING, [USED_ATTACHMENTS]: [{ zone: "az1", transit: "ts1", router, ports: [port] }] };
  expect(format(createFixCompleter([loss])({ ...FINDING, fix }).fix)).toEqual([command]);
});

test("a fix that must run in a peer is replaced by a message to that peer", () => {
  const fix = ["az1", "az2", null].map((zone) => ({ zone, argv: [String(zone)] }));
  const referred = referToPeer({ ...FINDING, fix, paths: PATHS }, ["az2"]);
  expect(format(referred.fix)).toEqual(["az1", "null"]);
  expect(referred.contact).toEqual({
    zone: "az2",
    message: "Please check OVN Interconnection in zone az2: a fault. This breaks 2 paths.",
  });
});

test.each([
  ["no paths", {}, []],
  ["paths", { paths: PATHS }, ["ovn-icctl trace vm1 vm2"]],
  ["paths that have disappeared", { paths: { ...PATHS, trace: [] } }, []],
  [
    "its own trace",
    { paths: PATHS, fix: [{ zone: null, argv: ["ovn-icctl", "trace"] }] },
    ["ovn-icctl trace"],
  ],
])("a finding with %s has at most one trace command", (_, members, commands) => {
  expect(format(listFixesWithTrace({ ...FINDING, ...members }))).toEqual(commands);
});

test.each([
  ["IC0412", "error", 0],
  ["IC0412", "warning", 1],
  ["IC0101", "note", 0],
] as const)("an error of %s that was known as %s counts as %i new findings", (code, severity, count) => {
  expect(subtractFindings([{ ...FINDING, code }], [{ ...FINDING, code, severity }])).toHaveLength(count);
});

test.each([
  ["2026-01-01T00:00:00.001Z", 0],
  ["2026-01-01T00:00:00.000Z", 1],
])("a mute until %s leaves %i findings at the start of 2026", (until, count) => {
  const mute = { code: FINDING.code, row: null, until, ids: [FINDING.id] };
  expect(applyMutes({ findings: [FINDING] }, [mute], new Date("2026-01-01")).diagnosis.findings).toHaveLength(
    count,
  );
});

test.each([
  ["the same ends", {}, {}, true],
  ["another source", { prefix: "10.8.0.0/16" }, {}, false],
  ["another destination", {}, { prefix: "10.8.0.0/16" }, false],
  ["another router", {}, { router: "lr9" }, false],
])("a path with %s matches an earlier one only if it is equal", (_, source, destination, matches) => {
  const { groups } = analyzeReachability(buildState(addVms));
  const moved = groups.map(({ sources, destinations }) => ({
    sources: sources.map((end) => ({ ...end, ...source })),
    destinations: destinations.map((end) => ({ ...end, ...destination })),
  }));
  expect(moved.map(createPathMatcher(groups))).toEqual([matches, matches]);
});

test.each([
  ["az9", "name=az9"],
  ["az1", "name=az1"],
  ["az2", "name=NAME"],
  [null, "name=NAME"],
])("the command that names az1 %s sets %s", (name, setting) => {
  expect(
    renameZoneFix(
      getZone((f) => f),
      name,
    ).argv.at(-1),
  ).toBe(setting);
});

test.each<[string, string, Scenario, unknown[]]>([
  ["ic-route-denylist", "OVN 23.03", (f) => f.runOvnController("az1", "23.03.1"), []],
  ["ic-route-denylist", "OVN 24.09", (f) => f.runOvnController("az1", "24.09.0"), [undefined]],
  [
    "ic-route-denylist",
    "ovn-ic-tools on OVN 23.03",
    setZoneOptions(1, { northd_internal_version: "23.03.1" }),
    [expect.stringContaining("is ovn-ic-tools or OVN 24.09 or later")],
  ],
])(
  "a fix that sets %s under %s is omitted or has the condition that it needs",
  (option, _, scenario, conditions) => {
    const fix = nbctlFix("az1", [setKey("NB_Global", ".", "options", option, "x")]);
    expect(selectSupportedFixes(buildState(scenario), [fix]).map(({ condition }) => condition)).toEqual(
      conditions,
    );
  },
);

test("a rejected route is an example only of the row and the option that reject it", () => {
  const zone = getZone(setRouterPort(1, "lr1-ts1", { options: { "ic-route-deny-learn": "10.0.2.0/24" } }));
  const { view } = zone;
  const port = view.nbIndexes.routerPortByName.get("lr1-ts1");
  const router = view.nb.Logical_Router.first();
  if (port === undefined || router === undefined) throw new Error("lr1 is missing");
  const filters = [
    getPortFilter(view, port, DENY_LEARN_OPTION),
    getPortFilter(view, port, DENY_ADVERTISE_OPTION),
    getRouterFilter(view, router, DENY_LEARN_OPTION),
  ];
  expect(filters.map((filter) => findRejectedRoute(dryRunZone(zone), filter) !== undefined)).toEqual([
    true,
    false,
    false,
  ]);
});

test.each<[string, Scenario, number]>([
  ["ovn-ic-tools", (f) => f, 1],
  ["OVN 23.03, which learns it", (f) => f.runOvnController("az1", "23.03.1"), 0],
])("a VIP's route is rejected under %s only if the controller enforces that", (_, scenario, count) => {
  const zone = getZone((f) => scenario(advertise(2, "10.8.0.7/32", { origin: "loadbalancer" })(f)));
  expect(
    dryRunZone(zone).rejections.filter(({ reason }) => reason === "load-balancer-not-allowed"),
  ).toHaveLength(count);
});

const addIpv6 = (f: Fixture) =>
  ([1, 2] as const).reduce(
    (next, n) => setRouterPort(n, `lr${n}-ls1`, { networks: [`10.0.${n}.1/24`, `fd0${n}::1/64`] })(next),
    addVms(f),
  );
const separate = (f: Fixture) =>
  ([1, 2] as const).reduce(
    (next, n) =>
      combine(
        setRouterPort(n, `lr${n}-ts1`, { options: { "ic-route-deny-learn": "10.0.0.0/8" } }),
        setRouter(n, {
          static_routes: [],
        }),
      )(next).drop(`az${n}.nb`, "Logical_Router_Static_Route"),
    f,
  );

test.each<[string, Scenario, string]>([
  ["that exchange IPv4 routes", addIpv6, "warning"],
  ["that filters separate", (f) => separate(addIpv6(f)), "note"],
])("a missing IPv6 transit address between routers %s has the listed severity", (_, scenario, severity) => {
  expect(runChecks(buildState(scenario), [getCheck("IC0605")]).findings).toMatchObject([
    { severity },
    { severity },
  ]);
});
