import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import type { ColumnName, TableName } from "../schema/infer.ts";
import type { DatabaseSchema, OvsSchema, TableSchema } from "../schema/schema.ts";
import type { OvsdbError } from "../support/errors.ts";
import type { ChangeSet } from "./changes.ts";
import type { Where } from "./conditions.ts";
import type { MonitorMethod, OutstandingRequest, ReloadRequest } from "./monitor.ts";

/** Columns and rows of a table to replicate. Default: all. */
export interface TableRequest<C extends string = string> {
  readonly columns?: readonly C[];
  readonly where?: Where<C>;
  /**
   * Columns that later conditions may use. If a condition uses a column that is neither monitored nor listed
   * here, the whole replica is reloaded.
   */
  readonly conditionColumns?: readonly (C | "_uuid")[];
}

/** Tables to replicate. */
export type TableRequests<S extends OvsSchema> = {
  readonly [T in TableName<S>]?: TableRequest<ColumnName<S, T>>;
};

/** New monitor conditions, by table. */
export type WhereRequests<S extends OvsSchema> = { readonly [T in TableName<S>]?: Where<ColumnName<S, T>> };

export interface ReplicaOptions {
  /** Preferred monitor method. Falls back to older methods if the server does not support it. */
  readonly monitorMethod?: MonitorMethod;
  /** If true, `transaction` throws. */
  readonly readOnly?: boolean;
  /**
   * Controls when the replica reloads after a reconnect. Default: immediately. Staggering reloads keeps many
   * simultaneous dumps from making the server miss inactivity probes. Until `send` is called, the replica is
   * not complete and `client.sync()` does not cover it.
   *
   * @example onReload: async ({ send, needsDump }) => setTimeout(send, (await needsDump()) ? Math.random() * 5000 : 0)
   */
  readonly onReload?: (reload: ReloadRequest) => void;
}

/** The client, as seen by its replicas. */
export interface ReplicaHost {
  readonly database: string;
  /** Returns the server that the client is connected to, or last tried to connect to. */
  remote(): string | null;
  /** Returns the table from the client schema, or undefined to use the server's. */
  describedTable(table: string): TableSchema | undefined;
  /** Reconnects after the server sent unusable data. */
  reconnect(error: OvsdbError): void;
  /** Called when the replica becomes complete. */
  loaded(): void;
  /** Called after each batch. */
  updated(changes: ChangeSet): void;
  /** Unregisters a closed replica. */
  detach(replica: ReplicaLink): void;
}

/** A replica, as seen by its client. */
export interface ReplicaLink {
  readonly complete: boolean;
  readonly outstanding: OutstandingRequest;
  readonly tables: Iterable<{ readonly name: string; readonly size: number }>;
  up(connection: Connection, schema: DatabaseSchema): void;
  down(): void;
  /** Like `down`, but the connection is still open, so the monitor must be cancelled. */
  suspend(): void;
  notification(method: string, params: readonly JsonValue[]): void;
  /** Ends replication permanently. */
  end(error: OvsdbError): void;
}
