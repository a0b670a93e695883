/** Builds the lookup tables that the views use to query a topology. */

import type { DrawingLabel } from "#analysis/topology/labels";
import { labelWithState } from "#analysis/topology/labels";
import type {
  DoctorFinding,
  HealthState,
  RouterIdentity,
  Topology,
  TopologyDestination,
  TopologyElement,
  TopologyPort,
  TopologyTenant,
  TopologyZone,
  TransitDatapath,
  TransitRoute,
} from "#analysis/topology/model";
import { describePortRouter, getRouterReference, indexTransitStates } from "#analysis/topology/model";
import { networkKey } from "#core/net/prefix";
import { groupByKeys, selectDistinct } from "#core/util/group-by";
import { PROBLEM_STATES } from "./networks.ts";
import type { ViewLocation } from "./view-location.ts";

/** A port, together with its transit switch or transit router. */
export interface AttachedPort {
  readonly port: TopologyPort;
  readonly transit: TransitDatapath;
}

/** The router of a port, or of one end of a path. */
export interface ZoneRouter extends RouterIdentity {
  readonly zone: string;
}

/** A route, together with the result of evaluating the route at one receiving port. */
export interface IncomingRoute {
  readonly route: TransitRoute;
  readonly outcome: TransitRoute["outcomes"][number];
  readonly port: string;
}

/** The severity with which a drawing marks a resource; null for no mark. */
export type MarkedSeverity = "error" | "warning" | null;

export class TopologyIndex {
  readonly topology: Topology;
  readonly zones: ReadonlyMap<string, TopologyZone>;
  /** The ports, keyed by name. */
  readonly ports: ReadonlyMap<string, AttachedPort>;
  readonly #byZone: ReadonlyMap<string, readonly AttachedPort[]>;
  readonly #routesByPort: ReadonlyMap<string, readonly TransitRoute[]>;
  readonly getTransitState: ReturnType<typeof indexTransitStates>;
  readonly #tenantsByName: ReadonlyMap<string, readonly TopologyTenant[]>;
  #routesByNetwork: ReadonlyMap<string, readonly TransitRoute[]> | null = null;

  constructor(topology: Topology) {
    const { zones, transits, routes, tenants } = topology;
    const attached = transits.flatMap((transit) =>
      transit.ports.map((port): AttachedPort => ({ port, transit })),
    );
    this.topology = topology;
    this.zones = new Map(zones.map((zone) => [zone.name, zone]));
    this.ports = new Map(attached.map((entry) => [entry.port.name, entry]));
    this.#byZone = groupByKeys(attached, ({ port }) => [port.zone]);
    this.#routesByPort = groupByKeys(routes, ({ port }) => [port ?? ""]);
    this.getTransitState = indexTransitStates(tenants);
    this.#tenantsByName = groupByKeys(tenants, ({ name }) => [name]);
  }

  /**
   * The routes, grouped by network. The map is built on first use, because there can be many routes and the
   * overview page does not need them.
   */
  get #byNetwork(): ReadonlyMap<string, readonly TransitRoute[]> {
    this.#routesByNetwork ??= groupByKeys(this.topology.routes, ({ prefix }) => [networkKey(prefix)]);
    return this.#routesByNetwork;
  }

  get networks(): Iterable<string> {
    return this.#byNetwork.keys();
  }

  findTransit(kind: TransitDatapath["kind"], name: string): TransitDatapath | undefined {
    return this.topology.transits.find((transit) => transit.kind === kind && transit.name === name);
  }

  /** @param kind needed only because a transit switch and a transit router can have the same name */
  findTenant(name: string, kind?: TopologyTenant["kind"]): TopologyTenant | undefined {
    return this.#tenantsByName.get(name)?.find((tenant) => kind === undefined || tenant.kind === kind);
  }

  /** Returns the state of a transit datapath for some of its ports. It omits the faults of the other tenants. */
  getPortsState(transit: TransitDatapath, ports: readonly AttachedPort[]): HealthState {
    const own = ports.filter((attached) => attached.transit === transit);
    const tenants = own.flatMap(({ port }) => this.findTenant(port.tenants?.[0] ?? "") ?? []);
    if (own.length === transit.ports.length || tenants.length < own.length)
      return this.getTransitState(transit);
    const states = [transit.fault?.state, ...tenants.map(({ verdict }) => verdict.state)];
    return PROBLEM_STATES.find((state) => states.includes(state)) ?? "healthy";
  }

  /** Lists the ports that a tenant has on shared transits. */
  getSharedPorts(tenant: string): AttachedPort[] {
    return [...this.ports.values()].filter(({ port }) => port.tenants?.includes(tenant));
  }

  /** Checks whether the tenants of two ports are meant to reach each other. That is assumed if either is unknown. */
  arePartners(port: string | null, other: string | null): boolean {
    const [own, peer] = [port, other].map((name) => this.ports.get(name ?? "")?.port.tenants?.[0]);
    if (own === undefined || peer === undefined) return true;
    return this.findTenant(own)?.partners?.includes(peer) ?? true;
  }

  /** Lists the results of a route, except that it is not learned by a tenant that is not meant to reach it. */
  getOutcomes({ outcomes, port }: TransitRoute): TransitRoute["outcomes"] {
    return outcomes.flatMap((outcome) => {
      const ports = outcome.ports.filter(
        (name) => outcome.state === "learned" || this.arePartners(name, port),
      );
      return ports.length === 0 ? [] : { ...outcome, ports };
    });
  }

  /** Returns a label for a drawing, such as "ts1 (failed)". A healthy transit datapath has only its name. */
  labelTransit(transit: TransitDatapath): DrawingLabel {
    return labelWithState(transit.name, this.getTransitState(transit));
  }

  /** @param router a result of `getRouterReference` */
  getPorts(zone: string, router?: string): readonly AttachedPort[] {
    const all = this.#byZone.get(zone) ?? [];
    return router === undefined ? all : all.filter(({ port }) => getRouterReference(port) === router);
  }

  /** Lists the routers of a zone that share a name. The result is empty if the name is unique. */
  listRoutersSharingName(zone: string, name: string): ZoneRouter[] {
    const all: ZoneRouter[] = [
      ...this.getPorts(zone).map(({ port }) => port),
      ...this.topology.destinations.flatMap((destination) => [destination, ...destination.sources]),
    ];
    return selectDistinct(
      all.filter((other) => other.zone === zone && other.router === name && other.routerId !== undefined),
      ({ routerId }) => routerId ?? "",
    );
  }

  /** Lists the names of a router's tenant. The list can be empty if it uses no shared transit. */
  getRouterTenants(zone: string, router: string): string[] {
    const ends = this.topology.destinations.filter(
      (end) => end.zone === zone && getRouterReference(end) === router,
    );
    const ports = this.getPorts(zone, router).map(({ port }) => port);
    return [...ports, ...ends].flatMap(({ tenants }) => tenants ?? []);
  }

  /** Returns the paths that start or end at a router, except those that belong only to a shared transit. */
  getRouterPaths(zone: string, router: string): TopologyDestination[] {
    const isOwn = (end: ZoneRouter) => end.zone === zone && getRouterReference(end) === router;
    return this.topology.destinations.flatMap((destination) => {
      const sources = destination.sources.filter(
        (source) => (isOwn(destination) || isOwn(source)) && !source.isUnintended,
      );
      return sources.length === 0 ? [] : { ...destination, sources };
    });
  }

  /** Returns the other ports on the transit switches and transit routers of `ports` that these are meant to reach. */
  getPeerPorts(ports: readonly AttachedPort[]): AttachedPort[] {
    const own = new Set(ports.map(({ port }) => port));
    return [...groupByKeys(ports, ({ transit }) => [transit])].flatMap(([transit, attached]) =>
      transit.ports
        .filter(
          (peer) => !own.has(peer) && attached.some(({ port }) => this.arePartners(port.name, peer.name)),
        )
        .map((port) => ({ port, transit })),
    );
  }

  /**
   * Returns the findings for the given resources, without duplicates. The most severe findings come first.
   */
  getFindings(...resources: readonly Pick<TopologyElement, "findings">[]): DoctorFinding[] {
    const indexes = new Set(resources.flatMap(({ findings }) => findings));
    return [...indexes]
      .sort((a, b) => a - b)
      .flatMap((findingIndex) => this.topology.findings[findingIndex] ?? []);
  }

  /** Like `getFindings`, but omits the notes. */
  getErrorsAndWarnings(...resources: readonly Pick<TopologyElement, "findings">[]): DoctorFinding[] {
    return this.getFindings(...resources).filter(({ severity }) => severity !== "note");
  }

  /** Returns the highest severity of the resources' findings; null if they have only notes or no findings. */
  getSeverity(...resources: readonly Pick<TopologyElement, "findings">[]): MarkedSeverity {
    const [worst] = this.getFindings(...resources);
    return worst === undefined || worst.severity === "note" ? null : worst.severity;
  }

  /** Returns the routes that originate at a port, including filtered ones. */
  getRoutesFromPort(port: string): readonly TransitRoute[] {
    return this.#routesByPort.get(port) ?? [];
  }

  getOutgoingRoutes(ports: readonly AttachedPort[]): TransitRoute[] {
    return ports.flatMap(({ port }) => this.getRoutesFromPort(port.name));
  }

  countAdvertisedRoutes(port: string): number {
    return this.getRoutesFromPort(port).filter(isAdvertised).length;
  }

  getRoutesToNetwork(network: string): readonly TransitRoute[] {
    return this.#byNetwork.get(network) ?? [];
  }

  /** Returns the routes that other routers advertise to the given ports. */
  getIncomingRoutes(ports: readonly AttachedPort[]): IncomingRoute[] {
    const names = new Set(ports.map(({ port }) => port.name));
    const switches = new Set(ports.map(({ transit }) => transit.name));
    const found: IncomingRoute[] = [];
    for (const route of this.topology.routes) {
      if (!switches.has(route.transitSwitch)) continue;
      for (const outcome of this.getOutcomes(route))
        for (const port of outcome.ports) if (names.has(port)) found.push({ route, outcome, port });
    }
    return found;
  }
}

export function isAdvertised(route: TransitRoute): boolean {
  return route.state === "advertised";
}

/**
 * Returns the location of the view that shows the port's router. If the port has no router, the result points
 * to the port's transit switch or transit router instead.
 */
export function getPortLocation({ port, transit }: AttachedPort): ViewLocation {
  return getRouterLocation(port) ?? getTransitLocation(transit);
}

/** Returns the location of a router's view; null if the router is unknown. */
export function getRouterLocation(identity: ZoneRouter): ViewLocation | null {
  const router = getRouterReference(identity);
  return router === null ? null : { view: "router", zone: identity.zone, router };
}

/** Checks whether two ports or path ends belong to the same router. An end that was not identified matches by name. */
export function isSameRouter(left: ZoneRouter, right: ZoneRouter): boolean {
  const [leftId, rightId] = [left.routerId ?? right.routerId, right.routerId ?? left.routerId];
  return left.zone === right.zone && left.router === right.router && leftId === rightId;
}

export function getTransitLocation({ kind, name }: TransitDatapath | TopologyTenant): ViewLocation {
  return { view: kind === "switch" ? "switch" : "transit-router", name };
}

/**
 * Formats a router's name. If the zone's databases are unavailable, only the router's UUID is known, so an
 * abbreviated UUID is returned.
 */
export function formatRouterName({ port }: AttachedPort): string {
  const router = describePortRouter(port);
  const isUnread = port.router !== null && port.routerPort === null;
  return isUnread && /^[0-9a-f]{8}-/.test(router) ? `router ${router.slice(0, 8)}` : router;
}
