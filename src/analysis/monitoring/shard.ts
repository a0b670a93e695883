/** A few routing domains that are evaluated together, with their last result and the rows on which it depends. */
import type { AnyRow, Change } from "ovsdb-client-ts";
import type { Steps } from "#core/util/steps";
import { RowCollector } from "#deployment/scope/row-collector";
import { isDomainTable } from "#deployment/scope/scoped-database";
import { buildScopedState } from "#deployment/scope/select-domains";
import type { DatabaseId } from "#deployment/state/database-id";
import { DeploymentState } from "#deployment/state/deployment-state";
import { ReadSet } from "../../deployment/state/read-set.ts";
import type { DoctorCheck } from "../doctor/index.ts";
import { DOCTOR_CHECKS, ProblemTracker } from "../doctor/index.ts";
import type { HealthSummary } from "./health-summary.ts";
import { summarizeHealth } from "./health-summary.ts";
import { isUnusedHypervisorChange, listUsedChassis } from "./hypervisors.ts";
import type { SharedInputs } from "./shared-inputs.ts";

/** The starting points of the search for routing domains, as in a `DomainSelector`. */
export type DomainSeeds = Record<"switches" | "routers", readonly string[]>;

/** Lists all transit switches, transit routers and logical routers of a state, including the remains of deleted ones. */
export function listSeeds({ ic: { icNb, icSb }, loadedZones }: DeploymentState): DomainSeeds {
  const views = [...loadedZones.values()];
  const indexes = [
    icNb.Transit_Switch.index("name"),
    icNb.Transit_Router.index("name"),
    ...[icSb.Datapath_Binding, icSb.Port_Binding, icSb.Route].map((table) => table.index("transit_switch")),
    ...views.map(({ view }) => view.nbIndexes.switchByTransitSwitch),
  ];
  const switches = new Set<string>();
  for (const index of indexes) for (const key of index.keys()) switches.add(String(key));
  return {
    switches: [...switches],
    routers: views.flatMap(({ name, view }) =>
      Array.from(view.nb.Logical_Router, ({ _uuid }) => `${name}/${_uuid}`),
    ),
  };
}

/** A unit of evaluation. All times are in milliseconds, on the clock of `performance.now`. */
export class Shard {
  /** The domains to evaluate; null for the whole deployment. */
  seeds: DomainSeeds | null;
  /** The seeds that the last evaluation reached. */
  members: DomainSeeds = { switches: [], routers: [] };
  result: { readonly health: HealthSummary; readonly inputs: SharedInputs } | null = null;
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
  readonly #checks: readonly DoctorCheck[];
  readonly #tracker: ProblemTracker;
  #rows: ReadonlySet<AnyRow> = new Set();
  #usedChassis: ReadonlySet<unknown> = new Set();
  /** The analyses use copies of the domains' rows, so only the search reads the tables of these rows. */
  #searchReads = new ReadSet();
  #analysisReads = new ReadSet();

  /** @param timeout how long a change may be pending */
  constructor(seeds: DomainSeeds | null, timeout: number, checks = DOCTOR_CHECKS) {
    this.seeds = seeds;
    this.#checks = checks;
    this.#tracker = new ProblemTracker(timeout, { withoutPaths: checks !== DOCTOR_CHECKS });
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
    const observation = yield* this.#tracker.observeInSteps(deployment, this.#checks, now);
    yield;
    const health = yield* summarizeHealth(deployment, unscoped, observation, inputs.mutes);
    this.result = { health, inputs };
    this.expiresAt = observation.expiresAt;
    this.finishedAt = performance.now();
    this.duration = this.finishedAt - startedAt;
    const { user, system } = process.cpuUsage(usageAtStart);
    // The usage includes the threads of the garbage collector, so it can exceed the duration.
    this.cpuTime = Math.min(this.duration, (user + system) / 1000);
    return true;
  }

  /** Returns null if the result is otherwise valid and the search finds the same rows as before. */
  #select(unscoped: DeploymentState, seeds: DomainSeeds, isValid: boolean): DeploymentState | null {
    this.#searchReads = new ReadSet();
    const tracked = new DeploymentState(unscoped.dumps, this.#searchReads.track(unscoped.rows));
    const collector = new RowCollector(tracked, seeds);
    const rows = [...new Set(collector.listDatabases().flatMap(({ source }) => source.listSelected()))];
    // A row is immutable, so a changed row is another object.
    if (isValid && rows.length === this.#rows.size && rows.every((row) => this.#rows.has(row))) return null;
    this.#rows = new Set(rows);
    this.#usedChassis = listUsedChassis(unscoped, rows);
    this.#analysisReads = this.#searchReads;
    const deployment = buildScopedState(unscoped, seeds, collector, { keepsOrder: false });
    const { switches, routers } = listSeeds(deployment);
    // Another shard must evaluate the assertions of these switches.
    this.members = { switches: switches.filter((name) => !collector.assertedTransits.has(name)), routers };
    return deployment;
  }
}
