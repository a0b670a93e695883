/**
 * Keeps the states in which lost paths last worked, so that the monitor needs no snapshot.
 *
 * When a shard has a new result, its previous rows become a baseline, unless all of their paths are known to work. The
 * baseline is kept for as long as it shows a loss that no older baseline shows. The old values of a changed row come
 * from the newest baseline that shows the loss, because the changes before it may have been intended.
 *
 * The last result before an outage of an IC database can become a baseline twice: when the outage starts, and when it
 * ends, because only then can all of its paths be evaluated again.
 */

import type { LossCause, PathLoss } from "#analysis/doctor/baseline/comparison";
import { isStopped } from "#analysis/doctor/checks/routes/path-lost";
import type { PathGroup } from "#analysis/paths/paths";
import { countPaths, getCauseKey, LOSS_GRADES, listEndZones } from "#analysis/paths/paths";
import { analyzeReachabilityInSteps } from "#analysis/reachability/index";
import { groupByKeys } from "#core/util/group-by";
import type { Steps } from "#core/util/steps";
import { selectAttached } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { omitIgnoredOptions } from "#deployment/state/ignored-options";
import type { HealthSummary, LostPaths } from "../shards/health-summary.ts";
import { PathDivider } from "../shards/path-divider.ts";
import type { Shard, ShardResult } from "../shards/shard.ts";
import type { Undo } from "./kept-baseline.ts";
import { KeptBaseline } from "./kept-baseline.ts";
import type { LossRecords } from "./loss-records.ts";
import { selectRecords } from "./loss-records.ts";
import { mayHaveLostTraffic } from "./possible-losses.ts";
import { identifyZones, renamePaths } from "./zone-renames.ts";

/** After this time, a loss counts as accepted. */
export const LOSS_RETENTION_MS = 24 * 3_600_000;

/**
 * Each baseline costs one comparison after each change of its domains. A further baseline is needed to detect a loss only
 * for paths that started to work after the previous one, and are lost again.
 */
const MAX_BASELINES_PER_SHARD = 8;

interface TrackedLoss extends LostPaths {
  readonly baseline: KeptBaseline;
  /** The last state in which the paths worked. Undefined once it has exceeded `MAX_BASELINES_PER_SHARD`. */
  readonly lastWorking: KeptBaseline | undefined;
  /** The same time as `since`. */
  readonly startedAt: number;
  /** Whether the paths have been closed or removed since that time. */
  readonly wasStopped: boolean;
}

/** All times are in milliseconds, on the clock of `performance.now`. */
export class PathMemory {
  /** The kept baselines, oldest first. The caller must evaluate them. */
  baselines: readonly KeptBaseline[] = [];
  /** The confirmed losses, except for retired paths. */
  lost: readonly LostPaths[] = [];
  /**
   * How often a path got the grade `retired`. No baseline is kept for a path whose source or destination was
   * deleted, because VMs and VIPs are deleted all the time.
   */
  retiredCount = 0;
  /** When `update` has another result although no row changes. */
  dueAt = Number.POSITIVE_INFINITY;
  readonly #timeout: number;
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
  readonly #unreported = new WeakSet<KeptBaseline>();

  /** @param timeout how long a loss must last, so that a change in several transactions is not reported */
  constructor(timeout: number) {
    this.#timeout = timeout;
  }

  /** Lists the baselines that show closed or removed paths, or did so before these paths became unknown. */
  listOutageBaselines(): KeptBaseline[] {
    return this.#tracked.flatMap(({ baseline, wasStopped }) => (wasStopped ? baseline : []));
  }

  /** Returns the losses that have lasted for the timeout, for `restore` in a later process. */
  listRecords(now: number): LossRecords {
    const positions = new Map<KeptBaseline | undefined, number>(this.baselines.map((own, i) => [own, i]));
    const lasting = this.#tracked.filter(({ startedAt }) => now >= startedAt + this.#timeout);
    const losses = rankLosses(lasting).map((loss) => ({
      sources: loss.sources,
      destinations: loss.destinations,
      grade: loss.grade,
      since: loss.since,
      wasStopped: loss.wasStopped,
      hasDrainedEnd: loss.hasDrainedEnd,
      baseline: positions.get(loss.baseline) ?? -1,
      lastWorking: positions.get(loss.lastWorking) ?? null,
    }));
    const used = new Set(losses.flatMap(({ baseline, lastWorking }) => [baseline, lastWorking]));
    return selectRecords({ baselines: this.baselines.map(({ saved }) => saved), losses }, (i) => used.has(i));
  }

  /** Adds the losses of an earlier process. Each is reported only if its baseline still shows it. */
  *restore(records: LossRecords, now: number): Steps<void> {
    // A recorded loss was confirmed, even if the system clock has been set back since then.
    const epoch = Date.now();
    const getStart = (since: string) => now - Math.max(epoch - Date.parse(since), this.#timeout);
    const baselines: KeptBaseline[] = [];
    for (const saved of records.baselines) {
      const { groups } = yield* analyzeReachabilityInSteps(
        omitIgnoredOptions(saved.restore().withOptionalIc()),
      );
      const baseline = new KeptBaseline(saved, groups, [], 0);
      baseline.restrictLocalLosses(records.losses);
      baselines.push(baseline);
    }
    const tracked = records.losses.flatMap((record): TrackedLoss[] => {
      const [baseline, lastWorking] = [baselines[record.baseline], baselines[record.lastWorking ?? -1]];
      const history = { ...record, lastWorking, startedAt: getStart(record.since) };
      return baseline
        ? [{ ...history, baseline, after: null, transits: [], attachments: [], causes: [] }]
        : [];
    });
    const kept = this.#selectBaselines(tracked, now);
    for (const baseline of kept) this.#unreported.add(baseline);
    this.baselines = [...baselines.filter((baseline) => kept.has(baseline)), ...this.baselines];
    this.#tracked = [...tracked.filter(({ baseline }) => kept.has(baseline)), ...this.#tracked];
  }

  /** Gives the zones of the baselines and losses their names in `deployment`. Call it before evaluating them. */
  followRenames(deployment: DeploymentState): void {
    if (this.baselines.length === 0) return;
    const zones = identifyZones(deployment);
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
      .flatMap(({ saved }) => selectAttached(saved.restore().withOptionalIc()).rows ?? []);
  }

  /** Must be called after each evaluation of shards or baselines. */
  *update(shards: readonly Shard[], now: number): Steps<void> {
    yield* this.#addBaselines(shards, now);
    if (this.baselines.some(({ result }) => result !== null && !this.#merged.has(result)))
      yield* this.#mergeLosses(now);
    const kept = this.#selectBaselines(this.#tracked, now);
    this.baselines = this.baselines.filter((baseline) => baseline.result === null || kept.has(baseline));
    this.#tracked = this.#tracked.filter(({ baseline }) => baseline.result === null || kept.has(baseline));
    if (!shards.some(({ hasChange, result }) => hasChange && result?.saved)) this.#settled = this.#tracked;
    const open = this.#tracked.filter((loss) => isOpen(loss, now));
    // A pending change of the rows may have ended the loss.
    const confirmed = open.filter(
      ({ baseline, startedAt }) => baseline.currentAt >= startedAt + this.#timeout,
    );
    if (confirmed.length !== this.lost.length || confirmed.some((loss, i) => loss !== this.lost[i]))
      this.lost = confirmed;
    this.dueAt = open
      .flatMap(({ startedAt }) => [startedAt + this.#timeout, startedAt + LOSS_RETENTION_MS])
      .reduce((due, time) => (time > now ? Math.min(due, time) : due), Number.POSITIVE_INFINITY);
  }

  *#addBaselines(shards: readonly Shard[], now: number): Steps<void> {
    const earlier = this.#results;
    this.#results = new Map(shards.flatMap(({ result, duration }) => (result ? [[result, duration]] : [])));
    const added = [...this.#results.keys()].filter((result) => !earlier.has(result));
    const current = added.flatMap(({ health }) => listGroups(health));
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
      const groups = listGroups(result.health);
      // Without IC-SB, the peers are missing, and a comparison of their paths would show nothing.
      const isComparable = (group: PathGroup) =>
        !isHeld || listEndZones(group).every((zone) => zones.has(zone));
      if (!mayHaveLostTraffic(groups.filter(isComparable), current)) continue;
      const baseline = new KeptBaseline(result.saved, groups, earlierUndos ?? getUndos(), duration);
      this.baselines = earlierUndos ? [baseline, ...this.baselines] : [...this.baselines, baseline];
    }
    // A change can take several transactions, for example until another zone has learned a route.
    for (const baseline of this.baselines)
      if (now < baseline.endedAt + this.#timeout) baseline.addNextPaths(current);
  }

  /** Gives each path its worst grade among the baselines. The losses are then sorted by grade. */
  *#mergeLosses(now: number): Steps<void> {
    const all = this.baselines
      .flatMap((baseline) => baseline.result?.losses.map((loss) => ({ ...loss, baseline })) ?? [])
      .sort((left, right) => LOSS_GRADES.indexOf(left.grade) - LOSS_GRADES.indexOf(right.grade));
    const earlier = new PathDivider(this.#tracked);
    const getIndex = ({ baseline }: (typeof all)[number]) => this.baselines.indexOf(baseline);
    const newest = new PathDivider(all.toSorted((left, right) => getIndex(right) - getIndex(left)));
    const assigned = new PathDivider<PathLoss>([]);
    const fresh = { since: new Date().toISOString(), startedAt: now, wasStopped: false };
    const tracked: TrackedLoss[] = [];
    for (const loss of all) {
      yield;
      for (const { match, ...paths } of assigned.subtract(loss).flatMap((part) => earlier.divide(part))) {
        if (loss.grade === "retired" && match?.grade !== "retired") this.retiredCount += countPaths(paths);
        const continued = match && continuesLoss(match, loss) ? match : undefined;
        const { since, startedAt, wasStopped } = continued ?? fresh;
        const history = { since, startedAt, wasStopped: wasStopped || isStopped(loss) };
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

  /**
   * Selects the baselines that show open losses, up to `MAX_BASELINES_PER_SHARD` for each shard.
   * Baselines with more severe losses are preferred, and then those with more recent losses. Those that only supply
   * old values come last.
   */
  #selectBaselines(losses: readonly TrackedLoss[], now: number): Set<KeptBaseline> {
    // The paths of a drained zone must return when it is undrained.
    const ranked = rankLosses(losses.filter((loss) => isOpen(loss, now) || loss.hasDrainedEnd));
    const needed = new Set(ranked.map(({ baseline }) => baseline));
    for (const { lastWorking } of ranked) if (lastWorking) needed.add(lastWorking);
    const byShard = groupByKeys(needed, ({ seeds }) => [seeds?.switches?.[0]]);
    return new Set([...byShard.values()].flatMap((own) => own.slice(0, MAX_BASELINES_PER_SHARD)));
  }
}

function isOpen({ grade, startedAt }: TrackedLoss, now: number): boolean {
  return grade !== "retired" && now < startedAt + LOSS_RETENTION_MS;
}

/** Sorts losses by grade, and then puts the more recent ones first. */
function rankLosses(losses: readonly TrackedLoss[]): TrackedLoss[] {
  return losses.toSorted(
    (left, right) =>
      LOSS_GRADES.indexOf(left.grade) - LOSS_GRADES.indexOf(right.grade) || right.startedAt - left.startedAt,
  );
}

/**
 * Checks whether a loss continues an earlier loss instead of starting a new one. An outage continues while
 * its paths are unknown, and while they change between closed and removed.
 */
function continuesLoss(earlier: TrackedLoss, { grade }: PathLoss): boolean {
  return grade === earlier.grade || (earlier.wasStopped && (grade === "unknown" || isStopped({ grade })));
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

function listGroups({ paths }: HealthSummary): PathGroup[] {
  return paths.flatMap(({ groups }) => groups);
}
