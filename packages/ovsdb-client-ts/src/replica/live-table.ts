/** A replica's table, whose rows can be followed one by one. */

import type { Uuid } from "../schema/atom.ts";
import { datumEquals } from "../schema/atom.ts";
import { SchemaError } from "../support/errors.ts";
import { callListener } from "../support/listeners.ts";
import type { AnyChange } from "./changes.ts";
import type { OrderedIndex } from "./ordered-index.ts";
import { OrderedRowIndex } from "./ordered-index.ts";
import { extractReferences, getReferencedTable } from "./references.ts";
import type { AnyRow, RowLayout } from "./row-layout.ts";
import type { ReplicaTable } from "./table.ts";
import { TableStore } from "./table.ts";

/** What is called for each row, after the whole batch was applied. */
export interface RowHandlers<R> {
  readonly insert?: (row: R) => void;
  /** Also with the same row twice: when only a row that it refers to came or went. */
  readonly update?: (row: R, old: R) => void;
  /** With the row as it was last. */
  readonly delete?: (row: R) => void;
}

/** Which changes are told. */
export interface RowFilter<R, C extends string> {
  /** Updates are told only if one of these columns has changed. */
  readonly columns?: readonly C[];
  /**
   * Only these rows. One that comes to be among them counts as inserted, one that ceases to be as deleted.
   */
  readonly where?: (row: R) => boolean;
  /**
   * Columns that refer to rows of the replica: a row counts as updated, too, when one that it refers to there
   * comes or goes.
   */
  readonly references?: readonly C[];
}

/** A table of a replica that follows its server. */
export interface LiveTable<R extends { readonly _uuid: Uuid } = AnyRow, C extends string = string>
  extends ReplicaTable<R, C> {
  /**
   * Calls functions for each row that changes from now on. Returns what ends that.
   *
   * @example
   * const end = replica.table("Gateway").on(
   *   { insert: (gateway) => console.log(gateway.name), delete: (gateway) => console.log("gone", gateway.name) },
   *   { where: (gateway) => gateway.availability_zone === az1 },
   * );
   */
  on(handlers: RowHandlers<R>, filter?: RowFilter<R, C>): () => void;
  /**
   * The rows in the order of some columns, none of them a set or map. Asked for again it is the same one.
   *
   * @throws SchemaError for other columns.
   * @example for (const route of replica.table("Route").ordered(["ip_prefix"])) console.log(route.ip_prefix);
   */
  ordered(columns: readonly C[]): OrderedIndex<R>;
}

type Subscribe = (listener: (changes: readonly AnyChange[]) => void) => () => void;

export class LiveTableStore extends TableStore implements LiveTable {
  readonly #subscribe: Subscribe;
  readonly #ordered = new Map<string, OrderedRowIndex>();

  /** @param subscribe has a function called after each batch of the replica */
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
          `table ${this.name}: rows can't be in the order of column ${column}, ${kind ?? "unknown"}`,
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

  /** Tells of rows that are the same, and refer to others that came or went. */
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
