// The usual kind of change: a list of edits that is simulated in all zones before it is committed.

import { createHash } from "node:crypto";
import type { Refusal } from "#analysis/doctor/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import type { Hint } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import { createNameAnnotator } from "#deployment/names/neutron-names";
import { listConnectedZones } from "#deployment/ports/resolved-ports";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import { commitStep, rollBackStep } from "./commit/commit-steps.ts";
import { acquireWriterLock } from "./commit/writer-lock.ts";
import { executeChange } from "./execute-change.ts";
import { matchesApprovedPlan } from "./plan/approved-plan.ts";
import type { ChangePlan, ChangeRequest } from "./plan/change.ts";
import { readChangeScope } from "./plan/change-scope.ts";
import { findCronInterruptions } from "./plan/cron-interruptions.ts";
import { describeJoin } from "./plan/domain-joins.ts";
import { listDetachments, planLeftoverRouteRemoval } from "./plan/leftover-routes.ts";
import { planChange } from "./plan/plan-change.ts";
import { PlanWaivers } from "./plan/plan-waivers.ts";
import { ComponentProbe, describeFault, isBlockingFault } from "./plan/probe-components.ts";
import type { ApprovedPlan, ChangeOptions, ChangeResult, EditPlan } from "./plan/run-types.ts";
import { getZoneWaiver, listWaivedZones, requireKnownWaivers } from "./plan/waivers.ts";
import type { ChangeSession } from "./session/session.ts";
import { createOfflineError } from "./session/stored-source.ts";
import { describeEdit, getRowSignature } from "./simulate/describe-edit.ts";
import { simulateEdit } from "./simulate/simulate-edit.ts";
import { MoveGuard } from "./verify/move-guard.ts";
import type { ExpectedChange } from "./verify/observe-outcome.ts";
import { predictRemainingWork } from "./verify/remaining-work.ts";
import { verifyChange } from "./verify/verify-change.ts";

/**
 * Builds the request from the current rows. Called again whenever the databases have changed.
 *
 * @param approved the plan that the result must match, if there is one
 */
export type BuildRequest = (approved: ApprovedPlan | undefined) => ChangeRequest | Promise<ChangeRequest>;

/**
 * Simulates, validates, commits and verifies a list of edits. Each edit is one transaction.
 *
 * @throws ChangeError if the plan is refused or a transaction fails
 * @throws ProblemError if no plan can be made
 * @example await applyChange(session, () => ({ edits: [edit] }), { dryRun: true });
 */
export async function applyChange(
  session: ChangeSession,
  buildRequest: BuildRequest,
  options: ChangeOptions = {},
): Promise<ChangeResult> {
  return session.live.runOperation(() => runPipeline(session, buildRequest, options));
}

async function runPipeline(
  session: ChangeSession,
  buildRequest: BuildRequest,
  options: ChangeOptions,
): Promise<ChangeResult> {
  const { timeout = session.timeout, dryRun = false, allow = [], signal, reporter } = options;
  requireWritable(session, options);
  // The result of the last refresh may lack a new zone, but the replicas always have the names of all zones.
  requireKnownWaivers(session.live.replicas.deployment(), allow);
  const probe = new ComponentProbe(session, { timeout, increment: !dryRun, signal });
  const moves = new MoveGuard(session, { ...options, timeout });
  // The predictions describe all zones, so they are kept out of the plans that the caller receives.
  const predictions = new WeakMap<EditPlan, ExpectedChange>();
  return executeChange<EditPlan>(
    {
      canReplan: true,
      closedSignal: session.pool.closedSignal,
      acquireLock: (lockOptions) =>
        acquireWriterLock(session.endpoints.icNb, { ...lockOptions, timeout, pool: session.pool }),
      async prepare(confirmed) {
        const approved = confirmed ?? options.approvedPlan;
        await session.catchUp(timeout);
        const scoped = await buildScopedRequest(session, () => buildRequest(approved));
        const deployment = session.deployment();
        const { plan: current, expected } = await preparePlan(session, scoped, probe, moves, options);
        const isEquivalent =
          approved && scoped.request.gatewayDrain && matchesApprovedPlan(current, approved, deployment);
        const plan = isEquivalent ? { ...current, digest: approved.digest } : current;
        predictions.set(plan, expected);
        return plan;
      },
      async commit(step, confirmLock) {
        await commitStep(session, step, timeout, confirmLock);
        moves.recordCommit(step);
      },
      rollBack: (step) => rollBackStep(session, step, timeout),
      async verify(plan, signal) {
        const prediction = predictions.get(plan);
        if (prediction === undefined) throw new Error("cannot verify a plan of another change");
        const expected = prediction.isWritten
          ? prediction
          : await prepareRecheck(session, prediction.request, { timeout, signal });
        return verifyChange(session, expected, { timeout, signal, reporter }, moves);
      },
    },
    options,
  );
}

/**
 * Commits an undo with only the database that it writes: without simulation, verification or the writer lock. The
 * edit must therefore verify the values that it reads.
 *
 * @param outage why the other databases are not used
 * @param reverseArgv the command that reverses the undo
 * @throws ChangeError if the transaction fails
 */
export function applyUndo(
  session: ChangeSession,
  edit: DatabaseEdit,
  outage: string,
  reverseArgv: readonly string[],
  options: ChangeOptions,
): Promise<ChangeResult> {
  requireWritable(session, options);
  const { database, zone } = edit;
  const warnings = [
    { zone, text: `the change is not validated, and does not take the writer lock: ${outage}` },
  ];
  const hints = [
    { text: "when the databases are reachable", argv: suggestArgv("status", "--probe") },
    { text: "to reverse the change", argv: reverseArgv },
  ];
  const deployment = session.deployment();
  const waived = listWaivedZones(options.allow);
  const isAwaited = (other: ZoneState) => isPeer(other) && !waived.includes(other.name);
  // The undo can move a port to another gateway. The move counts as pending if IC-SB is unavailable, because
  // other zones learn of it only there. It is also pending if a peer would have to confirm it.
  const isPending =
    !deployment.isAvailable("icSb") || listConnectedZones(deployment, zone ?? "").some(isAwaited);
  const findings = [{ zone, text: `the outcome is unverified: ${outage}`, hints }];
  return executeChange<EditPlan>(
    {
      canReplan: true,
      closedSignal: session.pool.closedSignal,
      acquireLock: async () => ({ confirm: async () => {}, release: async () => {} }),
      async prepare() {
        const target = session.openTarget(edit);
        const simulated = await simulateEdit(edit, target);
        const rows = describeEdit(database, simulated);
        const steps =
          rows.length === 0 ? [] : [{ database, zone, remote: target.remote, rows, edit, simulated }];
        const empty = await planChange(session.deployment(), { edits: [], warnings });
        const plan = {
          ...empty,
          steps,
          unknownZones: steps.length === 0 ? [] : [...deployment.zones.keys()],
          annotate: createNameAnnotator(deployment),
        };
        const digest = computePlanDigest(plan, session.deployment());
        return { ...plan, waivers: [], manualSteps: [], storedState: session.storedState, digest };
      },
      commit: (step, confirmLock) =>
        commitStep(session, step, options.timeout ?? session.timeout, confirmLock),
      verify: async () => ({ result: isPending ? "pending" : "unverified", impact: [], findings }),
    },
    options,
  );
}

function requireWritable({ storedState }: ChangeSession, { dryRun }: ChangeOptions): void {
  if (storedState !== null && dryRun !== true) throw createOfflineError();
}

type ScopedRequest = Pick<ExpectedChange, "request" | "scope">;

async function buildScopedRequest(
  session: ChangeSession,
  buildRequest: () => ReturnType<BuildRequest>,
): Promise<ScopedRequest> {
  const request = await buildRequest();
  // Fail if a zone cannot be read. Otherwise the edit would be simulated on an empty database.
  for (const { database, zone } of request.edits)
    if (zone !== null) session.openZone(database === "sb" ? "sb" : "nb", zone);
  const scope = await readChangeScope(session, request);
  return scope === "outdated" ? buildScopedRequest(session, buildRequest) : { request, scope };
}

async function preparePlan(
  session: ChangeSession,
  { request, scope }: ScopedRequest,
  probe: ComponentProbe,
  moves: MoveGuard,
  { allow = [], mutedFindings }: ChangeOptions,
): Promise<{ plan: EditPlan; expected: ExpectedChange }> {
  const deployment = session.deployment();
  const requested = await planChange(deployment, request, scope, mutedFindings);
  const { outcome } = requested;
  const detachments = [
    ...(request.detachments ?? []),
    ...(outcome ? listDetachments(deployment, outcome.diff) : []),
  ];
  // If the requested edits change nothing, an earlier run may have deleted the ports but not their routes.
  // Plan the removal of those routes instead.
  const simulated = outcome
    ? requested
    : await planChange(deployment, {
        edits: planLeftoverRouteRemoval(deployment, detachments),
        warnings: requested.warnings,
      });
  // The digest omits the results of the probe, which differ between a dry run and a real run.
  const digest = computePlanDigest(simulated, deployment);
  const steps = simulated.steps.map((step) => {
    const { database, zone } = step.edit;
    return { database, zone, remote: session.openTarget(step.edit).remote, ...step };
  });
  const waivers = new PlanWaivers(deployment, steps, allow, request.waivers);
  const waivedZones = waivers.listZones();
  moves.waiveZones(waivedZones);
  const lost = waivedZones.filter((zone) => deployment.isUnloaded(zone));
  const components = simulated.components.filter(({ zone }) => !lost.includes(zone));
  const { faults, ...risks } = await moves.check(
    deployment,
    simulated,
    request,
    await probe.findFaults(components),
  );
  const interruptions = await findCronInterruptions(deployment, scope ?? null, simulated, request, faults);
  const refusals = [
    ...simulated.errors,
    ...risks.errors,
    ...interruptions.errors,
    ...faults.filter(isBlockingFault).map(describeFault),
  ];
  const waived = new Set(refusals.filter((refusal) => waivers.waive(refusal)));
  const errors = refusals
    .filter((refusal) => !waived.has(refusal))
    .map((refusal) => addHints(refusal, waivers.suggest(refusal)));
  const joinHints = simulated.domainJoins
    .map((join) => ({ ...describeJoin(join), subjects: join.subjects }))
    .flatMap((join) => (waivers.waive(join) ? [] : waivers.suggest(join)));
  // A zone's waiver also ends the wait for that zone, even if the zone refuses nothing.
  if (steps.length > 0)
    for (const zone of waivedZones)
      if (lost.includes(zone) || risks.warnings.some(({ waiver }) => waiver === getZoneWaiver(zone)))
        waivers.skipZone(zone);
  const warnings = [
    ...waived,
    ...waivers.describeUnused(),
    ...simulated.warnings,
    ...risks.warnings,
    ...interruptions.warnings,
    ...faults.filter((fault) => !isBlockingFault(fault)).map(describeFault),
  ];
  const { connections, impact, paths, hasLocalPaths, predictedFailure, unknownZones } = simulated;
  const annotate = createNameAnnotator(deployment);
  const annotateProblem = (problem: Refusal) => ({ ...omitSubjects(problem), text: annotate(problem.text) });
  return {
    plan: {
      steps,
      domainJoins: simulated.domainJoins.map(omitSubjects),
      waivers: waivers.listUsed(),
      ...(joinHints.length > 0 && { joinHints }),
      connections,
      impact,
      paths,
      hasLocalPaths,
      predictedFailure,
      unknownZones,
      errors: errors.map(annotateProblem),
      warnings: warnings.map(annotateProblem),
      manualSteps: request.manualSteps ?? [],
      storedState: session.storedState,
      annotate,
      digest,
    },
    expected: {
      ...simulated,
      components,
      request: { ...request, detachments },
      scope: outcome && scope,
      faults,
      isWritten: outcome !== null,
    },
  };
}

function addHints(refusal: Refusal, hints: readonly Hint[]): Refusal {
  return hints.length === 0 ? refusal : { ...refusal, hints: [...(refusal.hints ?? []), ...hints] };
}

/** The subjects serve only the waivers, and are part of neither the output nor the digest. */
function omitSubjects<T extends Pick<Refusal, "subjects">>({ subjects: _, ...rest }: T): Omit<T, "subjects"> {
  return rest;
}

/** Predicts the outcome of an empty plan. */
async function prepareRecheck(
  session: ChangeSession,
  request: ChangeRequest,
  options: { readonly timeout: number; readonly signal: AbortSignal | undefined },
): Promise<ExpectedChange> {
  const remaining = await predictRemainingWork(await session.refresh(), request);
  // This probe does not increment nb_cfg, because `waitForFlows` does that later. Its only purpose is to
  // avoid a long wait for an ovn-northd that has stopped.
  const faults = await new ComponentProbe(session, options).findFaults(remaining.components);
  return { ...remaining, request, faults, isWritten: false };
}

/**
 * Returns a digest of everything that a reviewer approves: the rows, the impact and the errors. The digest
 * identifies the deployment by the UUID of the IC_NB_Global row, because the endpoint can vary in a cluster.
 */
function computePlanDigest(
  { steps, domainJoins, connections, impact, paths, errors }: ChangePlan,
  { ic }: DeploymentState,
): string {
  const content = JSON.stringify([
    ic.icNb.IC_NB_Global.first()?._uuid,
    steps.map(({ edit, rows }) => [edit.database, edit.zone, rows.map(getRowSignature)]),
    domainJoins.map(omitSubjects),
    connections,
    // The text names the gateway. A saved plan has the same digest with and without the member.
    impact.map(({ gateway: _gateway, ...entry }) => entry),
    paths.map(({ effect, sets }) => [effect, sets]),
    errors.map(({ zone, code, text }) => [zone, code ?? text]),
  ]);
  return createHash("sha256").update(content).digest("hex");
}
