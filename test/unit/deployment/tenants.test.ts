import { expect, test } from "vitest";
import { findTransitTenants } from "#deployment/domains/tenants";
import { DeploymentState } from "#deployment/state/deployment-state";
import { findTagRuleErrors } from "#operations/attach/attach-checks";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setPortOptions } from "../analysis/doctor/cases/mutations.ts";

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
  expect(findTransitTenants(deployment, "ts1")?.ports.get("ts1-az1")?.tag).toBe(tenant);
});

test("a tag rule is refused if the release of OVN's controller is unknown", () => {
  const { dumps } = new DeploymentFixture()
    .set("az1.nb", "NB_Global", "az1", { options: {} })
    .setLiveness("az1", { activeController: "ovn" });
  const zone = new DeploymentState(dumps).loadedZones.get("az1");
  expect(findTagRuleErrors(zone, undefined, "allow:red")).toMatchObject([
    { zone: "az1", text: expect.stringMatching(/may be ignored.*release unknown/) },
  ]);
});
