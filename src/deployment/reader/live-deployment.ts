/** Keeps replicas of only the selected routing domains, and follows the domains as they grow. */

import type { OvsdbClient } from "ovsdb-client-ts";
import type { DeploymentClients, PoolLimits } from "#core/connection/connection-pool";
import type { DatabaseName } from "#core/model/index";
import type { ProblemError } from "#core/util/problem";
import type { MissingLookup } from "../scope/scoped-database.ts";
import { createRequestedRows, DOMAIN_TABLES } from "../scope/scoped-database.ts";
import type { ScopedZone } from "../scope/scoped-zone.ts";
import { buildScopedState, collectRows, hasSharedLimit, selectAttached } from "../scope/select-domains.ts";
import type { DomainSelector } from "../state/deployment-scope.ts";
import type { DeploymentState } from "../state/deployment-state.ts";
import type { DeploymentReplicasListener } from "./deployment-replicas.ts";
import { DeploymentWatcher } from "./deployment-watcher.ts";
import { readPortsWithInvalidKeys } from "./invalid-port-keys.ts";

/** Each new port resends the conditions of all others. With more ports in a zone, that costs more than it saves. */
const MAX_MONITORED_PORTS = 10_000;

/** Rows to add to the replica of one database. `zone` is an index into the configured zones, or null. */
interface RowRequest {
  readonly database: DatabaseName;
  readonly zone: number | null;
  readonly lookups: readonly MissingLookup[];
}

interface LiveDeploymentOptions extends PoolLimits {
  /**
   * If the domains cannot be evaluated on their own, `change` replicates more, and the others set `error`.
   * If the interconnection is large at the start, `monitor` replicates everything.
   */
  readonly purpose: "read" | "change" | "monitor";
  /** See `widen`. */
  readonly hasLargeZone?: boolean | undefined;
  readonly listener?: DeploymentReplicasListener;
}

/** Sets the monitor conditions of a watcher to the rows of some routing domains. */
export class LiveDeployment {
  readonly watcher: DeploymentWatcher;
  /** Why the domains cannot be evaluated on their own, or null. */
  error: ProblemError | null = null;
  readonly #requested = createRequestedRows();
  readonly #options: LiveDeploymentOptions;
  /** null once everything is replicated. */
  #selector: DomainSelector | null;
  /** The last state in which no row of the domains was missing, and the watcher's version at that time. */
  #complete: { readonly state: DeploymentState; version: number } | null = null;
  /** Resolves when the running and queued changes of the conditions have ended. */
  #queue: Promise<void> = Promise.resolve();
  #queueLength = 0;

  /** @param selector null to replicate everything */
  constructor(clients: DeploymentClients, selector: DomainSelector | null, options: LiveDeploymentOptions) {
    this.#selector = selector;
    this.#options = options;
    this.watcher = new DeploymentWatcher(
      clients,
      undefined,
      false,
      (database, zone) => (selector === null ? {} : this.#requested(database, zone).lookups),
      options.listener,
    );
  }

  get isScoped(): boolean {
    return this.#selector !== null;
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

  /** Like `getState`, but waits for the rows that the domains have gained. */
  async getCurrentState(): Promise<DeploymentState | null> {
    if (this.#findMissingRows().length > 0) await this.update();
    return this.getState();
  }

  /** Extends `DomainSelector.names` and `DomainSelector.routers`. */
  addNames(names: readonly string[], routers: readonly string[] = []): Promise<void> {
    return this.#enqueue(() => {
      this.#selector &&= {
        ...this.#selector,
        names: [...new Set([...(this.#selector.names ?? []), ...names])],
        routers: [...new Set([...(this.#selector.routers ?? []), ...routers])],
      };
      return [];
    });
  }

  /**
   * Adds the rows that no monitor condition matches to the interconnection: ports that block ovn-northd, and switches
   * that it has missed.
   */
  async checkUnattachedRows(): Promise<void> {
    if (!this.#selector?.isInterconnection) return;
    const { pool, timeout } = this.#options;
    const names: string[] = [];
    const search = async (client: OvsdbClient) => {
      const found = await pool.read(client.session, timeout, (limits) =>
        readPortsWithInvalidKeys(client, limits),
      );
      for (const name of found) names.push(name);
    };
    const available = this.watcher.replicas.databases.filter(
      (one) => one.database === "nb" && one.unavailableReason === null,
    );
    await Promise.all(available.map((nb) => nb.waitOrMarkUnreachable(search)));
    this.watcher.invalidate();
    if (names.length > 0) await this.addNames(names);
  }

  /** Replicates whole tables of a zone's NB, without adding their rows to the domains. */
  addTables(zone: number, tables: readonly string[]): Promise<void> {
    return this.#enqueue(() => [requestTables("nb", zone, tables)]);
  }

  /** Replicates more from now on: first the interconnection if a zone is large, and then everything. */
  widen(): Promise<void> {
    return this.#enqueue(() => this.#widen());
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
      if (this.#complete !== null) this.#complete.version = this.watcher.version;
    });
    return this.#queue;
  }

  /** Updates the complete state, or returns the rows that it lacks. */
  #findMissingRows(isForced = false): readonly RowRequest[] {
    const [selector, { version, replicas }] = [this.#selector, this.watcher];
    if (selector === null || (!isForced && this.#complete?.version === version)) return [];
    const { purpose } = this.#options;
    for (const one of replicas.databases)
      this.#requested(one.database, one.zone).switchUuids = one.switchUuids;
    // Unlike a snapshot, the replicas keep their indexes from one search to the next.
    const deployment = replicas.deployment();
    const { rows, missing, error } = collectRows(deployment, selector, this.#requested);
    const isFirstOfMonitor = purpose === "monitor" && this.#complete === null;
    if (isFirstOfMonitor && rows.zones.some(hasManySelectedPorts)) return this.#requestAll();
    if (missing.length > 0)
      return missing.map(({ source, zone }) => ({ database: source.name, zone, lookups: source.missing }));
    // A change can exceed a shared limit, and the error for an unknown name suggests the names of other domains.
    const isFirstOfChange = purpose === "change" && this.#complete === null && !selector.isInterconnection;
    if (isFirstOfChange && (error !== null || hasSharedLimit(deployment))) return this.#widen();
    this.error = error;
    for (const { database, zone } of replicas.databases) this.#requested(database, zone).forgetUnused();
    const state = buildScopedState(deployment, selector, rows, { shared: replicas.snapshot().rows });
    this.#complete = { state, version };
    // A router that is detached must not appear to be deleted.
    const attached = selector.isInterconnection ? selectAttached(state).datapaths : [];
    this.#selector = { ...selector, datapaths: [...new Set([...(selector.datapaths ?? []), ...attached])] };
    return [];
  }

  #widen(): readonly RowRequest[] {
    if (!this.#options.hasLargeZone || this.#selector?.isInterconnection) return this.#requestAll();
    this.#selector &&= { ...this.#selector, isInterconnection: true };
    return this.#findMissingRows(true);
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

function hasManySelectedPorts({ nb }: ScopedZone): boolean {
  return nb.listSelectedIn("Logical_Switch").flatMap(({ ports }) => ports).length > MAX_MONITORED_PORTS;
}
