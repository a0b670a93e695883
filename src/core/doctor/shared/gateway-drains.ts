/** Determines whether the drain of a gateway is still in effect. */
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
 */
export type GatewayDrainState = "drained" | "reverted" | "still-active";

/** A gateway that was drained and has not been undrained since. */
export interface DrainedGateway {
  readonly name: string;
  readonly state: GatewayDrainState;
  /** The router ports on which the drain is not in effect. The list is empty in the state `drained`. */
  readonly ports: readonly string[];
}

/** Lists a zone's drained gateways by name, including gateways that are stopped and missing from SB. */
export function listGatewayDrains(view: ZoneView): DrainedGateway[] {
  const names = listDrainedGateways(view.options);
  if (names.length === 0) return [];
  const ports = [...view.nb.Logical_Router].flatMap((router) => listInterconnectionPorts(view, router));
  return names.map((name) => {
    // A drain changes only the priorities of ports on transit switches, which have no peer.
    const preferred = ports.filter((port) => port.peer === null && isPreferredGateway(view, port, name));
    const active = ports.filter((port) => findActiveChassis(view, port) === name);
    const state = preferred.length > 0 ? "reverted" : active.length > 0 ? "still-active" : "drained";
    return {
      name,
      state,
      ports: (state === "reverted" ? preferred : active).map((port) => port.name).sort(),
    };
  });
}

/**
 * Checks whether a drained chassis has at least the priority of every undrained chassis of a port. Returns
 * false if the port has no undrained chassis, because no priorities could move such a port.
 */
function isPreferredGateway(view: ZoneView, port: LogicalRouterPort, name: string): boolean {
  const gateways = listPortGateways(view, port);
  const own = gateways.find(({ chassis }) => chassis === name);
  const best = gateways.find(({ chassis }) => !hasGatewayDrainRecord(view, chassis));
  return own !== undefined && best !== undefined && own.priority >= best.priority;
}
