// Tests which tenants an explanation of an address covers if the query names a zone.
import { expect, test } from "vitest";
import { explainRouteInTenants } from "#analysis/explain/index";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { addTenant } from "../doctor/tenant-fixture.ts";
import { convergeFixture } from "../reachability/hub-fixture.ts";

test.each([
  ["az1", ["10.0.0.0/16", "10.0.2.0/24"]],
  ["az3", ["10.0.2.0/24"]],
])("the explanation of an address to %s covers only the tenants in that zone: %j", async (zone, expected) => {
  // The second tenant has a wider network in az2, and no router in az3.
  const fixture = new DeploymentFixture(3);
  addTenant(fixture, 2, { 1: "gw1", 2: "gw2" });
  fixture.set("az2.nb", "Logical_Router_Port", "t2-lr2-ls1", { networks: ["10.0.2.1/16"] });
  const deployment = (await convergeFixture(fixture)).getState();
  const matches = explainRouteInTenants(deployment, {
    text: "10.0.2.7",
    from: null,
    to: { zone, router: null },
  });
  expect(matches.map(({ prefix }) => prefix)).toEqual(expected);
});
