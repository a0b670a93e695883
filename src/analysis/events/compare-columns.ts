/** Compares the contents of the IC databases that no resource describes: undeclared columns and server settings. */

import type { JsonObject, JsonValue } from "ovsdb-client-ts";
import { stringifyJson } from "ovsdb-client-ts";
import { isJsonObject, parseConstantSchema } from "ovsdb-client-ts/internal";
import { IC_DATABASES, SCHEMAS, SERVER_CONFIG_TABLES } from "#core/model/index";
import type { DatabaseDump } from "#deployment/state/database-dump";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";

/** The result of `compareOtherColumns`. Each entry has the form `DATABASE TABLE.COLUMN`. */
interface ColumnComparison {
  readonly changed: readonly string[];
  /** The undeclared columns that have data in one source and were not saved in the other. */
  readonly unknown: readonly string[];
}

/** Compares the undeclared columns, the listeners and the TLS settings. Rows are identified by name, not by UUID. */
export function compareOtherColumns(before: DeploymentDumps, now: DeploymentDumps): ColumnComparison {
  const changed: string[] = [];
  const unknown: string[] = [];
  for (const database of IC_DATABASES) {
    const dumps = [before[database], now[database]];
    if (!dumps.every(isDatabaseDump)) continue;
    const columns = new Map(dumps.flatMap(listOtherColumns).map((pair) => [pair.join("."), pair]));
    for (const [name, [table, column]] of [...columns].sort()) {
      const [old, current] = dumps.map((dump) => summarizeColumn(dump, table, column));
      const label = `${SCHEMAS[database].name} ${name}`;
      if (old !== null && current !== null) {
        if (old !== current) changed.push(label);
      } else if ((old || current) && !SERVER_CONFIG_TABLES.has(table) && !table.startsWith("RBAC_"))
        unknown.push(label);
    }
  }
  return { changed, unknown };
}

function listOtherColumns({ database, schema }: DatabaseDump): (readonly [table: string, column: string])[] {
  const declared = parseConstantSchema(SCHEMAS[database]).tables;
  return [...parseConstantSchema(schema).tables].flatMap(([table, { columns }]) =>
    [...columns.values()].flatMap(({ name, ephemeral }) => {
      const known = declared.get(table)?.columns.get(name);
      const isOther = known === undefined || (SERVER_CONFIG_TABLES.has(table) && !known.ephemeral);
      return isOther && !ephemeral ? [[table, name] as const] : [];
    }),
  );
}

const DEFAULT_ATOMS = ['""', "0", "false"];
const EMPTY_COLLECTIONS = ['["set",[]]', '["map",[]]'];

/** Returns the non-default values of a column in canonical form, or null if the dump omits the column. */
function summarizeColumn(dump: DatabaseDump, table: string, column: string): string | null {
  const definition = parseConstantSchema(dump.schema).tables.get(table)?.columns.get(column);
  if (definition === undefined) return "";
  const rows = dump.tables[table]?.filter(isJsonObject);
  if (rows === undefined || rows.some((row) => row[column] === undefined)) return null;
  const targets = [definition.key.refTable, definition.value?.refTable].flatMap(
    (name) => dump.tables[name ?? ""] ?? [],
  );
  const names = new Map(targets.filter(isJsonObject).map((row) => [String(row["_uuid"]), getName(row)]));
  const format = (json: JsonValue): string => {
    if (!Array.isArray(json)) return stringifyJson(json);
    const [tag, content] = json;
    if (tag === "uuid") return `@${names.get(String(json)) ?? String(content)}`;
    const isCollection = (tag === "set" || tag === "map") && Array.isArray(content);
    return isCollection ? `[${content.map(format).sort()}]` : `${json.map(format)}`;
  };
  const defaults = definition.kind === "scalar" ? DEFAULT_ATOMS : EMPTY_COLLECTIONS;
  return rows
    .filter((row) => !defaults.includes(stringifyJson(row[column] ?? "")))
    .map((row) => `${getName(row)} ${format(row[column] ?? "")}`)
    .sort()
    .join("\n");
}

function getName({ name, target, table, logical_port, transit_switch, ip_prefix, ip }: JsonObject): string {
  return [name, target, table, logical_port, transit_switch, ip_prefix, ip].join();
}
