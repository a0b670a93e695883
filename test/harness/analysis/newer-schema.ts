/** Gives the databases of a fixture the schema of a release that is not known yet. */

import type { JsonObject, JsonValue } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";

/** `DATABASE.TABLE` of az1, and optionally a text in the rows that set the new column. */
export type Target = `${"nb" | "sb"}.${string}`;

export const OPTIONAL_FLAG = { key: "boolean", min: 0, max: 1 };

/** Adds a column to a table of az1, and sets it in the selected rows. */
export function addColumn(
  dumps: DeploymentDumps,
  target: Target,
  { column = "future", type = OPTIONAL_FLAG as JsonValue, value = false as JsonValue } = {},
): DeploymentDumps {
  const [name = "", text = ""] = target.split(" ");
  const [database, table] = [name.startsWith("nb") ? "nb" : "sb", name.slice(3)] as const;
  const [first, ...others] = dumps.zones;
  const dump = first?.[database];
  if (first === undefined || dump === undefined || !isDatabaseDump(dump)) throw new Error("az1 was not read");
  const schema = JSON.parse(JSON.stringify(dump.schema));
  schema.tables[table].columns[column] = { type };
  const set = (row: JsonObject) => (JSON.stringify(row).includes(text) ? { ...row, [column]: value } : row);
  const tables = { ...dump.tables, [table]: dump.tables[table]?.filter(isJsonObject).map(set) ?? [] };
  return { ...dumps, zones: [{ ...first, [database]: { ...dump, schema, tables } }, ...others] };
}
