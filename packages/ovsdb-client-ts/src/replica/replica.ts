/**
 * A live, in-memory copy of some tables of a database (RFC 7047 §4.1.5–4.1.7 and ovsdb-server's extensions of
 * it).
 *
 * Invariants: rows are immutable, and unchanged rows stay the same objects, across reconnects too; a batch is
 * applied whole, indexes included, and then announced once; what was announced adds up to what is there.
 */

import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import type { Datum, Uuid } from "../schema/atom.ts";
import type { ColumnName, Row, TableName } from "../schema/infer.ts";
import type { DatabaseSchema, OvsSchema, TableSchema } from "../schema/schema.ts";
import { ConnectionError, OvsdbError, SchemaError } from "../support/errors.ts";
import { notifyListeners } from "../support/listeners.ts";
import type { WaitOptions } from "../support/wait.ts";
import type { AnyChange, ChangeSet } from "./changes.ts";
import { createChangeSet } from "./changes.ts";
import type { Where } from "./conditions.ts";
import { ConditionSet, checkWhere, encodeWhere } from "./conditions.ts";
import type { LiveTable } from "./live-table.ts";
import { LiveTableStore } from "./live-table.ts";
import type { MonitorMethod, OutstandingRequest } from "./monitor.ts";
import { Monitor } from "./monitor.ts";
import type { RefRows } from "./references.ts";
import { extractReferences, getPreviousRows, getReferencedTable } from "./references.ts";
import { RowLayout } from "./row-layout.ts";
import { Snapshot } from "./snapshot.ts";
import type { TableStore } from "./table.ts";
import type {
  ReplicaHost,
  ReplicaLink,
  ReplicaOptions,
  TableRequest,
  TableRequests,
  WhereRequests,
} from "./types.ts";
import { iterateBatches, waitForPredicate } from "./wait.ts";

const emptyTableSchema = (name: string): TableSchema => ({
  name,
  columns: new Map(),
  indexes: [],
  isRoot: false,
  maxRows: Number.POSITIVE_INFINITY,
});

export class ReadReplica<S extends OvsSchema = OvsSchema> implements ReplicaLink {
  readonly #host: ReplicaHost;
  readonly #requests: ReadonlyMap<string, TableRequest>;
  readonly #tables = new Map<string, TableStore>();
  readonly #conditions: ConditionSet;
  readonly #monitor: Monitor;
  readonly #listeners = new Set<(changes: ChangeSet<S>) => void>();
  readonly #stateListeners = new Set<(complete: boolean) => void>();
  #schema: DatabaseSchema | null = null;
  #complete = false;
  #loadedOnce = false;
  #closeError: OvsdbError | null = null;

  /** Replicas are made by `OvsdbClient.replica`, and can write too: see txn/replica.ts. */
  constructor(host: ReplicaHost, requests: TableRequests<S>, options: ReplicaOptions = {}) {
    this.#host = host;
    this.#requests = new Map(
      Object.entries<TableRequest | undefined>(requests).map(([name, request]) => [name, request ?? {}]),
    );
    for (const [name, { where }] of this.#requests) this.#checkWhere(name, where ?? true);
    this.#conditions = new ConditionSet(
      [...this.#requests].map(([name, { where }]) => [name, where ?? true]),
    );
    const subscribe = (listener: (changes: readonly AnyChange[]) => void) => {
      // Made of the same changes, which are typed by their tables.
      return this.subscribe(listener as unknown as (changes: ChangeSet<S>) => void);
    };
    for (const name of this.#requests.keys())
      this.#tables.set(name, new LiveTableStore(this.#layout(name, null), subscribe));
    this.#monitor = new Monitor(
      {
        database: host.database,
        tables: this.#tables,
        conditions: this.#conditions,
        describedTable: (table) => host.describedTable(table),
        conditionColumns: (table) => this.#requests.get(table)?.conditionColumns ?? [],
        onReload: options.onReload,
        apply: (changes) => this.#apply(changes),
        load: (changes) => this.#load(changes),
        failed: (error) => {
          this.#setComplete(false);
          host.reconnect(error);
        },
      },
      options.monitorMethod,
    );
  }

  /**
   * Whether the copy is whole and follows the server. False before the first dump, and while there is no
   * connection: then the rows are those of the last time.
   */
  get complete(): boolean {
    return this.#complete;
  }

  /**
   * Why the replica follows the server no more: it or its client was closed, or can't go on. Null while it
   * does.
   */
  get ended(): OvsdbError | null {
    return this.#closeError;
  }

  get database(): string {
    return this.#host.database;
  }

  /** The database and the server, in words. @internal */
  get source(): string {
    const remote = this.#host.remote();
    return `database ${this.database}${remote === null ? "" : ` at ${remote}`}`;
  }

  /** The monitor method in use, null before the first dump. */
  get monitorMethod(): MonitorMethod | null {
    return this.#monitor.method;
  }

  /**
   * A table of this replica.
   *
   * @throws SchemaError if the replica was made without it.
   * @example for (const ts of replica.table("Transit_Switch")) console.log(ts.name);
   */
  table<T extends TableName<S>>(name: T): LiveTable<Row<S, T>, ColumnName<S, T>> {
    // A store's rows have the columns that the description of this table gave them, which is what Row<S, T>
    // says.
    return this.#store(name) as unknown as LiveTable<Row<S, T>, ColumnName<S, T>>;
  }

  /**
   * All tables as they are now, for good: what a program looks at for a while, or writes to a file. Rows are
   * shared, so that it costs little.
   *
   * @example const { transaction } = replica.snapshot();
   */
  snapshot(): Snapshot<S> {
    return new Snapshot<S>(this.database, this.#monitor.lastTransaction, this.#tables);
  }

  /** All its tables. @internal */
  get tables(): Iterable<TableStore> {
    return this.#tables.values();
  }

  /**
   * The table as transactions see it, whatever its type; undefined if the replica was made without it.
   * @internal
   */
  store(name: string): TableStore | undefined {
    return this.#tables.get(name);
  }

  /** The described schema of a table, as the replica's rows have it. */
  tableSchema(name: string): TableSchema {
    return this.#host.describedTable(name) ?? this.#schema?.tables.get(name) ?? emptyTableSchema(name);
  }

  /**
   * The rows that a reference column points to, in the order of the column: of a map its values, or if these
   * are no references its keys. Those that the replica doesn't hold are left out. With `before`, a batch of
   * changes, the rows are given as they were before it: so the old contents of a row lead to others that were
   * deleted together with it.
   *
   * @throws SchemaError if the column holds no references, or the replica was made without the table that
   *   they lead to.
   * @example replica.deref("Gateway", gateway, "encaps"); // Row<…, "Encap">[]
   * @example replica.deref("Gateway", change.old, "encaps", { before: changes });
   */
  deref<T extends TableName<S>, C extends ColumnName<S, T>>(
    table: T,
    row: Row<S, T>,
    column: C,
    { before }: { readonly before?: ChangeSet<S> } = {},
  ): RefRows<S, Row<S, T>[C]> {
    const described = this.tableSchema(table).columns.get(column);
    const target = described === undefined ? null : getReferencedTable(described);
    const store = target === null ? undefined : this.#tables.get(target);
    if (described === undefined || store === undefined) {
      throw new SchemaError(
        `${table}.${column} can't be followed: it refers to ${target ?? "nothing"}, which the replica doesn't hold`,
      );
    }
    // A column's type that follows from the description is a Datum; the store holds rows of the table that it
    // refers to.
    const uuids = extractReferences(row[column] as Datum, described);
    // The same changes without their types.
    const earlier = before && getPreviousRows(before as unknown as readonly AnyChange[]);
    const rows = uuids.flatMap((uuid) => {
      if (typeof uuid !== "string") return [];
      const old = earlier?.get(uuid);
      return (old === undefined ? store.get(uuid) : old) ?? [];
    });
    return rows as unknown as RefRows<S, Row<S, T>[C]>;
  }

  /**
   * Resolves once the copy is complete.
   *
   * @throws TimeoutError; ConnectionError if the client is closed; SchemaError if the server can't be asked
   *   for these rows; `signal.reason`.
   * @example const replica = await client.replica({ Gateway: {} }).synced({ timeout: 5000 });
   */
  async synced(options: WaitOptions = {}): Promise<this> {
    await this.when(() => true, options);
    return this;
  }

  /**
   * Waits for a condition on the copy: tried now if it is complete, and after each later batch.
   *
   * @returns what `predicate` returned, once that is neither undefined nor false.
   * @throws as `synced`, and what `predicate` throws.
   * @example await replica.when((r) => r.table("Transit_Switch").index(["name"]).get("ts1"), { timeout: 5000 });
   */
  when<R>(predicate: (replica: this) => R | undefined | false, options: WaitOptions = {}): Promise<R> {
    return waitForPredicate(this, () => predicate(this), options);
  }

  /**
   * Calls a function after each batch, synchronously, with all that the batch changed. Returns what ends the
   * subscription.
   *
   * @example replica.subscribe((changes) => { for (const c of changes) if (c.table === "Route") console.log(c.old, c.new); });
   */
  subscribe(listener: (changes: ChangeSet<S>) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Calls a function when `complete` has changed, after the batch that completed the copy was announced.
   * Returns what ends the subscription.
   *
   * @example replica.onStateChange((complete) => console.log(complete ? "up to date" : "disconnected"));
   */
  onStateChange(listener: (complete: boolean) => void): () => void {
    this.#stateListeners.add(listener);
    return () => this.#stateListeners.delete(listener);
  }

  /**
   * The batches from the first step of the iteration on, one after the other; ends when the replica is
   * closed.
   *
   * @throws `signal.reason`.
   * @example for await (const changes of replica.changes({ signal })) console.log(changes.length);
   */
  changes(options: { readonly signal?: AbortSignal } = {}): AsyncGenerator<ChangeSet<S>, void, void> {
    return iterateBatches<ChangeSet<S>>(this, options.signal);
  }

  /**
   * Changes which rows the replica holds. Resolves once the server has acknowledged, that is when all rows
   * that satisfy the new conditions are there; rows that no longer do go away like deleted ones. A table that
   * is not named keeps its condition.
   *
   * @throws SchemaError for a condition that can't be right; RequestError if the server refuses it, which
   *   then changes nothing; ConnectionError if the replica or its client is closed.
   * @example await replica.setConditions({ Route: [["transit_switch", "==", "ts1"]] });
   */
  setConditions(requests: WhereRequests<S>): Promise<void> {
    const changes: [string, Where][] = [];
    try {
      if (this.#closeError !== null) throw this.#closeError;
      for (const [table, where] of Object.entries<Where | undefined>(requests)) {
        this.#store(table);
        if (where === undefined) continue;
        this.#checkWhere(table, where);
        changes.push([table, where]);
      }
    } catch (error) {
      return Promise.reject(error);
    }
    const done = this.#conditions.request(changes);
    this.#monitor.changeConditions();
    return done;
  }

  /**
   * Whether the replica holds all rows that satisfy the table's present condition.
   *
   * @example if (replica.conditionsAcknowledged("Route")) plan();
   */
  conditionsAcknowledged(table: TableName<S>): boolean {
    return this.#conditions.isAcknowledged(table);
  }

  /**
   * Stops following the server. The rows stay as they are.
   *
   * @example replica.close();
   */
  close(): void {
    if (this.#closeError !== null) return;
    this.#monitor.cancel();
    this.#host.detach(this);
    this.end(new ConnectionError(`the replica of database ${this.#host.database} is closed`));
  }

  /** `using` closes the replica at the end of the block. */
  [Symbol.dispose](): void {
    this.close();
  }

  /** @internal */
  up(connection: Connection, schema: DatabaseSchema): void {
    if (this.#closeError !== null) return;
    const before = [...this.#tables.values()].map(({ layout }) => layout.signature);
    this.#schema = schema;
    for (const [name, store] of this.#tables) store.layout = this.#layout(name, schema);
    const resume = [...this.#tables.values()].every(({ layout }, i) => layout.signature === before[i]);
    try {
      for (const name of this.#tables.keys()) this.#checkWhere(name, this.#conditions.desired(name));
    } catch (error) {
      // Without a description only now can be said that this will never work.
      this.#host.detach(this);
      this.end(error instanceof OvsdbError ? error : new SchemaError(String(error), { cause: error }));
      return;
    }
    this.#monitor.up(connection, schema, resume);
  }

  /** @internal */
  down(): void {
    this.#monitor.down();
    this.#setComplete(false);
  }

  /** @internal */
  suspend(): void {
    this.#monitor.cancel();
    this.#setComplete(false);
  }

  /** @internal */
  get outstanding(): OutstandingRequest {
    return this.#monitor.outstanding;
  }

  /** @internal */
  notification(method: string, params: readonly JsonValue[]): void {
    this.#monitor.notification(method, params);
  }

  /** @internal */
  end(error: OvsdbError): void {
    this.#closeError = error;
    this.#conditions.rejectAll(error);
    this.#complete = false;
    notifyListeners(this.#stateListeners, false);
  }

  #layout(name: string, schema: DatabaseSchema | null): RowLayout {
    const server = schema?.tables.get(name);
    return new RowLayout(
      this.#host.describedTable(name) ?? server ?? emptyTableSchema(name),
      server,
      this.#requests.get(name)?.columns,
    );
  }

  /** @throws SchemaError for a condition that is wrong, as far as that can be said now. */
  #checkWhere(name: string, where: Where): void {
    const described = this.#host.describedTable(name);
    const server = this.#schema?.tables.get(name);
    if (described !== undefined) checkWhere(where, described);
    else if (server !== undefined) encodeWhere(where, server, undefined);
  }

  #store(name: string): TableStore {
    const store = this.#tables.get(name);
    if (store === undefined)
      throw new SchemaError(`the replica of database ${this.#host.database} was made without table ${name}`);
    return store;
  }

  #load(changes: AnyChange[]): void {
    const wasComplete = this.#complete;
    this.#complete = true;
    this.#host.loaded();
    this.#apply(changes);
    // A listener may have closed it meanwhile.
    if (this.#complete && !wasComplete) notifyListeners(this.#stateListeners, true);
  }

  #apply(changes: AnyChange[]): void {
    for (const change of changes) this.#tables.get(change.table)?.set(change.uuid as Uuid, change.new);
    const initial = !this.#loadedOnce;
    this.#loadedOnce = true;
    if (changes.length === 0 && !initial) return;
    // The untyped changes come from tables whose rows have the described columns: the same step as in
    // `table`.
    const made = createChangeSet(changes, initial) as unknown as ChangeSet<S>;
    this.#host.updated(made as unknown as ChangeSet);
    notifyListeners(this.#listeners, made);
  }

  #setComplete(complete: boolean): void {
    if (this.#complete === complete) return;
    this.#complete = complete;
    notifyListeners(this.#stateListeners, complete);
  }
}
