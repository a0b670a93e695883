/** Remembers the paths that have worked, so that the monitor detects their loss without a baseline. */

import { joinKey } from "#core/model/index";
import type { Steps } from "#core/util/steps";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { StoppedPaths } from "../reachability/baseline.ts";
import type { UsedAttachment } from "../reachability/lost-paths.ts";
import { assessLoss, listUsedAttachments } from "../reachability/lost-paths.ts";
import type { PathGroup, PathVerdict } from "../reachability/paths.ts";
import { listEndZones } from "../reachability/paths.ts";
import { NO_PATH_CAUSE } from "../reachability/reachability.ts";
import { createPathDivider } from "./path-divider.ts";

/** After this time, a loss counts as accepted. */
const RETENTION_MS = 24 * 3_600_000;

/** Paths that the monitor has seen working, and that are lost now. */
export interface LostPaths extends StoppedPaths {
  /** The current verdict; null if the paths have disappeared. */
  readonly verdict: PathVerdict | null;
  /** When the monitor first saw the loss, in ISO 8601 format. */
  readonly since: string;
}

/** Paths that deliver less than they did, or that cannot be evaluated. */
interface MissingPaths extends Omit<StoppedPaths, "causes"> {
  /** The result of `rateDelivery` while the paths worked. */
  readonly delivery: number;
  /** The start of the loss. Before that, the time at which the paths became unknown. */
  readonly changedAt: number;
  /** null while the paths are not known to be lost. */
  readonly since: string | null;
  readonly isConfirmed: boolean;
}

/** The part of a `HealthSummary` that `PathMemory` reads. */
interface PathResults {
  readonly zones: readonly { readonly zone: string; readonly state: string }[];
  readonly paths: readonly { readonly transit: string; readonly groups: readonly PathGroup[] }[];
}

/** The last results for a transit datapath. The groups are shared with the `HealthSummary`, so they need no memory. */
interface SeenPaths {
  readonly groups: readonly PathGroup[];
  /** By zone and transit port. */
  readonly attachments: ReadonlyMap<string, UsedAttachment>;
}

/** Returns 2 if all traffic of the paths is delivered, 1 if some is, and otherwise 0. */
export function rateDelivery({ verdict, crossings }: PathGroup): number {
  if (verdict === "reachable" || verdict === "peer") return 2;
  return verdict === "partly-broken" || crossings.length > 0 ? 1 : 0;
}

/**
 * Compares the merged results of all shards, because a path can move to another shard when its routing domain is split.
 * All times are in milliseconds, on the clock of `performance.now`.
 */
export class PathMemory {
  /** The confirmed losses, oldest first. */
  lost: readonly LostPaths[] = [];
  /** When `update` has another result although the health is the same. */
  dueAt = Number.POSITIVE_INFINITY;
  readonly #timeout: number;
  #health: PathResults | null = null;
  #seen = new Map<string, SeenPaths>();
  #missing: readonly MissingPaths[] = [];

  /** @param timeout how long a loss must last, so that a removal in several transactions is not reported */
  constructor(timeout: number) {
    this.#timeout = timeout;
  }

  /**
   * Must be called with each new result, while `deployment` has the rows from which it was computed.
   *
   * @param currentAt the time up to which the results of all domains include all changes
   */
  *update(deployment: DeploymentState, health: PathResults, now: number, currentAt: number): Steps<void> {
    const isWaiting = this.#missing.some(({ since, isConfirmed }) => since !== null && !isConfirmed);
    if (health === this.#health && now < this.dueAt && !isWaiting) return;
    this.#health = health;
    const replaced = this.#replaceSeen(deployment, health);
    if (replaced.length === 0 && this.#missing.length === 0) return;
    const divide = createPathDivider(health.paths.flatMap(({ groups }) => groups));
    const divideByMissing = createPathDivider(this.#missing);
    const candidates = this.#missing.filter(({ changedAt }) => now < changedAt + RETENTION_MS);
    for (const { groups, attachments } of replaced)
      for (const group of groups.filter((one) => rateDelivery(one) > 0)) {
        yield;
        if (divide(group).every(({ match }) => delivers(match, rateDelivery(group)))) continue;
        // A path that stops in two steps is remembered once.
        for (const { match, ...paths } of divideByMissing(group))
          if (match === undefined) candidates.push({ ...toMissing(group, attachments, now), ...paths });
      }
    const unchecked = new Set(health.zones.flatMap(({ zone, state }) => (state === "unknown" ? zone : [])));
    const [missing, lost]: [MissingPaths[], LostPaths[]] = [[], []];
    for (const candidate of candidates)
      for (const { match, ...paths } of divide(candidate)) {
        yield;
        if (delivers(match, candidate.delivery)) continue;
        const part = { ...candidate, ...paths };
        const loss = assessLoss(deployment, part);
        const isUnknown = match
          ? match.verdict === "unknown"
          : listEndZones(part).some((zone) => unchecked.has(zone));
        for (const set of isUnknown ? [...loss.lost, ...loss.unknown] : loss.unknown)
          missing.push({ ...part, ...set, since: part.isConfirmed ? part.since : null });
        for (const set of isUnknown ? [] : loss.lost) {
          const next = { ...part, ...set, ...this.#advance(part, now, currentAt) };
          missing.push(next);
          const causes = match?.causes ?? [NO_PATH_CAUSE];
          if (next.isConfirmed) lost.push({ ...next, verdict: match?.verdict ?? null, causes });
        }
      }
    this.#missing = missing;
    this.lost = lost.sort((a, b) => a.since.localeCompare(b.since));
    this.dueAt = missing
      .flatMap(({ changedAt }) => [changedAt + this.#timeout, changedAt + RETENTION_MS])
      .reduce((due, time) => (time > now ? Math.min(due, time) : due), Number.POSITIVE_INFINITY);
  }

  /** Starts or confirms a loss. Until all shards have caught up, the paths may only have moved to another one. */
  #advance({ since, changedAt, isConfirmed }: MissingPaths, now: number, currentAt: number) {
    if (since === null) return { since: new Date().toISOString(), changedAt: now, isConfirmed: false };
    const hasLasted = now >= changedAt + this.#timeout && currentAt >= changedAt;
    return { since, changedAt, isConfirmed: isConfirmed || hasLasted };
  }

  /** Stores the current results, and returns those that they replace. */
  #replaceSeen(deployment: DeploymentState, { paths }: PathResults): SeenPaths[] {
    const earlier = this.#seen;
    this.#seen = new Map();
    for (const { transit, groups } of paths) {
      const known = earlier.get(transit);
      this.#seen.set(transit, known?.groups === groups ? known : toSeen(deployment, groups));
    }
    return [...earlier].flatMap(([transit, seen]) => (this.#seen.get(transit) === seen ? [] : seen));
  }
}

function delivers(group: PathGroup | undefined, delivery: number): boolean {
  return group !== undefined && group.verdict !== "unknown" && rateDelivery(group) >= delivery;
}

function toSeen(deployment: DeploymentState, groups: readonly PathGroup[]): SeenPaths {
  const used = listUsedAttachments(
    deployment,
    groups.flatMap(({ crossings }) => crossings),
  );
  return {
    groups,
    attachments: new Map(used.map((one) => [joinKey(one.zone, one.ports[0]?.name ?? ""), one])),
  };
}

function toMissing(group: PathGroup, known: SeenPaths["attachments"], now: number): MissingPaths {
  const { sources, destinations, transits, crossings } = group;
  const ends = crossings.flatMap(({ from, to }) => [from, to]);
  const attachments = [...new Set(ends.flatMap(({ zone, port }) => known.get(joinKey(zone, port)) ?? []))];
  const delivery = rateDelivery(group);
  return {
    sources,
    destinations,
    transits,
    attachments,
    delivery,
    changedAt: now,
    since: null,
    isConfirmed: false,
  };
}
