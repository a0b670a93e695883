/** Tests the paths between the routers of one zone. OVSDB_TEST_RULE_SETS sets the number of random hubs of each kind. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { isLocalPath } from "#analysis/paths/paths";
import { deliversAny } from "#analysis/paths/total-loss";
import { analyzeReachability, compareReachability, predictReachability } from "#analysis/reachability/index";
import { computeStatus } from "#analysis/status/status";
import { CREATOR_KEY, SHARED_TRANSIT_KEY } from "#core/schema/keys/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { planChange } from "#operations/pipeline/index";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { expectPathsOfEveryPair } from "#test/harness/analysis/every-pair";
import { listEditsBetween } from "#test/unit/operations/pipeline/state-edits";
import type { HubRouter } from "./hub-fixture.ts";
import { buildHubFixture, convergeFixture } from "./hub-fixture.ts";
import { generateHubStates } from "./random-hubs.ts";
import { buildHub, DEFAULT_ROUTE } from "./tenant-hub.ts";

const COUNT = Number(process.env.OVSDB_TEST_RULE_SETS ?? 1);
const FILTERED = { transitOptions: { "ic-route-filter-learn": "10.9.0.0/16" } };
const VIA_SERVICE = { ...FILTERED, static_routes: [{ ip_prefix: "10.0.0.0/8", nexthop: "169.254.2.1" }] };

/** Builds two tenants in az1 and a service in az2. */
function buildTenants(first: Partial<HubRouter>, second = first): DeploymentFixture {
  return buildHubFixture({
    1: [
      { networks: ["10.1.1.1/24"], ...first },
      { networks: ["10.2.1.1/24"], ...second },
    ],
    2: [{ networks: ["10.9.0.1/24"] }],
  });
}

/** Removes the rows that attach a router of az1 to ts1. The caller updates the router's ports. */
function detach(fixture: DeploymentFixture, router: string): void {
  fixture
    .drop("az1.nb", "Logical_Router_Port", `${router}-ts1`)
    .drop("az1.nb", "Gateway_Chassis", `${router}-ts1`)
    .set("az1.nb", "Logical_Switch_Port", `ts1-${router}`, {
      type: "",
      options: { "router-port": undefined },
    });
}

const converge = async (fixture: DeploymentFixture) => (await convergeFixture(fixture)).getState();

const listLocalPaths = (state: DeploymentState) => analyzeReachability(state).groups.filter(isLocalPath);

/** Describes the paths from r1-1. */
function describeLocalPaths(state: DeploymentState): string[] {
  return listLocalPaths(state)
    .filter(({ sources }) => sources[0]?.router === "r1-1")
    .flatMap((group) =>
      group.destinations.map(
        ({ prefix }) => `${prefix} ${group.verdict}${deliversAny(group) ? " works" : ""}`,
      ),
    )
    .sort();
}

test.each<[string, string[], Partial<HubRouter>, Partial<HubRouter>?]>([
  ["no filter", ["10.2.1.0/24 reachable works"], {}],
  ["filters", ["10.2.1.0/24 blocked"], FILTERED],
  ["filters and a route through the service", ["10.2.1.0/24 reachable works"], VIA_SERVICE],
  [
    "a policy for UDP",
    ["10.2.1.0/24 blocked works"],
    { policies: [{ priority: 1, match: "udp", action: "drop" }] },
  ],
  ["a disabled port", ["10.2.1.0/24 broken"], VIA_SERVICE, { ...VIA_SERVICE, isDisabled: true }],
  [
    "filters and a common uplink",
    ["10.2.1.0/24 blocked", "192.0.2.0/24 blocked"],
    { ...FILTERED, ...DEFAULT_ROUTE },
  ],
])("two tenants of a hub with %s have the local paths %j", async (_, expected, first, second) => {
  expect(describeLocalPaths(await converge(buildTenants(first, second)))).toEqual(expected);
});

test("two tenants with the same network are not connected", async () => {
  const fixture = buildTenants({ networks: ["10.1.1.1/24"] }).set("az1.nb", "NB_Global", "az1", {
    options: { "ic-route-adv": "false" },
  });
  expect(describeLocalPaths(await converge(fixture))).toEqual(["10.1.1.0/24 not-connected"]);
});

test("a disabled port breaks no path from or to a network that both tenants use", async () => {
  const fixture = buildTenants(
    { networks: ["10.1.1.1/24", "10.5.0.1/24"] },
    { networks: ["10.2.1.1/24", "10.5.0.1/24"], isDisabled: true },
  );
  const paths = listLocalPaths(await converge(fixture)).flatMap(({ sources, destinations, verdict }) =>
    sources
      .filter(({ router }) => router === "r1-1")
      .flatMap((from) => destinations.map((to) => `${from.prefix} ${to.prefix} ${verdict}`)),
  );
  expect(paths.sort()).toEqual([
    "10.1.1.0/24 10.2.1.0/24 broken",
    "10.1.1.0/24 10.5.0.0/24 not-connected",
    "10.5.0.0/24 10.2.1.0/24 not-connected",
    "10.5.0.0/24 10.5.0.0/24 not-connected",
  ]);
});

test.each<[string, Partial<HubRouter>, Partial<HubRouter>]>([
  ["one has no network", {}, { networks: [] }],
  ["they have different address families", {}, { networks: ["fd00:2::1/64"] }],
  [
    "route tags separate them",
    { transitOptions: { "ic-route-tag": "red", "ic-route-learn-tag-rules": "allow:red" } },
    { transitOptions: { "ic-route-tag": "blue", "ic-route-learn-tag-rules": "allow:blue" } },
  ],
])("two routers on one switch have no local path if %s", async (_, first, second) => {
  const routers = [
    { networks: ["10.1.1.1/24"], ...first },
    { networks: ["10.2.1.1/24"], ...second },
  ];
  const state = await converge(buildHubFixture({ 1: routers, 2: [] }));
  expect(listLocalPaths(state)).toEqual([]);
});

test.each([
  [true, ["r1-2-ts1"]],
  [false, []],
])("linked routers have local paths only if both are on the switch: %s", async (expected, transitPorts) => {
  const link = (n: number) => ({
    name: `link${n}`,
    peer: `link${3 - n}`,
    mac: `02:00:00:00:aa:0${n}`,
    networks: [`100.64.0.${n}/30`],
  });
  const fixture = buildTenants({})
    .add("az1.nb", "Logical_Router_Port", link(1), link(2))
    .set("az1.nb", "Logical_Router", "r1-1", { ports: ["r1-1-ts1", "r1-1-p0", "link1"] })
    .set("az1.nb", "Logical_Router", "r1-2", { ports: [...transitPorts, "r1-2-p0", "link2"] });
  if (transitPorts.length === 0) detach(fixture, "r1-2");
  expect(describeLocalPaths(await converge(fixture)).length > 0).toBe(expected);
});

test("two routers that meet on a transit router have local paths", () => {
  const fixture = buildTenants({})
    .add("ic.nb", "Transit_Router", { name: "tr1" })
    .add("az1.nb", "Logical_Router", { name: "tr1", options: { "interconn-tr": "tr1" } });
  for (const i of [1, 2]) {
    const [router, own, copy] = [`r1-${i}`, `r1-${i}-tr1`, `tr1-r1-${i}`];
    const buildPort = (name: string, peer: string, host: number) => ({
      name,
      peer,
      mac: `02:00:00:00:b${i}:0${host}`,
      networks: [`100.64.${i}.${host}/30`],
    });
    const addRoute = (owner: string, ip_prefix: string, host: number) =>
      fixture.append("az1.nb", ["Logical_Router", owner, "static_routes"], "Logical_Router_Static_Route", {
        ip_prefix,
        nexthop: `100.64.${i}.${host}`,
      });
    detach(fixture, router);
    fixture
      .add("az1.nb", "Logical_Router_Port", buildPort(own, copy, 1))
      .set("az1.nb", "Logical_Router", router, { ports: [`${router}-p0`, own] })
      .append("az1.nb", ["Logical_Router", "tr1", "ports"], "Logical_Router_Port", {
        ...buildPort(copy, own, 2),
        options: { "interconn-tr": copy },
      });
    addRoute(router, "10.0.0.0/8", 2);
    addRoute("tr1", `10.${i}.1.0/24`, 1);
  }
  expect(describeLocalPaths(new DeploymentState(fixture.dumps))).toEqual(["10.2.1.0/24 reachable works"]);
});

test("a peer has no local paths", async () => {
  const state = await converge(buildTenants({}));
  const { dumps, rows } = state;
  const ofAz2 = new DeploymentState(
    { ...dumps, zones: dumps.zones.slice(1) },
    { ...rows, zones: rows.zones.slice(1) },
  );
  expect(describeLocalPaths(ofAz2)).toEqual([]);
});

const listFindings = (state: DeploymentState, baseline?: DeploymentState) =>
  runChecks(state, DOCTOR_CHECKS, { baseline })
    .findings.filter(({ paths }) => paths !== undefined)
    .map(({ code, severity, rows }) => `${code} ${severity} ${rows[0]?.name}`);

/** Describes the changes of the paths between r1-1 and r1-2, or between r1-1 and the router `other`. */
function describeChanges(before: DeploymentState, after: DeploymentState, other = "r1-2"): string[] {
  return compareReachability(before, after)
    .map(({ sources: [from], destinations: [to], effect, grade }) => [
      from?.router,
      to?.router,
      grade ?? effect,
    ])
    .filter((words) => words.includes("r1-1") && words.includes(other))
    .map((words) => words.join(" "))
    .sort();
}

test("routers without a route to each other are not connected, even with a default route", async () => {
  const fixture = buildTenants(DEFAULT_ROUTE);
  for (const zone of ["az1", "az2"] as const)
    fixture.set(`${zone}.nb`, "NB_Global", zone, { options: { "ic-route-adv": "false" } });
  const state = await converge(fixture);
  expect(new Set(listLocalPaths(state).map(({ verdict }) => verdict))).toEqual(new Set(["not-connected"]));
});

test("a static route opens a filtered path one way", async () => {
  const static_routes = [{ ip_prefix: "10.2.1.0/24", nexthop: "169.254.1.2" }];
  const state = await converge(buildTenants({ ...FILTERED, static_routes }, FILTERED));
  expect(
    listLocalPaths(state).map(({ sources, verdict, isOneWay }) => [sources[0]?.router, verdict, isOneWay]),
  ).toEqual([
    ["r1-1", "blocked", true],
    ["r1-2", "blocked", undefined],
  ]);
});

test.each<[string, string, (fixture: DeploymentFixture) => unknown]>([
  [
    "a filter",
    "closed",
    (fixture) =>
      fixture.set("az1.nb", "Logical_Router_Port", "r1-2-ts1", { options: FILTERED.transitOptions }),
  ],
  [
    "the detachment of one router",
    "removed",
    (fixture) =>
      fixture
        .drop("az1.nb", "Logical_Router_Port", "r1-2-ts1")
        .drop("az1.nb", "Gateway_Chassis", "r1-2-ts1")
        .drop("az1.nb", "Logical_Switch_Port", "ts1-r1-2")
        .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-r1-1", "ts1-r2-1"] })
        .set("az1.nb", "Logical_Router", "r1-2", { ports: ["r1-2-p0"] }),
  ],
])("after %s, a local path has the grade %s", async (_, grade, change) => {
  const fixture = buildTenants({});
  const before = await converge(fixture);
  change(fixture);
  expect(describeChanges(before, await converge(fixture))).toEqual([
    `r1-1 r1-2 ${grade}`,
    `r1-2 r1-1 ${grade}`,
  ]);
});

/** Adds the gateway gw3 to az1. The port of r1-2 prefers one gateway, and is active on another or the same. */
function placeSecondPort(preferred: string, active: string): DeploymentFixture {
  const fixture = buildTenants({}, { gateway: "gw1" });
  for (const database of ["az1.sb", "az2.sb"] as const)
    fixture
      .add(database, "Encap", { _uuid: "gw3", type: "geneve", ip: "192.0.2.33", chassis_name: "gw3" })
      .add(database, "Chassis", {
        name: "gw3",
        encaps: ["gw3"],
        other_config: database === "az1.sb" ? { "is-interconn": "true" } : { "is-remote": "true" },
      });
  return fixture
    .set("az1.nb", "Gateway_Chassis", "r1-2-ts1", { chassis_name: preferred })
    .set("az1.sb", "Port_Binding", "cr-r1-2-ts1", { chassis: active });
}

/** Makes both ports of az1 active on gw1. Static routes connect their routers without a run of the controllers. */
function buildColocatedPorts(preferred: string): DeploymentFixture {
  const fixture = placeSecondPort(preferred, "gw1");
  const routes = [
    ["r1-1", "10.2.1.0/24", "169.254.1.2"],
    ["r1-2", "10.1.1.0/24", "169.254.1.1"],
  ] as const;
  for (const [router, ip_prefix, nexthop] of routes)
    fixture.append("az1.nb", ["Logical_Router", router, "static_routes"], "Logical_Router_Static_Route", {
      ip_prefix,
      nexthop,
    });
  return fixture;
}

/** Makes ts1 a hub, and r1-2 its service. */
function makeService(fixture: DeploymentFixture): DeploymentFixture {
  const owner = { [CREATOR_KEY.name]: "hub" };
  return fixture
    .set("ic.nb", "Transit_Switch", "ts1", { external_ids: { ...owner, [SHARED_TRANSIT_KEY.name]: "true" } })
    .set("az1.nb", "Logical_Switch_Port", "ts1-r1-2", { external_ids: owner });
}

/** Plans a change of the fixture, and returns how the plan judges IC0428. */
async function judgeChange(
  fixture: DeploymentFixture,
  change: () => unknown,
  request = {},
): Promise<string[]> {
  const [rows, converged] = [new DeploymentState(fixture.dumps), await converge(fixture)];
  change();
  const edits = listEditsBetween(rows, new DeploymentState(fixture.dumps));
  const { errors, warnings } = await planChange(converged, { edits, ...request });
  return Object.entries({ refused: errors, warned: warnings }).flatMap(([verdict, problems]) =>
    problems.some(({ code }) => code === "IC0428") ? verdict : [],
  );
}

test.each([
  ["warned", "a router of a mesh", (fixture: DeploymentFixture) => fixture],
  ["refused", "a service", makeService],
])("a new path between differing gateways is %s if it leads to %s", async (verdict, _, prepare) => {
  const fixture = prepare(placeSecondPort("gw3", "gw3"));
  const setFilter = (value: string) =>
    fixture.set("az1.nb", "Logical_Router_Port", "r1-1-ts1", { options: { "ic-route-filter-learn": value } });
  setFilter("10.9.0.0/16");
  expect(await judgeChange(fixture, () => setFilter("10.0.0.0/8"))).toEqual([verdict]);
});

test.each([
  ["refused", "an edit", {}],
  ["warned", "a drain", { gatewayDrain: {} }],
])("the move of one port of a working path is %s in %s", async (verdict, _, request) => {
  const fixture = makeService(placeSecondPort("gw1", "gw1"));
  const move = () => fixture.set("az1.nb", "Gateway_Chassis", "r1-2-ts1", { chassis_name: "gw3" });
  expect(await judgeChange(fixture, move, request)).toEqual([verdict]);
});

test("differing gateways are one warning, and an error on the path to a hub's service", async () => {
  const fixture = placeSecondPort("gw3", "gw3");
  const state = await converge(fixture);
  expect(listFindings(state)).toEqual(["IC0428 warning r1-2-ts1"]);
  expect(computeStatus(state).hasFailingPaths).toBeUndefined();
  const withService = await converge(makeService(fixture));
  expect(listFindings(withService)).toEqual(["IC0428 error r1-1-ts1"]);
  expect(computeStatus(withService).hasFailingPaths).toBe(true);
});

test.each([
  ["gw1", "closed", true],
  ["gw3", "retired", false],
])(
  "a port that preferred %s and moves to gw3 loses its local paths as %s",
  async (preferred, grade, wasUsed) => {
    const fixture = buildColocatedPorts(preferred);
    const before = new DeploymentState(fixture.dumps);
    const after = new DeploymentState(
      fixture.set("az1.sb", "Port_Binding", "cr-r1-2-ts1", { chassis: "gw3" }).dumps,
    );
    expect(describeChanges(before, after)).toEqual([`r1-1 r1-2 ${grade}`, `r1-2 r1-1 ${grade}`]);
    const { broken } = predictReachability(before, after);
    expect(broken.filter(isLocalPath).map((paths) => paths.wasUsed)).toEqual([wasUsed, wasUsed]);
  },
);

test("a policy closes a local path that works only during a failover", () => {
  const fixture = buildColocatedPorts("gw3");
  const before = new DeploymentState(fixture.dumps);
  const policy = { priority: 1, match: "ip4", action: "drop" };
  fixture.append("az1.nb", ["Logical_Router", "r1-2", "policies"], "Logical_Router_Policy", policy);
  expect(describeChanges(before, new DeploymentState(fixture.dumps))).toEqual([
    "r1-1 r1-2 closed",
    "r1-2 r1-1 closed",
  ]);
});

test.each<[string, object, string, string[]]>([
  [
    "all traffic",
    {},
    "ip4.src == 10.1.1.0/24 && ip4.dst == 10.9.0.0/24",
    ["r1-1 r2-1 isolated", "r2-1 r1-1 closed"],
  ],
  [
    "one port",
    { protocol: "tcp", port: 22 },
    "ip4.dst == 10.9.0.0/24 && tcp.dst == 22",
    ["r1-1 r2-1 isolated"],
  ],
  [
    "a part of the lost traffic",
    { protocol: "tcp", port: 22 },
    "ip4.src == 10.1.1.0/24",
    ["r1-1 r2-1 closed", "r2-1 r1-1 closed"],
  ],
  [
    "another prefix",
    { to_prefix: "10.8.0.0/24" },
    "ip4.src == 10.1.1.0/24",
    ["r1-1 r2-1 closed", "r2-1 r1-1 closed"],
  ],
])("a policy and an assertion that forbids %s", async (_, restriction, match, expected) => {
  const policies = [{ priority: 1, match, action: "drop" }];
  const [before, after] = [await buildWithAssertion({}), await buildWithAssertion({ policies }, restriction)];
  expect(describeChanges(before, after, "r2-1")).toEqual(expected);
});

test("a filter that enforces an assertion loses neither direction", async () => {
  const after = await buildWithAssertion({ transitOptions: { "ic-route-filter-learn": "10.2.0.0/16" } });
  expect(describeChanges(await buildWithAssertion({}), after, "r2-1")).toEqual([
    "r1-1 r2-1 isolated",
    "r2-1 r1-1 isolated",
  ]);
});

/** Builds a hub on which r1-1 must not reach r2-1. */
function buildWithAssertion(first: Partial<HubRouter>, restriction = {}): Promise<DeploymentState> {
  const assertion = { from: "az1/r1-1", to: "az2/r2-1", expect: "unreachable", ...restriction };
  return converge(
    buildTenants(first, {}).set("ic.nb", "Transit_Switch", "ts1", {
      external_ids: {
        [SHARED_TRANSIT_KEY.name]: "true",
        "ovn-ic-assertions-test": JSON.stringify([assertion]),
      },
    }),
  );
}

test("the tenants that a filter separates share one result", async () => {
  const state = await buildHub("allow lists", () => DEFAULT_ROUTE);
  const { groups } = expectPathsOfEveryPair(state);
  const blocked = groups
    .filter(isLocalPath)
    .filter(({ verdict, sources }) => verdict === "blocked" && sources[0]?.router === "r1-2");
  expect(blocked.map(({ destinations }) => destinations.map(({ router }) => router))).toEqual([
    ["r1-3", "r1-4", "r1-5"],
  ]);
});

test.each(
  (["tags", "deny lists"] as const).flatMap((kind) =>
    Array.from({ length: COUNT }, (_, seed) => [kind, seed] as const),
  ),
)("a hub with %s and random rules %i has the local paths of tracing every pair", async (kind, seed) => {
  const [state] = await generateHubStates(kind, seed);
  const { groups } = expectPathsOfEveryPair(state);
  expect(groups.filter(isLocalPath)).not.toEqual([]);
});
