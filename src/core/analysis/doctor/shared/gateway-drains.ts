/** Determines whether the drain of a gateway is still in effect. */

import type { FleetState } from "#core/deployment/state/fleet-state";
import type { ZoneView } from "#core/model/index";
import { hasGatewayDrainRecord, listDrainedGateways, listPortGateways } from "#core/model/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import { findActiveChassis } from "./gateways.ts";
import { listInterconnectionPorts } from "./interconnection-ports.ts";

/**
 * - `drained`: the gateway is not active for any transit port.
 * - `reverted`: the gateway has the highest priority on a transit port again, because another client reset
 *   the priorities.
 * - `still-active`: the gateway is active for a transit port, because no other gateway took over.
 * - `still-used`: the ports have moved, but IC-SB or the SB of another zone still binds a port to the gateway.
 */
export type GatewayDrainState = "drained" | "reverted" | "still-active" | "still-used";

/** A gateway that was drained and has not been undrained since. */
export interface DrainedGateway {
  readonly name: string;
  readonly state: GatewayDrainState;
  /** The router ports on which the drain is not in effect. The list is empty if all ports have moved. */
  readonly ports: readonly string[];
}

/** Lists a zone's drained gateways by name, including gateways that are stopped and missing from SB. */
export function listGatewayDrains(fleet: FleetState, view: ZoneView): DrainedGateway[] {
  const names = listDrainedGateways(view.options);
  if (names.length === 0) return [];
  const ports = [...view.nb.Logical_Router].flatMap((router) => listInterconnectionPorts(view, router));
  return names.map((name) => {
    // A drain changes only the priorities of ports on transit switches, which have no peer.
    const preferred = ports.filter((port) => port.peer === null && isPreferredGateway(view, port, name));
    const active = ports.filter((port) => findActiveChassis(view, port) === name);
    const movedState = isUsedByOtherZones(fleet, view, name) ? "still-used" : "drained";
    const state = preferred.length > 0 ? "reverted" : active.length > 0 ? "still-active" : movedState;
    return {
      name,
      state,
      ports: (state === "reverted" ? preferred : active).map((port) => port.name).sort(),
    };
  });
}

/**
 * Checks whether a drained chassis has a priority equal to or higher than that of every other chassis of the
 * port that is not drained. Returns false if all of the port's chassis are drained, because no change of
 * priorities could move such a port.
 */
function isPreferredGateway(view: ZoneView, port: LogicalRouterPort, name: string): boolean {
  const gateways = listPortGateways(view, port);
  const own = gateways.find(({ chassis }) => chassis === name);
  const best = gateways.find(({ chassis }) => !hasGatewayDrainRecord(view, chassis));
  return own !== undefined && best !== undefined && own.priority >= best.priority;
}

/** Checks whether IC-SB or the SB of another zone binds a port to a gateway of the given zone. */
function isUsedByOtherZones({ ic, zones }: FleetState, own: ZoneView, name: string): boolean {
  if (ic.icSbIndexes.portByZone.find(own.zone ?? "").some(({ gateway }) => gateway === name)) return true;
  return [...zones.values()].some(({ view }) => {
    if (view === null || view.zone === own.zone) return false;
    const chassis = view.sbIndexes.chassisByName.get(name);
    return chassis !== undefined && view.sbIndexes.portByChassis.has(chassis._uuid);
  });
}
