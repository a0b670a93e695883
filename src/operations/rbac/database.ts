// Reads and writes the RBAC configuration of one IC database. Each read fetches the server's own schema,
// because the schema changes during an operation.

import type { JsonObject, JsonValue, OvsSchema, Session } from "ovsdb-client-ts";
import { OvsdbError } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { getErrorCode, wrapClientError } from "#core/connection/client-errors";
import { checkForSplit } from "#core/connection/cluster-guard";
import type { ConnectionLimits } from "#core/connection/connection-pool";
import { withPool } from "#core/connection/connection-pool";
import type { DatabaseEndpoint, DeploymentEndpoints } from "#core/connection/endpoints";
import { isConnected, isLeader } from "#core/connection/server-connection";
import { createCommentOperation } from "#core/connection/transaction-comment";
import { SCHEMAS } from "#core/model/index";
import type { PermissionRow } from "#core/model/rbac/index";
import { OWNER_COLUMN, RBAC_POLICIES, ZONE_ROLE } from "#core/model/rbac/index";
import { RBAC_ENABLED_OPTION, RBAC_LISTENER_KEY } from "#core/schema/keys/index";
import { is } from "#core/util/arguments";
import { toPrintable } from "#core/util/printable";
import { getErrorHints, ProblemError } from "#core/util/problem";
import { requireSchema } from "./schema-file.ts";

/** The databases of a deployment, and the limits for connections to them. */
export interface RbacConnection extends ConnectionLimits {
  /** The remotes of the IC databases must be unrestricted, unless only the status is read. */
  readonly endpoints: DeploymentEndpoints;
}

export const RBAC_CONNECTION = is.required(is.matching("a session", (value) => "endpoints" in Object(value)));

/** A row of the Connection table. */
export interface Listener {
  readonly uuid: string;
  readonly target: string;
  /** The RBAC role. It is empty if the listener is unrestricted. */
  readonly role: string;
  /** Whether `rbac enable` added the listener. Unlike the role, this mark survives a schema conversion. */
  readonly isManaged: boolean;
  /** Whether the server reports a client. Clustered servers never do. */
  readonly isConnected: boolean;
  /** The row in wire format. */
  readonly row: JsonObject;
}

/** An IC-SB row that belongs to a zone but has no owner. */
export interface UnownedRow {
  readonly table: string;
  readonly uuid: string;
  readonly zone: string;
}

/** The RBAC configuration of one database. */
export interface RbacState {
  readonly database: IcDatabase;
  readonly schema: OvsSchema;
  /** The server that was read. */
  readonly remote: string;
  readonly isClustered: boolean;
  readonly hasGlobalRow: boolean;
  /** Whether the global row has `RBAC_ENABLED_OPTION`. */
  readonly hasOption: boolean;
  /** The rows of RBAC_Role that are named `ZONE_ROLE`, with the UUIDs of their permissions. */
  readonly roles: readonly { readonly permissions: PermissionRow[]; readonly permissionUuids: string[] }[];
  readonly listeners: readonly Listener[];
  /** The names of the registered zones. The list is empty for IC-NB. */
  readonly zones: readonly string[];
  readonly unownedRows: readonly UnownedRow[];
}

/** One of the two IC databases. All methods throw `ProblemError` if the server fails or is unreachable. */
export class IcDatabase {
  readonly name: string;
  readonly label: "IC-NB" | "IC-SB";
  readonly globalTable: string;
  readonly endpoint: DatabaseEndpoint;
  readonly kind: "icNb" | "icSb";
  readonly #connection: RbacConnection;

  constructor(database: "icNb" | "icSb", connection: RbacConnection) {
    this.name = SCHEMAS[database].name;
    this.label = database === "icNb" ? "IC-NB" : "IC-SB";
    this.globalTable = database === "icNb" ? "IC_NB_Global" : "IC_SB_Global";
    this.endpoint = connection.endpoints[database];
    this.kind = database;
    this.#connection = connection;
  }

  /** Reads the RBAC configuration in one transaction. */
  read(): Promise<RbacState> {
    return this.#connect("read", async (request, session) => {
      const schema = requireSchema(await request("get_schema", [this.name]));
      const selects = buildSelects(schema, this.globalTable);
      const results = requireResults(await request("transact", [this.name, ...selects]));
      const rows = (table: string) => {
        const selected = results[selects.findIndex((select) => select["table"] === table)]?.["rows"];
        return Array.isArray(selected) ? selected.filter(isJsonObject) : [];
      };
      const [global] = rows(this.globalTable);
      return {
        database: this,
        schema,
        remote: session.remote ?? this.endpoint.remotes,
        isClustered: session.model === "clustered",
        hasGlobalRow: global !== undefined,
        hasOption: decodeMap(global?.["options"]).has(RBAC_ENABLED_OPTION.name),
        roles: decodeRoles(rows("RBAC_Role"), rows("RBAC_Permission")),
        listeners: rows("Connection")
          .map(decodeListener)
          .sort((a, b) => a.target.localeCompare(b.target)),
        zones: rows("Availability_Zone")
          .map((row) => decodeString(row["name"]))
          .sort(),
        unownedRows: findUnownedRows(schema, rows),
      };
    });
  }

  /** Commits the transactions in order. */
  commit(...transactions: (readonly JsonObject[])[]): Promise<void> {
    return this.#connect("write to", async (request) => {
      const comment = createCommentOperation();
      for (const operations of transactions)
        requireResults(await request("transact", [this.name, ...operations, comment]));
    });
  }

  /** Converts the database to a schema online (ovsdb-server(7), section 4.1.17). */
  async convert(schema: OvsSchema): Promise<void> {
    await this.#connect("convert", (request) =>
      request("convert", [this.name, JSON.parse(JSON.stringify(schema))]),
    );
    // If the conversion adds or removes the column Connection.role, the server reopens its listeners just
    // after its reply, which closes their connections. Send a request whose failure is harmless, so that the
    // next step reconnects instead of failing.
    await this.#connect("read", (request) => request("get_schema", [this.name])).catch((error: unknown) => {
      if (!(error instanceof ProblemError)) throw error;
    });
  }

  /** Checks whether the server restricts this client. The test transaction is always aborted. */
  isRestricted(): Promise<boolean> {
    return this.#connect("read", async (request) => {
      const insert = { op: "insert", table: "Connection", row: {} };
      const reply = await request("transact", [this.name, insert, { op: "abort" }]);
      return Array.isArray(reply) && isJsonObject(reply[0]) && reply[0]["error"] === "permission error";
    });
  }

  #connect<T>(verb: string, work: (request: Request, session: Session) => Promise<T>): Promise<T> {
    const { timeout } = this.#connection;
    return withPool(this.#connection, async (pool) => {
      const servers = pool.getServers(this.kind, this.endpoint);
      const split = await checkForSplit(servers, timeout);
      if (split !== null) throw split;
      try {
        // Successive calls must not reach a cluster member that has not applied the previous step yet.
        const client = await servers.findClient(servers.connections.length > 1 ? isLeader : isConnected, {
          timeout,
        });
        if (client === null) throw wrapClientError(servers.createFailure());
        const { session } = client;
        // The server does not answer probes while it converts a large database.
        session.setProbeInterval(0);
        return await work(
          (method, params) => session.request(method, params, { timeout, wait: true }),
          session,
        );
      } catch (error) {
        pool.closedSignal.throwIfAborted();
        if (!(error instanceof OvsdbError || error instanceof ProblemError)) throw error;
        throw new ProblemError(`cannot ${verb} ${this.label}: ${toPrintable(error.message)}`, {
          code: getErrorCode(error),
          cause: error,
          hints: getErrorHints(error),
        });
      }
    });
  }
}

/** Reads the RBAC configuration of IC-NB and IC-SB. */
export function readRbacStates(connection: RbacConnection): Promise<[icNb: RbacState, icSb: RbacState]> {
  return Promise.all([new IcDatabase("icNb", connection).read(), new IcDatabase("icSb", connection).read()]);
}

type Request = (method: string, params: JsonValue[]) => Promise<JsonValue>;

function requireResults(reply: JsonValue): JsonObject[] {
  if (!Array.isArray(reply)) throw new ProblemError("the server sent an invalid reply", { code: "failed" });
  const results = reply.filter(isJsonObject);
  const failure = results.find((result) => result["error"] !== undefined);
  if (failure === undefined) return results;
  throw new ProblemError([failure["error"], failure["details"] ?? []].flat().join(": "), { code: "failed" });
}

/** Lists the tables of a schema whose rows have an owner under RBAC. */
function listOwnedTables({ name, tables }: OvsSchema): string[] {
  return Object.keys(tables).filter((table) =>
    RBAC_POLICIES[name]?.[table]?.authorization.includes(OWNER_COLUMN),
  );
}

function buildSelects(schema: OvsSchema, globalTable: string): JsonObject[] {
  const whole = [globalTable, "Connection", "RBAC_Role", "RBAC_Permission", "Availability_Zone"];
  const ownerColumns = [OWNER_COLUMN, "availability_zone", "source_availability_zone", "encaps"];
  return [
    ...whole.filter((table) => table in schema.tables).map((table) => ({ op: "select", table, where: [] })),
    ...listOwnedTables(schema).map((table) => {
      const columns = ownerColumns.filter((column) => schema.tables[table]?.columns[column] !== undefined);
      // All gateways are needed, because a gateway that has an owner can have an encap that has none.
      const where = columns.includes(OWNER_COLUMN) && table !== "Gateway" ? [[OWNER_COLUMN, "==", ""]] : [];
      return { op: "select", table, where, columns: ["_uuid", ...columns] };
    }),
  ];
}

function findUnownedRows(schema: OvsSchema, rows: (table: string) => JsonObject[]): UnownedRow[] {
  const zoneNames = new Map(
    rows("Availability_Zone").map((row) => [getUuid(row), decodeString(row["name"])]),
  );
  const getZone = (row: JsonObject) =>
    zoneNames.get(decodeString(row["availability_zone"])) ?? decodeString(row["source_availability_zone"]);
  const encapZones = new Map(
    rows("Gateway").flatMap((gateway) => {
      const zone = decodeString(gateway[OWNER_COLUMN]) || getZone(gateway);
      return decodeSet(gateway["encaps"]).map((encap) => [encap, zone] as const);
    }),
  );
  return listOwnedTables(schema).flatMap((table) =>
    rows(table)
      .filter((row) => decodeString(row[OWNER_COLUMN]) === "")
      .map((row) => ({ table, uuid: getUuid(row), zone: encapZones.get(getUuid(row)) ?? getZone(row) }))
      .filter(({ zone }) => zone !== ""),
  );
}

function decodeRoles(roles: JsonObject[], permissions: JsonObject[]): RbacState["roles"] {
  return roles
    .filter((role) => role["name"] === ZONE_ROLE)
    .map((role) => {
      const entries = [...decodeMap(role["permissions"])];
      return {
        permissionUuids: entries.map(([, uuid]) => uuid),
        permissions: entries.map(([table, uuid]) => {
          const row = permissions.find((permission) => getUuid(permission) === uuid);
          return {
            table,
            authorization: decodeSet(row?.["authorization"]),
            insert_delete: row?.["insert_delete"] === true,
            update: decodeSet(row?.["update"]),
          };
        }),
      };
    });
}

function decodeListener(row: JsonObject): Listener {
  return {
    uuid: getUuid(row),
    target: decodeString(row["target"]),
    role: decodeString(row["role"]),
    isManaged: decodeMap(row["external_ids"]).has(RBAC_LISTENER_KEY.name),
    isConnected: row["is_connected"] === true,
    row,
  };
}

const getUuid = (row: JsonObject): string => decodeString(row["_uuid"]);

/** Decodes a string, a UUID or a set of them (RFC 7047 §5.1). */
function decodeSet(value: JsonValue | undefined): string[] {
  if (!Array.isArray(value)) return typeof value === "string" ? [value] : [];
  const [, content] = value;
  return Array.isArray(content) ? content.flatMap(decodeSet) : decodeSet(content);
}

/** Decodes a string or a UUID. A missing value becomes the empty string. */
function decodeString(value: JsonValue | undefined): string {
  return decodeSet(value)[0] ?? "";
}

/** Decodes a map whose keys and values are strings or UUIDs. */
export function decodeMap(value: JsonValue | undefined): Map<string, string> {
  const pairs = Array.isArray(value) && Array.isArray(value[1]) ? value[1] : [];
  return new Map(
    pairs.flatMap((pair) => (Array.isArray(pair) ? [[decodeString(pair[0]), decodeString(pair[1])]] : [])),
  );
}
