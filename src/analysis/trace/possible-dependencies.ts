/**
 * Predicts from the rows of a routing domain which chassis dependencies its traces can record. A prediction may be
 * too wide, which costs a trace. It must never omit a dependency.
 *
 * `gateway list` needs traces only for their chassis dependencies. If a failover preserves all predicted
 * dependencies, the domain is not traced at all.
 */

import { getPinnedChassis, isGatewayRouter } from "#core/model/gateways/chassis";
import { listRouterPorts } from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import { findAttachedSwitch, isExternalPort } from "#core/model/routing/next-hops";
import { listLoadBalancers } from "#core/model/workloads/load-balancers";
import { findPeerRouterPort, listSwitchPorts } from "#core/model/workloads/switch-ports";
import { REDIRECT_TYPE_OPTION, TRANSIT_ROUTER_OPTION, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { PortBinding } from "#core/schema/sb";
import { getDomainRows } from "#deployment/domains/domain-rows";
import type { RoutingDomain } from "#deployment/domains/routing-domains";
import { findPortOwner } from "#deployment/ports/resolved-ports";
import type { DeploymentState, LoadedZone, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import { setsPacketMark } from "../routing/router-decision.ts";
import { hasRouterPortAcls } from "../routing/switch-acls.ts";
import { tracksConnections } from "./stages/acls.ts";
import { listQosMarks } from "./stages/qos-marks.ts";
import { locateGatewayPort, locatePort } from "./state/chassis-dependencies.ts";
import type {
  ChassisDependency,
  ChassisLocation,
  ColocationSubject,
  SettingsSubject,
} from "./state/dependency-kinds.ts";
import { usesUserspaceDatapath } from "./state/trace-state.ts";

/** The rows of a domain in one zone. */
interface DomainZone {
  readonly zone: LoadedZone;
  readonly routers: readonly LogicalRouter[];
  readonly routerPorts: readonly LogicalRouterPort[];
  /** The logical switches and the copies of transit switches. */
  readonly switches: readonly LogicalSwitch[];
  readonly switchPorts: readonly LogicalSwitchPort[];
  /** The ports of the routers that have a `chassisredirect` binding. */
  readonly gatewayPorts: readonly LogicalRouterPort[];
  /** Every place at which a packet can be in the zone. */
  readonly locations: ChassisLocation[];
  readonly exits: ZoneExit[];
}

/** A port of another zone. */
interface ZoneExit {
  readonly receiver: ZoneState;
  /** The places from which the zone sends packets to the port. */
  readonly senders: readonly ChassisLocation[];
  readonly to: ChassisLocation;
  /** The gateway port behind the port, in the receiver's SB. */
  readonly home: ChassisLocation;
}

interface DomainZones {
  readonly domain: RoutingDomain;
  readonly zones: readonly DomainZone[];
}

/** The part of a domain in one zone, with the subjects whose conditions hold there. */
interface ZoneLayout extends Pick<DomainZone, "zone" | "locations" | "exits"> {
  /** The bindings that a move can change. */
  readonly bindings: readonly (PortBinding | undefined)[];
  readonly settings: readonly SettingsSubject[];
  readonly colocations: readonly ColocationSubject[];
}

/** The facts about a routing domain that determine its chassis dependencies. They hold for every move. */
export type DomainLayout = readonly ZoneLayout[];

type MoveFilter = (binding: PortBinding | undefined) => boolean;
type ZoneCondition = (zone: DomainZone, all: DomainZones) => boolean;

const UNKNOWN_LOCATION: ChassisLocation = { chassis: null, binding: undefined };

/** Whether a trace can read the settings of a chassis in a zone. */
const SETTINGS_CONDITIONS: Record<SettingsSubject, ZoneCondition> = {
  peer: (_, { domain }) => !domain.complete,
  localnet: mayReachPhysicalNetwork,
  "packet-mark": ({ zone: { view }, routers, switches }) =>
    switches.some((ls) => listQosMarks(view, ls).length > 0) ||
    routers.some(({ policies }) => view.nb.Logical_Router_Policy.follow(policies).some(setsPacketMark)),
  "bridged-redirect": ({ gatewayPorts }) =>
    gatewayPorts.some((port) => REDIRECT_TYPE_OPTION.get(port) === "bridged"),
  "gateway-access": ({ zone: { view }, gatewayPorts }) =>
    gatewayPorts
      .flatMap((port) => findAttachedSwitch(view, port) ?? [])
      .some((ls) => !TRANSIT_SWITCH_KEY.has(ls) || listSwitchPorts(view, ls).filter(isLocalPort).length > 1),
  "tunnel-return": ({ zone: { view }, routers, gatewayPorts }) =>
    routers.length > 1 && gatewayPorts.length > 1 && hasBehavior(view, "drops-redirection-to-input-tunnel"),
  recirculation: ({ zone: { view }, switches, locations }, { zones }) =>
    locations.some(({ chassis }) => chassis !== null && usesUserspaceDatapath(chassis)) &&
    switches.some((ls) => tracksConnections(view, ls)) &&
    zones.some(translatesAddresses),
};

/** Whether a trace can compare two locations of a zone. */
const COLOCATION_CONDITIONS: Record<Exclude<ColocationSubject, "remote-port">, ZoneCondition> = {
  connection: (own) =>
    translatesAddresses(own) ||
    own.routers.some(isGatewayRouter) ||
    own.switchPorts.some((port) => hasRouterPortAcls(own.zone.view, port)),
  "load-balancer": ({ zone, routers }) =>
    routers.some((router) => listLoadBalancers(zone.view, router).length > 0),
  delivery: ({ routers, gatewayPorts }) => routers.length > 1 || gatewayPorts.length > 1,
};

const PREDICTORS: {
  [K in ChassisDependency["on"]]: (
    zone: ZoneLayout,
    isMoved: MoveFilter,
  ) => Extract<ChassisDependency, { on: K }>[];
} = {
  settings: ({ settings }) => settings.map((subject) => ({ on: "settings", subject })),
  colocation: (own, isMoved) => [
    ...own.exits.map(
      ({ to, home }) => ({ on: "colocation", subject: "remote-port", from: to, to: home }) as const,
    ),
    ...own.colocations.flatMap((subject) =>
      listMovedPairs(own, isMoved).map(({ from, to }) => ({ on: "colocation", subject, from, to }) as const),
    ),
  ],
  tunnel: ({ zone, exits, locations }, isMoved) => [
    ...listMovedPairs({ locations }, isMoved)
      .filter(({ from, to }) => from.chassis !== null && to.chassis !== null)
      .map(({ from, to }) => ({ on: "tunnel", zone, receiver: zone, from, to }) as const),
    ...exits.flatMap(({ receiver, senders, to }) =>
      senders.map((from) => ({ on: "tunnel", zone, receiver, from, to }) as const),
    ),
  ],
};

/** Yields the dependencies that the traces of a domain can record. It may omit those that the move cannot affect. */
export function* predictChassisDependencies(
  layout: DomainLayout,
  isMoved: MoveFilter,
): Generator<ChassisDependency> {
  // A physical network can lead to the ports of other domains.
  const isAffected = ({ bindings, settings }: ZoneLayout) =>
    bindings.some(isMoved) || settings.includes("localnet");
  if (!layout.some(isAffected)) return;
  for (const predict of Object.values(PREDICTORS)) for (const zone of layout) yield* predict(zone, isMoved);
}

function listSubjects<S extends string>(
  conditions: Record<S, ZoneCondition>,
  zone: DomainZone,
  all: DomainZones,
): S[] {
  return (Object.keys(conditions) as S[]).filter((subject) => conditions[subject](zone, all));
}

function listMovedPairs({ locations }: Pick<DomainZone, "locations">, isMoved: MoveFilter) {
  const moved = locations.filter(({ binding }) => isMoved(binding));
  const pairs: Record<"from" | "to", ChassisLocation>[] = [];
  for (const from of moved.length === 0 ? [] : locations)
    for (const to of isMoved(from.binding) ? locations : moved) if (from !== to) pairs.push({ from, to });
  return pairs;
}

/**
 * Checks whether a domain may be connected to a physical network in a zone. A port of type `switch` counts,
 * because the switch behind it belongs to no domain if it has a localnet port.
 */
function mayReachPhysicalNetwork({ zone, routerPorts, switchPorts }: DomainZone): boolean {
  return (
    switchPorts.some(({ type }) => type === "localnet" || type === "switch") ||
    routerPorts.some((port) => isExternalPort(zone.view, port))
  );
}

function translatesAddresses({ zone, routers, switches }: DomainZone): boolean {
  return (
    routers.some(({ nat }) => nat.length > 0) ||
    [...routers, ...switches].some((owner) => listLoadBalancers(zone.view, owner).length > 0)
  );
}

function isLocalPort({ type }: LogicalSwitchPort): boolean {
  return type !== "remote";
}

/** Collects the rows of a domain in the zones that were read. */
export function getDomainLayout(deployment: DeploymentState, domain: RoutingDomain): DomainLayout {
  const zones = [...deployment.loadedZones.values()].map((zone) => collectZone(deployment, domain, zone));
  for (const own of zones)
    for (const [name, senders] of listRemotePorts(own)) {
      const receiver = findPortOwner(deployment, name);
      if (receiver === undefined || receiver === own.zone) continue;
      const to = locatePort(own.zone.view, name);
      const home = locateHome(receiver, name);
      own.exits.push({ receiver, senders, to, home });
      if (to.chassis === null || to.chassis.name === home.chassis?.name) continue;
      // The sending zone binds the port to another chassis than the receiving zone does. Packets arrive on
      // that chassis, so it is a further location in the receiving zone.
      const other = zones.find(({ zone }) => zone === receiver);
      other?.locations.push({
        ...to,
        chassis: other.zone.view.sbIndexes.chassisByName.get(to.chassis.name) ?? null,
      });
    }
  return zones.map((own) => ({
    zone: own.zone,
    locations: own.locations,
    exits: own.exits,
    bindings: [
      ...own.gatewayPorts.map(({ name }) => locateGatewayPort(own.zone.view, name).binding),
      ...own.exits.map(({ to }) => to.binding),
    ],
    settings: listSubjects(SETTINGS_CONDITIONS, own, { domain, zones }),
    colocations: listSubjects(COLOCATION_CONDITIONS, own, { domain, zones }),
  }));
}

function collectZone(deployment: DeploymentState, domain: RoutingDomain, zone: LoadedZone): DomainZone {
  const { name, view } = zone;
  const routers = getDomainRows(deployment, [domain])
    .listRouters(name)
    .map(({ router }) => router);
  const switches = [
    ...view.nb.Logical_Switch.follow(
      domain.switches.filter((ls) => ls.zone === name).map(({ uuid }) => uuid),
    ),
    ...domain.transitSwitches.flatMap((transit) => view.nbIndexes.switchByTransitSwitch.find(transit)),
  ];
  const routerPorts = routers.flatMap((router) => listRouterPorts(view, router));
  const switchPorts = switches.flatMap((ls) => listSwitchPorts(view, ls));
  const gatewayPorts = routerPorts.filter((port) => locateGatewayPort(view, port.name).binding !== undefined);
  const locations = [
    UNKNOWN_LOCATION,
    ...gatewayPorts.map((port) => locateGatewayPort(view, port.name)),
    ...routers.filter(isGatewayRouter).map((router) => locateRouter(zone, router)),
    ...switches.flatMap((ls) => locateVms(zone, ls)),
  ];
  return { zone, routers, routerPorts, switches, switchPorts, gatewayPorts, locations, exits: [] };
}

/** Returns one location for each chassis, because the VMs of a switch also share its tunnel key. */
function locateVms({ view }: LoadedZone, ls: LogicalSwitch): ChassisLocation[] {
  const byChassis = new Map<ChassisLocation["chassis"], ChassisLocation>();
  for (const { type, name } of listSwitchPorts(view, ls)) {
    const location = type === "" ? locatePort(view, name) : UNKNOWN_LOCATION;
    if (location.chassis !== null) byChassis.set(location.chassis, location);
  }
  return [...byChassis.values()];
}

/** Yields the ports that can belong to another zone, each with the places from which packets are sent to it. */
function* listRemotePorts(own: DomainZone): Generator<[name: string, senders: readonly ChassisLocation[]]> {
  for (const port of own.routerPorts) if (TRANSIT_ROUTER_OPTION.has(port)) yield [port.name, own.locations];
  for (const ls of own.switches) {
    const ports = listSwitchPorts(own.zone.view, ls);
    if (ports.every(isLocalPort)) continue;
    const fixed = ports.filter(isLocalPort).map((port) => locateSender(own.zone, port));
    const senders = fixed.every(({ chassis }) => chassis !== null) ? fixed : own.locations;
    for (const port of ports) if (!isLocalPort(port)) yield [port.name, senders];
  }
}

/** Returns the place of all packets that enter a switch through a port. The chassis is null if the place varies. */
function locateSender(zone: LoadedZone, port: LogicalSwitchPort): ChassisLocation {
  const routerPort = findPeerRouterPort(zone.view, port);
  const router = zone.view.nbIndexes.routerByPort.get(routerPort?._uuid);
  if (routerPort === undefined || router === undefined) return UNKNOWN_LOCATION;
  const gateway = locateGatewayPort(zone.view, routerPort.name);
  return gateway.binding === undefined ? locateRouter(zone, router) : gateway;
}

function locateRouter({ view }: LoadedZone, router: LogicalRouter): ChassisLocation {
  return { chassis: view.sbIndexes.chassisByName.get(getPinnedChassis(router)) ?? null, binding: undefined };
}

function locateHome(zone: ZoneState, name: string): ChassisLocation {
  if (!isLoaded(zone)) return UNKNOWN_LOCATION;
  const port = zone.view.nbIndexes.switchPortByName.get(name);
  const routerPort = port && findPeerRouterPort(zone.view, port);
  return routerPort === undefined ? UNKNOWN_LOCATION : locateGatewayPort(zone.view, routerPort.name);
}
