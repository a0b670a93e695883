/** Identifies pending changes across observations, so that a change that is stuck differs from a series of new ones. */

import type { RowRef } from "#core/model/index";
import { joinKey } from "#core/model/index";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import type { PlannedRowChange, ZoneDryRun } from "../dry-run/zone-dry-run.ts";
import { hasFailedIcDatabase } from "../facts/zones/zone-liveness.ts";
import type { CheckMetadata } from "../model/check.ts";

/** The nonessential columns that older releases of OVN's ovn-ic leave unset. */
const OPTIONAL_COLUMNS = /^(external_ids:|type$|nb_ic_uuid$|encap$)/;

/** Checks whether a change does more than update nonessential columns. */
export function isSignificantChange({ action, columns }: PlannedRowChange): boolean {
  return action !== "update" || Object.keys(columns).some((column) => !OPTIONAL_COLUMNS.test(column));
}

/** Returns the key of a change that a zone's controller must make. */
export function getChangeKey(zone: string, { action, table, uuid, name, columns }: PlannedRowChange): string {
  // A new row gets another UUID in each dry run. Its `external_ids` distinguish a route that was added again.
  return action === "insert"
    ? joinKey(zone, table, name, JSON.stringify(columns.external_ids?.new ?? null))
    : joinKey(action, table, uuid ?? name);
}

/** Returns the key of an NB row that ovn-northd must process. */
export function getNorthdRowKey({ uuid }: RowRef): string {
  return joinKey("northd", uuid);
}

/** Returns whether waiting can clear a finding, which it cannot if the responsible component is not working. */
export function canMakeProgress(
  deployment: DeploymentState,
  { liveness }: ZoneState,
  awaits: CheckMetadata["awaits"],
): boolean {
  if (awaits === "controller" && hasFailedIcDatabase(deployment)) return false;
  if (awaits === "gateways") return true;
  return awaits !== undefined && liveness[awaits].state !== "not-working";
}

/** The changes that have been pending for a whole timeout. */
export interface OverdueChanges {
  readonly keys: ReadonlySet<string>;
  /** The timeout in milliseconds. */
  readonly timeout: number;
}

/** Reorders the changes of a zone, because a finding names only the first one. */
export function putOverdueFirst(
  zone: string,
  dryRun: ZoneDryRun,
  overdue: OverdueChanges | undefined,
): ZoneDryRun {
  if (overdue === undefined || overdue.keys.size === 0) return dryRun;
  const reorder = <T>(items: readonly T[], getKey: (item: T) => string) => [
    ...items.filter((item) => overdue.keys.has(getKey(item))),
    ...items.filter((item) => !overdue.keys.has(getKey(item))),
  ];
  return {
    ...dryRun,
    changes: reorder(dryRun.changes, (change) => getChangeKey(zone, change)),
    northdRows: reorder(dryRun.northdRows, getNorthdRowKey),
  };
}
