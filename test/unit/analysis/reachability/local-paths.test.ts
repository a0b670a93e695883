/** Tests the paths between the routers of one zone. OVSDB_TEST_RULE_SETS sets the number of random hubs of each kind. */
import { expect, test } from "vitest";
import { analyzeLocalPaths, analyzeReachability, hasLocalPaths } from "#analysis/reachability/index";
import { computeStatus } from "#analysis/status/status";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { copyState, expectLocalPathsOfEveryPair } from "#test/harness/analysis/every-pair";
import type { HubRouter } from "./hub-fixture.ts";
import { buildHubFixture, convergeFixture } from "./hub-fixture.ts";
import { generateHubStates } from "./random-hubs.ts";
import { buildHub, DEFAULT_ROUTE } from "./tenant-hub.ts";

const COUNT = Number(process.env.OVSDB_TEST_RULE_SETS ?? 1);
const ALL = () => true;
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

/** Describes the paths from r1-1. Also checks that they are found without a trace. */
function describeLocalPaths(state: DeploymentState): string[] {
  const groups = analyzeLocalPaths(state, ALL);
  expect(hasLocalPaths(copyState(state), ALL)).toBe(groups.length > 0);
  return groups
    .filter(({ sources }) => sources[0]?.router === "r1-1")
    .flatMap(({ verdict, works, destinations }) =>
      destinations.map(({ prefix }) => `${prefix} ${verdict}${works ? " works" : ""}`),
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
  const paths = analyzeLocalPaths(await converge(fixture), ALL).flatMap(
    ({ sources, destinations, verdict }) =>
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
  expect([hasLocalPaths(state, ALL), analyzeLocalPaths(state, ALL)]).toEqual([false, []]);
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

test("a peer has no local paths, and neither has a selection without the zone", async () => {
  const state = await converge(buildTenants({}));
  const { dumps, rows } = state;
  const ofAz2 = new DeploymentState(
    { ...dumps, zones: dumps.zones.slice(1) },
    { ...rows, zones: rows.zones.slice(1) },
  );
  expect(describeLocalPaths(ofAz2)).toEqual([]);
  expect(hasLocalPaths(state, ({ sources }) => sources[0]?.zone === "az2")).toBe(false);
});

test("the local paths change neither the paths between zones nor the status", async () => {
  const state = await converge(buildTenants(VIA_SERVICE, { ...VIA_SERVICE, isDisabled: true }));
  const untouched = copyState(state);
  expect(analyzeLocalPaths(state, ALL)).not.toEqual([]);
  expect(analyzeReachability(state)).toEqual(analyzeReachability(untouched));
  expect(computeStatus(state)).toEqual(computeStatus(untouched));
});

test("the tenants that a filter separates share one result", async () => {
  const state = await buildHub("allow lists", () => DEFAULT_ROUTE);
  const blocked = analyzeLocalPaths(state, ALL).filter(
    ({ verdict, sources }) => verdict === "blocked" && sources[0]?.router === "r1-2",
  );
  expect(blocked.map(({ destinations }) => destinations.map(({ router }) => router))).toEqual([
    ["r1-3", "r1-4", "r1-5"],
  ]);
  expectLocalPathsOfEveryPair(state);
});

test.each(
  (["tags", "deny lists"] as const).flatMap((kind) =>
    Array.from({ length: COUNT }, (_, seed) => [kind, seed] as const),
  ),
)("a hub with %s and random rules %i has the local paths of tracing every pair", async (kind, seed) => {
  const [state] = await generateHubStates(kind, seed);
  expect(hasLocalPaths(state, ALL)).toBe(true);
  expectLocalPathsOfEveryPair(state);
});
