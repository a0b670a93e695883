/** What a replica is asked for, and what it and its client say to each other. */

import type { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import type { ColumnName, TableName } from "../schema/infer.ts";
import type { DatabaseSchema, OvsSchema, TableSchema } from "../schema/schema.ts";
import type { OvsdbError } from "../support/errors.ts";
import type { ChangeSet } from "./changes.ts";
import type { Where } from "./conditions.ts";
import type { MonitorMethod, OutstandingRequest, ReloadRequest } from "./monitor.ts";

/** What a replica holds of one table: all described columns and all rows, unless said otherwise. */
export interface TableRequest<C extends string = string> {
  readonly columns?: readonly C[];
  readonly where?: Where<C>;
  /**
   * Columns that later conditions may name. Others can be named too; but the server is asked for them only
   * then, and for everything else once more with them.
   */
  readonly conditionColumns?: readonly (C | "_uuid")[];
}

/** What a replica holds: a request for each table. */
export type TableRequests<S extends OvsSchema> = {
  readonly [T in TableName<S>]?: TableRequest<ColumnName<S, T>>;
};

/** Conditions to be changed. */
export type WhereRequests<S extends OvsSchema> = { readonly [T in TableName<S>]?: Where<ColumnName<S, T>> };

export interface ReplicaOptions {
  /** The best monitor method to use; older ones follow when the server lacks it. */
  readonly monitorMethod?: MonitorMethod;
  /** The program promises only to read: `transaction` throws. */
  readonly readOnly?: boolean;
  /**
   * Decides when the contents are asked for again after a reconnect; by default at once. Many clients that
   * all ask for a dump at once can keep a server from answering probes. Until it has asked, the replica is
   * not complete, and `client.sync()` says nothing of it.
   *
   * @example onReload: async ({ ask, needsDump }) => setTimeout(ask, (await needsDump()) ? Math.random() * 5000 : 0)
   */
  readonly onReload?: (reload: ReloadRequest) => void;
}

/** What a replica needs of the client that it belongs to. */
export interface ReplicaHost {
  readonly database: string;
  /** The server that is connected, or was tried last. */
  remote(): string | null;
  /** The program's description of a table; undefined if it has none, and the server's is to be used. */
  describedTable(table: string): TableSchema | undefined;
  /** What the server sent can't be used: make a new connection. */
  reconnect(error: OvsdbError): void;
  /** The copy is complete. */
  loaded(): void;
  /** A batch was applied. */
  updated(changes: ChangeSet): void;
  /** The replica is closed and wants to hear no more. */
  detach(replica: ReplicaLink): void;
}

/** What a client tells its replicas. */
export interface ReplicaLink {
  readonly complete: boolean;
  readonly outstanding: OutstandingRequest;
  readonly tables: Iterable<{ readonly name: string; readonly size: number }>;
  up(connection: Connection, schema: DatabaseSchema): void;
  down(): void;
  /** As `down`, while the connection stands: the server is to send no more. */
  suspend(): void;
  notification(method: string, params: readonly JsonValue[]): void;
  /** No connection will ever come again. */
  end(error: OvsdbError): void;
}
