/** Relates this zone's chassis, routers and ports to the ports of transit switches. */

import type { Uuid } from "ovsdb-client-ts";
import { parsePortAddresses } from "../../net/port-addresses.ts";
import type { Prefix } from "../../net/prefix.ts";
import { parsePrefix } from "../../net/prefix.ts";
import type { PortBinding as IcPortBinding } from "../../schema/ic-sb.ts";
import {
  IS_REMOTE_KEY,
  PORT_ROUTER_KEY,
  REQUESTED_CHASSIS_OPTION,
  ROUTER_PORT_OPTION,
  TRANSIT_ROUTER_OPTION,
  TRANSIT_SWITCH_KEY,
  TRANSIT_SWITCH_PORT_OPTION,
} from "../../schema/keys/index.ts";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "../../schema/nb.ts";
import { groupByKeys } from "../../util/group-by.ts";
import { memoizeByIdentity, memoizePerPass } from "../tables/memoize.ts";
import type { ChangeBatchContext, RowChange } from "../tables/row-changes.ts";
import {
  isColumnChanged,
  isOptionChanged,
  oldAndNewRows,
  symmetricDifference,
} from "../tables/row-changes.ts";
import { isRouterPortType } from "../tables/southbound-enumerations.ts";
import type { ZoneView } from "../zone/zone-view.ts";
import { findTransitSwitchOfPort } from "./transit-claims.ts";

/** Checks whether the named chassis belongs to this zone. */
export function isLocalChassis(view: ZoneView, name: string): boolean {
  const chassis = view.sbIndexes.chassisByName.get(name);
  return chassis !== undefined && !IS_REMOTE_KEY.get(chassis);
}

/** Checks whether SB has a chassis that represents a gateway in another zone. */
export function hasRemoteChassis(view: ZoneView): boolean {
  return [...view.sb.Chassis].some(({ name }) => !isLocalChassis(view, name));
}

/** Checks whether a router port is the copy of a Transit_Router_Port whose chassis is in another zone. */
export function isRemoteRouterPort(view: ZoneView, port: LogicalRouterPort | undefined): boolean {
  const chassis = view.sbIndexes.chassisByName.get(REQUESTED_CHASSIS_OPTION.get(port));
  return TRANSIT_ROUTER_OPTION.has(port) && IS_REMOTE_KEY.get(chassis);
}

/** Checks whether an IC-SB port is declared by an IC-NB Transit_Switch_Port or Transit_Router_Port. */
export function isIcNbManagedPort(view: ZoneView, name: string, port: IcPortBinding | undefined): boolean {
  return isRouterPortType(port?.type) || view.icNbIndexes.transitSwitchPortByName.has(name);
}

/**
 * Checks whether a Transit_Switch_Port or Transit_Router_Port has no chassis. Each zone then has its own copy, which
 * needs no gateway. The zone of its IC-SB row only shows which controller registered it. If IC-NB was not read, the
 * zone's copy decides.
 */
export function isPortInEveryZone(view: ZoneView, name: string): boolean {
  const { icNbIndexes, nbIndexes } = view;
  if (view.has("icNb", "Transit_Switch", "name")) {
    const declared =
      icNbIndexes.transitSwitchPortByName.get(name) ?? icNbIndexes.transitRouterPortByName.get(name);
    return declared?.chassis === "";
  }
  const copy =
    nbIndexes.switchPortByTransitSwitchPort.get(name) ?? nbIndexes.routerPortByTransitRouterPort.get(name);
  return copy !== undefined && !REQUESTED_CHASSIS_OPTION.has(copy);
}

/** Returns the IC-SB row of a port, unless every zone has its own copy. The row's zone receives the port's traffic. */
export function findOwnedBinding(view: ZoneView, name: string | undefined): IcPortBinding | undefined {
  return name === undefined || isPortInEveryZone(view, name)
    ? undefined
    : view.icSbIndexes.portByName.get(name);
}

/** A router port that is attached to a transit switch. */
export interface TransitPort {
  readonly binding: IcPortBinding;
  readonly transitSwitch: string;
  readonly routerPort: LogicalRouterPort;
  readonly router: LogicalRouter;
}

/** Resolves an IC-SB port of this zone to its router port. Returns undefined if there is none. */
export function resolveOwnTransitPort(view: ZoneView, binding: IcPortBinding): TransitPort | undefined {
  return view.isOwnRow(binding) ? resolveTransitPort(view, binding) : undefined;
}

/**
 * Resolves an IC-SB port from any zone to a local router port. The local port must be attached in NB to the
 * same transit switch as the IC-SB port. This check is needed because any zone can write an IC-SB row that
 * has the name of a local port. Without the check, such a row could make the router learn routes through an
 * unrelated port.
 *
 * NB determines the router. The port's `router-id` is outdated after a restore of NB, and another client can keep
 * reverting it, so its value matters only as the proof that a row of another zone describes a local port.
 */
export function resolveTransitPort(view: ZoneView, binding: IcPortBinding): TransitPort | undefined {
  const routerId = PORT_ROUTER_KEY.get(binding);
  if (isRouterPortType(binding.type) || routerId === undefined) return undefined;
  const switchPort = view.nbIndexes.switchPortByName.get(binding.logical_port);
  if (switchPort?.type !== "router") return undefined;
  if (findMarkedTransitSwitch(view, switchPort) !== binding.transit_switch) return undefined;
  const link = findLinkedRouter(view, switchPort);
  if (link === undefined || (link.router._uuid !== routerId && binding.availability_zone !== view.zone))
    return undefined;
  return { binding, transitSwitch: binding.transit_switch, routerPort: link.routerPort, router: link.router };
}

/** Returns the router port that a switch port names, and its router. */
function findLinkedRouter(
  { nbIndexes }: ZoneView,
  switchPort: LogicalSwitchPort | undefined,
): Pick<TransitPort, "routerPort" | "router"> | undefined {
  const routerPort = nbIndexes.routerPortByName.get(ROUTER_PORT_OPTION.get(switchPort));
  const router = routerPort && nbIndexes.routerByPort.get(routerPort._uuid);
  return routerPort && router && { routerPort, router };
}

/**
 * Returns a transit port's addresses in CIDR notation, including the host bits, such as `169.254.100.1/24`.
 */
export const getTransitPortNetworks = memoizeByIdentity(({ routerPort }: TransitPort): readonly Prefix[] =>
  routerPort.networks.flatMap((network) => parsePrefix(network) ?? []),
);

/** Checks whether a change to an IC-SB port can affect routes. Returns false for a gateway failover. */
export function affectsRoutes(change: RowChange<IcPortBinding>): boolean {
  const columns = [
    "logical_port",
    "transit_switch",
    "availability_zone",
    "address",
    "type",
    "external_ids",
  ] as const;
  return columns.some((column) => isColumnChanged(change, column));
}

/** Returns a router's registered ports by transit switch. Each list is sorted by name. */
const groupTransitPorts = memoizePerPass((view: ZoneView, uuid: Uuid): ReadonlyMap<string, TransitPort[]> => {
  const ports = [...new Set(listCandidateBindings(view, uuid))]
    .flatMap((binding) => resolveOwnTransitPort(view, binding) ?? [])
    .filter(({ router }) => router._uuid === uuid)
    .sort((a, b) => (a.binding.logical_port < b.binding.logical_port ? -1 : 1));
  return groupByKeys(ports, ({ transitSwitch }) => [transitSwitch]);
});

/**
 * Returns IC-SB ports that include those of a router. A router can have thousands of ports, and a zone thousands of
 * IC-SB ports, so the search uses the shorter list.
 */
function listCandidateBindings(view: ZoneView, uuid: Uuid): IcPortBinding[] {
  const { portByZone, portByRouter, portByName } = view.icSbIndexes;
  const routerPorts = view.nb.Logical_Router.get(uuid)?.ports ?? [];
  // The second list adds the ports that another client has reassigned to another zone.
  if (portByZone.count(view.zone) < routerPorts.length)
    return [...portByZone.find(view.zone), ...portByRouter.find(uuid)];
  return view.nb.Logical_Router_Port.follow(routerPorts)
    .flatMap(({ name }) => view.nbIndexes.switchPortByRouterPort.find(name))
    .flatMap(({ name }) => portByName.find(name));
}

const NO_PORTS: readonly TransitPort[] = [];

/** Returns a router's ports on a transit switch, sorted by name. */
export function listTransitPorts(
  view: ZoneView,
  router: LogicalRouter,
  transitSwitch: string,
): readonly TransitPort[] {
  return groupTransitPorts(view, router._uuid).get(transitSwitch) ?? NO_PORTS;
}

/**
 * Checks whether a router port is connected to a transit switch. A port counts as connected even before its
 * IC-SB Port_Binding is created. If it did not, the port's networks would be advertised on the router's other
 * transit switches and withdrawn a moment later.
 */
export function isTransitPort(view: ZoneView, router: LogicalRouter, port: LogicalRouterPort): boolean {
  return [...view.nbIndexes.switchPortByRouterPort.find(port.name)].some((switchPort) => {
    const binding = view.icSbIndexes.portByName.get(switchPort.name);
    if (binding !== undefined && resolveOwnTransitPort(view, binding)?.router === router) return true;
    return isRegistrationPending(view, switchPort, port, binding);
  });
}

/**
 * Checks whether a switch port is about to be registered in IC-SB with a reference to its router. The result
 * must be false if this will never happen. For such a port, OVN's ovn-ic advertises the networks of the
 * connected router port, and this controller must do the same.
 */
function isRegistrationPending(
  view: ZoneView,
  switchPort: LogicalSwitchPort,
  routerPort: LogicalRouterPort,
  binding: IcPortBinding | undefined,
): boolean {
  if (switchPort.type !== "router" || TRANSIT_SWITCH_PORT_OPTION.has(switchPort)) return false;
  if (findTransitSwitchOfPort(view, switchPort) === undefined) return false;
  // northd ignores a router port with an invalid MAC address.
  if (parsePortAddresses(routerPort.mac) === null) return false;
  if (binding === undefined) return true;
  // If a switch port was created before its peer router port, the switch port is initially registered without
  // a peer.
  return view.isOwnRow(binding) && binding.address === "" && !PORT_ROUTER_KEY.has(binding);
}

/**
 * Checks whether a router port is the peer of a switch port that is registered in IC-SB. The router port may
 * already have been deleted.
 *
 * @param batch also considers the switch ports as they were before these changes
 */
export function hasRegisteredPeer(
  view: ZoneView,
  port: LogicalRouterPort,
  batch?: ChangeBatchContext,
): boolean {
  const former = batch && groupFormerPeers(batch).get(port.name);
  return [...view.nbIndexes.switchPortByRouterPort.find(port.name), ...(former ?? [])].some((switchPort) =>
    view.icSbIndexes.portByName.has(switchPort.name),
  );
}

const groupFormerPeers = memoizeByIdentity((batch: ChangeBatchContext) =>
  groupByKeys(batch.listOldRows("nb", "Logical_Switch_Port"), (port) => [ROUTER_PORT_OPTION.get(port)]),
);

/**
 * Returns the transit switches on which a router has registered ports, according to NB or to the `router-id` in
 * IC-SB. The router may already have been deleted from NB.
 */
export const listAttachedTransitSwitches = memoizePerPass(
  (view: ZoneView, router: Uuid): readonly string[] => {
    const recorded = view.icSbIndexes.portByRouter.find(router).map((binding) => binding.transit_switch);
    return [...new Set([...recorded, ...groupTransitPorts(view, router).keys()])];
  },
);

/** Returns a router's ports on all transit switches. */
export function listRouterTransitPorts(view: ZoneView, router: LogicalRouter): TransitPort[] {
  return [...groupTransitPorts(view, router._uuid).values()].flat();
}

/** Returns the UUIDs of the local routers that have an IC-SB port on a transit switch. */
export const listAttachedRouters = memoizePerPass(
  (view: ZoneView, transitSwitch: string): readonly string[] => {
    const bindings = view.icSbIndexes.portBySwitch.find(transitSwitch);
    const uuids = new Set(bindings.flatMap((binding) => findLocalRouterIds(view, binding)));
    return [...uuids].filter((uuid) => view.nb.Logical_Router.get(uuid) !== undefined);
  },
);

/**
 * Returns the UUIDs of the local routers that an IC-SB port can affect: the router that its `router-id` names, which
 * may have been deleted, and the router to which NB connects the port. Normally they are the same. The lookup also
 * succeeds if the port is still registered under the zone's former name.
 */
export function findLocalRouterIds(view: ZoneView, binding: IcPortBinding): string[] {
  const id = PORT_ROUTER_KEY.get(binding);
  if (id === undefined) return [];
  if (binding.availability_zone !== view.zone)
    return view.nb.Logical_Router.get(id) === undefined ? [] : [id];
  const linked = findLinkedRouter(view, view.nbIndexes.switchPortByName.get(binding.logical_port))?.router
    ._uuid;
  return linked === undefined || linked === id ? [id] : [id, linked];
}

/** Checks whether a switch port was added or deleted, or changed its name, type or peer. */
export function isPortLinkChanged(change: RowChange<LogicalSwitchPort>): boolean {
  return (
    isColumnChanged(change, "name") ||
    isColumnChanged(change, "type") ||
    isOptionChanged(change, ROUTER_PORT_OPTION)
  );
}

/** Checks whether `isPortLinkChanged` is true for a switch port that this zone has registered in IC-SB. */
export function isRegisteredLinkChanged(change: RowChange<LogicalSwitchPort>, view: ZoneView): boolean {
  const isRegistered = ({ name }: LogicalSwitchPort) =>
    view.icSbIndexes.portByName.get(name)?.availability_zone === view.zone;
  return isPortLinkChanged(change) && oldAndNewRows(change).some(isRegistered);
}

/** Returns the local routers that a registered switch port can affect. The row may be an old version of the port. */
function findPeerRouterIds(view: ZoneView, port: LogicalSwitchPort): string[] {
  const binding = view.icSbIndexes.portByName.get(port.name);
  if (binding === undefined) return [];
  const linked = findLinkedRouter(view, port)?.router._uuid;
  return [...findLocalRouterIds(view, binding), ...(linked === undefined ? [] : [linked])];
}

/**
 * Returns the peer routers of a changed switch port if `isPortLinkChanged` is true for the change. Changes to
 * the port's tunnel key or state do not affect routes.
 */
export function findRoutersAffectedByPort(view: ZoneView, change: RowChange<LogicalSwitchPort>): string[] {
  return isPortLinkChanged(change)
    ? oldAndNewRows(change).flatMap((port) => findPeerRouterIds(view, port))
    : [];
}

/**
 * Lists the ports that a change has added to or removed from a transit switch, including deleted ports. If the switch's
 * `interconn-ts` key has changed, lists all of its ports.
 */
export function listMovedTransitPorts(
  change: RowChange<LogicalSwitch>,
): readonly Uuid<"Logical_Switch_Port">[] {
  const { old, new: now } = change;
  const [before, after] = [old, now].map((row) => TRANSIT_SWITCH_KEY.get(row));
  if (before === undefined && after === undefined) return [];
  return before === after
    ? symmetricDifference(old?.ports, now?.ports)
    : oldAndNewRows(change).flatMap(({ ports }) => ports);
}

/** Returns the routers that are connected to the ports of `listMovedTransitPorts`. */
export function findRoutersAffectedBySwitch(
  view: ZoneView,
  change: RowChange<LogicalSwitch>,
  batch: ChangeBatchContext,
): readonly string[] {
  const routers = listMovedTransitPorts(change).flatMap((uuid) => {
    const port = view.nb.Logical_Switch_Port.get(uuid) ?? batch.getOldRow("nb", "Logical_Switch_Port", uuid);
    return port === undefined ? [] : findPeerRouterIds(view, port);
  });
  return [...new Set(routers)];
}

/**
 * Finds the registered switch ports that are connected to a router port, and returns the UUIDs of the routers that
 * they can affect. Normally the result identifies the router that owns the router port.
 */
export function findRouterIdsByRouterPort(view: ZoneView, port: LogicalRouterPort): string[] {
  const switchPorts = view.nbIndexes.switchPortByRouterPort.find(port.name);
  return [...new Set(switchPorts.flatMap((switchPort) => findPeerRouterIds(view, switchPort)))];
}

/** Returns the ports of all logical switches whose `interconn-ts` value is `transitSwitch`. */
export function listTransitSwitchPorts(view: ZoneView, transitSwitch: string): LogicalSwitchPort[] {
  return view.nbIndexes.switchByTransitSwitch
    .find(transitSwitch)
    .flatMap(({ ports }) => view.nb.Logical_Switch_Port.follow(ports));
}

/** Returns the transit switch that is connected to a router port in NB, or undefined if there is none. */
export function findTransitSwitchOfRouterPort(view: ZoneView, port: LogicalRouterPort): string | undefined {
  return view.nbIndexes.switchPortByRouterPort
    .find(port.name)
    .map((switchPort) => findMarkedTransitSwitch(view, switchPort))
    .find((name) => name !== undefined);
}

/** Checks whether NB connects a router port to a transit switch. The port need not be registered in IC-SB. */
export function isOnTransitSwitch(view: ZoneView, port: LogicalRouterPort | null | undefined): boolean {
  return port != null && findTransitSwitchOfRouterPort(view, port) !== undefined;
}

export function findMarkedTransitSwitch(
  { nbIndexes }: ZoneView,
  port: LogicalSwitchPort,
): string | undefined {
  return TRANSIT_SWITCH_KEY.get(nbIndexes.switchByPort.get(port._uuid));
}
