/**
 * How routers, switches and ports of this zone hang together with transit switches: questions that several
 * planners ask.
 */
import type { Uuid } from "ovsdb-client-ts";
import { parsePortAddresses } from "../net/port-addresses.ts";
import type { Prefix } from "../net/prefix.ts";
import { parsePrefix } from "../net/prefix.ts";
import type { PortBinding as IcPortBinding, Route as IcRoute } from "../schema/ic-sb.ts";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch, LogicalSwitchPort } from "../schema/nb.ts";
import type { DatapathBinding, LearnedRoute } from "../schema/sb.ts";
import type { Diagnostic, RowRef } from "./diagnostic.ts";
import { joinKey } from "./keys.ts";
import { memoizeByRow, memoizePerPass } from "./memoize.ts";
import type { ChangeBatchContext, RowChange } from "./row-changes.ts";
import { isColumnChanged, isOptionChanged, oldAndNewRows, symmetricDifference } from "./row-changes.ts";
import type { ZoneView } from "./zone-view.ts";
import { isTrue } from "./zone-view.ts";

/**
 * Rows of NB that all claim to stand for one transit switch or router: what is left by a race of controllers,
 * or marked by somebody.
 */
export interface ClaimResolution<R> {
  /** The one that does stand for it. */
  readonly chosen: R | undefined;
  /** Those that can go. */
  readonly redundant: readonly R[];
  /**
   * Those that have ports of somebody else, who may have made and marked them after us: they are left alone.
   */
  readonly foreign: readonly R[];
}

/**
 * Of several, the one with most ports that are not ours to make, then the one with the lowest key, then uuid,
 * stands for a transit switch. Nobody can make such ports again, and ours come back by themselves.
 */
function resolveClaims<R extends { readonly _uuid: Uuid }>(
  rows: Iterable<R>,
  getKey: (row: R) => number,
  countForeignPorts: (row: R) => number,
): ClaimResolution<R> {
  const [chosen, ...others] = sortByTunnelKey(rows, getKey);
  if (others.length === 0 || chosen === undefined) return { chosen, redundant: [], foreign: [] };
  // The sort is stable: of those with as many ports, the order by key stays.
  const [first, ...rest] = [chosen, ...others].sort((a, b) => countForeignPorts(b) - countForeignPorts(a));
  return {
    chosen: first,
    redundant: rest.filter((row) => countForeignPorts(row) === 0),
    foreign: rest.filter((row) => countForeignPorts(row) > 0),
  };
}

/** The logical switches marked as a transit switch's. */
export const resolveSwitchClaims = memoizePerPass(
  (view: ZoneView, transitSwitch: string): ClaimResolution<LogicalSwitch> => {
    const isOwned = (port: LogicalSwitchPort | undefined) => port !== undefined && isManagedSwitchPort(port);
    return resolveClaims(
      view.nbIndexes.switchByTransitSwitch.find(transitSwitch),
      (row) => getRequestedTunnelKey(row.other_config),
      (row) => row.ports.filter((uuid) => !isOwned(view.nb.Logical_Switch_Port.get(uuid))).length,
    );
  },
);

/** The logical switch that stands for a transit switch. */
export function findSwitchForTransitSwitch(view: ZoneView, transitSwitch: string): LogicalSwitch | undefined {
  return resolveSwitchClaims(view, transitSwitch).chosen;
}

/**
 * The transit switch (none or one) of which another logical switch may be chosen, since a port became ours,
 * or ceased to be.
 */
export function findContendedTransitSwitch(
  view: ZoneView,
  { old, new: now }: RowChange<LogicalSwitchPort>,
): string[] {
  // Ports that come or go change the row of their switch.
  if (old === null || now === null || isManagedSwitchPort(old) === isManagedSwitchPort(now)) return [];
  const name = view.nbIndexes.switchByPort.get(now._uuid)?.other_config.get("interconn-ts");
  return name !== undefined && view.nbIndexes.switchByTransitSwitch.find(name).length > 1 ? [name] : [];
}

function isManagedSwitchPort(port: LogicalSwitchPort): boolean {
  return port.type === "remote" || port.options.has("interconn-tsp");
}

/** The logical routers marked as a transit router's. */
export const resolveRouterClaims = memoizePerPass(
  (view: ZoneView, transitRouter: string): ClaimResolution<LogicalRouter> => {
    const isOwned = (port: LogicalRouterPort | undefined) => port?.options.has("interconn-tr") === true;
    return resolveClaims(
      view.nbIndexes.routerByTransitRouter.find(transitRouter),
      (row) => getRequestedTunnelKey(row.options),
      (row) => row.ports.filter((uuid) => !isOwned(view.nb.Logical_Router_Port.get(uuid))).length,
    );
  },
);

/** The logical router that stands for a transit router, chosen as that of a transit switch is. */
export function findRouterForTransitRouter(view: ZoneView, transitRouter: string): LogicalRouter | undefined {
  return resolveRouterClaims(view, transitRouter).chosen;
}

/**
 * The transit router (none or one) of which another logical router may be chosen, since a port became ours,
 * or ceased to be.
 */
export function findContendedTransitRouter(
  view: ZoneView,
  { old, new: now }: RowChange<LogicalRouterPort>,
): string[] {
  if (old === null || now === null || old.options.has("interconn-tr") === now.options.has("interconn-tr"))
    return [];
  const name = view.nbIndexes.routerByPort.get(now._uuid)?.options.get("interconn-tr");
  return name !== undefined && view.nbIndexes.routerByTransitRouter.find(name).length > 1 ? [name] : [];
}

/** Rows by tunnel key, then uuid: of several that should be one, the first is kept. */
export function sortByTunnelKey<R extends { readonly _uuid: Uuid }>(
  rows: Iterable<R>,
  getKey: (row: R) => number | bigint,
): R[] {
  return [...rows].sort((a, b) => Number(getKey(a)) - Number(getKey(b)) || (a._uuid < b._uuid ? -1 : 1));
}

function getRequestedTunnelKey(options: ReadonlyMap<string, string>): number {
  const key = Number(options.get("requested-tnl-key"));
  return Number.isInteger(key) && key > 0 ? key : Number.MAX_SAFE_INTEGER;
}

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
 * The name of the transit switch that a port is on, if it exists, and the switch is the one that stands for
 * it.
 */
export function findTransitSwitchOfPort(view: ZoneView, port: LogicalSwitchPort): string | undefined {
  const ls = view.nbIndexes.switchByPort.get(port._uuid);
  const name = ls?.other_config.get("interconn-ts");
  if (ls === undefined || name === undefined || !view.icNbIndexes.transitSwitchByName.has(name))
    return undefined;
  return findSwitchForTransitSwitch(view, name)?._uuid === ls._uuid ? name : undefined;
}

/**
 * Whether a port of the global database is one of those that an INB Transit_Switch_Port or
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

/** The router that a datapath of SB stands for. */
export function findRouterIdByDatapath(view: ZoneView, uuid: Uuid): Uuid | undefined {
  const datapath = view.sb.Datapath_Binding.get(uuid);
  return datapath === undefined ? undefined : getDatapathRouterId(datapath);
}

/** The router that a datapath stands for, and the one that it stood for before some changes. */
export function findOldAndNewRouterIds(view: ZoneView, batch: ChangeBatchContext, uuid: Uuid): Uuid[] {
  const rows = [view.sb.Datapath_Binding.get(uuid), batch.getOldRow("sb", "Datapath_Binding", uuid)];
  return [...new Set(rows.flatMap((row) => (row === undefined ? [] : (getDatapathRouterId(row) ?? []))))];
}

function getDatapathRouterId({ nb_uuid, external_ids }: DatapathBinding): Uuid | undefined {
  return nb_uuid ?? external_ids.get("logical-router");
}

/**
 * The routers, and the prefixes of what northd has learned for them, of a datapath that stands for another
 * router now.
 */
export function findRoutesAffectedByDatapath(
  view: ZoneView,
  { old, new: now }: RowChange<DatapathBinding>,
): { readonly router: Uuid; readonly prefix: string }[] {
  const routers = [old, now].map((row) => (row === null ? undefined : getDatapathRouterId(row)));
  if (routers[0] === routers[1]) return [];
  const routes = view.sbIndexes.learnedRouteByDatapath.find((old ?? now)?._uuid ?? "");
  return routers.flatMap((router) =>
    router === undefined ? [] : routes.map(({ ip_prefix: prefix }) => ({ router, prefix })),
  );
}

/** The routes that northd learned for a router, by dynamic routing. */
export function listDynamicRoutes(view: ZoneView, router: LogicalRouter): LearnedRoute[] {
  const datapaths = [...view.sbIndexes.datapathByRouter.find(router._uuid)];
  return datapaths.flatMap((datapath) => [...view.sbIndexes.learnedRouteByDatapath.find(datapath._uuid)]);
}

/** Somebody else's switch or router claims to stand for what another one stands for. */
export function describeDuplicateClaim(mark: string, row: RowRef, chosen: RowRef): Diagnostic {
  const summary =
    `${row.table} ${row.name} (${row.uuid}) has ${mark}, as ${chosen.name} (${chosen.uuid}) has: the latter is used, and the former left ` +
    `alone, since it has ports of its own`;
  return {
    reason: "duplicate-transit-marker",
    text: `${summary}. Remove the mark, or move the ports`,
    summary,
    subject: row,
    decidedBy: chosen,
  };
}

export function switchRef(row: LogicalSwitch): RowRef {
  return { database: "nb", table: "Logical_Switch", uuid: row._uuid, name: row.name };
}

export function routerRef(router: LogicalRouter): RowRef {
  return { database: "nb", table: "Logical_Router", uuid: router._uuid, name: router.name };
}

export function routerPortRef(port: LogicalRouterPort): RowRef {
  return { database: "nb", table: "Logical_Router_Port", uuid: port._uuid, name: port.name };
}

export function switchPortRef(port: LogicalSwitchPort): RowRef {
  return { database: "nb", table: "Logical_Switch_Port", uuid: port._uuid, name: port.name };
}

export function icPortRef({ _uuid: uuid, logical_port: name }: IcPortBinding): RowRef {
  return { database: "icSb", table: "Port_Binding", uuid, name };
}

export function icRouteRef(route: IcRoute): RowRef {
  return {
    database: "icSb",
    table: "Route",
    uuid: route._uuid,
    name: `${route.ip_prefix} via ${route.nexthop}`,
  };
}
