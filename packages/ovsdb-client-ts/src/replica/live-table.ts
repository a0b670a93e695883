import type { Uuid } from "../schema/atom.ts";
import { datumEquals } from "../schema/atom.ts";
import { is, requireArguments } from "../support/arguments.ts";
import { SchemaError } from "../support/errors.ts";
import { callListener } from "../support/listeners.ts";
import type { AnyChange } from "./changes.ts";
import type { OrderedIndex } from "./ordered-index.ts";
import { OrderedRowIndex } from "./ordered-index.ts";
import { extractReferences, getReferencedTable } from "./references.ts";
import type { AnyRow, RowLayout } from "./row-layout.ts";
import type { ReplicaTable } from "./table.ts";
import { TableStore } from "./table.ts";

/**
 * Callbacks for individual row changes. They are called after the whole batch of changes has been applied to
 * the replica.
 */
export interface RowHandlers<R> {
  readonly insert?: (row: R) => void;
  /**
   * Called when a row is updated. If the only change is the insertion or deletion of a referenced row, `row`
   * and `old` are the same object.
   */
  readonly update?: (row: R, old: R) => void;
  /** Called for a deleted row, with the contents that the row had before the deletion. */
  readonly delete?: (row: R) => void;
}

const ROW_HANDLERS = is.object<RowHandlers<AnyRow>>({
  insert: is.function,
  update: is.function,
  delete: is.function,
});

/** Selects the changes to report. */
export interface RowFilter<R, C extends string> {
  /** If set, an update is reported only when one of these columns has changed. */
  readonly columns?: readonly C[];
  /**
   * If set, only matching rows are reported. A row that starts to match is reported as inserted, and a row
   * that no longer matches is reported as deleted.
   */
  readonly where?: (row: R) => boolean;
  /**
   * The reference columns to watch. When a referenced row is added to or removed from the replica, the
   * referencing row is reported as updated.
   */
  readonly references?: readonly C[];
}

const ROW_FILTER = is.object<RowFilter<AnyRow, string>>({
  columns: is.strings,
  where: is.function,
  references: is.strings,
});

/** A replica table with change events and ordered indexes. */
export interface LiveTable<R extends { readonly _uuid: Uuid } = AnyRow, C extends string = string>
  extends ReplicaTable<R, C> {
  /**
   * Calls the handlers for each subsequent row change. Returns a function that unsubscribes.
   * @example
   *   const end = replica.table("Gateway").on(
   *     { insert: (gateway) => console.log(gateway.name), delete: (gateway) => console.log("gone", gateway.name) },
   *     { where: (gateway) => gateway.availability_zone === az1 },
   *   );
   */
  on(handlers: RowHandlers<R>, filter?: RowFilter<R, C>): () => void;
  /**
   * Returns a cached index that orders the rows by the given scalar or optional columns.
   *
   * @throws SchemaError for a set, map or unknown column.
   * @example for (const route of replica.table("Route").ordered(["ip_prefix"])) console.log(route.ip_prefix);
   */
  ordered(columns: readonly C[]): OrderedIndex<R>;
}

type Subscribe = (listener: (changes: readonly AnyChange[]) => void) => () => void;

export class LiveTableStore extends TableStore implements LiveTable {
  readonly #subscribe: Subscribe;
  readonly #ordered = new Map<string, OrderedRowIndex>();

  /** @param subscribe registers a listener for each batch of changes to the replica */
  constructor(layout: RowLayout, subscribe: Subscribe) {
    super(layout);
    this.#subscribe = subscribe;
  }

  ordered(columns: readonly string[]): OrderedIndex<AnyRow> {
    const name = columns.join(" ");
    const known = this.#ordered.get(name);
    if (known !== undefined) return known;
    for (const column of columns) {
      const kind = this.layout.column(column)?.kind;
      if (kind !== "scalar" && kind !== "optional")
        throw new SchemaError(
          `table ${this.name}: cannot order rows by ${kind ?? "unknown"} column ${column}`,
        );
    }
    const made = new OrderedRowIndex(this, columns);
    this.#ordered.set(name, made);
    return made;
  }

  override set(uuid: Uuid, row: AnyRow | null): void {
    const old = this.#ordered.size === 0 ? undefined : this.get(uuid);
    super.set(uuid, row);
    for (const rows of this.#ordered.values()) rows.replace(old, row ?? undefined);
  }

  on(handlers: RowHandlers<AnyRow>, filter: RowFilter<AnyRow, string> = {}): () => void {
    requireArguments(arguments, { handlers: is.required(ROW_HANDLERS), filter: ROW_FILTER });
    return this.#subscribe((changes) => {
      const notified = new Set<Uuid>();
      for (const change of changes) {
        if (change.table !== this.name) continue;
        if (filter.references !== undefined) notified.add(change.uuid);
        notifyRowChange(change, handlers, filter);
      }
      for (const column of filter.references ?? [])
        this.#notifyReferrers(column, changes, notified, handlers, filter);
    });
  }

  /** Reports an unchanged row as updated if one of its referenced rows was inserted or deleted. */
  #notifyReferrers(
    name: string,
    changes: readonly AnyChange[],
    notified: Set<Uuid>,
    { update }: RowHandlers<AnyRow>,
    { where }: RowFilter<AnyRow, string>,
  ): void {
    const column = this.layout.column(name);
    const target = column === undefined ? null : getReferencedTable(column);
    if (column === undefined || target === null || update === undefined) return;
    const referrers = this.indexBy(`references ${name}`, (row) =>
      extractReferences(row[name] ?? null, column),
    );
    for (const { table, uuid, old, new: now } of changes) {
      if (table !== target || (old !== null && now !== null)) continue;
      for (const row of referrers.find(uuid)) {
        if (notified.has(row._uuid) || where?.(row) === false) continue;
        notified.add(row._uuid);
        callListener(() => update(row, row));
      }
    }
  }
}

function notifyRowChange(
  change: AnyChange,
  handlers: RowHandlers<AnyRow>,
  { where = () => true, columns }: RowFilter<AnyRow, string>,
): void {
  callListener(() => {
    const old = change.old !== null && where(change.old) ? change.old : null;
    const row = change.new !== null && where(change.new) ? change.new : null;
    if (row === null) {
      if (old !== null) handlers.delete?.(old);
    } else if (old === null) handlers.insert?.(row);
    else if (columns?.every((name) => datumEquals(old[name] ?? null, row[name] ?? null)) !== true)
      handlers.update?.(row, old);
  });
}
