/**
 * A live in-memory cache of selected tables (RFC 7047 §4.1.5–4.1.7 and the ovsdb-server extensions).
 *
 * Invariants:
 * - Rows are immutable. An unchanged row remains the same object, even across reconnects.
 * - Each batch of changes is applied to all tables and indexes first, and is then emitted once to listeners.
 * - Replaying all emitted changes yields the current contents.
 */

import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import type { Datum, Uuid } from "../schema/atom.ts";
import type { ColumnName, Row, TableName } from "../schema/infer.ts";
import type { DatabaseSchema, OvsSchema, TableSchema } from "../schema/schema.ts";
import { is, requireArguments } from "../support/arguments.ts";
import { ConnectionError, OvsdbError, SchemaError } from "../support/errors.ts";
import { notifyListeners } from "../support/listeners.ts";
import type { WaitOptions } from "../support/wait.ts";
import { WAIT_OPTIONS } from "../support/wait.ts";
import type { AnyChange, ChangeSet } from "./changes.ts";
import { createChangeSet } from "./changes.ts";
import type { Where } from "./conditions.ts";
import { ConditionSet, checkWhere, encodeWhere } from "./conditions.ts";
import type { LiveTable } from "./live-table.ts";
import { LiveTableStore } from "./live-table.ts";
import type { MonitorMethod, OutstandingRequest } from "./monitor.ts";
import { Monitor } from "./monitor.ts";
import type { RowLister } from "./part-loader.ts";
import type { RefRows } from "./references.ts";
import { extractReferences, getPreviousRows, getReferencedTable } from "./references.ts";
import { RowLayout } from "./row-layout.ts";
import { SentRows } from "./sent-rows.ts";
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
import type { Falsy } from "./wait.ts";
import { iterateBatches, waitForPredicate } from "./wait.ts";

const emptyTableSchema = (name: string): TableSchema => ({
  name,
  columns: new Map(),
  indexes: [],
  isRoot: false,
  maxRows: Number.POSITIVE_INFINITY,
});

/** The read-only part of `Replica`, with the same type parameters. */
export class ReadReplica<S extends OvsSchema = OvsSchema, M extends OvsSchema = S> implements ReplicaLink {
  /** @internal */
  readonly sentRows = new SentRows();
  readonly #host: ReplicaHost;
  readonly #requests: ReadonlyMap<string, TableRequest>;
  readonly #tables = new Map<string, TableStore>();
  readonly #conditions: ConditionSet;
  readonly #monitor: Monitor;
  readonly #listeners = new Set<(changes: ChangeSet<M>) => void>();
  readonly #stateListeners = new Set<(complete: boolean) => void>();
  #schema: DatabaseSchema | null = null;
  #complete = false;
  #loadedOnce = false;
  #hasFailed = false;
  #closeError: OvsdbError | null = null;

  /**
   * Do not call this constructor directly. Use `OvsdbClient.replica`, which returns the writable subclass in
   * txn/writable-replica.ts.
   */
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
      // The cast is safe because typed and untyped changes are the same objects at run time.
      return this.subscribe(listener as unknown as (changes: ChangeSet<M>) => void);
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
   * Whether the replica is in sync with the server. The value is false before the first dump and while the
   * client is disconnected. While the value is false, the rows may be stale.
   */
  get complete(): boolean {
    return this.#complete;
  }

  /**
   * The error that ended replication, for example because the replica or its client was closed. Null while
   * replication continues.
   */
  get ended(): OvsdbError | null {
    return this.#closeError;
  }

  get database(): string {
    return this.#host.database;
  }

  /** Database and server name, for messages. @internal */
  get source(): string {
    const remote = this.#host.remote();
    return `database ${this.database}${remote === null ? "" : ` at ${remote}`}`;
  }

  /** The monitor method in use; null before the first dump. */
  get monitorMethod(): MonitorMethod | null {
    return this.#monitor.method;
  }

  /**
   * Returns a table.
   *
   * @throws SchemaError if the replica does not include the table.
   * @example for (const ts of replica.table("Transit_Switch")) console.log(ts.name);
   */
  table<T extends TableName<M>>(name: T): LiveTable<Row<M, T>, ColumnName<M, T>> {
    // The cast is safe because `RowLayout` decodes the rows with the columns and types of Row<M, T>.
    return this.#store(name) as unknown as LiveTable<Row<M, T>, ColumnName<M, T>>;
  }

  /**
   * Returns an immutable snapshot of all tables. This is cheap because rows are shared.
   * @example const { transaction } = replica.snapshot();
   */
  snapshot(): Snapshot<M> {
    return new Snapshot<M>(this.database, this.#monitor.lastTransaction, this.#tables);
  }

  /** @internal */
  get tables(): Iterable<TableStore> {
    return this.#tables.values();
  }

  /**
   * Returns the untyped table, or undefined if the replica does not include it.
   * @internal
   */
  store(name: string): TableStore | undefined {
    return this.#tables.get(name);
  }

  /**
   * Returns the schema of a table's rows. Uses the client schema if the client has one. Otherwise, uses the
   * server's schema.
   */
  tableSchema(name: string): TableSchema {
    return this.#host.describedTable(name) ?? this.#schema?.tables.get(name) ?? emptyTableSchema(name);
  }

  /**
   * Returns the rows referenced by a column, in the order of the references. For a map column, the values are
   * used if they are references; otherwise, the keys are used. Rows that are not in the replica are omitted.
   *
   * If a batch of changes is passed as `before`, the rows are returned as they were before that batch. The
   * caller can then resolve a deleted row's references even if the same batch deleted the referenced rows.
   *
   * @throws SchemaError if the column is not a reference or the replica does not include the target table.
   * @example replica.deref("Gateway", gateway, "encaps"); // Row<…, "Encap">[]
   * @example replica.deref("Gateway", change.old, "encaps", { before: changes });
   */
  deref<T extends TableName<M>, C extends ColumnName<M, T>>(
    table: T,
    row: Row<M, T>,
    column: C,
    { before }: { readonly before?: ChangeSet<M> } = {},
  ): RefRows<M, Row<M, T>[C]> {
    const described = this.tableSchema(table).columns.get(column);
    const target = described === undefined ? null : getReferencedTable(described);
    const store = target === null ? undefined : this.#tables.get(target);
    if (described === undefined || store === undefined) {
      throw new SchemaError(
        `cannot dereference ${table}.${column}: ${target === null ? "not a reference column" : `the replica does not include table ${target}`}`,
      );
    }
    // The casts are safe because every inferred column type is a Datum, and `store` is the referenced table.
    const uuids = extractReferences(row[column] as Datum, described);
    const earlier = before && getPreviousRows(before as unknown as readonly AnyChange[]);
    const rows = uuids.flatMap((uuid) => {
      if (typeof uuid !== "string") return [];
      const old = earlier?.get(uuid);
      return (old === undefined ? store.get(uuid) : old) ?? [];
    });
    return rows as unknown as RefRows<M, Row<M, T>[C]>;
  }

  /**
   * Waits until the replica is complete, that is, in sync with the server.
   *
   * @throws TimeoutError; ConnectionError if the client is closed; SchemaError if a condition is invalid for
   * the server's schema; `signal.reason`.
   * @example const replica = await client.replica({ Gateway: {} }).synced({ timeout: 5000 });
   */
  async synced(options: WaitOptions = {}): Promise<this> {
    await this.when(() => true, options);
    return this;
  }

  /**
   * Waits until `predicate` succeeds. The predicate is called immediately if the replica is in sync with the
   * server, and again after each batch of changes.
   *
   * The wait continues while the result is falsy (undefined, null, false, "" or 0) or an empty array, Map or
   * Set. To wait for one of these values, return a comparison.
   *
   * @returns the first other result of `predicate`.
   * @throws any error thrown by `synced` or `predicate`; UsageError if `predicate` returns a promise.
   * @example await replica.when((r) => r.table("Transit_Switch").index(["name"]).get("ts1"), { timeout: 5000 });
   */
  when<R>(predicate: (replica: this) => R | Falsy, options: WaitOptions = {}): Promise<R> {
    requireArguments(arguments, { predicate: is.required(is.function), options: WAIT_OPTIONS });
    return waitForPredicate(this, () => predicate(this), options);
  }

  /**
   * Calls a listener synchronously with the changes of each batch. Returns a function that unsubscribes.
   * @example replica.subscribe((changes) => { for (const c of changes) if (c.table === "Route") console.log(c.old, c.new); });
   */
  subscribe(listener: (changes: ChangeSet<M>) => void): () => void {
    requireArguments(arguments, { listener: is.required(is.function) });
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Calls a listener when the `complete` property changes. If a batch of changes brings the replica into
   * sync, subscribers receive that batch before this listener is called. Returns a function that
   * unsubscribes.
   * @example replica.onStateChange((complete) => console.log(complete ? "up to date" : "disconnected"));
   */
  onStateChange(listener: (complete: boolean) => void): () => void {
    requireArguments(arguments, { listener: is.required(is.function) });
    this.#stateListeners.add(listener);
    return () => this.#stateListeners.delete(listener);
  }

  /**
   * Iterates over batches of row changes, starting at the first call of `next`. The iteration ends when the
   * caller closes the replica or its client.
   *
   * @throws `signal.reason`; the error that has ended replication, such as a lost connection with `retry: false`.
   * @example for await (const changes of replica.changes({ signal })) console.log(changes.length);
   */
  changes(options: { readonly signal?: AbortSignal } = {}): AsyncGenerator<ChangeSet<M>, void, void> {
    requireArguments(arguments, { options: is.object<typeof options>({ signal: is.signal }) });
    return iterateBatches<ChangeSet<M>>(this, options.signal);
  }

  /**
   * Changes the monitor conditions of the given tables. Resolves when the server acknowledges the change, at
   * which point the replica contains all matching rows. Rows that no longer match are reported as deleted.
   *
   * @throws SchemaError for an invalid condition; RequestError if the server rejects the change (the old
   * conditions then stay in effect); ConnectionError if the replica or its client is closed.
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

  /** @internal Like `setConditions`, but loads the tables of `listers` in short requests. Their conditions must be `true`. */
  setConditionsInParts(requests: WhereRequests<S>, listers: ReadonlyMap<string, RowLister>): Promise<void> {
    for (const [table, lister] of listers) this.#monitor.listers.set(table, lister);
    return this.setConditions(requests);
  }

  /**
   * Checks whether the replica contains all rows that match the table's current condition.
   * @example if (replica.conditionsAcknowledged("Route")) plan();
   */
  conditionsAcknowledged(table: TableName<S>): boolean {
    return this.#conditions.isAcknowledged(table);
  }

  /**
   * Stops replication. The cached rows remain readable.
   * @example replica.close();
   */
  close(): void {
    if (this.#closeError !== null) return;
    this.#monitor.cancel();
    this.#host.detach(this);
    this.end(new ConnectionError(`the replica of database ${this.#host.database} is closed`), false);
  }

  /** Closes the replica when a `using` declaration goes out of scope. */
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
      // Without a client schema, an invalid condition cannot be detected until the server's schema arrives
      // here.
      this.#host.detach(this);
      this.end(error instanceof OvsdbError ? error : new SchemaError(String(error), { cause: error }), true);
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
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** @internal */
  end(error: OvsdbError, hasFailed: boolean): void {
    this.#hasFailed = hasFailed;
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
      this.sentRows,
    );
  }

  /**
   * Validates a condition against the client schema or the server's schema, whichever is available.
   * @throws SchemaError if the condition is invalid.
   */
  #checkWhere(name: string, where: Where): void {
    const described = this.#host.describedTable(name);
    const server = this.#schema?.tables.get(name);
    if (described !== undefined) checkWhere(where, described);
    else if (server !== undefined) encodeWhere(where, server, undefined);
  }

  #store(name: string): TableStore {
    const store = this.#tables.get(name);
    if (store === undefined)
      throw new SchemaError(`the replica of database ${this.#host.database} does not include table ${name}`);
    return store;
  }

  #load(changes: AnyChange[]): void {
    const wasComplete = this.#complete;
    this.#complete = true;
    this.#host.loaded();
    this.#apply(changes);
    // A listener may have closed the replica.
    if (this.#complete && !wasComplete) notifyListeners(this.#stateListeners, true);
  }

  #apply(changes: AnyChange[]): void {
    for (const change of changes) this.#tables.get(change.table)?.set(change.uuid as Uuid, change.new);
    const initial = !this.#loadedOnce;
    this.#loadedOnce = true;
    if (changes.length === 0 && !initial) return;
    // The cast is safe because `RowLayout` decodes each changed row with the row type of its table.
    const made = createChangeSet(changes, initial) as unknown as ChangeSet<M>;
    this.#host.updated(made as unknown as ChangeSet);
    notifyListeners(this.#listeners, made);
  }

  #setComplete(complete: boolean): void {
    if (this.#complete === complete) return;
    this.#complete = complete;
    notifyListeners(this.#stateListeners, complete);
  }
}
