/**
 * The ports through which zones are connected to transit switches and transit routers.
 *
 * The facts about one port are spread over four databases. This module joins them by name, through indexes, so
 * the cost of resolving a port does not depend on the size of the deployment.
 */

import type { Uuid } from "ovsdb-client-ts";
import { findBoundChassis, findRequestedChassis, getPinnedChassis } from "#core/model/gateways/chassis";
import { hasGatewayChassis } from "#core/model/gateways/gateway-ports";
import { findActiveGateway } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import { listRouterPorts } from "#core/model/index";
import { isRouterPortType } from "#core/model/tables/southbound-enumerations";
import { findMarkedTransitSwitch, isOnTransitSwitch } from "#core/model/transit/transit-ports";
import type { TransitRouterPort, TransitSwitchPort } from "#core/schema/ic-nb";
import type { PortBinding } from "#core/schema/ic-sb";
import {
  PORT_ROUTER_KEY,
  REQUESTED_CHASSIS_OPTION,
  ROUTER_PORT_OPTION,
  TRANSIT_ROUTER_OPTION,
  WITHDRAWN_KEY,
} from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitchPort } from "#core/schema/nb";
import type { DeploymentState, LoadedZone, ZoneState } from "../state/deployment-state.ts";
import { findView, isLoaded } from "../state/deployment-state.ts";

/**
 * - `router`: a port of type `router` on a transit switch, which connects a router of the zone.
 * - `switch`: a port of type `switch` on a transit switch, which connects a switch of the zone.
 * - `Transit_Switch_Port`, `Transit_Router_Port`: a port that is declared in that table of IC-NB.
 */
export type TransitPortKind = "router" | "switch" | "Transit_Switch_Port" | "Transit_Router_Port";

/** A port of a transit switch or transit router, with its rows in all databases that were read. */
export interface ResolvedTransitPort {
  /** The name in IC-SB, which is also the name of the port in each zone's copy of the switch or router. */
  readonly name: string;
  readonly kind: TransitPortKind;
  /** The name of the transit switch, or of the transit router for a `Transit_Router_Port`. */
  readonly transit: string;
  /** The zone that owns the port; undefined for a declared port that no zone has registered. */
  readonly zone: ZoneState | undefined;
  /** The row in IC-SB; undefined if the zone has not registered the port. */
  readonly binding: PortBinding | undefined;
  /** The row in IC-NB, for the two declared kinds. */
  readonly declaration: TransitSwitchPort | TransitRouterPort | undefined;
  /** The port on the zone's copy of the transit switch, or the switch port that a transit router port leads to. */
  readonly switchPort: LogicalSwitchPort | undefined;
  /** The port of the zone's router that is connected to this port. */
  readonly routerPort: LogicalRouterPort | undefined;
  readonly router: LogicalRouter | undefined;
  /** The NB UUID of the router. IC-SB has it for the kind `router`, even if the zone was not read. */
  readonly routerId: string | null;
  /** The MAC address as it is written, or null. If the port is registered, other zones use this address. */
  readonly mac: string | null;
  /** The IP addresses from the same source as `mac`, such as `169.254.100.1/24`. */
  readonly addresses: readonly string[];
  /** false if the port, its router port or its router is disabled; null if the zone was not read. */
  readonly isEnabled: boolean | null;
  /** The chassis to which the configuration binds the port without any failover, or null. */
  readonly pinnedTo: string | null;
  /** The chassis to which other zones send the port's traffic; null if there is none. */
  readonly published: string | null;
  /**
   * The chassis to which the port is bound; null if it is unbound. For a router's port on a transit switch, the
   * zone's SB decides, because IC-SB is outdated after a failover until the controller catches up. For other
   * ports, for a port that only the other zones bind, and if the zone was not read, this is the same chassis as
   * `published`.
   */
  readonly active: string | null;
}

/** Returns the ports that connect a router to a transit switch or to a transit router. */
export function listInterconnectionPorts(view: ZoneView, router: LogicalRouter): LogicalRouterPort[] {
  return listRouterPorts(view, router).filter((port) => isInterconnectionPort(view, port));
}

/** Checks whether a router port is on a transit switch, or is the peer of a transit router's port. */
export function isInterconnectionPort(view: ZoneView, port: LogicalRouterPort | undefined): boolean {
  if (port?.peer == null) return isOnTransitSwitch(view, port);
  return TRANSIT_ROUTER_OPTION.has(view.nbIndexes.routerPortByName.get(port.peer));
}

/** Returns the router port that the named switch port is connected to, or undefined if there is none. */
export function findConnectedRouterPort(
  { nbIndexes }: ZoneView,
  name: string,
): LogicalRouterPort | undefined {
  const peer = ROUTER_PORT_OPTION.get(nbIndexes.switchPortByName.get(name));
  return nbIndexes.routerPortByName.get(peer);
}

/** Finds the router that the named switch port is connected to. */
export function findConnectedRouter(view: ZoneView, name: string): LogicalRouter | undefined {
  return view.nbIndexes.routerByPort.get(findConnectedRouterPort(view, name)?._uuid);
}

/**
 * @internal Finds the zone that owns an Availability_Zone row. A renamed zone owns the row that still has its former name.
 */
export function findZoneByUuid(
  { ic, zones, loadedZones }: DeploymentState,
  uuid: Uuid,
): ZoneState | undefined {
  const row = ic.icSb.Availability_Zone.get(uuid);
  const named = row && zones.get(row.name);
  if (isLoaded(named)) return named;
  return [...loadedZones.values()].find(({ view }) => view.zone === uuid) ?? named;
}

/** @internal Returns the zones that have registered a port on a transit switch, sorted by name. */
export function listAttachedZones({ ic, zones }: DeploymentState, transitSwitch: string): ZoneState[] {
  const attached = new Set(
    ic.icSbIndexes.portBySwitch.find(transitSwitch).map((port) => port.availability_zone),
  );
  return [...zones.values()].filter(({ row }) => row !== undefined && attached.has(row._uuid));
}

/** Returns the zones on all transit switches and transit routers on which a zone has a port, including that zone. */
export function listConnectedZones(deployment: DeploymentState, zone: string): ZoneState[] {
  const { portByZone, zoneByName } = deployment.ic.icSbIndexes;
  const ports = portByZone.find(zoneByName.get(zone)?._uuid);
  const transits = new Set(ports.map((port) => port.transit_switch));
  return [...new Set([...transits].flatMap((transit) => listAttachedZones(deployment, transit)))];
}

/** @internal Checks whether a registered zone has a copy of a transit switch, but no port on it. */
export function isUnusedTransitSwitch({ ic, zones }: DeploymentState, zone: string, name: string): boolean {
  const row = zones.get(zone)?.row;
  if (row === undefined || !ic.icNbIndexes.transitSwitchByName.has(name)) return false;
  return !ic.icSbIndexes.portBySwitch.find(name).some((port) => port.availability_zone === row._uuid);
}

/** Finds the zone that owns the named transit port. If IC-SB was not read, searches the NB of each zone. */
export function findPortOwner(deployment: DeploymentState, name: string): ZoneState | undefined {
  if (deployment.isAvailable("icSb")) {
    const binding = deployment.ic.icSbIndexes.portByName.get(name);
    return binding && findZoneByUuid(deployment, binding.availability_zone);
  }
  const owners = [...deployment.loadedZones.values()].filter(({ view }) => findLocalEnd(view, name));
  return owners.length === 1 ? owners[0] : undefined;
}

/**
 * Resolves a port that is registered in IC-SB.
 *
 * @example deployment.ic.icSbIndexes.portBySwitch.find("ts1").map((row) => resolveRegisteredPort(deployment, row));
 */
export function resolveRegisteredPort(
  deployment: DeploymentState,
  binding: PortBinding,
): ResolvedTransitPort {
  const zone = findZoneByUuid(deployment, binding.availability_zone);
  return resolvePort(deployment, zone, binding.logical_port, binding);
}

/**
 * Lists the transit ports of a zone, sorted by name: those that it has registered in IC-SB, and those that are
 * connected in its NB. A port that has moved to another transit switch is listed twice until it is registered again.
 */
export function listZoneTransitPorts(deployment: DeploymentState, zone: ZoneState): ResolvedTransitPort[] {
  return [...resolveZoneTransitPorts(deployment, zone)].sort((a, b) =>
    a.name === b.name ? 0 : a.name < b.name ? -1 : 1,
  );
}

/** Like `listZoneTransitPorts`, but resolves each port on demand, and does not sort them. */
export function* resolveZoneTransitPorts(
  deployment: DeploymentState,
  zone: ZoneState,
): Generator<ResolvedTransitPort, void, void> {
  const uuid = findView(zone)?.zone ?? zone.row?._uuid;
  const isOwner = uuid !== undefined && findZoneByUuid(deployment, uuid) === zone;
  const registered = isOwner ? deployment.ic.icSbIndexes.portByZone.find(uuid) : [];
  const connected = new Set<string>();
  for (const binding of registered) {
    const port = resolvePort(deployment, zone, binding.logical_port, binding);
    if (port.switchPort || port.routerPort) connected.add(port.name);
    yield port;
  }
  for (const name of new Set(isLoaded(zone) ? listLocalPortNames(zone.view) : []))
    if (!connected.has(name)) yield resolvePort(deployment, zone, name, undefined);
}

/**
 * Lists the transit ports of all kinds that are active on a gateway, sorted. Like `gateway list`, it names a router's
 * port on a transit switch after the router port, and includes the peer of a transit router port.
 */
export function listActivePorts(deployment: DeploymentState, zone: LoadedZone, gateway: string): string[] {
  const names = new Set<string>();
  for (const { name, kind, routerPort, active } of listZoneTransitPorts(deployment, zone)) {
    if (routerPort && findActiveGateway(zone.view, routerPort)?.name === gateway) names.add(routerPort.name);
    if (active === gateway && (routerPort === undefined || kind === "Transit_Router_Port")) names.add(name);
  }
  return [...names].sort();
}

/** Lists the ports that IC-NB declares: first the transit router ports, then the transit switch ports. */
export function listDeclaredPorts(deployment: DeploymentState): ResolvedTransitPort[] {
  const { icNb, icSbIndexes } = deployment.ic;
  return [...icNb.Transit_Router_Port, ...icNb.Transit_Switch_Port].map(({ name }) => {
    const binding = icSbIndexes.portByName.get(name);
    return binding === undefined
      ? resolvePort(deployment, undefined, name, undefined)
      : resolveRegisteredPort(deployment, binding);
  });
}

/** The name that is shown for a transit switch or transit router that cannot be determined. */
const UNKNOWN_TRANSIT = "?";

/** The facts that are resolved in the same way for every kind of port. */
type PortRows = Omit<
  ResolvedTransitPort,
  "kind" | "declaration" | "mac" | "addresses" | "pinnedTo" | "published" | "active"
>;

/** The rows of a transit port in the NB of its own zone. */
interface LocalEnd extends Pick<ResolvedTransitPort, "transit" | "switchPort" | "routerPort"> {
  readonly isOnTransitRouter: boolean;
}

/** Returns undefined if the zone has no such port, or only its copy of another zone's port. */
function findLocalEnd(view: ZoneView, name: string): LocalEnd | undefined {
  const { nb, nbIndexes } = view;
  const copy = nbIndexes.routerPortByName.get(name);
  if (copy !== undefined && TRANSIT_ROUTER_OPTION.has(copy)) {
    const switchPort = nbIndexes.switchPortByRouterPort.get(name);
    const routerPort = nb.Logical_Router_Port.index("peer").get(name);
    if (switchPort === undefined && routerPort === undefined) return undefined;
    const transit = TRANSIT_ROUTER_OPTION.get(nbIndexes.routerByPort.get(copy._uuid)) ?? UNKNOWN_TRANSIT;
    return { isOnTransitRouter: true, transit, switchPort, routerPort };
  }
  const switchPort = nbIndexes.switchPortByName.get(name);
  if (switchPort === undefined || switchPort.type === "remote") return undefined;
  const transit = findMarkedTransitSwitch(view, switchPort);
  if (transit === undefined) return undefined;
  return { isOnTransitRouter: false, transit, switchPort, routerPort: findConnectedRouterPort(view, name) };
}

/** Omits VM ports and withdrawn ports, because the controller does not register them. */
function listLocalPortNames(view: ZoneView): string[] {
  const { switchPortByType, switchPortByTransitSwitchPort, routerPortByTransitRouterPort } = view.nbIndexes;
  const declared = [...switchPortByTransitSwitchPort.keys(), ...routerPortByTransitRouterPort.keys()];
  return [...switchPortByType.find("router"), ...switchPortByType.find("switch")]
    .flatMap((port) =>
      findMarkedTransitSwitch(view, port) === undefined || WITHDRAWN_KEY.has(port) ? [] : port.name,
    )
    .concat(declared.map(String).filter((name) => findLocalEnd(view, name) !== undefined));
}

function resolvePort(
  deployment: DeploymentState,
  zone: ZoneState | undefined,
  name: string,
  binding: PortBinding | undefined,
): ResolvedTransitPort {
  const { ic } = deployment;
  const view = findView(zone);
  const found = view && findLocalEnd(view, name);
  const isOnTransitRouter =
    binding === undefined
      ? (found?.isOnTransitRouter ?? ic.icNbIndexes.transitRouterPortByName.has(name))
      : isRouterPortType(binding.type);
  // An outdated or forged row in IC-SB can have the name of a port that is connected elsewhere.
  const isConnected =
    found?.isOnTransitRouter === isOnTransitRouter &&
    (isOnTransitRouter || binding === undefined || binding.transit_switch === found.transit);
  const local = isConnected ? found : undefined;
  const { switchPort, routerPort } = local ?? {};
  const router = routerPort && view?.nbIndexes.routerByPort.get(routerPort._uuid);
  const rows: PortRows = {
    name,
    transit: binding?.transit_switch ?? local?.transit ?? UNKNOWN_TRANSIT,
    zone,
    binding,
    switchPort,
    routerPort,
    router,
    routerId: router?._uuid ?? PORT_ROUTER_KEY.get(binding) ?? null,
    isEnabled:
      view === undefined ? null : [switchPort, routerPort, router].every((row) => row?.enabled !== false),
  };
  return isOnTransitRouter ? resolveTransitRouterPort(ic, rows) : resolveTransitSwitchPort(deployment, rows);
}

/** IC-SB has neither the chassis nor the networks of a transit router port, so they are read from IC-NB. */
function resolveTransitRouterPort({ icNbIndexes }: ZoneView, rows: PortRows): ResolvedTransitPort {
  const { name, binding } = rows;
  const declaration = icNbIndexes.transitRouterPortByName.get(name);
  const pinnedTo = declaration?.chassis || null;
  const published = binding === undefined ? null : (pinnedTo ?? (binding.gateway || null));
  const { mac, addresses } = splitAddresses(binding?.address ?? declaration?.mac ?? "");
  return {
    ...rows,
    kind: "Transit_Router_Port",
    transit: icNbIndexes.transitRouterByPort.get(declaration?._uuid)?.name ?? rows.transit,
    declaration,
    mac,
    addresses: declaration?.networks ?? addresses,
    pinnedTo,
    published,
    active: published,
  };
}

function resolveTransitSwitchPort(deployment: DeploymentState, rows: PortRows): ResolvedTransitPort {
  const { icNb, icNbIndexes } = deployment.ic;
  const { name, zone, binding, switchPort, routerPort, router } = rows;
  const declaration = icNbIndexes.transitSwitchPortByName.get(name);
  const parent =
    binding === undefined && declaration && icNb.Transit_Switch.index("ports").get(declaration._uuid);
  // The controller registers a port that has no router with the address "unknown".
  const isRouter = switchPort === undefined ? binding?.address !== "unknown" : switchPort.type === "router";
  const requested = isRouter ? router && getPinnedChassis(router) : REQUESTED_CHASSIS_OPTION.get(switchPort);
  const configured = routerPort
    ? [routerPort.mac, ...routerPort.networks].join(" ")
    : declaration?.addresses[0];
  const published =
    binding?.gateway || (binding && !declaration ? findRequestedGateway(deployment, rows) : null);
  const isBoundBySenders = routerPort && !hasGatewayChassis(routerPort) && !requested && !binding?.gateway;
  const unclaimed = isBoundBySenders ? published : null;
  return {
    ...rows,
    kind: declaration !== undefined ? "Transit_Switch_Port" : isRouter ? "router" : "switch",
    transit: parent ? parent.name : rows.transit,
    declaration,
    ...splitAddresses(binding?.address ?? configured ?? ""),
    pinnedTo: declaration?.chassis || requested || null,
    published,
    active:
      isLoaded(zone) && routerPort
        ? (findActiveGateway(zone.view, routerPort)?.name ?? unclaimed)
        : published,
  };
}

/**
 * Returns the gateway to which the other zones pin their copies of a port with `requested-chassis`. This is
 * how they reach a port without gateway chassis, for which IC-SB has no gateway.
 *
 * Returns null unless all other loaded zones on the transit switch use the same gateway, and that gateway
 * belongs to the port's zone.
 */
function findRequestedGateway(deployment: DeploymentState, { name, zone, transit, binding }: PortRows) {
  const [first, ...others] = [...deployment.loadedZones.values()]
    .filter((other) => other !== zone && !isUnusedTransitSwitch(deployment, other.name, transit))
    .map(({ view }) => findRequestedChassis(view, name) && findBoundChassis(view, name)?.name);
  const owner = deployment.ic.icSbIndexes.gatewayByName.get(first)?.availability_zone;
  const isUsable = owner === binding?.availability_zone && others.every((chassis) => chassis === first);
  return first && isUsable ? first : null;
}

/** Splits a text in the format "MAC IP...". Invalid IP addresses are kept, so that they can be shown. */
function splitAddresses(text: string): Pick<ResolvedTransitPort, "mac" | "addresses"> {
  const [mac = "", ...addresses] = text.split(" ").filter((word) => word !== "");
  return { mac: mac.includes(":") ? mac : null, addresses };
}
