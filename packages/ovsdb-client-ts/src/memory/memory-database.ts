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
import { ProtocolError, SchemaError, TransactionError, UsageError } from "../support/errors.ts";
import { notifyListeners } from "../support/listeners.ts";
import type { CommitResult } from "../txn/commit.ts";
import type { TransactionPayload } from "../txn/commit-host.ts";
import type { PendingRow } from "../txn/pending-row.ts";
import { createRowNotFoundError } from "../txn/required-rows.ts";
import { Transaction } from "../txn/transaction.ts";
import { newSequentialUuid } from "../txn/uuids.ts";
import type { RowEdit } from "./apply-edits.ts";
import { applyRowEdits } from "./apply-edits.ts";
import type { WritableTable } from "./copy-on-write-table.ts";
import { CopyOnWriteTable } from "./copy-on-write-table.ts";
import { isWaitSatisfied } from "./evaluate-wait.ts";
import type { ReferenceColumns } from "./reference-columns.ts";
import { getReferenceColumns } from "./reference-columns.ts";

/** A source of rows to copy: a replica, a snapshot or another in-memory database. */
export interface CopySource<S extends OvsSchema> {
  table<T extends TableName<S>>(name: T): ReplicaTable<Row<S, T>, ColumnName<S, T>>;
}

/**
 * A writable in-memory database with the same table API as a replica, for offline analysis and dry runs. Like
 * a server, it enforces referential integrity and unique indexes and garbage-collects unreferenced rows.
 * @example
 *   const database = new MemoryDatabase(icSb, parseSchema(schemaOfTheServer));
 *   database.load("Route", replyToSelect.rows);
 *   for (const route of database.table("Route")) console.log(route.ip_prefix);
 */
export class MemoryDatabase<S extends OvsSchema = OvsSchema> {
  /** Schema of the server that the data came from. */
  readonly serverSchema: DatabaseSchema;
  readonly #clientSchema: DatabaseSchema;
  readonly #references: ReferenceColumns;
  readonly #tables: ReadonlyMap<string, WritableTable>;
  readonly #listeners = new Set<(changes: ChangeSet<S>) => void>();
  /** Version of the database contents, incremented by each call to `change`. */
  #version = 0;

  /**
   * @param description the client schema
   * @param server the server's schema. Default: the client schema.
   * @param original the source of the initial rows, which are shared copy-on-write. The source must not
   * change while this database is in use.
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

  /**
   * Returns a table.
   *
   * @throws SchemaError if the table is not in the client schema.
   */
  table<T extends TableName<S>>(name: T): ReplicaTable<Row<S, T>, ColumnName<S, T>> {
    // The cast is safe because `RowLayout` decodes the rows with the columns and types of Row<S, T>.
    return this.#table(name) as unknown as ReplicaTable<Row<S, T>, ColumnName<S, T>>;
  }

  /**
   * Loads rows in `select` result format (RFC 7047 §5.2.2), including `_uuid`, without checking constraints.
   *
   * @throws SchemaError for an unknown table; ProtocolError for a malformed row or a value of the wrong type.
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
   * Like `load`, for rows of a replica or another database with the same client schema. The rows are not copied.
   *
   * @throws SchemaError for an unknown table.
   */
  loadDecoded(table: string, rows: Iterable<AnyRow>): void {
    const store = this.#table(table);
    for (const row of rows) store.set(row._uuid, row);
  }

  /**
   * Removes the given rows without changing or garbage-collecting any other row. Unknown UUIDs are ignored.
   *
   * @throws SchemaError for an unknown table.
   */
  unload(table: string, uuids: Iterable<Uuid>): void {
    const store = this.#table(table);
    for (const uuid of uuids) store.set(uuid, null);
  }

  /**
   * Applies edits atomically, with the same side effects as a server transaction. Returns all resulting
   * changes, in the same format as a replica's changes.
   *
   * @throws TransactionError if a server would reject the edits. The database is then unchanged.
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
    // The cast is safe because the rows in each change match the row type of the changed table.
    const changes = made as unknown as ChangeSet<S>;
    notifyListeners(this.#listeners, changes);
    return changes;
  }

  /** Calls a listener after every change. Returns a function that unsubscribes. */
  subscribe(listener: (changes: ChangeSet<S>) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Creates a transaction whose commit is applied directly to this in-memory database. When one transaction
   * commits, any other transaction that was created before that commit fails with "tryAgain". New rows get
   * ascending UUIDs, so a set of references has the same order each time that a transaction is simulated.
   *
   * @example
   * const trial = new MemoryDatabase(icNb, client.serverSchema, replica);
   * const txn = trial.transaction();
   * txn.insert("Transit_Switch", { name: "ts1" });
   * await txn.commit(); // nothing is sent to the server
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
      createUuid: newSequentialUuid,
      commit: async (work) => this.#commit(version, work),
    });
  }

  #commit(
    version: number,
    { rows, existenceChecks, rawOperationCount: given, operations: buildOperations }: TransactionPayload,
  ): CommitResult {
    const operations = buildOperations(true);
    if (given > 0) throw new UsageError("raw operations are not supported by an in-memory database");
    if (operations.length === 0) return { status: "unchanged" };
    if (version !== this.#version)
      return { status: "tryAgain", reason: "the database changed after the transaction began" };
    for (const [index, operation] of operations.entries()) {
      if (!isJsonObject(operation)) continue;
      const table = String(operation.table);
      const required = existenceChecks.get(operation);
      if (required !== undefined) {
        // A transaction adds an existence check only for a row that it has not found, so the check fails
        // here. The exception is a weak reference to a table outside the client schema, whose rows are
        // unknown.
        if (!this.#tables.has(table)) continue;
        return { status: "error", error: createRowNotFoundError(required, { index, operation }) };
      }
      if (operation.op === "select")
        throw new UsageError(`table ${table}: increment is not supported by an in-memory database`);
      if (
        operation.op === "wait" &&
        !isWaitSatisfied(operation, this.#table(table), this.#getWritableTable(table))
      )
        return { status: "tryAgain", reason: `table ${table} changed after it was read` };
    }
    try {
      this.change(rows.map(toRowEdit));
    } catch (error) {
      if (error instanceof TransactionError) return { status: "error", error };
      throw error;
    }
    const inserted = rows.filter(({ kind }) => kind === "insert");
    return { status: "committed", uuids: new Map(inserted.map(({ uuid }) => [uuid, uuid])) };
  }

  /** Returns the server's table schema, modified to use the client's column types. */
  #getWritableTable(name: string): TableSchema {
    const server = this.serverSchema.tables.get(name);
    if (server === undefined) throw new SchemaError(`the database has no table ${name}`);
    return withClientColumnTypes(server, this.#clientSchema.tables.get(name));
  }

  #layout(name: string): RowLayout {
    const table = this.#clientSchema.tables.get(name);
    if (table === undefined) throw new SchemaError(`the client schema has no table ${name}`);
    return new RowLayout(table, this.serverSchema.tables.get(name));
  }

  #table(name: string): WritableTable {
    const table = this.#tables.get(name);
    if (table === undefined) throw new SchemaError(`the client schema has no table ${name}`);
    return table;
  }
}

/** Creates a row edit from the changes that a transaction has made to one row. */
function toRowEdit({ table, uuid, result }: PendingRow): RowEdit {
  return { table: table.name, uuid, row: result ?? null };
}

function getUntypedTable<S extends OvsSchema>(source: CopySource<S>, name: string): ReplicaTable<AnyRow> {
  return source.table(name as TableName<S>) as unknown as ReplicaTable<AnyRow>;
}

function decodeRow(layout: RowLayout, json: JsonValue): AnyRow {
  if (!isJsonObject(json)) throw new ProtocolError(`table ${layout.table}: a row must be an object`);
  const named = json._uuid;
  const uuid: unknown = Array.isArray(named) && named[0] === "uuid" ? named[1] : undefined;
  if (typeof uuid !== "string" || !isUuid(uuid))
    throw new ProtocolError(`table ${layout.table}: row has no _uuid`);
  return layout.decode(uuid satisfies Uuid, json);
}
