/**
 * A saved plan is one line of JSON that lists planned row changes. To apply a saved plan, the caller computes
 * the plan again, checks that the result is the same, and writes only the listed rows.
 */
import type { JsonObject, JsonValue } from "ovsdb-client-ts";
import { isJsonObject, parseJson } from "ovsdb-client-ts";
import type { ColumnChange, JsonColumn, PlannedTransaction, RowDescription } from "../plan/index.ts";
import { describeRows } from "../plan/index.ts";

const PLAN_FORMAT = "ovn-ic sync plan";
const PLAN_VERSION = 1;

export interface SavedPlan {
  readonly zone: string;
  /** The time at which the plan was created, in ISO 8601 format and UTC. */
  readonly createdAt: string;
  readonly rows: readonly RowDescription[];
}

/** An invalid or unsupported plan file. */
export class PlanFileError extends Error {}

export function serializePlan({ zone, createdAt, rows }: SavedPlan): string {
  return `${JSON.stringify({ format: PLAN_FORMAT, version: PLAN_VERSION, zone, createdAt, rows })}\n`;
}

/**
 * Parses a saved plan.
 *
 * @throws PlanFileError if the plan is invalid or unsupported.
 */
export function parsePlan(text: string): SavedPlan {
  const plan = parsePlanJson(text);
  if (!isJsonObject(plan) || plan.format !== PLAN_FORMAT || typeof plan.version !== "number")
    throw new PlanFileError("not a sync plan file");
  if (plan.version > PLAN_VERSION)
    throw new PlanFileError(
      `unsupported plan version ${plan.version} (expected ${PLAN_VERSION}); upgrade this program`,
    );
  const { zone, createdAt, rows } = plan;
  if (typeof zone !== "string" || typeof createdAt !== "string" || !Array.isArray(rows))
    throw new PlanFileError("corrupt plan: missing zone, createdAt or rows");
  return { zone, createdAt, rows: rows.map(parseRow) };
}

function parsePlanJson(text: string): JsonValue {
  try {
    return parseJson(text);
  } catch {
    throw new PlanFileError("not a sync plan file: invalid JSON");
  }
}

const ACTIONS = ["insert", "update", "delete"] as const;

function parseRow(json: JsonValue): RowDescription {
  const row: JsonObject = isJsonObject(json) ? json : {};
  const action = ACTIONS.find((one) => one === row.action);
  const text = (name: string): string => {
    const value = row[name];
    if (typeof value !== "string") throw new PlanFileError(`corrupt plan: a row has no ${name}`);
    return value;
  };
  const { columns } = row;
  if (action === undefined || !isJsonObject(columns))
    throw new PlanFileError("corrupt plan: a row has no valid action or columns");
  return {
    database: text("database"),
    table: text("table"),
    action,
    uuid: typeof row.uuid === "string" ? row.uuid : null,
    name: text("name"),
    columns: Object.fromEntries(
      Object.entries(columns).map(([column, change]) => [column, parseColumnChange(change)]),
    ),
    why: text("why"),
    ...(typeof row.after === "string" ? { after: row.after } : {}),
  };
}

function parseColumnChange(json: JsonValue): ColumnChange {
  if (!isJsonObject(json)) throw new PlanFileError("corrupt plan: a column has no values");
  return {
    ...(json.old === undefined ? {} : { old: parseValue(json.old) }),
    ...(json.new === undefined ? {} : { new: parseValue(json.new) }),
    ...(json.choice === "lowest free" ? { choice: json.choice } : {}),
  };
}

function parseValue(json: JsonValue): JsonColumn {
  if (typeof json === "bigint") return String(json);
  if (typeof json !== "object" || json === null) return json;
  if (!isJsonObject(json)) return json.map(parseValue);
  return Object.fromEntries(Object.entries(json).map(([key, value]) => [key, parseValue(value)]));
}

/** The differences between a saved plan and the current plan. */
export interface PlanDrift {
  readonly gone: readonly RowDescription[];
  readonly added: readonly RowDescription[];
}

/** Compares two plans of a zone. Returns null if they are equivalent. */
export function comparePlans(
  saved: readonly RowDescription[],
  now: readonly RowDescription[],
): PlanDrift | null {
  const left = new Map<string, RowDescription[]>();
  for (const row of saved) left.set(getRowSignature(row), [...(left.get(getRowSignature(row)) ?? []), row]);
  const added = now.filter((row) => left.get(getRowSignature(row))?.pop() === undefined);
  const gone = [...left.values()].flat();
  return gone.length + added.length === 0 ? null : { gone, added };
}

function getRowSignature({ why: _why, columns, ...row }: RowDescription): string {
  const values = Object.entries(columns).map(([column, change]) => [
    column,
    change.old,
    isAllocatedAtCommit(column, change) ? null : change.new,
  ]);
  return JSON.stringify([row.database, row.table, row.action, row.name, row.uuid, row.after, values]);
}

/** Checks whether a column holds a tunnel key, which is allocated only at commit time. */
function isAllocatedAtCommit(column: string, { choice }: ColumnChange): boolean {
  return choice !== undefined || column.endsWith(":requested-tnl-key");
}

/** The writes that a saved plan allows. */
export class PlanAllowlist {
  /** The allowed values by row and column; null allows any value. */
  readonly #values = new Map<string, Map<string, Set<string> | null>>();

  constructor(rows: readonly RowDescription[]) {
    for (const row of rows) {
      const values = this.#values.get(getRowKey(row)) ?? new Map<string, Set<string> | null>();
      this.#values.set(getRowKey(row), values);
      for (const [column, value, open] of listNewValues(row)) {
        const known = values.get(column);
        // Allow any value if the column refers to a new row. The plan identifies the new row by name, but the
        // actual write uses the row's UUID.
        if (open || value.includes('"(new ')) values.set(column, null);
        else if (known !== null) values.set(column, (known ?? new Set()).add(value));
      }
    }
  }

  /** Returns the rows that a transaction would write in violation of the saved plan. */
  findUnplannedRows(transaction: PlannedTransaction): RowDescription[] {
    return describeRows([transaction]).filter((row) => {
      const values = this.#values.get(getRowKey(row));
      if (values === undefined) return true;
      return listNewValues(row).some(([column, value]) => {
        const allowed = values.get(column);
        return allowed !== null && allowed?.has(value) !== true;
      });
    });
  }
}

/**
 * Returns the key that identifies a changed row. An insertion and an update of the same row have the same
 * key, because the real run may merge two operations that the dry run lists separately.
 */
function getRowKey({ database, table, action, name }: RowDescription): string {
  return JSON.stringify([database, table, action === "delete", name]);
}

/** Returns the new value of each column, with maps split into their keys. */
function listNewValues({
  columns,
}: RowDescription): (readonly [column: string, value: string, open: boolean])[] {
  return Object.entries(columns).flatMap(([column, change]) => {
    const { new: value = null } = change;
    if (typeof value !== "object" || value === null || Array.isArray(value))
      return [[column, JSON.stringify(value), isAllocatedAtCommit(column, change)] as const];
    return Object.entries(value).map(([key, one]) => {
      const name = `${column}:${key}`;
      return [name, JSON.stringify(one), isAllocatedAtCommit(name, change)] as const;
    });
  });
}
