/** Tests which requests may interrupt the traffic of a zone that runs from cron without a waiver. */

import { expect, test } from "vitest";
import { analyzeReachability } from "#analysis/reachability/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { DeploymentState } from "#deployment/state/deployment-state";
import { planChange } from "#operations/pipeline/index";
import type { ChangeRequest } from "#operations/pipeline/plan/change";
import { findCronInterruptions } from "#operations/pipeline/plan/cron-interruptions";
import type { PathImpact } from "#operations/pipeline/plan/path-effects";
import type { Probed } from "#operations/pipeline/plan/probe-components";
import { buildTenantFixture } from "#test/unit/analysis/doctor/tenant-fixture";

const CRON_JOB: Probed = {
  zone: "az2",
  kind: "controller",
  configIndex: 1,
  isRequired: false,
  changesFlows: true,
  liveness: { state: "not-tested", text: "runs from cron" },
  runsFromCron: true,
  isIcSbFault: false,
};

const RENUMBER: DatabaseEdit<"nb"> = {
  database: "nb",
  zone: "az1",
  fill: (txn) => {
    for (const { _uuid } of txn.find("Logical_Router_Port", "name", "lr1-ts1"))
      txn.update("Logical_Router_Port", _uuid, { networks: ["169.254.100.9/24"] });
  },
};

const REFUSED = { errors: [{ waiver: "cron-zone=az2" }], warnings: [] };
const WARNED = { errors: [], warnings: [{ zone: "az2" }] };

test.each<[string, string, Partial<ChangeRequest>, object]>([
  ["an ordinary change", "needs a waiver", {}, REFUSED],
  ["a repair", "causes a warning", { isOptional: () => true }, WARNED],
  ["the undrain of another zone", "causes a warning", { isOptional: ({ zone }) => zone !== "az1" }, WARNED],
  [
    "a change that needs the zone's controller",
    "needs a waiver",
    { isOptional: ({ zone, kind }) => zone !== "az2" || kind !== "controller" },
    REFUSED,
  ],
  [
    "the undrain of a gateway",
    "is not reported",
    { gatewayDrain: { isUndo: true } },
    { errors: [], warnings: [] },
  ],
])("an interruption by %s %s", async (_, __, properties, expected) => {
  const state = new DeploymentState(buildTenantFixture(1).dumps);
  const request = { edits: [RENUMBER], ...properties };
  const plan = await planChange(state, { edits: request.edits });
  expect(await findCronInterruptions(state, null, plan, request, [CRON_JOB])).toMatchObject(expected);
});

test.each<[PathImpact["effect"], object]>([
  ["moved", REFUSED],
  ["redundancy-lost", WARNED],
  ["lost", { errors: [], warnings: [] }],
])("the lasting effect %s on the same paths gives %j for their interruption", async (effect, expected) => {
  const state = new DeploymentState(buildTenantFixture(1).dumps);
  const request = { edits: [RENUMBER] };
  const paths = [{ effect, text: "", sets: analyzeReachability(state).groups }];
  const plan = { ...(await planChange(state, request)), paths };
  expect(await findCronInterruptions(state, null, plan, request, [CRON_JOB])).toMatchObject(expected);
});
