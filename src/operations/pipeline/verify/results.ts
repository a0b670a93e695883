/** Maps the facts that a verification has collected to its result. */

import type { Problem } from "#core/util/problem";
import type { Verification } from "../plan/run-types.ts";
import type { Observation } from "./observe-outcome.ts";
import type { FlowProblems } from "./wait-for-flows.ts";

/** A comparison of the live rows with the prediction and with the goal of the request. */
export interface Comparison extends Observation {
  /** Whether the request reports that its goal has not been reached. The reason is the first entry of `pending`. */
  readonly isGoalPending: boolean;
  readonly revert: Problem | null;
  /** Why the leftover routes could not be deleted. */
  readonly cleanupFailure: Problem | null;
  /** The state of the controllers that have pending changes, if they were probed. */
  readonly stall?:
    | {
        readonly causes: readonly Problem[];
        /** Whether a controller is not expected to continue. A controller that responds slowly may only be busy. */
        readonly isFinal: boolean;
        /** Whether cron is the only cause. */
        readonly isScheduled: boolean;
      }
    | undefined;
}

export const NOTHING_COMPARED: Comparison = {
  impact: [],
  pending: [],
  isTrafficPending: false,
  isPortOutdated: false,
  errors: [],
  unclaimed: [],
  isGoalPending: false,
  revert: null,
  cleanupFailure: null,
};

/** The findings of a verification. An optional field is absent until its action has been performed. */
export interface VerificationFacts {
  readonly manualSteps: readonly Problem[];
  readonly rows: Comparison;
  /** The components that were not working or unknown before the change, and have not recovered. */
  readonly faults?: readonly Problem[];
  /** The affected zones that are not configured. */
  readonly peers?: readonly string[];
  readonly flows?: FlowProblems;
  /** The comparison after the wait for the flows, for a change without a predicted effect or with broken paths. */
  readonly recheck?: Comparison;
  /** The paths that work in the plan, but that the change breaks on the live rows. */
  readonly brokenPaths?: readonly Problem[];
  readonly move?: {
    /** Whether the change has moved a port. Otherwise the peers only confirm the move of an earlier run. */
    readonly isOwn: boolean;
    /** The peers that have not confirmed the move and are not waived. */
    readonly lagging: readonly string[];
    readonly findings: readonly Problem[];
    readonly notes?: readonly string[];
    /** The reminder to test the new gateways, which applies only to a complete move. */
    readonly underlayNotes: readonly string[];
  };
  /** The state of a move that may be incomplete. */
  readonly fallback?: {
    /** The zones that may still use the previous gateways. */
    readonly users: readonly string[];
    readonly canRollBack: boolean;
    /** The commands that reverse the move. */
    readonly advice: readonly Problem[];
  };
  /** If the settings were restored, `findings` replaces all other findings. */
  readonly rollback?: { readonly isRestored: boolean; readonly findings: readonly Problem[] };
}

/** The first row that applies is the result. If none applies, the change is `verified`. */
const RESULTS: readonly (readonly [Verification["result"], (facts: VerificationFacts) => boolean])[] = [
  ["rolled-back", ({ rollback }) => rollback?.isRestored === true],
  ["reverted", ({ rows, recheck }) => (recheck ?? rows).revert !== null],
  ["incomplete", ({ rows }) => rows.cleanupFailure !== null],
  ["incomplete", ({ rows, manualSteps }) => rows.stall?.isFinal === true && manualSteps.length > 0],
  ["scheduled", (facts) => awaitsCron(facts.rows) && !hasLaggingPeer(facts)],
  ["pending", ({ rows }) => rows.pending.length > 0 && (!isStopped(rows) || rows.isTrafficPending)],
  ["failed", (facts) => hasFailed(facts.recheck ?? facts.rows) || hasBrokenPaths(facts)],
  ["incomplete", ({ flows, manualSteps }) => flows !== undefined && manualSteps.length > 0],
  ["pending", (facts) => (facts.flows?.pending.length ?? 0) > 0 || hasLaggingPeer(facts)],
  ["unverified", (facts) => listFindings(facts).length > 0],
];

/** Returns the result that follows from the facts that have been collected so far. */
export function selectResult(facts: VerificationFacts): Verification["result"] {
  return RESULTS.find(([, applies]) => applies(facts))?.[0] ?? "verified";
}

/** Returns the result together with its evidence. */
export function buildVerification(facts: VerificationFacts): Verification {
  const { rows, recheck, peers = [], move, fallback, rollback } = facts;
  const result = selectResult(facts);
  if (rollback?.isRestored) return { result, impact: [], findings: rollback.findings };
  const hasFailedLater = recheck !== undefined && hasFailed(recheck);
  const notes = [...(move?.notes ?? []), ...(move && !fallback ? move.underlayNotes : [])];
  return {
    result,
    impact: (hasFailedLater ? recheck : rows).impact,
    findings: [...listFindings(facts), ...(rollback?.findings ?? []), ...(fallback?.advice ?? [])],
    ...(peers.length > 0 && !hasFailedLater && { peers }),
    ...((move?.notes !== undefined || notes.length > 0) && { notes }),
  };
}

/** Checks whether the last trace of the live rows has found a path that the change breaks. */
export function hasBrokenPaths({ brokenPaths = [] }: VerificationFacts): boolean {
  return brokenPaths.length > 0;
}

export function hasLaggingPeer({ move }: VerificationFacts): boolean {
  return move !== undefined && move.lagging.length > 0;
}

/**
 * Checks whether the pending rows will not appear, because a controller is not expected to continue. Returns
 * false while the request's own goal is unmet. For example, a drain stays pending until traffic has moved.
 */
function isStopped({ stall, isGoalPending }: Comparison): boolean {
  return stall?.isFinal === true && !isGoalPending;
}

function awaitsCron(rows: Comparison): boolean {
  return isStopped(rows) && rows.stall?.isScheduled === true && !rows.isPortOutdated;
}

function hasFailed({ revert, cleanupFailure, pending, errors }: Comparison): boolean {
  return revert === null && cleanupFailure === null && pending.length === 0 && errors.length > 0;
}

/** Lists the findings from before any rollback. */
export function listFindings(facts: VerificationFacts): Problem[] {
  const { manualSteps, faults = [], flows, recheck, brokenPaths = [], move } = facts;
  const peers = move?.findings ?? [];
  if (recheck?.revert) return [recheck.revert, ...peers];
  if (recheck !== undefined && hasFailed(recheck)) return [...faults, ...recheck.errors, ...peers];
  const rows = listRowProblems(facts);
  const all = flows
    ? [...brokenPaths, ...manualSteps, ...faults, ...flows.pending, ...rows, ...flows.unverified]
    : [...faults, ...rows];
  return [...new Map(all.map((problem) => [JSON.stringify(problem), problem])).values(), ...peers];
}

function listRowProblems({ rows, manualSteps }: VerificationFacts): readonly Problem[] {
  const { revert, cleanupFailure, stall, pending, errors, unclaimed } = rows;
  if (revert !== null) return [revert];
  if (cleanupFailure !== null) return [...manualSteps, cleanupFailure];
  if (stall !== undefined) return [...(stall.isFinal ? manualSteps : []), ...stall.causes, ...pending];
  return errors.length > 0 ? errors : unclaimed;
}
