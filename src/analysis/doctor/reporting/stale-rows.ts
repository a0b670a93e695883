import type { Finding } from "#analysis/fixes/finding";
import { syncOnceFix } from "#analysis/fixes/fixes";
import { createLagId } from "#core/model/diagnostics/faults";
import type { DatabaseName, RowRef } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import type { Fix } from "#core/util/problem";
import { formatNameList } from "#core/util/summarize-names";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { isOvnLeftover } from "../dry-run/ovn-differences.ts";
import type { PlannedRowChange, ZoneDryRun } from "../dry-run/zone-dry-run.ts";
import { getChangeKey } from "./pending-changes.ts";

/** The tables that are checked for stale rows, and the database that contains each table. */
const STALE_ROW_TABLES = {
  Logical_Router: "nb",
  Logical_Router_Static_Route: "nb",
  Logical_Switch: "nb",
  Chassis: "sb",
  Datapath_Binding: "icSb",
  Gateway: "icSb",
  Port_Binding: "icSb",
  Route: "icSb",
} as const satisfies Record<string, DatabaseName>;

/** The rows of one table that share a finding. */
export interface StaleRowKind {
  readonly table: keyof typeof STALE_ROW_TABLES;
  /** Singular noun for a row, e.g. `learned route`. */
  readonly what: string;
  /**
   * A phrase that explains why the row is stale. In the message, the phrase follows the noun given in `what`.
   * The phrase must be grammatical whether that noun is singular or plural.
   */
  readonly why: string;
  /**
   * True if the rows do not belong to any zone. Such rows are deleted by the controller that holds the IC-SB
   * lock.
   */
  readonly isShared?: boolean;
  /** Selects the rows to report. Default: all. */
  readonly filterRows?: (rows: readonly RowRef[], zone: LoadedZone, deployment: DeploymentState) => RowRef[];
  /** Overrides the defaults for the rows that the zone's own controller never deletes. */
  readonly assessLeftovers?: (
    rows: readonly RowRef[],
    zone: LoadedZone,
  ) => Pick<Finding, "severity" | "faults">;
  /** Returns the commands that delete a row. */
  readonly remove: (row: RowRef, zone: LoadedZone, deployment: DeploymentState) => readonly Fix[];
}

/** Returns whether a change deletes a row that one of the stale-row checks already reports. */
export function isStaleRowDeletion({ database, table, action }: PlannedRowChange): boolean {
  const databases: Readonly<Record<string, DatabaseName>> = STALE_ROW_TABLES;
  return action === "delete" && databases[table] === database;
}

/**
 * If more rows than this are stale, the suggested fix is a single `sync --once` instead of one command per
 * row.
 */
const MAX_LISTED_ROWS = 20;

/**
 * Reports the stale rows of one kind. A row is stale if this project's controller would delete it. The *leftovers*,
 * which the zone's own controller never deletes, have a separate finding, because waiting cannot clear it.
 */
export function* findStaleRows(
  kind: StaleRowKind,
  zone: LoadedZone,
  { changes }: ZoneDryRun,
  deployment: DeploymentState,
): Iterable<Finding> {
  const deletions = changes.filter((change) => change.table === kind.table && isStaleRowDeletion(change));
  for (const [isLeftover, own] of groupByKeys(deletions, (change) => [isOvnLeftover(zone, change)]))
    yield* reportDeletions(kind, zone, { deletions: own, isLeftover }, deployment);
}

function* reportDeletions(
  { table, what, why, isShared = false, filterRows, assessLeftovers, remove }: StaleRowKind,
  zone: LoadedZone,
  { deletions, isLeftover }: { deletions: readonly PlannedRowChange[]; isLeftover: boolean },
  deployment: DeploymentState,
): Iterable<Finding> {
  const database = STALE_ROW_TABLES[table];
  const all = deletions.map(({ uuid, name }): RowRef => ({ database, table, uuid: uuid ?? "", name }));
  const rows = all.length > 0 && filterRows !== undefined ? filterRows(all, zone, deployment) : all;
  if (rows.length === 0) return;
  const stale = new Set(rows.map(({ uuid }) => uuid));
  const own = deletions.filter(({ uuid }) => stale.has(uuid ?? ""));
  const names = formatNameList(rows.map(({ name }) => name));
  const several = what.endsWith("switch") ? `${what}es` : what === "chassis" ? what : `${what}s`;
  yield {
    zone: isShared ? null : zone.name,
    text: `${isShared ? "IC-SB" : `zone ${zone.name}`} has ${formatCountedNoun(rows.length, what, several)} ${why}: ${names}`,
    rows: rows.slice(0, MAX_LISTED_ROWS),
    key: isLeftover ? [table, "leftover"] : [table],
    pending: isLeftover ? [] : own.map((change) => getChangeKey(zone.name, change)),
    ...(isLeftover ? assessLeftovers?.(rows, zone) : { faults: [createLagId(zone.name)] }),
    fix:
      rows.length > MAX_LISTED_ROWS
        ? [syncOnceFix(zone.name)]
        : rows.flatMap((row) => remove(row, zone, deployment)),
  };
}
