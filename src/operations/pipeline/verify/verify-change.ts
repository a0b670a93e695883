// Performs the actions of a verification. `next-action.ts` selects them, and `results.ts` determines the result.

import type { Problem } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import { removeLeftoverRoutes } from "../commit/commit-steps.ts";
import type { ChangeRequest, LocatedComponent } from "../plan/change.ts";
import type { Probed } from "../plan/probe-components.ts";
import { describeComponent, probeComponents } from "../plan/probe-components.ts";
import type { ChangeOptions, Verification } from "../plan/run-types.ts";
import type { ChangeSession } from "../session/session.ts";
import { findBrokenPaths, listLaggingZones } from "./broken-paths.ts";
import type { MoveGuard } from "./move-guard.ts";
import type { VerificationAction } from "./next-action.ts";
import { advanceVerification, CONTROLLER_START_WAIT_MS, startVerification } from "./next-action.ts";
import type { ExpectedChange } from "./observe-outcome.ts";
import { observeOutcome } from "./observe-outcome.ts";
import { revisePrediction } from "./own-effects.ts";
import type { Comparison, VerificationFacts } from "./results.ts";
import { buildVerification, NOTHING_COMPARED, selectResult } from "./results.ts";
import { waitForFlows } from "./wait-for-flows.ts";

/** The time limit for a probe of the controllers that have pending changes. */
const STALL_PROBE_TIMEOUT_MS = 1000;
/** The interval between timeout checks while the databases are unchanged. */
const POLL_INTERVAL_MS = 250;
/** How long to collect database updates before the state is evaluated again. */
const BATCH_WINDOW_MS = 20;

const OVERWRITTEN: Problem = {
  zone: null,
  text: "the rows of the change were modified again before it took effect",
  hints: [{ parts: ["repeat the change with ", { option: "dryRun" }, " to see the difference"] }],
};

/**
 * Waits for the controllers, for new errors to clear, for ovn-northd in each affected zone, for the planned paths to
 * work, and for the peers.
 *
 * @param moves confirms or rolls back the moves of ports. Omitted when a rollback is verified.
 */
export async function verifyChange(
  session: ChangeSession,
  expected: ExpectedChange,
  options: Pick<ChangeOptions, "reporter"> & { readonly timeout: number; readonly signal: AbortSignal },
  moves?: MoveGuard,
): Promise<Verification> {
  const { signal, reporter } = options;
  const { request, components, unknownZones, isWritten } = expected;
  const deadline = performance.now() + options.timeout;
  let { outcome, faults } = expected;
  let facts: VerificationFacts = { manualSteps: request.manualSteps ?? [], rows: NOTHING_COMPARED };
  let version = session.live.watcher.version;
  /** Whether `outcome` has been compared with that version of the databases. */
  let isCompared = false;
  let tracedVersion: number | null = null;
  const updateRows = (changes: Partial<Comparison>) => {
    const rows = { ...(facts.recheck ?? facts.rows), stall: undefined, ...changes };
    return facts.flows ? { recheck: rows } : { rows };
  };

  const perform = async (
    action: Exclude<VerificationAction, "finish">,
  ): Promise<Partial<VerificationFacts> | undefined> => {
    switch (action) {
      case "wait":
        await session.live.watcher.next(performance.now() + POLL_INTERVAL_MS, signal, BATCH_WINDOW_MS);
        return;
      case "compare": {
        if (isCompared && version === session.live.watcher.version) return updateRows({});
        [version, isCompared] = [session.live.watcher.version, true];
        const rows = await compareRows(session, { ...expected, outcome }, facts.flows ? undefined : reporter);
        moves?.recordBindings(session.deployment());
        return updateRows(rows);
      }
      case "revise": {
        const revised =
          expected.outcome && (await revisePrediction(session.deployment(expected.scope), expected.outcome));
        if (revised === "overwritten") return updateRows({ revert: OVERWRITTEN });
        [outcome, isCompared] = [revised, false];
        return;
      }
      case "probe-stall":
        return updateRows({
          stall: await explainStall(session, expected, (facts.recheck ?? facts.rows).pending, signal),
        });
      case "probe-faults": {
        faults = await omitRecoveredControllers(session, faults, signal);
        const { zones } = session.deployment();
        const peers = request.requiresPeers ? [] : unknownZones.filter((zone) => isPeer(zones.get(zone)));
        return { faults: faults.map((fault) => describeComponent(fault, fault.liveness)), peers };
      }
      case "wait-for-flows": {
        if (components.length > 0) reporter?.onVerifying?.("ovn-northd has not updated the logical flows");
        const unread = unknownZones.filter((zone) => !facts.peers?.includes(zone));
        const timeout = Math.round(deadline - performance.now());
        [outcome, isCompared] = [expected.outcome, false];
        return { flows: await waitForFlows(session, components, faults, unread, { timeout, signal }) };
      }
      case "trace-paths": {
        if (outcome === null || tracedVersion === session.live.watcher.version) return;
        tracedVersion = session.live.watcher.version;
        await session.refresh();
        const lagging = listLaggingZones(faults, (facts.recheck ?? facts.rows).unclaimed);
        const brokenPaths = findBrokenPaths(session.deployment(expected.scope), outcome, lagging);
        if (brokenPaths[0] !== undefined) reporter?.onVerifying?.(brokenPaths[0].text);
        return { brokenPaths };
      }
      case "probe-peers":
        return moves && { move: await moves.confirmInPeers(request, selectResult(facts), signal) };
      case "probe-previous-gateways":
        return moves && { fallback: await moves.assessRollback(expected, facts, signal) };
      case "roll-back": {
        const verifyReturn = (back: ChangeRequest) =>
          verifyChange(session, { ...expected, outcome: null, request: back, isWritten: false }, options);
        return moves && { rollback: await moves.rollBack(request, facts, verifyReturn) };
      }
    }
  };

  const effects = outcome && outcome.diff.added.size + outcome.diff.removed.size;
  const prediction = effects === null ? "none" : effects === 0 ? "empty" : "effects";
  const mayBeReverted = request.findRevert !== undefined;
  const listPending = () => {
    const { pending, errors, unclaimed } = facts.recheck ?? facts.rows;
    return [...pending, ...errors, ...(facts.brokenPaths ?? []), ...unclaimed].map(({ zone, text }) =>
      zone ? `${zone}: ${text}` : text,
    );
  };
  const readTime = session.pool.clock.startWait({
    name: "verification",
    timeout: options.timeout,
    listPending,
  });
  let progress = startVerification({ deadline, isWritten, prediction, mayBeReverted }, readTime());
  while (progress.action !== "finish") {
    facts = { ...facts, ...(await perform(progress.action)) };
    const input = { facts, version, distanceMs: session.pool.allowForDistance(0), isAborted: signal.aborted };
    progress = advanceVerification(progress, input, readTime());
  }
  return buildVerification(facts);
}

/** Deletes the leftover routes that have appeared so far, and compares the live rows with the expectations. */
async function compareRows(
  session: ChangeSession,
  expected: ExpectedChange,
  reporter: ChangeOptions["reporter"],
): Promise<Partial<Comparison>> {
  const { outcome, request, scope } = expected;
  const cleanupFailure = await removeLeftoverRoutes(session, request.detachments ?? []);
  if (cleanupFailure !== null) return { cleanupFailure };
  const deployment = await session.refresh();
  // The rows of an unreadable zone would appear to be deleted, so the previous observation remains.
  const outages = outcome === null ? [] : listNewOutages(deployment, expected);
  if (outages.length > 0) return { pending: outages, isGoalPending: true };
  const observed = outcome === null ? NOTHING_COMPARED : observeOutcome(session.deployment(scope), outcome);
  const reason = request.findPendingReason?.(deployment) ?? null;
  const revert = request.findRevert?.(deployment) ?? null;
  const [first] = [...observed.pending, ...observed.unclaimed];
  reporter?.onVerifying?.(reason ?? (first === undefined ? null : `${first.zone}: ${first.text}`));
  const pending = reason === null ? observed.pending : [{ zone: null, text: reason }, ...observed.pending];
  return { ...observed, pending, isGoalPending: reason !== null, revert };
}

/** Reports the affected zones that have become unreadable since the change was planned. */
function listNewOutages(
  deployment: DeploymentState,
  { components, unknownZones, request }: ExpectedChange,
): Problem[] {
  const ignored = [...unknownZones, ...(request.retiredZones ?? [])];
  return [...new Set(components.map(({ zone }) => zone))]
    .filter((zone) => deployment.zones.get(zone)?.kind === "unread" && !ignored.includes(zone))
    .map((zone) => ({ zone, text: "the zone's databases can no longer be read" }));
}

/** Omits the controllers that have resumed because the change has repaired the cause, as a restore does. */
async function omitRecoveredControllers(
  session: ChangeSession,
  faults: readonly Probed[],
  signal: AbortSignal,
): Promise<readonly Probed[]> {
  const isImpaired = ({ kind, liveness }: Probed) =>
    kind === "controller" && liveness.state === "not-working" && liveness.cause === "impaired";
  const deadline = performance.now() + session.pool.allowForDistance(CONTROLLER_START_WAIT_MS);
  let impaired = faults.filter(isImpaired);
  while (impaired.length > 0 && performance.now() < deadline && !signal.aborted) {
    await session.live.watcher.next(performance.now() + POLL_INTERVAL_MS, signal, BATCH_WINDOW_MS);
    const probed = await probeComponents(session, impaired, {
      timeout: session.pool.allowForDistance(STALL_PROBE_TIMEOUT_MS),
      signal,
    });
    impaired = probed.filter(({ liveness }) => liveness.state !== "working");
  }
  return [...faults.filter((fault) => !isImpaired(fault)), ...impaired];
}

/** Probes the controllers of the zones that have pending changes. */
async function explainStall(
  session: ChangeSession,
  { faults, request }: ExpectedChange,
  pending: readonly Problem[],
  signal: AbortSignal,
): Promise<NonNullable<Comparison["stall"]>> {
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
