// The usual kind of change: a list of edits that is simulated in all zones before it is committed.

import { createHash } from "node:crypto";
import type { FleetState } from "#core/deployment/state/fleet-state";
import type { ChangePlan, ChangeRequest } from "./change.ts";
import { commitStep, rollBackStep } from "./commit-steps.ts";
import { getRowSignature } from "./describe-edit.ts";
import { executeChange } from "./execute-change.ts";
import { findGatewayMoveErrors } from "./gateway-moves.ts";
import { planChange } from "./plan-change.ts";
import type { ChangeOptions, ChangeResult, EditPlan } from "./run-types.ts";
import type { ChangeSession } from "./session.ts";
import { waitForOutcome } from "./wait-for-outcome.ts";
import { acquireWriterLock } from "./writer-lock.ts";

/** Builds the request from the current rows. Called again whenever the databases have changed. */
export type BuildRequest = () => ChangeRequest | Promise<ChangeRequest>;

/**
 * Simulates, validates, commits and verifies a list of edits. Each edit is one transaction.
 *
 * @throws ChangeError if the plan is refused or a transaction fails
 * @throws ProblemError if no plan can be made
 * @example await applyChange(session, () => ({ edits: [edit] }), { dryRun: true });
 */
export function applyChange(
  session: ChangeSession,
  buildRequest: BuildRequest,
  options: ChangeOptions = {},
): Promise<ChangeResult> {
  const { timeout = session.timeout, signal, reporter } = options;
  // The predictions describe all zones, so they are kept out of the plans that the caller receives.
  const predictions = new WeakMap<EditPlan, { request: ChangeRequest; simulated: ChangePlan }>();
  return executeChange<EditPlan>(
    {
      canReplan: true,
      acquireLock: (lockOptions) => acquireWriterLock(session.endpoints.icNb, { ...lockOptions, timeout }),
      async prepare() {
        await session.catchUp(timeout);
        const request = await buildRequest();
        const { plan, simulated } = await preparePlan(session, request);
        predictions.set(plan, { request, simulated });
        return plan;
      },
      commit: (step, confirmLock) => commitStep(session, step, timeout, confirmLock),
      rollBack: (step) => rollBackStep(session, step, timeout),
      verify(plan) {
        const prediction = predictions.get(plan);
        if (prediction === undefined) throw new Error("cannot verify a plan of another change");
        return waitForOutcome(session, prediction.simulated, prediction.request, {
          timeout,
          signal,
          reporter,
        });
      },
    },
    options,
  );
}

async function preparePlan(
  session: ChangeSession,
  request: ChangeRequest,
): Promise<{ plan: EditPlan; simulated: ChangePlan }> {
  // Fail if a zone cannot be read. Otherwise the edit would be simulated on an empty database.
  for (const { database, zone } of request.edits)
    if (zone !== null) session.openZone(database === "sb" ? "sb" : "nb", zone);
  const fleet = session.fleet();
  const simulated = await planChange(fleet, request);
  // Compute the digest first, because the replicas can change while the controllers are probed.
  const digest = computePlanDigest(simulated, fleet);
  const steps = simulated.steps.map((step) => {
    const { database, zone } = step.edit;
    return { database, zone, remote: session.openTarget(step.edit).remote, ...step };
  });
  const errors = [...simulated.errors, ...(await findGatewayMoveErrors(session, fleet, simulated))];
  const { impact, unknownZones, warnings } = simulated;
  const { manualSteps = [] } = request;
  return { plan: { steps, impact, unknownZones, errors, warnings, manualSteps, digest }, simulated };
}

/**
 * Returns a digest of everything that a reviewer approves: the rows, the impact and the errors. The digest
 * identifies the deployment by the UUID of the IC_NB_Global row, because the endpoint can vary in a cluster.
 */
function computePlanDigest({ steps, impact, errors }: ChangePlan, { ic }: FleetState): string {
  const content = JSON.stringify([
    ic.icNb.IC_NB_Global.first()?._uuid,
    steps.map(({ edit, rows }) => [edit.database, edit.zone, rows.map(getRowSignature)]),
    impact,
    errors.map(({ zone, code, text }) => [zone, code ?? text]),
  ]);
  return createHash("sha256").update(content).digest("hex");
}
