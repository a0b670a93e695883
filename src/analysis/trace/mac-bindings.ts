/** Compares the MAC binding that a router uses for a next hop on a transit switch with the owner of that address. */

import { findConfiguredPort } from "#core/model/next-hops";
import { listPortAddresses, listSwitchPorts } from "#core/model/switch-ports";
import type { Address } from "#core/net/prefix";
import { formatAddress } from "#core/net/prefix";
import { DYNAMIC_NEIGHBORS_OPTION } from "#core/schema/keys/index";
import type { LogicalRouterPort, LogicalSwitch } from "#core/schema/nb";
import { findMacBinding } from "#deployment/mac-bindings";
import type { Neighbor } from "#deployment/neighbors";
import { hasMac } from "#deployment/neighbors";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { findOriginalPort } from "#deployment/switch-links";
import type { TraceState } from "./trace-state.ts";
import { addObstacle, updateTrace } from "./trace-state.ts";

interface RouterHop {
  readonly ls: LogicalSwitch;
  /** The router port that sends the packet. */
  readonly gateway: LogicalRouterPort;
  readonly nexthop: Address;
}

/**
 * Reports a binding that contradicts the owner of a next hop. A transit switch carries no gratuitous ARP, and bindings
 * do not age by default, so a binding outlives a change of the owner's MAC (observed in 26.03.1).
 */
export function checkMacBinding(
  deployment: DeploymentState,
  trace: TraceState,
  hop: RouterHop,
  { owner }: Extract<Neighbor, { state: "found" }>,
): TraceState {
  const { view } = trace.zone;
  const { ls, gateway, nexthop } = hop;
  const binding = findMacBinding(view, gateway, nexthop);
  if (binding === undefined || isResolvedStatically(trace, hop)) return trace;
  const { row, mac } = binding;
  // An outdated copy of the owner is a fault of its own.
  const original = findOriginalPort(deployment, owner.view, owner.port) ?? owner;
  if (hasMac(owner, mac) || hasMac(original, mac)) return trace;
  // Another receiver may forward the packet, and ovn-northd resolves some NAT addresses within a zone.
  const certain =
    owner.port.type === "remote" &&
    !listSwitchPorts(view, ls).some(
      (port) => port.addresses.includes("unknown") || hasMac({ view, port }, mac),
    );
  const text = `a ${row.table} of port ${gateway.name} resolves ${formatAddress(nexthop)} to ${mac}, but the address is behind port ${owner.port.name}, which has another MAC`;
  return addObstacle(updateTrace(trace, { openSegment: null }), {
    cause: "wrong-mac-binding",
    text,
    row,
    certain,
  });
}

/** Checks whether ovn-northd has a flow for the next hop in lr_in_arp_resolve, so that no binding applies. */
function isResolvedStatically({ zone: { view } }: TraceState, { ls, gateway, nexthop }: RouterHop): boolean {
  const port = findConfiguredPort(view, ls, nexthop);
  if (port?.type === "router")
    return !DYNAMIC_NEIGHBORS_OPTION.get(view.nbIndexes.routerByPort.get(gateway._uuid));
  return port !== undefined && listPortAddresses(port).includes(formatAddress(nexthop));
}
