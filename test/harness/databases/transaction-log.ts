/**
 * Reads standalone database files (ovsdb(5)). Each record is an `OVSDB` header line and a JSON line. The
 * first record is the schema; the others are transactions that changed data.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Sandbox } from "#sandbox/index";
import { getDatabaseFile } from "./database-clients.ts";

/** The changed rows, keyed by table name and then by UUID. A deleted row is null. */
export type LoggedTransaction = { readonly [table: string]: { readonly [uuid: string]: object | null } };

export interface TransactionLogRecord {
  /** The commit time, in milliseconds since the Unix epoch. */
  readonly date: number;
  /** The transaction comment. A ctl program records its name and arguments in this comment. */
  readonly comment: string;
  readonly tables: LoggedTransaction;
}

/** Returns the transactions in a standalone database file. */
export function readTransactionLog(file: string): TransactionLogRecord[] {
  const lines = readFileSync(file, "utf8").split("\n");
  const [, ...records] = lines.filter((line) => line.startsWith("{")).map((line) => JSON.parse(line));
  return records.map(({ _date = 0, _comment = "", ...tables }) => ({
    date: _date,
    comment: _comment,
    tables,
  }));
}

/**
 * Starts watching the transaction log of a standalone sandbox database. Returns a function that lists the
 * transactions committed after this call.
 */
export function followTransactionLog(remote: string): () => LoggedTransaction[] {
  const file = getDatabaseFile(remote);
  const before = readTransactionLog(file).length;
  return () =>
    readTransactionLog(file)
      .slice(before)
      .map(({ tables }) => tables);
}

/** Counts the transactions in each sandbox database. */
export function countTransactions({ dir }: Sandbox): Record<string, number> {
  const names = readdirSync(dir, { recursive: true, encoding: "utf8" }).filter((name) =>
    name.endsWith(".db"),
  );
  return Object.fromEntries(
    names.sort().map((name) => {
      const records = readFileSync(join(dir, name), "utf8").match(/^OVSDB (JSON|CLUSTER) /gm) ?? [];
      return [name, records.length];
    }),
  );
}
