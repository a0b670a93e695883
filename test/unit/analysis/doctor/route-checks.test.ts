// Tests the conditions and the messages of the checks of routes and aggregates.

import type { DeploymentFixture as Fixture, Row } from "#test/harness/analysis/deployment-fixture";
import {
  addLoadBalancers,
  addPolicies,
  addRoutes,
  advertise,
  combine,
  dropNb,
  forgetRoutes,
  route,
  setRelease,
  setRouter,
  setRouterPort,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import { aggregateInAz2, rejectInAz1 } from "./cases/aggregates.ts";
import { addVlanNetwork } from "./cases/gateway-ports.ts";
import { drainFixtureZone } from "./cases/load-balancers.ts";
import { nbUuid } from "./cases/mutations.ts";
import { addBgpRoute } from "./cases/route-conflicts.ts";
import { addTransitSnat, setGateways } from "./cases/traffic-loss.ts";
import type { Scenario } from "./check-tables.ts";
import { addNatAddresses, addVips, asPeer, itReports, itSuggests, learned } from "./check-tables.ts";

const [TO_AZ1, TO_AZ2] = ["169.254.100.1", "169.254.100.2"];
const AGGREGATE = { external_ids: { "ic-aggregate": "true" } };

const reroute = (match: string, nexthop: string, priority = 100) => ({
  priority,
  match,
  action: "reroute",
  nexthops: [nexthop],
});

/** Adds routes to lr2, which aggregates 10.0.2.0/23 and uses only the lower half. */
const aggregateWith = (f: Fixture, ...routes: Row[]) => addRoutes(2, ...routes)(aggregateInAz2(f));
const UPLINK = route("0.0.0.0/0", "10.0.2.9");
const aggregateWithLearnerDefault = combine(aggregateInAz2, addRoutes(1, route("0.0.0.0/0", "10.0.1.9")));
const aggregateWithPolicy =
  (policy: Row): Scenario =>
  (f) =>
    addPolicies(2, policy)(aggregateWith(f, UPLINK));
const UNUSED = "drops traffic to unused addresses such as 10.0.3.0/24,";

itReports("IC0634", [
  [
    "an aggregate that hides a default route",
    (f) => aggregateWith(f, UPLINK),
    `warning in az2: aggregate 10.0.2.0/23 of router lr2 ${UNUSED} which router az2/lr2 would otherwise reach by its default route`,
  ],
  [
    "an aggregate that hides a static route",
    (f) => aggregateWith(f, route("10.0.0.0/22", "10.0.2.9")),
    "by its static route 10.0.0.0/22",
  ],
  ["an aggregate that hides a discard route", (f) => aggregateWith(f, route("10.0.0.0/8", "discard"))],
  [
    "the unused upper quarter of an aggregate",
    (f) => aggregateWith(f, UPLINK, route("10.0.3.0/25", "10.0.2.9")),
    "such as 10.0.3.128/25,",
  ],
  [
    "the unused lower quarter of an aggregate",
    (f) => aggregateWith(f, UPLINK, route("10.0.3.128/25", "10.0.2.9")),
    "such as 10.0.3.0/25,",
  ],
  [
    "a half that only a src-ip route covers",
    (f) => aggregateWith(f, UPLINK, route("10.0.3.0/24", "10.0.2.9", { policy: "src-ip" })),
    UNUSED,
  ],
  [
    "an aggregate without a discard route",
    combine(
      aggregateInAz2,
      dropNb(2, "Logical_Router_Static_Route", "discard"),
      setRouter(2, { static_routes: ["10.0.1.1/24"] }),
      addRoutes(2, UPLINK),
    ),
  ],
  [
    "a hidden static route of a learning router",
    combine(aggregateInAz2, addRoutes(1, route("10.0.0.0/8", "10.0.1.9"))),
    "router az1/lr1 would otherwise reach by its static route 10.0.0.0/8",
  ],
  [
    "a learning router with its own route to the unused half",
    combine(aggregateInAz2, addRoutes(1, route("10.0.0.0/8", "10.0.1.9"), route("10.0.3.0/24", "10.0.1.9"))),
  ],
  [
    "a router that rejects the aggregate",
    (f) =>
      addRoutes(
        1,
        route("10.0.0.0/8", "10.0.1.9"),
      )(rejectInAz1(aggregateInAz2(f), { "ic-route-deny-learn": "10.0.2.0/23" })),
  ],
  [
    "a hidden route that leads to the aggregating router",
    combine(aggregateInAz2, addRoutes(1, route("10.0.0.0/8", TO_AZ2))),
  ],
  [
    "a hidden aggregate of another router",
    combine(
      aggregateInAz2,
      advertise(1, "10.0.0.0/16", AGGREGATE),
      addRoutes(2, learned("10.0.0.0/16", "static", { nexthop: TO_AZ1 })),
    ),
  ],
  [
    "a hidden learned route",
    combine(
      aggregateInAz2,
      advertise(1, "10.0.0.0/16"),
      addRoutes(2, learned("10.0.0.0/16", "static", { nexthop: TO_AZ1 })),
    ),
    "by its learned route 10.0.0.0/16",
  ],
  ["the default route of a learning router", aggregateWithLearnerDefault],
  [
    "a NAT address that a learning router's default route would reach",
    combine(aggregateWithLearnerDefault, addNatAddresses(1, "snat", "10.0.3.7")),
    "drops traffic to NAT address 10.0.3.7 of router az1/lr1, which router az1/lr1 would otherwise reach by its default route",
  ],
  [
    "a NAT address in the used half",
    combine(aggregateWithLearnerDefault, addNatAddresses(1, "snat", "10.0.2.7")),
  ],
  [
    "a NAT address that a gateway router translates first",
    combine(
      aggregateWithLearnerDefault,
      addNatAddresses(1, "snat", "10.0.3.7"),
      setRouter(1, {
        options: { chassis: "gw1" },
      }),
    ),
  ],
  ["a VIP of the aggregating router", combine(aggregateWithLearnerDefault, addVips(2, "10.0.3.7:80"))],
  ["a VIP of the learning router", combine(aggregateWithLearnerDefault, addVips(1, "10.0.3.7:80"))],
  [
    "another router's VIP in the unused half",
    (f) => addVips(1, "10.0.3.7:80")(aggregateWith(f, UPLINK)),
    "drops traffic to VIP 10.0.3.7 of router az1/lr1,",
  ],
  [
    "another zone's network behind a route over the transit switch",
    (f) => advertise(1, "10.0.3.0/25")(aggregateWith(f, route("10.0.0.0/8", TO_AZ1))),
    "drops traffic to 10.0.3.0/25 of zone az1,",
  ],
  [
    "only unused addresses if the hidden route is local",
    (f) => advertise(1, "10.0.3.0/25")(aggregateWith(f, UPLINK)),
    UNUSED,
  ],
  [
    "only unused addresses if the network is the zone's own",
    (f) => advertise(2, "10.0.3.0/25")(aggregateWith(f, route("10.0.0.0/8", TO_AZ1))),
    UNUSED,
  ],
  [
    "only unused addresses if the network is routed",
    (f) => advertise(1, "10.0.2.0/25")(aggregateWith(f, route("10.0.0.0/8", TO_AZ1))),
    UNUSED,
  ],
  [
    "only unused addresses if the network equals the aggregate",
    (f) => advertise(1, "10.0.2.0/23")(aggregateWith(f, route("10.0.0.0/8", TO_AZ1))),
    UNUSED,
  ],
  [
    "a reroute policy for a part of the unused half",
    aggregateWithPolicy(reroute("ip4.dst == 10.0.3.64/26", "10.0.2.8")),
    "to 10.0.3.64/26, which router az2/lr2 would otherwise reach by its policy 100 (ip4.dst == 10.0.3.64/26)",
  ],
  [
    "a reroute policy for a supernet",
    aggregateWithPolicy(reroute("ip4.dst == 10.0.0.0/8", "10.0.2.8")),
    "drops traffic to 10.0.3.0/24, which",
  ],
  ...["== 10.0.2.0/25", "!= 10.0.3.0/25", "== 0.0.0.0/0", "== 172.16.0.0/24"].map(
    (test) =>
      [
        `the default route, and not a policy for ip4.dst ${test}`,
        aggregateWithPolicy(reroute(`ip4.dst ${test}`, "10.0.2.8")),
        UNUSED,
      ] as const,
  ),
  [
    "the default route, and not an allow policy",
    aggregateWithPolicy({ priority: 0, match: "ip4.dst == 10.0.3.0/25", action: "allow" }),
    UNUSED,
  ],
]);

const withAz1Aggregate = (prefix: string, more: Row = {}): Scenario =>
  combine(aggregateInAz2, advertise(1, prefix, { ...AGGREGATE, ...more }));

itReports("IC0635", [
  [
    "identical aggregates",
    withAz1Aggregate("10.0.2.0/23"),
    "zones az1 and az2 advertise the same aggregate 10.0.2.0/23 on ts1: each zone drops the traffic",
  ],
  [
    "identical aggregates in different route tables",
    withAz1Aggregate("10.0.2.0/23", { route_table: "blue" }),
    "traffic may reach either zone",
  ],
  [
    "identical aggregates with unknown contributors",
    combine(advertise(1, "10.8.0.0/16", AGGREGATE), advertise(2, "10.8.0.0/16", AGGREGATE)),
    "each zone drops the traffic",
  ],
  [
    "identical aggregates with the same contributors",
    combine(
      aggregateInAz2,
      advertise(1, "10.0.2.0/23", {
        external_ids: { "ic-aggregate": "true", "lr-id": nbUuid("Logical_Router", "lr1") },
      }),
      setRouter(1, { options: { "ic-route-aggregate": "10.0.2.0/23" } }),
      setRouterPort(1, "lr1-ls1", { networks: ["10.0.2.7/24"] }),
    ),
    "traffic may reach either zone",
  ],
  [
    "a nested aggregate",
    withAz1Aggregate("10.0.3.0/24"),
    "aggregate 10.0.3.0/24 of zone az1 is within aggregate 10.0.2.0/23 of zone az2 on ts1",
  ],
  ["nested aggregates of one zone", combine(aggregateInAz2, advertise(2, "10.0.3.0/24", AGGREGATE))],
  [
    "another zone's network in an aggregate",
    combine(aggregateInAz2, advertise(1, "10.0.3.0/24")),
    "contains networks of other zones, such as 10.0.3.0/24 of zone az1",
  ],
  ["the zone's own network in an aggregate", combine(aggregateInAz2, advertise(2, "10.0.3.0/24"))],
  ["an ordinary route to the prefix of an aggregate", combine(aggregateInAz2, advertise(1, "10.0.2.0/23"))],
]);

const rejectAggregate = (f: Fixture) =>
  rejectInAz1(aggregateInAz2(f), { "ic-route-filter-learn": "10.0.2.0/24,10.0.3.0/24" });
const redistribute = (kinds: string): Scenario =>
  combine(
    aggregateInAz2,
    setRouter(1, {
      options: { "dynamic-routing": "true", "dynamic-routing-redistribute": kinds },
    }),
  );

itReports("IC0636", [
  [
    "a filter that accepts only the contributor",
    rejectAggregate,
    "warning in az1: router lr1 cannot reach 10.0.2.0/24 in aggregate 10.0.2.0/23 of zone az2: it rejects the aggregate (allow-list: ic-route-filter-learn=10.0.2.0/24,10.0.3.0/24)",
  ],
  [
    "two lost contributors",
    combine(rejectAggregate, addRoutes(2, route("10.0.3.0/24", "10.0.2.9"))),
    "cannot reach 10.0.2.0/24 (and 1 more network) in",
  ],
  [
    "only the contributor in the aggregate's route table",
    combine(rejectAggregate, addRoutes(2, route("10.0.3.0/24", "10.0.2.9", { route_table: "blue" }))),
    "cannot reach 10.0.2.0/24 in",
  ],
  [
    "a router with a static route to the aggregating router",
    combine(rejectAggregate, addRoutes(1, route("10.0.0.0/8", TO_AZ2))),
  ],
  ["a router that has not learned the aggregate yet", (f) => forgetRoutes(aggregateInAz2(f))],
  [
    "a static route that diverts a contributor",
    combine(aggregateInAz2, addRoutes(1, route("10.0.2.0/24", "10.0.1.9"))),
    "its static route 10.0.2.0/24 takes precedence over the aggregate",
  ],
  [
    "a static route to an unused part",
    combine(aggregateInAz2, addRoutes(1, route("10.0.3.0/24", "10.0.1.9"))),
  ],
  [
    "a connected network that equals the contributor",
    combine(aggregateInAz2, setRouterPort(1, "lr1-ls1", { networks: ["10.0.2.7/24"] })),
  ],
  [
    "a port in another route table",
    combine(aggregateInAz2, setRouterPort(1, "lr1-ls1", { options: { route_table: "blue" } })),
    "the aggregate does not apply to route table blue",
  ],
  [
    "a router that redistributes only connected routes",
    redistribute("connected"),
    "router lr1 does not redistribute 10.0.2.0/24 in aggregate 10.0.2.0/23 of zone az2",
  ],
  ["a router that redistributes static routes too", redistribute("connected,static")],
  ["a router that redistributes neither", redistribute("nat")],
]);

itReports("IC0633", [
  [
    "one invalid aggregate",
    setRouter(1, { options: { "ic-route-aggregate": "x" } }),
    'on lr1 has the invalid entry "x": ',
  ],
  [
    "two invalid aggregates",
    setRouter(1, { options: { "ic-route-aggregate": "x,y" } }),
    '"x" (and 1 more): ',
  ],
]);

const AGGREGATE_OPTIONS = { options: { "ic-route-aggregate": "10.8.0.0/16" } };
itReports("IC0638", [
  [
    "an empty aggregate that is still advertised",
    combine(aggregateInAz2, setRouterPort(2, "lr2-ls1", { networks: [] })),
  ],
  [
    "an empty aggregate that only another router advertises",
    combine(setRouter(1, AGGREGATE_OPTIONS), advertise(2, "10.8.0.0/16")),
    "aggregate 10.8.0.0/16 is not advertised",
  ],
]);

const OVERRIDE = { options: { "override-connected": "true" } };
const advertiseInBoth = (f: Fixture, prefix: string, first: Row = {}, second = first) =>
  combine(advertise(1, prefix, first), advertise(2, prefix, second))(f);
const fromBgp = (n: number) => ({
  external_ids: { "nb-id": nbUuid("Logical_Router", `lr${n}`), "lr-id": nbUuid("Logical_Router", `lr${n}`) },
});
const tagged = (tag: string) => ({ external_ids: { "ic-route-tag": tag } });
const TOO_MANY = Array.from({ length: 21 }, (_, i) => `10.8.${i}.0/24`);
const twenty = (text: string) => Array<string>(20).fill(text);

itReports("IC0608", [
  [
    "two static routes",
    (f) => advertiseInBoth(f, "10.8.0.0/16"),
    "warning in ic: zones az1 and az2 advertise the same prefix 10.8.0.0/16 on ts1: traffic may reach any of them",
  ],
  [
    "routes with different origins",
    advertise(2, "10.0.1.0/24"),
    "zones az1 (connected) and az2 (static) advertise",
  ],
  [
    "an intended override as a note",
    advertise(2, "10.0.1.0/24", OVERRIDE),
    /^note .*: zone az2 sets override-connected$/,
  ],
  [
    "an override on a connected route",
    advertise(2, "10.0.1.0/24", { ...OVERRIDE, origin: "connected" }),
    "warning",
  ],
  ["two overrides", (f) => advertiseInBoth(f, "10.8.0.0/16", OVERRIDE), "warning"],
  ["two default routes", (f) => advertiseInBoth(f, "0.0.0.0/0")],
  ["two aggregates", (f) => advertiseInBoth(f, "10.8.0.0/16", AGGREGATE)],
  ["an aggregate and an ordinary route", (f) => advertiseInBoth(f, "10.8.0.0/16", AGGREGATE, {}), "warning"],
  ["two routes from BGP", (f) => advertiseInBoth(f, "10.8.0.0/16", fromBgp(1), fromBgp(2))],
  [
    "a route from BGP and a static route",
    (f) => advertiseInBoth(f, "10.8.0.0/16", fromBgp(1), {}),
    "warning",
  ],
  ["two routes of one zone", advertise(1, "10.0.1.0/24")],
  ["routes with different tags", (f) => advertiseInBoth(f, "10.8.0.0/16", tagged("red"), tagged("blue"))],
  ["routes with the same tag", (f) => advertiseInBoth(f, "10.8.0.0/16", tagged("red")), "warning"],
  [
    "different tags if the routes of a peer are unknown",
    (f) => asPeer(advertiseInBoth(f, "10.8.0.0/16", tagged("red"), tagged("blue"))),
    "warning",
  ],
  [
    "20 of 21 duplicates",
    (f) => TOO_MANY.reduce((next, prefix) => advertiseInBoth(next, prefix), f),
    ...twenty("the same prefix"),
  ],
]);

itReports("IC0609", [
  [
    "a subnet of another zone's network",
    advertise(2, "10.0.1.0/25"),
    "note in ic: zone az2 advertises 10.0.1.0/25, a subnet of 10.0.1.0/24 from zone az1, on ts1",
  ],
  ["a subnet of the zone's own network", advertise(1, "10.0.1.0/25")],
  ["a subnet of an aggregate", combine(aggregateInAz2, advertise(1, "10.0.3.0/25"))],
  [
    "20 of 21 subnets",
    (f) => TOO_MANY.reduce((next, prefix) => advertise(2, prefix)(next), advertise(1, "10.8.0.0/16")(f)),
    ...twenty("a subnet of 10.8.0.0/16"),
  ],
]);

itReports("IC0621", [
  [
    "a NAT address that is another zone's VIP",
    combine(addNatAddresses(1, "snat", "192.0.2.5"), addVips(2, "192.0.2.5:80")),
    "zones az1 (snat of router lr1) and az2 (load balancer web0 of router lr2) both use 192.0.2.5: on",
  ],
  [
    "each shared address once",
    combine(
      addNatAddresses(1, "snat", "192.0.2.5", "192.0.2.6"),
      addVips(2, "192.0.2.5:80", "192.0.2.5:443", "192.0.2.6:80"),
    ),
    " (and 1 more address): ",
  ],
  [
    "an address that one zone uses twice",
    combine(addNatAddresses(1, "snat", "192.0.2.5"), addVips(1, "192.0.2.5:80")),
  ],
  ["invalid VIPs", combine(addVips(1, "web"), addVips(2, "web"))],
]);

itReports("IC0622", [
  [
    "a VIP in the used part of an aggregate",
    combine(aggregateInAz2, addVips(1, "10.0.2.7:80")),
    "is in learned network 10.0.2.0/23",
  ],
  ["a VIP in the unused part of an aggregate", combine(aggregateInAz2, addVips(1, "10.0.3.7:80"))],
  [
    "a VIP with a learned host route",
    combine(addRoutes(1, learned("10.8.0.7/32")), addVips(1, "10.8.0.7:80")),
  ],
  [
    "a VIP in a learned /31",
    combine(addRoutes(1, learned("10.8.0.6/31")), addVips(1, "10.8.0.7:80")),
    "10.8.0.6/31",
  ],
  [
    "a VIP under a learned default route",
    combine(addRoutes(1, learned("0.0.0.0/0")), addVips(1, "10.8.0.7:80")),
  ],
  [
    "a VIP under a static route",
    combine(addRoutes(1, route("10.8.0.0/16", "10.0.1.9")), addVips(1, "10.8.0.7:80")),
  ],
]);

itReports("IC0614", [
  [
    "a conflict in strict mode",
    combine(addBgpRoute("10.0.2.0/24"), setZoneOptions(1, { "ic-strict": "true" })),
  ],
  ["a BGP route with the text of the learned route", addBgpRoute("10.0.2.1/24")],
  [
    "a BGP route next to a static route",
    combine(addBgpRoute("10.8.0.0/16"), addRoutes(1, route("10.8.0.1/16", "10.0.1.9"))),
  ],
]);

const addLocalBgpRoute = (f: Fixture, nexthop: string) =>
  f
    .add("az1.sb", "Port_Binding", { logical_port: "lr1-ls1", type: "patch", datapath: "lr1", tunnel_key: 3 })
    .add("az1.sb", "Learned_Route", {
      _uuid: "local",
      datapath: "lr1",
      logical_port: "lr1-ls1",
      ip_prefix: "10.9.0.0/16",
      nexthop,
    });

itReports("IC0640", [
  ["a link-local next hop on the transit port only", addBgpRoute("10.8.0.0/16", "fe80::1")],
  [
    "a link-local next hop on two ports",
    (f) => addLocalBgpRoute(addBgpRoute("10.8.0.0/16", "fe80::1")(f), "fe80::1"),
    "at transit port lr1-ts1, which does not lead to next hop fe80::1",
  ],
  [
    "different link-local next hops",
    (f) => addLocalBgpRoute(addBgpRoute("10.8.0.0/16", "fe80::1")(f), "fe80::2"),
  ],
  ["a route on another port", (f) => addLocalBgpRoute(f, "10.0.1.9")],
  ["an invalid next hop", addBgpRoute("10.8.0.0/16", "none")],
]);

itReports("IC0641", [
  [
    "a redistributed route that did not come from BGP",
    setRouter(1, {
      options: { "dynamic-routing": "true", "dynamic-routing-redistribute": "connected" },
    }),
  ],
]);

const addSecondPath = (f: Fixture, more: Row = {}) =>
  addRoutes(1, learned("10.0.2.0/24", "connected", { nexthop: "169.254.100.3", ...more }))(f);
itReports("IC0611", [
  [
    "two connected paths",
    (f) => addSecondPath(setRelease(1, "25.03.1")(f)),
    "multiple paths to 1 learned prefix (e.g. 10.0.2.0/24)",
  ],
  ["two paths if the release is unknown", (f) => addSecondPath(f)],
  [
    "a second path with the origin static",
    (f) => addSecondPath(setRelease(1, "25.03.1")(f), { options: { origin: "static" } }),
  ],
  [
    "a second path that was not learned",
    (f) => addSecondPath(setRelease(1, "25.03.1")(f), { external_ids: {} }),
  ],
  [
    "paths in different route tables",
    (f) => addSecondPath(setRelease(1, "25.03.1")(f), { route_table: "blue" }),
  ],
]);

itReports("IC0615", [
  ["a dynamic origin if the release is unknown", addRoutes(1, learned("10.8.0.0/16", "connected-dynamic"))],
  [
    "a dynamic origin on a static route",
    combine(
      setRelease(1, "26.03.1"),
      addRoutes(1, learned("10.8.0.0/16", "connected-dynamic", { external_ids: {} })),
    ),
  ],
]);

const addTwoGatewayPorts = (f: Fixture) => setGateways("lr1-ls1", "gw1")(setGateways("lr1-ts1", "gw1")(f));
const detach = (f: Fixture) =>
  f
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] })
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az1")
    .drop("ic.sb", "Port_Binding", "ts1-az1");
const pin = setRouter(1, { options: { chassis: "gw1" } });
const balanceOnOldNorthd = combine(setRelease(1, "23.03.1"), addVips(1, "192.0.2.5:80"));

itReports("IC0624", [
  [
    "one load balancer",
    (f) => balanceOnOldNorthd(addTwoGatewayPorts(f)),
    "has load balancer web0 and several gateway ports (lr1-ls1, lr1-ts1), but ovn-northd 23.03 serves",
  ],
  [
    "two load balancers",
    combine(addTwoGatewayPorts, setRelease(1, "23.03.1"), addVips(1, "192.0.2.5:80", "192.0.2.6:80")),
    "web0 (and 1 more) and",
  ],
  [
    "a load balancer without VIPs",
    combine(addTwoGatewayPorts, setRelease(1, "23.03.1"), addLoadBalancers(1, "lr1", { name: "web" })),
  ],
  ["one gateway port", (f) => balanceOnOldNorthd(setGateways("lr1-ts1", "gw1")(f))],
  ["a gateway router", (f) => pin(balanceOnOldNorthd(addTwoGatewayPorts(f)))],
  ["a router that is not attached", (f) => detach(balanceOnOldNorthd(addTwoGatewayPorts(f)))],
]);

const [addMappedVlan, addUnmappedVlan] = [addVlanNetwork("tenants:br-vlan"), addVlanNetwork("")];
const addUplink = setGateways("lr1-ls1", "gw1");

itReports("IC0660", [
  ["a gateway without the mapping", addUnmappedVlan, 'gw1 has no bridge mapping for "tenants"'],
  [
    "a standby without the mapping",
    (f) =>
      addMappedVlan(f)
        .add("az1.sb", "Encap", { _uuid: "gw3", type: "geneve", ip: "10.255.0.3", chassis_name: "gw3" })
        .add("az1.sb", "Chassis", {
          name: "gw3",
          encaps: ["gw3"],
          other_config: { "ovn-bridge-mappings": "" },
        })
        .add("az1.nb", "Gateway_Chassis", { name: "standby", chassis_name: "gw3" })
        .set("az1.nb", "Gateway_Chassis", "lr1-ts1-gw1", { priority: 20 })
        .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { gateway_chassis: ["lr1-ts1-gw1", "standby"] }),
    "gw3 has no bridge mapping",
  ],
  ["one uplink", (f) => addUplink(addMappedVlan(f)), "several gateway ports (lr1-ls1, lr1-ts1)"],
  [
    "two uplinks",
    (f) => {
      addUplink(addMappedVlan(f)).add("az1.nb", "Logical_Router_Port", { name: "second" });
      return setRouter(1, {
        ports: ["lr1-ts1", "lr1-ls1", "lr1-vlan", "second"],
      })(setGateways("second", "gw1")(f));
    },
  ],
  ["the option on an uplink", (f) => setGateways("lr1-vlan", "gw1")(addUnmappedVlan(f))],
  [
    "a disabled option",
    combine(
      addUnmappedVlan,
      setRouterPort(1, "lr1-vlan", { options: { "reside-on-redirect-chassis": "false" } }),
    ),
  ],
  [
    "a switch without a localnet port",
    (f) => addUplink(addUnmappedVlan(f)).set("az1.nb", "Logical_Switch_Port", "trunk", { type: "" }),
  ],
  ["a gateway router", (f) => pin(addUnmappedVlan(f))],
  ["a router that is not attached", (f) => detach(addUnmappedVlan(f))],
]);

const addStraySnat = combine(addTwoGatewayPorts, addNatAddresses(1, "snat", "192.0.2.5"));
itReports("IC0623", [
  ["a rule without gateway_port", addStraySnat, "and the rule has no gateway_port"],
  [
    "a gateway_port without a chassis",
    (f) =>
      setRouter(1, { ports: ["lr1-ts1", "lr1-ls1", "plain"] })(
        addStraySnat(f)
          .add("az1.nb", "Logical_Router_Port", { name: "plain" })
          .set("az1.nb", "NAT", "lr1-nat0", { gateway_port: "plain" }),
      ),
    "gateway_port is not a gateway port",
  ],
  ["a gateway router", (f) => pin(addStraySnat(f))],
  ["a router that is not attached", (f) => detach(addStraySnat(f))],
  ["a router without gateway ports", addNatAddresses(1, "snat", "192.0.2.5")],
]);

itReports("IC0627", [
  ["a DNAT rule", addTransitSnat({ type: "dnat" })],
  ["an invalid address", addTransitSnat({ external_ip: "none" })],
  ["a drained zone", (f) => drainFixtureZone(addTransitSnat({})(f), 1)],
  ["a switch with a peer", (f) => asPeer(addTransitSnat({})(f))],
  ["a switch without other zones", (f) => addTransitSnat({})(f).drop("ic.sb", "Port_Binding", "ts1-az2")],
  [
    "a rule that applies at another port",
    combine(setGateways("lr1-ls1", "gw1"), addNatAddresses(1, "snat", "192.0.2.5")),
  ],
]);
itSuggests("IC0627", [
  ["an SNAT rule", addTransitSnat({}), /external_ip="?169.254.100.1"? if the rule is meant only/],
  ["a floating IP", addTransitSnat({ type: "dnat_and_snat", logical_ip: "10.0.1.5" })],
]);

const LOCAL = route("10.8.0.0/16", "10.0.1.9");
const OTHER_LOCAL = route("10.9.0.0/16", "10.0.1.9");
const COPY = learned("10.8.0.0/16");
itReports("IC0657", [
  ["two copies", addRoutes(1, LOCAL, LOCAL), /has 2 copies of route 10.8.0.0\/16 via 10.0.1.9$/],
  ["copies of two routes", addRoutes(1, LOCAL, LOCAL, OTHER_LOCAL, OTHER_LOCAL), "(2 routes have copies)"],
  [
    "learned copies under an old controller",
    (f) => addRoutes(1, COPY, COPY)(f.runOvnController("az1", "23.03.1")),
    "; upgrade OVN's ovn-ic to ",
  ],
  [
    "static copies under an old controller",
    (f) => addRoutes(1, LOCAL, LOCAL)(f.runOvnController("az1", "23.03.1")),
    /via 10.0.1.9$/,
  ],
]);

const FROM_LS1 = reroute("ip4.src == 10.0.1.0/24", "10.0.1.9");
const divertWith = (...others: Row[]): Scenario => addPolicies(1, FROM_LS1, ...others);
const learnMore = (f: Fixture, count: number) =>
  addRoutes(1, ...TOO_MANY.slice(0, count).map((prefix) => learned(prefix)))(f);
const SOURCE_ROUTE = route("10.0.1.13", "10.0.1.9", { policy: "src-ip" });
const EXEMPTION =
  "lr-policy-add lr1 101 ip4.dst == 10.0.2.0/24 allow if this traffic is allowed to bypass 10.0.1.9";

itReports("IC0616", [
  ["one policy", divertWith(), /has a route to 10.0.2.0\/24 in another zone, but (?!.*\(and )/],
  [
    "two policies and three networks",
    (f) =>
      addPolicies(
        1,
        reroute("ip4.src == 10.0.1.0/25", "10.0.1.9"),
        reroute("ip4.src == 10.0.1.128/25", "10.0.1.9"),
      )(learnMore(f, 2)),
    /route to 10.0.2.0\/24 .*\(and 1 more policy, 2 more networks\)$/,
  ],
]);
itSuggests("IC0616", [
  ["a reroute policy", divertWith(), EXEMPTION],
  ["a lower allow policy", divertWith({ priority: 50, match: "udp", action: "allow" }), EXEMPTION],
  ["a higher drop policy", divertWith({ priority: 102, match: "udp.dst == 7", action: "drop" }), EXEMPTION],
  ["a drop policy at the new priority", divertWith({ priority: 101, match: "udp.dst == 7", action: "drop" })],
  ["a reroute policy at the new priority", divertWith(reroute("ip4.dst == 192.0.2.1", "10.0.1.8", 101))],
  ["the second highest priority", addPolicies(1, { ...FROM_LS1, priority: 32766 }), / 32767 /],
  ["the highest priority", addPolicies(1, { ...FROM_LS1, priority: 32767 })],
  ["20 networks", (f) => addPolicies(1, FROM_LS1)(learnMore(f, 19)), ...twenty("10.0.1.9")],
  ["21 networks", (f) => addPolicies(1, FROM_LS1)(learnMore(f, 20))],
  ["a src-ip route", addRoutes(1, SOURCE_ROUTE), /lr1 1 ip4.dst == 10.0.2.0\/24 reroute 169.254.100.2 if/],
  [
    "a src-ip route next to a policy",
    combine(addRoutes(1, SOURCE_ROUTE), addPolicies(1, { priority: 50, match: "udp", action: "allow" })),
  ],
]);

const useTable = (f: Fixture, port = "lr1-ls1") =>
  setRouterPort(1, port, { options: { route_table: "blue" } })(f);
const learnWithTable = (...routes: Row[]): Scenario =>
  combine(setRelease(1, "23.03.1"), useTable, addRoutes(1, COPY, ...routes));
itReports("IC0617", [
  [
    "a table without a learned route",
    learnWithTable(),
    "port lr1-ls1 uses route table blue, which lacks router lr1's routes to other zones, e.g. 10.8.0.0/16",
  ],
  ["a table if the release is unknown", combine(useTable, addRoutes(1, COPY))],
  [
    "the table of a transit port",
    (f) => addRoutes(1, COPY)(useTable(setRelease(1, "23.03.1")(f), "lr1-ts1")),
  ],
  ["a table with its own route to the network", learnWithTable({ ...LOCAL, route_table: "blue" })],
  [
    "a table with a route to the transit switch",
    learnWithTable(route("10.0.0.0/8", TO_AZ2, { route_table: "blue" })),
  ],
  [
    "a table with only a local default route",
    learnWithTable(route("0.0.0.0/0", "10.0.1.9", { route_table: "blue" })),
    "e.g. 10.8.0.0/16",
  ],
]);

itReports("IC0618", [
  ["a shadowed route if the release is unknown", addRoutes(1, route("10.0.2.0/24", "10.0.1.9"))],
  [
    "a shadowed discard route of an aggregate",
    combine(setRelease(1, "25.03.1"), addRoutes(1, route("10.0.2.0/24", "discard", AGGREGATE))),
  ],
]);

const routeToAz2 = addRoutes(1, route("10.8.0.0/16", TO_AZ2));
itReports("IC0619", [
  [
    "two static routes once",
    combine(routeToAz2, addRoutes(2, route("10.8.0.0/16", TO_AZ1, { _uuid: "back" }))),
    "(via 169.254.100.2) and zone az2 has a static route back",
  ],
  [
    "a learned route back",
    combine(routeToAz2, addRoutes(2, learned("10.8.0.0/16", "static", { nexthop: TO_AZ1 }))),
    "and also advertises it, so zone az2 routes it back",
  ],
  ["a default route back", combine(routeToAz2, addRoutes(2, route("0.0.0.0/0", TO_AZ1)))],
]);

const MISSING = "169.254.100.9";
itReports("IC0620", [
  [
    "two routes with one next hop",
    addRoutes(1, route("10.8.0.0/16", MISSING), route("10.9.0.0/16", MISSING)),
    "(and 1 more network) via 169.254.100.9 on ts1, but no port",
  ],
  [
    "a policy for a destination",
    addPolicies(1, reroute("ip4.dst == 10.8.0.0/16", MISSING)),
    /routes 10.8.0.0\/16 via .* has that address$/,
  ],
  ["a policy for a protocol", addPolicies(1, reroute("udp", MISSING)), "routes the traffic of policy "],
  ["the unused next hop of an allow policy", addPolicies(1, { ...reroute("udp", MISSING), action: "allow" })],
]);

const isolate = (f: Fixture) => forgetRoutes(setZoneOptions(1, { "ic-route-learn": "false" })(f));
const unadvertise = (f: Fixture, n: 1 | 2) =>
  setZoneOptions(n, { "ic-route-adv": "false" })(f).drop("ic.sb", "Route", `az${n}`);
const useStaticRoutes = (f: Fixture) =>
  setZoneOptions(2, { "ic-route-learn": "false" })(unadvertise(isolate(f), 2)).set(
    "az2.nb",
    "Logical_Router_Static_Route",
    "10.0.1.1/24",
    { external_ids: { "ic-learned-route": undefined } },
  );
const silencePeer = (f: Fixture) => forgetRoutes(f).drop("ic.sb", "Route", "az2");

itReports("IC0601", [
  [
    "a zone that does not learn",
    isolate,
    /^warning in az1: .*: ic-route-learn is not enabled, so router lr1 in az1 has no route to az2$/,
  ],
  [
    "a zone that does not advertise",
    (f) => forgetRoutes(unadvertise(f, 2)),
    /^warning in az2: .*, so router lr1 in az1 has no route to az2$/,
  ],
  ["a drained zone as a note", (f) => drainFixtureZone(f, 2), /^note in az2: .*: the zone is drained$/],
  [
    "a learned default route as sufficient",
    (f) => addRoutes(1, learned("0.0.0.0/0"))(forgetRoutes(unadvertise(f, 2))),
    "note in az2",
  ],
  [
    "two zones with static routes",
    (f) => addRoutes(1, route("10.0.2.0/24", TO_AZ2))(unadvertise(useStaticRoutes(f), 1)),
  ],
  [
    "a missing static route back",
    (f) => unadvertise(useStaticRoutes(f), 1),
    "warning in az1: router lr1 in az1 has no static route back to az2",
  ],
  [
    "a default route that the other zone would not learn",
    combine(
      addRoutes(1, route("0.0.0.0/0", "10.0.1.9")),
      setZoneOptions(1, { "ic-route-learn-default": "true" }),
    ),
  ],
  [
    "a peer without routes",
    (f) => asPeer(silencePeer(f)),
    "note in az2: peer az2 has a port on ts1, but advertises no routes there",
  ],
  ["a peer with routes", asPeer],
  ["a zone that advertises nothing to a peer", (f) => asPeer(unadvertise(f, 1)), "note in az1"],
  [
    "a zone with static routes to a peer",
    (f) => asPeer(addRoutes(1, route("10.0.2.0/24", TO_AZ2))(unadvertise(f, 1))),
  ],
  ["a peer that a static route reaches", (f) => asPeer(routeToAz2(silencePeer(f)))],
]);

itReports("IC0656", [
  [
    "a zone that learns nothing",
    isolate,
    "error in az1: zone az1 is cut off: it learns none of the other zones' routes, such as 10.0.2.0/24",
  ],
  ["a drained zone", (f) => drainFixtureZone(isolate(f), 1)],
  ["a zone to which no route is offered", (f) => unadvertise(isolate(f), 2)],
  ["a zone that waits for its controller", forgetRoutes],
  ["a zone with SNAT at its transit port", (f) => addTransitSnat({})(isolate(f))],
  ["a zone that can reach a VIP on the transit switch", combine(isolate, addVips(2, "169.254.100.50:80"))],
]);

itReports("IC0605", [
  [
    "an IPv6 network behind a port with only a link-local IPv6 address",
    combine(
      setRouterPort(1, "lr1-ts1", { networks: ["169.254.100.1/24", "fe80::1/64"] }),
      setRouterPort(1, "lr1-ls1", {
        networks: ["fd01::1/64", "fd02::1/64"],
      }),
    ),
    "(and 1 more route): port lr1-ts1 has no IPv6 address",
  ],
  [
    "an IPv4 network behind an IPv6 port",
    (f) =>
      setRouterPort(1, "lr1-ts1", { networks: ["fd00::1/64"] })(f).set("ic.sb", "Port_Binding", "ts1-az1", {
        address: "aa:aa:aa:aa:aa:01 fd00::1/64",
      }),
    "port lr1-ts1 has no IPv4 address",
  ],
]);
