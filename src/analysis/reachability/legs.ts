/**
 * Walks the parts of a path that many pairs share. A path is cut at each transit switch:
 *
 * - A leg in a zone leads from a network or a transit port to a transit port or a network. It holds for every packet
 *   whose lookups have the same results, regardless of the next hop that a route selects on the transit switch.
 * - A crossing leads from a transit port to the router that has a next hop.
 *
 * The stages of the pipeline do all forwarding. A leg is usable only if all its branches are certain to forward the
 * packet unchanged, so it needs no steps or obstacles. If a request passes it without any rule, so does a reply.
 */

import type { ZoneView } from "#core/model/index";
import { findPeerRouterPort } from "#core/model/switch-ports";
import { isOnTransitSwitch } from "#core/model/transit-ports";
import type { Address } from "#core/net/prefix";
import { formatAddress, isSameAddress, parseNexthop } from "#core/net/prefix";
import { ROUTE_TABLE_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { evaluateMatchRules } from "../routing/match-rules.ts";
import type { TracePacket } from "../routing/packet.ts";
import { buildMatchContext, reversePacket } from "../routing/packet.ts";
import type { ForwardingChoice } from "../routing/route-lookup.ts";
import { lookupRoutes } from "../routing/route-lookup.ts";
import { listMarkingPolicies } from "../routing/router-decision.ts";
import { usesFailedComponent } from "../trace/failed-components.ts";
import type { Lookup } from "../trace/lookups.ts";
import { isPacketIndependent } from "../trace/lookups.ts";
import type { RouterStep } from "../trace/missed-routes.ts";
import { isEdge, isOnTransitSwitchCached } from "../trace/network-endpoints.ts";
import { isRouterAddress } from "../trace/router-pipeline.ts";
import type { TraceStep } from "../trace/steps.ts";
import type { NextStage, TraceState } from "../trace/trace-state.ts";
import { listTranslationSteps } from "../trace/trace-state.ts";
import { hasUnsupportedSettings } from "../trace/unsupported-settings.ts";
import { followStages } from "../trace/walk.ts";
import type { DomainState } from "./domains.ts";
import { listPartitions } from "./lookup-tables.ts";
import { encodeRequest } from "./packets/encoding.ts";

type SwitchStage = Extract<NextStage, { to: "switch" }>;

/** The changes that one branch of a leg makes to the state of a trace. */
interface LegBranch
  extends Pick<TraceState, "chassis" | "binding" | "connections" | "deliveredTo" | "requestPort"> {
  /** The first step, which has the chassis of the sender if the leg starts at a network. */
  readonly steps: readonly TraceStep[];
  /** The UUIDs of the routers that the branch passes. */
  readonly routers: readonly string[];
  /** null if the branch delivers the packet. */
  readonly exit: LegExit | null;
}

/** The port through which a branch enters a transit switch. */
export interface LegExit extends Pick<SwitchStage, "ls" | "port"> {
  /** Returns the next hop of any packet for which the leg holds. */
  readonly findNexthop: (packet: TracePacket) => Address | undefined;
}

/** A leg in one zone. */
export interface Leg {
  /** null if the leg is not usable. */
  readonly branches: readonly LegBranch[] | null;
  readonly lookups: readonly Lookup[];
  /** Whether the leg was walked with a reply. */
  readonly isReply: boolean;
  /** The next hops that policies have selected. */
  readonly reroutes: readonly string[];
}

/**
 * Walks a leg.
 * @param start a state without steps and lookups, from which `first` was derived
 */
export function walkLeg(deployment: DeploymentState, start: TraceState, first: readonly NextStage[]): Leg {
  const last = followStages(deployment, first, (stage) => isExit(stage) || stage.trace.obstacles.length > 0);
  const branches = last.flatMap((stage) => toBranch(deployment, start, stage) ?? []);
  const exits = branches.filter(({ exit }) => exit !== null).length;
  const isUsable = last.length > 0 && branches.length === last.length && [0, last.length].includes(exits);
  const reroutes = last.flatMap(({ trace }) =>
    trace.steps.flatMap((step) => (step.kind === "router" && step.route === null ? step.nexthop : [])),
  );
  return {
    branches: isUsable ? branches : null,
    lookups: start.lookups,
    isReply: start.packet.isReply,
    reroutes,
  };
}

/** Checks whether only routes decide a leg. Only ACLs, policies, NAT and load balancers can distinguish a reply. */
export function isOnlyRouted({ branches, lookups }: Leg): boolean {
  return branches !== null && lookups.every((one) => one.table.kind === "routes" || isPacketIndependent(one));
}

function isExit(stage: NextStage): stage is SwitchStage {
  const { view } = stage.trace.zone;
  return stage.to === "switch" && isOnTransitSwitch(view, findPeerRouterPort(view, stage.port));
}

/** Checks whether a branch is certain to forward its packet, and has not changed it. */
export function forwardsUnchanged(deployment: DeploymentState, trace: TraceState): boolean {
  return (
    trace.obstacles.length === 0 &&
    trace.connections.every(({ row }) => row === null) &&
    listTranslationSteps(trace).length === 0 &&
    !usesFailedComponent(deployment, trace.steps)
  );
}

function toBranch(deployment: DeploymentState, start: TraceState, stage: NextStage): LegBranch | null {
  const { trace } = stage;
  const { steps, zone, target, chassis, binding, deliveredTo, requestPort } = trace;
  if (!forwardsUnchanged(deployment, trace) || steps.some(({ kind }) => kind === "transit")) return null;
  const hops = steps.filter((step) => step.kind === "router");
  const routers = hops.flatMap(({ row }) => zone.view.nb.Logical_Router.get(row.uuid) ?? []);
  const [hop, router] = [hops.at(-1), routers.at(-1)];
  // The effect of a mark depends on the next hop, and on packets other than the traced one.
  const mayBeMarked = routers.some((one) => listMarkingPolicies(zone.view, one).length > 0);
  if (hop === undefined || router === undefined || mayBeMarked) return null;
  const isUsable = isExit(stage)
    ? !hops.some((one) => mayReachTarget(trace, one))
    : deliveredTo?.table === "Logical_Switch" && zone.name === target?.zone && router === target.router;
  if (!isUsable) return null;
  return {
    chassis,
    binding,
    deliveredTo,
    requestPort,
    connections: trace.connections.slice(start.connections.length),
    steps: steps.slice(0, 1),
    routers: routers.map(({ _uuid }) => _uuid),
    exit: isExit(stage) ? toExit(stage, router, hop) : null,
  };
}

/** Checks whether a hop would end the trace, or resolve another neighbor, for some other destination. */
function mayReachTarget({ zone: { view }, packet }: TraceState, { port, nexthop }: RouterStep): boolean {
  const row = view.nbIndexes.routerPortByName.get(port);
  return (
    row === undefined ||
    nexthop === formatAddress(packet.destination) ||
    isEdge(view, row, parseNexthop(nexthop))
  );
}

function toExit({ trace, ls, port, nexthop }: SwitchStage, router: LogicalRouter, hop: RouterStep): LegExit {
  const { view } = trace.zone;
  const table = ROUTE_TABLE_OPTION.get(view.nbIndexes.routerPortByName.get(hop.from)) ?? "";
  const lookup = (packet: TracePacket) => lookupRoutes(view, router, packet, table);
  // A policy has selected the next hop if the hop has no route.
  const index = lookup(trace.packet).findIndex(({ route }) => route?.row.uuid === hop.route?.row.uuid);
  return { ls, port, findNexthop: (packet) => (index < 0 ? nexthop : lookup(packet)[index]?.nexthop) };
}

/** Returns a lookup of a leg as it would be recorded for another packet. */
export function repeatLookup(leg: Leg, lookup: Lookup, packet: TracePacket): Lookup {
  const { table, zone, packet: recorded } = lookup;
  // No rule can test the addresses of an ARP packet.
  if (recorded.isArp === true) return lookup;
  return { table, zone, packet: recorded.isReply === leg.isReply ? packet : reversePacket(packet) };
}

/** Returns a key that is equal for two traces with the same start if a leg holds for both or for neither. */
export function getLegKey(leg: Leg, { packet, target }: TraceState, domain: DomainState): string {
  const delivers = leg.branches?.[0]?.exit === null;
  let key = "";
  if (delivers) {
    const chassis = target?.hostChassis?.map((one) => one?._uuid).join() ?? "any";
    key += `${target?.zone} ${target?.router._uuid} ${formatAddress(packet.destination)} ${chassis}`;
  }
  if (leg.reroutes.length > 0) key += leg.reroutes.includes(formatAddress(packet.destination));
  for (const lookup of leg.lookups)
    if (lookup.packet.isArp !== true && !isPacketIndependent(lookup))
      key += getLookupKey(repeatLookup(leg, lookup, packet), domain, delivers);
  return key;
}

/** @param delivers whether the leg ends at a network, which a route must name if it is behind a next hop */
function getLookupKey(lookup: Lookup, domain: DomainState, delivers: boolean): string {
  const { table, zone, packet } = lookup;
  const { view } = zone;
  switch (table.kind) {
    case "routes": {
      const { router, routeTable } = table;
      // A router checks for its own addresses before it looks up a route.
      let text = `|${isRouterAddress(view, router, packet.source)} ${isRouterAddress(view, router, packet.destination)}`;
      for (const choice of lookupRoutes(view, router, packet, routeTable))
        text += `,${getChoiceKey(view, choice, packet)} ${delivers && choice.route?.network}`;
      return text;
    }
    case "rules": {
      const { matched, blocker } = evaluateMatchRules(
        table.rules,
        buildMatchContext(view, packet, table.ports),
      );
      return `|${matched?.effect} ${blocker === null}`;
    }
    default: {
      const values = encodeRequest(packet);
      const partitions = listPartitions(lookup, domain);
      return `|${partitions.map(([field, partition]) => partition.find(values[field]).label).join()}`;
    }
  }
}

function getChoiceKey(
  view: ZoneView,
  { port, nexthop, route }: ForwardingChoice,
  packet: TracePacket,
): string {
  const row = view.nb.Logical_Router_Static_Route.get(route?.row.uuid);
  const hasSettings = hasUnsupportedSettings(view, "Logical_Router_Static_Route", row);
  const isForwarded =
    port !== null && isOnTransitSwitchCached(view, port) && !isSameAddress(nexthop, packet.destination);
  return `${port?.name} ${hasSettings} ${isForwarded ? "" : formatAddress(nexthop)}`;
}
