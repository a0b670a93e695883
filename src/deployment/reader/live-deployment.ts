/** Replicates the rows that a caller needs, and follows them as the routing domains change. */

import { isDeepStrictEqual } from "node:util";
import type { Change, OvsdbClient } from "ovsdb-client-ts";
import type { DeploymentClients } from "#core/connection/connection-pool";
import type { DatabaseName, RowSource, Schemas } from "#core/model/index";
import { getOrCreate } from "#core/util/maps";
import type { ProblemError } from "#core/util/problem";
import { markIgnoredZones } from "../scope/ignored-zones.ts";
import { ScopeTracker } from "../scope/scope-tracker.ts";
import type { MissingLookup } from "../scope/scoped-database.ts";
import { DOMAIN_TABLES, isDomainTable } from "../scope/scoped-database.ts";
import type { DomainSelector } from "../state/deployment-scope.ts";
import { uniteSelectors } from "../state/deployment-scope.ts";
import { DeploymentState, findRows } from "../state/deployment-state.ts";
import type { TableSelection } from "../state/table-selection.ts";
import { BufferedRows } from "./buffered-rows.ts";
import type { DeploymentReplicas, FetchLimits, ReplicatedDatabase } from "./deployment-replicas.ts";
import { DeploymentWatcher } from "./deployment-watcher.ts";
import type { FetchPlan } from "./fetch-planner.ts";
import { FetchPlanner } from "./fetch-planner.ts";
import { readPortsWithInvalidKeys } from "./invalid-port-keys.ts";
import type { Need } from "./need.ts";
import { EVERYTHING, needInterconnection, ROUTE_TABLES } from "./need.ts";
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
  readonly onStateChange?: () => void;
}

type MissingRows = ReadonlyMap<ReplicatedDatabase, readonly MissingLookup[]>;

/**
 * Keeps the rows of a `Need` replicated. It searches the replicas for the needed rows (`row-collector.ts`),
 * fetches the missing ones, and repeats both steps until no row is missing.
 */
export class LiveDeployment {
  readonly watcher: DeploymentWatcher;
  readonly replicas: DeploymentReplicas;
  /** Why the domains cannot be evaluated on their own, or null. */
  error: ProblemError | null = null;
  readonly #options: LiveDeploymentOptions;
  readonly #planners = new Map<ReplicatedDatabase, FetchPlanner>();
  readonly #buffered = new BufferedRows();
  #need: Need = EVERYTHING;
  readonly #tracker: ScopeTracker;
  /** The result of the last complete search. */
  #found: DeploymentState | undefined;
  /** The last result of `getState`, and the watcher's version at that time. */
  #latest: { readonly state: DeploymentState; readonly version: number } | null = null;
  #needsSearch = true;
  #hasWorkloadChanges = false;
  /** Resolves when the running and queued updates have ended. */
  #queue: Promise<void> = Promise.resolve();
  #queueLength = 0;

  /** Starts to replicate the tables that belong to no routing domain. `update` fetches the other rows. */
  constructor(clients: DeploymentClients, need: Need, options: LiveDeploymentOptions) {
    this.#options = options;
    this.#tracker = new ScopeTracker((name, zone) => {
      const database = this.replicas.find(name, zone);
      return database.isLoaded ? this.#getPlanner(database) : undefined;
    }, options.isSingleRead !== true);
    const onStateChange = (database: ReplicatedDatabase) => {
      this.#buffered.reset(database);
      this.#tracker.reset();
      options.onStateChange?.();
      this.#requestSearch();
    };
    this.watcher = new DeploymentWatcher(clients, options.tables, options.listsRows === true, {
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

  /** Replaces the need by a wider one. It takes effect with the next `update`. */
  setNeed(need: Need): void {
    this.#need = need;
    this.#tracker.reset();
    this.#needsSearch = true;
    const routes = need.routePrefixes?.map((value) => ({ column: "ip_prefix", value }));
    for (const replicated of this.replicas.databases) {
      const [planner, table] = [this.#getPlanner(replicated), ROUTE_TABLES[replicated.database]];
      planner.restrict(routes && table ? { [table]: routes } : {});
      if (need.domains === null)
        for (const name of DOMAIN_TABLES[replicated.database]) planner.requestTable(name);
    }
  }

  /** Adds some routing domains to the need, and waits for their rows. */
  include(selector: DomainSelector): Promise<void> {
    const current = this.#need.domains;
    const domains = current && uniteSelectors(current, selector);
    if (current !== null && !isDeepStrictEqual(domains, uniteSelectors(current, {}))) {
      this.#need = { ...this.#need, domains };
      this.#tracker.addDomains(selector);
      this.#needsSearch = true;
    }
    return this.update();
  }

  /** Replicates whole tables of a zone's NB, without adding their rows to the state. */
  addTables(zone: number, tables: readonly string[]): Promise<void> {
    for (const table of tables) this.#getPlanner(this.replicas.find("nb", zone)).requestTable(table);
    return this.update();
  }

  /** Makes the next state include the changes that `defersWorkloadChanges` has deferred. */
  includeWorkloadChanges(): void {
    this.#needsSearch ||= this.#hasWorkloadChanges;
  }

  /** Waits until the replicas contain all needed rows. Databases that are not loaded are skipped. */
  update(): Promise<void> {
    this.#queueLength++;
    this.#queue = this.#queue.then(async () => {
      await this.#fetchMissingRows();
      this.#queueLength--;
      this.watcher.invalidate();
    });
    return this.#queue;
  }

  /**
   * Like `update`, but also removes the rows that are no longer needed, so that the state equals that of a
   * new read. As an exception, a router that was detached stays in the state, so that it does not appear
   * deleted.
   */
  updateExactly(): Promise<void> {
    if (this.#tracker.hasChanges) {
      this.#tracker.reset();
      this.#needsSearch = true;
    }
    return this.update();
  }

  /** Like `updateExactly`, but also searches the servers for ports that block ovn-northd. No monitor condition matches them. */
  async refresh(): Promise<void> {
    await this.updateExactly();
    if (!this.#need.domains?.isInterconnection) return;
    const { pool, timeout } = this.#options;
    const names: string[] = [];
    const search = async (client: OvsdbClient) => {
      const found = await pool.read(client.session, timeout, (limits) =>
        readPortsWithInvalidKeys(client, limits),
      );
      for (const name of found) names.push(name);
    };
    const partial = this.replicas.databases.filter(
      (nb) => nb.database === "nb" && nb.unavailableReason === null && !this.#hasAllPorts(nb.zone),
    );
    await Promise.all(partial.map((nb) => nb.waitOrMarkUnreachable(search)));
    await this.include({ names });
  }

  /**
   * Returns the needed rows. The result does not change afterwards. While new rows are being fetched, it is the last
   * complete state; the watcher reports their arrival.
   */
  getState(): DeploymentState {
    if (this.#queueLength === 0 && this.#search().size > 0) void this.update();
    const { version } = this.watcher;
    if (this.#latest === null || (this.#latest.version !== version && !this.#needsSearch))
      this.#latest = { state: replaceDomainRows(this.replicas.snapshot(), this.#found), version };
    return this.#latest.state;
  }

  /**
   * Like `getState`, for a caller that evaluates each change. The tables keep their indexes, and change only during the
   * next call. A database that is disconnected or split is unreachable, instead of keeping its last rows.
   *
   * @param onChange receives the changes since the previous call
   */
  takeChanges(onChange: (database: ReplicatedDatabase, change: Change) => void): DeploymentState {
    const state = this.getState();
    for (const database of this.replicas.databases) {
      const rows = findRows(state.rows, database);
      if (rows !== undefined) this.#buffered.update(database, rows, (change) => onChange(database, change));
    }
    const { dumps, rows } = this.replicas.currentDeployment(this.#buffered);
    const { omittedDatapaths } = state.dumps;
    return markIgnoredZones(new DeploymentState({ ...dumps, omittedDatapaths }, rows));
  }

  /** Stops replicating. The connections stay open. */
  close(): void {
    for (const database of this.replicas.databases) database.close();
  }

  #onRowChanged(source: ReplicatedDatabase, change: Change): void {
    if (!this.#tracker.addChange(source, change)) {
      if (!isDomainTable(source.database, change.table)) this.#options.onChange?.();
    } else if (this.#options.defersWorkloadChanges && isWorkloadChange(source, change))
      this.#hasWorkloadChanges = true;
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
          this.#hasAllPorts(database.zone),
        );
        if (plan !== null) plans.set(database, plan);
      }
      await Promise.all(Array.from(plans, ([database, plan]) => database.fetch(plan, this.#options)));
      // Skip the search while whole tables are still awaited. It would only report their rows as missing.
      isSearchUseful = this.#listAwaitingTables().length === 0;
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
      this.#latest = null;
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
    this.#latest = { state, version: this.watcher.version };
    this.error = error;
    this.#needsSearch = false;
    this.#hasWorkloadChanges = false;
    return new Map();
  }

  #listAwaitingTables(): ReplicatedDatabase[] {
    return this.replicas.databases.filter(
      (database) => database.isLoaded && this.#getPlanner(database).hasWantedTables,
    );
  }

  #hasAllPorts(zone: number | null): boolean {
    return (
      zone !== null && this.#getPlanner(this.replicas.find("nb", zone)).covers("Logical_Switch_Port", null)
    );
  }

  #getPlanner(source: ReplicatedDatabase): FetchPlanner {
    return getOrCreate(
      this.#planners,
      source,
      () => new FetchPlanner(source.database, (table) => source.listUuids(table)),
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
