/**
 * Interprets the enumerated columns of NB. `policy-actions.ts` has the action of a router policy. A trace is unknown on a
 * switch or router with a value that is not listed here; see `unknown-values.ts`.
 */

import type { ACL, BFD, LoadBalancer, LogicalRouterStaticRoute, NAT, QoS } from "../../schema/nb.ts";
import { decide } from "../../util/enumeration.ts";

type RoutePolicy = LogicalRouterStaticRoute["policy"];

/** Checks whether a static route is known to match the source address. Returns false if there is no route. */
export function matchesSource(policy: RoutePolicy | undefined): boolean {
  return decide(policy ?? "dst-ip", { "src-ip": true, "dst-ip": false, unknown: false });
}

/** Checks whether a static route is known to match the destination address. */
export function matchesDestination(policy: RoutePolicy): boolean {
  return decide(policy ?? "dst-ip", { "src-ip": false, "dst-ip": true, unknown: false });
}

/** Checks whether a NAT rule is known to translate the source of a request from its logical network. */
export function translatesSource(type: NAT["type"]): boolean {
  return decide(type, { snat: true, dnat: false, dnat_and_snat: true, unknown: false });
}

/** Checks whether a NAT rule is known to translate the destination of a request to its external address. */
export function translatesDestination(type: NAT["type"]): boolean {
  return decide(type, { snat: false, dnat: true, dnat_and_snat: true, unknown: false });
}

/** Checks whether a NAT rule translates in both directions, as for a floating IP. */
export function translatesBothWays(type: NAT["type"]): boolean {
  return decide(type, { snat: false, dnat: false, dnat_and_snat: true, unknown: false });
}

/** Checks whether a NAT rule is known to translate only sources, so that it admits no request from outside. */
export function translatesOnlySource(type: NAT["type"]): boolean {
  return decide(type, { snat: true, dnat: false, dnat_and_snat: false, unknown: false });
}

/** The pipeline of a switch to which an ACL or a QoS rule belongs. */
export type RuleDirection = "from-lport" | "to-lport";

/** Returns the direction of an ACL or a QoS rule. */
export function getRuleDirection({ direction }: ACL | QoS): RuleDirection | "unknown" {
  return decide(direction, { "from-lport": "from-lport", "to-lport": "to-lport", unknown: "unknown" });
}

/** Returns whether an ACL makes its switch track connections (`stateful`), or lets its packets bypass that. */
export function getAclTracking({ action }: ACL) {
  return decide(action, {
    "allow-related": "stateful",
    "allow-stateless": "stateless",
    allow: "default",
    pass: "default",
    drop: "default",
    reject: "default",
    unknown: "unknown",
  });
}

/** Checks whether a QoS rule sets `pkt.mark`. */
export function setsQosMark({ action }: QoS): boolean {
  return [...action].some(([key, value]) => decide(key, { mark: value > 0, dscp: false, unknown: false }));
}

/** Returns the protocol of the ports of a load balancer, or null if a trace cannot send it. */
export function getTracedProtocol(protocol: LoadBalancer["protocol"]): "tcp" | "udp" | null {
  return decide(protocol ?? "tcp", { tcp: "tcp", udp: "udp", sctp: null, unknown: null });
}

/** Checks whether ovn-northd is known to ignore the routes that use a BFD session. */
export function isSessionDown({ status }: BFD): boolean {
  return decide(status ?? "down", { down: true, admin_down: true, init: false, up: false, unknown: false });
}

/**
 * The types of a switch port (ovn-nb(5)). The column is a free string, and most code only tests for one type. A trace is
 * unknown at a port of any other type.
 */
const PORT_TYPES = new Set([
  "",
  "router",
  "switch",
  "remote",
  "localnet",
  "localport",
  "l2gateway",
  "vtep",
  "external",
  "virtual",
]);

/** Checks whether a known OVN release has a type of switch port. */
export function isKnownPortType(type: string): boolean {
  return PORT_TYPES.has(type);
}
