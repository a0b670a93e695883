// Tests which rows can explain the loss of a path.
import { expect, test } from "vitest";
import type { AttachedPaths } from "#analysis/doctor/baseline/path-rows";
import {
  listAclRows,
  listDropRows,
  listPathRouters,
  listRoutingRows,
} from "#analysis/doctor/baseline/path-rows";
import { analyzeReachability } from "#analysis/reachability/index";
import type { DeploymentFixture as Fixture } from "#test/harness/analysis/deployment-fixture";
import { addNat, addRoutes, route } from "#test/harness/analysis/fixture-mutations";
import { addVms } from "../trace/fixtures.ts";
import type { Scenario } from "./check-tables.ts";
import { addNatAddresses, addVips, buildState } from "./check-tables.ts";

const [group] = analyzeReachability(buildState(addVms)).groups;
if (group === undefined) throw new Error("the deployment has no path");
/** The paths between 10.0.1.0/24 and 10.0.2.0/24. */
const PATHS: AttachedPaths = { ...group, attachments: [] };

function getRouter(scenario: Scenario) {
  const router = listPathRouters(
    buildState((f) => scenario(addVms(f))),
    PATHS,
  ).find(({ zone }) => zone === "az1");
  if (router === undefined) throw new Error("lr1 is not on the paths");
  return router;
}

test.each<[string, Scenario, string, number]>([
  ["route to an end", addRoutes(1, route("10.0.0.0/8", "10.0.1.9")), "Logical_Router_Static_Route", 1],
  [
    "route to another network",
    addRoutes(1, route("10.8.0.0/16", "10.0.1.9")),
    "Logical_Router_Static_Route",
    0,
  ],
  ["route with an invalid prefix", addRoutes(1, route("x", "10.0.1.9")), "Logical_Router_Static_Route", 0],
  ["NAT rule for an end", addNatAddresses(1, "snat", "192.0.2.1"), "NAT", 1],
  [
    "NAT rule for another network",
    addNat(1, { type: "snat", external_ip: "192.0.2.1", logical_ip: "10.8.0.0/16" }),
    "NAT",
    0,
  ],
  ["VIP in an end", addVips(1, "10.0.2.7:80"), "Load_Balancer", 1],
  ["VIP in another network", addVips(1, "10.8.0.7:80"), "Load_Balancer", 0],
])("a %s is a routing row of the paths only if it overlaps them", (_, scenario, table, count) => {
  expect(listRoutingRows(getRouter(scenario), PATHS).filter((row) => row.table === table)).toHaveLength(
    count,
  );
});

const addAcl = (f: Fixture, action: string, match: string) =>
  f
    .add(
      "az1.nb",
      "Address_Set",
      { name: "near", addresses: ["10.0.2.7"] },
      { name: "far", addresses: ["10.8.0.7"] },
    )
    .add("az1.nb", "ACL", { _uuid: "acl", direction: "to-lport", action, match })
    .set("az1.nb", "Logical_Switch", "ls1", { acls: ["acl"] });

test.each([
  ["drop", "ip4.dst == 10.0.2.0/24", true],
  ["reject", "tcp", true],
  ["allow", "tcp", false],
  ["drop", "ip4.dst == 10.8.0.0/16", false],
  ["drop", "ip4.dst != 10.8.0.0/16", true],
  ["drop", "!(ip4.dst == 10.8.0.0/16)", true],
  ["drop", "tcp.dst == 22", true],
  ["drop", "tcp && ip4.dst == 10.8.0.0/16", false],
  ["drop", "tcp || ip4.dst == 10.8.0.0/16", true],
  ["drop", "ip4.src == $near", true],
  ["drop", "ip4.src == $far", false],
  ["drop", "outport == @group", false],
])("an ACL with the action %s and the match %s can drop the traffic: %s", (action, match, canDrop) => {
  expect(
    listDropRows(
      getRouter((f) => addAcl(f, action, match)),
      PATHS,
    ),
  ).toHaveLength(canDrop ? 1 : 0);
});

test.each([
  ["allow", ["ACL", "Address_Set"]],
  ["drop", ["Address_Set"]],
])("the rows of an ACL with the action %s that let traffic pass are %j", (action, tables) => {
  const rows = listAclRows(
    getRouter((f) => addAcl(f, action, "ip4.src == $near")),
    PATHS,
  );
  expect(rows.map(({ table }) => table)).toEqual(tables);
});
