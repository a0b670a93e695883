/** Reports the rows that differ between two states, as the replicas of the monitor would. */
import { isDeepStrictEqual } from "node:util";
import type { IncrementalHealth } from "#analysis/monitoring/incremental-health";
import { SCHEMAS } from "#core/model/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { getTable } from "#deployment/state/deployment-state";

export function markChangedRows(
  monitor: IncrementalHealth,
  before: DeploymentState,
  after: DeploymentState,
): void {
  const earlier = listTables(before);
  for (const [i, { id, table }] of listTables(after).entries()) {
    const old = earlier[i]?.table;
    for (const uuid of new Set([...table, ...(old ?? [])].map(({ _uuid }) => _uuid))) {
      const rows = { old: old?.get(uuid) ?? null, new: table.get(uuid) ?? null };
      if (!isDeepStrictEqual(rows.old, rows.new))
        monitor.markChanged(id, { table: table.name, uuid, ...rows, changed: new Set(["name"]) });
    }
  }
}

function listTables({ rows }: DeploymentState) {
  const databases = [
    ...(["icNb", "icSb"] as const).map((database) => ({ database, zone: null, source: rows[database] })),
    ...rows.zones.flatMap((own, zone) =>
      (["nb", "sb"] as const).map((database) => ({ database, zone, source: own[database] })),
    ),
  ];
  return databases.flatMap(({ source, ...id }) =>
    Object.keys(SCHEMAS[id.database].tables).map((name) => ({ id, table: getTable(source, name) })),
  );
}
