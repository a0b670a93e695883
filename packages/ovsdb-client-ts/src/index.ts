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
export { Connection, type RequestOptions } from "./jsonrpc/connection.ts";
export { Framer, type FramerOptions } from "./jsonrpc/framer.ts";
export { isJsonObject, type JsonObject, type JsonValue, parseJson, stringifyJson } from "./jsonrpc/json.ts";
export type { PartialMessage, PartialMessageReader } from "./jsonrpc/partial-json-builder.ts";
export { getPeerCertificates } from "./jsonrpc/peer-certificates.ts";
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
  ReplicaOptions,
  TableRequest,
  TableRequests,
  WhereRequests,
} from "./replica/types.ts";
export * from "./schema/atom.ts";
export type * from "./schema/infer.ts";
export * from "./schema/schema.ts";
export type { Lock } from "./session/locks.ts";
export type { DatabaseStatus } from "./session/server-check.ts";
export { Session } from "./session/session.ts";
export type {
  Log,
  LogLevel,
  LogModule,
  SessionOptions,
  SessionParticipant,
  SessionRequestOptions,
  SessionState,
} from "./session/types.ts";
export { onAbort } from "./support/abort.ts";
export * from "./support/errors.ts";
export { type WaitOptions, type WaitSource, waitFor } from "./support/wait.ts";
export type { RemoteCommands } from "./transport/command.ts";
export { type ConnectOptions, fetchPeerCertificates } from "./transport/connect.ts";
export {
  type ActiveRemote,
  formatRemote,
  type PassiveRemote,
  parseRemotes,
  type Remote,
} from "./transport/remote.ts";
export { checkCredentials, type TlsOptions } from "./transport/tls.ts";
export type { CommitResult } from "./txn/commit.ts";
export type { CommitOptions, CommitStatus, SentTransaction } from "./txn/commit-host.ts";
export type { TransactOptions, TransactResult } from "./txn/transact.ts";
export type { Transaction } from "./txn/transaction.ts";
export type { Replica } from "./txn/writable-replica.ts";
export type { ArithmeticMutator } from "./wire/arithmetic.ts";
export type { Condition, ConditionFunction } from "./wire/condition.ts";
export { decodeDatum, type EncodeUuid, encodeDatum, normalizeDatum } from "./wire/datum.ts";
