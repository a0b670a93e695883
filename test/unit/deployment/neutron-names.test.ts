import { expect, test } from "vitest";
import { createNameAnnotator } from "#deployment/names/neutron-names";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";

const { dumps } = new DeploymentFixture().set("az1.nb", "Logical_Router", "lr1", {
  external_ids: { "neutron:router_name": "web" },
});
const annotate = createNameAnnotator(new DeploymentState(dumps));

test.each([
  ["router lr1 has no route", "router lr1 (web) has no route"],
  ["router lr1 (web) has no route", "router lr1 (web) has no route"],
  ["lr1 (drained) and az1/lr1", "lr1 (web) (drained) and az1/lr1 (web)"],
  ['port lr1-ts1, inport == "lr1"', 'port lr1-ts1, inport == "lr1"'],
])("the text %j is annotated as %j", (text, annotated) => {
  expect(annotate(text)).toBe(annotated);
});
