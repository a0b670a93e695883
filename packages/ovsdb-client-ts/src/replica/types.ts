import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import type { ColumnName, PartialSchema, TableName } from "../schema/infer.ts";
import type { DatabaseSchema, OvsSchema, TableSchema } from "../schema/schema.ts";
import { is } from "../support/arguments.ts";
import type { OvsdbError } from "../support/errors.ts";
import type { ChangeSet } from "./changes.ts";
import type { Where } from "./conditions.ts";
import type { MonitorMethod, OutstandingRequest, ReloadRequest } from "./monitor.ts";

/** Specifies which of a table's columns and rows to replicate. Default: all. */
export interface TableRequest<C extends string = string> {
  /** The columns to monitor. With a client schema, the type of the table's rows has only these columns. */
  readonly columns?: readonly C[];
  readonly where?: Where<C>;
  /**
   * The columns that may appear in future monitor conditions. If a condition uses a column that is neither
   * monitored nor listed here, the whole replica is reloaded.
   */
  readonly conditionColumns?: readonly (C | "_uuid")[];
}

export const TABLE_REQUESTS = is.required(
  is.record(
    is.object<TableRequest>({
      columns: is.strings,
      where: is.matching(
        "conditions or a boolean",
        (value) => Array.isArray(value) || typeof value === "boolean",
      ),
      conditionColumns: is.strings,
    }),
  ),
);

/** Tables to replicate. */
export type TableRequests<S extends OvsSchema> = {
  readonly [T in TableName<S>]?: TableRequest<ColumnName<S, T>>;
};

/** Rejects unknown table names and options in `R`, which the compiler accepts in an inferred type. */
export type ExactRequests<S extends OvsSchema, R> = {
  readonly [T in keyof R]: T extends TableName<S>
    ? { readonly [K in keyof R[T]]: K extends keyof TableRequest ? unknown : never }
    : never;
};

/** The part of the schema `S` that a replica with the requests `R` monitors. */
export type MonitoredSchema<S extends OvsSchema, R> = PartialSchema<
  S,
  {
    [T in keyof R as R[T] extends { readonly columns: unknown } ? T : never]: R[T] extends {
      readonly columns: readonly (infer C)[];
    }
      ? C
      : never;
  }
>;

/** The new monitor conditions, keyed by table name. */
export type WhereRequests<S extends OvsSchema> = { readonly [T in TableName<S>]?: Where<ColumnName<S, T>> };

export interface ReplicaOptions {
  /**
   * The preferred monitor method. If the server does not support this method, the client falls back to older
   * methods.
   */
  readonly monitorMethod?: MonitorMethod;
  /** If true, the replica's `transaction` method throws an error. */
  readonly readOnly?: boolean;
  /**
   * Controls when the replica reloads after a reconnect. By default, the replica reloads immediately. Use
   * this callback to stagger reloads, because a server that produces many dumps at once can miss inactivity
   * probes. Until the callback calls `reload.send()`, the replica is not complete and `client.sync()` does
   * not wait for it.
   *
   * @example onReload: async ({ send, needsDump }) => setTimeout(send, (await needsDump()) ? Math.random() * 5000 : 0)
   */
  readonly onReload?: (reload: ReloadRequest) => void;
}

export const REPLICA_OPTIONS = is.object<ReplicaOptions>({
  monitorMethod: is.oneOf("monitor_cond_since", "monitor_cond", "monitor"),
  readOnly: is.boolean,
  onReload: is.function,
});

/** The functions that the client provides to a replica. */
export interface ReplicaHost {
  readonly database: string;
  /**
   * Returns the client's current server. If the client is disconnected, returns the server from the last
   * connection attempt.
   */
  remote(): string | null;
  /**
   * Returns the table's definition in the client schema, or undefined if the server's schema should be used.
   */
  describedTable(table: string): TableSchema | undefined;
  /** Reconnects because the server has sent unusable data. */
  reconnect(error: OvsdbError): void;
  /** Called when the replica becomes complete. */
  loaded(): void;
  /** Called after the replica applies a batch of changes. */
  updated(changes: ChangeSet): void;
  /** Unregisters a closed replica. */
  detach(replica: ReplicaLink): void;
}

/** The functions that a replica provides to the client. */
export interface ReplicaLink {
  readonly complete: boolean;
  readonly outstanding: OutstandingRequest;
  readonly tables: Iterable<{ readonly name: string; readonly size: number }>;
  up(connection: Connection, schema: DatabaseSchema): void;
  down(): void;
  /**
   * Stops replication temporarily. Unlike `down`, this method is called while the connection is still open,
   * so the server-side monitor must be cancelled.
   */
  suspend(): void;
  notification(method: string, params: readonly JsonValue[]): void;
  /** Ends replication permanently. */
  end(error: OvsdbError, hasFailed: boolean): void;
}
