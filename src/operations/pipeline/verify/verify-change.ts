// Waits until the live databases and the logical flows show the predicted result of a change.

import type { Problem } from "#core/util/problem";
import { isPeer } from "#deployment/state/deployment-state";
import { removeLeftoverRoutes } from "../commit/commit-steps.ts";
import type { ChangePlan, ChangeRequest, LocatedComponent } from "../plan/change.ts";
import type { Probed } from "../plan/probe-components.ts";
import { describeComponent, probeComponents } from "../plan/probe-components.ts";
import type { ChangeOptions, Verification } from "../plan/run-types.ts";
import type { ChangeSession } from "../session/session.ts";
import type { Observation } from "./observe-outcome.ts";
import { observeOutcome } from "./observe-outcome.ts";
import { revisePrediction } from "./own-effects.ts";
import { waitForFlows } from "./wait-for-flows.ts";

/** How long to wait for a gateway to claim a port. A running ovn-controller needs less than a second. */
const GATEWAY_CLAIM_WAIT_MS = 2000;
/** How long to keep waiting while a zone has no active controller, for example during a failover. */
const CONTROLLER_START_WAIT_MS = 2000;
/** The time limit for a probe of the controllers that have pending changes. */
const STALL_PROBE_TIMEOUT_MS = 1000;
/** How long to watch for a client that reverts a change. kube-ovn rewrites its options every second. */
const REVERT_WAIT_MS = 2000;
/** How long a prediction must be unmet without progress before it is simulated again from the live state. */
const REVISION_DELAY_MS = 500;
/** The interval between timeout checks while the databases are unchanged. */
const POLL_INTERVAL_MS = 250;
/** How long to collect database updates before the state is evaluated again. */
const BATCH_WINDOW_MS = 20;

const OVERWRITTEN: Problem = {
  zone: null,
  text: "the rows of the change were modified again before it took effect",
  hints: [{ parts: ["repeat the change with ", { option: "dryRun" }, " to see the difference"] }],
};

const NOTHING_OBSERVED: Observation = {
  impact: [],
  pending: [],
  isTrafficPending: false,
  isPortOutdated: false,
  errors: [],
  unclaimed: [],
};

/** The prediction that a verification compares with the live databases. */
export interface ExpectedChange extends Pick<ChangePlan, "outcome" | "unknownZones" | "components"> {
  readonly request: ChangeRequest;
  /** The components that were not working or unknown before the change. */
  readonly faults: readonly Probed[];
  /** False if the requested edits were already applied, so that no reaction to a recent write is expected. */
  readonly isWritten: boolean;
}

interface WaitOptions extends Pick<ChangeOptions, "reporter"> {
  readonly timeout: number;
  readonly signal: AbortSignal;
}

/** Waits for the controllers, then for new errors to clear, and then for ovn-northd in each affected zone. */
export async function waitForOutcome(
  session: ChangeSession,
  expected: ExpectedChange,
  { timeout, signal = new AbortController().signal, reporter }: ChangeOptions & { readonly timeout: number },
): Promise<Verification> {
  const { components, unknownZones, request } = expected;
  const { manualSteps = [] } = request;
  const deadline = Date.now() + timeout;
  const rows = await waitForRows(session, expected, { timeout, signal, reporter });
  if (rows.result === "reverted") return rows;
  const faults = await omitRecoveredControllers(session, expected.faults, signal);
  const known = faults.map((fault) => describeComponent(fault, fault.liveness));
  const { zones } = session.deployment();
  const peers = request.requiresPeers ? [] : unknownZones.filter((zone) => isPeer(zones.get(zone)));
  const finish = (result: Verification["result"], problems: readonly Problem[]) => {
    const unique = new Map(problems.map((problem) => [JSON.stringify(problem), problem]));
    return {
      result,
      impact: rows.impact,
      problems: [...unique.values()],
      ...(peers.length > 0 && { peers }),
    };
  };
  if (rows.result !== "verified" && rows.result !== "unverified")
    return finish(rows.result, [...known, ...rows.problems]);

  if (components.length > 0) reporter?.onVerifying?.("ovn-northd has not updated the logical flows");
  const flows = await waitForFlows(session, components, faults, { timeout: deadline - Date.now(), signal });
  if (expected.isWritten && flows.pending.length === 0 && hasNoPredictedEffect(expected)) {
    // The first comparison had nothing to wait for, so it preceded the reaction of the controllers.
    const options = { timeout: deadline - Date.now(), signal };
    const later = await waitForRows(session, { ...expected, isWritten: false }, options);
    if (later.result === "failed") return { ...later, problems: [...known, ...later.problems] };
  }
  const unknown = unknownZones
    .filter((zone) => !peers.includes(zone))
    .map((zone) => ({ zone, text: "the zone's databases were not read" }));
  const problems = [...known, ...flows.pending, ...rows.problems, ...flows.unverified, ...unknown];
  if (manualSteps.length > 0) return finish("incomplete", [...manualSteps, ...problems]);
  if (flows.pending.length > 0) return finish("pending", problems);
  return finish(problems.length > 0 ? "unverified" : "verified", problems);
}

/** Omits the controllers that have resumed because the change has repaired the cause, as a restore does. */
async function omitRecoveredControllers(
  session: ChangeSession,
  faults: readonly Probed[],
  signal: AbortSignal,
): Promise<readonly Probed[]> {
  const isImpaired = ({ kind, liveness }: Probed) =>
    kind === "controller" && liveness.state === "not-working" && liveness.cause === "impaired";
  const deadline = Date.now() + session.pool.allowForDistance(CONTROLLER_START_WAIT_MS);
  let impaired = faults.filter(isImpaired);
  while (impaired.length > 0 && Date.now() < deadline && !signal.aborted) {
    await session.watcher.next(performance.now() + POLL_INTERVAL_MS, signal, BATCH_WINDOW_MS);
    const probed = await probeComponents(session, impaired, {
      timeout: session.pool.allowForDistance(STALL_PROBE_TIMEOUT_MS),
      signal,
    });
    impaired = probed.filter(
      ({ liveness }) => liveness.state !== "working" || liveness.evidence !== "response",
    );
  }
  return [...faults.filter((fault) => !isImpaired(fault)), ...impaired];
}

function hasNoPredictedEffect({ outcome }: ExpectedChange): boolean {
  return outcome !== null && outcome.diff.added.size + outcome.diff.removed.size === 0;
}

/** Compares the rows with the prediction until they match, the timeout expires or waiting is pointless. */
async function waitForRows(
  session: ChangeSession,
  expected: ExpectedChange,
  { timeout, signal, reporter }: WaitOptions,
): Promise<Verification> {
  const { isWritten } = expected;
  let { outcome } = expected;
  const { findPendingReason, findRevert, manualSteps = [], detachments = [] } = expected.request;
  const start = Date.now();
  let lastProgress = start;
  let lastProbe = start;
  let lastState = "";
  let seenVersion = -1;
  let revisedVersion = -1;
  let nextRevision = start;
  let wasRevisedAtEnd = false;
  let observed = NOTHING_OBSERVED;
  let reason: string | null = null;
  let revert: Problem | null = null;
  for (;;) {
    if (seenVersion !== session.watcher.version) {
      seenVersion = session.watcher.version;
      const failure = await removeLeftoverRoutes(session, detachments);
      if (failure !== null)
        return { result: "incomplete", impact: observed.impact, problems: [...manualSteps, failure] };
      const deployment = session.deployment();
      if (outcome !== null) observed = observeOutcome(deployment, outcome);
      reason = findPendingReason?.(deployment) ?? null;
      revert = findRevert?.(deployment) ?? null;
      const [first] = [...observed.pending, ...observed.unclaimed];
      reporter?.onVerifying?.(reason ?? (first === undefined ? null : `${first.zone}: ${first.text}`));
    }
    const { impact, errors, unclaimed } = observed;
    const pending = reason === null ? observed.pending : [{ zone: null, text: reason }, ...observed.pending];
    const state = JSON.stringify([pending, errors, unclaimed]);
    if (state !== lastState) [lastState, lastProgress] = [state, Date.now()];
    const isOver = Date.now() - start >= timeout || signal.aborted;
    const finish = (result: Verification["result"], problems: readonly Problem[]) => ({
      result,
      impact,
      problems,
    });
    const mayBeReverted = findRevert !== undefined && Date.now() - start < REVERT_WAIT_MS;
    const mayBeClaimed =
      unclaimed.length > 0 &&
      Date.now() - lastProgress < session.pool.allowForDistance(GATEWAY_CLAIM_WAIT_MS);

    if (revert !== null) return finish("reverted", [revert]);
    // The prediction may be unmet because another change has been committed since planning.
    const isUnmet = reason === null && pending.length + errors.length + unclaimed.length > 0;
    const isRevisionDue = isOver
      ? !wasRevisedAtEnd
      : Date.now() >= Math.max(lastProgress + REVISION_DELAY_MS, nextRevision);
    if (expected.outcome !== null && isUnmet && isRevisionDue && revisedVersion !== seenVersion) {
      const revisionStart = Date.now();
      const revised = await revisePrediction(session.snapshot(), expected.outcome);
      if (revised === "overwritten") return finish("reverted", [OVERWRITTEN]);
      wasRevisedAtEnd = isOver;
      // In a large deployment, a simulation takes seconds.
      nextRevision = Date.now() + Math.max(REVISION_DELAY_MS, Date.now() - revisionStart);
      [outcome, revisedVersion, seenVersion] = [revised, seenVersion, -1];
      continue;
    }
    if (pending.length > 0) {
      const isStalled =
        Date.now() - Math.max(lastProgress, lastProbe) >=
        session.pool.allowForDistance(CONTROLLER_START_WAIT_MS);
      if (isOver || isStalled) {
        const { causes, isFinal, isScheduled } = await explainStall(session, expected, pending, signal);
        lastProbe = Date.now();
        const problems = [...causes, ...pending];
        if (isFinal && manualSteps.length > 0) return finish("incomplete", [...manualSteps, ...problems]);
        // A drain has a reason, and must not succeed before the traffic has moved.
        if (isFinal && reason === null && isScheduled && !observed.isPortOutdated)
          return finish("scheduled", problems);
        if (isFinal && reason === null && !observed.isTrafficPending) return finish("unverified", problems);
        if (isFinal || isOver) return finish("pending", problems);
      }
    } else if (errors.length > 0) {
      const isSettled =
        !isWritten && Date.now() - lastProgress >= session.pool.allowForDistance(GATEWAY_CLAIM_WAIT_MS);
      if (isOver || isSettled) return finish("failed", errors);
    } else if (isOver || !isWritten || !(mayBeReverted || mayBeClaimed)) {
      return finish(unclaimed.length > 0 ? "unverified" : "verified", unclaimed);
    }
    await session.watcher.next(performance.now() + POLL_INTERVAL_MS, signal, BATCH_WINDOW_MS);
  }
}

/**
 * Probes the controllers of the zones that have pending changes. `isFinal` is true if one of them is not
 * expected to continue. A controller that merely responds slowly may be busy with the change.
 */
async function explainStall(
  session: ChangeSession,
  { faults, request }: ExpectedChange,
  pending: readonly Problem[],
  signal: AbortSignal,
): Promise<{ causes: Problem[]; isFinal: boolean; isScheduled: boolean }> {
  const deployment = session.deployment();
  const controllers = [...new Set(pending.flatMap(({ zone }) => zone ?? []))]
    .map(
      (zone): LocatedComponent => ({
        zone,
        kind: "controller",
        configIndex: deployment.getConfigIndex(zone),
      }),
    )
    .filter(({ configIndex }) => configIndex >= 0);
  const probed = await probeComponents(session, controllers, {
    timeout: session.pool.allowForDistance(STALL_PROBE_TIMEOUT_MS),
    signal,
  });
  const stalled = probed.filter(
    ({ liveness, runsFromCron }) => runsFromCron || liveness.state === "not-working",
  );
  const isFinal = stalled.some(({ liveness, configIndex }) => {
    if (liveness.state !== "not-working") return request.waitsForCron !== true;
    const earlier = faults.find((fault) => fault.kind === "controller" && fault.configIndex === configIndex);
    return liveness.cause === "stopped" || earlier?.liveness.state === "not-working";
  });
  const isScheduled = [...stalled, ...faults].every(({ liveness }) => liveness.state !== "not-working");
  const causes = stalled.map((controller) => describeComponent(controller, controller.liveness));
  return { causes, isFinal, isScheduled };
}
