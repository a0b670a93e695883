/** Builds the edits that turn one state of a deployment into another. */
import { isDeepStrictEqual } from "node:util";
import type { OvsSchema, Transaction } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import type { AnyRowSource, DeploymentState } from "#deployment/state/deployment-state";
import { getTable } from "#deployment/state/deployment-state";

/** Returns one edit for each database that differs. Both states must have the same zones. */
export function listEditsBetween(before: DeploymentState, after: DeploymentState): DatabaseEdit[] {
  const zoneEdits = [...before.loadedZones.values()].flatMap(({ name, rows }) =>
    (["nb", "sb"] as const).flatMap((database) =>
      buildEdit(
        database,
        name,
        rows[database],
        (after.rows.zones[before.getConfigIndex(name)] ?? rows)[database],
      ),
    ),
  );
  return [
    ...(["icNb", "icSb"] as const).flatMap((database) =>
      buildEdit(database, null, before.rows[database], after.rows[database]),
    ),
    ...zoneEdits,
  ];
}

function buildEdit(
  database: DatabaseName,
  zone: string | null,
  before: AnyRowSource,
  after: AnyRowSource,
): DatabaseEdit[] {
  const writes: ((txn: Transaction<OvsSchema>) => void)[] = [];
  for (const [table, { columns }] of Object.entries<OvsSchema["tables"][string]>(SCHEMAS[database].tables)) {
    const [old, now] = [getTable(before, table), getTable(after, table)];
    for (const { _uuid } of old)
      if (now.get(_uuid) === undefined) writes.push((txn) => txn.delete(table, _uuid));
    for (const row of now) {
      const earlier = old.get(row._uuid);
      const changed = Object.keys(columns)
        .filter((column) => before.serverSchema?.tables.get(table)?.columns.has(column))
        .filter((column) => !isDeepStrictEqual(row[column], earlier?.[column]));
      const values = Object.fromEntries(changed.map((column) => [column, row[column]])) as never;
      if (earlier === undefined) writes.push((txn) => txn.insert(table, values, { uuid: row._uuid }));
      else if (changed.length > 0) writes.push((txn) => txn.update(table, row._uuid, values));
    }
  }
  const fill = (txn: unknown) => {
    for (const write of writes) write(txn as Transaction<OvsSchema>);
  };
  return writes.length === 0 ? [] : [{ database, zone, fill }];
}
