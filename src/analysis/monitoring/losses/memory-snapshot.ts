/** Converts the state of a `PathMemory` to the forms that outlast the process, and back. */

import { PathDivider } from "#analysis/paths/path-divider";
import { analyzeReachabilityInSteps, listWorkingPaths } from "#analysis/reachability/index";
import { memoizeByIdentity } from "#core/model/index";
import type { Steps } from "#core/util/steps";
import { omitIgnoredOptions } from "#deployment/state/ignored-options";
import { listPathGroups } from "../shards/health-summary.ts";
import type { ShardResult } from "../shards/shard.ts";
import { KeptBaseline } from "./kept-baseline.ts";
import { createListedBaselines } from "./listed-baseline.ts";
import type { LossRecords } from "./loss-records.ts";
import { selectBaselines } from "./loss-records.ts";
import type { PathList, RecordedPaths } from "./path-list.ts";
import type { Baseline, TrackedLoss } from "./tracked-loss.ts";
import { describeListing, isFollowed, listLostPaths, rankLosses } from "./tracked-loss.ts";
import type { ZoneIdentity } from "./zone-renames.ts";

/** The state of a `PathMemory` after an evaluation. It holds only references, so taking it visits no path. */
export interface MemoryState {
  readonly zones: readonly ZoneIdentity[];
  readonly results: readonly ShardResult[];
  readonly baselines: readonly Baseline[];
  /** The baselines that have no result yet. */
  readonly unevaluated: readonly Baseline[];
  /** The losses that have lasted for the timeout, and the others. */
  readonly lasting: readonly TrackedLoss[];
  readonly recent: readonly TrackedLoss[];
  /** The paths of an earlier process that have not been compared yet. */
  readonly unchecked: readonly RecordedPaths[];
}

/** The part of a `PathMemory` that outlasts the process. Each form is built when it is first needed. */
export class MemorySnapshot {
  readonly #state: MemoryState;
  #records: LossRecords | undefined;
  #paths: PathList | undefined;

  constructor(state: MemoryState) {
    this.#state = state;
  }

  /** The losses that have lasted for the timeout. */
  get records(): LossRecords {
    this.#records ??= listRecords(this.#state);
    return this.#records;
  }

  /** The paths that work, and those that have worked and are not known to be lost. */
  get paths(): PathList {
    this.#paths ??= listPaths(this.#state);
    return this.#paths;
  }

  /** Checks whether a snapshot of `state` would be the same. */
  hasState(state: MemoryState): boolean {
    const own: readonly (readonly unknown[])[] = Object.values(this.#state);
    return Object.values(state).every((list, i) => hasSameElements(list, own[i] ?? []));
  }
}

/** Compares the elements of two lists by identity. */
export function hasSameElements(left: readonly unknown[], right: readonly unknown[]): boolean {
  return left === right || (left.length === right.length && left.every((own, i) => own === right[i]));
}

function listRecords({ zones, baselines, lasting }: MemoryState): LossRecords {
  const kept = baselines.filter((baseline) => baseline instanceof KeptBaseline);
  const positions = new Map<Baseline | undefined, number>(kept.map((own, i) => [own, i]));
  const losses = rankLosses(lasting).map((loss) => ({
    sources: loss.sources,
    destinations: loss.destinations,
    grade: loss.grade,
    since: loss.since,
    wasStopped: loss.wasStopped,
    hasDrainedEnd: loss.hasDrainedEnd,
    isExpired: loss.isExpired,
    findings: loss.findings,
    listing: isFollowed(loss) ? describeListing(loss) : undefined,
    baseline: positions.get(loss.baseline) ?? null,
    lastWorking: positions.get(loss.lastWorking) ?? null,
  }));
  const used = new Set(losses.flatMap(({ baseline, lastWorking }) => [baseline, lastWorking]));
  return selectBaselines({ zones, baselines: kept.map(({ saved }) => saved), losses }, (i) => used.has(i));
}

/** Lists the paths that work according to the result of a shard. */
export const listResultPaths = memoizeByIdentity(({ health }: ShardResult) =>
  listWorkingPaths(listPathGroups(health)),
);

function listPaths({ zones, results, unevaluated, lasting, recent, unchecked }: MemoryState): PathList {
  const losses = [...lasting, ...recent];
  const merged = new Set(losses.flatMap(({ baseline, lastWorking }) => [baseline, lastWorking]));
  const undecided = [...lasting.filter(({ wasStopped }) => !wasStopped), ...recent].filter(
    (loss) => isFollowed(loss) && loss.grade !== "narrowed",
  );
  const paths = [
    ...results.flatMap(listResultPaths),
    ...unevaluated.flatMap((baseline) => (merged.has(baseline) ? [] : baseline.working)),
    ...listLostPaths(undecided),
    ...unchecked,
  ];
  return { zones, paths };
}

/**
 * Builds the baselines and the losses of an earlier process.
 *
 * @param getStart converts `LossRecord.since` to the clock of `performance.now`
 */
export function* restoreLosses(
  { baselines: states, losses: records, zones = [] }: LossRecords,
  getStart: (since: string) => number,
): Steps<{ baselines: Baseline[]; losses: TrackedLoss[] }> {
  const kept: KeptBaseline[] = [];
  for (const saved of states) {
    const { groups } = yield* analyzeReachabilityInSteps(
      omitIgnoredOptions(saved.restore().withOptionalIc()),
    );
    const baseline = new KeptBaseline(saved, groups, [], 0);
    baseline.restrictLocalLosses(records);
    kept.push(baseline);
  }
  const entries = records.map(({ sources, destinations, baseline, listing }) =>
    baseline === null && listing ? { sources, destinations, ...listing } : undefined,
  );
  const listed = createListedBaselines({ zones, paths: entries.flatMap((entry) => entry ?? []) });
  const byEntry = new Map<RecordedPaths | undefined, Baseline>(
    listed.flatMap((baseline) => baseline.working.map((entry) => [entry, baseline] as const)),
  );
  const losses = records.flatMap((record, i): TrackedLoss | [] => {
    const baseline = kept[record.baseline ?? -1] ?? byEntry.get(entries[i]);
    if (baseline === undefined) return [];
    const history = { lastWorking: kept[record.lastWorking ?? -1], startedAt: getStart(record.since) };
    const unknown = { after: null, transits: [], attachments: [], causes: [] };
    const mayBeRemoved = record.grade === "removed" || (record.grade === "unknown" && record.wasStopped);
    const { findings = [] } = record;
    return { ...record, ...history, ...unknown, baseline, findings, isUnchecked: !mayBeRemoved };
  });
  return { baselines: [...kept, ...listed], losses };
}

/** Returns the listed paths that may deliver less than the `current` ones, and that no loss has. */
export function* selectDoubtfulPaths(
  listed: readonly RecordedPaths[],
  current: readonly RecordedPaths[],
  losses: readonly TrackedLoss[],
): Steps<RecordedPaths[]> {
  const [working, lost] = [new PathDivider(current), new PathDivider(losses)];
  const doubtful: RecordedPaths[] = [];
  for (const entry of listed) {
    for (const { match, ...paths } of working.divide(entry))
      if (match === undefined || match.partial !== undefined)
        for (const { sources, destinations } of lost.subtract(paths))
          doubtful.push({ ...entry, sources, destinations });
    yield;
  }
  return doubtful;
}
