/** Keeps replicas of only the selected routing domains, and follows the domains as they grow. */

import type { DeploymentClients, PoolLimits } from "#core/connection/connection-pool";
import type { DatabaseName } from "#core/model/index";
import type { ProblemError } from "#core/util/problem";
import type { MissingLookup } from "../scope/scoped-database.ts";
import { createRequestedRows, DOMAIN_TABLES } from "../scope/scoped-database.ts";
import { buildScopedState, collectRows, hasSharedLimit } from "../scope/select-domains.ts";
import type { DomainSelector } from "../state/deployment-scope.ts";
import type { DeploymentState } from "../state/deployment-state.ts";
import { DeploymentWatcher } from "./deployment-watcher.ts";

/** Rows to add to the replica of one database. `zone` is an index into the configured zones, or null. */
interface RowRequest {
  readonly database: DatabaseName;
  readonly zone: number | null;
  readonly lookups: readonly MissingLookup[];
}

interface DomainMonitorOptions extends PoolLimits {
  /** Whether to replicate everything if the domains cannot be changed on their own. Otherwise, see `error`. */
  readonly isForChange: boolean;
}

/** Sets the monitor conditions of a watcher to the rows of some routing domains. */
export class DomainMonitor {
  readonly watcher: DeploymentWatcher;
  /** Why the domains cannot be evaluated on their own, or null. */
  error: ProblemError | null = null;
  readonly #requested = createRequestedRows();
  readonly #options: DomainMonitorOptions;
  /** null once everything is replicated. */
  #selector: DomainSelector | null;
  /** The last state in which no row of the domains was missing, and the watcher's version at that time. */
  #complete: { readonly state: DeploymentState; readonly version: number } | null = null;
  /** Resolves when the running and queued changes of the conditions have ended. */
  #queue: Promise<void> = Promise.resolve();
  #queueLength = 0;

  constructor(clients: DeploymentClients, selector: DomainSelector, options: DomainMonitorOptions) {
    this.#selector = selector;
    this.#options = options;
    this.watcher = new DeploymentWatcher(
      clients,
      undefined,
      false,
      (database, zone) => this.#requested(database, zone).lookups,
    );
  }

  /**
   * Returns the rows of the domains, or null if everything is replicated. The result does not change afterwards.
   * While new rows of the domains are being fetched, it is the last complete state; the watcher reports their arrival.
   */
  getState(): DeploymentState | null {
    if (this.#queueLength === 0 && this.#findMissingRows().length > 0) void this.update();
    return this.#selector === null ? null : (this.#complete?.state ?? null);
  }

  /** Waits until the replicas contain all rows of the domains. */
  update(): Promise<void> {
    return this.#enqueue(() => []);
  }

  /** Adds the domains of the ports with these names, if they exist. */
  addNames(names: readonly string[]): Promise<void> {
    return this.#enqueue(() => {
      this.#selector &&= {
        ...this.#selector,
        names: [...new Set([...(this.#selector.names ?? []), ...names])],
      };
      return [];
    });
  }

  /** Replicates whole tables of a zone's NB, without adding their rows to the domains. */
  addTables(zone: number, tables: readonly string[]): Promise<void> {
    return this.#enqueue(() => [requestTables("nb", zone, tables)]);
  }

  /** Replicates everything from now on. */
  addAll(): Promise<void> {
    return this.#enqueue(() => this.#requestAll());
  }

  #enqueue(listRequests: () => readonly RowRequest[]): Promise<void> {
    this.#queueLength++;
    this.#queue = this.#queue.then(async () => {
      await this.#request(listRequests());
      for (
        let missing = this.#findMissingRows(true);
        missing.length > 0;
        missing = this.#findMissingRows(true)
      )
        await this.#request(missing);
      this.#queueLength--;
      this.watcher.invalidate();
    });
    return this.#queue;
  }

  /** Updates the complete state, or returns the rows that it lacks. */
  #findMissingRows(isForced = false): readonly RowRequest[] {
    const [selector, { version, replicas }] = [this.#selector, this.watcher];
    if (selector === null || (!isForced && this.#complete?.version === version)) return [];
    const deployment = replicas.snapshot();
    const { rows, missing, error } = collectRows(deployment, selector, this.#requested);
    if (missing.length > 0)
      return missing.map(({ source, zone }) => ({ database: source.name, zone, lookups: source.missing }));
    // A change can exceed a shared limit, and the error for an unknown name suggests the names of other domains.
    if (
      this.#options.isForChange &&
      this.#complete === null &&
      (error !== null || hasSharedLimit(deployment))
    )
      return this.#requestAll();
    this.error = error;
    this.#complete = { state: buildScopedState(deployment, selector, rows), version };
    return [];
  }

  #requestAll(): RowRequest[] {
    this.#selector = null;
    return this.watcher.replicas.databases.map(({ database, zone }) =>
      requestTables(database, zone, DOMAIN_TABLES[database]),
    );
  }

  async #request(requests: readonly RowRequest[]): Promise<void> {
    const { pool, timeout } = this.#options;
    await Promise.all(
      requests.map(({ database, zone, lookups }) => {
        const requested = this.#requested(database, zone);
        requested.add(lookups);
        return this.watcher.replicas.find(database, zone).setLookups(requested.lookups, pool, timeout);
      }),
    );
  }
}

function requestTables(database: DatabaseName, zone: number | null, tables: readonly string[]): RowRequest {
  return { database, zone, lookups: tables.map((table) => ({ table, lookup: null })) };
}
