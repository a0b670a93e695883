/** Reads standalone and clustered database files (ovsdb(5)) without a server. */
import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { text } from "node:stream/consumers";
import type { JsonObject, JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray, isJsonObject } from "../jsonrpc/json.ts";
import type { PartialMessage } from "../jsonrpc/partial-json-builder.ts";
import { is, requireArguments } from "../support/arguments.ts";
import { DatabaseFileError, OvsdbError, ProtocolError } from "../support/errors.ts";
import { Contents } from "./contents.ts";
import { RaftLog } from "./raft-log.ts";
import { MAGIC, RecordDecoder } from "./records.ts";

/** The state of a database after the last committed transaction in its file. */
export interface DatabaseFile {
  /** The schema after the last conversion, in JSON form (RFC 7047 §3.2). */
  readonly schema: JsonObject;
  /** The name of the database, such as `OVN_Northbound`. */
  readonly name: string;
  /** The format of the file. A backup of a cluster is standalone. */
  readonly model: "standalone" | "clustered";
  /** The UUID of the cluster; null for a standalone file. */
  readonly clusterId: string | null;
  /** The Raft index of the last committed entry, which orders the files of one cluster; 0 for a standalone file. */
  readonly commitIndex: number;
  /**
   * The rows of each kept table, in the wire format of a `select` result (RFC 7047 §5.2.2). A row has `_uuid`
   * and all columns, but no `_version`. A column that the file omits has its default value.
   */
  readonly tables: Record<string, JsonObject[]>;
  /**
   * The last timestamp in the applied records, by their writer's clock. Null if no record has a timestamp.
   * A compaction or a backup has its own time, not that of the last transaction.
   */
  readonly lastRecordTime: Date | null;
  /** The byte offset of a last record that was ignored because the file ends within it; otherwise null. */
  readonly truncatedAt: number | null;
  /**
   * The number of transactions and conversions that were ignored because a clustered file does not mark them
   * as committed. The cluster may have committed them nevertheless.
   */
  readonly uncommittedEntries: number;
}

/** Options of `readDatabaseFile`. */
export interface ReadDatabaseFileOptions {
  /** Selects the tables to read, which saves memory. May be called repeatedly for a table. Default: all tables. */
  readonly keepTable?: (table: string, database: string) => boolean;
}

const READ_OPTIONS = is.object<ReadDatabaseFileOptions>({ keepTable: is.function });

/**
 * Checks whether a file starts like a database file. Returns false, without opening it, if the path cannot be
 * resolved or is not a regular file.
 *
 * @throws the file system's error if a regular file is not readable.
 * @example await isDatabaseFile("/var/lib/ovn/ovnnb_db.db"); // true
 */
export async function isDatabaseFile(path: string): Promise<boolean> {
  requireArguments(arguments, { path: is.required(is.string) });
  const stats = await stat(path).catch(() => null);
  return stats !== null && (await detectModel(path)) !== null;
}

async function detectModel(path: string): Promise<DatabaseFile["model"] | null> {
  if (!(await stat(path)).isFile()) return null;
  const start = await text(createReadStream(path, { end: MAGIC.clustered.length }));
  if (start.startsWith(MAGIC.standalone)) return "standalone";
  return start.startsWith(MAGIC.clustered) ? "clustered" : null;
}

/**
 * Reads a standalone or clustered database file, or the output of `ovsdb-client backup`. The file must be a
 * regular file. It is neither locked nor modified, so a server may be using it.
 *
 * @throws DatabaseFileError if the file is damaged or holds no database; the file system's error if it is not
 * readable.
 * @example
 *   const { tables } = await readDatabaseFile("ovnsb_db.db", { keepTable: (table) => table === "Chassis" });
 */
export async function readDatabaseFile(
  path: string,
  options: ReadDatabaseFileOptions = {},
): Promise<DatabaseFile> {
  requireArguments(arguments, { path: is.required(is.string), options: READ_OPTIONS });
  const model = await detectModel(path);
  if (model === null) throw new DatabaseFileError(path, 0, "not an OVSDB database file");
  return new Replay(model, options.keepTable ?? (() => true)).read(path);
}

/** A single pass over the records of a file. */
class Replay {
  readonly #model: DatabaseFile["model"];
  readonly #keepTable: (table: string, database: string) => boolean;
  readonly #log = new RaftLog();
  #contents: Contents | null = null;
  /** The offset of the log entry that is being applied. That entry precedes the record that commits it. */
  #entryOffset: number | null = null;

  constructor(model: DatabaseFile["model"], keepTable: (table: string, database: string) => boolean) {
    this.#model = model;
    this.#keepTable = keepTable;
  }

  async read(path: string): Promise<DatabaseFile> {
    const decoder = new RecordDecoder(MAGIC[this.#model], (part) => this.#isInSkippedTable(part));
    try {
      for await (const chunk of createReadStream(path)) {
        for (const record of decoder.decode(chunk)) this.#addRecord(record, decoder.offset);
      }
      return this.#buildResult(decoder.finish());
    } catch (cause) {
      if (!(cause instanceof OvsdbError)) throw cause;
      throw new DatabaseFileError(path, this.#entryOffset ?? decoder.offset, cause.message, { cause });
    }
  }

  #addRecord(record: JsonObject, offset: number): void {
    if (this.#model === "standalone") {
      this.#apply(offset === 0 ? [record, null] : [null, record]);
      return;
    }
    for (const entry of this.#log.add(record, offset)) {
      this.#entryOffset = entry.offset;
      if (entry.data !== undefined) this.#apply(entry.data);
    }
    this.#entryOffset = null;
  }

  /** Applies a `<cluster-txn>`, which has a schema, a transaction record or both. */
  #apply(data: JsonValue): void {
    if (!isJsonArray(data)) throw new ProtocolError("the data of the log entry is not an array");
    const [schema = null, transaction = null] = data;
    const old = this.#contents;
    this.#contents = schema === null && old !== null ? old : new Contents(schema, this.#keepTable);
    if (transaction !== null) this.#contents.apply(transaction);
    // Contrary to ovsdb(5), a schema without data does not empty the database. Each server converts its rows.
    else if (schema !== null && old !== null) this.#contents.convertFrom(old);
  }

  #isInSkippedTable({ message, keys }: PartialMessage): boolean {
    const isClustered = this.#model === "clustered";
    const data = isClustered ? (message.prev_data ?? message.data) : [null, message];
    // `data` is [schema, rows]. While it has only one element, the parser is still reading the schema.
    if (!isJsonArray(data) || data.length < 2) return false;
    const database = isJsonObject(data[0]) ? data[0].name : this.#contents?.schema.name;
    const table = keys[isClustered ? 1 : 0];
    return typeof database === "string" && table !== undefined && !this.#keepTable(table, database);
  }

  #buildResult(truncatedAt: number | null): DatabaseFile {
    const contents = this.#contents;
    if (contents === null) throw new ProtocolError("the file ends within its first record");
    return {
      schema: contents.schemaJson,
      name: contents.schema.name,
      model: this.#model,
      clusterId: this.#log.clusterId,
      commitIndex: this.#log.commitIndex,
      tables: contents.encodeTables(),
      lastRecordTime: contents.lastRecordTime,
      truncatedAt,
      uncommittedEntries: this.#log.uncommitted.filter((entry) => entry.data !== undefined).length,
    };
  }
}
