/** Checks how a next hop is resolved, with a MAC binding or with ARP, and whether its MAC identifies one port. */

import type { ZoneView } from "#core/model/index";
import { memoizePerPass, switchPortRef } from "#core/model/index";
import { findStaticNeighbor } from "#core/model/routing/next-hops";
import { listSwitchPorts } from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import { formatAddress } from "#core/net/prefix";
import { DYNAMIC_NEIGHBORS_OPTION, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { findMacBinding } from "#deployment/ports/mac-bindings";
import type { Neighbor } from "#deployment/ports/neighbors";
import { hasMac } from "#deployment/ports/neighbors";
import { findOriginalPort } from "#deployment/ports/switch-links";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { TraceState } from "../state/trace-state.ts";
import { addObstacle, updateTrace } from "../state/trace-state.ts";
import { getPortMac } from "../state/zone-segments.ts";
import { ACL_STAGES, evaluateAcls } from "./acls.ts";

interface RouterHop {
  readonly ls: LogicalSwitch;
  /** The router port that sends the packet. */
  readonly gateway: LogicalRouterPort;
  readonly nexthop: Address;
}

/**
 * Reports a binding that contradicts the owner of a next hop. A transit switch carries no gratuitous ARP, and bindings
 * do not age by default, so a binding outlives a change of the owner's MAC (observed in 26.03.1). The same holds between
 * two routers of a zone if the sender has `dynamic_neigh_routers`.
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
    (owner.port.type === "remote" || findStaticNeighbor(view, ls, nexthop)?.type === "router") &&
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

/**
 * Checks whether another port of a transit switch has the MAC of the receiving port. The switch may then deliver the
 * packet to either port, so the packet may reach a third zone or return to the sender.
 */
export function checkDuplicateMac(trace: TraceState, ls: LogicalSwitch, port: LogicalSwitchPort): TraceState {
  const { view } = trace.zone;
  const mac = TRANSIT_SWITCH_KEY.has(ls) ? getPortMac(view, port) : undefined;
  if (mac === undefined) return trace;
  const owners = groupPortsByMac(view, ls).get(mac);
  const other = owners?.find(({ _uuid }) => _uuid !== port._uuid);
  if (other === undefined) return trace;
  return addObstacle(trace, {
    cause: "duplicate-mac",
    text: `ports ${other.name} and ${port.name} have the same MAC ${mac}: either may receive the packet`,
    row: switchPortRef(port),
    certain: false,
  });
}

const groupPortsByMac = memoizePerPass((view: ZoneView, ls: LogicalSwitch) =>
  groupByKeys(listSwitchPorts(view, ls), (port) => [getPortMac(view, port)]),
);

/** Checks whether a router must send an ARP request for a next hop. ACLs never drop IPv6 neighbor discovery. */
export function needsArp(trace: TraceState, hop: RouterHop): boolean {
  return (
    hop.nexthop.family === 4 &&
    !isResolvedStatically(trace, hop) &&
    findMacBinding(trace.zone.view, hop.gateway, hop.nexthop) === undefined
  );
}

/**
 * Checks the ACLs at one end of an ARP exchange. Each end sends and receives a packet, so all stages apply (observed in
 * 23.03.1 and 26.03.1). The loss is not certain, because only the bindings of links between routers are read.
 */
export function checkArpAcls(
  trace: TraceState,
  ls: LogicalSwitch,
  port: LogicalSwitchPort,
  nexthop: Address,
): TraceState {
  const arp = updateTrace(trace, { packet: { ...trace.packet, isArp: true } });
  const [rule] = ACL_STAGES.flatMap((stage) => evaluateAcls(arp, ls, stage, port).blocker?.rule ?? []);
  if (rule === undefined) return trace;
  const filter = rule.row.table === "ACL" ? `an ACL (${rule.match})` : "default_acl_drop";
  const text = `ARP for ${formatAddress(nexthop)} may be dropped by ${filter} at port ${port.name} on ${ls.name}`;
  return addObstacle(trace, { cause: "arp-dropped", text, row: rule.row, certain: false });
}

/** Checks whether ovn-northd has a flow for the next hop in lr_in_arp_resolve, so that no binding applies. */
function isResolvedStatically({ zone: { view } }: TraceState, { ls, gateway, nexthop }: RouterHop): boolean {
  const port = findStaticNeighbor(view, ls, nexthop);
  if (port?.type === "router")
    return !DYNAMIC_NEIGHBORS_OPTION.get(view.nbIndexes.routerByPort.get(gateway._uuid));
  return port !== undefined;
}
