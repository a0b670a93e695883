/** Cases for the route and filter checks. */

import { labelToUuid } from "#test/harness/memory/fixture-database";
import type { DeploymentFixture } from "../deployment-fixture.ts";
import type { CheckCase, FixtureMutation } from "./mutations.ts";
import { nbUuid, setPortOptions, setZoneOptions } from "./mutations.ts";

/** Adds a route advertised by az2. */
const advertise =
  (prefix: string, more: object = {}) =>
  (fixture: DeploymentFixture) =>
    fixture.add("ic.sb", "Route", {
      _uuid: "more",
      transit_switch: "ts1",
      availability_zone: "az2",
      ip_prefix: prefix,
      nexthop: "169.254.100.2",
      origin: "static",
      ...more,
    });

const addRoute = (fixture: DeploymentFixture, route: object) =>
  fixture
    .add("az1.nb", "Logical_Router_Static_Route", { _uuid: "own", ...route })
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["10.0.2.1/24", "own"] });

const addStaticRoute = (prefix: string) => (fixture: DeploymentFixture) =>
  addRoute(fixture, { ip_prefix: prefix, nexthop: "10.0.1.9" });

/** Adds a learned route to az1. */
const addLearnedRoute = (prefix: string, origin: string) => (fixture: DeploymentFixture) =>
  addRoute(advertise(prefix, { origin })(fixture), {
    ip_prefix: prefix,
    nexthop: "169.254.100.2",
    external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", "more") },
    options: { origin },
  });

/** Gives az1 a second network and a deny list, sets `ic-route-usable-only`, and withdraws az1's routes. */
const denyAdvertising = (prefixes: string) => (fixture: DeploymentFixture) =>
  setPortOptions({ "ic-route-usable-only": "true", "ic-route-deny-adv": prefixes })(fixture)
    .add("az1.nb", "Logical_Router_Port", { name: "lr1-ls9", networks: ["10.0.9.1/24"] })
    .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ts1", "lr1-ls1", "lr1-ls9"] })
    .drop("ic.sb", "Route", "az1");

/** The faults for which `ic-route-usable-only` withdraws 10.0.1.0/24. */
const UNUSABLE_PORTS: readonly FixtureMutation[] = [
  (fixture) => fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { enabled: false }),
  (fixture) => fixture.set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "" }),
];

export const ROUTE_CASES: readonly CheckCase[] = [
  [
    "IC0501",
    setPortOptions({ "ic-route-deny-learn": "10.9.0.0/16,10.8.0.0/99" }),
    [`az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn="10.9.0.0/16,PREFIX" ?`],
    setPortOptions({ "ic-route-deny-learn": "10.9.0.0/16,,10.8.0.0/16" }),
  ],
  [
    "IC0501",
    setPortOptions({ "ic-route-filter-learn": "10.0.0.0/88" }),
    [`az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-filter-learn=PREFIX ?`],
    setPortOptions({ "ic-route-filter-learn": "," }),
  ],
  [
    "IC0503",
    (fixture) => {
      setPortOptions({ "ic-route-filter-adv": "10.0.0.0/8" })(fixture);
      fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "fd01::1/64"] });
    },
    [`az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-filter-adv="10.0.0.0/8,::/0" ?`],
    setPortOptions({ "ic-route-filter-adv": "10.0.0.0/8" }),
  ],
  [
    "IC0504",
    setZoneOptions({ "ic-route-denylist": "192.168.0.0/16" }),
    ["az1: ovn-nbctl remove NB_Global . options ic-route-denylist ?"],
    setZoneOptions({ "ic-route-denylist": "10.0.0.0/8" }),
  ],
  [
    "IC0511",
    (fixture) =>
      setZoneOptions({ "ic-route-denylist": "10.9.0.0/16" })(fixture.runOvnController("az1", "23.03.1")),
    [
      "az1: ovn-nbctl set NB_Global . options:ic-route-blacklist=10.9.0.0/16 ?",
      "az1: ovn-nbctl remove NB_Global . options ic-route-denylist",
    ],
    (fixture) =>
      setZoneOptions({ "ic-route-denylist": "10.9.0.0/16" })(fixture.runOvnController("az1", "24.09.0")),
  ],
  [
    "IC0505",
    setZoneOptions({ "ic-route-denylist": "10.0.0.0/8", "ic-route-blacklist": "10.0.0.0/8, 10.9.0.0/16" }),
    [
      `az1: ovn-nbctl set NB_Global . options:ic-route-denylist="10.0.0.0/8,10.9.0.0/16" ?`,
      "az1: ovn-nbctl remove NB_Global . options ic-route-blacklist",
    ],
    setZoneOptions({ "ic-route-denylist": "", "ic-route-blacklist": "10.9.0.0/16" }),
  ],
  [
    "IC0506",
    setZoneOptions({ "ic-max-routes": "many" }),
    ["az1: ovn-nbctl remove NB_Global . options ic-max-routes"],
    setZoneOptions({ "ic-max-routes": "1000" }),
  ],
  [
    "IC0506",
    setPortOptions({ "ic-route-learn-tag-rules": "BLOCK:red" }),
    ["az1: ovn-nbctl remove Logical_Router_Port lr1-ts1 options ic-route-learn-tag-rules"],
    setPortOptions({ "ic-route-learn-tag-rules": "block:red" }),
  ],
  [
    "IC0505",
    setPortOptions({ "ic-route-filter-tag": "red", "ic-route-learn-tag-rules": "block:blue" }),
    ["az1: ovn-nbctl remove Logical_Router_Port lr1-ts1 options ic-route-filter-tag ?"],
    setPortOptions({ "ic-route-filter-tag": "red", "ic-route-learn-tag-rules": "block:blue,red" }),
  ],
  [
    "IC0507",
    setPortOptions({ "ic-route-deny-learn": "10.9.0.0/16,10.0.1.0/2" }),
    [
      `az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn="10.9.0.0/16,10.0.1.0/24" ?`,
    ],
    setPortOptions({ "ic-route-deny-learn": "10.9.0.0/16,10.0.1.1/24,fd00::1/64" }),
  ],
  [
    "IC0508",
    (fixture) =>
      setZoneOptions({ "ic-route-denylist": "10.0.2.0/23,172.16.0.0/12" })(
        fixture
          .drop("az1.nb", "Logical_Router_Static_Route")
          .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] }),
      ),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-denylist=172.16.0.0/12 ?"],
    setZoneOptions({ "ic-route-denylist": "10.0.2.0/23,172.16.0.0/12" }),
  ],
  ...UNUSABLE_PORTS.map(
    (makeUnusable): CheckCase => [
      "IC0508",
      denyAdvertising("10.0.1.0/24,10.0.9.0/24"),
      ["az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-adv=10.0.9.0/24 ?"],
      (fixture) => makeUnusable(denyAdvertising("10.0.9.0/24")(fixture)),
    ],
  ),
  [
    "IC0506",
    setPortOptions({ "ic-route-denny-learn": "10.9.0.0/16" }),
    [
      "az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn=10.9.0.0/16 ?",
      "az1: ovn-nbctl remove Logical_Router_Port lr1-ts1 options ic-route-denny-learn ?",
    ],
    setPortOptions({ "ic-route-deny-learn": "10.9.0.0/16" }),
  ],
  [
    "IC0506",
    setZoneOptions({ ic_route_learn: "true" }),
    [
      "az1: ovn-nbctl set NB_Global . options:ic-route-learn=true ?",
      "az1: ovn-nbctl remove NB_Global . options ic_route_learn ?",
    ],
    setZoneOptions({ ic_other: "true" }),
  ],
  [
    "IC0506",
    setZoneOptions({ "ic-route-adv": "ture" }),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-adv=true ?"],
    setZoneOptions({ "ic-route-adv": "No" }),
  ],
  [
    "IC0506",
    setPortOptions({ "ic-route-usable-only": "yes" }),
    ["az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-usable-only=true ?"],
    setPortOptions({ "ic-route-usable-only": "true" }),
  ],
  [
    "IC0601",
    setZoneOptions({ "ic-route-adv": "no" }),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-adv=true ?"],
    setZoneOptions({ "ic-route-adv": "TRUE" }),
  ],
  [
    "IC0601",
    setZoneOptions({ "ic-route-learn": undefined }),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-learn=true ?"],
    setZoneOptions({ "ic-route-learn": "True" }),
  ],
  [
    "IC0601",
    advertise("0.0.0.0/0"),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-learn-default=true ?"],
    (fixture) => setZoneOptions({ "ic-route-learn-default": "true" })(advertise("0.0.0.0/0")(fixture)),
  ],
  [
    "IC0601",
    advertise("10.0.2.100/32", { origin: "loadbalancer" }),
    ["az1: ovn-nbctl set NB_Global . options:ic-route-learn-lb=true ?"],
    advertise("10.0.2.100/32"),
  ],
  [
    "IC0605",
    (fixture) =>
      fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "fd01::1/64"] }),
    ["az1: ovn-nbctl add Logical_Router_Port lr1-ts1 networks ADDRESS ?"],
    // No finding is expected: link-local networks are never advertised, and the transit port's address is
    // empty only because it is not registered yet.
    (fixture) =>
      fixture
        .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "fe80::1/64"] })
        .set("ic.sb", "Port_Binding", "ts1-az1", { address: "" }),
  ],
  [
    "IC0606",
    addStaticRoute("10.0.2.1/24"),
    [
      `az1: ovn-nbctl remove Logical_Router lr1 static_routes ${nbUuid("Logical_Router_Static_Route", "own")} ?`,
    ],
    addStaticRoute("10.0.2.0/24"),
  ],
  [
    "IC0606",
    (fixture) => addStaticRoute("10.0.2.0/24")(setZoneOptions({ "ic-strict": "true" })(fixture)),
    [
      `az1: ovn-nbctl remove Logical_Router lr1 static_routes ${nbUuid("Logical_Router_Static_Route", "own")} ?`,
    ],
    addStaticRoute("10.0.2.0/25"),
  ],
  [
    "IC0607",
    addStaticRoute("10.0.300.0/24"),
    [
      `az1: ovn-nbctl remove Logical_Router lr1 static_routes ${nbUuid("Logical_Router_Static_Route", "own")} ?`,
    ],
    addStaticRoute("10.0.30.0/255.255.255.0"),
  ],
  ["IC0608", advertise("10.0.1.0/24"), [], advertise("10.0.1.0/25")],
  ["IC0609", advertise("10.0.1.128/25"), [], advertise("10.0.3.128/25")],
  [
    "IC0610",
    addLearnedRoute("10.0.1.128/25", "static"),
    [`az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn=10.0.1.128/25 ?`],
    // The connected route is more specific and wins.
    addLearnedRoute("10.0.0.0/16", "static"),
  ],
  [
    "IC0610",
    addLearnedRoute("10.0.1.0/24", "connected"),
    [`az1: ovn-nbctl set Logical_Router_Port lr1-ts1 options:ic-route-deny-learn=10.0.1.0/24 ?`],
    // ovn-northd prefers the connected route.
    addLearnedRoute("10.0.1.0/24", "static"),
  ],
  [
    "IC0611",
    (fixture) =>
      addLearnedRoute(
        "10.0.2.0/24",
        "connected",
      )(setZoneOptions({ northd_internal_version: "25.03.1-20.37.0-80.1" })(fixture)),
    [],
    (fixture) =>
      addLearnedRoute(
        "10.0.2.0/24",
        "connected",
      )(setZoneOptions({ northd_internal_version: "24.09.2-20.37.0-80.1" })(fixture)),
  ],
];
