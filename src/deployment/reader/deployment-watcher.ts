import type { Uuid } from "ovsdb-client-ts";
import { interruptibleSleep } from "#core/util/interruptible-sleep";
import { getOrCreate } from "#core/util/maps";
import type { ChangedRowIds } from "../state/database-id.ts";
import type { TableSelection } from "../state/table-selection.ts";
import type { ReplicaSource } from "./deployment-replicas.ts";
import { DeploymentReplicas } from "./deployment-replicas.ts";
import type { DeploymentReplicasListener, ReplicatedDatabase } from "./replicated-database.ts";

/** How long to wait after a change. Any further changes during this time are delivered in the same batch. */
const BATCH_WINDOW_MS = 300;

/** How long to wait at startup for a database that has failed, and for one that may only be distant or large. */
const INITIAL_LOAD_TIMEOUT_MS = { failed: 3000, pending: 10_000 };

export interface DeploymentChangeBatch {
  /** The time of the batch, in ISO 8601 format (UTC). */
  readonly at: string;
  readonly touched: ReadonlyMap<ReplicatedDatabase, ChangedRowIds>;
  /** The databases that finished their initial load in this batch. */
  readonly loaded: readonly ReplicatedDatabase[];
}

/** Replicates live databases and delivers their changes in batches. */
export class DeploymentWatcher {
  readonly replicas: DeploymentReplicas;
  /** Incremented on every change, for cache invalidation. */
  version = 0;
  #touched = new Map<ReplicatedDatabase, Map<string, Set<Uuid>>>();
  #loaded: ReplicatedDatabase[] = [];
  #hasChanges = false;
  #wake: () => void = () => {};

  /**
   * @param listsRows whether batches list the changed rows. The list grows until `next` is called, so disable it
   * for a watcher that can be idle for long.
   */
  constructor(
    source: ReplicaSource,
    selection?: TableSelection,
    listsRows = true,
    listener?: DeploymentReplicasListener,
  ) {
    this.replicas = new DeploymentReplicas(
      source,
      {
        rowChanged: (database, change) => {
          if (listsRows) this.#markChanged(database, change.table, change.uuid);
          this.invalidate();
          listener?.rowChanged(database, change);
        },
        loaded: (database) => {
          this.#loaded.push(database);
          this.invalidate();
          listener?.loaded(database);
        },
        stateChanged: (database) => {
          this.invalidate();
          listener?.stateChanged(database);
        },
        switchesChanged: () => listener?.switchesChanged?.(),
      },
      selection,
    );
  }

  /** Resolves when all configured databases are loaded, or after the timeout. */
  async ready(signal: AbortSignal): Promise<void> {
    const start = performance.now();
    const isAwaited = ({ isConfigured, unavailableReason, connectionError }: ReplicatedDatabase) =>
      isConfigured &&
      unavailableReason !== null &&
      performance.now() < start + INITIAL_LOAD_TIMEOUT_MS[connectionError === null ? "pending" : "failed"];
    while (!signal.aborted && this.replicas.databases.some(isAwaited))
      await this.next(performance.now() + BATCH_WINDOW_MS, signal);
  }

  /**
   * Waits for a change, and returns the batch that contains it.
   *
   * @param deadline when to stop waiting and return an empty batch, on the clock of `performance.now`
   * @param windowMs how long to collect follow-up changes after the first one
   */
  async next(
    deadline: number,
    signal: AbortSignal,
    windowMs = BATCH_WINDOW_MS,
  ): Promise<DeploymentChangeBatch> {
    if (!this.#hasChanges) await this.#sleep(deadline - performance.now(), signal);
    if (this.#hasChanges) await interruptibleSleep(windowMs, signal);
    const batch = { at: new Date().toISOString(), touched: this.#touched, loaded: this.#loaded };
    this.#touched = new Map();
    this.#loaded = [];
    this.#hasChanges = false;
    return batch;
  }

  /** Sleeps until a change arrives or the time is up. */
  #sleep(milliseconds: number, signal: AbortSignal): Promise<void> {
    return interruptibleSleep(milliseconds, signal, (end) => {
      this.#wake = end;
    });
  }

  /** Signals a change. Call it for a change that did not come from a database. */
  invalidate(): void {
    this.version++;
    this.#hasChanges = true;
    this.#wake();
  }

  #markChanged(database: ReplicatedDatabase, table: string, uuid: Uuid): void {
    const tables = getOrCreate(this.#touched, database, () => new Map<string, Set<Uuid>>());
    getOrCreate(tables, table, () => new Set<Uuid>()).add(uuid);
  }
}
