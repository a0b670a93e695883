/** The results of an assertion, and of each class of its traffic. */

import { describeCause } from "#analysis/paths/descriptions";
import type { PathCause } from "#analysis/paths/paths";
import type { FaultId } from "#core/model/diagnostics/faults";
import type { RowRef } from "#core/model/index";

/**
 * The states of an assertion, from worst to best.
 *
 * - `unknown`: a database was not read, a setting is not simulated, the result depends on a device outside of OVN, or
 *   an end has no network for some addresses.
 * - `undecided`: the result depends on a peer.
 * - `invalid`: a zone or router does not exist.
 * - `obsolete`: an `unreachable` assertion holds, but one of its routers is not attached to the interconnection.
 */
export const ASSERTION_STATES = [
  "violated",
  "invalid",
  "unknown",
  "undecided",
  "obsolete",
  "satisfied",
] as const;
/** The result of an assertion. `ASSERTION_STATES` describes the values. */
export type AssertionState = (typeof ASSERTION_STATES)[number];

type UnknownCause = Pick<PathCause, "cause" | "zone" | "text" | "row">;

export interface AssertionOutcome {
  readonly state: AssertionState;
  readonly reason?: string;
  /** For an unknown result, the row that prevents a decision. */
  readonly subject?: { readonly zone: string | null; readonly row: RowRef };
  /** The arguments of the `ovn-icctl trace` command that shows a violation or an unknown result. */
  readonly trace?: readonly string[] | null;
  /** For a required path, the fault that stops it. See `Finding.causedBy`. */
  readonly causedBy?: readonly FaultId[];
  /** @internal An unknown column on which a proof depends. `state` ignores it until `applyUnknownColumn`. */
  readonly unknownColumn?: UnknownCause | undefined;
  /** @internal The state without unknown columns, if it depends on one. See `ignoreUnknownColumns`. */
  readonly simulated?: Pick<AssertionOutcome, "state"> | undefined;
}

export const SATISFIED: AssertionOutcome = { state: "satisfied" };
export const UNDECIDED: AssertionOutcome = { state: "undecided" };

/** Checks whether an assertion is known to hold. */
export function isProved({ state }: AssertionOutcome): boolean {
  return state === "satisfied" || state === "obsolete";
}

export function createUnknownOutcome(cause: UnknownCause): AssertionOutcome {
  const { zone, row } = cause;
  return { state: "unknown", reason: describeCause(cause), ...(row && { subject: { zone, row } }) };
}

/** Makes the final outcome of an assertion unknown if its proof depends on an unknown column. */
export function applyUnknownColumn(final: AssertionOutcome): AssertionOutcome {
  const { unknownColumn, ...outcome } = final;
  if (unknownColumn === undefined) return outcome;
  return { ...outcome, ...createUnknownOutcome(unknownColumn), simulated: { state: outcome.state } };
}

/** Returns the first of the worst outcomes, or undefined for an empty list. A proof with an unknown column is worse. */
export function selectWorstOutcome(outcomes: readonly AssertionOutcome[]): AssertionOutcome | undefined {
  for (const state of ASSERTION_STATES) {
    const worst = outcomes.filter((outcome) => outcome.state === state);
    if (worst.length > 0) return worst.find(({ unknownColumn }) => unknownColumn) ?? worst[0];
  }
  return undefined;
}
