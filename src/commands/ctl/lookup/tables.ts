/**
 * Looks up tables and columns in the server's schema by name or unique prefix. Matching ignores case and
 * treats `-` as `_`.
 */
import type { ColumnSchema, DatabaseSchema, TableSchema } from "ovsdb-client-ts";
import { CommandError } from "#commands/shared/index";

/**
 * Returns the table that `name` identifies.
 *
 * @throws CommandError if the name is unknown or ambiguous.
 * @example findTable(schema, "avail").name; // "Availability_Zone"
 */
export function findTable(schema: DatabaseSchema, name: string): TableSchema {
  const matches = matchByPrefix(schema.tables, name);
  const [table, ...others] = matches;
  if (table === undefined) throw new CommandError(`unknown table "${name}"`);
  if (others.length > 0) {
    throw new CommandError(`"${name}" matches multiple table names: ${formatNames(matches)}`);
  }
  return table;
}

/**
 * Returns the column that `name` identifies. `_uuid` is not a column.
 *
 * @throws CommandError if the name is unknown or ambiguous.
 */
export function findColumn(table: TableSchema, name: string): ColumnSchema {
  const matches = matchByPrefix(table.columns, name);
  const [column, ...others] = matches;
  if (column === undefined) {
    throw new CommandError(`${table.name} does not contain a column whose name matches "${name}"`);
  }
  if (others.length > 0) {
    throw new CommandError(
      `${table.name} contains more than one column whose name matches "${name}": ${formatNames(matches)}`,
    );
  }
  return column;
}

function formatNames(matches: readonly { readonly name: string }[]): string {
  return matches.map((match) => match.name).join(", ");
}

/**
 * Returns the entries that match `name`, sorted by name. Tries an exact match first, then a match that
 * ignores case and treats `-` as `_`, and finally a prefix match.
 */
function matchByPrefix<T extends { readonly name: string }>(all: ReadonlyMap<string, T>, name: string): T[] {
  const exact = all.get(name);
  if (exact !== undefined) return [exact];
  if (name === "") return [];
  const folded = normalizeName(name);
  const candidates = [...all.values()].filter((item) => normalizeName(item.name).startsWith(folded));
  const whole = candidates.filter((item) => item.name.length === name.length);
  return (whole.length > 0 ? whole : candidates).sort((a, b) => (a.name < b.name ? -1 : 1));
}

function normalizeName(name: string): string {
  return name.toLowerCase().replaceAll("-", "_");
}
