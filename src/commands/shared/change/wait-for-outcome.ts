// Waits until the live databases show the predicted result of a change.

import type { ChangePlan, ChangeRequest, Impact, Observation } from "#core/operations/pipeline/index";
import { observeOutcome } from "#core/operations/pipeline/index";
import { toPrintable } from "#core/util/printable";
import type { Problem } from "#core/util/problem";
import { EXIT_STATUS } from "../output.ts";
import { ProgressLine } from "../progress.ts";
import { TerminationSignals } from "../termination-signals.ts";
import type { ChangeSession } from "./session.ts";

/** How long to wait for a gateway to claim a port. A running ovn-controller needs less than a second. */
const GATEWAY_CLAIM_WAIT_MS = 2000;
/** How long to keep waiting while a zone has no active controller, for example during a failover. */
const CONTROLLER_START_WAIT_MS = 2000;
/** How long to watch for a client that reverts a change. kube-ovn rewrites its options every second. */
const REVERT_WAIT_MS = 2000;
/** The interval between timeout checks while the databases are unchanged. */
const POLL_INTERVAL_MS = 250;
/** How long to collect database updates before the state is evaluated again. */
const BATCH_WINDOW_MS = 20;

/** The result of the wait. */
export interface Verification {
  /**
   * - `verified`: every predicted change is visible, and there is no new error
   * - `unverified`: part of the result cannot be observed, but no traffic is known to be affected
   * - `pending`: a predicted change is still missing
   * - `failed`: an error has appeared that was not predicted
   * - `reverted`: another client has overwritten the change
   * - `incomplete`: the change is in effect, but the request lists manual steps
   */
  readonly result: "verified" | "unverified" | "pending" | "failed" | "reverted" | "incomplete";
  /** The observed effects of the change. */
  readonly impact: readonly Impact[];
  /** Why the result is not `verified`. */
  readonly problems: readonly Problem[];
  readonly exitStatus: number;
}

const NOTHING_OBSERVED: Observation = {
  impact: [],
  pending: [],
  isTrafficPending: false,
  errors: [],
  unclaimed: [],
};

/**
 * Waits for the controllers, and then checks for new errors until the errors clear or the timeout expires.
 */
export async function waitForOutcome(
  session: ChangeSession,
  { outcome, unknownZones }: ChangePlan,
  { findPendingReason, findRevert, manualSteps = [] }: ChangeRequest,
  timeoutMs: number,
): Promise<Verification> {
  const signals = new TerminationSignals();
  const start = Date.now();
  let lastProgress = start;
  let lastState = "";
  let seenVersion = -1;
  let observed = NOTHING_OBSERVED;
  let reason: string | null = null;
  let revert: Problem | null = null;
  const progress = new ProgressLine(process.stderr, true, () => {
    const [first] = [...observed.pending, ...observed.unclaimed];
    const awaited = reason ?? (first && `${first.zone}: ${first.text}`);
    return awaited === undefined ? "Verifying" : `Waiting: ${toPrintable(awaited)}`;
  });
  try {
    for (;;) {
      if (seenVersion !== session.watcher.version) {
        seenVersion = session.watcher.version;
        const fleet = session.fleet();
        if (outcome !== null) observed = observeOutcome(fleet, outcome);
        reason = findPendingReason?.(fleet) ?? null;
        revert = findRevert?.(fleet) ?? null;
      }
      const { impact, errors, unclaimed } = observed;
      const pending =
        reason === null ? observed.pending : [{ zone: null, text: reason }, ...observed.pending];
      const state = JSON.stringify([pending, errors, unclaimed]);
      if (state !== lastState) [lastState, lastProgress] = [state, Date.now()];
      const idleMs = Date.now() - lastProgress;
      const isOver = Date.now() - start >= timeoutMs || signals.firstSignal !== undefined;
      const finish = (result: Verification["result"], problems: readonly Problem[], status: number) => {
        return { result, impact, problems, exitStatus: signals.firstSignal ? signals.exitStatus : status };
      };
      const mayBeReverted =
        findRevert !== undefined && outcome !== null && Date.now() - start < REVERT_WAIT_MS;

      if (revert !== null) return finish("reverted", [revert], EXIT_STATUS.findings);
      if (pending.length > 0) {
        const stopped =
          isOver || idleMs >= CONTROLLER_START_WAIT_MS ? await findStoppedControllers(session, pending) : [];
        if (stopped.length > 0 && manualSteps.length > 0)
          return finish("incomplete", [...manualSteps, ...stopped, ...pending], EXIT_STATUS.findings);
        if (stopped.length > 0 && reason === null && !observed.isTrafficPending)
          return finish("unverified", [...stopped, ...pending], EXIT_STATUS.ok);
        if (stopped.length > 0 || isOver)
          return finish("pending", [...stopped, ...pending], EXIT_STATUS.timeout);
      } else if (errors.length > 0) {
        if (isOver) return finish("failed", errors, EXIT_STATUS.findings);
      } else if (isOver || (!mayBeReverted && (unclaimed.length === 0 || idleMs >= GATEWAY_CLAIM_WAIT_MS))) {
        const unknown = unknownZones.map((zone) => ({ zone, text: "the zone's databases were not read" }));
        const problems = [...unclaimed, ...unknown];
        if (manualSteps.length > 0)
          return finish("incomplete", [...manualSteps, ...problems], EXIT_STATUS.findings);
        return finish(problems.length > 0 ? "unverified" : "verified", problems, EXIT_STATUS.ok);
      }
      await session.watcher.next(Date.now() + POLL_INTERVAL_MS, signals.abortSignal, BATCH_WINDOW_MS);
    }
  } finally {
    progress.end();
    signals.release();
  }
}

/** Reports the zones that have pending changes but no active controller. */
async function findStoppedControllers(
  session: ChangeSession,
  pending: readonly Problem[],
): Promise<Problem[]> {
  const zones = [...new Set(pending.flatMap(({ zone }) => zone ?? []))];
  const running = await Promise.all(zones.map((zone) => session.isControllerRunning(zone)));
  const [text, hint] = ["no controller is running", "start ovn-ic in the zone, or run ovn-icctl sync there"];
  return zones.flatMap((zone, i) => (running[i] === false ? { zone, text, hints: [hint] } : []));
}
