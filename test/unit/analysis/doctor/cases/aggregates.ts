/** Cases for the checks of route aggregates. */

import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import type { CheckCase } from "./mutations.ts";
import { nbUuid, setPortOptions } from "./mutations.ts";

/** Puts an aggregate into effect on router lr2, whose only network is 10.0.2.0/24. */
export function aggregateInAz2(fixture: DeploymentFixture, prefix = "10.0.2.0/23"): DeploymentFixture {
  const marker = { "ic-aggregate": "true" };
  return fixture
    .set("az2.nb", "Logical_Router", "lr2", {
      options: { "ic-route-aggregate": prefix },
      static_routes: ["10.0.1.1/24", "discard"],
    })
    .add("az2.nb", "Logical_Router_Static_Route", {
      _uuid: "discard",
      ip_prefix: prefix,
      nexthop: "discard",
      external_ids: marker,
    })
    .set("ic.sb", "Route", "az2", {
      ip_prefix: prefix,
      origin: "static",
      external_ids: { ...marker, "nb-id": labelToUuid("nb", "Logical_Router_Port", "lr2-ts1") },
    })
    .set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", {
      ip_prefix: prefix,
      options: { origin: "static" },
    });
}

/** Adds a static route to lr1 or lr2, and keeps the router from advertising it. */
export function addLocalRoute(
  fixture: DeploymentFixture,
  n: 1 | 2,
  prefix: string,
  nexthop: string,
): DeploymentFixture {
  const existing = n === 1 ? ["10.0.2.1/24"] : ["10.0.1.1/24", "discard"];
  return fixture
    .add(`az${n}.nb`, "Logical_Router_Static_Route", { _uuid: "own", ip_prefix: prefix, nexthop })
    .set(`az${n}.nb`, "Logical_Router", `lr${n}`, {
      static_routes: [...existing, "own"],
      options: { "ic-route-filter-adv": `10.0.${n}.0/24` },
    });
}

/** Sets options on lr1's transit port, and removes the route that lr1 learned from az2. */
export function rejectInAz1(fixture: DeploymentFixture, options: object): DeploymentFixture {
  return setPortOptions(options)(fixture)
    .drop("az1.nb", "Logical_Router_Static_Route")
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] });
}

const markAz1RouteAsAggregate = (prefix: string) => (fixture: DeploymentFixture) =>
  aggregateInAz2(fixture, "10.0.0.0/22").set("ic.sb", "Route", "az1", {
    ip_prefix: prefix,
    external_ids: { "ic-aggregate": "true" },
  });

/** Removes the aggregate of az2 from its configuration, but not yet from IC-SB. */
const unsetAggregateInAz2 = (fixture: DeploymentFixture) =>
  aggregateInAz2(fixture).set("az2.nb", "Logical_Router", "lr2", {
    options: { "ic-route-aggregate": undefined },
  });

export const AGGREGATE_CASES: readonly CheckCase[] = [
  // The aggregate is stale only if no route replaces it.
  {
    code: "IC0703",
    mutate: (fixture) =>
      unsetAggregateInAz2(fixture).set("az2.nb", "Logical_Router_Port", "lr2-ls1", { networks: [] }),
    findings: ["IC0703 error"],
    fix: [`ic: ovn-ic-sbctl --if-exists destroy Route ${labelToUuid("icSb", "Route", "az2")}`],
    nearMiss: unsetAggregateInAz2,
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0633",
    mutate: setPortOptions({ "ic-route-aggregate": "10.8.0.0/16,10.9.0.1/16" }),
    findings: ["IC0633 warning", "IC0638 warning"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain 10.9.0.0/16"],
    nearMiss: setPortOptions({ "ic-route-aggregate": "10.8.0.0/16, fd00::/48" }),
    nearMissFindings: ["IC0605 note", "IC0638 warning"],
  },
  {
    code: "IC0633",
    mutate: setPortOptions({ "ic-route-aggregate": "10.8.0.0/16,10.9.0.0/33" }),
    findings: ["IC0633 warning", "IC0638 warning"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain PREFIX ?"],
    nearMiss: setPortOptions({ "ic-route-aggregate": "10.9.0.0/32" }),
    nearMissFindings: ["IC0638 warning"],
  },
  {
    code: "IC0634",
    mutate: (fixture) => addLocalRoute(aggregateInAz2(fixture), 2, "10.0.0.0/8", "10.0.2.9"),
    findings: ["IC0634 warning"],
    fix: [],
    nearMiss: (fixture) =>
      addLocalRoute(aggregateInAz2(fixture), 2, "10.0.0.0/8", "10.0.2.9").set(
        "az2.nb",
        "Logical_Router_Port",
        "lr2-ls1",
        { networks: ["10.0.2.1/24", "10.0.3.1/24"] },
      ),
  },
  {
    code: "IC0635",
    mutate: markAz1RouteAsAggregate("10.0.0.0/22"),
    findings: ["IC0206 warning", "IC0635 warning"],
    fix: [],
    nearMiss: markAz1RouteAsAggregate("10.0.4.0/22"),
    nearMissFindings: ["IC0206 warning", "IC0703 error"],
  },
  {
    code: "IC0635",
    mutate: (fixture) => aggregateInAz2(fixture, "10.0.0.0/22"),
    findings: ["IC0635 warning"],
    fix: [
      `az2: ovn-nbctl list Logical_Router ${nbUuid("Logical_Router", "lr2")}`,
      "ic: ovn-icctl route explain 10.0.0.0/22",
    ],
    nearMiss: aggregateInAz2,
  },
  {
    code: "IC0638",
    mutate: setPortOptions({ "ic-route-aggregate": "10.0.0.0/23,10.11.0.0/22" }),
    findings: ["IC0206 warning", "IC0638 warning"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain 10.11.0.0/22"],
    nearMiss: (fixture) =>
      setPortOptions({ "ic-route-aggregate": "10.11.0.0/22" })(fixture).set("az1.nb", "NB_Global", "az1", {
        options: { "ic-route-adv": "false" },
      }),
    nearMissFindings: ["IC0601 note", "IC0703 error"],
  },
  {
    code: "IC0636",
    mutate: (fixture) => rejectInAz1(aggregateInAz2(fixture), { "ic-route-filter-learn": "10.0.2.0/24" }),
    findings: ["IC0508 warning", "IC0636 warning"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1", "ic: ovn-icctl route explain 10.0.2.0/24"],
    nearMiss: (fixture) => rejectInAz1(aggregateInAz2(fixture), { "ic-route-filter-learn": "10.9.0.0/16" }),
    nearMissFindings: ["IC0508 warning"],
  },
  {
    code: "IC0704",
    // OVN 26.03 takes over the IC-SB row as the advertisement of the discard route.
    mutate: (fixture) =>
      aggregateInAz2(fixture)
        .runOvnController("az2", "26.03.1")
        .set("ic.sb", "Route", "az2", {
          external_ids: { "nb-id": nbUuid("Logical_Router_Static_Route", "discard") },
        }),
    findings: ["IC0206 warning", "IC0511 warning", "IC0704 warning"],
    fix: [
      `az2: ovn-nbctl remove Logical_Router lr2 static_routes ${nbUuid("Logical_Router_Static_Route", "discard")}`,
    ],
    nearMiss: aggregateInAz2,
  },
];
