/** Tests an ACL whose address set is missing in assertions, scopes and plans. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { evaluateAssertions } from "#analysis/reachability/assertions/assertions";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { selectDomains } from "#deployment/scope/select-domains";
import { DeploymentState } from "#deployment/state/deployment-state";
import { planChange } from "#operations/pipeline/index";
import { addAcl } from "../reachability/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { addAssertion } from "./cases/ports.ts";

const createWithoutSet = () => addAcl(createDeploymentWithVms(), "ip4.src == $banned");

function createWithSet(address: string): DeploymentState {
  const set = { name: "banned", addresses: [address] };
  return new DeploymentState(
    createWithoutSet().add("az2.nb", "Address_Set", set).add("az2.sb", "Address_Set", set).dumps,
  );
}

const DELETE_SETS: DatabaseEdit<"nb"> = {
  database: "nb",
  zone: "az2",
  fill: (txn) => {
    for (const { _uuid } of txn.rows("Address_Set")) txn.delete("Address_Set", _uuid);
  },
};

const listCodes = (deployment: DeploymentState) =>
  runChecks(deployment, DOCTOR_CHECKS).findings.map(({ code }) => code);

test.each([
  ["reachable", "satisfied"],
  ["unreachable", "violated"],
])("a drop ACL with a missing set drops nothing, so an assertion of %s is %s", (kind, state) => {
  const { dumps } = addAssertion(createWithoutSet(), { expect: kind });
  expect(evaluateAssertions(new DeploymentState(dumps))).toMatchObject([{ state }]);
});

test("the routing domain of a switch has the warning only if the set is missing", () => {
  const select = (deployment: DeploymentState) => selectDomains(deployment, { switches: ["ts1"] });
  expect(listCodes(select(new DeploymentState(createWithoutSet().dumps)))).toEqual(["IC0307"]);
  expect(listCodes(select(createWithSet("192.0.2.1")))).toEqual([]);
});

test("a change that deletes the set of an ACL on a working path is refused", async () => {
  const { errors } = await planChange(createWithSet("192.0.2.1"), { edits: [DELETE_SETS] });
  expect(errors.map(({ code }) => code)).toEqual(["IC0307"]);
});

test("a change is not refused for an ACL whose set was missing before", async () => {
  const { errors } = await planChange(new DeploymentState(createWithoutSet().dumps), {
    edits: [DELETE_SETS],
  });
  expect(errors).toEqual([]);
});

test("a change that deletes the set of an ACL which isolates two zones reports the ACL", async () => {
  const { errors, warnings } = await planChange(createWithSet("10.0.1.0/24"), { edits: [DELETE_SETS] });
  expect([...errors, ...warnings].map(({ code }) => code)).toContain("IC0307");
});

test("a change that adds a network to the set of a drop ACL lists the lost paths", async () => {
  const fill: DatabaseEdit<"nb">["fill"] = (txn) => {
    for (const { _uuid } of txn.rows("Address_Set"))
      txn.update("Address_Set", _uuid, { addresses: ["10.0.1.0/24"] });
  };
  const { paths } = await planChange(createWithSet("192.0.2.1"), { edits: [{ ...DELETE_SETS, fill }] });
  expect(paths.map(({ effect }) => effect)).toContain("lost");
});
