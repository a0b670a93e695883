import { listGatewayChassis, sbctlFix } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";
import type { RowRef } from "#core/model/index";
import type { FleetState, LoadedZone } from "#core/state/fleet-state";

export const remoteChassisStale = defineStaleRowCheck({
  code: "IC0702",
  name: "remote-chassis-stale",
  severity: "warning",
  title: "a chassis is left of another zone's gateway that is gone",
  table: "Chassis",
  what: "chassis",
  why: "of other zones' gateways that are gone",
  filterRows: excludeLiveGateways,
  remove: ({ name: chassis }, { name }) => [sbctlFix(name, "--if-exists", "chassis-del", chassis)],
});

/** Chassis but for those that are gateways of other zones: these only have to be registered again. */
function excludeLiveGateways(rows: readonly RowRef[], { name }: LoadedZone, { zones }: FleetState): RowRef[] {
  const gateways = [...zones.values()].flatMap(({ name: other, view }) =>
    view === null || other === name ? [] : listGatewayChassis({ view }).map((chassis) => chassis.name),
  );
  return rows.filter((row) => !gateways.includes(row.name));
}
