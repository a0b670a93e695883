/** Follows a packet as far as the localnet port that connects a switch to a physical network. */

import { listSwitchPorts } from "#core/deployment/switch-ports";
import type { ZoneView } from "#core/model/index";
import { memoizePerPass, switchPortRef } from "#core/model/index";
import type { LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { TraceState } from "./trace-state.ts";
import { addObstacle } from "./trace-state.ts";

/**
 * Finds the localnet port that receives all packets for addresses that no port of the switch has. Returns
 * undefined if the switch has no such port, or if another port may receive these packets too.
 */
export const findUplinkPort = memoizePerPass(
  (view: ZoneView, ls: LogicalSwitch): LogicalSwitchPort | undefined => {
    const [port, ...others] = listSwitchPorts(view, ls).filter(
      ({ type, addresses }) => type === "remote" || addresses.includes("unknown"),
    );
    return port?.type === "localnet" && others.length === 0 ? port : undefined;
  },
);

/** Checks that the packet's chassis is connected to the physical network of a localnet port. */
export function checkBridgeMapping(trail: TraceState, port: LogicalSwitchPort): TraceState {
  const { chassis } = trail;
  const mappings = chassis?.other_config.get("ovn-bridge-mappings");
  if (chassis === null || mappings === undefined) return trail;
  const network = port.options.get("network_name") ?? "";
  if (mappings.split(",").some((mapping) => mapping.startsWith(`${network}:`))) return trail;
  const text = `ovn-bridge-mappings of chassis ${chassis.name} lacks network "${network}" of localnet port ${port.name}`;
  // ovn-trace(8) does not take the packet's chassis into account.
  return addObstacle(
    { ...trail, openSegment: null },
    { cause: "no-bridge-mapping", text, row: switchPortRef(port) },
  );
}
