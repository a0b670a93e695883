/** Determines whether the drain of a gateway is still in effect. */

import { rankDrainedGateway, resolvePortGateways } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import { listDrainedGateways } from "#core/model/index";
import { isUnusedTransitSwitch, listActivePorts, listInterconnectionPorts } from "../ports/resolved-ports.ts";
import type { DeploymentState, LoadedZone } from "../state/deployment-state.ts";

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
  /** The ports on which the drain is not in effect. The list is empty if all ports have moved. */
  readonly ports: readonly string[];
}

/** Lists a zone's drained gateways by name, including gateways that are stopped and missing from SB. */
export function listGatewayDrains(deployment: DeploymentState, zone: LoadedZone): DrainedGateway[] {
  const { view } = zone;
  const names = listDrainedGateways(view.options);
  if (names.length === 0) return [];
  const ports = [...view.nb.Logical_Router]
    .flatMap((router) => listInterconnectionPorts(view, router))
    .map((port) => ({ port, gateways: resolvePortGateways(view, port) }));
  return names.map((name) => {
    // Skip the ports that have a `peer`. They are not on a transit switch, so a drain does not change their
    // priorities.
    const preferred = ports.filter(
      ({ port, gateways }) => port.peer === null && rankDrainedGateway(gateways, name) === "first",
    );
    const active = listActivePorts(deployment, zone, name);
    const movedState = findGatewayUse(deployment, view, name) === undefined ? "drained" : "still-used";
    const state = preferred.length > 0 ? "reverted" : active.length > 0 ? "still-active" : movedState;
    return {
      name,
      state,
      ports: state === "reverted" ? preferred.map(({ port }) => port.name).sort() : active,
    };
  });
}

/**
 * Finds a port that IC-SB or the SB of another zone binds to a gateway of the given zone. In the result, `zone`
 * is the other zone, or null for IC-SB. A zone without a port on the transit switch does not use the binding.
 *
 * @param ignored the names of the ports to skip
 */
export function findGatewayUse(
  deployment: DeploymentState,
  own: ZoneView,
  gateway: string,
  ignored: ReadonlySet<string> = new Set(),
): { readonly zone: string | null; readonly port: string } | undefined {
  const { ic, loadedZones } = deployment;
  const published = ic.icSbIndexes.portByZone
    .find(own.zone)
    .find((port) => port.gateway === gateway && !ignored.has(port.logical_port));
  if (published !== undefined) return { zone: null, port: published.logical_port };
  for (const { name, view } of loadedZones.values()) {
    if (view.zone === own.zone) continue;
    const chassis = view.sbIndexes.chassisByName.get(gateway);
    const binding = view.sbIndexes.portByChassis.find(chassis?._uuid).find(({ logical_port: port }) => {
      if (ignored.has(port)) return false;
      const transit = ic.icSbIndexes.portByName.get(port)?.transit_switch;
      return transit === undefined || !isUnusedTransitSwitch(deployment, name, transit);
    });
    if (binding !== undefined) return { zone: name, port: binding.logical_port };
  }
  return undefined;
}
