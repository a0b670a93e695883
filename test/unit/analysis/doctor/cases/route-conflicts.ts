/** Test cases for route exchange that is enabled on only one side, and for conflicts with learned routes. */

import { labelToUuid } from "#test/harness/memory/fixture-database";
import type { DeploymentFixture } from "../deployment-fixture.ts";
import type { CheckCase, FixtureMutation } from "./mutations.ts";
import { addOtherTenantPort, nbUuid, setZoneOptions } from "./mutations.ts";

const combine =
  (...changes: readonly FixtureMutation[]): FixtureMutation =>
  (fixture) => {
    for (const change of changes) change(fixture);
  };

const setNorthdRelease = (release: string) =>
  setZoneOptions({ northd_internal_version: `${release}-21.7.0-82.0` });

const setPeerOptions = (more: object) => (fixture: DeploymentFixture) =>
  fixture.set("az2.nb", "NB_Global", "az2", { options: more });

const exchangeDefaultRoutes = combine(
  setZoneOptions({ "ic-route-adv-default": "true" }),
  setPeerOptions({ "ic-route-learn-default": "true" }),
);

/** Adds a static route to az1's router, in addition to the router's learned route. */
const addStaticRoute =
  (prefix: string, nexthop: string, policy = "dst-ip") =>
  (fixture: DeploymentFixture) =>
    fixture
      .add("az1.nb", "Logical_Router_Static_Route", { _uuid: "own", ip_prefix: prefix, nexthop, policy })
      .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["10.0.2.1/24", "own"] });

const addLoadBalancer = (fixture: DeploymentFixture) =>
  fixture
    .add("az1.nb", "Load_Balancer", { name: "web", vips: { "10.0.1.100:80": "10.0.1.5:80" } })
    .set("az1.nb", "Logical_Router", "lr1", { load_balancer: ["web"] });

/** Adds a route that az1's router learned through BGP at its transit port. */
export const addBgpRoute =
  (prefix: string, nexthop = "169.254.100.9") =>
  (fixture: DeploymentFixture) =>
    fixture.add("az1.sb", "Learned_Route", {
      datapath: "lr1",
      logical_port: "lr1-ts1",
      ip_prefix: prefix,
      nexthop,
    });

/** Makes az2's route a route from BGP, and lets az1's router redistribute some kinds of routes. */
const redistributeBgpRouteOfAz2 = (kinds: string) => (fixture: DeploymentFixture) =>
  fixture
    .set("ic.sb", "Route", "az2", { external_ids: { "nb-id": nbUuid("Logical_Router", "lr2") } })
    .set("az1.nb", "Logical_Router", "lr1", {
      options: { "dynamic-routing": "true", "dynamic-routing-redistribute": kinds },
    });

const setLearnedOrigin = (origin: string) => (fixture: DeploymentFixture) =>
  fixture
    .set("ic.sb", "Route", "az2", { origin })
    .set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", { options: { origin } });

const setRouteTable = (fixture: DeploymentFixture) =>
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { options: { route_table: "blue" } });

const addPolicies =
  (...rows: readonly (readonly [priority: number, match: string, action: string])[]) =>
  (fixture: DeploymentFixture) =>
    fixture
      .add(
        "az1.nb",
        "Logical_Router_Policy",
        ...rows.map(([priority, match, action]) => ({
          _uuid: String(priority),
          priority,
          match,
          action,
          nexthops: action === "reroute" ? ["10.0.1.9"] : [],
        })),
      )
      .set("az1.nb", "Logical_Router", "lr1", { policies: rows.map(([priority]) => String(priority)) });

const addPeerStaticRoute = (prefix: string, nexthop: string) => (fixture: DeploymentFixture) =>
  fixture
    .add("az2.nb", "Logical_Router_Static_Route", { _uuid: "peer", ip_prefix: prefix, nexthop })
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: ["10.0.1.1/24", "peer"] });

const addAddressSet = (name: string, address: string) => (fixture: DeploymentFixture) =>
  fixture.add("az1.sb", "Address_Set", { name, addresses: [address] });

/** Adds the policies that Incus uses to drop every packet whose source address is outside `allowed`. */
const addSpoofingProtection = (allowed: string) =>
  combine(
    addAddressSet("routes", allowed),
    addPolicies(
      [600, '(inport == "lr1-ls1" && ip4 && ip4.src == $routes)', "allow"],
      [500, '(inport == "lr1-ls1")', "drop"],
    ),
  );

/** Adds kube-ovn's gateway policy for one pod, and an exemption for the destination `allowed`. */
export const addKubeOvnPolicies = (allowed: string) =>
  combine(
    addAddressSet("node1_ip4", "10.0.1.13"),
    addPolicies([29500, `ip4.dst == ${allowed}`, "allow"], [29000, "ip4.src == $node1_ip4", "reroute"]),
    (fixture) => fixture.set("az1.nb", "Logical_Router", "lr1", { external_ids: { vendor: "kube-ovn" } }),
  );

/** Adds a static route that az1 advertises and az2 has learned. */
const addReturnRoute = (nexthop: string, prefix = "10.9.0.0/16") =>
  combine(addStaticRoute(prefix, nexthop), (fixture) =>
    fixture
      .add("ic.sb", "Route", {
        _uuid: "more",
        transit_switch: "ts1",
        availability_zone: "az1",
        ip_prefix: prefix,
        nexthop: "169.254.100.1",
        origin: "static",
        external_ids: {
          "lr-id": nbUuid("Logical_Router", "lr1"),
          "nb-id": nbUuid("Logical_Router_Static_Route", "own"),
        },
      })
      .add("az2.nb", "Logical_Router_Static_Route", {
        _uuid: "back",
        ip_prefix: prefix,
        nexthop: "169.254.100.1",
        external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", "more") },
        options: { origin: "static" },
      })
      .set("az2.nb", "Logical_Router", "lr2", { static_routes: ["10.0.1.1/24", "back"] }),
  );

/** Connects az2's router to more networks. */
const addPeerNetworks =
  (...networks: string[]) =>
  (fixture: DeploymentFixture) =>
    fixture.set("az2.nb", "Logical_Router_Port", "lr2-ls1", { networks: ["10.0.2.1/24", ...networks] });

const addNat =
  (database: "az1.nb" | "az2.nb", router: string, address: string) => (fixture: DeploymentFixture) =>
    fixture
      .add(database, "NAT", { _uuid: "nat", type: "snat", external_ip: address, logical_ip: "10.0.0.0/8" })
      .set(database, "Logical_Router", router, { nat: ["nat"] });

const addVip = (vip: string) => (fixture: DeploymentFixture) =>
  fixture
    .add("az1.nb", "Load_Balancer", { name: "web", vips: { [vip]: "10.0.1.4:80" } })
    .set("az1.nb", "Logical_Router", "lr1", { load_balancer: ["web"] });

export const ROUTE_CONFLICT_CASES: readonly CheckCase[] = [
  [
    "IC0601",
    combine(addStaticRoute("0.0.0.0/0", "10.0.1.9"), setPeerOptions({ "ic-route-learn-default": "true" })),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-adv-default=true ?"],
    addStaticRoute("0.0.0.0/0", "10.0.1.9"),
  ],
  [
    "IC0601",
    combine(addLoadBalancer, setPeerOptions({ "ic-route-learn-lb": "true" })),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-adv-lb=true ?"],
    addLoadBalancer,
  ],
  [
    "IC0614",
    addBgpRoute("10.0.2.0/24"),
    ["az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn=10.0.2.0/24 ?"],
    addBgpRoute("10.0.2.0/25"),
  ],
  [
    "IC0640",
    addBgpRoute("203.0.113.0/24", "10.0.1.9"),
    ["az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:dynamic-routing-no-learning=true"],
    addBgpRoute("203.0.113.0/24"),
  ],
  ["IC0641", redistributeBgpRouteOfAz2("connected"), [], redistributeBgpRouteOfAz2("static")],
  [
    "IC0615",
    combine(setNorthdRelease("26.03.1"), setLearnedOrigin("connected-dynamic")),
    [],
    combine(setNorthdRelease("26.09.0"), setLearnedOrigin("connected-dynamic")),
  ],
  [
    "IC0616",
    // Whitespace in the policy's match expression is ignored.
    addPolicies([100, "ip4.src==10.0.1.0/24", "reroute"], [90, "ip4.dst == 10.0.2.0/24", "allow"]),
    ["az1: ovn-nbctl lr-policy-add lr1 101 ip4.dst == 10.0.2.0/24 allow ?"],
    addPolicies(
      [100, "ip4.src == 10.0.1.0/24", "reroute"],
      [110, "ip4.dst == {10.0.0.0/8, 11.0.0.0/8}", "allow"],
      [120, 'inport == "lr1-ts1" || ip6', "drop"],
      [130, "ip4 && ip4.dst == 10.0.2.128/25", "drop"],
    ),
  ],
  [
    "IC0616",
    // The anti-spoofing policies omit the local network. An allow policy would disable the spoofing
    // protection.
    addSpoofingProtection("10.0.7.0/24"),
    [],
    addSpoofingProtection("10.0.1.0/24"),
  ],
  [
    "IC0616",
    // An allow policy with a higher priority than the reroute policy would also bypass the drop policy.
    addPolicies([100, "ip4.src == 10.0.1.0/25", "reroute"], [50, "ip4.src == 10.0.7.0/24", "drop"]),
    [],
    addPolicies([100, "ip4.src == 10.0.7.0/25", "reroute"], [50, "tcp.dst == 22", "drop"]),
  ],
  [
    "IC0616",
    // kube-ovn adds no allow policy for a static route.
    combine(addStaticRoute("10.9.0.0/16", "169.254.100.2"), addKubeOvnPolicies("10.0.2.0/24")),
    ["az1: ovn-nbctl lr-policy-add lr1 29001 ip4.dst == 10.9.0.0/16 allow ?"],
    combine(addStaticRoute("10.9.0.0/16", "169.254.100.2"), addKubeOvnPolicies("{10.0.2.0/24, 10.9.0.0/16}")),
  ],
  [
    "IC0616",
    addStaticRoute("10.0.1.13", "10.0.1.9", "src-ip"),
    ["az1: ovn-nbctl lr-policy-add lr1 1 ip4.dst == 10.0.2.0/24 reroute 169.254.100.2 ?"],
    // If the prefix lengths are equal, the destination-based route takes precedence.
    addStaticRoute("10.0.1.0/24", "10.0.1.9", "src-ip"),
  ],
  [
    "IC0616",
    addStaticRoute("10.0.1.13", "discard", "src-ip"),
    [],
    addStaticRoute("10.0.1.13", "169.254.100.2", "src-ip"),
  ],
  [
    "IC0616",
    addPolicies([100, "ip4.dst == 10.0.2.0/24", "drop"]),
    [],
    addPolicies([100, "ip4.dst == 10.0.2.128/25", "drop"], [90, "tcp.dst == 22", "drop"]),
  ],
  [
    "IC0616",
    addPolicies([100, "tcp.dst == 443", "allow"], [90, "ip4", "reroute"]),
    [],
    addPolicies([100, "ip4", "allow"], [90, "ip4", "reroute"]),
  ],
  [
    "IC0616",
    addKubeOvnPolicies("10.0.7.0/24"),
    ["az1: ovn-nbctl lr-policy-add lr1 29001 ip4.dst == 10.0.2.0/24 allow ?"],
    addKubeOvnPolicies("10.0.2.0/24"),
  ],
  [
    "IC0601",
    combine(setZoneOptions({ "ic-route-adv": "false" }), addPeerStaticRoute("10.9.0.0/16", "10.0.2.9")),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-adv=true ?"],
    combine(setZoneOptions({ "ic-route-adv": "false" }), addPeerStaticRoute("10.0.1.0/24", "169.254.100.1")),
  ],
  [
    "IC0601",
    combine(setZoneOptions({ "ic-route-learn": "false" }), addStaticRoute("10.9.0.0/16", "10.0.1.9")),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-learn=true ?"],
    combine(setZoneOptions({ "ic-route-learn": "false" }), addStaticRoute("10.0.2.0/24", "169.254.100.2")),
  ],
  [
    "IC0619",
    combine(
      addStaticRoute("10.9.0.0/16", "169.254.100.2"),
      addPeerStaticRoute("10.9.0.0/16", "169.254.100.1"),
    ),
    [],
    // A policy drops the traffic before it can loop.
    combine(addReturnRoute("169.254.100.2"), addPolicies([100, "ip4.dst == 10.9.0.0/16", "drop"])),
  ],
  [
    "IC0617",
    combine(setNorthdRelease("23.03.1"), setLearnedOrigin("static"), setRouteTable),
    ["az1: ovn-nbctl remove Logical_Router_Port lr1-ls1 options route_table ?"],
    // Learned connected routes apply to all route tables.
    combine(setNorthdRelease("23.03.1"), setRouteTable),
  ],
  ["IC0608", addReturnRoute("10.0.1.9", "10.0.2.0/24"), [], addReturnRoute("169.254.100.2", "10.0.2.0/24")],
  [
    "IC0608",
    combine(addReturnRoute("10.0.1.9", "10.0.2.0/24"), addOtherTenantPort("10.0.1.9")),
    [],
    addOtherTenantPort("10.0.1.9"),
  ],
  [
    "IC0619",
    addReturnRoute("169.254.100.2"),
    ["az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-adv=10.9.0.0/16"],
    // Zone az2 learns a route to its own network, but prefers the connected route.
    addReturnRoute("169.254.100.2", "10.0.2.0/24"),
  ],
  [
    "IC0618",
    combine(setNorthdRelease("25.03.1"), addStaticRoute("10.0.2.0/24", "169.254.100.9")),
    // The static route's next hop does not exist, so only the learned route works.
    [
      `az1: ovn-nbctl remove Logical_Router lr1 static_routes ${nbUuid("Logical_Router_Static_Route", "own")} ?`,
    ],
    combine(setNorthdRelease("25.03.1"), addStaticRoute("10.0.2.0/24", "169.254.100.2")),
  ],
  [
    "IC0618",
    combine(setNorthdRelease("25.03.1"), addStaticRoute("10.0.2.0/24", "10.0.1.9")),
    ["az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn=10.0.2.0/24 ?"],
    combine(setLearnedOrigin("static"), addStaticRoute("10.0.2.0/24", "10.0.1.9")),
  ],
  [
    "IC0619",
    addReturnRoute("169.254.100.2"),
    ["az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-adv=10.9.0.0/16"],
    addReturnRoute("10.0.1.9"),
  ],
  [
    "IC0619",
    // The connected network covers only a part of the prefix, so traffic to the other addresses loops.
    combine(addReturnRoute("169.254.100.2"), addPeerNetworks("10.9.0.1/24")),
    ["az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-adv=10.9.0.0/16"],
    combine(addReturnRoute("169.254.100.2"), addPeerNetworks("10.9.0.1/16")),
  ],
  [
    "IC0619",
    combine(addReturnRoute("169.254.100.2"), addPeerNetworks("10.9.0.1/8")),
    ["az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-adv=10.9.0.0/16"],
    combine(addReturnRoute("169.254.100.2"), addPeerNetworks("10.9.0.1/17", "10.9.128.1/17")),
  ],
  [
    "IC0619",
    // A deny list entry for 0.0.0.0/0 would block every IPv4 route.
    combine(addReturnRoute("169.254.100.2", "0.0.0.0/0"), exchangeDefaultRoutes),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-adv-default=false ?"],
    combine(addReturnRoute("10.0.1.9", "0.0.0.0/0"), exchangeDefaultRoutes),
  ],
  // A deny list entry for 10.0.0.0/8 would also block the connected network 10.0.1.0/24.
  ["IC0619", addReturnRoute("169.254.100.2", "10.0.0.0/8"), [], addReturnRoute("10.0.1.9", "10.0.0.0/8")],
  [
    "IC0620",
    addStaticRoute("10.9.0.0/16", "169.254.100.9"),
    [
      `az1: ovn-nbctl set Logical_Router_Static_Route ${nbUuid("Logical_Router_Static_Route", "own")} nexthop=ADDRESS ?`,
    ],
    // A router in another zone uses the address as a load balancer VIP.
    combine(addStaticRoute("10.9.0.0/16", "169.254.100.9"), (fixture) =>
      fixture
        .add("az2.nb", "Load_Balancer", { name: "web", vips: { "169.254.100.9:80": "10.0.2.5:80" } })
        .set("az2.nb", "Logical_Router", "lr2", { load_balancer: ["web"] }),
    ),
  ],
  [
    "IC0621",
    (fixture) => addNat("az2.nb", "lr2", "203.0.113.5")(addNat("az1.nb", "lr1", "203.0.113.5")(fixture)),
    [],
    (fixture) => addNat("az2.nb", "lr2", "203.0.113.6")(addNat("az1.nb", "lr1", "203.0.113.5")(fixture)),
  ],
  ["IC0622", addVip("10.0.2.50:80"), [], addVip("10.0.3.50:80")],
];
