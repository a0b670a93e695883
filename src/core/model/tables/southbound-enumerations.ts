/** Interprets the enumerated columns of SB and IC-SB. */

import type * as icSb from "../../schema/ic-sb.ts";
import type * as sb from "../../schema/sb.ts";
import { copyValue, decide } from "../../util/enumeration.ts";

type RouteOrigin = icSb.Route["origin"];
type Monitor = sb.ServiceMonitor | icSb.ServiceMonitor;

/** Groups the origins of IC-SB routes. A dynamic route stands for a network of another router. */
function classifyOrigin(origin: RouteOrigin | null | undefined) {
  return decide(origin ?? "unknown", {
    connected: "connected",
    static: "static",
    loadbalancer: "loadbalancer",
    "connected-dynamic": "dynamic",
    unknown: "unknown",
  });
}

/** Checks whether an IC-SB route is known to stand for a network of the advertising router itself. */
export function isConnectedOrigin(origin: RouteOrigin | null | undefined): boolean {
  return classifyOrigin(origin) === "connected";
}

/** Checks whether an IC-SB route is known to stand for a static route. */
export function isStaticOrigin(origin: RouteOrigin | null): boolean {
  return classifyOrigin(origin) === "static";
}

/** Checks whether an IC-SB route is known to stand for a VIP. */
export function isLoadBalancerOrigin(origin: RouteOrigin): boolean {
  return classifyOrigin(origin) === "loadbalancer";
}

/** Checks whether a known OVN release has a route origin, such as the one in the options of a learned route. */
export function isKnownOrigin(origin: string): boolean {
  return classifyOrigin(toRouteOrigin(origin)) !== "unknown";
}

/** Returns an origin with the type of the IC-SB column, for a route that is not read from IC-SB. */
export function toRouteOrigin(origin: string): RouteOrigin {
  // The cast is safe because every reader of the column handles unknown values.
  return origin as RouteOrigin;
}

/** Checks whether an IC-SB port is known to belong to a transit router. Older schemas have no type. */
export function isRouterPortType(type: icSb.PortBinding["type"] | undefined): boolean {
  return decide(type ?? "transit-switch-port", {
    "transit-router-port": true,
    "transit-switch-port": false,
    unknown: false,
  });
}

/** Checks whether an IC-SB datapath is known to be a transit router. Older schemas have no type. */
export function isRouterDatapathType(type: icSb.DatapathBinding["type"]): boolean {
  return decide(type ?? "transit-switch", {
    "transit-router": true,
    "transit-switch": false,
    unknown: false,
  });
}

/** Checks whether an IC-SB datapath is known to be a transit switch. */
export function isSwitchDatapathType(type: icSb.DatapathBinding["type"]): boolean {
  return decide(type ?? "transit-switch", {
    "transit-router": false,
    "transit-switch": true,
    unknown: false,
  });
}

/** Checks whether a tunnel endpoint is known to use VXLAN. */
export function usesVxlan({ type }: sb.Encap | icSb.Encap): boolean {
  return decide(type, { vxlan: true, geneve: false, unknown: false });
}

/** Checks whether ovn-northd is known to use the backend of a monitor. It treats an empty status as online. */
export function isMonitorOnline({ status }: Monitor): boolean {
  return decide(status ?? "online", { online: true, offline: false, error: false, unknown: false });
}

/** Checks whether a monitor reports that its backend does not respond. */
export function isMonitorOffline({ status }: Monitor): boolean {
  return decide(status ?? "online", { online: false, offline: true, error: false, unknown: false });
}

/** Returns the protocol with which a monitor probes its backend. */
export function getProbeProtocol({ protocol }: Monitor) {
  return decide(protocol ?? "tcp", { tcp: "tcp", udp: "udp", icmp: "icmp", unknown: "unknown" });
}

/** Returns the protocol for the copy of a monitor in the other database. IC-SB has no value for ICMP. */
export function copyProbeProtocol({ protocol }: Pick<Monitor, "protocol">): "tcp" | "udp" | null {
  const copy = copyValue(protocol);
  return copy === "icmp" ? null : copy;
}
