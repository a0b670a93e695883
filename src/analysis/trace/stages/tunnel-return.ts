/** Simulates the loss of a packet that two routers redirect through one tunnel in opposite directions. */

import { routerPortRef } from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import type { LogicalRouterPort } from "#core/schema/nb";
import type { Chassis } from "#core/schema/sb";
import { recordChassisSettings } from "../state/chassis-dependencies.ts";
import type { TraceState } from "../state/trace-state.ts";
import { addObstacle } from "../state/trace-state.ts";

/**
 * Checks the redirection of a packet to the gateway of `port`. If the previous router has redirected the packet from
 * that chassis, the tunnel is still its input port, and OpenFlow drops output to the input port.
 *
 * @param trace its last router is the router of `port`
 */
export function checkTunnelReturn(trace: TraceState, port: LogicalRouterPort, gateway: Chassis): TraceState {
  const { steps, zone, binding } = trace;
  if (binding?.type !== "chassisredirect" || !hasBehavior(zone.view, "drops-redirection-to-input-tunnel"))
    return trace;
  const previous = steps.filter(({ kind }) => kind === "router").at(-2);
  if (previous?.zone !== zone.name) return trace;
  recordChassisSettings(trace, "tunnel-return");
  const tunnel = steps.slice(steps.indexOf(previous)).findLast((step) => step.kind === "tunnel");
  if (tunnel?.from.chassis !== gateway.name) return trace;
  const text =
    `router port ${port.name} sends the packet back through the tunnel from chassis ${gateway.name}, ` +
    "and ovn-controller before 25.03 may drop it";
  // The databases show only the release of ovn-northd.
  return addObstacle(trace, { cause: "unsupported", text, row: routerPortRef(port), certain: false });
}
