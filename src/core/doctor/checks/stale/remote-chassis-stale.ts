import { listGatewayChassis, sbctlFix } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";
import type { RowRef } from "#core/model/index";
import type { FleetState, LoadedZone } from "#core/state/fleet-state";

export const remoteChassisStale = defineStaleRowCheck({
  code: "IC0702",
  name: "remote-chassis-stale",
  severity: "warning",
  title: "a remote chassis remains after its gateway was deleted",
  table: "Chassis",
  what: "chassis",
  why: "left by a deleted remote gateway",
  filterRows: excludeLiveGateways,
  remove: ({ name: chassis }, { name }) => [sbctlFix(name, "--if-exists", "chassis-del", chassis)],
});

/** Omits chassis that are still gateways in another zone and only need to be registered again. */
function excludeLiveGateways(rows: readonly RowRef[], { name }: LoadedZone, { zones }: FleetState): RowRef[] {
  const gateways = [...zones.values()].flatMap(({ name: other, view }) =>
    view === null || other === name ? [] : listGatewayChassis({ view }).map((chassis) => chassis.name),
  );
  return rows.filter((row) => !gateways.includes(row.name));
}
