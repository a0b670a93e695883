import type { AnyRow, Change, Datum } from "ovsdb-client-ts";
import { datumEquals, parseConstantSchema } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { getRowName } from "#core/reconcile/index";
import { formatBareDatum } from "../datum/index.ts";

/**
 * Describes how a database differs from the desired state.
 *
 * @param changes the changes that would remove the drift
 */
export function describeDrift(database: DatabaseName, changes: readonly Change[]): string[] {
  const { tables } = parseConstantSchema(SCHEMAS[database]);
  return changes.flatMap(({ table, old, new: now }) => {
    const name = `${table} ${getRowName(old ?? now ?? {})}`;
    if (old === null) return [`${name} is missing`];
    if (now === null) return [`${name} should not exist`];
    return [...(tables.get(table)?.columns.values() ?? [])].flatMap(({ name: column, key, kind }) => {
      // Among reference columns, compare only optional references, which point to shared rows. Sets of
      // references point to child rows, whose differences are reported separately.
      if (key.type === "uuid")
        return kind === "optional" && !datumEquals(old[column] ?? null, now[column] ?? null)
          ? [`${name}: ${column} refers to the wrong row`]
          : [];
      return diffColumn(column, old, now).map(
        ([what, is, should]) => `${name}: ${what} is ${is || "unset"}, expected ${should || "unset"}`,
      );
    });
  });
}

function diffColumn(column: string, old: AnyRow, now: AnyRow): (readonly [string, string, string])[] {
  const [is, should]: [Datum, Datum] = [old[column] ?? null, now[column] ?? null];
  if (datumEquals(is, should)) return [];
  if (!(is instanceof Map && should instanceof Map))
    return [[column, formatBareDatum(is), formatBareDatum(should)]];
  const keys = new Set([...is.keys(), ...should.keys()]);
  return [...keys].flatMap((key) => {
    const [a, b] = [String(is.get(key) ?? ""), String(should.get(key) ?? "")];
    return a === b ? [] : [[`${column}:${key}`, a, b] as const];
  });
}
