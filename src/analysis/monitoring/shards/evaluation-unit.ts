/** Repeats an analysis of some routing domains whenever the rows on which it depends have changed. */

import type { AnyRow, Change } from "ovsdb-client-ts";
import { memoizeByIdentity } from "#core/model/index";
import type { Steps } from "#core/util/steps";
import { keepDownGateways } from "#deployment/gateways/bypassed-gateways";
import { RowCollector } from "#deployment/scope/row-collector";
import { isDomainTable } from "#deployment/scope/scoped-database";
import { buildScopedState } from "#deployment/scope/select-domains";
import type { DatabaseId } from "#deployment/state/database-id";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import { DeploymentState } from "#deployment/state/deployment-state";
import { ReadSet } from "#deployment/state/read-set";
import { isUnusedHypervisorChange, listUsedChassis } from "./hypervisors.ts";
import type { SharedInputs } from "./shared-inputs.ts";

/** Rows, which are immutable and therefore compared by identity, and texts that stand for a part of some rows. */
export type Dependencies = Set<AnyRow | string>;

/** The arguments of one analysis. */
export interface EvaluationInput {
  /** The selected domains. */
  readonly deployment: DeploymentState;
  readonly unscoped: DeploymentState;
  readonly inputs: SharedInputs;
  /** The time of the state. */
  readonly now: number;
}

/** All times are in milliseconds, on the clock of `performance.now`. */
export abstract class EvaluationUnit<Result extends object = object> {
  /** The domains to evaluate; null for the whole deployment. */
  abstract seeds: DomainSelector | null;
  result: (Result & { readonly inputs: SharedInputs }) | null = null;
  /** Whether a change may have made the result outdated. */
  hasChange = true;
  /** The time of the last state for which the result was current. */
  currentAt = Number.NEGATIVE_INFINITY;
  /** Whether a row has changed that belongs to no domain. */
  hasSharedChange = false;
  /** Whether a row has changed that concerns few other shards. */
  isUrgent = false;
  /** When the result can change although no row does. */
  expiresAt = Number.POSITIVE_INFINITY;
  finishedAt = Number.NEGATIVE_INFINITY;
  /** How long the last evaluation took. */
  duration = 0;
  /** The part of `duration` in which the process was running, and not suspended or waiting for a CPU. */
  cpuTime = 0;
  #dependencies: Dependencies = new Set();
  #usedChassis: ReadonlySet<unknown> = new Set();
  /** The analyses use copies of the domains' rows, so only the search reads the tables of these rows. */
  #searchReads = new ReadSet();
  #analysisReads = new ReadSet();

  protected abstract analyze(input: EvaluationInput): Steps<Result>;

  /** Lists the inputs of `analyze` among the rows that a search has selected. By default, these are all rows. */
  protected listDependencies(_collector: RowCollector, rows: readonly AnyRow[]): Dependencies {
    return new Set(rows);
  }

  /** Requests an evaluation. */
  invalidate(): void {
    this.hasChange = true;
  }

  /** Requests an evaluation that runs even if the rows of the domains are the same. */
  markSharedChange(): void {
    this.invalidate();
    this.hasSharedChange = true;
  }

  /** Checks whether a change concerns only a hypervisor that the domains do not use. */
  isOtherHypervisor(database: DatabaseId, change: Change): boolean {
    return this.seeds !== null && isUnusedHypervisorChange(this.#usedChassis, database, change);
  }

  /** Requests an evaluation if a change can affect the result. Returns the result of `ReadSet.match`. */
  markChanged(database: DatabaseId, change: Change): ReturnType<ReadSet["match"]> {
    const isShared = !isDomainTable(database.database, change.table);
    const reads = isShared ? this.#analysisReads : this.#searchReads;
    const match =
      this.seeds === null ? "scan" : reads.match(database, change.table, [change.old, change.new]);
    if (match === null) return null;
    if (isShared) this.markSharedChange();
    else this.invalidate();
    return match;
  }

  /**
   * Brings the result up to date. Returns false if the analyses did not run, because their inputs are the same.
   *
   * @param now the time of the state
   */
  *evaluate(unscoped: DeploymentState, inputs: SharedInputs, now: number): Steps<boolean> {
    const startedAt = performance.now();
    const usageAtStart = process.cpuUsage();
    const isValid = this.result?.inputs.key === inputs.key && !this.hasSharedChange && now < this.expiresAt;
    const deployment = this.seeds === null ? unscoped : this.#select(unscoped, this.seeds, isValid);
    this.hasChange = false;
    this.hasSharedChange = false;
    this.isUrgent = false;
    if (deployment === null) return false;
    this.result = { ...(yield* this.analyze({ deployment, unscoped, inputs, now })), inputs };
    this.finishedAt = performance.now();
    this.duration = this.finishedAt - startedAt;
    const { user, system } = process.cpuUsage(usageAtStart);
    // The usage includes the threads of the garbage collector, so it can exceed the duration.
    this.cpuTime = Math.min(this.duration, (user + system) / 1000);
    return true;
  }

  /**
   * Builds the state that contains the routing domains of `seeds`. Returns null if the previous result can be
   * kept, because `isValid` is set and the domains have the same dependencies as before.
   */
  #select(unscoped: DeploymentState, seeds: DomainSelector, isValid: boolean): DeploymentState | null {
    this.#searchReads = new ReadSet();
    const collector = RowCollector.searchTracked(unscoped, seeds, this.#searchReads);
    const rows = [...new Set(collector.listDatabases().flatMap(({ source }) => source.listSelected()))];
    const [earlier, current] = [this.#dependencies, this.listDependencies(collector, rows)];
    if (isValid && current.size === earlier.size && [...current].every((own) => earlier.has(own)))
      return null;
    this.#dependencies = current;
    this.#usedChassis = listUsedChassis(unscoped, rows);
    this.#analysisReads = this.#searchReads;
    return buildScopedState(withDownGateways(unscoped), seeds, collector, { keepsOrder: false });
  }
}

/** Returns the state from which all units select their domains. */
const withDownGateways = memoizeByIdentity(
  (unscoped: DeploymentState) =>
    new DeploymentState(keepDownGateways(unscoped.withOptionalIc()), unscoped.rows),
);
