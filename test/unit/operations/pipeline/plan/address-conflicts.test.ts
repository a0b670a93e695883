/** Tests which changes of the IC databases are refused as a conflict of addresses. */
import { expect, test } from "vitest";
import { DeploymentState } from "#deployment/state/deployment-state";
import { planChange } from "#operations/pipeline/index";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { listEditsBetween } from "../state-edits.ts";

async function planCodes(from: DeploymentFixture, to: DeploymentFixture) {
  const [before, after] = [new DeploymentState(from.dumps), new DeploymentState(to.dumps)];
  const { errors, warnings } = await planChange(before, { edits: listEditsBetween(before, after) });
  return { errors: errors.map(({ code }) => code), warnings: warnings.map(({ code }) => code) };
}

test("an overlap on a transit router is refused although the first zone has no transit port", async () => {
  const create = (network: string) =>
    new DeploymentFixture()
      .drop("ic.sb", "Port_Binding", "ts1-az1")
      .drop("az1.nb", "Logical_Switch_Port", "ts1-az1")
      .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] })
      .add("ic.nb", "Transit_Router", { name: "tr1", ports: ["p1", "p2"] })
      .add(
        "ic.nb",
        "Transit_Router_Port",
        { name: "p1", mac: "aa:aa:aa:aa:aa:71", chassis: "gw2", networks: ["10.5.0.1/24"] },
        { name: "p2", mac: "aa:aa:aa:aa:aa:72", chassis: "gw2", networks: [network] },
      );
  expect(await planCodes(create("10.6.0.1/24"), create("10.5.0.2/24"))).toEqual({
    errors: ["IC0423"],
    // The warning about the interruption belongs to no check.
    warnings: [undefined],
  });
});

test("restoring another owner's reservation of a port's address is not refused", async () => {
  const restored = new DeploymentFixture().set("ic.nb", "Transit_Switch", "ts1", {
    external_ids: { "ovn-ic-address:169.254.100.1/24": "manual" },
  });
  expect(await planCodes(new DeploymentFixture(), restored)).toEqual({ errors: [], warnings: ["IC0308"] });
});
