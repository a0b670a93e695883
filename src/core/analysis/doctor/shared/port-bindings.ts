/** Looks up the binding of a transit port in the zones that use the binding. */

import type { FleetState, ZoneState } from "#core/deployment/state/fleet-state";
import type { ZoneView } from "#core/model/index";
import type { PortBinding } from "#core/schema/ic-sb";

/** Returns the name of the chassis to which a zone's SB binds a logical port, or undefined if there is none. */
export function findBoundChassis({ sb, sbIndexes }: ZoneView, port: string): string | undefined {
  return sb.Chassis.get(sbIndexes.portByName.get(port)?.chassis ?? "")?.name;
}

/** Returns the zones that are attached to the transit switch of a port, including the port's own zone. */
export function listAttachedZones(fleet: FleetState, port: PortBinding): ZoneState[] {
  const { ic, zones } = fleet;
  const attached = new Set(
    ic.icSbIndexes.portBySwitch.find(port.transit_switch).map(({ availability_zone }) => availability_zone),
  );
  return [...zones.values()].filter(({ row }) => row !== undefined && attached.has(row._uuid));
}
