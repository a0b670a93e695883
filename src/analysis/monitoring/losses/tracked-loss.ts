/** A loss that the monitor follows, and the rules for its lifetime. */

import type { PathLoss } from "#analysis/doctor/baseline/comparison";
import { findCutOffZones, isStopped, listLinkedZones } from "#analysis/doctor/checks/routes/path-lost";
import { PathDivider } from "#analysis/paths/path-divider";
import type { PathGroup } from "#analysis/paths/paths";
import { getCauseKey, LOSS_GRADES } from "#analysis/paths/paths";
import { memoizeByIdentity } from "#core/model/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listUnavailableDatabases } from "#deployment/state/deployment-state";
import type { LostPaths } from "../shards/health-summary.ts";
import type { KeptBaseline } from "./kept-baseline.ts";
import { ListedBaseline } from "./listed-baseline.ts";
import type { LossRecord } from "./loss-records.ts";
import type { RecordedPaths } from "./path-list.ts";

/** After this time, a loss that fails no zone and no tenant counts as accepted. */
export const LOSS_RETENTION_MS = 24 * 3_600_000;

export type Baseline = KeptBaseline | ListedBaseline;

export interface TrackedLoss extends LostPaths, Pick<LossRecord, "wasStopped" | "isExpired" | "listing"> {
  readonly baseline: Baseline;
  /** The last state in which the paths worked. Undefined if its rows are not kept. */
  readonly lastWorking: KeptBaseline | undefined;
  /** The same time as `since`, on the clock of `performance.now`. */
  readonly startedAt: number;
  /** See `LossRecord.findings`. */
  findings: readonly string[];
  /** Set if the paths were not removed when the monitor stopped, and have not been evaluated since. */
  readonly isUnchecked?: boolean | undefined;
}

/** Checks whether a loss is reported once it has lasted for the timeout. */
export function isOpen({ grade, isExpired }: TrackedLoss): boolean {
  return grade !== "retired" && !isExpired;
}

/**
 * Checks whether the paths of a loss must be compared again. Those of a drained zone must return when it is undrained,
 * and unknown paths when they can be evaluated.
 */
export function isFollowed(loss: TrackedLoss): boolean {
  return isOpen(loss) || loss.hasDrainedEnd || loss.grade === "unknown";
}

/**
 * Selects the losses that have lasted for `LOSS_RETENTION_MS`, and fail no zone and no tenant. A mute has no influence.
 *
 * @param listGroups returns the paths of all routing domains, or null while some have no result
 */
export function selectExpired(
  losses: readonly TrackedLoss[],
  now: number,
  deployment: DeploymentState,
  listGroups: () => readonly PathGroup[] | null,
): Set<TrackedLoss> {
  const open = losses.filter(isOpen);
  const old = open.filter(({ startedAt }) => now >= startedAt + LOSS_RETENTION_MS);
  const groups = old.some(({ grade }) => grade === "removed") ? listGroups() : null;
  // The outage of a database must not end a zone's failure, although unknown paths suspend it.
  const isPartial = listUnavailableDatabases(deployment).length > 0;
  const cutOff =
    groups &&
    findCutOffZones(
      deployment,
      isPartial ? open.filter(isStopped) : open,
      isPartial ? groups.filter(({ verdict }) => verdict !== "unknown") : groups,
    );
  const mayFail = (loss: TrackedLoss) =>
    loss.grade === "removed"
      ? listLinkedZones(loss).some((zone) => cutOff?.includes(zone) ?? true)
      : loss.wasStopped;
  return new Set(old.filter((loss) => !mayFail(loss)));
}

/** Sorts losses by grade, and then puts the more recent ones first. */
export function rankLosses(losses: readonly TrackedLoss[]): TrackedLoss[] {
  return losses.toSorted(
    (left, right) =>
      LOSS_GRADES.indexOf(left.grade) - LOSS_GRADES.indexOf(right.grade) || right.startedAt - left.startedAt,
  );
}

/**
 * Checks whether a loss continues an earlier loss instead of starting a new one. An outage continues while
 * its paths are unknown, and while they change between closed and removed.
 */
export function continuesLoss(earlier: TrackedLoss, { grade }: PathLoss): boolean {
  if (earlier.isExpired && grade === "closed") return false;
  return grade === earlier.grade || (earlier.wasStopped && (grade === "unknown" || isStopped({ grade })));
}

/**
 * Checks whether the paths of a loss were removed while the monitor was stopped. That retires a path that worked, so
 * it also ends a loss.
 */
export function wasRemovedDuringStop(earlier: TrackedLoss, { grade, after }: PathLoss): boolean {
  return earlier.isUnchecked === true && grade === "removed" && after === null;
}

const indexPaths = memoizeByIdentity((paths: readonly RecordedPaths[]) => new PathDivider(paths));

/** Describes a loss for a `ListedBaseline`. Returns undefined if its paths are not known to have worked. */
export function describeListing(loss: TrackedLoss): LossRecord["listing"] {
  if (loss.listing !== undefined) return loss.listing;
  const { grade, wasStopped } = loss;
  const worked: RecordedPaths | undefined = indexPaths(loss.baseline.working).divide(loss)[0]?.match;
  if (worked === undefined && !wasStopped) return undefined;
  const { transits, partial } = worked ?? { ...loss, partial: { protocols: [], causes: [] } };
  if (loss.baseline instanceof ListedBaseline) return { transits, partial, lost: worked?.lost };
  if (grade === "unknown" || grade === "retired")
    return { transits, partial, lost: wasStopped ? { grade, causes: [] } : undefined };
  const causes = loss.causes.map(({ changed, ...cause }) => ({
    key: getCauseKey(cause),
    changed: changed && { zone: changed.zone, key: changed.key, text: changed.text, row: changed.row },
  }));
  return { transits, partial, lost: { grade, causes } };
}

/** Converts losses to the entries of a `PathList`. */
export function listLostPaths(losses: readonly TrackedLoss[]): RecordedPaths[] {
  return losses.flatMap((loss) => {
    const listing = describeListing(loss);
    return listing ? { sources: loss.sources, destinations: loss.destinations, ...listing } : [];
  });
}
