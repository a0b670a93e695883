/** The losses of a `PathMemory` in the form that outlasts the process. */

import type { LossGrade, PathSet } from "#analysis/paths/paths";
import type { SavedState } from "../shards/saved-state.ts";
import type { RecordedPaths } from "./path-list.ts";
import type { ZoneIdentity } from "./zone-renames.ts";

/** The history of a loss. Its causes follow from a comparison with the current rows. */
export interface LossRecord extends PathSet {
  readonly grade: LossGrade;
  /** When the monitor first saw the loss, in ISO 8601 format. */
  readonly since: string;
  /** Whether the paths have been closed or removed since that time. */
  readonly wasStopped: boolean;
  readonly hasDrainedEnd: boolean;
  /** Set if the loss is no longer reported. It is recorded so that its baseline does not show it as a new loss. */
  readonly isExpired?: boolean | undefined;
  /** The identities of the findings that have reported the loss. */
  readonly findings?: readonly string[] | undefined;
  /** Replaces the baseline if its rows are not kept. */
  readonly listing?: Omit<RecordedPaths, keyof PathSet> | undefined;
  /** The position of the baseline that shows the loss; null if it was not kept. */
  readonly baseline: number | null;
  /** The position of the last baseline in which the paths worked; null if it was not kept. */
  readonly lastWorking: number | null;
}

/** Losses, the most severe first, and their baselines, the oldest first. */
export interface LossRecords {
  readonly baselines: readonly SavedState[];
  readonly losses: readonly LossRecord[];
  /** The zones of the losses that have no baseline. */
  readonly zones?: readonly ZoneIdentity[] | undefined;
}

/** Keeps only the selected baselines. A loss that loses its baseline remains if it has a `listing`. */
export function selectBaselines(
  records: LossRecords,
  isSelected: (position: number) => boolean,
): LossRecords {
  const selected = [...records.baselines.keys()].filter(isSelected);
  const positions = new Map<number | null, number>(selected.map((old, position) => [old, position]));
  return {
    ...records,
    baselines: records.baselines.filter((_, old) => positions.has(old)),
    losses: records.losses.flatMap((loss) => {
      const baseline = positions.get(loss.baseline) ?? null;
      if (baseline === null) return loss.listing ? { ...loss, baseline, lastWorking: null } : [];
      return { ...loss, baseline, lastWorking: positions.get(loss.lastWorking) ?? null };
    }),
  };
}
