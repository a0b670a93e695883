/** Files of standalone databases, as ovsdb(5) describes them under "File Formats". */
import { createHash, randomUUID } from "node:crypto";
import type { JsonObject } from "../jsonrpc/json.ts";

/** A record, which is a line of JSON; before it stands how long it is, in bytes, and its sum. */
function formatRecord(json: string): string {
  const line = `${json.trim().replaceAll("\n", " ")}\n`;
  return `OVSDB JSON ${Buffer.byteLength(line)} ${createHash("sha1").update(line).digest("hex")}\n${line}`;
}

/**
 * The file of a new database, as `ovsdb-tool create` makes it, and rows that it holds from the beginning.
 *
 * @param schema the text of a `.ovsschema`; it is for the server to refuse it
 * @param rows for each table that has one: its row, with values as they are sent (RFC 7047, 5.1)
 * @example
 * const schema = readFileSync("/usr/share/ovn/ovn-nb.ovsschema", "utf8");
 * writeFileSync("nb.db", formatDatabaseFile(schema, { NB_Global: { name: "az1" } }), { mode: 0o640 });
 */
export function formatDatabaseFile(schema: string, rows: Readonly<Record<string, JsonObject>> = {}): string {
  const tables = Object.entries(rows).map(([table, row]) => [table, { [randomUUID()]: row }]);
  if (tables.length === 0) return formatRecord(schema);
  return (
    formatRecord(schema) + formatRecord(JSON.stringify({ _date: Date.now(), ...Object.fromEntries(tables) }))
  );
}
