import { defineCheck } from "#analysis/doctor/model/check";
import type { StaleRowKind } from "#analysis/doctor/reporting/stale-rows";
import { findStaleRows } from "#analysis/doctor/reporting/stale-rows";
import { deleteChassisFix } from "#analysis/fixes/automatic-fixes";
import { listGatewayChassis } from "#core/model/gateways/chassis";
import type { RowRef } from "#core/model/index";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";

export const remoteChassisStale = defineCheck({
  code: "IC0702",
  name: "remote-chassis-stale",
  subject: "interconnection",
  severity: "warning",
  title: "a remote chassis remains after its gateway was deleted",
  needsAllDomains: true,
  awaits: "controller",
  findIn: (zone, planned, deployment) => findStaleRows(REMOTE_CHASSIS, zone, planned, deployment),
});

const REMOTE_CHASSIS: StaleRowKind = {
  table: "Chassis",
  what: "chassis",
  why: "left by a deleted remote gateway",
  filterRows: excludeLiveGateways,
  remove: ({ uuid }, { name, view }, { zones }) => {
    const row = view.sb.Chassis.get(uuid);
    if (row === undefined) return [];
    const fix = deleteChassisFix(name, row);
    const bound = [...view.sb.Port_Binding].find(({ chassis }) => chassis === uuid);
    if (bound !== undefined) return [{ ...fix, condition: `port ${bound.logical_port} no longer uses it` }];
    const unread = [...zones.values()].find((zone) => !isLoaded(zone));
    return [unread === undefined ? fix : { ...fix, condition: `it is not a gateway of zone ${unread.name}` }];
  },
};

/** Omits chassis that are still gateways in another zone and only need to be registered again. */
function excludeLiveGateways(
  rows: readonly RowRef[],
  { name }: LoadedZone,
  { loadedZones }: DeploymentState,
): RowRef[] {
  const gateways = [...loadedZones.values()].flatMap(({ name: other, view }) =>
    other === name ? [] : listGatewayChassis(view).map((chassis) => chassis.name),
  );
  return rows.filter((row) => !gateways.includes(row.name));
}
