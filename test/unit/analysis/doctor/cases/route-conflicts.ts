/** Test cases for route exchange that is enabled on only one side, and for conflicts with learned routes. */

import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { Zone } from "#test/harness/analysis/fixture-mutations";
import {
  addLoadBalancers,
  addNat,
  addOwnRoute,
  addRoutes,
  combine,
  nat,
  route,
  setRelease,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { addShop, addShopHealthCheck, drainFixtureZone } from "./load-balancers.ts";
import type { CheckCase } from "./mutations.ts";
import { addOtherTenantPort, nbUuid } from "./mutations.ts";

const exchangeDefaultRoutes = combine(
  setZoneOptions(1, { "ic-route-adv-default": "true" }),
  setZoneOptions(2, { "ic-route-learn-default": "true" }),
);

/** Adds a static route to az1's router, in addition to the router's learned route. */
const addStaticRoute = (prefix: string, nexthop: string, policy = "dst-ip") =>
  addOwnRoute(prefix, nexthop, { policy });

const addLoadBalancer = addLoadBalancers(1, "lr1", { name: "web", vips: { "10.0.1.100:80": "10.0.1.5:80" } });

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

const setPeerGateway = (fixture: DeploymentFixture) =>
  fixture
    .add("az2.nb", "Gateway_Chassis", { name: "lr2-ts1-gw2", chassis_name: "gw2" })
    .set("az2.nb", "Logical_Router_Port", "lr2-ts1", { gateway_chassis: ["lr2-ts1-gw2"] });

const addPeerDnat = (address: string) =>
  combine(setPeerGateway, addNat(2, nat("dnat", address, "10.0.2.10", { _uuid: "dnat" })));

const addPeerStaticRoute = (prefix: string, nexthop: string) =>
  addRoutes(2, route(prefix, nexthop, { _uuid: "peer" }));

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

const addSnat = (n: Zone, address: string) => addNat(n, nat("snat", address, "10.0.0.0/8", { _uuid: "nat" }));

const addVip = (vip: string) => addLoadBalancers(1, "lr1", { name: "web", vips: { [vip]: "10.0.1.4:80" } });

export const ROUTE_CONFLICT_CASES: readonly CheckCase[] = [
  {
    code: "IC0601",
    mutate: combine(
      addStaticRoute("0.0.0.0/0", "10.0.1.9"),
      setZoneOptions(2, { "ic-route-learn-default": "true" }),
    ),
    findings: ["IC0601 note"],
    fix: ["az1: ovn-nbctl list NB_Global .", "ic: ovn-icctl route explain 0.0.0.0/0"],
    nearMiss: addStaticRoute("0.0.0.0/0", "10.0.1.9"),
  },
  {
    code: "IC0601",
    mutate: combine(addLoadBalancer, setZoneOptions(2, { "ic-route-learn-lb": "true" })),
    findings: ["IC0601 note"],
    fix: ["az1: ovn-nbctl set NB_Global . options:ic-route-adv-lb=true ?"],
    nearMiss: addLoadBalancer,
  },
  {
    code: "IC0614",
    mutate: addBgpRoute("10.0.2.0/24"),
    findings: ["IC0206 warning", "IC0614 warning"],
    fix: [
      `az1: ovn-nbctl list Logical_Router_Static_Route ${nbUuid("Logical_Router_Static_Route", "10.0.2.1/24")}`,
      "ic: ovn-icctl route explain 10.0.2.0/24",
    ],
    nearMiss: addBgpRoute("10.0.2.0/25"),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0640",
    mutate: addBgpRoute("203.0.113.0/24", "10.0.1.9"),
    findings: ["IC0206 warning", "IC0640 warning"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl trace SOURCE DESTINATION ?"],
    nearMiss: addBgpRoute("203.0.113.0/24"),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0641",
    mutate: redistributeBgpRouteOfAz2("connected"),
    findings: ["IC0641 warning"],
    fix: [],
    nearMiss: redistributeBgpRouteOfAz2("static"),
  },
  {
    code: "IC0615",
    mutate: combine(setRelease(1, "26.03.1"), setLearnedOrigin("connected-dynamic")),
    findings: ["IC0206 warning", "IC0615 note"],
    fix: [],
    nearMiss: combine(setRelease(1, "26.09.0"), setLearnedOrigin("connected-dynamic")),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0616",
    // Whitespace in the policy's match expression is ignored.
    mutate: addPolicies([100, "ip4.src==10.0.1.0/24", "reroute"], [90, "ip4.dst == 10.0.2.0/24", "allow"]),
    findings: ["IC0616 warning"],
    fix: [
      `az1: ovn-nbctl list Logical_Router_Policy ${nbUuid("Logical_Router_Policy", "100")}`,
      "ic: ovn-icctl trace SOURCE DESTINATION ?",
    ],
    nearMiss: addPolicies(
      [100, "ip4.src == 10.0.1.0/24", "reroute"],
      [110, "ip4.dst == {10.0.0.0/8, 11.0.0.0/8}", "allow"],
      [120, 'inport == "lr1-ts1" || ip6', "drop"],
      [130, "ip4 && ip4.dst == 10.0.2.128/25", "drop"],
    ),
  },
  {
    code: "IC0616",
    // The anti-spoofing policies omit the local network. An allow policy would disable the spoofing
    // protection.
    mutate: addSpoofingProtection("10.0.7.0/24"),
    findings: ["IC0616 warning"],
    fix: [],
    nearMiss: addSpoofingProtection("10.0.1.0/24"),
  },
  {
    code: "IC0616",
    // An allow policy with a higher priority than the reroute policy would also bypass the drop policy.
    mutate: addPolicies([100, "ip4.src == 10.0.1.0/25", "reroute"], [50, "ip4.src == 10.0.7.0/24", "drop"]),
    findings: ["IC0616 warning"],
    fix: [],
    nearMiss: addPolicies([100, "ip4.src == 10.0.7.0/25", "reroute"], [50, "tcp.dst == 22", "drop"]),
  },
  {
    code: "IC0616",
    // kube-ovn adds no allow policy for a static route.
    mutate: combine(addStaticRoute("10.9.0.0/16", "169.254.100.2"), addKubeOvnPolicies("10.0.2.0/24")),
    findings: ["IC0206 warning", "IC0616 warning"],
    fix: [
      `az1: ovn-nbctl list Logical_Router_Policy ${nbUuid("Logical_Router_Policy", "29000")}`,
      "ic: ovn-icctl trace SOURCE DESTINATION ?",
    ],
    nearMiss: combine(
      addStaticRoute("10.9.0.0/16", "169.254.100.2"),
      addKubeOvnPolicies("{10.0.2.0/24, 10.9.0.0/16}"),
    ),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0616",
    mutate: addStaticRoute("10.0.1.13", "10.0.1.9", "src-ip"),
    findings: ["IC0616 warning"],
    fix: [
      `az1: ovn-nbctl list Logical_Router_Static_Route ${nbUuid("Logical_Router_Static_Route", "own")}`,
      "ic: ovn-icctl trace SOURCE DESTINATION ?",
    ],
    // If the prefix lengths are equal, the destination-based route takes precedence.
    nearMiss: addStaticRoute("10.0.1.0/24", "10.0.1.9", "src-ip"),
  },
  {
    code: "IC0616",
    mutate: addStaticRoute("10.0.1.13", "discard", "src-ip"),
    findings: ["IC0616 warning"],
    fix: [],
    nearMiss: addStaticRoute("10.0.1.13", "169.254.100.2", "src-ip"),
  },
  {
    code: "IC0616",
    mutate: addPolicies([100, "ip4.dst == 10.0.2.0/24", "drop"]),
    findings: ["IC0616 warning"],
    fix: [],
    nearMiss: addPolicies([100, "ip4.dst == 10.0.2.128/25", "drop"], [90, "tcp.dst == 22", "drop"]),
  },
  {
    code: "IC0616",
    mutate: addPolicies([100, "tcp.dst == 443", "allow"], [90, "ip4", "reroute"]),
    findings: ["IC0616 warning"],
    fix: [],
    nearMiss: addPolicies([100, "ip4", "allow"], [90, "ip4", "reroute"]),
  },
  {
    code: "IC0616",
    mutate: addKubeOvnPolicies("10.0.7.0/24"),
    findings: ["IC0616 warning"],
    fix: [
      `az1: ovn-nbctl list Logical_Router_Policy ${nbUuid("Logical_Router_Policy", "29000")}`,
      "ic: ovn-icctl trace SOURCE DESTINATION ?",
    ],
    nearMiss: addKubeOvnPolicies("10.0.2.0/24"),
  },
  {
    code: "IC0601",
    mutate: combine(
      setZoneOptions(1, { "ic-route-adv": "false" }),
      addPeerStaticRoute("10.9.0.0/16", "10.0.2.9"),
    ),
    findings: ["IC0206 warning", "IC0601 note", "IC0703 error"],
    fix: ["az1: ovn-nbctl set NB_Global . options:ic-route-adv=true ?"],
    nearMiss: combine(
      setZoneOptions(1, { "ic-route-adv": "false" }),
      addPeerStaticRoute("10.0.1.0/24", "169.254.100.1"),
    ),
    nearMissFindings: ["IC0206 warning", "IC0703 error"],
  },
  {
    code: "IC0601",
    mutate: combine(
      setZoneOptions(1, { "ic-route-learn": "false" }),
      addStaticRoute("10.9.0.0/16", "10.0.1.9"),
    ),
    findings: ["IC0206 warning", "IC0601 note", "IC0701 error"],
    fix: ["az1: ovn-nbctl set NB_Global . options:ic-route-learn=true ?"],
    nearMiss: combine(
      setZoneOptions(1, { "ic-route-learn": "false" }),
      addStaticRoute("10.0.2.0/24", "169.254.100.2"),
    ),
    nearMissFindings: ["IC0206 warning", "IC0701 error"],
  },
  {
    code: "IC0619",
    mutate: combine(
      addStaticRoute("10.9.0.0/16", "169.254.100.2"),
      addPeerStaticRoute("10.9.0.0/16", "169.254.100.1"),
    ),
    findings: ["IC0206 warning", "IC0619 warning"],
    fix: [],
    // A policy drops the traffic before it can loop.
    nearMiss: combine(addReturnRoute("169.254.100.2"), addPolicies([100, "ip4.dst == 10.9.0.0/16", "drop"])),
    nearMissFindings: ["IC0616 warning"],
  },
  {
    code: "IC0617",
    mutate: combine(setRelease(1, "23.03.1"), setLearnedOrigin("static"), setRouteTable),
    findings: ["IC0206 warning", "IC0617 note"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ls1", "ic: ovn-icctl route explain 10.0.2.0/24"],
    // Learned connected routes apply to all route tables.
    nearMiss: combine(setRelease(1, "23.03.1"), setRouteTable),
  },
  {
    code: "IC0608",
    mutate: addReturnRoute("10.0.1.9", "10.0.2.0/24"),
    findings: ["IC0608 warning"],
    fix: [],
    nearMiss: addReturnRoute("169.254.100.2", "10.0.2.0/24"),
  },
  {
    code: "IC0608",
    mutate: combine(addReturnRoute("10.0.1.9", "10.0.2.0/24"), addOtherTenantPort("10.0.1.9")),
    findings: ["IC0608 warning", "IC0704 warning"],
    fix: [],
    nearMiss: addOtherTenantPort("10.0.1.9"),
    nearMissFindings: ["IC0704 warning"],
  },
  {
    code: "IC0619",
    mutate: combine(addReturnRoute("169.254.100.2", "10.9.0.1/32"), addPeerDnat("10.9.0.2")),
    findings: ["IC0619 warning"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain 10.9.0.1/32"],
    // Zone az2 translates the destination before it looks up a route.
    nearMiss: combine(addReturnRoute("169.254.100.2", "10.9.0.1/32"), addPeerDnat("10.9.0.1")),
  },
  {
    code: "IC0619",
    mutate: addReturnRoute("169.254.100.2"),
    findings: ["IC0619 warning"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain 10.9.0.0/16"],
    // Zone az2 learns a route to its own network, but prefers the connected route.
    nearMiss: addReturnRoute("169.254.100.2", "10.0.2.0/24"),
  },
  {
    code: "IC0618",
    mutate: combine(setRelease(1, "25.03.1"), addStaticRoute("10.0.2.0/24", "169.254.100.9")),
    findings: ["IC0206 warning", "IC0618 warning", "IC0620 error"],
    fix: [
      `az1: ovn-nbctl list Logical_Router_Static_Route ${nbUuid("Logical_Router_Static_Route", "own")}`,
      "ic: ovn-icctl route explain 10.0.2.0/24",
    ],
    nearMiss: combine(setRelease(1, "25.03.1"), addStaticRoute("10.0.2.0/24", "169.254.100.2")),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0618",
    mutate: combine(setRelease(1, "25.03.1"), addStaticRoute("10.0.2.0/24", "10.0.1.9")),
    findings: ["IC0206 warning", "IC0618 warning"],
    fix: [
      `az1: ovn-nbctl list Logical_Router_Static_Route ${nbUuid("Logical_Router_Static_Route", "own")}`,
      "ic: ovn-icctl route explain 10.0.2.0/24",
    ],
    nearMiss: combine(setLearnedOrigin("static"), addStaticRoute("10.0.2.0/24", "10.0.1.9")),
    nearMissFindings: ["IC0206 warning", "IC0650 warning"],
  },
  {
    code: "IC0619",
    mutate: addReturnRoute("169.254.100.2"),
    findings: ["IC0619 warning"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain 10.9.0.0/16"],
    nearMiss: addReturnRoute("10.0.1.9"),
  },
  {
    code: "IC0619",
    // The connected network covers only a part of the prefix, so traffic to the other addresses loops.
    mutate: combine(addReturnRoute("169.254.100.2"), addPeerNetworks("10.9.0.1/24")),
    findings: ["IC0206 warning", "IC0619 warning"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain 10.9.0.0/16"],
    nearMiss: combine(addReturnRoute("169.254.100.2"), addPeerNetworks("10.9.0.1/16")),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0619",
    mutate: combine(addReturnRoute("169.254.100.2"), addPeerNetworks("10.9.0.1/8")),
    findings: ["IC0206 warning", "IC0610 warning", "IC0619 warning"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain 10.9.0.0/16"],
    nearMiss: combine(addReturnRoute("169.254.100.2"), addPeerNetworks("10.9.0.1/17", "10.9.128.1/17")),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0619",
    mutate: combine(addReturnRoute("169.254.100.2", "0.0.0.0/0"), exchangeDefaultRoutes),
    findings: ["IC0619 warning"],
    fix: ["az1: ovn-nbctl list NB_Global .", "ic: ovn-icctl route explain 0.0.0.0/0"],
    nearMiss: combine(addReturnRoute("10.0.1.9", "0.0.0.0/0"), exchangeDefaultRoutes),
  },
  // A deny list entry for 10.0.0.0/8 would also block the connected network 10.0.1.0/24.
  {
    code: "IC0619",
    mutate: addReturnRoute("169.254.100.2", "10.0.0.0/8"),
    findings: ["IC0609 note", "IC0619 warning"],
    fix: [],
    nearMiss: addReturnRoute("10.0.1.9", "10.0.0.0/8"),
    nearMissFindings: ["IC0609 note"],
  },
  {
    code: "IC0620",
    mutate: addStaticRoute("10.9.0.0/16", "169.254.100.9"),
    findings: ["IC0206 warning", "IC0620 error"],
    fix: [
      `az1: ovn-nbctl set Logical_Router_Static_Route ${nbUuid("Logical_Router_Static_Route", "own")} nexthop=ADDRESS ?`,
    ],
    // A router in another zone uses the address as a load balancer VIP.
    nearMiss: combine(addStaticRoute("10.9.0.0/16", "169.254.100.9"), (fixture) =>
      fixture
        .add("az2.nb", "Load_Balancer", { name: "web", vips: { "169.254.100.9:80": "10.0.2.5:80" } })
        .set("az2.nb", "Logical_Router", "lr2", { load_balancer: ["web"] }),
    ),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0621",
    mutate: (fixture) => addSnat(2, "203.0.113.5")(addSnat(1, "203.0.113.5")(fixture)),
    findings: ["IC0621 note"],
    fix: [],
    nearMiss: (fixture) => addSnat(2, "203.0.113.6")(addSnat(1, "203.0.113.5")(fixture)),
  },
  {
    code: "IC0622",
    mutate: addVip("10.0.2.50:80"),
    findings: ["IC0622 warning"],
    fix: [],
    nearMiss: addVip("10.0.3.50:80"),
  },
  {
    code: "IC0642",
    mutate: (fixture) => drainFixtureZone(addShop(fixture), 2),
    findings: ["IC0601 note", "IC0642 warning"],
    fix: ["ic: ovn-icctl trace az1/10.0.1.2%lr1 10.9.9.9 --tcp=80"],
    nearMiss: (fixture) => drainFixtureZone(addShop(fixture, "10.0.1.10:80"), 2),
    nearMissFindings: ["IC0601 note"],
  },
  {
    code: "IC0642",
    mutate: (fixture) => addShopHealthCheck(addShop(fixture)),
    findings: ["IC0642 warning"],
    fix: [`az1: ovn-nbctl list Load_Balancer ${nbUuid("Load_Balancer", "shop")}`],
    nearMiss: (fixture) => addShopHealthCheck(addShop(fixture, "")),
  },
];
