/** A topology, found by what the views ask for. */

import { clearHostBits, formatPrefix, parsePrefix } from "#core/net/prefix";
import type {
  DoctorProblem,
  Topology,
  TopologyChangeKind,
  TopologyElement,
  TopologyPort,
  TopologyZone,
  TransitDatapath,
  TransitRoute,
} from "#core/topology/model";
import type { ViewLocation } from "./location.ts";

/** A port, with what it is on. */
export interface AttachedPort {
  readonly port: TopologyPort;
  readonly transit: TransitDatapath;
}

export interface ZoneRouter {
  readonly zone: string;
  readonly name: string;
  readonly ports: readonly AttachedPort[];
}

/** A route as one router that could learn it sees it. */
export interface IncomingRoute {
  readonly route: TransitRoute;
  readonly outcome: TransitRoute["outcomes"][number];
  readonly port: string;
}

export class TopologyIndex {
  readonly topology: Topology;
  readonly zones: ReadonlyMap<string, TopologyZone>;
  /** By name. */
  readonly ports: ReadonlyMap<string, AttachedPort>;
  readonly #byZone: ReadonlyMap<string, readonly AttachedPort[]>;
  readonly #routesByPort: ReadonlyMap<string, readonly TransitRoute[]>;
  #routesByNetwork: ReadonlyMap<string, readonly TransitRoute[]> | null = null;

  constructor(topology: Topology) {
    const { zones, transits, routes } = topology;
    const attached = transits.flatMap((transit) =>
      transit.ports.map((port): AttachedPort => ({ port, transit })),
    );
    this.topology = topology;
    this.zones = new Map(zones.map((zone) => [zone.name, zone]));
    this.ports = new Map(attached.map((one) => [one.port.name, one]));
    this.#byZone = groupBy(attached, ({ port }) => port.zone);
    this.#routesByPort = groupBy(routes, ({ port }) => port ?? "");
  }

  /** Made when it is asked for: there may be many, and the first view needs none. */
  get #byNetwork(): ReadonlyMap<string, readonly TransitRoute[]> {
    this.#routesByNetwork ??= groupBy(this.topology.routes, ({ prefix }) => normalizePrefix(prefix));
    return this.#routesByNetwork;
  }

  get networks(): Iterable<string> {
    return this.#byNetwork.keys();
  }

  findTransit(kind: TransitDatapath["kind"], name: string): TransitDatapath | undefined {
    return this.topology.transits.find((transit) => transit.kind === kind && transit.name === name);
  }

  getPorts(zone: string, router?: string): readonly AttachedPort[] {
    const all = this.#byZone.get(zone) ?? [];
    return router === undefined ? all : all.filter(({ port }) => port.router === router);
  }

  /** The ports of others on the same transits. */
  getPeerPorts(ports: readonly AttachedPort[]): AttachedPort[] {
    const own = new Set(ports.map(({ port }) => port));
    const transits = new Set(ports.map(({ transit }) => transit));
    return [...transits].flatMap((transit) =>
      transit.ports.flatMap((port) => (own.has(port) ? [] : [{ port, transit }])),
    );
  }

  getRouters(zone: string): ZoneRouter[] {
    const routers = groupBy(this.getPorts(zone), ({ port }) => port.router);
    return [...routers].flatMap(([name, ports]) => (name === null ? [] : [{ zone, name, ports }]));
  }

  /** Findings about some things, each once, the worst first. */
  getFindings(...resources: readonly Pick<TopologyElement, "problems">[]): DoctorProblem[] {
    const indexes = new Set(resources.flatMap(({ problems }) => problems));
    return [...indexes]
      .sort((a, b) => a - b)
      .flatMap((problemIndex) => this.topology.problems[problemIndex] ?? []);
  }

  /** The same without mere notes. */
  getErrorsAndWarnings(...resources: readonly Pick<TopologyElement, "problems">[]): DoctorProblem[] {
    return this.getFindings(...resources).filter(({ severity }) => severity !== "info");
  }

  /** What a port's router offers others there, kept back or not. */
  getRoutesFromPort(port: string): readonly TransitRoute[] {
    return this.#routesByPort.get(port) ?? [];
  }

  countAdvertisedRoutes(port: string): number {
    return this.getRoutesFromPort(port).filter(isAdvertised).length;
  }

  getRoutesToNetwork(network: string): readonly TransitRoute[] {
    return this.#byNetwork.get(network) ?? [];
  }

  /** What others offer some ports. */
  getIncomingRoutes(ports: readonly AttachedPort[]): IncomingRoute[] {
    const names = new Set(ports.map(({ port }) => port.name));
    const switches = new Set(ports.map(({ transit }) => transit.name));
    const found: IncomingRoute[] = [];
    for (const route of this.topology.routes) {
      if (!switches.has(route.transitSwitch)) continue;
      for (const outcome of route.outcomes)
        for (const port of outcome.ports) if (names.has(port)) found.push({ route, outcome, port });
    }
    return found;
  }
}

function groupBy<T, K>(all: Iterable<T>, keyOf: (one: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const one of all) {
    const key = keyOf(one);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [one]);
    else group.push(one);
  }
  return groups;
}

/** What is gone since an earlier look is shown all the same. */
export function isPresent({ change }: { readonly change?: TopologyChangeKind }): boolean {
  return change !== "removed";
}

export function isAdvertised(route: TransitRoute): boolean {
  return route.state === "advertised" && isPresent(route);
}

/** What routes to one network have in common: zones write it with host bits, or without. */
export function normalizePrefix(prefix: string): string {
  const parsed = parsePrefix(prefix);
  return parsed === null ? prefix : formatPrefix(clearHostBits(parsed));
}

/** Where more is told of what a port belongs to. */
export function getPortLocation({ port, transit }: AttachedPort): ViewLocation {
  const { zone, router } = port;
  return router === null ? getTransitLocation(transit) : { view: "router", zone, router };
}

export function getTransitLocation({ kind, name }: TransitDatapath): ViewLocation {
  return { view: kind === "switch" ? "switch" : "transit-router", name };
}

/** Of a zone that could not be read only the uuid of a router is known: its beginning tells enough. */
export function formatRouterName({ port: { router, routerPort, name } }: AttachedPort): string {
  if (router === null) return name;
  return routerPort === null && /^[0-9a-f]{8}-/.test(router) ? `router ${router.slice(0, 8)}` : router;
}
