/** Replicates the rows that a caller needs, and follows them as the routing domains change. */

import { isDeepStrictEqual } from "node:util";
import type { Change } from "ovsdb-client-ts";
import type { DatabaseName, RowSource, Schemas } from "#core/model/index";
import { getOrCreate } from "#core/util/maps";
import type { ProblemError } from "#core/util/problem";
import { markIgnoredZones } from "../scope/ignored-zones.ts";
import { ScopeTracker } from "../scope/scope-tracker.ts";
import type { MissingLookup } from "../scope/scoped-database.ts";
import { DATAPATH_TABLES, isDomainTable } from "../scope/scoped-database.ts";
import type { DomainSelector } from "../state/deployment-scope.ts";
import { uniteSelectors } from "../state/deployment-scope.ts";
import { DeploymentState, findRows } from "../state/deployment-state.ts";
import type { TableSelection } from "../state/table-selection.ts";
import { BufferedRows } from "./buffered-rows.ts";
import type { DeploymentReplicas, ReplicaSource } from "./deployment-replicas.ts";
import { DeploymentWatcher } from "./deployment-watcher.ts";
import type { FetchPlan } from "./fetch-planner.ts";
import { FetchPlanner } from "./fetch-planner.ts";
import { isMostlyInterconnected } from "./interconnected-zones.ts";
import type { Need } from "./need.ts";
import { EVERYTHING, needInterconnection, ROUTE_TABLES } from "./need.ts";
import type { FetchLimits, ReplicatedDatabase } from "./replicated-database.ts";
import { isWorkloadChange } from "./workload-changes.ts";

interface LiveDeploymentOptions extends FetchLimits {
  /** Replicates these tables in full, instead of the rows of the need. */
  readonly tables?: TableSelection | undefined;
  /** Whether the batches of the watcher list the changed rows. Default: false. */
  readonly listsRows?: boolean;
  /** Whether the caller takes only one state, so that later changes need no bookkeeping. Default: false. */
  readonly isSingleRead?: boolean;
  /**
   * Whether a change that concerns only VMs (see `isWorkloadChange`) is deferred. It then enters the state
   * with the next other change, or after `includeWorkloadChanges`. Default: false.
   */
  readonly defersWorkloadChanges?: boolean;
  /** Called when a needed row may have changed. */
  readonly onChange?: () => void;
  /** Called when a database connects or disconnects. */
  readonly onStateChange?: (database: ReplicatedDatabase) => void;
}

type MissingRows = ReadonlyMap<ReplicatedDatabase, readonly MissingLookup[]>;

/**
 * Keeps the rows of a `Need` replicated. It searches the replicas for the needed rows (`row-collector.ts`),
 * fetches the missing ones, and repeats both steps until no row is missing.
 *
 * `read` is the only way to get those rows. The methods that change the need take effect with the next `read`.
 */
export class LiveDeployment {
  readonly watcher: DeploymentWatcher;
  readonly replicas: DeploymentReplicas;
  /** Why the domains cannot be evaluated on their own, or null. */
  error: ProblemError | null = null;
  /** When the oldest change arrived that is still deferred, on the clock of `performance.now`. */
  deferredSince: number | undefined;
  readonly #options: LiveDeploymentOptions;
  readonly #planners = new Map<ReplicatedDatabase, FetchPlanner>();
  readonly #buffered = new BufferedRows();
  #need: Need = EVERYTHING;
  /** The need without the domains that `include` has added. */
  #baseNeed: Need = EVERYTHING;
  #operationCount = 0;
  readonly #tracker: ScopeTracker;
  /** The result of the last complete search. */
  #found: DeploymentState | undefined;
  #needsSearch = true;
  /** Resolves when the running and queued reads have ended. */
  #queue: Promise<unknown> = Promise.resolve();

  /** Starts to replicate the tables that belong to no routing domain. `read` fetches the other rows. */
  constructor(source: ReplicaSource, need: Need, options: LiveDeploymentOptions) {
    this.#options = options;
    this.#tracker = new ScopeTracker((name, zone) => {
      const database = this.replicas.find(name, zone);
      return database.isLoaded ? this.#getPlanner(database) : undefined;
    }, options.isSingleRead !== true);
    const onStateChange = (database: ReplicatedDatabase) => {
      this.#buffered.reset(database);
      this.#tracker.reset();
      options.onStateChange?.(database);
      this.#requestSearch();
    };
    this.watcher = new DeploymentWatcher(source, options.tables, options.listsRows === true, {
      rowChanged: (database, change) => this.#onRowChanged(database, change),
      loaded: onStateChange,
      stateChanged: onStateChange,
      switchesChanged: () => this.#requestSearch(),
    });
    this.replicas = this.watcher.replicas;
    if (options.tables === undefined) this.setNeed(need);
  }

  /** Whether the state omits any routing domain. */
  get isScoped(): boolean {
    return this.#need.domains !== null;
  }

  /** Replaces the need by a wider one. */
  setNeed(need: Need): void {
    this.#need = need;
    this.#baseNeed = need;
    this.#tracker.reset();
    this.#needsSearch = true;
    const routes = need.routePrefixes?.map((value) => ({ column: "ip_prefix", value }));
    for (const replicated of this.replicas.databases) {
      const [planner, table] = [this.#getPlanner(replicated), ROUTE_TABLES[replicated.database]];
      planner.restrict(routes && table ? { [table]: routes } : {});
      if (need.domains === null) planner.requestAllTables();
    }
  }

  /** Adds some routing domains to the need. */
  include(selector: DomainSelector): void {
    const current = this.#need.domains;
    const domains = current && uniteSelectors(current, selector);
    if (current !== null && !isDeepStrictEqual(domains, uniteSelectors(current, {}))) {
      this.#need = { ...this.#need, domains };
      this.#tracker.addDomains(selector);
      this.#needsSearch = true;
    }
  }

  /** Replicates whole tables of a zone's NB, without adding their rows to the state. */
  addTables(zone: number, tables: readonly string[]): void {
    for (const table of tables) this.#getPlanner(this.replicas.find("nb", zone)).requestTable(table);
  }

  /** Makes the next state include the changes that `defersWorkloadChanges` has deferred. */
  includeWorkloadChanges(): void {
    this.#needsSearch ||= this.deferredSince !== undefined;
  }

  /**
   * Removes the rows that are no longer needed from the next state, at the cost of a full search. A router that was
   * detached stays in the state, so that it does not appear deleted.
   */
  dropUnneededRows(): void {
    if (!this.#tracker.hasChanges) return;
    this.#tracker.reset();
    this.#needsSearch = true;
  }

  /**
   * Returns all rows of the need. The result does not change afterwards. It includes every change that the replicas
   * received before this call, and therefore every transaction that the caller has committed on them.
   *
   * The number of requests is bounded (see `FetchPlanner`). Only a database that lacks rows is waited for. If it does
   * not respond, it is marked as unreachable, and later calls skip it until it is loaded again.
   */
  read(): Promise<DeploymentState> {
    const state = this.#queue.then(async () => {
      await this.#fetchMissingRows();
      return replaceDomainRows(this.replicas.snapshot(), this.#found);
    });
    this.#queue = state;
    return state;
  }

  /**
   * Copies the latest result of `read` for a caller that evaluates each change. The tables of the copy keep their
   * indexes, and change only during the next call. A database that is disconnected or split is unreachable, instead of
   * keeping its last rows.
   *
   * @param onChange receives the changes since the previous call
   */
  takeChanges(
    state: DeploymentState,
    onChange: (database: ReplicatedDatabase, change: Change) => void,
  ): DeploymentState {
    for (const database of this.replicas.databases) {
      const rows = findRows(state.rows, database);
      if (rows !== undefined) this.#buffered.update(database, rows, (change) => onChange(database, change));
    }
    const { dumps, rows } = this.replicas.currentDeployment(this.#buffered);
    const { omittedDatapaths } = state.dumps;
    return markIgnoredZones(new DeploymentState({ ...dumps, omittedDatapaths }, rows));
  }

  /**
   * Keeps the domains that `include` adds in the need, at least until `operation` has ended. The domains of earlier
   * operations are dropped if all of them have ended, so that the need of a long session does not grow.
   */
  async runOperation<R>(operation: () => Promise<R>): Promise<R> {
    if (this.#operationCount++ === 0) this.#need = this.#baseNeed;
    try {
      return await operation();
    } finally {
      this.#operationCount--;
    }
  }

  /** Stops replicating. The connections stay open. */
  close(): void {
    for (const database of this.replicas.databases) database.close();
  }

  #onRowChanged(source: ReplicatedDatabase, change: Change): void {
    if (!this.#tracker.addChange(source, change)) {
      if (!isDomainTable(source.database, change.table)) this.#options.onChange?.();
    } else if (this.#options.defersWorkloadChanges && isWorkloadChange(source, change))
      this.deferredSince ??= performance.now();
    else this.#requestSearch();
  }

  #requestSearch(): void {
    this.#needsSearch = true;
    this.#options.onChange?.();
  }

  async #fetchMissingRows(): Promise<void> {
    let isSearchUseful = true;
    for (;;) {
      const missing = isSearchUseful ? this.#search() : null;
      const loaded = this.replicas.databases.filter(({ isLoaded }) => isLoaded);
      if (missing?.size === 0 && this.#listAwaitingTables().length === 0) return;
      const plans = new Map<ReplicatedDatabase, FetchPlan>();
      for (const database of loaded) {
        const plan = this.#getPlanner(database).plan(
          missing?.get(database) ?? [],
          this.#needsMostPorts(database.zone),
        );
        if (plan !== null) plans.set(database, plan);
      }
      await Promise.all(Array.from(plans, ([database, plan]) => database.fetch(plan, this.#options)));
      if (this.#need.domains?.isInterconnection) this.#requestInterconnectedZones();
      // Skip the search while whole tables are still awaited. It would only report their rows as missing.
      isSearchUseful = this.#listAwaitingTables().length === 0;
    }
  }

  /** Requests all rows of the zones that are mostly interconnected. Each level of references would cost a search. */
  #requestInterconnectedZones(): void {
    const icSb = this.replicas.find("icSb", null).rows("icSb");
    for (const zone of this.replicas.zones.keys()) {
      const [nb, sb] = [this.replicas.find("nb", zone), this.replicas.find("sb", zone)];
      const hasDatapaths = DATAPATH_TABLES.every((table) => this.#getPlanner(nb).covers(table, null));
      if (!hasDatapaths || !isMostlyInterconnected({ nb: nb.rows("nb"), icSb })) continue;
      for (const database of [nb, sb]) this.#getPlanner(database).requestAllTables();
    }
  }

  /** Updates the state if the replicas have all of its rows. Otherwise, returns the rows that they lack. */
  #search(): MissingRows {
    if (!this.#needsSearch) return new Map();
    const { replicas } = this;
    if (this.#need.domains === null) {
      const incomplete = this.#listAwaitingTables();
      if (incomplete.length > 0) return new Map(incomplete.map((database) => [database, []]));
      this.#found = undefined;
      this.error = null;
      this.#needsSearch = false;
      return new Map();
    }
    const { domains, fallsBack } = this.#need;
    const result = this.#tracker.search(replicas.snapshot(), domains);
    if ("missing" in result)
      return new Map(
        result.missing.map(({ source, zone }) => [replicas.find(source.name, zone), source.missing]),
      );
    const { state, error, isFull } = result;
    if (error !== null && fallsBack) {
      this.setNeed({ ...this.#need, ...needInterconnection(domains) });
      return this.#search();
    }
    for (const planner of this.#planners.values()) planner.endSearch(isFull);
    this.#found = state;
    this.error = error;
    this.#needsSearch = false;
    this.deferredSince = undefined;
    return new Map();
  }

  #listAwaitingTables(): ReplicatedDatabase[] {
    return this.replicas.databases.filter(
      (database) => database.isLoaded && this.#getPlanner(database).hasWantedTables,
    );
  }

  #needsMostPorts(zone: number | null): boolean {
    return zone !== null && this.#getPlanner(this.replicas.find("nb", zone)).needsMostPorts;
  }

  #getPlanner(source: ReplicatedDatabase): FetchPlanner {
    return getOrCreate(
      this.#planners,
      source,
      () => new FetchPlanner(source.database, (table) => source.listUuids(table), source.partialTables),
    );
  }
}

/** Takes the tables of routing domains from the result of a search, and everything else from `current`. */
function replaceDomainRows(current: DeploymentState, found = current): DeploymentState {
  const combine = <D extends DatabaseName>(
    database: D,
    rows: RowSource<Schemas[D]>,
    selected = rows,
  ): RowSource<Schemas[D]> => ({
    serverSchema: rows.serverSchema,
    table: (name) => (isDomainTable(database, name) ? selected : rows).table(name),
  });
  const { icNb, icSb, zones } = found.rows;
  return new DeploymentState(
    { ...found.dumps, ...current.dumps },
    {
      icNb: combine("icNb", current.rows.icNb, icNb),
      icSb: combine("icSb", current.rows.icSb, icSb),
      zones: current.rows.zones.map(({ nb, sb }, i) => ({
        nb: combine("nb", nb, zones[i]?.nb),
        sb: combine("sb", sb, zones[i]?.sb),
      })),
    },
  );
}
