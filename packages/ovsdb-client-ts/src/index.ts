/**
 * An OVSDB client implementing RFC 7047 and the ovsdb-server extensions.
 *
 * @packageDocumentation
 */

export { type ClientOptions, OvsdbClient, type SelectOptions } from "./client.ts";
export type {
  ClientStats,
  SchemaMismatchMessage,
  StateMessage,
  TransactMessage,
  UpdateMessage,
} from "./client-diagnostics.ts";
export {
  type DatabaseFile,
  isDatabaseFile,
  type ReadDatabaseFileOptions,
  readDatabaseFile,
} from "./file/read-database-file.ts";
export { type JsonObject, type JsonValue, parseJson, stringifyJson } from "./jsonrpc/json.ts";
export type { RowEdit } from "./memory/apply-edits.ts";
export { type CopySource, MemoryDatabase } from "./memory/memory-database.ts";
export type { ReplicationSource } from "./relays/relay-manager.ts";
export type { Change, ChangeSet } from "./replica/changes.ts";
export type { Where } from "./replica/conditions.ts";
export type { LiveTable, RowFilter, RowHandlers } from "./replica/live-table.ts";
export type { MonitorMethod, ReloadRequest } from "./replica/monitor.ts";
export type { IndexRange, OrderedIndex } from "./replica/ordered-index.ts";
export type { RefRows } from "./replica/references.ts";
export type { Index, IndexKey } from "./replica/row-index.ts";
export type { AnyRow } from "./replica/row-layout.ts";
export type { Snapshot } from "./replica/snapshot.ts";
export type { ReplicaTable } from "./replica/table.ts";
export type {
  MonitoredSchema,
  ReplicaOptions,
  TableRequest,
  TableRequests,
  WhereRequests,
} from "./replica/types.ts";
export { type Atom, type Datum, datumEquals, type Integer, isUuid, type Uuid } from "./schema/atom.ts";
export type * from "./schema/infer.ts";
export type {
  AtomicType,
  BaseType,
  ColumnKind,
  ColumnSchema,
  DatabaseSchema,
  OvsBaseType,
  OvsColumn,
  OvsSchema,
  OvsTable,
  OvsType,
  ParseSchemaOptions,
  TableSchema,
} from "./schema/schema.ts";
export { parseSchema } from "./schema/schema.ts";
export type { Lock } from "./session/locks.ts";
export type { DatabaseStatus } from "./session/server-check.ts";
export type { Session } from "./session/session.ts";
export type {
  Log,
  LogLevel,
  LogModule,
  SessionOptions,
  SessionRequestOptions,
  SessionState,
} from "./session/types.ts";
export {
  type CommitOutcome,
  ConnectionError,
  type ConnectionErrorKind,
  type ConnectionErrorOptions,
  DatabaseFileError,
  LockNotHeldError,
  OvsdbError,
  type OvsdbErrorOptions,
  ProtocolError,
  type ProtocolErrorOptions,
  RequestError,
  SchemaError,
  type ServerError,
  TimeoutError,
  TransactionConflictError,
  TransactionError,
  UnknownOutcomeError,
  UnsuitableServerError,
  UsageError,
} from "./support/errors.ts";
export type { WaitOptions } from "./support/wait.ts";
export type { RemoteCommands } from "./transport/command.ts";
export type { ConnectOptions } from "./transport/connect.ts";
export type { TlsOptions } from "./transport/tls.ts";
export type { CommitResult } from "./txn/commit.ts";
export type { CommitOptions, CommitStatus, SentTransaction } from "./txn/commit-host.ts";
export type { TransactOptions, TransactResult } from "./txn/transact.ts";
export type { Transaction } from "./txn/transaction.ts";
export type { Replica, TransactionOptions } from "./txn/writable-replica.ts";
export type { ArithmeticMutator } from "./wire/arithmetic.ts";
export type { Condition, ConditionFunction } from "./wire/condition.ts";
export { decodeDatum, type EncodeUuid, encodeDatum } from "./wire/datum.ts";
