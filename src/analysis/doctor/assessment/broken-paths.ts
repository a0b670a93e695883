/** Summarizes the paths that one finding, or several findings with one cause, break. */

import type { BrokenPaths } from "#analysis/fixes/finding";
import { describePathSet } from "#analysis/paths/descriptions";
import type { PathGroup, ReachabilityChange } from "#analysis/paths/paths";
import { listEndZones } from "#analysis/paths/paths";
import { countAllPaths } from "#analysis/paths/summary";

/** A symbol keeps the paths, which can be many thousands, out of JSON. */
const GROUPS = Symbol("groups");

type TransitPaths = Pick<PathGroup, "sources" | "destinations" | "transits"> &
  Partial<Pick<ReachabilityChange, "after"> & Pick<PathGroup, "causes">>;

interface TrackedPaths extends BrokenPaths {
  readonly [GROUPS]?: readonly TransitPaths[];
}

export function summarizeBrokenPaths(
  groups: readonly TransitPaths[],
  evidence: Pick<BrokenPaths, "isTotalLoss" | "trace">,
): TrackedPaths {
  return {
    count: countAllPaths(groups),
    isTotalLoss: evidence.isTotalLoss,
    zones: [...new Set(groups.flatMap(listEndZones))].sort(),
    transits: [...new Set(groups.flatMap(({ transits }) => transits))].sort(),
    example: groups.slice(0, 1).map(describePathSet).join(),
    trace: evidence.trace,
    [GROUPS]: groups,
  };
}

/** Lists the paths that a summary counts. */
export function listSummarizedPaths(paths: TrackedPaths | undefined): readonly TransitPaths[] {
  return paths?.[GROUPS] ?? [];
}

/** Combines the paths of several findings. A path counts once, even if each of its ECMP branches has a finding. */
export function mergeBrokenPaths(all: readonly TrackedPaths[]): BrokenPaths | undefined {
  const [first] = all;
  if (first === undefined) return undefined;
  const groups = [...new Set(all.flatMap(listSummarizedPaths))];
  const isTotalLoss = all.some((paths) => paths.isTotalLoss);
  // Keep the example, which already has the names of Neutron routers.
  const summary = summarizeBrokenPaths(groups, { trace: first.trace, isTotalLoss });
  return {
    ...summary,
    example: first.example,
    ...(all.every(({ isWaiting }) => isWaiting) && { isWaiting: true }),
  };
}
