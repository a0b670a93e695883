/**
 * A plan in a file: one line of JSON with the rows that were to be written when it was made. It is carried
 * out by planning anew: only if that comes to the same is anything written, and nothing that it doesn't name.
 */
import type { JsonObject, JsonValue } from "ovsdb-client-ts";
import { isJsonObject, parseJson } from "ovsdb-client-ts";
import type { ColumnChange, JsonColumn, PlannedTransaction, RowDescription } from "../reconcile/index.ts";
import { describeRows } from "../reconcile/index.ts";

const PLAN_FORMAT = "ovn-ic sync plan";
const PLAN_VERSION = 1;

export interface SavedPlan {
  readonly zone: string;
  /** ISO 8601, UTC. */
  readonly createdAt: string;
  readonly rows: readonly RowDescription[];
}

/** A text that is no plan, or none that can be read. */
export class PlanFileError extends Error {}

export function serializePlan({ zone, createdAt, rows }: SavedPlan): string {
  // Descriptions are plain data: what JSON leaves out of them is not there.
  return `${JSON.stringify({ format: PLAN_FORMAT, version: PLAN_VERSION, zone, createdAt, rows })}\n`;
}

/** @throws PlanFileError */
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

/** What has become of a plan: rows that it names and that are not to be written so any more, and others. */
export interface PlanDrift {
  readonly gone: readonly RowDescription[];
  readonly added: readonly RowDescription[];
}

/** Compares two plans of one zone; null if they come to the same. */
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

/** Tunnel keys are chosen when they are written, and others follow them. */
function isAllocatedAtCommit(column: string, { choice }: ColumnChange): boolean {
  return choice !== undefined || column.endsWith(":requested-tnl-key");
}

/** What a plan allows to be written. */
export class PlanAllowlist {
  /** The values that a column may get, by row and column; null: any. */
  readonly #values = new Map<string, Map<string, Set<string> | null>>();

  constructor(rows: readonly RowDescription[]) {
    for (const row of rows) {
      const values = this.#values.get(getRowKey(row)) ?? new Map<string, Set<string> | null>();
      this.#values.set(getRowKey(row), values);
      for (const [column, value, open] of listNewValues(row)) {
        const known = values.get(column);
        // A row that was new has a uuid by now.
        if (open || value.includes('"(new ')) values.set(column, null);
        else if (known !== null) values.set(column, (known ?? new Set()).add(value));
      }
    }
  }

  /** The rows of a transaction that the plan doesn't name, or not so. */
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

/** What is inserted and what is changed afterwards may come at once. */
function getRowKey({ database, table, action, name }: RowDescription): string {
  return JSON.stringify([database, table, action === "delete", name]);
}

/** Columns with their new values; those of maps key by key. */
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
