/**
 * Optional safety checks, called guards, that restrict which routes a router learns. Each guard is enabled by
 * an option on the router port, the router or NB_Global, in that order of precedence. All guards are off by
 * default. OVN's ovn-ic has no guards.
 */
import type { OptionRef, RowChange, RowRef, TransitPort, ZoneView } from "#core/model/index";
import {
  getTransitPortNetworks,
  isColumnChanged,
  isStrict,
  joinKey,
  listTransitPorts,
  memoizePerPass,
  nbGlobalRef,
  networkKey,
  routerPortRef,
  routerRef,
} from "#core/model/index";
import { parsePortAddressesStrict } from "#core/net/port-addresses";
import type { Address, Prefix } from "#core/net/prefix";
import {
  formatAddress,
  isDefaultRoute,
  isSameAddress,
  parseAddress,
  parseNexthop,
  parsePrefix,
  parseRoutePrefix,
  prefixesOverlap,
} from "#core/net/prefix";
import type { PortBinding, Route } from "#core/schema/ic-sb";
import type { InheritedOption } from "#core/schema/keys/index";
import {
  CHECK_NEXTHOP_OPTION,
  DENY_LEARN_OPTION,
  IGNORE_OVERRIDE_OPTION,
  isTrue,
  MAX_ROUTES_OPTION,
  MIN_IPV4_LENGTH_OPTION,
  MIN_IPV6_LENGTH_OPTION,
  OVERRIDE_CONNECTED_OPTION,
  PROTECT_CONNECTED_OPTION,
  parseOptionNumber,
} from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import { ControllerView } from "#core/sync/plan/controller-view";
import { Quota } from "../shared/quota.ts";
import type { RouteRejection, WarningSink } from "../shared/rejection.ts";
import { getRouteIndexes, listAttachedSwitchNames } from "./tables.ts";

/**
 * Limits the number of routes learned from each zone. Only routes on transit switches that have a local
 * router count toward the limit.
 */
export const ROUTE_QUOTA = new Quota<Route, "routes">({
  resource: "routes",
  option: MAX_ROUTES_OPTION,
  countRows: (view, zone) => view.icSbIndexes.routeByZone.count(zone),
  listRows: (view, zone) => {
    const routes = view.icSbIndexes.routeByZone.find(zone);
    // The monitor condition normally excludes the routes on switches without a local router. With
    // `monitorsOwnedRows`, the replica has those routes too, so they must be filtered here.
    if (!(view instanceof ControllerView && view.monitorsOwnedRows)) return routes;
    const attached = new Set(listAttachedSwitchNames(view));
    return routes.filter((route) => attached.has(route.transit_switch));
  },
  identityColumns: ["ip_prefix"],
  isImported: (view, route) =>
    getRouteIndexes(view)
      .nbRouteBySource.find(route._uuid)
      .some((own) => networkKey(own.ip_prefix) === networkKey(route.ip_prefix)),
});

/**
 * Checks whether a port change may detach this zone from a transit switch whose routes remain in the replica.
 * Those routes then no longer count toward the limit.
 */
export function freesRouteQuota(view: ControllerView, change: RowChange<PortBinding>): boolean {
  if (!view.monitorsOwnedRows || !ROUTE_QUOTA.isSet(view)) return false;
  return change.old?.availability_zone === view.zone && isColumnChanged(change, "transit_switch");
}

/**
 * The optional safety checks on the routes that are learned through a transit port. A field is null if its
 * check is disabled.
 */
interface RouteGuards {
  readonly protectConnected: OptionRef | null;
  readonly checkNexthop: OptionRef | null;
  readonly ignoreOverride: OptionRef | null;
  readonly minLength: { readonly 4: OptionRef | null; readonly 6: OptionRef | null };
}

const getRouteGuards = memoizePerPass((view: ZoneView, port: TransitPort): RouteGuards => {
  const setting = (option: InheritedOption) => resolvePortOption(view, port, option);
  const onlyTrue = (found: OptionRef | null) => (isTrue(found?.value) ? found : null);
  return {
    protectConnected: onlyTrue(setting(PROTECT_CONNECTED_OPTION)),
    checkNexthop: onlyTrue(setting(CHECK_NEXTHOP_OPTION)),
    ignoreOverride: onlyTrue(setting(IGNORE_OVERRIDE_OPTION)),
    minLength: { 4: setting(MIN_IPV4_LENGTH_OPTION), 6: setting(MIN_IPV6_LENGTH_OPTION) },
  };
});

/** Returns an option of a transit port, its router or NB_Global, in that order, or null if none of them has it. */
export function resolvePortOption(
  view: ZoneView,
  port: TransitPort,
  option: InheritedOption,
): OptionRef | null {
  return resolveOption(view, port.router, option, {
    subject: routerPortRef(port.routerPort),
    value: option.getText(port.routerPort),
  });
}

interface PortOption {
  readonly subject: RowRef;
  readonly value: string | undefined;
}

function resolveOption(
  view: ZoneView,
  router: LogicalRouter,
  option: InheritedOption,
  port?: PortOption,
): OptionRef | null {
  const scopes: PortOption[] = [
    ...(port === undefined ? [] : [port]),
    { subject: routerRef(router), value: option.getText(router) },
    { subject: nbGlobalRef(view), value: option.getText(view) },
  ];
  for (const { subject, value } of scopes)
    if (value !== undefined) return { ...subject, option: option.name, value };
  return null;
}

/** The parsers for the columns of an IC-SB route. Each returns null if the text is invalid. */
interface RouteParsers {
  readonly prefix: (text: string) => Prefix | null;
  readonly nexthop: (text: string) => Address | null;
}

/**
 * Returns the parsers for the routes that are offered to a port. By default, they are as lenient as OVN's. A
 * column that a guard inspects is parsed strictly.
 */
export const getRouteParsers = memoizePerPass((view: ZoneView, port: TransitPort): RouteParsers => {
  const { protectConnected, checkNexthop, minLength } = getRouteGuards(view, port);
  const guardsPrefix = (protectConnected ?? minLength[4] ?? minLength[6]) !== null;
  const hasDenyList = (DENY_LEARN_OPTION.get(view) ?? "") !== "";
  return {
    prefix: isStrict(view) || guardsPrefix || hasDenyList ? parsePrefix : parseRoutePrefix,
    nexthop: isStrict(view) || checkNexthop !== null ? parseAddress : parseNexthop,
  };
});

export function checkPrefixLength(
  view: ZoneView,
  plan: WarningSink,
  port: TransitPort,
  prefix: Prefix,
): RouteRejection | null {
  const setting = getRouteGuards(view, port).minLength[prefix.family];
  if (setting === null || isDefaultRoute(prefix)) return null;
  const minLength = parseOptionNumber(setting.value);
  if (minLength === null) {
    const { table, name, option, value } = setting;
    const text = `${table} ${name}: option ${option}: ignoring invalid prefix length "${value}"`;
    plan.warn({ reason: "invalid-option", text, subject: setting, decidedBy: setting });
    return null;
  }
  return prefix.length < minLength ? { reason: "prefix-too-short", decidedBy: setting } : null;
}

export function checkConnectedOverlap(
  view: ZoneView,
  port: TransitPort,
  prefix: Prefix,
): RouteRejection | null {
  const { protectConnected } = getRouteGuards(view, port);
  const { router } = port;
  if (protectConnected === null || isDefaultRoute(prefix)) return null;
  const overlaps = listConnectedNetworks(view, router).some((network) => prefixesOverlap(network, prefix));
  return overlaps ? { reason: "overlaps-connected-network", decidedBy: protectConnected } : null;
}

const listConnectedNetworks = memoizePerPass((view: ZoneView, router: LogicalRouter): readonly Prefix[] =>
  router.ports.flatMap((uuid) => {
    const networks = view.nb.Logical_Router_Port.get(uuid)?.networks ?? [];
    return networks.flatMap((network) => parsePrefix(network) ?? []);
  }),
);

export function checkNexthopZone(
  view: ZoneView,
  port: TransitPort,
  route: Route,
  nexthop: Address,
): RouteRejection | null {
  const { checkNexthop } = getRouteGuards(view, port);
  if (checkNexthop === null) return null;
  const addresses = indexSwitchAddresses(view, route.transit_switch);
  const known = addresses.has(joinKey(route.availability_zone, formatAddress(nexthop)));
  return known ? null : { reason: "nexthop-zone-mismatch", decidedBy: checkNexthop };
}

/**
 * Returns one key for each port address on a transit switch. A key combines the port's zone and the address.
 */
const indexSwitchAddresses = memoizePerPass((view: ZoneView, transitSwitch: string): ReadonlySet<string> => {
  const keys = new Set<string>();
  for (const port of view.icSbIndexes.portBySwitch.find(transitSwitch)) {
    const addresses = parsePortAddressesStrict(port.address);
    for (const address of [...(addresses?.ipv4 ?? []), ...(addresses?.ipv6 ?? [])])
      keys.add(joinKey(port.availability_zone, formatAddress(address)));
  }
  return keys;
});

/**
 * Rejects a route whose next hop is the learning router's own address. Such a route indicates that two zones
 * use the same address.
 */
export function checkNexthopNotOwn(
  view: ZoneView,
  port: TransitPort,
  nexthop: Address,
): RouteRejection | null {
  const ports = listTransitPorts(view, port.router, port.transitSwitch);
  const owner = ports.find((own) =>
    getTransitPortNetworks(own).some((address) => isSameAddress(address, nexthop)),
  );
  if (owner === undefined) return null;
  return { reason: "nexthop-is-own-address", decidedBy: routerPortRef(owner.routerPort) };
}

/** Checks whether a learned route keeps its `override-connected` option. */
export function overridesConnected(view: ZoneView, port: TransitPort, route: Route): boolean {
  return OVERRIDE_CONNECTED_OPTION.get(route) && getRouteGuards(view, port).ignoreOverride === null;
}

/**
 * Checks whether the given safety check on learned routes is enabled for a router or for any of its ports.
 */
export function hasRouteGuard(
  view: ZoneView,
  router: LogicalRouter,
  guard: "connected" | "nexthop",
): boolean {
  const option = guard === "connected" ? PROTECT_CONNECTED_OPTION : CHECK_NEXTHOP_OPTION;
  if (isTrue(resolveOption(view, router, option)?.value)) return true;
  return findRoutersWithPortGuard(view, option).has(router);
}

const findRoutersWithPortGuard = memoizePerPass((view: ZoneView, option: InheritedOption) => {
  const ports = getRouteIndexes(view)
    .nbRouterPortByGuard.find(option.name)
    .filter((port) => isTrue(option.getText(port)));
  return new Set(ports.map((port) => view.nbIndexes.routerByPort.get(port._uuid)));
});
