/** Composes the paths that work from cached legs and crossings, which `legs.ts` describes. */

import type { Address } from "#core/net/prefix";
import { formatAddress } from "#core/net/prefix";
import type { LogicalRouterPort, LogicalSwitchPort } from "#core/schema/nb";
import { getOrCreate } from "#core/util/maps";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { TracePacket } from "../routing/packet.ts";
import { listZoneConnections } from "../trace/connections.ts";
import type { ChassisLocation } from "../trace/dependency-kinds.ts";
import type { TraceEndpoint } from "../trace/index.ts";
import type { Lookup } from "../trace/lookups.ts";
import { isPacketIndependent } from "../trace/lookups.ts";
import { MAX_ROUTER_HOPS } from "../trace/router-pipeline.ts";
import { traverseSwitch } from "../trace/switch-pipeline.ts";
import { walkConnection } from "../trace/trace.ts";
import type { NextStage, TraceState } from "../trace/trace-state.ts";
import { updateTrace } from "../trace/trace-state.ts";
import type { walkPaths } from "../trace/walk.ts";
import { listSenderChassis, MAX_PATHS, startWalk } from "../trace/walk.ts";
import type { KeyedCrossing } from "./crossings.ts";
import { listCrossings } from "./crossings.ts";
import type { DomainState } from "./domains.ts";
import type { Leg, LegExit } from "./legs.ts";
import { forwardsUnchanged, getLegKey, isOnlyRouted, repeatLookup, walkLeg } from "./legs.ts";
import type { PathCrossing } from "./paths.ts";

/** A leg, and the legs of the packets that have the same start and other results in its lookups. */
interface LegNode {
  readonly leg: Leg;
  readonly key: string;
  readonly alternatives: Map<string, LegNode>;
}

/** The state in which a packet leaves a transit switch. */
interface Arrival extends Pick<TraceState, "zone" | "chassis" | "binding" | "connections" | "lookups"> {
  readonly port: LogicalRouterPort;
  /** undefined if the router is in the sender's zone. */
  readonly crossing: KeyedCrossing | undefined;
}

/** A crossing is null if it is not usable, and `filtered` if ACLs or connection tracking apply to it. */
type CachedCrossing = Arrival | "filtered" | null;

/** The legs that start at one switch or router port. */
interface LegsOfOrigin {
  readonly nodes: Map<string, LegNode>;
  /** Set once a request has shown that the replies need legs of their own. */
  hasRules: boolean;
}

/** The place at which a leg starts. */
interface LegStart {
  /** The UUID of a switch, a router or a router port. */
  readonly origin: string;
  /** Distinguishes the stages that `getStages` returns for one origin. */
  readonly key: string;
  readonly getStages: (trace: TraceState) => NextStage[];
}

interface CachedLegs {
  readonly legs: Map<string, LegsOfOrigin>;
  readonly crossings: Map<LogicalSwitchPort, Map<string, CachedCrossing>>;
}

/** One request and its replies, while they are composed. */
interface Composition extends CachedLegs {
  readonly deployment: DeploymentState;
  readonly domain: DomainState;
  readonly used: Map<string, PathCrossing>;
}

/** The legs of one routing domain, in each state of a deployment. */
export class LegCache {
  readonly #states = new Map<DeploymentState, CachedLegs>();

  /**
   * Returns the crossings of a request between networks in different zones and of its replies, if all branches are
   * certain to deliver their packet unchanged. Otherwise, returns null and records no lookups.
   */
  composeConnection(
    deployment: DeploymentState,
    domain: DomainState,
    from: TraceEndpoint,
    to: TraceEndpoint,
    packet: TracePacket,
    lookups: Lookup[],
  ): Map<string, PathCrossing> | null {
    const [client, server] = [from.target, to.target];
    if (!client?.network || !server?.network || client.zone === server.zone) return null;
    const { legs, crossings } = getOrCreate(this.#states, deployment, () => ({
      legs: new Map(),
      crossings: new Map(),
    }));
    const composition: Composition = { legs, crossings, deployment, domain, used: new Map() };
    const count = lookups.length;
    let works = true;
    const walk: typeof walkPaths = (_, trace, origin) => {
      if (!works || "ports" in origin) return [];
      const start: LegStart = {
        origin: origin.uuid,
        key: `${trace.requestPort?.name} ${formatAddress(trace.packet.source)}`,
        getStages: (own) => startWalk(deployment, own, origin),
      };
      const ended: TraceState[] = [];
      // A reply starts on one chassis, so it can share the leg of a request only if each chassis has its own.
      works = listSenderChassis(trace, origin.uuid).every((chassis) =>
        followLeg(composition, updateTrace(trace, { chassis }), start, ended),
      );
      return works ? ended : [];
    };
    if (walkConnection(deployment, from, to, packet, lookups, walk).walkReplies().length > 0 && works)
      return composition.used;
    lookups.length = count;
    return null;
  }
}

/**
 * Follows a trace through a leg and all later ones. Returns false if any of them is not usable.
 * @param trace has only its first step, and the UUIDs of its routers in `visited`
 * @param ended receives the final state of each branch
 */
function followLeg(
  composition: Composition,
  trace: TraceState,
  start: LegStart,
  ended: TraceState[],
): boolean {
  const { packet, visited } = trace;
  const leg = selectLeg(composition, trace, start);
  if (leg.branches === null) return false;
  for (const lookup of leg.lookups) trace.lookups.push(repeatLookup(leg, lookup, packet));
  return leg.branches.every(
    ({ chassis, binding, connections, deliveredTo, requestPort, steps, routers, exit }) => {
      const mayLoop = routers.some((uuid) => visited.includes(uuid));
      if (mayLoop || visited.length + routers.length > MAX_ROUTER_HOPS || ended.length === MAX_PATHS)
        return false;
      const created = connections.map((one) => ({ ...one, original: packet, translated: packet }));
      const left = updateTrace(trace, {
        chassis,
        binding,
        deliveredTo,
        requestPort,
        connections: trace.connections.concat(created),
        steps: trace.steps.length === 0 ? steps : trace.steps,
        visited: visited.concat(routers),
      });
      if (exit !== null) return followCrossing(composition, left, exit, ended);
      ended.push(left);
      return true;
    },
  );
}

/** Returns the leg of a packet. A reply without connection state takes the leg of a request if only routes decide it. */
function selectLeg(composition: Composition, trace: TraceState, start: LegStart): Leg {
  const legs = getOrCreate(composition.legs, start.origin, () => ({ nodes: new Map(), hasRules: false }));
  if (trace.packet.isReply && !legs.hasRules && listZoneConnections(trace).length === 0) {
    const leg = findLeg(composition, legs, toRequest(trace), start);
    if (isOnlyRouted(leg)) return leg;
    legs.hasRules = true;
  }
  return findLeg(composition, legs, trace, start);
}

/** Returns the state of a new connection's request that has the same addresses and location as a packet. */
function toRequest(trace: TraceState): TraceState {
  const { source, destination, service } = trace.packet;
  const packet = { source, destination, service, isReply: false };
  return updateTrace(trace, { packet, connections: [], canCreateConnection: true });
}

function findLeg(
  { deployment, domain }: Composition,
  legs: LegsOfOrigin,
  trace: TraceState,
  start: LegStart,
): Leg {
  const { source, service, isReply } = trace.packet;
  // Connection state never leaves a zone.
  const connections = listZoneConnections(trace);
  let key = `${trace.zone.name} ${start.key} ${getLocationKey(trace)} ${isReply} ${trace.canCreateConnection}`;
  key += ` ${source.family} ${service?.protocol} ${service?.port}`;
  for (const { table, location, original } of connections)
    key += ` ${table} ${getLocationKey(location)} ${original.isReply}`;
  let { nodes } = legs;
  for (let node = nodes.get(key); node !== undefined; node = nodes.get(key)) {
    key = getLegKey(node.leg, trace, domain);
    if (key === node.key) return node.leg;
    nodes = node.alternatives;
  }
  const own = updateTrace(trace, { steps: [], visited: [], lookups: [], connections });
  const leg = walkLeg(deployment, own, start.getStages(own));
  nodes.set(key, { leg, key: getLegKey(leg, trace, domain), alternatives: new Map() });
  return leg;
}

function getLocationKey({ chassis, binding }: ChassisLocation): string {
  return `${chassis?.name} ${binding?.logical_port}`;
}

function followCrossing(
  composition: Composition,
  trace: TraceState,
  exit: LegExit,
  ended: TraceState[],
): boolean {
  const nexthop = exit.findNexthop(trace.packet);
  const arrival = nexthop === undefined ? null : findCrossing(composition, trace, exit, nexthop);
  if (arrival === null) return false;
  const { zone, chassis, binding, port, crossing } = arrival;
  for (const lookup of arrival.lookups)
    trace.lookups.push(
      isPacketIndependent(lookup) ? { table: lookup.table, zone: lookup.zone, packet: trace.packet } : lookup,
    );
  if (crossing !== undefined) composition.used.set(...crossing);
  const connections = trace.connections.concat(arrival.connections);
  const arrived = updateTrace(trace, { zone, chassis, binding, connections });
  const start: LegStart = {
    origin: port._uuid,
    key: "",
    getStages: (own) => [{ to: "router", trace: own, port }],
  };
  return followLeg(composition, arrived, start, ended);
}

/** If a request crosses a switch without any lookup of its fields, all requests and replies cross it alike. */
function findCrossing(
  { crossings, deployment }: Composition,
  trace: TraceState,
  exit: LegExit,
  nexthop: Address,
): Arrival | null {
  const known = getOrCreate(crossings, exit.port, () => new Map<string, CachedCrossing>());
  const key = `${formatAddress(nexthop)} ${getLocationKey(trace)}`;
  let cached = known.get(key);
  if (cached === undefined) {
    const { arrival, lookups } = walkCrossing(deployment, toRequest(trace), exit, nexthop);
    cached = lookups.every(isPacketIndependent) ? arrival : "filtered";
    known.set(key, cached);
  }
  return cached === "filtered" ? walkCrossing(deployment, trace, exit, nexthop).arrival : cached;
}

function walkCrossing(
  deployment: DeploymentState,
  before: TraceState,
  { ls, port }: LegExit,
  nexthop: Address,
): { readonly arrival: Arrival | null; readonly lookups: readonly Lookup[] } {
  const lookups: Lookup[] = [];
  const trace = updateTrace(before, { steps: [], lookups });
  const [stage, other] = traverseSwitch(deployment, { to: "switch", trace, ls, port, nexthop });
  if (stage?.to !== "router" || other !== undefined || !forwardsUnchanged(deployment, stage.trace))
    return { arrival: null, lookups };
  const { zone, chassis, binding, steps } = stage.trace;
  const connections = stage.trace.connections.slice(before.connections.length);
  const [crossing] = listCrossings(steps);
  return { arrival: { zone, chassis, binding, connections, lookups, port: stage.port, crossing }, lookups };
}
