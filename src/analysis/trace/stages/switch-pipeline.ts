/** Simulates the logical switch pipeline. */

import { changeNexthopFix, disableDynamicLearningFix } from "#analysis/fixes/fixes";
import { describeUninstalled } from "#analysis/routing/uninstalled-rules";
import { createLagId } from "#core/model/diagnostics/faults";
import { findBoundChassis, findRedirectBinding, findRedirectChassis } from "#core/model/gateways/chassis";
import { routerPortRef, switchPortRef, switchRef } from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import { isOnPortNetwork } from "#core/model/routing/next-hops";
import { findRouterLinkFault } from "#core/model/routing/router-link-faults";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import {
  findPeerRouterPort,
  findPeerSwitchPort,
  findPortSwitch,
  hasLocalnetPort,
  hasPortAddress,
  hasVmPort,
  receivesRouterMac,
} from "#core/model/workloads/switch-ports";
import type { Address } from "#core/net/prefix";
import { formatAddress, isLinkLocalNexthop, isSameAddress } from "#core/net/prefix";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { findPortByAddress } from "#deployment/domains/peer-networks";
import { listMissingPortCauses } from "#deployment/gateways/port-copies";
import type { Neighbor } from "#deployment/ports/neighbors";
import { mayBePeerAddress, resolveNeighbor } from "#deployment/ports/neighbors";
import { createSwitchPortFault } from "#deployment/ports/port-faults";
import { isAllowedByPortSecurity } from "#deployment/ports/port-security";
import { findUnregisteredVmPort } from "#deployment/ports/switch-links";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { ANY_HOST_PORT, hasReachedTarget, listHostChassis } from "../endpoints/network-endpoints.ts";
import { recordChassisSettings } from "../state/chassis-dependencies.ts";
import type { TraceObstacle } from "../state/steps.ts";
import type { NextStage, TraceState } from "../state/trace-state.ts";
import {
  addFaults,
  addObstacle,
  addSteps,
  endTrace,
  moveToChassis,
  updateTrace,
  usesUserspaceDatapath,
} from "../state/trace-state.ts";
import {
  checkEstablishedRequests,
  checkStatelessDirection,
  explainDroppedReply,
  isEstablishedReply,
  trackAtRouterPort,
} from "./acl-connections.ts";
import type { AclStage } from "./acls.ts";
import { evaluateAcls, isStateless, tracksConnections } from "./acls.ts";
import { applyConnection, commitConnection, getConnectionTable, isTrackedReply } from "./connections.ts";
import { findDifferingGateways } from "./differing-gateways.ts";
import { selectHostPorts } from "./host-ports.ts";
import { relyOnLimitation } from "./limitations.ts";
import type { VipMatch } from "./load-balancers.ts";
import {
  checkNeighborTemplates,
  checkOtherVips,
  checkTemplates,
  findMatchingVip,
  lacksBackend,
  selectBackends,
} from "./load-balancers.ts";
import { checkArpAcls, checkDuplicateMac, checkMacBinding, needsArp } from "./mac-bindings.ts";
import { applyQosMarks } from "./qos-marks.ts";
import { findOverridingPolicy } from "./router-policies.ts";
import {
  checkDatapathSettings,
  checkDiscoverySettings,
  checkEnumerations,
  checkPortType,
  checkProxySettings,
  checkSettings,
  checkSwitchLink,
  checkTranslationRelease,
  checkVirtualPort,
  reportUnsupported,
} from "./unsupported-settings.ts";
import {
  checkBridgeMapping,
  checkPhysicalCrossing,
  checkPhysicalHost,
  checkTransitUplink,
  findUplinkPort,
} from "./uplinks.ts";
import { crossTransitSwitch } from "./zone-crossing.ts";

/** Processes a packet that enters a switch through `port` and is addressed to `nexthop`. */
export function traverseSwitch(
  deployment: DeploymentState,
  { trace, ls, port, nexthop }: Extract<NextStage, { to: "switch" }>,
): NextStage[] {
  const marked = applyQosMarks(checkSwitchPort(trace, ls, port), ls, "from-lport", port.name);
  const filtered = applyPortFilters(marked, ls, "from-lport", port);
  const entered = port.type === "" ? checkOtherVips(filtered, ls) : filtered;
  const isTracked = port.type === "" && !isStateless(trace, ls, "from-lport", port);
  const vip = isTracked ? findMatchingVip(entered, ls) : null;
  const balanced =
    vip === null
      ? [isTracked ? checkTemplates(entered, ls) : entered]
      : selectBackends(
          checkTranslationRelease(entered, switchRef(ls)),
          getConnectionTable(entered, port._uuid, "dnat"),
          vip,
        );
  return balanced.flatMap((branch) => {
    if (lacksBackend(branch)) return endTrace(branch);
    const checked =
      vip === null ? branch : checkEstablishedRequests(branch, ls, branch.isAnyHost ? ANY_HOST_PORT : port);
    const allowed = applyPortFilters(checked, ls, "after-lb", port);
    const returned = translateHairpin(allowed, port, vip, entered.packet.destination);
    if (returned === null) return forwardOnSwitch(deployment, allowed, ls, port, nexthop);
    return port._uuid === ANY_HOST_PORT._uuid
      ? deliverToAnyHost(applyPortFilters(returned, ls, "to-lport", port, port), ls)
      : leaveSwitchPort(returned, ls, port, returned.packet.destination, port);
  });
}

/**
 * Translates a hairpin packet, which travels between a backend and the backend's own VIP (ls_in_nat_hairpin).
 * The switch sends such a packet back to the sender, and changes a request's source address to the VIP.
 * Returns null if the packet is not a hairpin packet.
 */
function translateHairpin(
  before: TraceState,
  port: LogicalSwitchPort,
  vip: VipMatch | null,
  vipAddress: Address,
): TraceState | null {
  const { packet, connections } = before;
  if (vip === null && connections.length === 0) return null;
  const table = getConnectionTable(before, port._uuid, "snat");
  // ovn-trace(8) does not detect these packets.
  const trace = updateTrace(before, { openSegment: null });
  if (isTrackedReply(trace, table)) return applyConnection(trace, table);
  if (vip === null || !isSameAddress(packet.source, packet.destination)) return null;
  const checked = checkSettings(trace, vip.row, vip.loadBalancer, "hairpin");
  return commitConnection(checked, table, { row: vip.row, packet: { ...packet, source: vipAddress } });
}

/** Forwards the packet to the port that has the next hop address. */
function forwardOnSwitch(
  deployment: DeploymentState,
  entered: TraceState,
  ls: LogicalSwitch,
  port: LogicalSwitchPort,
  nexthop: Address,
): NextStage[] {
  const { view } = entered.zone;
  const gateway = findPeerRouterPort(view, port);
  if (gateway !== undefined && hasReachedTarget(entered, gateway, nexthop))
    return deliverToNetwork(deployment, entered, { ls, port, nexthop }, gateway);
  const isDestination = isSameAddress(nexthop, entered.packet.destination);
  const neighbor = resolveNeighbor(deployment, view, ls, nexthop, isDestination ? undefined : gateway);
  const uplink = neighbor.state === "unknown" ? findUplinkPort(view, ls) : undefined;
  if (uplink !== undefined)
    return leaveSwitchPort(checkBridgeMapping(entered, uplink), ls, uplink, nexthop, port);
  if (neighbor.state !== "found")
    return endTrace(reportUnknownNeighbor(deployment, entered, ls, nexthop, neighbor));
  const out = neighbor.port;
  if (out.type === "router" && out._uuid === port._uuid)
    return endTrace(reportOwnNexthop(entered, ls, nexthop));
  const found = checkDiscoverySettings(checkVirtualPort(entered, out), ls, out, nexthop);
  const hop = gateway && { ls, gateway, nexthop };
  const usesArp = hop !== undefined && needsArp(found, hop);
  const checkArp = (trace: TraceState, on: LogicalSwitch, end: LogicalSwitchPort) =>
    usesArp ? checkArpAcls(trace, on, end, nexthop) : trace;
  const bound = hop === undefined ? found : checkMacBinding(deployment, found, hop, neighbor);
  const resolved = checkDuplicateMac(checkArp(bound, ls, port), ls, out);
  if (out.type !== "remote") return leaveSwitchPort(checkArp(resolved, ls, out), ls, out, nexthop, port);
  // If this zone's copy of the remote port does not list the next hop address, the address must be resolved
  // with ARP. ovn-trace(8) does not simulate ARP. Therefore, do not record this zone's part of the path for
  // comparison with ovn-trace.
  const isKnown = hasPortAddress(out, formatAddress(nexthop));
  // The sending zone drops the packet if its copy of the port is disabled (ls_in_l2_lkup).
  const sent = checkSwitchPort(isKnown ? resolved : updateTrace(resolved, { openSegment: null }), ls, out);
  const tunneled = checkTransitUplink(sent, ls);
  const { trace: crossed, port: there } = crossTransitSwitch(deployment, tunneled, ls, port, out);
  const other = there === null ? undefined : findPortSwitch(crossed.zone.view, there);
  // The egress pipeline runs in the zone that owns the port.
  return there === null || other === undefined
    ? endTrace(crossed)
    : leaveSwitchPort(
        checkArp(crossed, other, there),
        other,
        there,
        nexthop,
        findRemoteIngressPort(crossed, port),
      );
}

/**
 * Finds the receiving zone's copy of the port through which a packet entered a transit switch. A VXLAN header
 * does not carry the ingress port (ovn-architecture(7)).
 */
function findRemoteIngressPort(
  { steps, zone }: TraceState,
  { name }: LogicalSwitchPort,
): LogicalSwitchPort | undefined {
  const last = steps.at(-1);
  const port = zone.view.nbIndexes.switchPortByName.get(name);
  return port?.type === "remote" && !(last?.kind === "tunnel" && last.type === "vxlan") ? port : undefined;
}

/**
 * Delivers the packet to a host on the switch, once for each class of chassis. If a route, a NAT rule or a load
 * balancer has selected a specific host, that host must exist.
 */
function deliverToNetwork(
  deployment: DeploymentState,
  before: TraceState,
  { ls, port: from, nexthop }: Pick<Extract<NextStage, { to: "switch" }>, "ls" | "port" | "nexthop">,
  gateway: LogicalRouterPort,
): NextStage[] {
  const { view, name: zone } = before.zone;
  const { target, packet } = before;
  // On a switch that has no VM yet, a missing host is not an outage.
  const isAnyHost = (target !== null && isSameAddress(nexthop, target.address)) || !hasVmPort(view, ls);
  const neighbor = isAnyHost ? undefined : resolveNeighbor(deployment, view, ls, nexthop, gateway);
  // A device on a physical network is assumed to exist, unless its address is outside the port's networks.
  const isPlausible = isOnPortNetwork(gateway, nexthop) || isLinkLocalNexthop(nexthop);
  const isAssumed = neighbor === undefined || (neighbor.state === "unknown" && isPlausible);
  if (!isAssumed && neighbor.state !== "found")
    return endTrace(reportUnknownNeighbor(deployment, before, ls, nexthop, neighbor));
  const receiver = neighbor?.state === "found" ? neighbor.port : undefined;
  if (receiver?._uuid === from._uuid) return endTrace(reportOwnNexthop(before, ls, nexthop));
  const host = receiver?.type === "" ? receiver : undefined;
  const isForwarder = host !== undefined && !isSameAddress(nexthop, packet.destination);
  const isPhysical = neighbor === undefined ? !hasVmPort(view, ls) : receiver === undefined;
  const sent = isPhysical ? checkPhysicalHost(before, ls) : before;
  const claimed = receiver === undefined ? sent : checkVirtualPort(sent, receiver);
  const trace = isForwarder ? checkForwardingHost(claimed, ls, host, isPlausible) : claimed;
  // ovn-trace(8) cannot deliver a packet to a host that has no port.
  const filtered = selectHostPorts(
    updateTrace(trace, { openSegment: null }),
    { kind: "hosts", ls, gateway, side: "destination" },
    nexthop,
  ).map((output) => applyPortFilters(output.trace, ls, "to-lport", output.port, from));
  const bound = host && findBoundChassis(view, host.name);
  const senders = target?.zone === zone ? target.hostChassis : undefined;
  return (bound === undefined ? (senders ?? listHostChassis(view, ls)) : [bound]).flatMap((chassis) =>
    filtered.flatMap((left) => {
      const moved =
        chassis === null
          ? updateTrace(left, { chassis, binding: undefined })
          : moveToChassis(checkPhysicalCrossing(left, ls, chassis), chassis, undefined);
      return deliverToAnyHost(updateTrace(moved, { requestPort: gateway }), ls);
    }),
  );
}

/** Ends a trace at the switch, on the packet's current chassis. The host has no port whose binding could be checked. */
function deliverToAnyHost(trace: TraceState, ls: LogicalSwitch): NextStage[] {
  const { zone, chassis } = trace;
  const row = switchRef(ls);
  const there = applyConnection(trace, getConnectionTable(trace, ANY_HOST_PORT._uuid, "dnat"));
  const arrived = addSteps(there, { kind: "delivery", zone: zone.name, row, chassis: chassis?.name ?? null });
  return endTrace(updateTrace(arrived, { deliveredTo: row }));
}

/**
 * Checks the port of a VM that is a route's next hop. A trace to a network ignores the state of single VM
 * ports, but the whole network depends on this port.
 */
function checkForwardingHost(trace: TraceState, ls: LogicalSwitch, vm: LogicalSwitchPort, isOnLink: boolean) {
  const checked = applyPortSecurity(checkSwitchPort(trace, ls, vm), vm, trace.packet.destination);
  if (findBoundChassis(trace.zone.view, vm.name) === undefined) return reportUnboundPort(checked, vm);
  const text = `next hop ${vm.name} is outside the networks of the router port, so its VM may not answer the router`;
  return isOnLink ? checked : reportUnsupported(checked, switchPortRef(vm), text);
}

/** Checks that the switch has a flow for the MAC of a router port. In another zone, the sender does this lookup. */
function checkRouterMac(
  trace: TraceState,
  port: LogicalSwitchPort,
  routerPort: LogicalRouterPort,
): TraceState {
  if (receivesRouterMac(port, routerPort) || hasBehavior(trace.zone.view, "router-mac-without-address"))
    return trace;
  return addObstacle(trace, {
    cause: "router-mac-missing",
    text: `the addresses of port ${port.name} do not include MAC ${routerPort.mac} of router port ${routerPort.name}`,
    row: switchPortRef(port),
  });
}

/** Runs the egress pipeline of a port. */
export function leaveSwitchPort(
  trace: TraceState,
  ls: LogicalSwitch,
  port: LogicalSwitchPort,
  nexthop: Address,
  from?: LogicalSwitchPort,
): NextStage[] {
  const { view, name: zone } = trace.zone;
  const filtered = applyPortFilters(checkSwitchPort(trace, ls, port), ls, "to-lport", port, from);
  // The egress pipeline of a VM port runs after the last tunnel.
  const left = port.type === "" ? filtered : applyQosMarks(filtered, ls, "to-lport", port.name);
  const routerPort = findPeerRouterPort(view, port);
  if (routerPort !== undefined) {
    const found =
      from === undefined || from.type === "remote" ? left : checkRouterMac(left, port, routerPort);
    const isFromOverlay = from !== undefined && ["", "switch", "router"].includes(from.type);
    const checked = isFromOverlay ? checkGatewayAccess(found, ls, from, port, routerPort) : found;
    return [{ to: "router", trace: checked, port: routerPort }];
  }
  const row = switchPortRef(port);
  const peer = findPeerSwitchPort(view, port);
  const linked = peer && findPortSwitch(view, peer);
  if (peer !== undefined && linked !== undefined) {
    const step = { kind: "switch", zone, row: switchRef(linked), from: port.name, port: peer.name } as const;
    // ovn-trace(8) does not simulate the ARP request and the MAC learning that select this port.
    return [
      {
        to: "switch",
        trace: addSteps(updateTrace(left, { openSegment: null }), step),
        ls: linked,
        port: peer,
        nexthop,
      },
    ];
  }
  if (port.type === "router") return endTrace(addFaults(left, findRouterLinkFault(trace.zone, port)));
  const chassis = findBoundChassis(view, port.name);
  // A stopped VM can start at any time, so it does not change the result for the set of packets of an assertion.
  const isStopped = port.type === "" && chassis === undefined && left.packet.header === undefined;
  if (port.type !== "" || !isSameAddress(nexthop, left.packet.destination))
    return endTrace(
      addObstacle(isStopped ? reportUnboundPort(left, port) : left, {
        cause: "leaves-ovn",
        text: `leaves OVN through port ${port.name} on ${ls.name}, so delivery depends on the device behind it`,
        row,
        certain: false,
      }),
    );
  const binding = view.sbIndexes.portByName.get(port.name);
  const moved =
    chassis === undefined
      ? reportUnboundPort(left, port)
      : moveToChassis(checkPhysicalCrossing(left, ls, chassis), chassis, binding);
  const there = isStateless(moved, ls, "to-lport", port)
    ? moved
    : applyConnection(moved, getConnectionTable(moved, port._uuid, "dnat"));
  const arrived = addSteps(checkRecirculation(there, ls), {
    kind: "delivery",
    zone,
    row,
    chassis: chassis?.name ?? null,
  });
  return endTrace(updateTrace(arrived, { deliveredTo: row }));
}

/**
 * Checks that a VM or a router of the same zone can reach a distributed gateway port. Such a port accepts packets
 * only on its gateway chassis. A packet from another chassis needs either a localnet port or a chassis redirect port
 * on the switch.
 */
function checkGatewayAccess(
  trace: TraceState,
  ls: LogicalSwitch,
  from: LogicalSwitchPort,
  port: LogicalSwitchPort,
  routerPort: LogicalRouterPort,
): TraceState {
  const { chassis, zone } = trace;
  const gateway = findRedirectChassis(zone.view, routerPort.name);
  if (chassis === null || gateway === undefined) return trace;
  if (findRedirectBinding(zone.view, port.name) !== undefined) return trace;
  recordChassisSettings(trace, "gateway-access");
  if (gateway._uuid === chassis._uuid) return trace;
  if (hasLocalnetPort(zone.view, ls)) return checkPhysicalCrossing(trace, ls, gateway, true);
  const text =
    `router port ${routerPort.name} accepts packets only on chassis ${gateway.name}, ` +
    `and switch ${ls.name} has no localnet port to reach that chassis from ${chassis.name}`;
  // ovn-trace(8) does not take the packet's chassis into account, so it would report the packet as delivered.
  return addObstacle(
    relyOnLimitation(updateTrace(trace, { openSegment: null }), "gateway-port-needs-localnet", switchRef(ls)),
    findDifferingGateways(zone.view, ls, [from, port]) ?? {
      cause: "no-localnet-port",
      text,
      row: switchRef(ls),
    },
  );
}

/**
 * Reports that a userspace datapath may drop the packet. Each connection tracking lookup recirculates the
 * packet, and the userspace datapath limits the number of recirculations. In releases after 23.03, a packet
 * can exceed the limit if a single chassis applies SNAT, DNAT and stateful ACLs to the packet.
 */
function checkRecirculation(trace: TraceState, ls: LogicalSwitch): TraceState {
  const { chassis, steps, zone } = trace;
  const isAtRisk =
    chassis !== null &&
    usesUserspaceDatapath(chassis) &&
    steps.filter(({ kind }) => kind === "nat").length > 1 &&
    tracksConnections(zone.view, ls) &&
    hasBehavior(zone.view, "nat-may-exceed-recirculation-limit");
  if (!isAtRisk) return trace;
  recordChassisSettings(trace, "recirculation");
  if (steps.some(({ kind }) => kind === "tunnel")) return trace;
  const text = `NAT and connection tracking on ${ls.name} may exceed the recirculation limit of the userspace datapath on chassis ${chassis.name}`;
  return addObstacle(trace, { cause: "unsupported", text, row: switchRef(ls), certain: false });
}

/** Records in the trace that a VM port is not bound to a chassis. */
export function reportUnboundPort(trace: TraceState, port: LogicalSwitchPort): TraceState {
  const { view, name: zone } = trace.zone;
  if (!view.sbIndexes.portByName.has(port.name))
    return addObstacle(trace, {
      cause: "no-southbound-port-binding",
      text: `port ${port.name} has no Port_Binding in SB: check that ovn-northd is running`,
      row: switchPortRef(port),
      causedBy: [createLagId(zone, "northd")],
    });
  if (port.type === "localport") {
    const text = `port ${port.name} is a localport, which exists on every chassis and never sends through a tunnel`;
    return reportUnsupported(trace, switchPortRef(port), text);
  }
  const text = `port ${port.name} is not bound to a chassis`;
  return addObstacle(trace, { cause: "port-not-bound", text, row: switchPortRef(port) });
}

function checkSwitchPort(trace: TraceState, ls: LogicalSwitch, port: LogicalSwitchPort): TraceState {
  if (port.enabled !== false) {
    const known = checkEnumerations(checkPortType(trace, ls, port), ls);
    const checked = checkSettings(checkSettings(known, switchRef(ls), ls), switchPortRef(port), port);
    return tracksConnections(trace.zone.view, ls)
      ? checkDatapathSettings(checkSwitchLink(checked, ls, port), switchRef(ls), ls, "stateful-switch")
      : checked;
  }
  return addFaults(trace, createSwitchPortFault(trace.zone, port));
}

/** Applies port security and ACLs. */
export function applyPortFilters(
  trace: TraceState,
  ls: LogicalSwitch,
  side: AclStage,
  port: LogicalSwitchPort,
  from?: LogicalSwitchPort,
): TraceState {
  const { packet, zone } = trace;
  const own = side === "to-lport" ? packet.destination : packet.source;
  const filtered = trace.isAnyHost && port.type === "" ? ANY_HOST_PORT : port;
  const secured = trackAtRouterPort(applyPortSecurity(trace, filtered, own), ls, side, port);
  if (isEstablishedReply(secured, ls, side, port, from)) return secured;
  const { matched, blocker } = evaluateAcls(trace, ls, side, filtered, from);
  if (blocker !== null) {
    const { rule, certain, undecided } = blocker;
    const [exception] = packet.header === undefined || packet.isArp === true ? [] : (undecided ?? []);
    if (exception !== undefined) {
      const text = `may be allowed by an ACL on ${ls.name}: ${exception.match}${describeUninstalled({ rule: exception, certain })}`;
      return addObstacle(secured, { cause: "acl", text, row: exception.row, certain: false });
    }
    const subject =
      packet.isArp === true ? `ARP of ${port === ANY_HOST_PORT ? "hosts" : `port ${port.name}`} ` : "";
    const verb = certain ? "dropped" : "may be dropped";
    const drop =
      rule.row.table === "ACL"
        ? `${subject}${verb} by an ACL on ${ls.name}: ${rule.match}`
        : `${subject}${verb} by default_acl_drop in zone ${zone.name}: ` +
          `no ${side === "after-lb" ? "apply-after-lb " : ""}ACL on ${ls.name} allows it`;
    const text = drop + describeUninstalled(blocker);
    const cause = packet.isArp === true ? "arp-dropped" : "acl";
    const stateless = cause === "acl" && certain ? explainDroppedReply(trace, ls, port, text) : null;
    return addObstacle(secured, { cause, text, row: rule.row, certain, ...stateless });
  }
  if (packet.isArp === true) return secured;
  const tracked = checkStatelessDirection(secured, ls, side, filtered);
  if (matched === null) return tracked;
  const checked = checkSettings(tracked, matched.row, zone.view.nb.ACL.get(matched.row.uuid));
  return addSteps(checked, { kind: "acl", zone: zone.name, row: matched.row, action: matched.action });
}

function applyPortSecurity(trace: TraceState, port: LogicalSwitchPort, address: Address): TraceState {
  if (isAllowedByPortSecurity(port, address)) return trace;
  const option = { option: "port_security", value: port.port_security.join(", ") };
  const row = { ...switchPortRef(port), ...option };
  const text = `port security on ${port.name} does not allow ${formatAddress(address)} (allowed: ${option.value})`;
  return addObstacle(trace, { cause: "port-security", text, row });
}

/** Records in the trace that the next hop address does not belong to any known port on the switch. */
function reportUnknownNeighbor(
  deployment: DeploymentState,
  before: TraceState,
  ls: LogicalSwitch,
  nexthop: Address,
  neighbor: Exclude<Neighbor, { state: "found" }>,
): TraceState {
  const trace = checkNeighborTemplates(deployment, checkProxySettings(before, ls), ls);
  const fact = `no port on switch ${ls.name} has address ${formatAddress(nexthop)}`;
  const row = switchRef(ls);
  if (neighbor.state !== "unknown") {
    const hidden = findUnregisteredVmPort(deployment, trace.zone.view, ls, nexthop);
    if (hidden !== undefined) {
      const text = `port ${hidden.port.name} of zone ${hidden.zone} is a VM port on transit switch ${hidden.transit}, and such ports are not copied to other zones`;
      return addObstacle(trace, {
        cause: "no-neighbor",
        zone: hidden.zone,
        text,
        row: switchPortRef(hidden.port),
      });
    }
  }
  if (neighbor.state === "absent") {
    const causedBy = listMissingPortCauses(deployment, trace.zone, ls, nexthop);
    const subject = findNexthopSubject(trace, ls, nexthop);
    // A port that another zone already has is only waiting for a controller.
    const isPending =
      causedBy.some((id) => id !== createLagId(trace.zone.name)) ||
      findPortByAddress(deployment, TRANSIT_SWITCH_KEY.get(ls) ?? "", formatAddress(nexthop), undefined) !==
        undefined;
    // A controller advertises only the address of a port, so a learned route never uses a NAT address.
    const isLearned = trace.steps.findLast((step) => step.kind === "router")?.route?.kind === "learned";
    if (!isPending && !isLearned && mayBePeerAddress(deployment, trace.zone.view, ls, nexthop)) {
      const text = `${fact}, unless it is a NAT address or a VIP of a peer`;
      return addObstacle(trace, { cause: "no-neighbor", certain: false, text, ...subject });
    }
    return addObstacle(trace, {
      cause: "no-neighbor",
      certain: !isPending || trace.packet.header === undefined,
      text: fact,
      ...subject,
      ...(causedBy.length > 0 && { causedBy }),
    });
  }
  const text = `${fact}, but it may be reachable through port ${neighbor.via.name}`;
  return addObstacle(trace, { cause: "neighbor-unknown", text, row, certain: false });
}

/**
 * Records that a router sent a packet to one of its own addresses. A switch never sends such a packet back to
 * the router.
 */
function reportOwnNexthop(trace: TraceState, ls: LogicalSwitch, nexthop: Address): TraceState {
  const text = `next hop ${formatAddress(nexthop)} on switch ${ls.name} is an address of the sending router`;
  return addObstacle(trace, { cause: "no-neighbor", text, ...findNexthopSubject(trace, ls, nexthop) });
}

/** Returns the rule that has chosen a next hop, with its fix, or else the switch that lacks the next hop. */
function findNexthopSubject(
  { steps, zone }: TraceState,
  ls: LogicalSwitch,
  nexthop: Address,
): Pick<TraceObstacle, "row" | "fix"> {
  const address = formatAddress(nexthop);
  const sent = steps.findLast((step) => step.kind === "router");
  if (sent?.nexthop !== address || sent.zone !== zone.name) return { row: switchRef(ls) };
  const { route } = sent;
  const policy = findOverridingPolicy(zone.view, steps, sent);
  if (policy !== undefined) return { row: policy };
  if (route?.kind === "static") return { row: route.row, fix: changeNexthopFix(zone.name, route.row.uuid) };
  const port = zone.view.nbIndexes.routerPortByName.get(sent.port);
  if (route?.kind === "dynamic" && port !== undefined && isOnTransitSwitch(zone.view, port))
    return { row: routerPortRef(port), fix: disableDynamicLearningFix(zone, port) };
  // Only `output_port` makes a learned route use a port that is not on the network of its next hop.
  const isOffLink = port !== undefined && !isOnPortNetwork(port, nexthop) && !isLinkLocalNexthop(nexthop);
  if (route?.kind === "dynamic" || (route?.kind === "learned" && isOffLink)) return { row: route.row };
  const rule = steps.findLast(
    (step) => step.kind === "nat" && step.zone === zone.name && step.to === address,
  );
  return { row: rule?.row ?? switchRef(ls) };
}
