import { expect, test } from "vitest";
import { AGGREGATE_KEY } from "#core/schema/keys/index";
import { routeOfferedCondition, routePresentCondition } from "#operations/wait/wait-conditions";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { addRouter, usePlannedDeployments } from "#test/harness/deployment/planned-deployment";
import { createExpiringLimits } from "#test/harness/expiring-waits";
import { buildState } from "#test/unit/operations/pipeline/fixture-states";

const createDeployment = usePlannedDeployments();

const withAlias = (alias: string) => ({ external_ids: { "neutron:router_name": alias } });
const addRows: FixtureMutation = (fixture) =>
  fixture
    .set("az1.nb", "Logical_Router", "lr1", {
      ...withAlias("web"),
      static_routes: ["10.0.2.1/24", "discard"],
    })
    .add("az1.nb", "Logical_Router_Static_Route", {
      _uuid: "discard",
      ip_prefix: "10.8.0.0/16",
      nexthop: "discard",
      external_ids: { [AGGREGATE_KEY.name]: "true" },
    })
    .add("ic.sb", "Route", {
      _uuid: "other",
      availability_zone: "az1",
      transit_switch: "ts2",
      ip_prefix: "10.9.0.0/24",
      origin: "static",
    });

test("a route counts only in an unambiguous router or on a peer's switch, and not as a discard route", async () => {
  const deployment = await createDeployment();
  // The controllers would delete these rows.
  deployment.state = buildState([
    addRouter("az1", "a", withAlias("twin")),
    addRouter("az1", "b", withAlias("twin")),
    addRows,
  ]);
  const { endpoints } = await deployment.openSession();
  const { pool } = createExpiringLimits();
  const nb = pool.open("nb", endpoints.zones[0]?.nb ?? expect.unreachable());
  const conditions = [
    routePresentCondition(nb, "10.0.2.0/24", "az1", "web"),
    routePresentCondition(nb, "10.0.2.0/24", "az1", "twin"),
    routePresentCondition(nb, "10.8.0.0/16", "az1", null),
    routeOfferedCondition(pool.openIc(endpoints), "10.9.0.0/24", "az2"),
  ];
  await expect
    .poll(() => conditions.map((condition) => condition.evaluate()))
    .toEqual([
      { state: "reached", text: "router lr1 (web) of zone az1 has a route to 10.0.2.0/24" },
      { state: "missing", text: "router twin of zone az1 is ambiguous: it matches a, b" },
      { state: "missing", text: "no route to 10.8.0.0/16 in zone az1" },
      { state: "missing", text: "10.9.0.0/24 is not advertised to peer az2" },
    ]);
});
