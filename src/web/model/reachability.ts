/** The way of packets to a network, and of the answers: who has a route there, and a route back. */
import type { TransitRoute } from "#core/topology/model";
import type { AttachedPort, TopologyIndex } from "./topology-index.ts";

/** How one port that could lead to the network fares. */
export interface PeerReachability {
  readonly attached: AttachedPort;
  /** `unknown`: its zone's databases were not read. */
  readonly forwardRoute: "yes" | "no" | "unknown";
  /** Index into `Topology.ruleChains`. */
  readonly evaluationIndex: number | null;
  /** Routes that the network's router has learned from the one behind this port; null: it can't be told. */
  readonly returnRoutes: number | null;
}

export interface NetworkReachability {
  /** The ports behind which the network is. */
  readonly sources: readonly AttachedPort[];
  /** All others on the same transit switches. */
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
    return {
      attached,
      forwardRoute:
        outcome === undefined ? (isRead ? "no" : "unknown") : outcome.state === "learned" ? "yes" : "no",
      evaluationIndex: outcome?.ruleChain ?? null,
      returnRoutes:
        returnRouteCounts?.get(JSON.stringify([zone, router])) ?? (returnRouteCounts === null ? null : 0),
    };
  });
  return { sources, peers };
}

/** How many routes of each other router some ports have learned; null if that was not read. */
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
 * How packets fare between a router and a transit switch. `unbound`: the port is bound to no gateway; `reachable`,
 * `noRoute` and `unknown`: as far as one route is concerned; the last two: since an earlier look.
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
  /** Ways on which there is a route. */
  readonly toRouter: boolean;
  readonly toTransit: boolean;
}

/** Packets go from the other routers to the sources, and answers the other way. */
export function createLinkStatusLookup({
  sources,
  peers,
}: NetworkReachability): (attached: AttachedPort) => LinkStatus {
  const open = peers.filter(({ forwardRoute }) => forwardRoute === "yes");
  const byPort = new Map(peers.map((peer) => [peer.attached.port, peer]));
  return (attached) => {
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
    // A line that is no way there has no arrow for the way back, which the table has.
    if (forwardRoute !== "yes")
      return { state: forwardRoute === "no" ? "noRoute" : "unknown", toTransit: false, toRouter: false };
    return { state: "reachable", toTransit: true, toRouter: (returnRoutes ?? 0) > 0 };
  };
}
