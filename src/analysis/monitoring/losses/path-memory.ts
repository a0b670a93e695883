/**
 * Keeps the states in which lost paths last worked, so that the monitor needs no snapshot.
 *
 * When a shard has a new result, its previous rows become a baseline, unless all of their paths are known to work. The
 * baseline is kept for as long as it shows a loss that no older baseline shows. The old values of a changed row come
 * from the newest baseline that shows the loss, because the changes before it may have been intended.
 *
 * The last result before an outage of an IC database can become a baseline twice: when the outage starts, and when it
 * ends, because only then can all of its paths be evaluated again.
 *
 * A `ListedBaseline` stands in for rows that are not kept: those of an earlier process, and those above a limit.
 */

import { isDeepStrictEqual } from "node:util";
import type { LossCause, PathLoss } from "#analysis/doctor/baseline/comparison";
import { isStopped } from "#analysis/doctor/checks/routes/path-lost";
import { PathDivider } from "#analysis/paths/path-divider";
import type { PathGroup } from "#analysis/paths/paths";
import { countPaths, getCauseKey, LOSS_GRADES, listEndZones } from "#analysis/paths/paths";
import { groupByKeys } from "#core/util/group-by";
import type { Steps } from "#core/util/steps";
import { selectAttached } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { HealthSummary, LossOutcome } from "../shards/health-summary.ts";
import { listPathGroups } from "../shards/health-summary.ts";
import type { Shard, ShardResult } from "../shards/shard.ts";
import type { Undo } from "./kept-baseline.ts";
import { KeptBaseline } from "./kept-baseline.ts";
import { createListedBaselines, ListedBaseline } from "./listed-baseline.ts";
import { LossOutcomes } from "./loss-outcomes.ts";
import type { LossRecords } from "./loss-records.ts";
import type { MemoryState } from "./memory-snapshot.ts";
import {
  hasSameElements,
  listResultPaths,
  MemorySnapshot,
  restoreLosses,
  selectDoubtfulPaths,
} from "./memory-snapshot.ts";
import type { PathList } from "./path-list.ts";
import { renameList } from "./path-list.ts";
import { mayHaveLostTraffic } from "./possible-losses.ts";
import type { Baseline, TrackedLoss } from "./tracked-loss.ts";
import {
  continuesLoss,
  isFollowed,
  isOpen,
  LOSS_RETENTION_MS,
  listLostPaths,
  rankLosses,
  selectExpired,
  wasRemovedDuringStop,
} from "./tracked-loss.ts";
import type { ZoneIdentity } from "./zone-renames.ts";
import { completeZones, identifyZones, renamePaths } from "./zone-renames.ts";

/**
 * Each baseline costs one comparison after each change of its domains. A further baseline is needed to detect a loss only
 * for paths that started to work after the previous one, and are lost again.
 */
const MAX_BASELINES_PER_SHARD = 8;

const NO_PATHS: PathList = { zones: [], paths: [] };

/** All times are in milliseconds, on the clock of `performance.now`. */
export class PathMemory {
  /** The kept baselines, oldest first. The caller must evaluate them. */
  baselines: readonly Baseline[] = [];
  /** The confirmed losses, except for retired paths. */
  lost: readonly TrackedLoss[] = [];
  /**
   * How often a path got the grade `retired`. No baseline is kept for a path whose source or destination was
   * deleted, because VMs and VIPs are deleted all the time.
   */
  retiredCount = 0;
  /** When `update` has another result although no row changes. */
  dueAt = Number.POSITIVE_INFINITY;
  /** The state after the last complete `update`; null before it. It is the same object until that state changes. */
  snapshot: MemorySnapshot | null = null;
  readonly #timeout: number;
  readonly #outcomes = new LossOutcomes();
  #zones: readonly ZoneIdentity[] = [];
  /** The paths of an earlier process, until all shards have a result. */
  #unchecked = NO_PATHS;
  /** The last argument of `assignFindings`. */
  #assigned: HealthSummary | null = null;
  /** The inputs of the last search for expired losses. */
  #expiryInputs: readonly unknown[] = [];
  /** The `result` and `resultWithIc` of each shard, and how long their evaluations took. */
  #results = new Map<ShardResult, number>();
  /** The undos of each result that an outage has superseded. Their losses can end before the outage does. */
  readonly #undosAtOutage = new WeakMap<ShardResult, readonly Undo[]>();
  #tracked: readonly TrackedLoss[] = [];
  /** `#tracked` when all shards were last current. A baseline can show an undo before its shard does. */
  #settled: readonly TrackedLoss[] = [];
  /** The results of the baselines that `#tracked` includes. */
  readonly #merged = new WeakSet<object>();

  /** The restored or renamed baselines that `takeNeededRows` has not reported. */
  readonly #unreported = new WeakSet<Baseline>();

  /** @param timeout how long a loss must last, so that a change in several transactions is not reported */
  constructor(timeout: number) {
    this.#timeout = timeout;
  }

  /** See `MonitorReport.lossOutcomes`. */
  get outcomes(): ReadonlyMap<string, LossOutcome> {
    return this.#outcomes.byFinding;
  }

  /**
   * Lists the baselines that show closed or removed paths, or did so before these paths became unknown, and those that
   * can show an outage that has started before this process.
   */
  listOutageBaselines(): Baseline[] {
    return [
      ...this.#tracked.flatMap(({ baseline, wasStopped }) => (wasStopped ? baseline : [])),
      ...this.baselines.filter((baseline) => baseline instanceof ListedBaseline && baseline.result === null),
    ];
  }

  /** Checks whether a loss is about to be confirmed by `deadline`. One that is unknown because its zone is unread does not count. */
  awaitsConfirmation(deadline: number, now: number, { zones }: DeploymentState): boolean {
    const isUnread = (name: string) => zones.get(name)?.kind === "unread";
    return this.#tracked.some(
      (loss) =>
        isOpen(loss) &&
        loss.startedAt + this.#timeout <= deadline &&
        now < loss.startedAt + this.#timeout &&
        !(loss.grade === "unknown" && listEndZones(loss).some(isUnread)),
    );
  }

  /** Adds the losses and the working paths of an earlier process. A loss is reported only if the paths still show it. */
  *restore(records: LossRecords | null, working: PathList | null, now: number): Steps<void> {
    // A recorded loss was confirmed, even if the system clock has been set back since then.
    const epoch = Date.now();
    const getStart = (since: string) => now - Math.max(epoch - Date.parse(since), this.#timeout);
    const { baselines, losses } = yield* restoreLosses(records ?? { baselines: [], losses: [] }, getStart);
    for (const baseline of baselines) this.#unreported.add(baseline);
    this.baselines = [...baselines, ...this.baselines];
    this.#tracked = [...losses, ...this.#tracked];
    this.#outcomes.update([], losses, []);
    this.#unchecked = working ?? NO_PATHS;
    for (const stored of [records, working]) this.#zones = completeZones(stored?.zones ?? [], this.#zones);
    // The earlier snapshot lacks the restored state, and must not replace it in a file.
    this.snapshot = null;
  }

  /** Gives the zones of the baselines and losses their names in `deployment`. Call it before evaluating them. */
  followRenames(deployment: DeploymentState): void {
    const zones = identifyZones(deployment);
    const completed = completeZones(this.#zones, zones);
    if (!isDeepStrictEqual(completed, this.#zones)) this.#zones = completed;
    [this.#unchecked] = renameList(this.#unchecked, zones);
    for (const baseline of this.baselines) {
      const renames = baseline.followRenames(zones);
      if (renames.size === 0) continue;
      this.#unreported.add(baseline);
      this.#tracked = this.#tracked.map((loss) =>
        loss.baseline === baseline ? renamePaths(loss, renames) : loss,
      );
    }
  }

  /**
   * Returns the rows of the baselines that were restored or renamed since the last call. A reader omits a detached
   * router unless it has seen the router attached under the zone's current name, and the router would appear deleted.
   */
  takeNeededRows(): NonNullable<DomainSelector["rows"]> {
    return this.baselines
      .filter((baseline) => this.#unreported.delete(baseline))
      .filter((baseline) => baseline instanceof KeptBaseline)
      .flatMap(({ saved }) => selectAttached(saved.restore().withOptionalIc()).rows ?? []);
  }

  /**
   * Must be called after each evaluation of shards or baselines, and be followed by `finishUpdate`.
   *
   * @param current the health of all routing domains; null while some have no result
   */
  *update(
    shards: readonly Shard[],
    deployment: DeploymentState,
    current: HealthSummary | null,
    now: number,
  ): Steps<void> {
    const earlier = this.#tracked;
    yield* this.#addBaselines(shards, now);
    if (this.baselines.some(({ result }) => result !== null && !this.#merged.has(result)))
      yield* this.#mergeLosses(now);
    this.#markExpired(deployment, current, now);
    if (this.#tracked !== earlier) {
      const isolated = this.baselines.flatMap(({ result }) => result?.isolated ?? []);
      this.#outcomes.update(earlier, this.#tracked, isolated);
      this.#dropBaselines();
    }
    if (current !== null && this.#unchecked !== NO_PATHS) yield* this.#checkRestoredPaths(shards);
    if (!shards.some(({ hasChange, result }) => hasChange && result?.saved)) this.#settled = this.#tracked;
    const open = this.#tracked.filter(isOpen);
    // A pending change of the rows may have ended the loss.
    const confirmed = open.filter(
      ({ baseline, startedAt }) => baseline.currentAt >= startedAt + this.#timeout,
    );
    if (!hasSameElements(confirmed, this.lost)) this.lost = confirmed;
    this.dueAt = open
      .flatMap(({ startedAt }) => [startedAt + this.#timeout, startedAt + LOSS_RETENTION_MS])
      .reduce((due, time) => (time > now ? Math.min(due, time) : due), Number.POSITIVE_INFINITY);
  }

  /** @param health the findings that report `lost`, if there are any */
  finishUpdate(health: HealthSummary | null, now: number): void {
    const hasNewFindings = health !== null && health !== this.#assigned;
    if (hasNewFindings) this.#outcomes.assignFindings(this.lost, health);
    this.#assigned = health;
    const isLasting = ({ startedAt }: TrackedLoss) => now >= startedAt + this.#timeout;
    const state: MemoryState = {
      zones: this.#zones,
      results: [...this.#results.keys()],
      baselines: this.baselines,
      unevaluated: this.baselines.filter(({ result }) => result === null),
      lasting: this.#tracked.filter(isLasting),
      recent: this.#tracked.filter((loss) => !isLasting(loss)),
      unchecked: this.#unchecked.paths,
    };
    if (hasNewFindings || !this.snapshot?.hasState(state)) this.snapshot = new MemorySnapshot(state);
  }

  /** Adds baselines for the paths of the earlier process that may no longer work. */
  *#checkRestoredPaths(shards: readonly Shard[]): Steps<void> {
    const working = shards.flatMap(({ result }) => (result ? listResultPaths(result) : []));
    const paths = yield* selectDoubtfulPaths(this.#unchecked.paths, working, this.#tracked);
    this.baselines = [...this.baselines, ...createListedBaselines({ ...this.#unchecked, paths })];
    this.#unchecked = NO_PATHS;
  }

  #markExpired(deployment: DeploymentState, current: HealthSummary | null, now: number): void {
    const inputs = [this.#tracked, current];
    if (now < this.dueAt && hasSameElements(inputs, this.#expiryInputs)) return;
    this.#expiryInputs = inputs;
    const expired = selectExpired(this.#tracked, now, deployment, () => current && listPathGroups(current));
    if (expired.size > 0)
      this.#tracked = this.#tracked.map((loss) => (expired.has(loss) ? { ...loss, isExpired: true } : loss));
  }

  /** Drops the baselines that are not needed or exceed the limit. Their remaining losses continue without rows. */
  #dropBaselines(): void {
    const needed = selectNeededBaselines(this.#tracked);
    const isKept = (baseline: Baseline) => baseline.result === null || needed.has(baseline);
    const dropped = this.#tracked.filter((loss) => !isKept(loss.baseline) && isFollowed(loss));
    this.baselines = this.baselines.filter(isKept);
    this.#tracked = this.#tracked.filter(({ baseline }) => isKept(baseline));
    for (const [{ result, currentAt }, own] of groupByKeys(dropped, ({ baseline }) => [baseline])) {
      const baseline = new ListedBaseline({ zones: this.#zones, paths: listLostPaths(own) });
      const losses = own.map((loss) => {
        const causes = loss.causes.map((cause) => explainFrom(undefined, cause));
        return { ...loss, causes, baseline, lastWorking: undefined };
      });
      // The losses stay confirmed until the new baseline is evaluated.
      baseline.result = result && { ...result, losses };
      baseline.currentAt = currentAt;
      this.baselines = [...this.baselines, baseline];
      this.#tracked = [...this.#tracked, ...losses];
    }
  }

  *#addBaselines(shards: readonly Shard[], now: number): Steps<void> {
    const earlier = this.#results;
    this.#results = new Map(shards.flatMap(({ result, duration }) => (result ? [[result, duration]] : [])));
    const added = [...this.#results.keys()].filter((result) => !earlier.has(result));
    const current = added.flatMap(({ health }) => listPathGroups(health));
    const zones = new Set(added.flatMap(({ health }) => health.zones.map(({ zone }) => zone)));
    const withIc = new Set(shards.map(({ resultWithIc }) => resultWithIc));
    let undos: readonly Undo[] | undefined;
    const getUndos = () => (undos ??= listUndos([...this.#settled, ...this.#tracked]));
    for (const [result, duration] of earlier) {
      if (this.#results.has(result) || result.saved === null) continue;
      const [isHeld, earlierUndos] = [withIc.has(result), this.#undosAtOutage.get(result)];
      if (isHeld) {
        this.#results.set(result, duration);
        if (earlierUndos) continue;
        this.#undosAtOutage.set(result, getUndos());
      }
      yield;
      const groups = listPathGroups(result.health);
      // Without IC-SB, the peers are missing, and a comparison of their paths would show nothing.
      const isComparable = (group: PathGroup) =>
        !isHeld || listEndZones(group).every((zone) => zones.has(zone));
      if (!mayHaveLostTraffic(groups.filter(isComparable), current)) continue;
      const baseline = new KeptBaseline(result.saved, groups, earlierUndos ?? getUndos(), duration);
      this.baselines = earlierUndos ? [baseline, ...this.baselines] : [...this.baselines, baseline];
    }
    // A change can take several transactions, for example until another zone has learned a route.
    for (const baseline of this.baselines)
      if (baseline instanceof KeptBaseline && now < baseline.endedAt + this.#timeout)
        baseline.addNextPaths(current);
  }

  /** Gives each path its worst grade among the baselines. The losses are then sorted by grade. */
  *#mergeLosses(now: number): Steps<void> {
    // Of two baselines that show the same grade, the one with rows can explain the loss.
    const all = this.baselines
      .toSorted((left, right) => Number(right instanceof KeptBaseline) - Number(left instanceof KeptBaseline))
      .flatMap((baseline) => baseline.result?.losses.map((loss) => ({ ...loss, baseline })) ?? [])
      .sort((left, right) => LOSS_GRADES.indexOf(left.grade) - LOSS_GRADES.indexOf(right.grade));
    const earlier = new PathDivider(this.#tracked);
    const withRows = all.flatMap(({ baseline, ...loss }) =>
      baseline instanceof KeptBaseline ? { ...loss, baseline } : [],
    );
    const getIndex = ({ baseline }: (typeof all)[number]) => this.baselines.indexOf(baseline);
    const newest = new PathDivider(withRows.sort((left, right) => getIndex(right) - getIndex(left)));
    const assigned = new PathDivider<PathLoss>([]);
    const fresh = {
      since: new Date().toISOString(),
      startedAt: now,
      wasStopped: false,
      isExpired: undefined,
    };
    const tracked: TrackedLoss[] = [];
    for (const loss of all) {
      yield;
      for (const { match, ...paths } of assigned.subtract(loss).flatMap((part) => earlier.divide(part))) {
        const isGone = match !== undefined && wasRemovedDuringStop(match, loss);
        const isRetired = isGone || loss.grade === "retired";
        if (isRetired && match?.grade !== "retired") this.retiredCount += countPaths(paths);
        const continued = match && continuesLoss(match, loss) ? match : undefined;
        const { since, startedAt, wasStopped, isExpired } = continued ?? fresh;
        const history = {
          since,
          startedAt,
          wasStopped: wasStopped || isStopped(loss),
          // The baseline continues to show the removal, which must not become a new loss.
          isExpired: isGone || isExpired,
          isUnchecked: loss.grade === "unknown" && match?.isUnchecked,
          findings: (isRetired ? match : continued)?.findings ?? [],
        };
        const isEvicted = continued && !this.baselines.some((kept) => kept === continued.lastWorking);
        for (const { match: latest, ...part } of newest.divide(paths)) {
          const source = isEvicted ? undefined : latest;
          const causes = loss.causes.map((cause) => explainFrom(source, cause));
          tracked.push({ ...loss, ...part, ...history, causes, lastWorking: source?.baseline });
        }
      }
      assigned.add(loss);
    }
    // A restored or renamed baseline keeps its losses until it is evaluated.
    this.#tracked = [...tracked, ...this.#tracked.filter(({ baseline }) => baseline.result === null)];
    for (const { result } of this.baselines) if (result !== null) this.#merged.add(result);
  }
}

/**
 * Selects the baselines that show followed losses. Of those with rows, it selects up to `MAX_BASELINES_PER_SHARD` for
 * each shard. Baselines with more severe losses are preferred, and then those with more recent losses. Those that only
 * supply old values come last.
 */
function selectNeededBaselines(losses: readonly TrackedLoss[]): Set<Baseline> {
  const ranked = rankLosses(losses.filter((loss) => isOpen(loss) || loss.hasDrainedEnd));
  const needed = new Set(
    ranked.flatMap(({ baseline }) => (baseline instanceof KeptBaseline ? baseline : [])),
  );
  for (const { lastWorking } of ranked) if (lastWorking) needed.add(lastWorking);
  const byShard = groupByKeys(needed, ({ seeds }) => [seeds?.switches?.[0]]);
  return new Set([
    ...[...byShard.values()].flatMap((own) => own.slice(0, MAX_BASELINES_PER_SHARD)),
    ...losses
      .filter(isFollowed)
      .flatMap(({ baseline }) => (baseline instanceof ListedBaseline ? baseline : [])),
  ]);
}

/** Replaces the change that explains a cause with the one in `latest`. Without `latest`, the change has no undo. */
function explainFrom(latest: PathLoss | undefined, cause: LossCause): LossCause {
  if (latest === undefined) return { ...cause, changed: cause.changed && { ...cause.changed, undo: [] } };
  return latest.causes.find((other) => getCauseKey(other) === getCauseKey(cause)) ?? cause;
}

function listUndos(losses: readonly TrackedLoss[]): Undo[] {
  const byBaseline = groupByKeys(losses, ({ lastWorking }) => (lastWorking ? [lastWorking] : []));
  return Array.from(byBaseline, ([baseline, own]) => baseline.describeUndo(own));
}
