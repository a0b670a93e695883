/** Formats planned operations and diagnostics as short strings for assertions. */
import type { DatumInput } from "ovsdb-client-ts";
import { isUuid } from "ovsdb-client-ts";
import type { DatabaseName, Diagnostic, RowRef } from "#core/model/index";
import { DATABASE_NAMES } from "#core/model/index";
import type { ControllerView } from "#core/sync/plan/controller-view";
import type { ParentRef, PlannedOperation, Reconciler } from "#core/sync/plan/index";
import { formatWorkItemName, isPlaceholder, Plan, TunnelKeyAllocator } from "#core/sync/plan/index";
import { listAllKeys } from "#core/sync/plan/reconciler";
import { uuidToLabel } from "#test/harness/memory/fixture-database";

type Level = "warn" | "explain" | "finding";

export interface LoggedDiagnostic {
  readonly level: Level;
  readonly diagnostic: Diagnostic;
}

/** The plan of one work item. */
export interface ItemPlanResult {
  readonly plan: Plan;
  readonly diagnostics: readonly LoggedDiagnostic[];
}

/**
 * Plans one work item. If `explain` is false, the item is planned as the scheduler would plan it by default.
 */
export function planItem(
  reconciler: Reconciler,
  key: string,
  view: ControllerView,
  explain: boolean,
  keys = new TunnelKeyAllocator(view),
): ItemPlanResult {
  const diagnostics: LoggedDiagnostic[] = [];
  const createLogger = (level: Level) => (diagnostic: Diagnostic) =>
    void diagnostics.push({ level, diagnostic });
  const plan = new Plan({
    owner: view.rowOwner,
    warn: createLogger("warn"),
    finding: createLogger("finding"),
    explain: explain ? createLogger("explain") : null,
    tunnelKeys: keys,
    columnOf: view.schemas.columnOf,
  });
  reconciler.plan(key, view, plan);
  return { plan, diagnostics };
}

/** The operations and diagnostics of a reconciler, one per line. */
export interface PlanSummary {
  readonly operations: readonly string[];
  readonly messages: readonly string[];
  /** The names of the work items that are waiting for more rows. */
  readonly waits: readonly string[];
}

/** Plans each work item of a reconciler once, in a single pass. */
export function summarizePlans(reconciler: Reconciler, view: ControllerView): PlanSummary {
  const operations: string[] = [];
  const messages = new Set<string>();
  const waits: string[] = [];
  const keys = new TunnelKeyAllocator(view);
  const quietKeys = new TunnelKeyAllocator(view);
  view.passCache.run(() => {
    for (const key of listAllKeys(reconciler, view, true)) {
      const { plan, diagnostics } = planItem(reconciler, key, view, true, keys);
      const lines = formatPlan(plan);
      const quiet = formatPlan(planItem(reconciler, key, view, false, quietKeys).plan);
      if (quiet.join("\n") !== lines.join("\n"))
        throw new Error(`enabling explain changes the plan of ${key}: ${quiet}`);
      operations.push(...lines);
      for (const diagnostic of diagnostics) messages.add(formatDiagnostic(diagnostic));
      if (plan.waitsForRows) waits.push(formatWorkItemName({ reconciler, key }, view));
    }
  });
  return { operations, messages: [...messages], waits };
}

export function formatPlan(plan: Plan): string[] {
  return DATABASE_NAMES.flatMap((database) =>
    plan.operations[database].map((operation) => formatOperation(database, operation)),
  );
}

/**
 * Formats an operation: `+` inserts, `-` deletes, `~` updates, and `?` asserts that no such row exists.
 *
 * @example "icSb ~ Gateway gw1: hostname=h1, options:x=-"
 */
function formatOperation(database: DatabaseName, operation: PlannedOperation): string {
  const { table } = operation;
  const leader = operation.leader ? " (leader)" : "";
  switch (operation.kind) {
    case "insert":
      return `${database} + ${table} ${formatColumns(operation.columns)}${formatParent(operation.parent)}${leader}`;
    case "absent":
      return `${database} ? ${table} ${formatColumns(operation.values)}${leader}`;
    case "delete": {
      const verify = operation.verify.length === 0 ? "" : ` if ${operation.verify.join(", ")}`;
      return `${database} - ${table} ${uuidToLabel(operation.old._uuid)}${formatParent(operation.parent)}${verify}${leader}`;
    }
    case "update": {
      const keys = Object.entries(operation.keys).flatMap(([column, changes]) =>
        Object.entries(changes).map(
          ([key, value]) => `${column}:${key}=${value === null ? "-" : formatValue(value)}`,
        ),
      );
      const columns = formatColumns(operation.columns);
      const changes = [...(columns === "" ? [] : [columns]), ...keys].join(", ");
      return `${database} ~ ${table} ${uuidToLabel(operation.old._uuid)}: ${changes}${leader}`;
    }
  }
}

function formatParent(parent: ParentRef | null): string {
  return parent === null ? "" : ` in ${parent.table} ${formatValue(parent.uuid)}`;
}

function formatColumns(columns: { readonly [column: string]: DatumInput }): string {
  return Object.entries(columns)
    .map(([column, value]) => `${column}=${formatValue(value)}`)
    .join(", ");
}

function formatValue(value: DatumInput): string {
  if (value === null) return "-";
  if (typeof value !== "object") return isPlaceholder(value) ? "(new)" : formatAtom(String(value));
  if (value instanceof Map || !(Array.isArray(value) || value instanceof Set)) {
    const pairs = value instanceof Map ? [...value] : Object.entries(value);
    return `{${pairs.map(([key, mapValue]) => `${key}=${formatValue(mapValue)}`).join(", ")}}`;
  }
  return `[${[...value].map(formatValue).join(" ")}]`;
}

function formatAtom(text: string): string {
  return isUuid(text) ? uuidToLabel(text) : text === "" ? '""' : text;
}

/**
 * @example "warn: deny-list of Route 10.0.2.0/24 via 10.0.0.2, by NB_Global az1 ic-route-denylist=10.0.0.0/8"
 */
export function formatDiagnostic({
  level,
  diagnostic: { reason, subject, decidedBy },
}: LoggedDiagnostic): string {
  const by =
    decidedBy === undefined || isSameRow(decidedBy, subject) ? "" : `, by ${formatRowRef(decidedBy)}`;
  const { option, value } = decidedBy ?? {};
  const set =
    option === undefined
      ? ""
      : `${by === "" ? ", by" : ""} ${option}${value === undefined ? "" : `=${value}`}`;
  return `${level}: ${reason} of ${formatRowRef(subject)}${by}${set}`;
}

function isSameRow(a: RowRef, b: RowRef): boolean {
  return a.table === b.table && a.uuid === b.uuid;
}

function formatRowRef({ table, uuid, name }: RowRef): string {
  return `${table} ${uuid === "" ? name : uuidToLabel(uuid)}`;
}
