/** The part of a `PathMemory` that outlasts the process. */

import type { LossGrade, PathSet } from "#analysis/paths/paths";
import type { SavedState } from "../shards/saved-state.ts";

/** The history of a loss. Its causes follow from a comparison of the baseline with the current rows. */
export interface LossRecord extends PathSet {
  readonly grade: LossGrade;
  /** When the monitor first saw the loss, in ISO 8601 format. */
  readonly since: string;
  /** Whether the paths have been closed or removed since that time. */
  readonly wasStopped: boolean;
  readonly hasDrainedEnd: boolean;
  /** The position of the baseline that shows the loss. */
  readonly baseline: number;
  /** The position of the last baseline in which the paths worked; null if it was not kept. */
  readonly lastWorking: number | null;
}

/** Losses, the most severe first, and their baselines, the oldest first. */
export interface LossRecords {
  readonly baselines: readonly SavedState[];
  readonly losses: readonly LossRecord[];
}

/** Keeps only the selected baselines, and the losses that they show. */
export function selectRecords(
  { baselines, losses }: LossRecords,
  isSelected: (position: number) => boolean,
): LossRecords {
  const selected = [...baselines.keys()].filter(isSelected);
  const positions = new Map<number | null, number>(selected.map((old, position) => [old, position]));
  return {
    baselines: baselines.filter((_, old) => positions.has(old)),
    losses: losses.flatMap((loss) => {
      const baseline = positions.get(loss.baseline);
      const lastWorking = positions.get(loss.lastWorking) ?? null;
      return baseline === undefined ? [] : { ...loss, baseline, lastWorking };
    }),
  };
}
