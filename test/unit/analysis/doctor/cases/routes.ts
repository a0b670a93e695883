/** Cases for the route and filter checks. */

import type { DeploymentFixture, Row } from "#test/harness/analysis/deployment-fixture";
import {
  addOwnRoute,
  addRoutes,
  forgetRoutes,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { setRoutes } from "../../reachability/fixtures.ts";
import type { CheckCase } from "./mutations.ts";
import { nbUuid, setPortOptions } from "./mutations.ts";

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

const addRoute = (fixture: DeploymentFixture, row: Row) => addRoutes(1, { _uuid: "own", ...row })(fixture);

const OWN_ROUTE = { ip_prefix: "0.0.0.0/0", nexthop: "10.0.1.9" };

const addStaticRoute = (prefix: string) => addOwnRoute(prefix, "10.0.1.9");

/** Adds a learned route to az1. */
const addLearnedRoute = (prefix: string, origin: string) => (fixture: DeploymentFixture) =>
  addRoute(advertise(prefix, { origin })(fixture), {
    ip_prefix: prefix,
    nexthop: "169.254.100.2",
    external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", "more") },
    options: { origin },
  });

/** Gives different tags to the route of az1 and to the route that `advertise` adds. */
const tagRoutes = (fixture: DeploymentFixture) =>
  setPortOptions({ "ic-route-tag": "red" })(fixture)
    .set("ic.sb", "Route", "az1", { external_ids: { "ic-route-tag": "red" } })
    .set("ic.sb", "Route", "more", { external_ids: { "ic-route-tag": "blue" } });

/** Gives az1 a second network and a deny list, sets `ic-route-usable-only`, and withdraws az1's routes. */
const denyAdvertising = (prefixes: string) => (fixture: DeploymentFixture) =>
  setPortOptions({ "ic-route-usable-only": "true", "ic-route-deny-adv": prefixes })(fixture)
    .add("az1.nb", "Logical_Router_Port", { name: "lr1-ls9", networks: ["10.0.9.1/24"] })
    .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ts1", "lr1-ls1", "lr1-ls9"] })
    .drop("ic.sb", "Route", "az1");

export const ROUTE_CASES: readonly CheckCase[] = [
  {
    code: "IC0501",
    mutate: setPortOptions({ "ic-route-deny-learn": "10.9.0.0/16,10.8.0.0/99" }),
    findings: ["IC0501 warning", "IC0504 note"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain PREFIX ?"],
    nearMiss: setPortOptions({ "ic-route-deny-learn": "10.9.0.0/16,,10.8.0.0/16" }),
    nearMissFindings: ["IC0504 note"],
  },
  {
    code: "IC0501",
    mutate: setPortOptions({ "ic-route-filter-learn": "10.0.0.0/88" }),
    findings: ["IC0501 warning", "IC0701 error"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain 10.0.2.0/24"],
    nearMiss: setPortOptions({ "ic-route-filter-learn": "," }),
  },
  {
    code: "IC0503",
    mutate: (fixture) => {
      setPortOptions({ "ic-route-filter-adv": "10.0.0.0/8" })(fixture);
      fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "fd01::1/64"] });
    },
    findings: ["IC0503 note"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain fd01::/64"],
    nearMiss: setPortOptions({ "ic-route-filter-adv": "10.0.0.0/8" }),
  },
  {
    code: "IC0504",
    mutate: setZoneOptions(1, { "ic-route-denylist": "192.168.0.0/16" }),
    findings: ["IC0504 note"],
    fix: ["az1: ovn-nbctl list NB_Global .", "ic: ovn-icctl route explain 192.168.0.0/16"],
    nearMiss: setZoneOptions(1, { "ic-route-denylist": "10.0.0.0/8" }),
    nearMissFindings: ["IC0701 error", "IC0703 error"],
  },
  {
    code: "IC0511",
    mutate: (fixture) =>
      setZoneOptions(1, { "ic-route-denylist": "10.9.0.0/16" })(fixture.runOvnController("az1", "23.03.1")),
    findings: ["IC0220 note", "IC0511 warning"],
    fix: ["az1: ovn-nbctl list NB_Global .", "ic: ovn-icctl route explain PREFIX ?"],
    nearMiss: (fixture) =>
      setZoneOptions(1, { "ic-route-denylist": "10.9.0.0/16" })(fixture.runOvnController("az1", "24.09.0")),
    nearMissFindings: ["IC0504 note"],
  },
  {
    code: "IC0505",
    mutate: setZoneOptions(1, {
      "ic-route-denylist": "10.0.0.0/8",
      "ic-route-blacklist": "10.0.0.0/8, 10.9.0.0/16",
    }),
    findings: ["IC0505 warning", "IC0701 error", "IC0703 error"],
    fix: ["az1: ovn-nbctl list NB_Global .", "ic: ovn-icctl route explain PREFIX ?"],
    nearMiss: setZoneOptions(1, { "ic-route-denylist": "", "ic-route-blacklist": "10.9.0.0/16" }),
    nearMissFindings: ["IC0504 note"],
  },
  {
    code: "IC0506",
    mutate: setZoneOptions(1, { "ic-max-routes": "many" }),
    findings: ["IC0506 warning"],
    fix: ["az1: ovn-nbctl list NB_Global .", "ic: ovn-icctl route explain PREFIX ?"],
    nearMiss: setZoneOptions(1, { "ic-max-routes": "1000" }),
  },
  {
    code: "IC0506",
    mutate: setPortOptions({ "ic-route-learn-tag-rules": "BLOCK:red" }),
    findings: ["IC0506 warning"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain PREFIX ?"],
    nearMiss: setPortOptions({ "ic-route-learn-tag-rules": "block:red" }),
  },
  {
    code: "IC0505",
    mutate: setPortOptions({ "ic-route-filter-tag": "red", "ic-route-learn-tag-rules": "block:blue" }),
    findings: ["IC0505 warning"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain PREFIX ?"],
    nearMiss: setPortOptions({ "ic-route-filter-tag": "red", "ic-route-learn-tag-rules": "block:blue,red" }),
  },
  {
    code: "IC0507",
    mutate: setPortOptions({ "ic-route-deny-learn": "10.9.0.0/16,10.0.1.0/2" }),
    findings: ["IC0507 warning", "IC0701 error"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain 10.0.2.0/24"],
    nearMiss: setPortOptions({ "ic-route-deny-learn": "10.9.0.0/16,10.0.1.1/24,fd00::1/64" }),
    nearMissFindings: ["IC0504 note"],
  },
  {
    code: "IC0508",
    mutate: (fixture) =>
      setZoneOptions(1, { "ic-route-denylist": "10.0.2.0/23,172.16.0.0/12" })(
        fixture
          .drop("az1.nb", "Logical_Router_Static_Route")
          .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] }),
      ),
    findings: ["IC0508 warning"],
    fix: ["az1: ovn-nbctl list NB_Global .", "ic: ovn-icctl route explain 10.0.2.0/24"],
    nearMiss: setZoneOptions(1, { "ic-route-denylist": "10.0.2.0/23,172.16.0.0/12" }),
    nearMissFindings: ["IC0701 error"],
  },
  {
    code: "IC0508",
    mutate: denyAdvertising("10.0.1.0/24,10.0.9.0/24"),
    findings: ["IC0508 warning", "IC0701 error"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain 10.0.1.0/24"],
    // `ic-route-usable-only` withdraws 10.0.1.0/24 because its port is disabled.
    nearMiss: (fixture) =>
      denyAdvertising("10.0.9.0/24")(fixture).set("az1.nb", "Logical_Router_Port", "lr1-ls1", {
        enabled: false,
      }),
  },
  {
    code: "IC0508",
    mutate: denyAdvertising("10.0.1.0/24,10.0.9.0/24"),
    findings: ["IC0508 warning", "IC0701 error"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain 10.0.1.0/24"],
    // `ic-route-usable-only` withdraws 10.0.1.0/24 because the transit port has no gateway.
    nearMiss: (fixture) =>
      denyAdvertising("10.0.9.0/24")(fixture).set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "" }),
    nearMissFindings: ["IC0206 warning", "IC0416 error"],
  },
  {
    code: "IC0506",
    mutate: setPortOptions({ "ic-route-denny-learn": "10.9.0.0/16" }),
    findings: ["IC0506 warning"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain PREFIX ?"],
    nearMiss: setPortOptions({ "ic-route-deny-learn": "10.9.0.0/16" }),
    nearMissFindings: ["IC0504 note"],
  },
  {
    code: "IC0506",
    mutate: setZoneOptions(1, { ic_route_learn: "true" }),
    findings: ["IC0506 warning"],
    fix: ["az1: ovn-nbctl list NB_Global .", "ic: ovn-icctl route explain PREFIX ?"],
    nearMiss: setZoneOptions(1, { ic_other: "true" }),
  },
  {
    code: "IC0506",
    mutate: setZoneOptions(1, { "ic-route-adv": "ture" }),
    findings: ["IC0506 warning", "IC0601 note", "IC0703 error"],
    fix: ["az1: ovn-nbctl set NB_Global . options:ic-route-adv=true ?"],
    nearMiss: setZoneOptions(1, { "ic-route-adv": "No" }),
    nearMissFindings: ["IC0601 note", "IC0703 error"],
  },
  {
    code: "IC0506",
    mutate: setPortOptions({ "ic-route-usable-only": "yes" }),
    findings: ["IC0506 warning"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain PREFIX ?"],
    nearMiss: setPortOptions({ "ic-route-usable-only": "true" }),
  },
  {
    code: "IC0601",
    mutate: setZoneOptions(1, { "ic-route-adv": "no" }),
    findings: ["IC0601 note", "IC0703 error"],
    fix: ["az1: ovn-nbctl set NB_Global . options:ic-route-adv=true ?"],
    nearMiss: setZoneOptions(1, { "ic-route-adv": "TRUE" }),
  },
  {
    code: "IC0601",
    mutate: setZoneOptions(1, { "ic-route-learn": undefined }),
    findings: ["IC0601 note", "IC0701 error"],
    fix: ["az1: ovn-nbctl set NB_Global . options:ic-route-learn=true ?"],
    nearMiss: setZoneOptions(1, { "ic-route-learn": "True" }),
  },
  {
    code: "IC0601",
    mutate: advertise("0.0.0.0/0"),
    findings: ["IC0601 note", "IC0703 error"],
    fix: ["az1: ovn-nbctl list NB_Global .", "ic: ovn-icctl route explain 0.0.0.0/0"],
    nearMiss: (fixture) =>
      setZoneOptions(1, { "ic-route-learn-default": "true" })(advertise("0.0.0.0/0")(fixture)),
    nearMissFindings: ["IC0206 warning", "IC0703 error"],
  },
  {
    code: "IC0601",
    mutate: advertise("10.0.2.100/32", { origin: "loadbalancer" }),
    findings: ["IC0601 note", "IC0703 error"],
    fix: ["az1: ovn-nbctl set NB_Global . options:ic-route-learn-lb=true ?"],
    nearMiss: advertise("10.0.2.100/32"),
    nearMissFindings: ["IC0206 warning", "IC0703 error"],
  },
  {
    code: "IC0656",
    mutate: (fixture) => forgetRoutes(setZoneOptions(1, { "ic-route-learn": undefined })(fixture)),
    findings: ["IC0601 warning", "IC0656 error"],
    fix: ["az1: ovn-nbctl set NB_Global . options:ic-route-learn=true ?"],
    nearMiss: (fixture) => forgetRoutes(setZoneOptions(1, { "ic-route-denylist": "10.0.2.0/24" })(fixture)),
    nearMissFindings: ["IC0508 warning"],
  },
  {
    code: "IC0605",
    mutate: (fixture) =>
      fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "fd01::1/64"] }),
    findings: ["IC0605 note"],
    fix: ["az1: ovn-nbctl add Logical_Router_Port lr1-ts1 networks ADDRESS ?"],
    // No finding is expected: link-local networks are never advertised, and the transit port's address is
    // empty only because it is not registered yet.
    nearMiss: (fixture) =>
      fixture
        .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.1.1/24", "fe80::1/64"] })
        .set("ic.sb", "Port_Binding", "ts1-az1", { address: "" }),
    nearMissFindings: ["IC0206 warning", "IC0701 error", "IC0703 error"],
  },
  {
    code: "IC0606",
    mutate: addStaticRoute("10.0.2.1/24"),
    findings: ["IC0206 warning", "IC0606 note", "IC0701 error"],
    fix: [
      `az1: ovn-nbctl list Logical_Router_Static_Route ${nbUuid("Logical_Router_Static_Route", "own")}`,
      "ic: ovn-icctl route explain 10.0.2.0/24",
    ],
    nearMiss: addStaticRoute("10.0.2.0/24"),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0606",
    mutate: (fixture) => addStaticRoute("10.0.2.0/24")(setZoneOptions(1, { "ic-strict": "true" })(fixture)),
    findings: ["IC0206 warning", "IC0606 note", "IC0701 error"],
    fix: [
      `az1: ovn-nbctl list Logical_Router_Static_Route ${nbUuid("Logical_Router_Static_Route", "own")}`,
      "ic: ovn-icctl route explain 10.0.2.0/24",
    ],
    nearMiss: addStaticRoute("10.0.2.0/25"),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0607",
    mutate: addStaticRoute("10.0.300.0/24"),
    findings: ["IC0206 warning", "IC0607 warning"],
    fix: [
      `az1: ovn-nbctl list Logical_Router_Static_Route ${nbUuid("Logical_Router_Static_Route", "own")}`,
      "ic: ovn-icctl route explain PREFIX ?",
    ],
    nearMiss: addStaticRoute("10.0.30.0/255.255.255.0"),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0607",
    mutate: addOwnRoute("10.0.30.0/24", ""),
    findings: ["IC0607 warning"],
    fix: [
      `az1: ovn-nbctl list Logical_Router_Static_Route ${nbUuid("Logical_Router_Static_Route", "own")}`,
      "ic: ovn-icctl route explain 10.0.30.0/24",
    ],
    nearMiss: addOwnRoute("10.0.30.0/24", "", { output_port: "lr1-ls1" }),
  },
  {
    code: "IC0608",
    mutate: advertise("10.0.1.0/24"),
    findings: ["IC0206 warning", "IC0608 warning", "IC0703 error"],
    fix: [],
    nearMiss: advertise("10.0.1.0/25"),
    nearMissFindings: ["IC0206 warning", "IC0609 note", "IC0703 error"],
  },
  {
    code: "IC0608",
    // Tags do not separate two networks if the router of one has learned the route of the other.
    mutate: (fixture) => tagRoutes(addLearnedRoute("10.0.1.0/24", "static")(fixture)),
    findings: ["IC0608 warning", "IC0703 error"],
    fix: [],
    nearMiss: (fixture) =>
      setPortOptions({ "ic-route-filter-tag": "blue" })(tagRoutes(advertise("10.0.1.0/24")(fixture))),
    nearMissFindings: ["IC0703 error"],
  },
  {
    code: "IC0609",
    mutate: advertise("10.0.1.128/25"),
    findings: ["IC0206 warning", "IC0609 note", "IC0703 error"],
    fix: [],
    nearMiss: advertise("10.0.3.128/25"),
    nearMissFindings: ["IC0206 warning", "IC0703 error"],
  },
  {
    code: "IC0610",
    mutate: addLearnedRoute("10.0.1.128/25", "static"),
    findings: ["IC0609 note", "IC0610 warning", "IC0703 error"],
    fix: [
      `az1: ovn-nbctl list Logical_Router_Static_Route ${nbUuid("Logical_Router_Static_Route", "own")}`,
      "ic: ovn-icctl route explain 10.0.1.128/25",
    ],
    // The connected route is more specific and wins.
    nearMiss: addLearnedRoute("10.0.0.0/16", "static"),
    nearMissFindings: ["IC0609 note", "IC0703 error"],
  },
  {
    code: "IC0610",
    mutate: addLearnedRoute("10.0.1.0/24", "connected"),
    findings: ["IC0608 warning", "IC0610 warning", "IC0650 warning", "IC0703 error"],
    fix: [
      `az1: ovn-nbctl list Logical_Router_Static_Route ${nbUuid("Logical_Router_Static_Route", "own")}`,
      "ic: ovn-icctl route explain 10.0.1.0/24",
    ],
    // ovn-northd prefers the connected route.
    nearMiss: addLearnedRoute("10.0.1.0/24", "static"),
    nearMissFindings: ["IC0608 warning", "IC0703 error"],
  },
  {
    code: "IC0657",
    mutate: (fixture) => setRoutes(fixture, "keep", OWN_ROUTE, OWN_ROUTE, OWN_ROUTE),
    findings: ["IC0657 warning"],
    fix: [],
    nearMiss: (fixture) => setRoutes(fixture, "keep", OWN_ROUTE, { ...OWN_ROUTE, nexthop: "10.0.1.8" }),
  },
  {
    code: "IC0611",
    mutate: (fixture) =>
      addLearnedRoute(
        "10.0.2.0/24",
        "connected",
      )(setZoneOptions(1, { northd_internal_version: "25.03.1-20.37.0-80.1" })(fixture)),
    findings: ["IC0611 note", "IC0703 error"],
    fix: [],
    nearMiss: (fixture) =>
      addLearnedRoute(
        "10.0.2.0/24",
        "connected",
      )(setZoneOptions(1, { northd_internal_version: "24.09.2-20.37.0-80.1" })(fixture)),
    nearMissFindings: ["IC0703 error"],
  },
];
