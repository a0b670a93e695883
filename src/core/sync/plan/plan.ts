/** The output of planning one work item: operations for each database, and diagnostics. */
import type { ColumnSchema, DatumInput, Insert, Uuid } from "ovsdb-client-ts";
import type { DatabaseName, Diagnostic, RowOf, Schemas, TableOf } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { OWNER_COLUMN } from "#core/model/rbac/index";
import type { ColumnValues, MapKeyChanges, ParentRef, PlannedOperation, UntypedRow } from "./operations.ts";
import { createPlaceholder, getRowName, isPlaceholder } from "./operations.ts";
import type { TunnelKeyAllocator } from "./tunnel-keys.ts";
import { validateColumnValue } from "./validate-value.ts";

export interface PlanOptions {
  /**
   * Called for each object that a rule rejects. If this callback is null, the explanations are not computed.
   */
  readonly explain: ((diagnostic: Diagnostic) => void) | null;
  /** Called for invalid data, on every reconciliation pass. The callback must do its own rate limiting. */
  readonly warn: (diagnostic: Diagnostic) => void;
  /** Called for valid configuration that is probably a mistake, on every pass. Null disables these checks. */
  readonly finding: ((diagnostic: Diagnostic) => void) | null;
  readonly tunnelKeys: TunnelKeyAllocator;
  /** Returns a column's definition from the server's schema. */
  readonly columnOf: (database: DatabaseName, table: string, column: string) => ColumnSchema | undefined;
  /** The owner of the IC-SB rows that the plan inserts (`ControllerView.rowOwner`). Null without RBAC. */
  readonly owner: string | null;
  /** Whether the zone has a grace period for IC-SB. Default: false. */
  readonly isIcSbReset?: boolean;
}

type OperationLists = { readonly [D in DatabaseName]: PlannedOperation[] };

export interface OperationMetadata {
  readonly why: string;
  readonly leader?: boolean;
  readonly parent?: ParentRef | null;
  /** The columns that must be unchanged for a deletion to succeed. */
  readonly verify?: readonly string[];
  /**
   * Checks whether a deleted row would stay if IC-SB still contained its source. Called only after a reset of IC-SB.
   * By default, a deletion is not held.
   */
  readonly mayBeHeld?: () => boolean;
}

export class Plan {
  readonly operations: OperationLists = { nb: [], sb: [], icNb: [], icSb: [] };
  readonly explain: ((diagnostic: Diagnostic) => void) | null;
  readonly warn: (diagnostic: Diagnostic) => void;
  readonly finding: ((diagnostic: Diagnostic) => void) | null;
  readonly tunnelKeys: TunnelKeyAllocator;
  readonly #columnOf: PlanOptions["columnOf"];
  readonly #owner: string | null;
  readonly #isIcSbReset: boolean;
  /** The UUID placeholders of new rows that failed validation. */
  #invalidPlaceholders: Set<string> | null = null;
  #inserted = 0;
  #waitsForRows = false;

  constructor(options: PlanOptions) {
    this.explain = options.explain;
    this.warn = options.warn;
    this.finding = options.finding;
    this.tunnelKeys = options.tunnelKeys;
    this.#columnOf = options.columnOf;
    this.#owner = options.owner;
    this.#isIcSbReset = options.isIcSbReset ?? false;
  }

  /** Reports a rejected object by calling both `warn` and `explain`. */
  reject(diagnostic: Diagnostic): void {
    this.warn(diagnostic);
    this.explain?.(diagnostic);
  }

  get isEmpty(): boolean {
    const { nb, sb, icNb, icSb } = this.operations;
    return nb.length + sb.length + icNb.length + icSb.length === 0;
  }

  /** Defers the work item until more rows have arrived and the reconciler's tables are complete. */
  waitForRows(): void {
    this.#waitsForRows = true;
  }

  /** Whether `waitForRows` was called. */
  get waitsForRows(): boolean {
    return this.#waitsForRows;
  }

  /**
   * Plans an insertion and returns a placeholder for the row's UUID. A row that violates the server's schema
   * would fail the whole transaction, so such a row is skipped with a warning. Operations that refer to a
   * skipped row are skipped too.
   */
  insert<D extends DatabaseName, T extends TableOf<D>>(
    database: D,
    table: T,
    columns: Insert<Schemas[D], T>,
    metadata: OperationMetadata,
  ): Uuid<T> {
    const uuid = createPlaceholder<T>(this.#inserted++);
    if (!this.#validate(database, table, columns as ColumnValues, {}, metadata, null)) {
      this.#invalidPlaceholders ??= new Set();
      this.#invalidPlaceholders.add(uuid);
      return uuid;
    }
    this.operations[database].push({
      kind: "insert",
      table,
      uuid,
      columns: this.#addOwner(database, table, columns as ColumnValues),
      parent: metadata.parent ?? null,
      why: metadata.why,
      leader: metadata.leader ?? false,
    });
    return uuid;
  }

  /** Plans an update of whole columns and of individual map keys. */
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
    // A row that moves to this zone also changes its owner.
    const changesZone = "availability_zone" in columns || "source_availability_zone" in columns;
    this.operations[database].push({
      kind: "update",
      table,
      old,
      columns: changesZone
        ? this.#addOwner(database, table, columns as ColumnValues)
        : (columns as ColumnValues),
      keys,
      ...toOperationBase(metadata),
    });
  }

  /**
   * Plans the deletion of a row. If the row is in a non-root table, the planned operation removes the
   * parent's reference to the row instead.
   */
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
      mayBeHeld: this.#isIcSbReset && metadata.mayBeHeld?.() === true,
      ...toOperationBase(metadata),
    });
  }

  /** Asserts that no row has these values. */
  requireAbsent<D extends DatabaseName, T extends TableOf<D>>(
    database: D,
    table: T,
    values: Insert<Schemas[D], T>,
    metadata: OperationMetadata,
  ): void {
    // If the values violate the schema, no existing row can have them, so the assertion is unnecessary. The
    // corresponding insertion is skipped too.
    if (this.#findInvalidColumn(database, table, values as ColumnValues, {}) !== null) return;
    this.operations[database].push({
      kind: "absent",
      table,
      values: values as ColumnValues,
      ...toOperationBase(metadata),
    });
  }

  /** Adds the owner to a row's values if the server's table has an owner column. */
  #addOwner(database: DatabaseName, table: string, columns: ColumnValues): ColumnValues {
    if (this.#owner === null || this.#columnOf(database, table, OWNER_COLUMN) === undefined) return columns;
    return { ...columns, [OWNER_COLUMN]: this.#owner };
  }

  /** Validates values against the server's schema and reports any violation. */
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
    // This row is invalid only because it refers to another invalid row, which has already been reported.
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
      if (this.#invalidPlaceholders !== null && refersToAny(value, this.#invalidPlaceholders))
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
}

function refersToAny(value: DatumInput, placeholders: ReadonlySet<string>): boolean {
  if (isPlaceholder(value)) return placeholders.has(value);
  return Array.isArray(value) && value.some((atom) => isPlaceholder(atom) && placeholders.has(atom));
}

function toOperationBase(metadata: OperationMetadata): { why: string; leader: boolean } {
  return { why: metadata.why, leader: metadata.leader ?? false };
}
