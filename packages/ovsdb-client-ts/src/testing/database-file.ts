/** Writes standalone database files (ovsdb(5), "File Formats"). */
import { createHash, randomUUID } from "node:crypto";
import type { JsonObject } from "../jsonrpc/json.ts";

/**
 * Formats a database file record. A record consists of a header and one line of JSON. The header contains the
 * length in bytes and the SHA-1 hash.
 */
function formatRecord(json: string): string {
  const line = `${json.trim().replaceAll("\n", " ")}\n`;
  return `OVSDB JSON ${Buffer.byteLength(line)} ${createHash("sha1").update(line).digest("hex")}\n${line}`;
}

/**
 * Returns the contents of a new database file, in the format that `ovsdb-tool create` writes. The file can
 * include initial rows.
 *
 * @param schema the contents of an `.ovsschema` file; not validated
 * @param rows one row per table, in wire format (RFC 7047 §5.1)
 * @example
 *   const schema = readFileSync("/usr/share/ovn/ovn-nb.ovsschema", "utf8");
 *   writeFileSync("nb.db", formatDatabaseFile(schema, { NB_Global: { name: "az1" } }), { mode: 0o640 });
 */
export function formatDatabaseFile(schema: string, rows: Readonly<Record<string, JsonObject>> = {}): string {
  const tables = Object.entries(rows).map(([table, row]) => [table, { [randomUUID()]: row }]);
  if (tables.length === 0) return formatRecord(schema);
  return (
    formatRecord(schema) + formatRecord(JSON.stringify({ _date: Date.now(), ...Object.fromEntries(tables) }))
  );
}
