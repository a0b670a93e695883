/**
 * The tables in which a trace has looked up its packet. Any packet that has the same result in all of them has the same
 * trace, so a stage that depends on an address, a protocol or a port must record a lookup.
 *
 * If a stage can treat a reply differently from a request, the request must record a lookup at that stage
 * too.
 */

import type { MatchRule, MatchRuleOutcome } from "#analysis/routing/match-rules";
import { evaluateMatchRules } from "#analysis/routing/match-rules";
import type { LogicalPorts, TracePacket } from "#analysis/routing/packet";
import { buildMatchContext } from "#analysis/routing/packet";
import { requireValidMatches } from "#analysis/routing/uninstalled-rules";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch } from "#core/schema/nb";
import type { Chassis } from "#core/schema/sb";
import type { LoadedZone } from "#deployment/state/deployment-state";
import type { ChassisDependency } from "./dependency-kinds.ts";
import type { TraceObstacle } from "./steps.ts";

export type LookupTable =
  | { readonly kind: "routes"; readonly router: LogicalRouter; readonly routeTable: string }
  /** The routes that the zones advertise, and their filters. They decide why a route is missing. */
  | { readonly kind: "advertisements" }
  /** A route or policy names the destination as its next hop, which must forward the packets for any other address. */
  | { readonly kind: "nexthop" }
  /** The result names a row of the network that has the client or the server, so it holds only for that network. */
  | { readonly kind: "network"; readonly field: "client" | "server"; readonly prefix: string }
  | { readonly kind: "nat"; readonly router: LogicalRouter; readonly port: LogicalRouterPort }
  | { readonly kind: "load-balancers"; readonly owner: LogicalRouter | LogicalSwitch }
  /** The ports of a switch that can send or receive the packet. */
  | {
      readonly kind: "hosts";
      readonly ls: LogicalSwitch;
      readonly gateway: LogicalRouterPort;
      readonly side: "source" | "destination";
    }
  /** ACLs, policies or the conditions of a NAT rule. The list must be the same object in each lookup. */
  | { readonly kind: "rules"; readonly rules: readonly MatchRule[]; readonly ports: LogicalPorts }
  /** Connection tracking and routers treat ICMP, TCP and UDP differently. A new connection affects only the reply. */
  | { readonly kind: "protocol"; readonly isOnlyForReply?: true }
  /** The trace depends on a chassis, regardless of the packet's fields. */
  | ({ readonly kind: "chassis" } & ChassisDependency)
  /** The packet leaves the zone for a transit port. Both zones depend on this lookup. */
  | { readonly kind: "crossing"; readonly port: string; readonly chassis: Chassis | null };

export interface Lookup {
  readonly table: LookupTable;
  readonly zone: LoadedZone;
  /** The packet at the time of the lookup. */
  readonly packet: TracePacket;
}

/** The part of a trace's state that a lookup needs. */
export interface LookupContext extends Omit<Lookup, "table"> {
  /** The lookups of all branches of the request and its reply. */
  readonly lookups: Lookup[];
  readonly obstacles: readonly TraceObstacle[];
}

/**
 * Checks whether a trace stands for a set of packets (see `TracePacket.header`) and an obstacle certainly
 * stops all of them. The rest of the path then does not matter, whereas the trace of a single packet
 * continues to find further faults.
 */
export function isIsolated({ packet, obstacles }: LookupContext): boolean {
  return packet.header !== undefined && obstacles.some(({ certain }) => certain);
}

/** Checks whether a lookup only records where a packet is, and so has the same result for all packets. */
export function isPacketIndependent({ table }: Lookup): boolean {
  return table.kind === "crossing" || table.kind === "chassis";
}

export function recordLookup(trace: LookupContext, table: LookupTable): void {
  const { lookups, zone, packet } = trace;
  // Record nothing after a set of packets is stopped. A later `crossing` lookup would attribute the drop to
  // the other zone.
  if (!isIsolated(trace)) lookups.push({ table, zone, packet });
}

/** Removes the lookups from position `start` on that matter only for the reply to a delivered request. */
export function forgetReplyLookups(lookups: Lookup[], start: number): void {
  for (const lookup of lookups.splice(start))
    if (lookup.table.kind !== "protocol" || !lookup.table.isOnlyForReply) lookups.push(lookup);
}

/** The outcome of a stage in which no rule can match. */
export const NO_MATCH: MatchRuleOutcome<never> = { matched: null, uncertain: [], blocker: null };

/** Evaluates a list of rules for the packet of a trace, and records the lookup. */
export function lookupRules<R extends MatchRule>(
  trace: LookupContext,
  all: readonly R[],
  ports: LogicalPorts,
): MatchRuleOutcome<R> {
  if (all.length === 0) return NO_MATCH;
  const rules = trace.packet.header === undefined ? all : requireValidMatches(trace.zone.view, all);
  recordLookup(trace, { kind: "rules", rules, ports });
  return evaluateMatchRules(rules, buildMatchContext(trace.zone.view, trace.packet, ports));
}
