// Waits until the live databases show the predicted result of a change.

import type { Problem } from "#core/util/problem";
import type { ChangePlan, ChangeRequest } from "./change.ts";
import type { ChangeOptions, Verification } from "./run-types.ts";
import type { ChangeSession } from "./session.ts";
import type { Observation } from "./verify.ts";
import { observeOutcome } from "./verify.ts";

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
  { timeout, signal = new AbortController().signal, reporter }: ChangeOptions & { readonly timeout: number },
): Promise<Verification> {
  const start = Date.now();
  let lastProgress = start;
  let lastState = "";
  let seenVersion = -1;
  let observed = NOTHING_OBSERVED;
  let reason: string | null = null;
  let revert: Problem | null = null;
  for (;;) {
    if (seenVersion !== session.watcher.version) {
      seenVersion = session.watcher.version;
      const fleet = session.fleet();
      if (outcome !== null) observed = observeOutcome(fleet, outcome);
      reason = findPendingReason?.(fleet) ?? null;
      revert = findRevert?.(fleet) ?? null;
      const [first] = [...observed.pending, ...observed.unclaimed];
      reporter?.onVerifying?.(reason ?? (first === undefined ? null : `${first.zone}: ${first.text}`));
    }
    const { impact, errors, unclaimed } = observed;
    const pending = reason === null ? observed.pending : [{ zone: null, text: reason }, ...observed.pending];
    const state = JSON.stringify([pending, errors, unclaimed]);
    if (state !== lastState) [lastState, lastProgress] = [state, Date.now()];
    const idleMs = Date.now() - lastProgress;
    const isOver = Date.now() - start >= timeout || signal.aborted;
    const finish = (result: Verification["result"], problems: readonly Problem[]) => ({
      result,
      impact,
      problems,
    });
    const mayBeReverted = findRevert !== undefined && outcome !== null && Date.now() - start < REVERT_WAIT_MS;

    if (revert !== null) return finish("reverted", [revert]);
    if (pending.length > 0) {
      const stopped =
        isOver || idleMs >= CONTROLLER_START_WAIT_MS ? await findStoppedControllers(session, pending) : [];
      if (stopped.length > 0 && manualSteps.length > 0)
        return finish("incomplete", [...manualSteps, ...stopped, ...pending]);
      if (stopped.length > 0 && reason === null && !observed.isTrafficPending)
        return finish("unverified", [...stopped, ...pending]);
      if (stopped.length > 0 || isOver) return finish("pending", [...stopped, ...pending]);
    } else if (errors.length > 0) {
      if (isOver) return finish("failed", errors);
    } else if (isOver || (!mayBeReverted && (unclaimed.length === 0 || idleMs >= GATEWAY_CLAIM_WAIT_MS))) {
      const unknown = unknownZones.map((zone) => ({ zone, text: "the zone's databases were not read" }));
      const problems = [...unclaimed, ...unknown];
      if (manualSteps.length > 0) return finish("incomplete", [...manualSteps, ...problems]);
      return finish(problems.length > 0 ? "unverified" : "verified", problems);
    }
    await session.watcher.next(Date.now() + POLL_INTERVAL_MS, signal, BATCH_WINDOW_MS);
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
