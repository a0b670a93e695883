/** Finds the rows that differ between two states in a way that can affect a path. */

import type { AnyRow, Datum, ReplicaTable } from "ovsdb-client-ts";
import { datumEquals } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS, SERVER_CONFIG_TABLES, symmetricDifference } from "#core/model/index";
import { isOwnershipKey } from "#core/model/tables/ownership-keys";
import { isDomainTable } from "#deployment/scope/scoped-database";
import type { AnyRowSource, DeploymentState } from "#deployment/state/deployment-state";
import { getTable } from "#deployment/state/deployment-state";
import { isLivenessKey, SEQUENCE_COLUMNS } from "#deployment/state/liveness-columns";

/**
 * Lists both versions of the changed rows of routing domains. Returns null if a row has changed that all domains
 * share. The states must have the same zones, in the same order.
 *
 * @param ignoredTable a table whose changes the caller assesses
 */
export function findChangedRows(
  before: DeploymentState,
  after: DeploymentState,
  ignoredTable?: string,
): Set<AnyRow> | null {
  const changed = new Set<AnyRow>();
  const isCompared = (table: string) => table !== ignoredTable && canAffectPaths(table);
  for (const [database, ...sources] of listDatabasePairs(before, after))
    for (const table of Object.keys(SCHEMAS[database].tables).filter(isCompared))
      for (const [old, now] of listVersions(getTable(sources[0], table), getTable(sources[1], table))) {
        const columns = old && now && listChangedColumns(table, old, now);
        if (columns?.length === 0) continue;
        if (!isDomainTable(database, table)) return null;
        // All tenants can share the switch of an external network, but each depends on few of its ports.
        const hasOnlyOtherPorts = table === "Logical_Switch" && columns?.join() === "ports";
        const rows = hasOnlyOtherPorts ? listChangedPorts(sources, [old, now]) : [old, now];
        for (const row of rows) if (row !== undefined) changed.add(row);
      }
  return changed;
}

/** No comparison of paths uses the gateways' records of their tunnels, which are in Chassis_Private. */
function canAffectPaths(table: string): boolean {
  return table !== "Chassis_Private" && !SERVER_CONFIG_TABLES.has(table);
}

function* listDatabasePairs(
  { rows: before }: DeploymentState,
  { rows: after }: DeploymentState,
): Generator<[DatabaseName, AnyRowSource, AnyRowSource]> {
  for (const database of ["icNb", "icSb"] as const) yield [database, before[database], after[database]];
  for (const [i, zone] of before.zones.entries())
    for (const database of ["nb", "sb"] as const)
      yield [database, zone[database], (after.zones[i] ?? zone)[database]];
}

/** A row in the earlier and in the later state; undefined if that state lacks it. */
type Versions = readonly [old: AnyRow | undefined, now: AnyRow | undefined];

/** Omits the rows that the tables share. Rows are immutable, and a copy of a database shares its unchanged rows. */
function* listVersions(before: ReplicaTable, after: ReplicaTable): Generator<Versions> {
  for (const old of before) {
    const now = after.get(old._uuid);
    if (now !== old) yield [old, now];
  }
  for (const now of after) if (before.get(now._uuid) === undefined) yield [undefined, now];
}

/** Lists the columns in which two versions of a row differ by more than the records of ownership and of liveness. */
export function listChangedColumns(table: string, old: AnyRow, now: AnyRow): string[] {
  return Object.keys({ ...old, ...now }).filter((column) => {
    const [left = null, right = null] = [old[column], now[column]];
    if (datumEquals(left, right) || SEQUENCE_COLUMNS.has(column)) return false;
    return !datumEquals(omitRecords(table, column, left), omitRecords(table, column, right));
  });
}

function omitRecords(table: string, column: string, value: Datum): Datum {
  if (!(value instanceof Map)) return value;
  const isRecord = (key: string) => isOwnershipKey(key) || isLivenessKey(table, column, key);
  return new Map([...value].filter(([key]) => !isRecord(String(key))));
}

/** Lists the ports that only one version of a switch has. A port that moves to another switch keeps its row. */
function listChangedPorts(sources: readonly AnyRowSource[], [old, now]: Versions) {
  // The casts are safe because the column is a set of references.
  const uuids = symmetricDifference(old?.ports as readonly string[], now?.ports as readonly string[]);
  return sources.flatMap((source) => uuids.map((uuid) => getTable(source, "Logical_Switch_Port").get(uuid)));
}
