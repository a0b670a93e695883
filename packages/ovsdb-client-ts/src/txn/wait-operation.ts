import type { JsonValue } from "../jsonrpc/json.ts";
import type { DatumInput } from "../schema/infer.ts";
import type { TableSchema } from "../schema/schema.ts";
import { SchemaError } from "../support/errors.ts";
import type { Condition } from "../wire/condition.ts";
import { encodeCondition, findConditionColumn } from "../wire/condition.ts";
import { encodeDatum, normalizeDatum } from "../wire/datum.ts";

export interface WaitSpec {
  readonly where: readonly Condition[];
  readonly columns: readonly string[];
  readonly until: "==" | "!=";
  readonly rows: readonly { readonly [column: string]: DatumInput | undefined }[];
  /** Timeout of the `wait` operation, in milliseconds. */
  readonly timeout: number;
}

/**
 * Builds a `wait` operation (RFC 7047 §5.2.6).
 *
 * @throws SchemaError for a column that the server lacks, or a value of the wrong type.
 */
export function buildWaitOperation(
  table: TableSchema,
  { where, columns, until, rows, timeout }: WaitSpec,
): JsonValue {
  const encodeColumn = (name: string, value: DatumInput | undefined): [string, JsonValue] => {
    const column = findConditionColumn(name, table.columns);
    if (column === undefined)
      throw new SchemaError(`table ${table.name} on the server has no column ${name}`);
    return [name, encodeDatum(normalizeDatum(value ?? null, column), column)];
  };
  return {
    op: "wait",
    table: table.name,
    where: where.map((condition) => encodeCondition(condition, table.name, table.columns)),
    columns,
    until,
    rows: rows.map((row) => Object.fromEntries(columns.map((name) => encodeColumn(name, row[name])))),
    timeout,
  };
}
