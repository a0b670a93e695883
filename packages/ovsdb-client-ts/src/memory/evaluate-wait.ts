import type { JsonObject, JsonValue } from "../jsonrpc/json.ts";
import { isJsonArray, isJsonObject } from "../jsonrpc/json.ts";
import type { AnyRow } from "../replica/row-layout.ts";
import type { ReplicaTable } from "../replica/table.ts";
import type { Datum } from "../schema/atom.ts";
import { datumEquals } from "../schema/atom.ts";
import type { ColumnSchema, TableSchema } from "../schema/schema.ts";
import { SchemaError } from "../support/errors.ts";
import { evaluateCondition, findConditionColumn } from "../wire/condition.ts";
import { decodeDatum } from "../wire/datum.ts";

/**
 * Evaluates a `wait` operation (RFC 7047 §5.2.6) against an in-memory table.
 *
 * @param operation a `wait` operation built by `Transaction`. The operation must not omit any JSON member,
 * and must use only columns that exist.
 */
export function isWaitSatisfied(
  operation: JsonObject,
  table: ReplicaTable<AnyRow>,
  schema: TableSchema,
): boolean {
  const { where, columns, until, rows } = operation;
  const tests = asArray(where).map((condition) => compileCondition(condition, schema));
  const names = asArray(columns).map(String);
  const wanted = asArray(rows).map((row) =>
    names.map((name) => decodeDatum(isJsonObject(row) ? row[name] : undefined, requireColumn(name, schema))),
  );
  const found = findCandidateRows(where, table).filter((row) => tests.every((test) => test(row)));
  const same = (row: AnyRow, values: readonly Datum[]) =>
    names.every((name, i) => datumEquals(row[name] ?? null, values[i] ?? null));
  const equal =
    found.every((row) => wanted.some((values) => same(row, values))) &&
    wanted.every((values) => found.some((row) => same(row, values)));
  return equal === (until === "==");
}

/** Returns the row selected by a `_uuid ==` condition, or all rows if there is no such condition. */
function findCandidateRows(where: JsonValue | undefined, table: ReplicaTable<AnyRow>): readonly AnyRow[] {
  for (const condition of asArray(where)) {
    const [column, func, value] = asArray(condition);
    if (column === "_uuid" && func === "==") return [table.get(String(asArray(value)[1])) ?? []].flat();
  }
  return [...table];
}

function compileCondition(condition: JsonValue, schema: TableSchema): (row: AnyRow) => boolean {
  const [name, func, json] = asArray(condition);
  const column = requireColumn(String(name), schema);
  const value = decodeDatum(json, column);
  return (row) => evaluateCondition(row[column.name] ?? null, String(func), value);
}

function requireColumn(name: string, schema: TableSchema): ColumnSchema {
  const column = findConditionColumn(name, schema.columns);
  if (column === undefined) throw new SchemaError(`table ${schema.name} has no column ${name}`);
  return column;
}

function asArray(json: JsonValue | undefined): readonly JsonValue[] {
  return isJsonArray(json ?? null) ? (json as readonly JsonValue[]) : [];
}
