import type {
  AnyRow,
  Atom,
  Change,
  ColumnSchema,
  DatabaseSchema,
  Datum,
  TableSchema,
  Uuid,
} from "ovsdb-client-ts";
import { datumEquals, isUuid } from "ovsdb-client-ts";
import { parseConstantSchema } from "ovsdb-client-ts/internal";
import { CTL_PROGRAMS } from "#analysis/fixes/fix-command";
import { datumToElements, formatAtom, formatDatum } from "#commands/shared/datum/index";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { OWNER_COLUMN } from "#core/model/rbac/index";
import { suggestArgv } from "#core/util/suggested-commands";
import { isDefaultValue } from "#operations/pipeline/index";
import type { SimulatedEdit } from "#operations/pipeline/simulate/simulate-edit";

const RBAC_SUBCOMMANDS: Readonly<Partial<Record<DatabaseName, string>>> = { icNb: "nbctl", icSb: "sbctl" };

/** Builds the ctl command line that makes the simulated changes. Returns [] if nothing changes. */
export function buildCtlCommandLine(
  database: DatabaseName,
  { changes, rows, description }: SimulatedEdit,
): string[] {
  const commands = new CtlCommandBuilder(
    parseConstantSchema(description ?? SCHEMAS[database]),
    changes,
    rows,
  ).commands();
  const [first] = commands;
  if (first === undefined) return [];
  // Without "--", an option of the first command would be parsed as a global option.
  const beginning = first[0]?.startsWith("--") === true ? ["--"] : [];
  // The program on the PATH can be OVN's, which rejects the tables and columns that RBAC adds to the IC databases.
  const usesRbac = commands
    .flat()
    .some((word) => word.startsWith(`${OWNER_COLUMN}=`) || /^(RBAC_|role=)/.test(word));
  const subcommand = usesRbac ? RBAC_SUBCOMMANDS[database] : undefined;
  return [
    ...(subcommand === undefined ? [CTL_PROGRAMS[database]] : suggestArgv(subcommand)),
    ...beginning,
    ...commands.flatMap((command, i) => (i === 0 ? command : ["--", ...command])),
  ];
}

class CtlCommandBuilder {
  readonly #schema: DatabaseSchema;
  readonly #changes: readonly Change[];
  /** The `@name` symbols of inserted rows. */
  readonly #symbols = new Map<Uuid, string>();
  /** The names of deleted rows, keyed by UUID. Using names makes the plan easier to read. */
  readonly #deletedRows = new Map<string, { readonly table: string; readonly name: string }>();
  readonly #rows: SimulatedEdit["rows"];
  #lookups = 0;

  constructor(schema: DatabaseSchema, changes: readonly Change[], rows: SimulatedEdit["rows"]) {
    this.#schema = schema;
    this.#changes = changes;
    this.#rows = rows;
    const seen = new Map<string, Uuid>();
    for (const { table, uuid, old, new: row } of changes) {
      if (old === null) this.#symbols.set(uuid, `@new${this.#symbols.size + 1}`);
      const column = table === "Port_Binding" ? "logical_port" : "name";
      const name = old?.[column];
      if (row !== null || !isPlainName(name) || this.#countRows(table, column, name) > 0) continue;
      // If several deleted rows have the same name, identify them by UUID instead.
      const other = seen.get(`${table} ${name}`);
      if (other === undefined) this.#deletedRows.set(uuid, { table, name });
      else this.#deletedRows.delete(other);
      seen.set(`${table} ${name}`, uuid);
    }
  }

  commands(): string[][] {
    return this.#changes.flatMap(({ table: name, uuid, old, new: row }) => {
      const table = this.#schema.tables.get(name);
      if (table === undefined) return [];
      if (old === null) return row === null ? [] : [this.#buildCreate(table, uuid, row)];
      // The server garbage-collects unreferenced rows of non-root tables.
      if (row === null)
        return table.isRoot ? [["destroy", name, this.#deletedRows.get(uuid)?.name ?? uuid]] : [];
      return [...table.columns.values()].flatMap((column) =>
        this.#buildUpdate(table, old, column, old[column.name] ?? null, row[column.name] ?? null),
      );
    });
  }

  #buildCreate(table: TableSchema, uuid: Uuid, row: AnyRow): string[] {
    const values = [...table.columns.values()].flatMap((column) => {
      const value = row[column.name] ?? null;
      return isDefaultValue(value) ? [] : [`${column.name}=${this.#formatValue(value, column)}`];
    });
    return [`--id=${this.#symbols.get(uuid)}`, "create", table.name, ...values];
  }

  #buildUpdate(table: TableSchema, row: AnyRow, column: ColumnSchema, old: Datum, now: Datum): string[][] {
    if (datumEquals(old, now)) return [];
    const record = [table.name, this.#getRecordId(table, row)];
    if (column.kind === "scalar")
      return [["set", ...record, `${column.name}=${this.#formatValue(now, column)}`]];
    const [before, after] = [datumToElements(old), datumToElements(now)].map(
      (elements) => new Map(elements.map(([key, value]) => [this.#formatElement(column, key), value])),
    );
    const removed = [...(before ?? [])].flatMap(([key]) => (after?.has(key) === true ? [] : [key]));
    const added = [...(after ?? [])].filter(
      ([key, value]) => before?.has(key) !== true || before.get(key) !== value,
    );
    const isMap = column.kind === "map";
    // A reference column accepts only UUIDs, so add a `get --id` command to look up each row that is
    // identified by name.
    const lookups = removed.flatMap((key, i) => {
      const gone = this.#deletedRows.get(key);
      if (gone === undefined) return [];
      const symbol = `@old${++this.#lookups}`;
      removed[i] = symbol;
      return [[`--id=${symbol}`, "get", gone.table, gone.name]];
    });
    const settings = added.map(
      ([key, value = ""]) => `${column.name}:${key}=${this.#formatMapValue(column, value)}`,
    );
    return [
      ...lookups,
      ...(removed.length === 0 ? [] : [["remove", ...record, column.name, ...removed]]),
      ...(added.length === 0
        ? []
        : [
            isMap
              ? ["set", ...record, ...settings]
              : ["add", ...record, column.name, ...added.map(([key]) => key).sort()],
          ]),
    ];
  }

  #getRecordId({ name: table, columns }: TableSchema, { _uuid: uuid, name }: AnyRow): string {
    const isOne = columns.has("name") && isPlainName(name) && this.#countRows(table, "name", name) === 1;
    return isOne ? name : uuid;
  }

  #countRows(table: string, column: string, name: string): number {
    return this.#rows.table(table).index([column]).count(name);
  }

  #formatValue(value: Datum, column: ColumnSchema): string {
    const { key } = column;
    if (key.type !== "uuid" && column.value?.type !== "uuid") return formatDatum(value, column);
    if (value instanceof Map)
      return `{${[...value].map(([k, v]) => `${this.#formatElement(column, k)}=${this.#formatMapValue(column, v)}`).join(",")}}`;
    const atoms = datumToElements(value)
      .map(([atom]) => this.#formatElement(column, atom))
      .sort();
    return column.kind === "set" ? `[${atoms.join(",")}]` : atoms.join();
  }

  #formatMapValue({ key, value }: ColumnSchema, atom: Atom): string {
    return this.#formatElement({ key: value ?? key }, atom);
  }

  #formatElement({ key: { type } }: Pick<ColumnSchema, "key">, atom: Atom): string {
    return type === "uuid" ? (this.#symbols.get(String(atom)) ?? String(atom)) : formatAtom(atom);
  }
}

/**
 * Returns whether `name` is safe to pass to the ctl programs as a record name. A name is safe if the programs
 * can interpret it only as a record name.
 */
function isPlainName(name: Datum | undefined): name is string {
  return typeof name === "string" && /^[A-Za-z_][\w.-]*$/.test(name) && !isUuid(name);
}
