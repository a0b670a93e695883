import { Connection } from "../jsonrpc/connection.ts";
import type { JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray, parseJson } from "../jsonrpc/json.ts";
import { ConnectionError, SchemaError, UsageError } from "../support/errors.ts";
import { InputError, MAX_SCHEMA_BYTES, readTextFile } from "../support/read-file.ts";
import { connect } from "../transport/connect.ts";
import { isPassive, parseRemotes } from "../transport/remote.ts";
import type { TlsOptions } from "../transport/tls.ts";

export interface ReadSchemaOptions {
  /** The database to read if the server has several databases. */
  readonly database?: string;
  readonly tls?: TlsOptions;
  /** Timeout for each request, in milliseconds. */
  readonly timeout: number;
}

/**
 * Reads a schema from a file or a server.
 *
 * @param source `unix:PATH`, `tcp:HOST:PORT`, `ssl:HOST:PORT`, or the path of an .ovsschema file
 * @throws OvsdbError if the source is invalid or unreachable; file system errors.
 */
export async function readSchema(source: string, options: ReadSchemaOptions): Promise<JsonValue> {
  if (!/^(unix|tcp|ssl):/.test(source)) {
    const text = readSourceFile(source);
    try {
      return parseJson(text);
    } catch (cause) {
      throw new SchemaError(`${source}: invalid schema: not valid JSON`, { cause });
    }
  }
  const [remote] = parseRemotes(source);
  if (remote === undefined || isPassive(remote))
    throw new ConnectionError(`${source}: expected an active remote`);
  const { tls, timeout } = options;
  const stream = await connect(remote, { tls, signal: AbortSignal.timeout(timeout) });
  const connection = new Connection(stream, {}, { remote: source });
  try {
    const database = options.database ?? (await findOnlyDatabase(connection, timeout));
    return await connection.request("get_schema", [database], { timeout });
  } finally {
    connection.close(null);
  }
}

/** Reads a schema or its documentation. @throws UsageError if the file is too large or not UTF-8; file system errors. */
export function readSourceFile(file: string): string {
  try {
    return readTextFile(file, MAX_SCHEMA_BYTES);
  } catch (error) {
    throw error instanceof InputError
      ? new UsageError(`${file}: could not be read (${error.message})`)
      : error;
  }
}

async function findOnlyDatabase(connection: Connection, timeout: number): Promise<string> {
  const reply = await connection.request("list_dbs", [], { timeout });
  const names = isJsonArray(reply) ? reply.filter((name) => typeof name === "string") : [];
  // Skip internal databases such as _Server.
  const databases = names.filter((name) => !name.startsWith("_"));
  const [only, ...more] = databases;
  if (only !== undefined && more.length === 0) return only;
  const has = only === undefined ? "has no database" : `has several databases: ${databases.join(", ")}`;
  throw new UsageError(`${connection.remote} ${has}; choose one with --database`);
}
