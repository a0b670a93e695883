/** Determines which routers have a route to a network, and whether a return route exists. */

import type { TransitRoute } from "#core/analysis/topology/model";
import { isPortBound } from "#core/analysis/topology/port-gateways";
import type { AttachedPort, TopologyIndex } from "./topology-index.ts";

/** The result of checking whether a port's router can reach the selected network. */
export interface PeerReachability {
  readonly attached: AttachedPort;
  /**
   * Whether this port's router has a route to the network; `unknown` if the zone's databases are unavailable.
   * The value is `noGateway` if a route exists, but this port or all next hops have no active gateway.
   */
  readonly forwardRoute: "yes" | "no" | "noGateway" | "unknown";
  /** Index into `Topology.ruleChains`. */
  readonly evaluationIndex: number | null;
  /**
   * The number of routes available for return traffic, or null if unknown. A route is counted if it is
   * advertised by this port's router and has been learned by the routers of the selected network.
   */
  readonly returnRoutes: number | null;
}

export interface NetworkReachability {
  /** The ports that are next hops for the network. */
  readonly sources: readonly AttachedPort[];
  /** The ports that share a transit switch with a port in `sources`. */
  readonly peers: readonly PeerReachability[];
}

export function computeReachability(
  index: TopologyIndex,
  routes: readonly TransitRoute[],
): NetworkReachability {
  const current = routes.filter(({ change }) => change !== "removed");
  const names = new Set(current.flatMap(({ port }) => port ?? []));
  const sources = [...index.ports.values()].filter(({ port }) => names.has(port.name));
  const outcomes = new Map(
    current.flatMap(({ outcomes }) =>
      outcomes.flatMap((outcome) => outcome.ports.map((port) => [port, outcome] as const)),
    ),
  );
  const returnRouteCounts = countLearnedRoutesByRouter(index, sources);
  const peers = index.getPeerPorts(sources).map((attached): PeerReachability => {
    const { zone, router, name } = attached.port;
    const outcome = outcomes.get(name);
    const isRead = index.zones.get(zone)?.loaded === true;
    const hasGateways =
      isPortBound(attached.port) &&
      sources.some(({ port, transit }) => transit === attached.transit && isPortBound(port));
    const learned = hasGateways ? "yes" : "noGateway";
    return {
      attached,
      forwardRoute:
        outcome === undefined ? (isRead ? "no" : "unknown") : outcome.state === "learned" ? learned : "no",
      evaluationIndex: outcome?.ruleChain ?? null,
      returnRoutes:
        returnRouteCounts?.get(JSON.stringify([zone, router])) ?? (returnRouteCounts === null ? null : 0),
    };
  });
  return { sources, peers };
}

/**
 * Counts the routes learned at the given ports, grouped by the router that advertised them. Returns null if
 * the zone databases are unavailable for all of the ports.
 */
function countLearnedRoutesByRouter(
  index: TopologyIndex,
  ports: readonly AttachedPort[],
): Map<string, number> | null {
  if (!ports.some(({ port }) => index.zones.get(port.zone)?.loaded)) return null;
  const counts = new Map<string, number>();
  for (const { route, outcome } of index.getIncomingRoutes(ports)) {
    if (outcome.state !== "learned" || route.change === "removed") continue;
    const key = JSON.stringify([route.zone, route.router]);
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return counts;
}

/**
 * The states of a link between a router and a transit switch. `unbound` means that the port has no gateway.
 * `reachable`, `noRoute` and `unknown` show whether the router has a route to the selected network. `added`
 * and `removed` show differences from an earlier snapshot.
 */
export const LINK_STATES = [
  "default",
  "unbound",
  "reachable",
  "noRoute",
  "unknown",
  "added",
  "removed",
] as const;

export interface LinkStatus {
  readonly state: (typeof LINK_STATES)[number];
  /**
   * Whether a route carries traffic over this link toward the router. Similarly, `toTransit` indicates
   * traffic toward the transit switch.
   */
  readonly toRouter: boolean;
  readonly toTransit: boolean;
}

/**
 * Creates a function that returns the status of the link between a router and a transit switch. The status
 * covers traffic in both directions between other routers and the selected network.
 */
export function createLinkStatusLookup({
  sources,
  peers,
}: NetworkReachability): (attached: AttachedPort) => LinkStatus {
  const open = peers.filter(({ forwardRoute }) => forwardRoute === "yes");
  const byPort = new Map(peers.map((peer) => [peer.attached.port, peer]));
  return (attached) => {
    if (!isPortBound(attached.port)) return { state: "unbound", toRouter: false, toTransit: false };
    const peer = byPort.get(attached.port);
    if (peer === undefined) {
      const own = open.filter(({ attached: { transit } }) => transit === attached.transit);
      const isOpen = own.length > 0 && sources.includes(attached);
      return {
        state: isOpen ? "reachable" : "default",
        toRouter: isOpen,
        toTransit: own.some(({ returnRoutes }) => (returnRoutes ?? 0) > 0),
      };
    }
    const { forwardRoute, returnRoutes } = peer;
    if (forwardRoute === "noGateway") return { state: "default", toTransit: false, toRouter: false };
    // If the router has no route to the network, the diagram shows no arrows on its link. Any return route
    // appears only in the table.
    if (forwardRoute !== "yes")
      return { state: forwardRoute === "no" ? "noRoute" : "unknown", toTransit: false, toRouter: false };
    return { state: "reachable", toTransit: true, toRouter: (returnRoutes ?? 0) > 0 };
  };
}
