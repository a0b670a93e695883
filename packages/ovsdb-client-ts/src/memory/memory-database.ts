/** Rows without a server: of a snapshot, or of what a program would like to try before it does it. */

import type { JsonValue } from "../jsonrpc/json.ts";
import { isJsonObject } from "../jsonrpc/json.ts";
import type { ChangeSet } from "../replica/changes.ts";
import { createChangeSet } from "../replica/changes.ts";
import type { AnyRow } from "../replica/row-layout.ts";
import { RowLayout, withClientColumnTypes } from "../replica/row-layout.ts";
import type { ReplicaTable } from "../replica/table.ts";
import { TableStore } from "../replica/table.ts";
import type { Uuid } from "../schema/atom.ts";
import { isUuid } from "../schema/atom.ts";
import type { ColumnName, Row, TableName } from "../schema/infer.ts";
import type { DatabaseSchema, OvsSchema, TableSchema } from "../schema/schema.ts";
import { parseConstantSchema } from "../schema/schema.ts";
import { OvsdbError, ProtocolError, SchemaError, TransactionError } from "../support/errors.ts";
import { notifyListeners } from "../support/listeners.ts";
import type { CommitResult } from "../txn/commit.ts";
import type { TransactionPayload } from "../txn/commit-host.ts";
import type { PendingRow } from "../txn/pending-row.ts";
import { Transaction } from "../txn/transaction.ts";
import type { RowEdit } from "./apply-edits.ts";
import { applyRowEdits } from "./apply-edits.ts";
import type { WritableTable } from "./copy-on-write-table.ts";
import { CopyOnWriteTable } from "./copy-on-write-table.ts";
import { isWaitSatisfied } from "./evaluate-wait.ts";
import type { ReferenceColumns } from "./reference-columns.ts";
import { getReferenceColumns } from "./reference-columns.ts";

/** Whatever has rows to be copied: a replica, or another database in memory. */
export interface CopySource<S extends OvsSchema> {
  table<T extends TableName<S>>(name: T): ReplicaTable<Row<S, T>, ColumnName<S, T>>;
}

/**
 * A database in memory, with the tables, indexes and rows of a replica. It can be written to, and keeps what
 * a server keeps: references lead somewhere, rows that nothing holds are gone, unique indexes are unique.
 *
 * @example
 * const database = new MemoryDatabase(icSb, parseSchema(schemaOfTheServer));
 * database.load("Route", replyToSelect.rows);
 * for (const route of database.table("Route")) console.log(route.ip_prefix);
 */
export class MemoryDatabase<S extends OvsSchema = OvsSchema> {
  /** What the server has, or had. */
  readonly serverSchema: DatabaseSchema;
  readonly #clientSchema: DatabaseSchema;
  readonly #references: ReferenceColumns;
  readonly #tables: ReadonlyMap<string, WritableTable>;
  readonly #listeners = new Set<(changes: ChangeSet<S>) => void>();
  /** How often it has been written to. */
  #version = 0;

  /**
   * @param description the tables and columns that the program knows
   * @param server what the server has of them. Default: all.
   * @param original where the rows are: nothing that is written here is written there. It must not change
   *   while this is in use.
   */
  constructor(description: S, server?: DatabaseSchema, original?: CopySource<S>) {
    this.#clientSchema = parseConstantSchema(description);
    this.#references = getReferenceColumns(this.#clientSchema);
    this.serverSchema = server ?? this.#clientSchema;
    this.#tables = new Map(
      [...this.#clientSchema.tables.keys()].map((name) => [
        name,
        original === undefined
          ? new TableStore(this.#layout(name))
          : new CopyOnWriteTable(getUntypedTable(original, name)),
      ]),
    );
  }

  /** @throws SchemaError if the program doesn't describe it. */
  table<T extends TableName<S>>(name: T): ReplicaTable<Row<S, T>, ColumnName<S, T>> {
    // As in a replica: a store's rows have the columns that the description of this table gave them.
    return this.#table(name) as unknown as ReplicaTable<Row<S, T>, ColumnName<S, T>>;
  }

  /**
   * Puts rows into a table as they are, in the form in which `select` gives them (RFC 7047 §5.2.2), `_uuid`
   * included.
   *
   * @throws SchemaError without such a table; ProtocolError for what is no row, and for values of another
   *   type than the column's.
   */
  load(table: string, rows: Iterable<JsonValue>): void {
    const store = this.#table(table);
    const layout = this.#layout(table);
    for (const json of rows) {
      const row = decodeRow(layout, json);
      store.set(row._uuid, row);
    }
  }

  /**
   * Takes rows out of a table, and touches nothing else. Those that are not there don't matter.
   *
   * @throws SchemaError without such a table
   */
  unload(table: string, uuids: Iterable<Uuid>): void {
    const store = this.#table(table);
    for (const uuid of uuids) store.set(uuid, null);
  }

  /**
   * Changes rows at once, and whatever follows from that, as a server does for a transaction. Returns all
   * that changed, in the form in which replicas announce it.
   *
   * @throws TransactionError for what a server would refuse; then nothing has changed.
   */
  change(edits: Iterable<RowEdit>): ChangeSet<S> {
    const [tables, clientSchema, server, references] = [
      this.#tables,
      this.#clientSchema,
      this.serverSchema,
      this.#references,
    ];
    const made = createChangeSet(applyRowEdits({ tables, clientSchema, server, references }, edits), false);
    this.#version++;
    // As in a replica: rows are typed by the table that they are in.
    const changes = made as unknown as ChangeSet<S>;
    notifyListeners(this.#listeners, changes);
    return changes;
  }

  /** Calls a listener for every change, until the function that is returned is called. */
  subscribe(listener: (changes: ChangeSet<S>) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * A transaction as a replica makes them, whose `commit` writes here, and at once. Others that were begun
   * before that can't be committed any more ("tryAgain").
   *
   * @example
   * const trial = new MemoryDatabase(icNb, client.serverSchema, replica);
   * const txn = trial.transaction();
   * txn.insert("Transit_Switch", { name: "ts1" });
   * await txn.commit(); // no server knows of it
   */
  transaction(): Transaction<S> {
    const version = this.#version;
    return new Transaction<S>({
      table: (name) => this.#getWritableTable(name),
      rowSchema: (name) => this.#clientSchema.tables.get(name) ?? this.#getWritableTable(name),
      row: (table, uuid) => this.#tables.get(table)?.get(uuid),
      rows: (table) => this.#tables.get(table) ?? [],
      find: (table, column, value) => this.#tables.get(table)?.index([column]).find(value) ?? [],
      isMonitored: (table, column) => this.#tables.get(table)?.has(column) === true,
      commit: async (work) => this.#commit(version, work),
    });
  }

  #commit(
    version: number,
    { rows, rawOperationCount: given, operations: buildOperations }: TransactionPayload,
  ): CommitResult {
    const operations = buildOperations(true);
    if (given > 0) throw new OvsdbError("transaction", "operations as they are need a server");
    if (operations.length === 0) return { status: "unchanged" };
    if (version !== this.#version) return { status: "tryAgain", reason: "other rows were written meanwhile" };
    for (const operation of operations) {
      if (!isJsonObject(operation)) continue;
      const table = String(operation.table);
      if (operation.op === "select")
        throw new OvsdbError("transaction", `table ${table}: no server counts here`);
      if (
        operation.op === "wait" &&
        !isWaitSatisfied(operation, this.#table(table), this.#getWritableTable(table))
      )
        return { status: "tryAgain", reason: `table ${table} is not as it was read` };
    }
    try {
      this.change(rows.flatMap(toRowEdits));
    } catch (error) {
      if (error instanceof TransactionError) return { status: "error", error };
      throw error;
    }
    const inserted = rows.filter(({ kind }) => kind === "insert");
    return { status: "committed", uuids: new Map(inserted.map(({ uuid }) => [uuid, uuid])) };
  }

  /** A table with what the server has of it. */
  #getWritableTable(name: string): TableSchema {
    const server = this.serverSchema.tables.get(name);
    if (server === undefined) throw new SchemaError(`the database has no table ${name}`);
    return withClientColumnTypes(server, this.#clientSchema.tables.get(name));
  }

  #layout(name: string): RowLayout {
    const table = this.#clientSchema.tables.get(name);
    if (table === undefined) throw new SchemaError(`the program describes no table ${name}`);
    return new RowLayout(table, this.serverSchema.tables.get(name));
  }

  #table(name: string): WritableTable {
    const table = this.#tables.get(name);
    if (table === undefined) throw new SchemaError(`the program describes no table ${name}`);
    return table;
  }
}

/** Rows that are not there can't be written to, nor deleted: no server minds. */
function toRowEdits({ table, uuid, kind, old, result }: PendingRow): RowEdit[] {
  if (kind !== "insert" && old === undefined) return [];
  return [{ table: table.name, uuid, row: result ?? null }];
}

function getUntypedTable<S extends OvsSchema>(source: CopySource<S>, name: string): ReplicaTable<AnyRow> {
  return source.table(name as TableName<S>) as unknown as ReplicaTable<AnyRow>;
}

function decodeRow(layout: RowLayout, json: JsonValue): AnyRow {
  if (!isJsonObject(json)) throw new ProtocolError(`table ${layout.table}: a row must be an object`);
  const { _uuid: named, ...columns } = json;
  const uuid: unknown = Array.isArray(named) && named[0] === "uuid" ? named[1] : undefined;
  if (typeof uuid !== "string" || !isUuid(uuid))
    throw new ProtocolError(`table ${layout.table}: a row without _uuid`);
  return layout.decode(uuid satisfies Uuid, columns);
}
