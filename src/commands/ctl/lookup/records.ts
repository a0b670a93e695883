/**
 * Looks up records by UUID, by a UUID prefix of at least four characters, by `.` (the only row of a table),
 * or by the value of a name column. A name that has the form of a UUID can be abbreviated like a UUID.
 */
import type { ColumnSchema, Condition, TableSchema, Uuid } from "ovsdb-client-ts";
import { isUuid } from "ovsdb-client-ts";
import { compareAtoms, ZERO_UUID } from "ovsdb-client-ts/internal";
import { CommandError } from "#commands/shared/index";
import type { AnyRow, CommandContext, PrerequisiteContext } from "../command/index.ts";
import { findTable } from "./tables.ts";

const MIN_PREFIX_LENGTH = 4;

/** Checks whether `id` can be the start of a UUID. As in OVN's utilities, it then matches only text in the same case. */
function isUuidPrefix(id: string): boolean {
  if (id.length < MIN_PREFIX_LENGTH || id.length >= ZERO_UUID.length) return false;
  return isUuid(id.toLowerCase() + ZERO_UUID.slice(id.length));
}

/** Returns the rows of a table, except the rows that were destroyed by earlier commands. */
export function listVisibleRows({ txn, destroyed }: CommandContext, table: TableSchema): AnyRow[] {
  const rows = [...txn.rows(table.name)];
  return destroyed.size === 0 ? rows : rows.filter((row) => !destroyed.has(row._uuid));
}

/** Monitors the rows and columns needed to look up `ids`. */
export function monitorRecords(
  context: PrerequisiteContext,
  table: TableSchema,
  ids: readonly string[],
): void {
  const columns = getNameColumns(context, table);
  const conditions = ids.map((id) => buildRecordConditions(id, columns));
  const where = conditions.every((some) => some !== null) ? conditions.flat() : true;
  context.monitor(table, columns, where);
}

/**
 * Requests the record of a command with the arguments `TABLE RECORD ARG...`.
 * @param selectColumns returns the columns that the ARGs name
 */
export function monitorRecordColumns(
  context: PrerequisiteContext,
  selectColumns: (table: TableSchema, args: readonly string[]) => readonly ColumnSchema[],
): void {
  const [name = "", record = "", ...args] = context.args;
  const table = findTable(context.schema, name);
  monitorRecords(context, table, [record]);
  context.monitor(table, selectColumns(table, args), false);
}

/**
 * Returns monitor conditions that select every row that could match `id`. Returns null if all rows are
 * needed.
 */
function buildRecordConditions(id: string, columns: readonly ColumnSchema[]): Condition[] | null {
  const uuid = id.toLowerCase();
  if (id === "." || isUuidPrefix(id)) return null;
  const names = columns.filter(({ key }) => key.type === "string" || isUuid(id));
  return [
    ...(isUuid(uuid) ? [["_uuid", "==", uuid] as const] : []),
    ...names.map((column) => [column.name, "==", id] as const),
  ];
}

function getNameColumns(
  { recordNames }: Pick<PrerequisiteContext, "recordNames">,
  table: TableSchema,
): ColumnSchema[] {
  return (recordNames[table.name] ?? []).flatMap((name) => table.columns.get(name) ?? []);
}

/**
 * Returns the row that `id` identifies, or undefined.
 *
 * @throws CommandError if several rows match the name or UUID prefix.
 * @example findRecord(context, table, "ts1")
 */
export function findRecord(context: CommandContext, table: TableSchema, id: string): AnyRow | undefined {
  const { txn } = context;
  const uuid: Uuid = id.toLowerCase();
  if (isUuid(uuid)) {
    const row = txn.get(table.name, uuid);
    if (row !== undefined && !context.destroyed.has(uuid)) return row;
  }
  if (id === ".") {
    const [row, ...others] = listVisibleRows(context, table);
    if (row !== undefined && others.length === 0) return row;
  }
  for (const column of getNameColumns(context, table)) {
    const row = findByName(context, table, column, id);
    if (row !== undefined) return row;
  }
  return isUuidPrefix(id) ? findByPartialUuid(context, table, id) : undefined;
}

/** Like `findRecord`, but throws CommandError for a missing record unless the command has `--if-exists`. */
export function requireRecord(context: CommandContext, table: TableSchema, id: string): AnyRow | undefined {
  const row = findRecord(context, table, id);
  if (row === undefined && !context.options.has("if-exists"))
    throw new CommandError(`no row "${id}" in table ${table.name}`);
  return row;
}

function findByName(
  { txn, destroyed }: CommandContext,
  table: TableSchema,
  column: ColumnSchema,
  name: string,
): AnyRow | undefined {
  const isMatch = (value: unknown) =>
    value === name || (typeof value === "string" && value.startsWith(name) && isUuid(value.toLowerCase()));
  const all =
    column.key.type === "string" && isUuidPrefix(name)
      ? [...txn.rows(table.name)].filter((row) => isMatch(row[column.name]))
      : [...txn.find(table.name, column.name, name)];
  const [found, other] = all.filter((row) => !destroyed.has(row._uuid));
  if (other !== undefined) throw new CommandError(`multiple rows in ${table.name} match "${name}"`);
  return found;
}

function findByPartialUuid(context: CommandContext, table: TableSchema, part: string): AnyRow | undefined {
  const rows = listVisibleRows(context, table).filter((row) => row._uuid.startsWith(part));
  const [first, second] = rows.sort((a, b) => compareAtoms(a._uuid, b._uuid));
  if (first === undefined || second === undefined) return first;
  throw new CommandError(
    `${table.name} contains 2 or more rows whose UUIDs begin with ${part}: ` +
      `at least ${first._uuid} and ${second._uuid}`,
  );
}

/**
 * Like `requireRecord`, but the transaction also verifies at commit time that the row still exists and has
 * the same name.
 */
export function requireVerifiedRecord(
  context: CommandContext,
  table: TableSchema,
  id: string,
): AnyRow | undefined {
  const row = requireRecord(context, table, id);
  if (row !== undefined) verifyNameColumns(context, table, row);
  return row;
}

/** Verifies at commit time that a row's name columns are unchanged. */
export function verifyNameColumns(context: CommandContext, table: TableSchema, row: AnyRow): void {
  const names = getNameColumns(context, table).map((column) => column.name);
  context.txn.verify(table.name, row._uuid, names);
}
