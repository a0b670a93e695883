/**
 * Decides the next action of a verification. This module performs no I/O and reads no clock.
 *
 * Verification is a state machine. `advanceVerification` takes the progress, the facts and the monotonic
 * time, and selects an action, such as a wait, a probe, a revised prediction or a rollback. `verifyChange`
 * performs the action and collects the new facts.
 */

import type { Comparison, VerificationFacts } from "./results.ts";
import { hasBrokenPaths, hasLaggingPeer, selectResult } from "./results.ts";

/** How long to wait for a gateway to claim a port. A running ovn-controller needs less than a second. */
const GATEWAY_CLAIM_WAIT_MS = 2000;
/** How long to keep waiting while a zone has no active controller, for example during a failover. */
export const CONTROLLER_START_WAIT_MS = 2000;
/** How long to watch for a client that reverts a change. kube-ovn rewrites its options every second. */
const REVERT_WAIT_MS = 2000;
/** How long a prediction must be unmet without progress before it is simulated again from the live state. */
const REVISION_DELAY_MS = 500;

export type VerificationAction =
  | "compare"
  | "wait"
  | "revise"
  | "probe-stall"
  | "probe-faults"
  | "wait-for-flows"
  | "trace-paths"
  | "probe-peers"
  | "probe-previous-gateways"
  | "roll-back"
  | "finish";

/** The properties of a change that determine how it is verified. */
export interface VerificationPolicy {
  readonly deadline: number;
  /** False if the requested edits were already applied, so that no reaction to a recent write is expected. */
  readonly isWritten: boolean;
  /** `none` if there is no prediction, and `empty` if it has no effect on forwarding. */
  readonly prediction: "none" | "empty" | "effects";
  readonly mayBeReverted: boolean;
}

/** The position of a verification. All times are in milliseconds on a monotonic clock. */
export interface VerificationProgress extends VerificationPolicy {
  /** The action to perform now. */
  readonly action: VerificationAction;
  /** When `action` was selected. */
  readonly selectedAt: number;
  /** Whether the time was up when the rows were last compared. */
  readonly isOver: boolean;
  readonly startedAt: number;
  /** The expectations that were unmet in the last comparison, and when they last changed. */
  readonly unmet: { readonly key: string; readonly since: number };
  readonly probedAt: number;
  /**
   * The last time that the prediction was simulated again from the live state. `version` is the version of
   * the databases at that time, and `isLast` is true if the time was already up. `nextAt` is the earliest
   * time for the next simulation.
   */
  readonly revision: { readonly version: number; readonly isLast: boolean; readonly nextAt: number };
}

/** The facts and the circumstances after an action. */
export interface VerificationInput {
  readonly facts: VerificationFacts;
  /** The version of the databases in the last comparison. */
  readonly version: number;
  /** The time to add to each short wait for distant servers. */
  readonly distanceMs: number;
  readonly isAborted: boolean;
}

/** Returns the progress before the first comparison. */
export function startVerification(policy: VerificationPolicy, now: number): VerificationProgress {
  return {
    ...policy,
    action: "compare",
    selectedAt: now,
    isOver: false,
    startedAt: now,
    unmet: { key: "", since: now },
    probedAt: now,
    revision: { version: -1, isLast: false, nextAt: now },
  };
}

/** Returns the progress, including the next action, after `progress.action` has been performed. */
export function advanceVerification(
  progress: VerificationProgress,
  input: VerificationInput,
  now: number,
): VerificationProgress {
  const { facts, version } = input;
  const rows = facts.recheck ?? facts.rows;
  const next = (action: VerificationAction, changes: Partial<VerificationProgress> = {}) => ({
    ...progress,
    ...changes,
    action,
    selectedAt: now,
  });
  // A trace reads the bindings in SB, which follow the change only once ovn-northd has processed it.
  const isInEffect = facts.flows?.pending.length === 0 && rows.pending.length + rows.errors.length === 0;
  const afterFlows = isInEffect ? "trace-paths" : "probe-peers";
  const afterRows = facts.flows ? afterFlows : rows.revert ? "finish" : "probe-faults";
  switch (progress.action) {
    case "wait":
      return next("compare");
    case "compare": {
      const key = JSON.stringify([rows.pending, rows.errors, rows.unclaimed]);
      const unmet = key === progress.unmet.key ? progress.unmet : { key, since: now };
      const compared = { ...progress, unmet, isOver: now >= progress.deadline || input.isAborted };
      return next(selectRowAction(compared, rows, input, now) ?? afterRows, compared);
    }
    case "revise": {
      // In a large deployment, a simulation takes seconds.
      const nextAt = now + Math.max(REVISION_DELAY_MS, now - progress.selectedAt);
      const revision = { version, isLast: progress.isOver, nextAt };
      return next(rows.revert ? afterRows : "compare", { revision });
    }
    case "probe-stall":
      return next(rows.stall?.isFinal || progress.isOver ? afterRows : "wait", { probedAt: now });
    case "probe-faults":
      return next(
        ["verified", "unverified"].includes(selectResult(facts)) ? "wait-for-flows" : "probe-peers",
      );
    case "wait-for-flows":
      // If no effect was predicted, the first verification had nothing to wait for, and ran before the
      // controllers could react. Verify once more, now that the flows are up to date.
      return progress.isWritten && progress.prediction === "empty" && facts.flows?.pending.length === 0
        ? startVerification({ ...progress, isWritten: false }, now)
        : next(afterFlows);
    case "trace-paths": {
      const mayClear = hasBrokenPaths(facts) && now < progress.deadline && !input.isAborted;
      return next(mayClear ? "wait" : "probe-peers");
    }
    case "probe-peers": {
      const isInDoubt = selectResult(facts) === "pending" || hasLaggingPeer(facts);
      return next(facts.move?.isOwn && isInDoubt ? "probe-previous-gateways" : "finish");
    }
    case "probe-previous-gateways":
      return next(facts.fallback?.canRollBack ? "roll-back" : "finish");
    case "roll-back":
    case "finish":
      return next("finish");
  }
}

/** Returns the action that follows a comparison, or null if the rows match or waiting is pointless. */
function selectRowAction(
  {
    isOver,
    isWritten,
    prediction,
    mayBeReverted,
    startedAt,
    unmet,
    probedAt,
    revision,
  }: VerificationProgress,
  { revert, cleanupFailure, isGoalPending, pending, errors, unclaimed }: Comparison,
  { version, distanceMs }: VerificationInput,
  now: number,
): VerificationAction | null {
  if (revert !== null || cleanupFailure !== null) return null;
  // The prediction may be unmet because another change has been committed since planning.
  const isUnmet = !isGoalPending && pending.length + errors.length + unclaimed.length > 0;
  const isDue = isOver ? !revision.isLast : now >= Math.max(unmet.since + REVISION_DELAY_MS, revision.nextAt);
  if (prediction !== "none" && isUnmet && isDue && revision.version !== version) return "revise";
  if (pending.length > 0) {
    const isStalled = now - Math.max(unmet.since, probedAt) >= CONTROLLER_START_WAIT_MS + distanceMs;
    return isOver || isStalled ? "probe-stall" : "wait";
  }
  if (isOver) return null;
  const isSettled = now - unmet.since >= GATEWAY_CLAIM_WAIT_MS + distanceMs;
  if (errors.length > 0) return isWritten || !isSettled ? "wait" : null;
  const mayChange =
    (mayBeReverted && now - startedAt < REVERT_WAIT_MS) || (unclaimed.length > 0 && !isSettled);
  return isWritten && mayChange ? "wait" : null;
}
