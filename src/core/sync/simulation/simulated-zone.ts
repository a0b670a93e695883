/** In-memory copies of a zone's four databases, for dry runs. */
import type { ChangeSet, CommitResult, OvsSchema, Transaction } from "ovsdb-client-ts";
import { MemoryDatabase } from "ovsdb-client-ts";
import type { DatabaseName, RowSource, Schemas, ZoneSources } from "#core/model/index";
import { changesMisownedRows, DATABASE_NAMES, SCHEMAS } from "#core/model/index";
import { ControllerView } from "../plan/controller-view.ts";
import type { NewRow, Reconciler, WorkItemOperations } from "../plan/index.ts";
import { ALL_KEYS, applyOperations, ChangeBatch, collectAffectedKeys, getRowName } from "../plan/index.ts";

export type MemoryDatabases = { readonly [D in DatabaseName]: MemoryDatabase<Schemas[D]> };

export class SimulatedZone {
  readonly databases: MemoryDatabases;
  readonly view: ControllerView;
  /** The rows that the simulation has inserted. */
  readonly newRows = new Map<string, NewRow>();
  /**
   * The rows that another program would create. The key is the row's UUID, and the value describes the event
   * that would create the row.
   */
  readonly preconditions = new Map<string, string>();
  /** See `FullPassOptions.settledKeys`. */
  readonly settledKeys = new Map<Reconciler, Set<string>>();

  /** @param databases modified in place */
  constructor(databases: MemoryDatabases) {
    this.databases = databases;
    const { icNb } = databases;
    this.view = new ControllerView(this.databases, {
      leader: true,
      mode: "once",
      incompleteTables: new Set(),
      // The current `nb_ic_cfg` is always confirmed, because simulated writes are visible immediately.
      get confirmedNbIcCfg() {
        for (const row of icNb.table("IC_NB_Global")) return row.nb_ic_cfg;
        return null;
      },
    });
    for (const name of DATABASE_NAMES) {
      // The cast is safe, because the change listener does not depend on the schema.
      const database = this.databases[name] as unknown as MemoryDatabase<OvsSchema>;
      database.subscribe((changes: ChangeSet) => {
        this.view.reassignedRows.handleChanges(name, changes, this.view.zone);
        this.view.passCache.run(() => this.#requeueAffectedItems(name, changes));
        for (const { table, uuid, old, new: row } of changes)
          if (old === null && row !== null)
            this.newRows.set(uuid, { table, name: getRowName(row), after: this.preconditions.get(uuid) });
      });
    }
    this.view.refreshIdentity();
  }

  /** Applies planned operations atomically. */
  write(database: DatabaseName, parts: readonly WorkItemOperations[]): Promise<CommitResult> {
    // The cast is safe, because the operations were already type-checked in the reconcilers that planned
    // them.
    const transaction = this.databases[database].transaction() as unknown as Transaction<OvsSchema>;
    applyOperations(transaction, parts);
    return transaction.commit();
  }

  /** Makes the next pass plan the work items that the scheduler would enqueue for these changes. */
  #requeueAffectedItems(database: DatabaseName, changes: ChangeSet): void {
    if (database === "icSb" && changesMisownedRows(this.view, changes)) this.settledKeys.clear();
    const batch = new ChangeBatch(database, changes);
    for (const [reconciler, settled] of this.settledKeys) {
      const keys = collectAffectedKeys(reconciler, this.view, batch);
      if (keys === ALL_KEYS) settled.clear();
      else for (const key of keys) settled.delete(key);
    }
  }
}

/** @param sources must not change while the copies are in use */
export function copyDatabases(sources: ZoneSources): MemoryDatabases {
  return {
    nb: copyDatabase("nb", sources.nb),
    sb: copyDatabase("sb", sources.sb),
    icNb: copyDatabase("icNb", sources.icNb),
    icSb: copyDatabase("icSb", sources.icSb),
  };
}

/** Copies a database by using copy-on-write. `source` must not change while the copy is in use. */
export function copyDatabase<D extends DatabaseName>(
  name: D,
  source: RowSource<Schemas[D]>,
): MemoryDatabase<Schemas[D]> {
  return new MemoryDatabase<Schemas[D]>(SCHEMAS[name], source.serverSchema ?? undefined, source);
}
