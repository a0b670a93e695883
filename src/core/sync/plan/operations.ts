/**
 * Planned operations, represented as plain data. `apply-operations.ts` converts them to transactions.
 *
 * An inserted row has a placeholder instead of a UUID. Other operations of the same work item can use the
 * placeholder to refer to the row.
 */
import type { DatumInput, OvsSchema, Row, Uuid } from "ovsdb-client-ts";

export type UntypedRow = Row<OvsSchema, string>;
export type ColumnValues = { readonly [column: string]: DatumInput };

/**
 * The changes to individual keys in map columns. A string value sets the key, and null removes the key. Keys
 * that are not listed are not modified.
 */
export type MapKeyChanges = { readonly [column: string]: { readonly [key: string]: string | null } };

/**
 * The parent of a row in a non-root table. This type identifies the parent row and the set-valued column that
 * holds the only reference to the child row.
 */
export interface ParentRef {
  readonly table: string;
  readonly uuid: Uuid;
  readonly column: string;
}

interface OperationBase {
  readonly table: string;
  /**
   * The human-readable reason, such as `learned-routes: IC-SB Route 10.0.2.0/24 via 169.254.100.2 on ts1`.
   */
  readonly why: string;
  /** Whether the write requires the IC-SB lock, because the row belongs to no zone. */
  readonly leader: boolean;
}

export interface InsertOperation extends OperationBase {
  readonly kind: "insert";
  readonly uuid: Uuid;
  readonly columns: ColumnValues;
  readonly parent: ParentRef | null;
}

export interface UpdateOperation extends OperationBase {
  readonly kind: "update";
  readonly old: UntypedRow;
  readonly columns: ColumnValues;
  readonly keys: MapKeyChanges;
}

export interface DeleteOperation extends OperationBase {
  readonly kind: "delete";
  readonly old: UntypedRow;
  readonly parent: ParentRef | null;
  /**
   * The columns that must not have changed since planning. If one has changed, the transaction fails and is
   * planned again.
   */
  readonly verify: readonly string[];
  /** Whether the deletion may wait for the end of the grace period of IC-SB; see `held-rows.ts`. */
  readonly mayBeHeld: boolean;
}

/**
 * An assertion that no row has the given column values. If the assertion fails, the transaction is planned
 * again.
 */
export interface AbsentOperation extends OperationBase {
  readonly kind: "absent";
  readonly values: ColumnValues;
}

export type PlannedOperation = InsertOperation | UpdateOperation | DeleteOperation | AbsentOperation;

const PLACEHOLDER_PREFIX = "\u0000row";

/** Creates a placeholder for the UUID of an inserted row. */
export function createPlaceholder<T extends string>(n: number): Uuid<T> {
  return `${PLACEHOLDER_PREFIX}${n}` as Uuid<T>;
}

/** Checks whether an atom is a UUID placeholder. */
export function isPlaceholder(atom: unknown): atom is Uuid {
  return typeof atom === "string" && atom.startsWith(PLACEHOLDER_PREFIX);
}

const NAME_COLUMNS = [
  "name",
  "logical_port",
  "ip_prefix",
  "ip",
  "transit_switch",
  "chassis_name",
  "external_ip",
];

/** Returns the display name of a row. */
export function getRowName(columns: ColumnValues | UntypedRow): string {
  const text = (column: string): string => {
    const value = columns[column];
    return typeof value === "string" ? value : "";
  };
  const name = NAME_COLUMNS.map(text).find((value) => value !== "") ?? "";
  return text("ip_prefix") === "" ? name : `${name} via ${text("nexthop")}`;
}
