import { expect, test } from "vitest";
import { selectBypassEvidence } from "#deployment/scope/bypass-evidence";
import { collectRows } from "#deployment/scope/select-domains";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { addChassis, assign, bind } from "../gateway-mutations.ts";

test.each([
  ["gw1", []],
  ["gw3", ["lr1-ts1"]],
])("if a port that prefers gw1 is active on %s, the evidence is %j", (active, ports) => {
  const deployment = buildDeployment(addChassis("gw3", "registered"), assign("gw1", "gw3"), bind(active));
  const { rows = [] } = selectBypassEvidence(collectRows(deployment, { switches: ["ts1"] }).rows);
  expect(rows.map(({ uuid }) => uuid)).toEqual(
    ports.map((name) => labelToUuid("nb", "Logical_Router_Port", name)),
  );
});
