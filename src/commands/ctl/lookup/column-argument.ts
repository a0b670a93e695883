/**
 * Arguments of the form `COLUMN[:KEY][OPERATOR VALUE]` (ovs-vsctl(8), "Database Commands").
 */
import type { ColumnSchema, TableSchema } from "ovsdb-client-ts";
import { readToken } from "#commands/shared/datum/index";
import { CommandError } from "#commands/shared/index";
import { findColumn } from "./tables.ts";

/** A column, with the key if one was given. */
export interface ColumnKey {
  readonly column: ColumnSchema;
  readonly key: string | null;
}

/** A column and optional key, followed by an operator and an unparsed value. */
export interface ColumnKeyValue<O extends string> extends ColumnKey {
  readonly operator: O;
  readonly value: string;
}

/** Parses only the column name of an argument, so that a command can declare which column to monitor. */
export function parseColumnName(arg: string, table: TableSchema): ColumnSchema {
  const { text } = readToken(arg, 0);
  if (text === "") throw new CommandError(`${arg}: missing column name`);
  return findColumn(table, text);
}

/**
 * Parses `COLUMN[:KEY]`.
 * @example parseColumnKey("external_ids:subnet", table); // { column: external_ids, key: "subnet" }
 */
export function parseColumnKey(arg: string, table: TableSchema): ColumnKey {
  const { end, ...columnKey } = readColumnKey(arg, table);
  if (end < arg.length) throw new CommandError(`${arg}: trailing garbage "${arg.slice(end)}" in argument`);
  return columnKey;
}

/**
 * Parses `COLUMN[:KEY]OPERATOR VALUE`, using the longest matching operator.
 * @example parseColumnKeyValue("tunnel_key>=5", table, ["=", ">", ">="]); // { column: tunnel_key, operator: ">=", value: "5", … }
 */
export function parseColumnKeyValue<O extends string>(
  arg: string,
  table: TableSchema,
  operators: readonly O[],
): ColumnKeyValue<O> {
  const { end, ...columnKey } = readColumnKey(arg, table);
  const rest = arg.slice(end);
  let operator: O | undefined;
  for (const candidate of operators) {
    // An operator matches only if a value follows it. Therefore `a<=` parses as column `a`, operator `<` and
    // value `=`.
    const fits = rest.startsWith(candidate) && rest.length > candidate.length;
    if (fits && candidate.length > (operator?.length ?? 0)) operator = candidate;
  }
  if (operator === undefined) {
    throw new CommandError(
      `${arg}: argument does not end in ${formatOperatorList(operators)} followed by a value.`,
    );
  }
  return { ...columnKey, operator, value: rest.slice(operator.length) };
}

function readColumnKey(arg: string, table: TableSchema): ColumnKey & { readonly end: number } {
  const column = parseColumnName(arg, table);
  const { end } = readToken(arg, 0);
  if (arg.charAt(end) !== ":") return { column, key: null, end };
  const key = readToken(arg, end + 1);
  return { column, key: key.text, end: key.end };
}

function formatOperatorList(operators: readonly string[]): string {
  const quoted = operators.map((operator) => `"${operator}"`);
  if (quoted.length < 2) return quoted.join();
  return `${quoted.slice(0, -1).join(", ")}, or ${quoted.at(-1)}`;
}
