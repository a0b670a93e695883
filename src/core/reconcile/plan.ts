/**
 * What planning one unit yields: operations for each database, warnings about bad data, and, if somebody
 * wants to know, the reason for everything that was left out.
 */
import type { ColumnSchema, DatumInput, Insert, Uuid } from "ovsdb-client-ts";
import type { DatabaseName, Diagnostic, RowOf, Schemas, TableOf } from "../model/index.ts";
import { DATABASE_NAMES, SCHEMAS } from "../model/index.ts";
import type { ColumnValues, MapKeyChanges, ParentRef, PlannedOperation, UntypedRow } from "./operations.ts";
import { createPlaceholder, getRowName, isPlaceholder } from "./operations.ts";
import type { TunnelKeyAllocator } from "./tunnel-keys.ts";
import { validateColumnValue } from "./validate-value.ts";

export interface PlanOptions {
  /** Called for everything left out; null when nobody asks, and then nothing is computed for it. */
  readonly explain: ((diagnostic: Diagnostic) => void) | null;
  /** Called for bad data. The same warning comes again with every pass: whoever shows it limits its rate. */
  readonly warn: (diagnostic: Diagnostic) => void;
  /**
   * Called for what the rules allow and is most likely a mistake; null when nobody asks. The same comes again
   * whenever the unit is planned.
   */
  readonly finding: ((diagnostic: Diagnostic) => void) | null;
  readonly tunnelKeys: TunnelKeyAllocator;
  /** What a server's schema says of a column. */
  readonly columnOf: (database: DatabaseName, table: string, column: string) => ColumnSchema | undefined;
}

type OperationLists = { readonly [D in DatabaseName]: PlannedOperation[] };

export interface OperationMetadata {
  readonly why: string;
  readonly leader?: boolean;
  readonly parent?: ParentRef | null;
  /** Columns that must be as they are now for the row to be deleted. */
  readonly verify?: readonly string[];
}

export class Plan {
  readonly operations: OperationLists = { nb: [], sb: [], icNb: [], icSb: [] };
  readonly explain: ((diagnostic: Diagnostic) => void) | null;
  readonly warn: (diagnostic: Diagnostic) => void;
  readonly finding: ((diagnostic: Diagnostic) => void) | null;
  readonly tunnelKeys: TunnelKeyAllocator;
  readonly #columnOf: PlanOptions["columnOf"];
  /** What stands for rows that can't be made. */
  readonly #invalidPlaceholders = new Set<string>();
  #inserted = 0;
  #waitsForRows = false;

  constructor(options: PlanOptions) {
    this.explain = options.explain;
    this.warn = options.warn;
    this.finding = options.finding;
    this.tunnelKeys = options.tunnelKeys;
    this.#columnOf = options.columnOf;
  }

  /** Says, and counts, that something is left out which others have asked for. */
  reject(diagnostic: Diagnostic): void {
    this.warn(diagnostic);
    this.explain?.(diagnostic);
  }

  get isEmpty(): boolean {
    return DATABASE_NAMES.every((name) => this.operations[name].length === 0);
  }

  /**
   * Asks that the unit is planned when all its planner's tables are known whole, and more rows have come:
   * until then it is left as it is.
   */
  waitForRows(): void {
    this.#waitsForRows = true;
  }

  /** Whether that was asked for. */
  get waitsForRows(): boolean {
    return this.#waitsForRows;
  }

  /**
   * Asks for a new row. Returns what stands for its uuid in this plan. What the server's schema forbids is
   * left out with a warning, and so is what would refer to it: sent, it would be refused, and all else that
   * goes with it.
   */
  insert<D extends DatabaseName, T extends TableOf<D>>(
    database: D,
    table: T,
    columns: Insert<Schemas[D], T>,
    metadata: OperationMetadata,
  ): Uuid<T> {
    const uuid = createPlaceholder<T>(this.#inserted++);
    if (!this.#validate(database, table, columns as ColumnValues, {}, metadata, null)) {
      this.#invalidPlaceholders.add(uuid);
      return uuid;
    }
    this.operations[database].push({
      kind: "insert",
      table,
      uuid,
      columns: columns as ColumnValues,
      parent: metadata.parent ?? null,
      ...toOperationBase(metadata),
    });
    return uuid;
  }

  /** Asks for other values in a row: whole columns, and single keys of maps. */
  update<D extends DatabaseName, T extends TableOf<D>>(
    database: D,
    table: T,
    row: RowOf<D, T>,
    columns: Insert<Schemas[D], T>,
    keys: MapKeyChanges,
    metadata: OperationMetadata,
  ): void {
    const old = row as unknown as UntypedRow;
    if (!this.#validate(database, table, columns as ColumnValues, keys, metadata, old)) return;
    this.operations[database].push({
      kind: "update",
      table,
      old,
      columns: columns as ColumnValues,
      keys,
      ...toOperationBase(metadata),
    });
  }

  /** Asks for a row to be deleted; one of a non-root table goes when its holder lets it go. */
  delete<D extends DatabaseName, T extends TableOf<D>>(
    database: D,
    table: T,
    row: RowOf<D, T>,
    metadata: OperationMetadata,
  ): void {
    const old = row as unknown as UntypedRow;
    this.operations[database].push({
      kind: "delete",
      table,
      old,
      parent: metadata.parent ?? null,
      verify: metadata.verify ?? [],
      ...toOperationBase(metadata),
    });
  }

  /** Makes the transaction depend on there being no row with these values. */
  requireAbsent<D extends DatabaseName, T extends TableOf<D>>(
    database: D,
    table: T,
    values: Insert<Schemas[D], T>,
    metadata: OperationMetadata,
  ): void {
    // Such a row can't be, then, and what should be made instead neither.
    if (this.#findInvalidColumn(database, table, values as ColumnValues, {}) !== null) return;
    this.operations[database].push({
      kind: "absent",
      table,
      values: values as ColumnValues,
      ...toOperationBase(metadata),
    });
  }

  /** Whether the server's schema allows what is to be written; else it is said. */
  #validate(
    database: DatabaseName,
    table: string,
    columns: ColumnValues,
    keys: MapKeyChanges,
    { why }: OperationMetadata,
    old: UntypedRow | null,
  ): boolean {
    const found = this.#findInvalidColumn(database, table, columns, keys);
    if (found === null) return true;
    // What it refers to was said already.
    if (found.text === null) return false;
    const name = getRowName(old ?? columns);
    this.reject({
      reason: "schema-violation",
      text:
        `cannot write ${SCHEMAS[database].name} ${table} ${name} (${why}): schema violation in column ` +
        `${found.column}: ${found.text}`,
      subject: { database, table, uuid: old?._uuid ?? "", name },
    });
    return false;
  }

  #findInvalidColumn(
    database: DatabaseName,
    table: string,
    columns: ColumnValues,
    keys: MapKeyChanges,
  ): { readonly column: string; readonly text: string | null } | null {
    for (const column in columns) {
      const value = columns[column] ?? null;
      if (this.#invalidPlaceholders.size > 0 && this.#refersToInvalidRow(value))
        return { column, text: null };
      const schema = this.#columnOf(database, table, column);
      const text = schema === undefined ? null : validateColumnValue(value, schema);
      if (text !== null) return { column, text };
    }
    for (const column in keys) {
      const schema = this.#columnOf(database, table, column);
      if (schema === undefined) continue;
      const set = Object.entries(keys[column] ?? {}).flatMap(([key, value]) =>
        value === null ? [] : [[key, value] as const],
      );
      const text = set.length === 0 ? null : validateColumnValue(new Map(set), schema);
      if (text !== null) return { column, text };
    }
    return null;
  }

  #refersToInvalidRow(value: DatumInput): boolean {
    if (isPlaceholder(value)) return this.#invalidPlaceholders.has(value);
    return (
      Array.isArray(value) && value.some((atom) => isPlaceholder(atom) && this.#invalidPlaceholders.has(atom))
    );
  }
}

function toOperationBase(metadata: OperationMetadata): { why: string; leader: boolean } {
  return { why: metadata.why, leader: metadata.leader ?? false };
}
