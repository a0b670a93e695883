/** Keeps the health of a changing deployment up to date by evaluating only the routing domains that have changed. */

import { isDeepStrictEqual } from "node:util";
import type { Change } from "ovsdb-client-ts";
import { memoizeByIdentity } from "#core/model/index";
import type { Steps } from "#core/util/steps";
import { exceedsSharedLimit } from "#deployment/scope/select-domains";
import type { DatabaseId } from "#deployment/state/database-id";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLivenessKey, SEQUENCE_COLUMNS } from "#deployment/state/liveness-columns";
import type { Mute } from "../doctor/index.ts";
import { applyTunnelMutes, DOCTOR_CHECKS, omitExpiredMutes } from "../doctor/index.ts";
import { LossHealth } from "./losses/loss-health.ts";
import { PathMemory } from "./losses/path-memory.ts";
import type { EvaluationUnit } from "./shards/evaluation-unit.ts";
import type { HealthSummary } from "./shards/health-summary.ts";
import { isValidForMutes, mergeHealth, mergeWithOutdated, omitFaults } from "./shards/health-summary.ts";
import { isRemoteReferenceChange } from "./shards/hypervisors.ts";
import type { DomainSeeds } from "./shards/shard.ts";
import { listSeeds, Shard } from "./shards/shard.ts";
import type { SharedInputs } from "./shards/shared-inputs.ts";
import { describeSharedInputs, SERVER_CHECKS } from "./shards/shared-inputs.ts";

/** A deployment with fewer transit switches and routers of any kind is evaluated as a whole. */
const MIN_SEEDS_TO_SHARD = 48;
/** Larger shards spread the fixed cost of the checks over more domains, but make a single change more expensive. */
const MAX_SEEDS_PER_SHARD = { switches: 4, routers: 16 } as const;
/** A change that affects more shards is not specific to a tenant, and gives them no priority. */
const MAX_URGENT_SHARDS = 4;
/** After this time, `evaluate` starts no further shard, so that the caller can publish the results. */
const MAX_ROUND_MS = 100;
/** Like `MAX_ROUND_MS`, until the first analysis is complete. Each round merges the results of all shards again. */
const MAX_STARTING_ROUND_MS = 1000;

/** The pause between two evaluations of a shard, as a multiple of their CPU time. */
const PAUSE_FACTOR = 2;
/**
 * Like `PAUSE_FACTOR`, for the checks that set `needsAllDomains`. These checks are expensive, and a change in
 * one domain rarely affects their result.
 */
const COUNTING_PAUSE_FACTORS = { likelyChanged: 20, otherwise: 200 } as const;

const COUNTING_CHECKS = DOCTOR_CHECKS.filter(({ needsAllDomains }) => needsAllDomains === true);

/**
 * Divides a deployment into shards, and decides which of them to evaluate next. It has no connections and no timers.
 * All times are in milliseconds, on the clock of `performance.now`.
 */
export class IncrementalHealth {
  /** How often the analyses have run on a shard. */
  evaluations = 0;
  /** See `MonitorReport.isStarting`. */
  isStarting = true;
  /** When all changes that were pending in the first analysis are overdue; null until that analysis is complete. */
  #startDeadline: number | null = null;
  readonly #timeout: number;
  readonly #minSeedsToShard: number;
  #shards: Shard[] = [];
  /** Runs the checks that set `needsAllDomains`, which the other shards skip. Null unless the deployment is sharded. */
  #remainder: Shard | null = null;
  #inputs: SharedInputs | null = null;
  #needsAssignment = true;
  /**
   * The shard that evaluates a changed hypervisor on behalf of all shards that do not use that hypervisor.
   * Every shard has the same findings about the hypervisor itself. The other shards are therefore evaluated
   * again only if this shard's findings change.
   */
  #representative: Shard | null = null;
  #merged: HealthSummary | null = null;
  /** Runs `SERVER_CHECKS`. It has no routing domains, so its cost does not grow with the deployment. */
  readonly #servers: Shard;
  readonly #memory: PathMemory;
  readonly #losses = new LossHealth();
  /** The merged results with the lost paths; null while no path is lost. */
  #withLosses: HealthSummary | null = null;
  /** The state of the last call of `evaluate`. */
  #state: DeploymentState | null = null;

  /** @param timeout how long a change may be pending */
  constructor(timeout: number, minSeedsToShard = MIN_SEEDS_TO_SHARD) {
    this.#timeout = timeout;
    this.#servers = new Shard({ switches: [], routers: [] }, timeout, SERVER_CHECKS);
    this.#memory = new PathMemory(timeout);
    this.#minSeedsToShard = minSeedsToShard;
  }

  /** The latest results. Those that were computed while other databases could be read are `unknown`. */
  get health(): HealthSummary {
    return this.#withLosses ?? this.#mergeShards();
  }

  #mergeShards(): HealthSummary {
    if (this.#merged !== null) return this.#merged;
    const results = this.#listShards().flatMap(({ result }) => result ?? []);
    // Evaluating all shards can take longer than an alert waits, so a short restart would otherwise page.
    const listEnded = ({ failures }: SharedInputs) =>
      failures.filter((id) => !this.#inputs?.failures.includes(id));
    const select = (isCurrent: boolean) =>
      results.flatMap(({ health, inputs }) =>
        (inputs.readable === this.#inputs?.readable) === isCurrent
          ? omitFaults(health, listEnded(inputs))
          : [],
      );
    const beforeOutage = this.#shards.flatMap(({ result, resultWithIc }) =>
      resultWithIc === null || resultWithIc === result ? [] : resultWithIc.health,
    );
    this.#merged = mergeWithOutdated(select(true), [...beforeOutage, ...select(false)]);
    return this.#merged;
  }

  /** The losses, for a caller that stores them and reads their rows. It must not be used during `evaluate`. */
  get memory(): Pick<PathMemory, "snapshot" | "restore" | "followRenames" | "takeNeededRows"> {
    return this.#memory;
  }

  /** See `MonitorReport.lossOutcomes`. */
  get lossOutcomes(): PathMemory["outcomes"] {
    return this.#memory.outcomes;
  }

  /** How often a path was retired. */
  get retiredPaths(): number {
    return this.#memory.retiredCount;
  }

  /** Whether every routing domain and every known outage has a result for the databases that can be read now. */
  get isComplete(): boolean {
    const isKnown = ({ result }: EvaluationUnit) => result?.inputs.readable === this.#inputs?.readable;
    const units = [...this.#listShards(), ...this.#memory.listOutageBaselines()];
    return this.#inputs !== null && units.every(isKnown);
  }

  /** The time up to which the results of all domains include all changes. */
  get currentAt(): number {
    const shards = this.#listShards().filter((shard) => !this.#isCounting(shard));
    return findEarliest(shards.map(({ currentAt }) => currentAt));
  }

  /** When `evaluate` has work to do if nothing else changes. */
  get dueAt(): number {
    return this.#needsAssignment
      ? 0
      : findEarliest([this.#memory.dueAt, ...this.#listUnits().map((unit) => this.#getDueTime(unit))]);
  }

  /** When a result can change although no row does, because a pending finding or loss is confirmed. */
  get expiresAt(): number {
    return findEarliest([this.#memory.dueAt, ...this.#listShards().map((shard) => shard.expiresAt)]);
  }

  /** Sums the CPU time of the domains that were evaluated after `time`. Only the last evaluation of each counts. */
  sumCpuTimeSince(time: number): number {
    const units = this.#listUnits().filter((unit) => unit.finishedAt >= time && !this.#isCounting(unit));
    return units.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
  }

  /** Invalidates the results that a change can affect. */
  markChanged(database: DatabaseId, change: Change): void {
    // The faults that the records show are a shared input, so a record that is only renewed changes nothing.
    if (isLivenessChange(change) || change.table === "Chassis_Private") return;
    if (this.#state !== null && isRemoteReferenceChange(this.#state, database, change)) return;
    this.#needsAssignment = true;
    this.#remainder?.markChanged(database, change);
    for (const baseline of this.#memory.baselines)
      if (!baseline.isOtherHypervisor(database, change)) baseline.markChanged(database, change);
    const affected = this.#shards.filter((shard) => !shard.isOtherHypervisor(database, change));
    if (affected.length < this.#shards.length) {
      this.#representative ??= this.#shards[0] ?? null;
      this.#representative?.markSharedChange();
    }
    const owners = affected.filter((shard) => shard.markChanged(database, change) === "key");
    if (owners.length <= MAX_URGENT_SHARDS) for (const shard of owners) shard.isUrgent = true;
  }

  /**
   * Evaluates some of the shards that are due. Call it after any change, and again at `dueAt`. Until the last step, the
   * caller must not change the rows, and must not use any other member.
   *
   * @param maxDuration postpones the shards whose last evaluation took longer, and limits a starting round
   */
  *evaluate(
    state: DeploymentState,
    mutes: readonly Mute[],
    maxDuration = Number.POSITIVE_INFINITY,
  ): Steps<void> {
    const now = performance.now();
    this.#state = state;
    const deployment = applyTunnelMutes(state, mutes);
    const inputs = describeSharedInputs(deployment.withOptionalIc(), omitExpiredMutes(mutes, new Date()));
    this.#setInputs(inputs);
    this.#memory.followRenames(deployment);
    if (this.#needsAssignment) this.#assign(deployment);
    const wasComplete = this.isComplete;
    const due = this.#listUnits().filter(
      (unit) => this.#getDueTime(unit) <= now && unit.duration <= maxDuration,
    );
    // The oldest result is next in any case, so that a stream of urgent changes does not starve the others.
    const [oldest, ...others] = due.sort((left, right) => left.finishedAt - right.finishedAt || 0);
    others.sort((left, right) => Number(right.isUrgent) - Number(left.isUrgent));
    const extended = this.#startDeadline === null ? Math.min(MAX_STARTING_ROUND_MS, maxDuration) : 0;
    const endsAt = now + Math.max(MAX_ROUND_MS, extended);
    for (const [i, unit] of (oldest === undefined ? [] : [oldest, ...others]).entries()) {
      if (i > 1 && performance.now() > endsAt) break;
      if (unit instanceof Shard) yield* this.#evaluateShard(unit, deployment, inputs, now);
      else yield* unit.evaluate(deployment, inputs, now);
    }
    this.#needsAssignment ||= !wasComplete && this.isComplete;
    if (this.#needsAssignment) this.#assign(deployment);
    for (const unit of this.#listUnits()) if (!this.#isOutdated(unit)) unit.currentAt = now;
    const merged = this.#mergeShards();
    yield* this.#memory.update(
      this.#listShards(),
      deployment.withOptionalIc(),
      this.isComplete ? merged : null,
      now,
    );
    const current = this.isComplete ? merged : null;
    const losses = yield* this.#losses.summarize(
      deployment.withOptionalIc(),
      this.#memory.lost,
      current,
      inputs,
    );
    this.#memory.finishUpdate(losses, now);
    this.#withLosses = losses && addLosses(merged)(losses);
    if (this.isStarting && this.isComplete) {
      this.#startDeadline ??= now + this.#timeout;
      const deadline = this.#startDeadline;
      this.isStarting =
        this.#listShards().some(({ expiresAt }) => expiresAt <= deadline) ||
        this.#memory.awaitsConfirmation(deadline, now, deployment);
    }
  }

  /** Invalidates the results that depend on a changed input. Another `key` makes all results outdated. */
  #setInputs(inputs: SharedInputs): void {
    const earlier = this.#inputs;
    this.#inputs = inputs;
    if (inputs.key !== earlier?.key) {
      this.#needsAssignment = true;
      this.#merged = null;
    }
    if (inputs.servers !== earlier?.servers) {
      this.#servers.markSharedChange();
      this.#servers.isUrgent = true;
    }
    if (isDeepStrictEqual(inputs.mutes, earlier?.mutes)) return;
    for (const shard of this.#listShards())
      if (shard.result !== null && !isValidForMutes(shard.result.health, inputs.mutes))
        shard.markSharedChange();
  }

  *#evaluateShard(shard: Shard, deployment: DeploymentState, inputs: SharedInputs, now: number): Steps<void> {
    const { seeds, members, result } = shard;
    if (!(yield* shard.evaluate(deployment, inputs, now))) return;
    if (deployment.hasIc) shard.resultWithIc = shard.result;
    this.evaluations++;
    this.#merged = null;
    // `#assign` visits all domains, so request it only if the shard's members have changed. After the first
    // evaluation of a shard of switches, only additional switches count, because routers are assigned last.
    this.#needsAssignment ||=
      result === null && seeds?.routers.length === 0
        ? shard.members.switches.length > seeds.switches.length
        : !isDeepStrictEqual(shard.members, members);
    if (shard !== this.#representative) return;
    if (isDeepStrictEqual(shard.result?.health.findings, result?.health.findings))
      this.#representative = null;
    else this.#invalidateRepresented();
  }

  #invalidateRepresented(): void {
    for (const shard of this.#shards) if (shard !== this.#representative) shard.markSharedChange();
    this.#representative = null;
  }

  #listShards(): Shard[] {
    return [this.#servers, ...this.#shards, ...(this.#remainder === null ? [] : [this.#remainder])];
  }

  #listUnits(): EvaluationUnit[] {
    return [...this.#listShards(), ...this.#memory.baselines];
  }

  #isCounting(unit: EvaluationUnit): boolean {
    return unit === this.#remainder;
  }

  #isOutdated({ hasChange, result }: EvaluationUnit): boolean {
    return hasChange || result?.inputs.key !== this.#inputs?.key;
  }

  #getDueTime(unit: EvaluationUnit): number {
    const { expiresAt, finishedAt, cpuTime } = unit;
    const outdatedAt = this.#isOutdated(unit) ? 0 : expiresAt;
    return Math.max(outdatedAt, finishedAt + cpuTime * this.#getPauseFactor(unit));
  }

  #getPauseFactor(unit: EvaluationUnit): number {
    const { result, hasSharedChange, expiresAt } = unit;
    if (!this.#isCounting(unit) || result?.inputs.key !== this.#inputs?.key) return PAUSE_FACTOR;
    const hasError = this.#remainder?.result?.health.findings.some(({ severity }) => severity === "error");
    const isLikelyChanged = hasSharedChange || hasError || Number.isFinite(expiresAt);
    return COUNTING_PAUSE_FACTORS[isLikelyChanged ? "likelyChanged" : "otherwise"];
  }

  /** Ensures that each routing domain belongs to a shard. */
  #assign(deployment: DeploymentState): void {
    this.#needsAssignment = false;
    const seeds = listSeeds(deployment);
    if (!this.#shouldShard(deployment, seeds)) {
      if (this.#shards[0]?.seeds === null) return;
      this.#shards = [new Shard(null, this.#timeout)];
      this.#remainder = null;
      this.#merged = null;
      return;
    }
    if (this.#remainder === null) {
      this.#remainder = new Shard(null, this.#timeout, COUNTING_CHECKS);
      this.#merged = null;
    }
    const { switches, routers } = this.#pruneSeeds(deployment, seeds);
    if (this.#representative && !this.#shards.includes(this.#representative)) this.#invalidateRepresented();
    this.#addSeeds("switches", switches);
    // Most routers belong to the domain of a transit switch, which only an evaluation reveals.
    const hasAllMembers = this.#shards.every(
      ({ result }) => result?.inputs.readable === this.#inputs?.readable,
    );
    if (hasAllMembers) this.#addSeeds("routers", routers);
  }

  #shouldShard(deployment: DeploymentState, seeds: DomainSeeds): boolean {
    const isSharded = this.#remainder !== null;
    if (this.#shards.some((shard) => shard.awaitsIc(deployment))) return isSharded;
    // Replacing the shards discards the results, so a deployment that shrinks stays sharded.
    const isLarge = countSeeds(seeds) >= (isSharded ? 1 : this.#minSeedsToShard);
    return isLarge && !exceedsSharedLimit(deployment.withOptionalIc());
  }

  /**
   * Removes from each shard the seeds (see `DomainSeeds`) that no longer exist, or that are in the domains of
   * an earlier shard. Returns the seeds that belong to no shard.
   */
  #pruneSeeds(deployment: DeploymentState, all: DomainSeeds): Record<keyof DomainSeeds, ReadonlySet<string>> {
    const free = { switches: new Set(all.switches), routers: new Set(all.routers) };
    const take = ({ switches, routers }: DomainSeeds): DomainSeeds => ({
      switches: switches.filter((seed) => free.switches.delete(seed)),
      routers: routers.filter((seed) => free.routers.delete(seed)),
    });
    this.#shards = this.#shards.filter((shard) => {
      if (shard.seeds === null) return false;
      const existing = take(shard.seeds);
      const kept = shard.awaitsIc(deployment) ? shard.seeds : existing;
      if (countSeeds(kept) < countSeeds(shard.seeds)) {
        shard.seeds = kept;
        shard.invalidate();
        this.#merged = null;
      }
      if (countSeeds(kept) > 0) take(shard.members);
      return countSeeds(kept) > 0;
    });
    return free;
  }

  #addSeeds(kind: keyof DomainSeeds, added: ReadonlySet<string>): void {
    const hasRoom = ({ seeds }: Shard) =>
      seeds !== null && seeds[kind].length > 0 && seeds[kind].length < MAX_SEEDS_PER_SHARD[kind];
    for (const seed of added) {
      const shard = this.#shards.findLast(hasRoom);
      const seeds = shard?.seeds ?? { switches: [], routers: [] };
      const extended = { ...seeds, [kind]: [...seeds[kind], seed] };
      if (shard === undefined) this.#shards.push(new Shard(extended, this.#timeout));
      else {
        shard.seeds = extended;
        shard.invalidate();
      }
    }
  }
}

/** Memoized, because a loss can last indefinitely, and a round without a change must not visit every tenant. */
const addLosses = memoizeByIdentity((merged: HealthSummary) =>
  memoizeByIdentity((losses: HealthSummary) => mergeHealth([merged, losses])),
);

function findEarliest(times: readonly number[]): number {
  return times.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY);
}

function countSeeds({ switches, routers }: DomainSeeds): number {
  return switches.length + routers.length;
}

/**
 * Checks whether a change of a global row only shows whether a process works. Such a change would invalidate every
 * shard, but the liveness that results from it is already a shared input.
 */
function isLivenessChange({ table, old, new: row, changed }: Change): boolean {
  const listOtherIds = (ids: unknown) =>
    JSON.stringify(
      ids instanceof Map &&
        [...ids].filter(([key]) => !isLivenessKey(table, "external_ids", String(key))).sort(),
    );
  return [...changed].every((column) =>
    table === "NB_Global" && column === "external_ids"
      ? listOtherIds(old?.[column]) === listOtherIds(row?.[column])
      : SEQUENCE_COLUMNS.has(column),
  );
}
