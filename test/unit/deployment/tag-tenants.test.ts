import { expect, test } from "vitest";
import { DeploymentState } from "#deployment/state/deployment-state";
import { findTagTenants } from "#deployment/tag-tenants";
import { findTagRuleErrors } from "#operations/attach/attach-checks";
import { setPortOptions } from "../analysis/doctor/cases/mutations.ts";
import { DeploymentFixture } from "../analysis/doctor/deployment-fixture.ts";

const [TAG, RULES] = ["ic-route-tag", "ic-route-learn-tag-rules"];

test.each<[Record<string, string>, string | null | undefined]>([
  [{ [TAG]: "red" }, undefined],
  [{ [TAG]: "red", [RULES]: "block:blue" }, undefined],
  [{ [TAG]: "red", [RULES]: "allow:" }, undefined],
  [{ [TAG]: "red", [RULES]: "allow:red" }, "red"],
  [{ [TAG]: "service", [RULES]: "allow:red,blue" }, "service"],
  [{ [RULES]: "allow:red" }, "red"],
  [{ [RULES]: "allow:red,blue" }, null],
])("the only port with the options %j has the tenant %s", (options, tenant) => {
  const deployment = new DeploymentState(setPortOptions(options)(new DeploymentFixture()).dumps);
  expect(findTagTenants(deployment, "ts1")?.ports.get("ts1-az1")?.tenant).toBe(tenant);
});

test("a tag rule is refused for a zone that no controller has registered", () => {
  const { dumps } = new DeploymentFixture().set("az1.nb", "NB_Global", "az1", {
    name: "new",
    external_ids: {},
    options: {},
  });
  const zone = new DeploymentState(dumps).loadedZones.get("new");
  expect(findTagRuleErrors(zone, undefined, "allow:red")).toMatchObject([
    { zone: "new", text: expect.stringContaining("may be ignored") },
  ]);
});
