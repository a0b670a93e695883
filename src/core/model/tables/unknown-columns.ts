/** Finds the columns that no known OVN release has, in the tables that decide forwarding. */

import type { DatabaseSchema, OvsSchema } from "ovsdb-client-ts";
import { parseConstantSchema } from "ovsdb-client-ts/internal";
import { isUnknownColumn } from "../../schema/forwarding-settings.ts";
import type { DatabaseName } from "./databases.ts";
import { SCHEMAS } from "./databases.ts";
import { memoizeByIdentity } from "./memoize.ts";

/** Lists the tables of a server's NB or SB schema that have an unknown column. */
export const listExtendedTables = memoizeByIdentity(({ name, tables }: DatabaseSchema): readonly string[] => {
  const database = name === SCHEMAS.nb.name ? "nb" : "sb";
  return [...tables.values()]
    .filter((table) =>
      [...table.columns.keys()].some((column) => isUnknownColumn(database, table.name, column)),
    )
    .map((table) => table.name);
});

/** Lists the unknown columns to which a row gives a value other than the default. */
export function listUnknownColumns(database: DatabaseName, table: string, row: object): string[] {
  const declared = parseConstantSchema(SCHEMAS[database] satisfies OvsSchema).tables.get(table)?.columns;
  const names = Object.keys(row);
  // A router can have 100,000 routes, which rarely have more than `_uuid` and the declared columns.
  if (declared === undefined || names.length <= declared.size + 1) return [];
  return names.filter((column) => isUnknownColumn(database, table, column));
}
