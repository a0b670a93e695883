/** From changed rows to the units that they concern. */
import type { ChangeSet, OvsSchema } from "ovsdb-client-ts";
import type {
  ChangeBatchContext,
  DatabaseName,
  RowChange,
  RowOf,
  TableOf,
  ZoneView,
} from "../model/index.ts";
import type { UntypedRow } from "./operations.ts";
import type { Reconciler, Watch } from "./reconciler.ts";
import { ALL_KEYS } from "./reconciler.ts";

/**
 * The keys of a planner's units that some changes of a database concern, some of them more than once;
 * `ALL_KEYS` for every unit. What is in lists is gone through only when the caller does.
 */
export function collectAffectedKeys<S extends OvsSchema>(
  reconciler: Reconciler,
  view: ZoneView,
  batch: ChangeBatch<S>,
): Iterable<string> | typeof ALL_KEYS {
  const keys = new Set<string>();
  const lists = new Set<Iterable<string>>();
  for (const [table, watch] of Object.entries(reconciler.watches[batch.database] ?? {})) {
    for (const change of batch.getChanges(table)) {
      // The changes of a table are of rows of that table, which is what its feed takes.
      const affected = (watch as Watch<unknown>)(change, view, batch);
      if (affected === ALL_KEYS) return ALL_KEYS;
      for (const one of affected) {
        if (typeof one === "string") keys.add(one);
        else lists.add(one);
      }
    }
  }
  // Servers tell rows in no order. In that of their keys, the routes of one transaction are for a few routers
  // instead of hundreds, each of which is a row that the server writes and tells of.
  return concatIterables([reconciler.independent === true ? [...keys].sort() : keys, ...lists]);
}

function* concatIterables(lists: readonly Iterable<string>[]): Generator<string, void, void> {
  for (const list of lists) yield* list;
}

/** The changes of one batch, by table, to be asked for single rows. */
export class ChangeBatch<S extends OvsSchema> implements ChangeBatchContext {
  readonly database: DatabaseName;
  readonly #changes: ChangeSet<S>;
  readonly #tables = new Map<string, RowChange<unknown>[]>();
  #rows: Map<string, UntypedRow | undefined> | null = null;

  constructor(database: DatabaseName, changes: ChangeSet<S>) {
    this.database = database;
    this.#changes = changes;
    for (const change of changes) {
      const known = this.#tables.get(change.table);
      if (known === undefined) this.#tables.set(change.table, [change]);
      else known.push(change);
    }
  }

  get size(): number {
    return this.#changes.length;
  }

  /** The changes of a table's rows. */
  getChanges(table: string): readonly RowChange<unknown>[] {
    return this.#tables.get(table) ?? [];
  }

  getOldRow<D extends DatabaseName, T extends TableOf<D>>(
    database: D,
    _table: T,
    uuid: string,
  ): RowOf<D, T> | undefined {
    if (database !== this.database) return undefined;
    // A uuid occurs in one table only, so the row found is of the table asked for.
    return this.#index().get(uuid) as RowOf<D, T> | undefined;
  }

  #index(): Map<string, UntypedRow | undefined> {
    this.#rows ??= new Map(
      this.#changes.map((change) => [change.uuid, (change.old ?? undefined) as UntypedRow | undefined]),
    );
    return this.#rows;
  }
}
