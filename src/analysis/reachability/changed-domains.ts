/** Selects the routing domains whose paths can differ between two simulated states. */

import type { AnyRow } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import { RowCollector } from "#deployment/scope/row-collector";
import { isDomainTable } from "#deployment/scope/scoped-database";
import type { AnyRowSource, DeploymentState } from "#deployment/state/deployment-state";
import { getTable } from "#deployment/state/deployment-state";
import type { DomainFilter } from "./probed-paths.ts";

/**
 * Returns a filter for the domains that depend on a row that only one of the states has. Rows are immutable, and
 * the copies of a database share their unchanged rows.
 */
export function selectChangedDomains(before: DeploymentState, after: DeploymentState): DomainFilter {
  const changed = new Set<AnyRow>();
  for (const [database, old, now] of listDatabasePairs(before, after))
    for (const table of Object.keys(SCHEMAS[database].tables)) {
      const rows = [...subtractRows(old, now, table), ...subtractRows(now, old, table)];
      if (rows.length > 0 && !isDomainTable(database, table)) return () => true;
      for (const row of rows) changed.add(row);
    }
  return ({ deployment, domain: { transitSwitches, transitRouters } }) =>
    RowCollector.search(deployment, { switches: [...transitSwitches, ...transitRouters] })
      .listDatabases()
      .some(({ source }) => source.listSelected().some((row) => changed.has(row)));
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

function subtractRows(from: AnyRowSource, other: AnyRowSource, table: string): AnyRow[] {
  const others = getTable(other, table);
  return [...getTable(from, table)].filter((row) => others.get(row._uuid) !== row);
}
