// Following live databases: what happens within a moment is told together, since one change leads to others.

import type { Uuid } from "ovsdb-client-ts";
import { onAbort } from "ovsdb-client-ts";
import type { ChangedRowIds, FleetClients, MonitoredDatabase } from "#core/state/fleet-monitor";
import { FleetMonitor } from "#core/state/fleet-monitor";
import type { TableSelection } from "#core/state/table-selection";

/** Milliseconds in which what follows from a change is likely to have happened, too. */
const BATCH_WINDOW_MS = 300;

/** Milliseconds that a database has to answer before all goes on without it. */
const INITIAL_LOAD_TIMEOUT_MS = 3000;

export interface FleetChangeBatch {
  /** ISO 8601, UTC. */
  readonly at: string;
  readonly touched: ReadonlyMap<MonitoredDatabase, ChangedRowIds>;
  /** Databases that can be read for the first time. */
  readonly loaded: readonly MonitoredDatabase[];
}

export class FleetWatcher {
  readonly follower: FleetMonitor;
  /** Another one after each change: what was made of the rows before is out of date. */
  version = 0;
  #touched = new Map<MonitoredDatabase, Map<string, Set<Uuid>>>();
  #loaded: MonitoredDatabase[] = [];
  #hasChanges = false;
  #wake: () => void = () => {};

  constructor(clients: FleetClients, selection?: TableSelection) {
    this.follower = new FleetMonitor(
      clients,
      {
        rowChanged: (database, table, uuid) => this.#markChanged(database, table, uuid),
        loaded: (database) => {
          this.#loaded.push(database);
          this.#notifyChange();
        },
        stateChanged: () => this.#notifyChange(),
      },
      selection,
    );
  }

  /**
   * Resolves when all databases were read, as far as they answer soon.
   *
   * @param timeoutMs milliseconds
   */
  async ready(signal: AbortSignal, timeoutMs = INITIAL_LOAD_TIMEOUT_MS): Promise<void> {
    const end = Date.now() + timeoutMs;
    const { databases } = this.follower;
    while (
      !signal.aborted &&
      Date.now() < end &&
      databases.some(({ isConfigured, unavailableReason }) => isConfigured && unavailableReason !== null)
    )
      await this.next(end, signal);
  }

  /**
   * Resolves when something has happened, and the moment is over.
   *
   * @param deadline milliseconds since 1970, when it does so in any case
   */
  async next(deadline: number, signal: AbortSignal): Promise<FleetChangeBatch> {
    if (!this.#hasChanges) await this.#sleep(deadline - Date.now(), signal);
    if (this.#hasChanges) await interruptibleSleep(BATCH_WINDOW_MS, signal);
    const batch = { at: new Date().toISOString(), touched: this.#touched, loaded: this.#loaded };
    this.#touched = new Map();
    this.#loaded = [];
    this.#hasChanges = false;
    return batch;
  }

  /** Until something happens. */
  #sleep(milliseconds: number, signal: AbortSignal): Promise<void> {
    return interruptibleSleep(milliseconds, signal, (end) => {
      this.#wake = end;
    });
  }

  /** Something else than rows has become known. */
  invalidate(): void {
    this.#notifyChange();
  }

  #notifyChange(): void {
    this.version++;
    this.#hasChanges = true;
    this.#wake();
  }

  #markChanged(database: MonitoredDatabase, table: string, uuid: Uuid): void {
    const tables = this.#touched.get(database) ?? new Map<string, Set<Uuid>>();
    this.#touched.set(database, tables);
    const rows = tables.get(table) ?? new Set<Uuid>();
    tables.set(table, rows);
    rows.add(uuid);
    this.#notifyChange();
  }
}

/** Resolves when the time is over, the signal aborted, or what `registerWake` gets is called. */
function interruptibleSleep(
  milliseconds: number,
  signal: AbortSignal,
  registerWake: (end: () => void) => void = () => {},
): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve();
    const end = () => {
      clearTimeout(timer);
      leave();
      resolve();
    };
    const timer = setTimeout(end, Math.max(0, milliseconds));
    const leave = onAbort(signal, end);
    registerWake(end);
  });
}
