/** Simulates the connection tracking of stateful ACLs, which runs at VM ports and at selected router ports. */

import { addCondition, setOptionFix } from "#analysis/fixes/fixes";
import type { MatchRule } from "#analysis/routing/match-rules";
import { reversePacket } from "#analysis/routing/packet";
import { hasRouterPortAcls, hasStatefulAcls, listSwitchAcls } from "#analysis/routing/switch-acls";
import type { ZoneView } from "#core/model/index";
import { hasGatewayChassis, listLoadBalancers, switchPortRef } from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import type { RuleDirection } from "#core/model/tables/enumerations";
import { findPeerRouterPort } from "#core/model/workloads/switch-ports";
import { formatAddress } from "#core/net/prefix";
import { CT_INVALID_MATCH_OPTION, ROUTER_PORT_ACL_OPTION } from "#core/schema/keys/index";
import type { LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { recordLookup } from "../state/lookups.ts";
import type { TraceObstacle } from "../state/steps.ts";
import type { TraceState } from "../state/trace-state.ts";
import { addObstacle, updateTrace } from "../state/trace-state.ts";
import type { AclStage } from "./acls.ts";
import { evaluateAcls, findStatelessRule, isStateless, tracksConnections } from "./acls.ts";
import { commitConnection, isTrackedReply } from "./connections.ts";
import { reportUnsupported } from "./unsupported-settings.ts";

/**
 * Returns whether a packet is allowed because connection tracking recognizes it as a reply. If the packet
 * leaves the switch through a port that does not track connections, the state from its ingress port applies.
 * @param from the ingress port; used only in the `to-lport` stage
 */
export function isEstablishedReply(
  trace: TraceState,
  ls: LogicalSwitch,
  stage: AclStage,
  port: LogicalSwitchPort,
  from?: LogicalSwitchPort,
): boolean {
  const { packet, zone } = trace;
  const { view } = zone;
  if (!packet.isReply || !tracksConnections(view, ls)) return false;
  if (!canTrackConnections(view, port))
    return stage === "to-lport" && from !== undefined && isEstablishedReply(trace, ls, "from-lport", from);
  if (isStateless(trace, ls, getDirection(stage), port)) return false;
  // A reply always passes the VM port of its request, but it can take a different router port.
  if (port.type !== "" && trace.isHypothetical !== true)
    return isTrackedReply(trace, getAclTable(trace, port));
  return findStatelessRequestRule(trace, ls, stage, port) === null;
}

/**
 * Tracks a packet at a router port with `options:enable_router_port_acl`. A SYN-ACK or an ICMP echo reply
 * without a connection is invalid, and the switch drops it before it evaluates any ACL (ls_in_acl_eval).
 */
export function trackAtRouterPort(
  trace: TraceState,
  ls: LogicalSwitch,
  stage: AclStage,
  port: LogicalSwitchPort,
): TraceState {
  const { packet, zone } = trace;
  const { view } = zone;
  if (!hasRouterPortAcls(view, port) || !tracksConnections(view, ls)) return trace;
  const row = { ...switchPortRef(port), option: ROUTER_PORT_ACL_OPTION.name, value: "true" };
  const condition = findUnsupportedCondition(view, ls, port);
  if (condition !== undefined) {
    const text = `trace does not simulate options:${ROUTER_PORT_ACL_OPTION.name} of port ${port.name} ${condition}`;
    return reportUnsupported(trace, row, text);
  }
  if (isStateless(trace, ls, getDirection(stage), port)) return trace;
  if (!packet.isReply) return commitConnection(trace, getAclTable(trace, port));
  if (isEstablishedReply(trace, ls, stage, port)) return trace;
  // ovn-trace(8) treats every reply as established.
  const untracked = updateTrace(trace, { openSegment: null });
  recordLookup(trace, { kind: "protocol" });
  if (trace.canCreateConnection) return untracked;
  const text = `stateful ACLs on ${ls.name} drop the reply, because port ${port.name} did not track the request`;
  return addObstacle(untracked, { cause: "untracked-reply", text, row });
}

/** Checks a reply at a port where an allow-stateless ACL matches only one direction of the connection. */
export function checkStatelessDirection(
  trace: TraceState,
  ls: LogicalSwitch,
  stage: AclStage,
  port: LogicalSwitchPort,
): TraceState {
  if (!trace.packet.isReply || stage === "after-lb") return trace;
  if (!dropsInvalidPackets(trace.zone.view, ls, port)) return trace;
  const requestRule = findStatelessRequestRule(trace, ls, stage, port);
  const replyRule = findStatelessRule(trace, ls, stage, port);
  if (requestRule === null) return replyRule === null ? trace : checkStatelessReply(trace, ls, replyRule);
  // `trackAtRouterPort` reports an untracked request at a router port.
  return replyRule === null && port.type === "" ? checkStatelessRequest(trace, ls, requestRule) : trace;
}

/**
 * Reports a reply that may be dropped because only its request matched an allow-stateless ACL. Without a
 * tracked request, a SYN-ACK or an ICMP echo reply is invalid (observed in 26.03.1).
 */
function checkStatelessRequest(trace: TraceState, ls: LogicalSwitch, rule: MatchRule): TraceState {
  recordLookup(trace, { kind: "protocol" });
  if (trace.canCreateConnection) return trace;
  // The drop was not observed on a switch that tracks connections only for its load balancers.
  const certain = hasStatefulAcls(trace.zone.view, ls);
  const text = `connection tracking on ${ls.name} ${certain ? "drops" : "may drop"} the connection as invalid, because only its request matches an allow-stateless ACL: ${rule.match}`;
  return reportUntrackedReply(trace, { text, row: rule.row, certain });
}

/**
 * Reports a TCP connection of which only the reply matches an allow-stateless ACL. Without a tracked SYN-ACK,
 * the rest of a TCP connection may be invalid.
 */
function checkStatelessReply(trace: TraceState, ls: LogicalSwitch, rule: MatchRule): TraceState {
  recordLookup(trace, { kind: "protocol" });
  if (trace.packet.service?.protocol !== "tcp") return trace;
  const text = `connection tracking on ${ls.name} may drop the connection as invalid, because only its reply matches an allow-stateless ACL: ${rule.match}`;
  return reportUntrackedReply(trace, { text, row: rule.row, certain: false });
}

function reportUntrackedReply(
  trace: TraceState,
  drop: Pick<TraceObstacle, "text" | "row" | "certain">,
): TraceState {
  // ovn-trace(8) treats every reply as established.
  return addObstacle(updateTrace(trace, { openSegment: null }), { cause: "untracked-reply", ...drop });
}

/** Finds the allow-stateless ACL that has matched the request of a reply at the same port. */
function findStatelessRequestRule(
  reply: TraceState,
  ls: LogicalSwitch,
  stage: AclStage,
  port: LogicalSwitchPort,
): MatchRule | null {
  const request = updateTrace(reply, { packet: reversePacket(reply.packet) });
  return findStatelessRule(request, ls, stage === "to-lport" ? "from-lport" : "to-lport", port);
}

/**
 * Checks the ACLs before load balancing for a request that is already translated. These ACLs see the VIP only until the
 * connection is established, and the backend afterwards (ls_in_pre_stateful; observed in 23.03.1 and 26.03.1). The
 * drop is not certain, because the first packet is delivered.
 */
export function checkEstablishedRequests(
  trace: TraceState,
  ls: LogicalSwitch,
  port: LogicalSwitchPort,
): TraceState {
  const rule = evaluateAcls(trace, ls, "from-lport", port).blocker?.rule;
  // The default drop does not apply to an established connection.
  if (rule?.row.table !== "ACL") return trace;
  const text = `after the first reply, an ACL on ${ls.name} sees backend ${formatAddress(trace.packet.destination)} instead of the VIP, and may drop the connection: ${rule.match}`;
  return addObstacle(trace, { cause: "acl", text, row: rule.row, certain: false });
}

/**
 * Explains the drop of a reply whose request an ACL of the same switch has allowed. Returns null for any other packet.
 * @param drop the description of the drop
 */
export function explainDroppedReply(
  { zone, requestSteps }: TraceState,
  ls: LogicalSwitch,
  port: LogicalSwitchPort,
  drop: string,
): Pick<TraceObstacle, "cause" | "text" | "fix"> | null {
  const { view } = zone;
  const allowed = requestSteps
    .filter((step) => step.kind === "acl")
    .filter((step) => step.zone === zone.name && step.action.startsWith("allow"))
    .findLast(({ row }) => listSwitchAcls(view, ls).some(({ _uuid }) => _uuid === row.uuid));
  if (allowed === undefined) return null;
  const canTrack =
    allowed.action === "allow-related" &&
    !hasRouterPortAcls(view, port) &&
    findUnsupportedCondition(view, ls, port) === undefined;
  const track = setOptionFix(zone, switchPortRef(port), ROUTER_PORT_ACL_OPTION.name, "true");
  return {
    cause: "stateless-acl",
    text: `an ACL allows the request (${allowed.row.name}), but the reply is not tracked, and is ${drop}`,
    ...(canTrack && {
      fix: addCondition(track, `the replies to all allow-related ACLs may pass port ${port.name}`),
    }),
  };
}

function canTrackConnections(view: ZoneView, port: LogicalSwitchPort): boolean {
  return port.type === "" || hasRouterPortAcls(view, port);
}

function dropsInvalidPackets(view: ZoneView, ls: LogicalSwitch, port: LogicalSwitchPort): boolean {
  return (
    tracksConnections(view, ls) &&
    canTrackConnections(view, port) &&
    CT_INVALID_MATCH_OPTION.get(view) !== "false"
  );
}

/** Describes why connection tracking at a router port cannot be simulated. */
function findUnsupportedCondition(
  view: ZoneView,
  ls: LogicalSwitch,
  port: LogicalSwitchPort,
): string | undefined {
  if (!hasBehavior(view, "router-port-acl")) return "with this ovn-northd";
  const routerPort = findPeerRouterPort(view, port);
  if (routerPort === undefined || !hasGatewayChassis(routerPort)) return "without a distributed gateway port";
  if (listLoadBalancers(view, ls).length > 0) return "on a switch with a load balancer";
  return CT_INVALID_MATCH_OPTION.get(view) === "false" ? "with use_ct_inv_match=false" : undefined;
}

/** Returns the name of a router port's connection table, which exists only on the active gateway. */
function getAclTable({ zone }: TraceState, port: LogicalSwitchPort): string {
  return `${zone.name} ${port._uuid} acl`;
}

function getDirection(stage: AclStage): RuleDirection {
  return stage === "to-lport" ? stage : "from-lport";
}
