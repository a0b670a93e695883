/** Questions about the routes of one router: which are selected, redistributed, or bypassed by a translation. */
import { expect, test } from "vitest";
import { leadsToAggregator } from "#analysis/routing/aggregate-paths";
import { selectBestRoute } from "#analysis/routing/best-route";
import { isRejectionEnforced } from "#analysis/routing/controller-rules";
import { getEdgeNetworks } from "#analysis/routing/edge-networks";
import { isKubeOvnGatewayPolicy } from "#analysis/routing/kube-ovn-policies";
import { findRedistribution } from "#analysis/routing/redistribution";
import { isSeparateTable, lookupCoveringRoutes, lookupRoutes } from "#analysis/routing/route-lookup";
import { usesStaticRouting } from "#analysis/routing/static-routing";
import { buildProbePacket } from "#analysis/routing/transit-routes";
import { isTranslatedOnIngress } from "#analysis/routing/translated-destinations";
import { parsePrefix } from "#core/net/prefix";
import {
  addLoadBalancers,
  addNat,
  addPolicies,
  addRoutes,
  nat,
  route,
  setIcSb,
  setNb,
  setRelease,
  setRouter,
} from "#test/harness/analysis/fixture-mutations";
import type { Setup } from "../trace/scenarios.ts";
import {
  addAddressSet,
  addGatewayPort,
  addNeighborRouter,
  deployZone,
  onlyRoutes,
  pinRouter,
} from "../trace/scenarios.ts";

const [NETWORK, A, B] = ["10.0.2.0/24", "169.254.100.2", "169.254.100.3"];

function toPrefix(text: string) {
  const prefix = parsePrefix(text);
  if (prefix === null) throw new Error(`${text} is not a valid prefix`);
  return prefix;
}

const withOrigin = (origin: string, more = {}) => ({ options: { origin, ...more } });
const OVERRIDE = { "override-connected": "true" };
const BLUE = { route_table: "blue" };

test.each([
  ["static in one table", "26.09.0", ["ecmp", "ecmp"], {}, {}],
  ["static in two tables", "26.09.0", ["best", "best"], {}, BLUE],
  ["connected, and static in a table", "26.09.0", ["best", "unused"], withOrigin("connected"), BLUE],
  [
    "connected in a table, and static",
    "26.09.0",
    ["best", "best"],
    { ...withOrigin("connected"), ...BLUE },
    {},
  ],
  ["connected-dynamic and static", "26.09.0", ["best", "unused"], withOrigin("connected-dynamic"), {}],
  ["connected-dynamic and static", "26.03.1", ["ecmp", "ecmp"], withOrigin("connected-dynamic"), {}],
  [
    "overriding connected, and connected",
    "26.09.0",
    ["best", "unused"],
    withOrigin("connected", OVERRIDE),
    withOrigin("connected"),
  ],
  [
    "overriding connected, and overriding static",
    "26.09.0",
    ["unused", "best"],
    withOrigin("connected", OVERRIDE),
    withOrigin("static", OVERRIDE),
  ],
  [
    "static, and connected without an output port",
    "26.09.0",
    ["best", "unused"],
    {},
    { ...withOrigin("connected"), output_port: "gone" },
  ],
])("two routes that are %s, on OVN %s, are %j", (_, release, expected, first, second) => {
  const { view, router } = deployZone([
    onlyRoutes(route(NETWORK, A, first), route(NETWORK, B, second)),
    setRelease(1, release),
  ]);
  const { candidates } = selectBestRoute(view, router, NETWORK);
  const found = [A, B].map((address) => candidates.find(({ nexthop }) => nexthop === address));
  expect(found.map((candidate) => candidate?.tie ?? (candidate?.best ? "best" : "unused"))).toEqual(expected);
});

test.each([
  [[A], [null]],
  [
    [A, B],
    ["ecmp", "ecmp"],
  ],
])("src-ip routes via %j have the ties %j", (nexthops, ties) => {
  const { view, router } = deployZone([
    onlyRoutes(...nexthops.map((nexthop) => route("10.0.1.0/24", nexthop, { policy: "src-ip" }))),
  ]);
  const choices = lookupRoutes(
    view,
    router,
    buildProbePacket(toPrefix("10.9.0.1"), toPrefix("10.0.1.10")),
    "",
  );
  expect(choices.map((choice) => choice.route?.tie)).toEqual(ties);
});

test.each([
  ["blue", "red", true],
  ["blue", "blue", false],
  ["blue", "", false],
  ["", "blue", false],
  ["red", "blue", false],
])("with routes in the main table and in blue, %j is separate from %j: %s", (table, other, expected) => {
  const { view, router } = deployZone([addRoutes(1, route(NETWORK, A, BLUE))]);
  expect(isSeparateTable(view, router, table, other)).toBe(expected);
});

test.each<[string, boolean, Setup]>([
  ["only a learned route", false, []],
  ["a static route to the transit switch", true, [addRoutes(1, route("10.9.0.0/24", A))]],
  ["a static route to a VM", false, [addRoutes(1, route("10.9.0.0/24", "10.0.1.10"))]],
  [
    "a reroute to the transit switch",
    true,
    [addPolicies(1, { match: "ip4", action: "reroute", nexthops: [A] })],
  ],
  [
    "a reroute to a VM",
    false,
    [addPolicies(1, { match: "ip4", action: "reroute", nexthops: ["10.0.1.10"] })],
  ],
  [
    "an allow policy with a next hop",
    false,
    [addPolicies(1, { match: "ip4", action: "allow", nexthops: [A] })],
  ],
])("a router with %s uses static routing: %s", (_, expected, setup) => {
  const { view, router } = deployZone(setup);
  expect(usesStaticRouting(view, router)).toBe(expected);
});

test("the edge networks are the connected ones and those that are routed to a host", () => {
  const { view, router } = deployZone([
    addNeighborRouter(),
    addRoutes(
      1,
      route("10.4.0.9/24", "10.0.1.10"),
      route("10.5.0.0/24", "10.0.1.3"),
      route("10.6.0.0/24", A),
      route("10.7.0.0/24", "10.0.1.10", { policy: "src-ip" }),
      route("10.8.0.0/24", A, { output_port: "lr1-ls1" }),
      route("10.0.1.0/24", "10.0.1.10"),
      route("invalid", "10.0.1.10"),
    ),
  ]);
  expect([...getEdgeNetworks(view, router)].map(([prefix, { kind }]) => `${prefix} ${kind}`).sort()).toEqual([
    "10.0.1.0/24 connected",
    "10.4.0.0/24 routed",
  ]);
});

const redistribute = (tokens: string) =>
  setRouter(1, { options: { "dynamic-routing": "true", "dynamic-routing-redistribute": tokens } });
const setLearned = (columns: Record<string, unknown>) =>
  setNb(1, "Logical_Router_Static_Route", "10.0.2.1/24", columns);
const HUB_ROUTE = setLearned(withOrigin("connected-dynamic"));

test.each<[string, string | null, Setup]>([
  ["no dynamic routing", null, []],
  ["its origin", "connected lr1-ts1", [redistribute("static, connected")]],
  ["another origin", "connected ", [redistribute("static")]],
  [
    "another origin on the port",
    "connected ",
    [
      redistribute("connected"),
      setNb(1, "Logical_Router_Port", "lr1-ts1", { options: { "dynamic-routing-redistribute": "static" } }),
    ],
  ],
  ["no output port", "connected ", [redistribute("connected"), setLearned({ nexthop: "192.0.2.1" })]],
  ["a static route instead", null, [redistribute("static"), onlyRoutes(route(NETWORK, A))]],
  [
    "hub-spoke on 26.09",
    "hub-spoke lr1-ts1",
    [redistribute("hub-spoke"), HUB_ROUTE, setRelease(1, "26.09.0")],
  ],
  ["hub-spoke on 26.03", "static ", [redistribute("hub-spoke"), HUB_ROUTE, setRelease(1, "26.03.1")]],
])("the redistribution of a learned network with %s is %j", (_, expected, setup) => {
  const { view, router } = deployZone(setup);
  const found = findRedistribution(view, router, NETWORK);
  expect(found && `${found.token} ${found.ports.join()}`).toBe(expected);
});

const dnat = (more = {}) => addNat(1, nat("dnat", "192.0.2.1", "10.0.1.10", more));
const vip = (text: string) => addLoadBalancers(1, "lr1", { vips: { [text]: "" } });
const SET = addAddressSet(1, "set");

test.each<[string, string[], Setup]>([
  ["DNAT", ["lr1-ts1"], [dnat()]],
  ["DNAT on a gateway router", ["lr1-ts1", "lr1-ls1"], [dnat(), pinRouter(1)]],
  ["DNAT at a second gateway port", ["lr1-ls1"], [addGatewayPort(1), dnat({ gateway_port: "lr1-ls1" })]],
  ["SNAT", [], [dnat({ type: "snat" })]],
  ["DNAT with a match", [], [dnat({ match: "tcp" })]],
  ["DNAT with allowed addresses", [], [SET, dnat({ allowed_ext_ips: "set" })]],
  ["DNAT with exempted addresses", [], [SET, dnat({ exempted_ext_ips: "set" })]],
  ["a VIP", ["lr1-ts1"], [vip("192.0.2.1")]],
  ["a VIP with a port", [], [vip("192.0.2.1:80")]],
])("%s translates every request that enters through %j", (_, expected, setup) => {
  const { view, router, transitPort, localPort } = deployZone(setup);
  const ports = [transitPort, localPort].filter((port) =>
    isTranslatedOnIngress(view, router, port, toPrefix("192.0.2.1")),
  );
  expect(ports.map(({ name }) => name)).toEqual(expected);
});

test.each([
  ["kube-ovn", 29000, true],
  ["kube-ovn", 29001, false],
  ["other", 29000, false],
])("on a router of %s, priority %i is a gateway policy of kube-ovn: %s", (vendor, priority, expected) => {
  const { router } = deployZone([setRouter(1, { external_ids: { vendor } })]);
  expect(isKubeOvnGatewayPolicy(router, { priority })).toBe(expected);
});

test("OVN 23.03's controller enforces the deny list, but does not prefer dynamic routes", () => {
  const { zone } = deployZone([(fixture) => fixture.runOvnController("az1", "23.03.1")]);
  expect(isRejectionEnforced(zone, "deny-list")).toBe(true);
  expect(isRejectionEnforced(zone, "dynamic-route-wins")).toBe(false);
  expect(isRejectionEnforced(deployZone([]).zone, "dynamic-route-wins")).toBe(true);
});

const BACK = route("10.9.0.0/24", "169.254.100.1");
const OTHER_ADVERTISER = setIcSb("Route", "az1", { external_ids: { "lr-id": "other" } });

test.each<[string, string, boolean, Setup]>([
  ["has no route", "az2", true, []],
  ["has no route", "az1", false, []],
  ["routes it back", "az1", true, [addRoutes(2, BACK)]],
  ["routes a part of it back", "az1", false, [addRoutes(2, BACK, route("10.9.0.0/24", "10.0.2.10"))]],
  ["routes it back in another table", "az1", false, [addRoutes(2, { ...BACK, ...BLUE })]],
  ["routes it in a loop", "az1", false, [addRoutes(2, BACK), OTHER_ADVERTISER]],
  ["is a peer", "az1", false, ["az2 is a peer"]],
])(
  "if az2 %s, traffic that lr1 sends there reaches the advertiser in %s: %s",
  (_, advertiser, expected, setup) => {
    const { deployment, view, router } = deployZone([addRoutes(1, route("10.9.0.0/24", A)), ...setup]);
    const network = toPrefix("10.9.0.0/24");
    const [aggregate] = view.icSbIndexes.routeByZone.find(deployment.zones.get(advertiser)?.row?._uuid);
    const [choice] = lookupCoveringRoutes(view, router, network, "");
    expect(choice && aggregate && leadsToAggregator(deployment, view, choice, network, aggregate)).toBe(
      expected,
    );
  },
);
