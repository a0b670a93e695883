/** Uses a server's `_Server.Database` table (ovsdb-server(5)) to decide whether the server is suitable. */
import type { JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray, isJsonObject } from "../jsonrpc/json.ts";
import type { ConnectionErrorKind } from "../support/errors.ts";

/** A row of `_Server.Database`. Columns that the server does not report are null. */
export interface DatabaseStatus {
  readonly name: string;
  readonly model: string;
  readonly connected: boolean;
  readonly leader: boolean;
  /**
   * The schema as JSON text. On a relay or a new cluster member, the value is null until the server has
   * received the schema.
   */
  readonly schema: string | null;
  /** Cluster id. */
  readonly cid: string | null;
  /** Server id. */
  readonly sid: string | null;
  /** Index of the server's last log entry. */
  readonly index: number | bigint | null;
}

/** A session's requirements for a server. */
export interface ServerRequirements {
  readonly database: string;
  readonly leaderOnly: boolean;
  readonly allowRelays: boolean;
  readonly allowDisconnected?: boolean;
  readonly clusterId: string | null;
  /**
   * The highest log index seen so far, keyed by cluster ID. A server has stale data if its own log index is
   * lower.
   */
  readonly minIndexes: ReadonlyMap<string, number | bigint>;
}

/** Why a server is not suitable. */
export interface ServerRejection {
  readonly reason: string;
  readonly kind: ConnectionErrorKind;
}

/** The database's status if the server is suitable. Otherwise, the reason that the server was rejected. */
export type ServerCheckResult = { readonly status: DatabaseStatus } | ServerRejection;

/**
 * Checks a server's `Database` rows against the requirements.
 *
 * @example
 * checkServer(rows, {
 *   database: "OVN_Northbound", leaderOnly: true, allowRelays: false, clusterId: null, minIndexes: new Map(),
 * });
 */
export function checkServer(
  rows: Iterable<DatabaseStatus>,
  requirements: ServerRequirements,
): ServerCheckResult {
  const all = [...rows];
  const named = all.filter((row) => row.name === requirements.database);
  // Relays do not report a cluster ID.
  const status = named.find(
    ({ cid, model }) =>
      requirements.clusterId === null || cid === requirements.clusterId || model === "relay",
  );
  if (status === undefined) {
    const names = all.map((row) => row.name);
    if (named.length === 0) return describeMissingDatabase(requirements.database, names);
    const reason = `database ${requirements.database} of cluster ${requirements.clusterId} not found on this server`;
    return { reason, kind: "other" };
  }
  // A lock taken on a relay is local to that relay and has no effect on the upstream server.
  if (status.model === "relay" && !requirements.allowRelays)
    return { reason: "relay database server cannot be a leader", kind: "relay" };
  const reason = findRejectionReason(status, requirements);
  return reason === null ? { status } : { reason, kind: "other" };
}

/** Rejects a server that lacks a database. A server without any database may still be starting. */
export function describeMissingDatabase(database: string, names: readonly string[]): ServerRejection {
  const others = names.filter((name) => name !== "_Server").sort();
  const have = others.length === 0 ? "available: none" : `available: ${others.join(", ")}`;
  const kind = others.length === 0 ? "other" : "wrong-database";
  return { reason: `server has no database ${database} (${have})`, kind };
}

function findRejectionReason(status: DatabaseStatus, requirements: ServerRequirements): string | null {
  if (status.model === "clustered") return findClusterRejectionReason(status, requirements);
  if (!status.connected && !requirements.allowDisconnected) {
    const what =
      status.model === "relay" ? "relay is not connected to its source" : "storage is not connected";
    return `database ${status.name}: ${what}`;
  }
  return status.schema === null ? `database ${status.name} has no schema yet` : null;
}

function findClusterRejectionReason(status: DatabaseStatus, requirements: ServerRequirements): string | null {
  if (status.schema === null) return "clustered database server has not yet joined cluster";
  if (!status.connected && !requirements.allowDisconnected)
    return "clustered database server is disconnected from cluster";
  if (requirements.leaderOnly && !status.leader) return "clustered database server is not cluster leader";
  const seen = requirements.minIndexes.get(status.cid ?? "");
  if (seen !== undefined && status.index !== null && status.index < seen) {
    return `clustered database server has stale data (index ${status.index}, expected at least ${seen})`;
  }
  return null;
}

/**
 * Decodes a `Database` row from wire format (RFC 7047 §5.1). Absent columns keep their value from `before`.
 *
 * @returns null if the row is malformed.
 * @example
 *   decodeDatabaseStatus({ name: "OVN_Northbound", connected: true, schema: ["set", []] }, null)?.schema; // null
 */
export function decodeDatabaseStatus(
  row: JsonValue | undefined,
  before: DatabaseStatus | null,
): DatabaseStatus | null {
  if (!isJsonObject(row)) return null;
  const string = (column: "name" | "model" | "schema" | "cid" | "sid") => {
    if (row[column] === undefined) return before?.[column] ?? null;
    const value = decodeOptional(row[column]);
    return typeof value === "string" ? value : null;
  };
  const boolean = (column: "connected" | "leader") =>
    row[column] === undefined ? (before?.[column] ?? false) : row[column] === true;
  const index = row["index"] === undefined ? (before?.index ?? null) : decodeOptional(row["index"]);
  const name = string("name");
  if (name === null) return null;
  return {
    name,
    model: string("model") ?? "standalone",
    connected: boolean("connected"),
    leader: boolean("leader"),
    schema: string("schema"),
    cid: string("cid"),
    sid: string("sid"),
    index: typeof index === "number" || typeof index === "bigint" ? index : null,
  };
}

/** Decodes an optional column: UUIDs become strings, and the empty set becomes null. */
function decodeOptional(value: JsonValue | undefined): JsonValue {
  if (!isJsonArray(value)) return value ?? null;
  if (value[0] === "uuid") return value[1] ?? null;
  return isJsonArray(value[1]) ? decodeOptional(value[1][0]) : null;
}
