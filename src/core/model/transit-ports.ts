/** Relates this zone's chassis, routers and ports to the ports of transit switches. */
import type { Uuid } from "ovsdb-client-ts";
import { parsePortAddresses } from "../net/port-addresses.ts";
import type { Prefix } from "../net/prefix.ts";
import { parsePrefix } from "../net/prefix.ts";
import type { PortBinding as IcPortBinding } from "../schema/ic-sb.ts";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "../schema/nb.ts";
import { joinKey } from "./keys.ts";
import { memoizeByRow, memoizePerPass } from "./memoize.ts";
import type { ChangeBatchContext, RowChange } from "./row-changes.ts";
import { isColumnChanged, isOptionChanged, oldAndNewRows, symmetricDifference } from "./row-changes.ts";
import { findTransitSwitchOfPort } from "./transit-claims.ts";
import type { ZoneView } from "./zone-view.ts";
import { isTrue } from "./zone-view.ts";

/** Whether a chassis of that name is this zone's own. */
export function isLocalChassis(view: ZoneView, name: string): boolean {
  const chassis = view.sbIndexes.chassisByName.get(name);
  return chassis !== undefined && !isTrue(chassis.other_config.get("is-remote"));
}

/** Whether a zone knows gateways of other ones. */
export function hasRemoteChassis(view: ZoneView): boolean {
  return [...view.sb.Chassis].some(({ name }) => !isLocalChassis(view, name));
}

/**
 * Whether a port of the global database is one of those that an IC-NB Transit_Switch_Port or
 * Transit_Router_Port asks for.
 */
export function isIcNbManagedPort(view: ZoneView, name: string, port: IcPortBinding | undefined): boolean {
  return port?.type === "transit-router-port" || view.icNbIndexes.transitSwitchPortByName.has(name);
}

/** A router's port on a transit switch, as routes see it. */
export interface TransitPort {
  readonly binding: IcPortBinding;
  readonly transitSwitch: string;
  readonly routerPort: LogicalRouterPort;
  readonly router: LogicalRouter;
}

/** What a local port of the global database means for routes; undefined if nothing. */
export function resolveOwnTransitPort(view: ZoneView, binding: IcPortBinding): TransitPort | undefined {
  return view.isOwnRow(binding) ? resolveTransitPort(view, binding) : undefined;
}

/**
 * The same, whatever zone's row holds the port. Any zone can write a row that names a port of a router here;
 * only one that is on that transit switch here counts, or its router would learn by a port to somewhere else.
 */
export function resolveTransitPort(view: ZoneView, binding: IcPortBinding): TransitPort | undefined {
  if (binding.type === "transit-router-port") return undefined;
  const routerId = binding.external_ids.get("router-id");
  const router = routerId === undefined ? undefined : view.nb.Logical_Router.get(routerId);
  const switchPort = view.nbIndexes.switchPortByName.get(binding.logical_port);
  if (router === undefined || switchPort?.type !== "router") return undefined;
  const parentSwitch = view.nbIndexes.switchByPort.get(switchPort._uuid);
  if (parentSwitch?.other_config.get("interconn-ts") !== binding.transit_switch) return undefined;
  const name = switchPort.options.get("router-port");
  const routerPort = name === undefined ? undefined : view.nbIndexes.routerPortByName.get(name);
  if (routerPort === undefined) return undefined;
  return { binding, transitSwitch: binding.transit_switch, routerPort, router };
}

/** The networks of a router's port on a transit switch, with its own addresses as host bits. */
export const getTransitPortNetworks = memoizeByRow(({ routerPort }: TransitPort): readonly Prefix[] =>
  routerPort.networks.flatMap((network) => parsePrefix(network) ?? []),
);

/** Whether more of a port has changed than how it is reached: when a gateway fails, no route changes. */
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

/** A router's ports on one transit switch, in a fixed order. */
export const listTransitPorts = memoizePerPass(
  (view: ZoneView, router: LogicalRouter, transitSwitch: string): readonly TransitPort[] => {
    const bindings = view.icSbIndexes.portByRouterAndSwitch.find(joinKey(router._uuid, transitSwitch));
    const ports = [...bindings].flatMap((binding) => resolveOwnTransitPort(view, binding) ?? []);
    return ports.sort((a, b) => (a.binding.logical_port < b.binding.logical_port ? -1 : 1));
  },
);

/**
 * Checks whether a router port connects its router to a transit switch. A port also counts while it is waiting
 * for its IC-SB Port_Binding; otherwise its networks would be advertised on the router's other transit
 * switches and withdrawn a moment later.
 */
export function isTransitPort(view: ZoneView, router: LogicalRouter, port: LogicalRouterPort): boolean {
  return [...view.nbIndexes.switchPortByRouterPort.find(port.name)].some((switchPort) => {
    const binding = view.icSbIndexes.portByName.get(switchPort.name);
    if (binding !== undefined && resolveOwnTransitPort(view, binding)?.router === router) return true;
    return isRegistrationPending(view, switchPort, port, binding);
  });
}

/**
 * Checks whether IC-SB is going to link a switch port to its router. OVN advertises the networks of a router
 * port that is never linked, so those cases must return false here to end in the same routes.
 */
function isRegistrationPending(
  view: ZoneView,
  switchPort: LogicalSwitchPort,
  routerPort: LogicalRouterPort,
  binding: IcPortBinding | undefined,
): boolean {
  if (switchPort.type !== "router" || switchPort.options.has("interconn-tsp")) return false;
  if (findTransitSwitchOfPort(view, switchPort) === undefined) return false;
  // northd ignores a router port with an invalid MAC address.
  if (parsePortAddresses(routerPort.mac) === null) return false;
  if (binding === undefined) return true;
  // A switch port that is older than its router port is registered without a peer at first.
  return view.isOwnRow(binding) && binding.address === "" && !binding.external_ids.has("router-id");
}

/**
 * Whether a router port, which may be gone, is or was the peer of a port that is known in the global
 * database.
 */
export function hasRegisteredPeer(view: ZoneView, port: LogicalRouterPort): boolean {
  return [...view.nbIndexes.switchPortByRouterPort.find(port.name)].some((switchPort) =>
    view.icSbIndexes.portByName.has(switchPort.name),
  );
}

/** The transit switches on which the global database knows ports of this zone's router, which may be gone. */
export function listAttachedTransitSwitches(view: ZoneView, router: Uuid): string[] {
  const bindings = [...view.icSbIndexes.portByRouter.find(router)];
  return [...new Set(bindings.map((binding) => binding.transit_switch))];
}

/** The uuids of this zone's routers that the global database knows on a transit switch; some may be gone. */
export const listAttachedRouters = memoizePerPass(
  (view: ZoneView, transitSwitch: string): readonly string[] => {
    const bindings = view.icSbIndexes.portBySwitch.find(transitSwitch);
    return [...new Set(bindings.flatMap((binding) => findLocalRouterIds(view, binding)))];
  },
);

/**
 * The router (none or one) of a port of the global database, if that is this zone's: by its row, or because
 * the router is here, when the row of the zone's former name still holds the port.
 */
export function findLocalRouterIds(view: ZoneView, binding: IcPortBinding): string[] {
  const id = binding.external_ids.get("router-id");
  if (id === undefined) return [];
  const isOwned = binding.availability_zone === view.zone || view.nb.Logical_Router.get(id) !== undefined;
  return isOwned ? [id] : [];
}

/** Whether a switch port came, went, or has another name, type or peer. */
export function isPortLinkChanged(change: RowChange<LogicalSwitchPort>): boolean {
  return (
    isColumnChanged(change, "name") ||
    isColumnChanged(change, "type") ||
    isOptionChanged(change, "router-port")
  );
}

/** The router (none or one) that the global database knows behind a switch port. */
function findPeerRouterIds(view: ZoneView, port: LogicalSwitchPort): string[] {
  const binding = view.icSbIndexes.portByName.get(port.name);
  return binding === undefined ? [] : findLocalRouterIds(view, binding);
}

/** The same of a port that may lead elsewhere now: its key and its state are nothing to routes. */
export function findRoutersAffectedByPort(view: ZoneView, change: RowChange<LogicalSwitchPort>): string[] {
  return isPortLinkChanged(change)
    ? oldAndNewRows(change).flatMap((port) => findPeerRouterIds(view, port))
    : [];
}

/** The same of ports that came to a transit switch or left it; of all, if it stands for another one now. */
export function findRoutersAffectedBySwitch(
  view: ZoneView,
  change: RowChange<LogicalSwitch>,
  batch: ChangeBatchContext,
): readonly string[] {
  const { old, new: now } = change;
  const [before, after] = [old, now].map((row) => row?.other_config.get("interconn-ts"));
  if (before === undefined && after === undefined) return [];
  const uuids =
    before === after
      ? symmetricDifference(old?.ports, now?.ports)
      : oldAndNewRows(change).flatMap(({ ports }) => [...ports]);
  const routers = uuids.flatMap((uuid) => {
    const port = view.nb.Logical_Switch_Port.get(uuid) ?? batch.getOldRow("nb", "Logical_Switch_Port", uuid);
    return port === undefined ? [] : findPeerRouterIds(view, port);
  });
  return [...new Set(routers)];
}

/**
 * The routers that the global database knows behind the switch ports which lead to a router port: as a rule,
 * the port's own.
 */
export function findRouterIdsByRouterPort(view: ZoneView, port: LogicalRouterPort): string[] {
  const switchPorts = view.nbIndexes.switchPortByRouterPort.find(port.name);
  return [...new Set(switchPorts.flatMap((switchPort) => findPeerRouterIds(view, switchPort)))];
}
