/**
 * Filters out the planned changes that a zone's OVN release would not make. Such changes are made only by
 * this project's controller or by a newer OVN release.
 *
 * Every deliberate difference needs an entry here. `status`, `doctor` and the verification of write commands all
 * use the result, and the comparison tests fail if OVN's idle controller appears to be behind.
 */

import { isAggregateDiscardRow } from "#analysis/routing/aggregate-discards";
import { isRejectionEnforced } from "#analysis/routing/controller-rules";
import {
  findIcRoutesOnSwitch,
  findRoutersByStaticRoute,
  getLearnedRouteSource,
  getZoneFilter,
  listTransitPorts,
  networkKey,
} from "#core/model/index";
import type { ControllerBehavior } from "#core/model/releases/releases";
import { isPortInEveryZone, listAttachedRouters } from "#core/model/transit/transit-ports";
import { hostKey } from "#core/net/port-addresses";
import { parsePrefix } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import {
  BLACKLIST_OPTION,
  LEARNED_ROUTE_KEY,
  ROUTE_ROUTER_KEY,
  ROUTE_SOURCE_KEY,
  ROUTER_PORT_OPTION,
} from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import type { RowDescription } from "#core/sync/plan/index";
import {
  backendKey,
  evaluateOffers,
  getMonitorIndexes,
  isBackendStopped,
} from "#core/sync/reconcilers/index";
import { findConnectedRouterPort } from "#deployment/ports/resolved-ports";
import {
  detectController,
  hasControllerBehavior,
  hasLinkLocalNexthop,
} from "#deployment/state/controller-release";
import type { LoadedZone } from "#deployment/state/deployment-state";

type Change = Omit<RowDescription, "database"> & { readonly reconciler?: string };

/** A kind of database change that a controller makes only if it has a certain behavior. */
interface Difference {
  readonly behavior: ControllerBehavior;
  readonly matches: (change: Change, zone: LoadedZone) => boolean;
}

const isPlannedBy =
  (name: string) =>
  ({ reconciler }: Change) =>
    reconciler === name;

const DIFFERENCES: readonly Difference[] = [
  { behavior: "service-monitors", matches: isPlannedBy("service-monitors") },
  { behavior: "transit-routers", matches: isPlannedBy("transit-routers") },
  { behavior: "transit-routers", matches: isPlannedBy("transit-router-ports") },
  { behavior: "transit-switch-ports", matches: isPlannedBy("transit-switch-ports") },
  { behavior: "sequence-numbers", matches: isPlannedBy("sequence-numbers") },
  { behavior: "ipv6-deny-list-matches-address", matches: isBlockedByIpv6DenyList },
  { behavior: "advertises-on-every-port", matches: isSecondAdvertisement },
  { behavior: "advertises-every-router", matches: isAdvertisementOnSharedSwitch },
  { behavior: "advertises-discard-routes", matches: isDiscardAdvertisement },
  {
    behavior: "connected-routes-in-route-tables",
    matches: ({ table, action, columns }) =>
      table === "Route" &&
      action === "insert" &&
      columns.origin?.new === "connected" &&
      Boolean(columns.route_table?.new),
  },
  { behavior: "deletes-duplicate-learned-routes", matches: isMaintainedLearnedRoute },
  // The check `route-invalid` reports the routes of these two entries.
  { behavior: "withdraws-link-local-routes", matches: isWithdrawalOf(hasLinkLocalNexthop) },
  {
    behavior: "withdraws-invalid-routes",
    matches: isWithdrawalOf(({ ip_prefix }) => parsePrefix(ip_prefix) === null),
  },
  { behavior: "withholds-aggregate-discard-routes", matches: isAdvertisedAggregateDiscard },
  {
    behavior: "router-id-in-routes",
    matches: ({ table, action, columns }) =>
      table === "Route" &&
      action === "update" &&
      Object.keys(columns).every((column) => column === "external_ids:lr-id"),
  },
  { behavior: "router-id-in-routes", matches: isLearnedFromOwnZone },
  { behavior: "updates-all-columns", matches: isUnmaintainedUpdate },
  {
    behavior: "registers-port-without-router-port",
    matches: isRegistrationOf((port) => port.type === "router" && !ROUTER_PORT_OPTION.has(port)),
  },
  { behavior: "registers-switch-ports", matches: isRegistrationOf(({ type }) => type === "switch") },
  { behavior: "registers-router-ports-without-chassis", matches: isBindingOfRouterPortInEveryZone },
  { behavior: "reports-stopped-backends", matches: isStatusOfStoppedBackend },
  { behavior: "requests-monitors-per-zone", matches: isSecondMonitorRequest },
  { behavior: "keeps-ports-of-missing-chassis", matches: isOwnPortOfMissingChassis },
];

/** The stale rows that OVN's controller leaves behind. They are reported, but waiting does not remove them. */
const LEFTOVERS: readonly Difference[] = [
  { behavior: "withdraws-routes-of-deleted-ports", matches: isRouteOfDeletedPort },
  { behavior: "withdraws-routes-of-retyped-ports", matches: isRouteOfRetypedPort },
  { behavior: "deletes-routes-of-detached-router", matches: isRouteOfDetachedRouter },
  {
    behavior: "deletes-aggregate-discard-routes",
    matches: ({ uuid }, { view }) => isAggregateDiscardRow(view, { uuid: uuid ?? "" }),
  },
  { behavior: "deletes-transit-router-port-bindings", matches: isPortOfExistingTransitRouter },
];

/** Returns the changes that the zone's own controller would also make. */
export function omitOvnDifferences<C extends Change>(zone: LoadedZone, changes: readonly C[]): readonly C[] {
  const differences = DIFFERENCES.filter(({ behavior }) => !hasControllerBehavior(zone, behavior));
  return changes.filter((change) => !differences.some(({ matches }) => matches(change, zone)));
}

/** Returns whether a change deletes a stale row that the zone's own controller leaves behind. */
export function isOvnLeftover(zone: LoadedZone, change: Change): boolean {
  if (change.action !== "delete") return false;
  return LEFTOVERS.some(
    ({ behavior, matches }) => !hasControllerBehavior(zone, behavior) && matches(change, zone),
  );
}

/** Matches an advertised route on a transit switch on which its zone has no port that leads to a router. */
function isRouteOfDeletedPort({ uuid }: Change, { view }: LoadedZone): boolean {
  const route = view.icSb.Route.get(uuid);
  if (route === undefined) return false;
  const ports = view.icSbIndexes.portBySwitch.find(route.transit_switch);
  return !ports.some((port) => view.isOwnRow(port) && findConnectedRouterPort(view, port.logical_port));
}

/** Matches an advertised route whose next hop is behind a switch port that is no longer of type `router`. */
function isRouteOfRetypedPort({ uuid }: Change, { view: { icSb, nbIndexes } }: LoadedZone): boolean {
  return nbIndexes.routerPortByAddress
    .find(hostKey(icSb.Route.get(uuid)?.nexthop ?? ""))
    .flatMap(({ name }) => nbIndexes.switchPortByRouterPort.find(name))
    .some(({ type }) => type !== "router");
}

/** Matches a learned route of a router that has no transit port with an address. */
function isRouteOfDetachedRouter({ uuid }: Change, { view }: LoadedZone): boolean {
  const route = view.nb.Logical_Router_Static_Route.get(uuid);
  if (route === undefined) return false;
  return findRoutersByStaticRoute(view, route)
    .flatMap((router) => view.icSbIndexes.portByRouter.find(router._uuid))
    .every(({ address }) => address === "");
}

function isPortOfExistingTransitRouter({ uuid }: Change, { view }: LoadedZone): boolean {
  const { icNb, icSb } = view;
  return icNb.Transit_Router.get(icSb.Port_Binding.get(uuid)?.nb_ic_uuid) !== undefined;
}

/**
 * Matches the deletion of a learned route if the route is still advertised and is accepted by the zone's
 * controller. Also matches the deletion of duplicates of such a route.
 */
function isMaintainedLearnedRoute({ table, action, uuid }: Change, zone: LoadedZone): boolean {
  const { view } = zone;
  if (table !== "Logical_Router_Static_Route" || action !== "delete") return false;
  const row = view.nb.Logical_Router_Static_Route.get(uuid);
  const source = row && view.icSb.Route.get(getLearnedRouteSource(row));
  if (row === undefined || source?.ip_prefix !== row.ip_prefix || source.nexthop !== row.nexthop)
    return false;
  return findRoutersByStaticRoute(view, row)
    .flatMap((router) => evaluateOffers(view, router, source))
    .some(({ evaluations }) =>
      evaluations.every(
        ({ rejection }) => rejection === null || !isRejectionEnforced(zone, rejection.reason),
      ),
    );
}

/**
 * Matches a new copy of one of the zone's own routes. A release that does not read `lr-id` never learns such a route,
 * and does not update an `lr-id` that another controller has left.
 */
function isLearnedFromOwnZone({ table, action, columns }: Change, { view }: LoadedZone): boolean {
  if (table !== "Logical_Router_Static_Route" || action !== "insert") return false;
  const source = view.icSb.Route.get(getExternalId(columns, LEARNED_ROUTE_KEY.name));
  return source !== undefined && view.isOwnRow(source);
}

/** Matches the deletion of certain routes from IC-SB. */
function isWithdrawalOf(isSelected: (route: Route) => boolean): Difference["matches"] {
  return ({ table, action, uuid }, { view }) => {
    const route = table === "Route" && action === "delete" ? view.icSb.Route.get(uuid) : undefined;
    return route !== undefined && isSelected(route);
  };
}

/** The columns that OVN's controller does not update in an existing row. */
const UNMAINTAINED_COLUMNS =
  /^(options:(override-connected|requested-encap-ip|ic-encap-ip)|other_config:ic-vxlan_mode|source_availability_zone)$/;

function isUnmaintainedUpdate(change: Change): boolean {
  const isRouterPort = isPlannedBy("transit-router-ports")(change);
  return (
    change.action === "update" &&
    Object.keys(change.columns).every(
      (column) => UNMAINTAINED_COLUMNS.test(column) || (isRouterPort && column === "address"),
    )
  );
}

/** Matches an update of only the status of a stopped backend. IC0223 reports the backend. */
function isStatusOfStoppedBackend({ uuid, columns }: Change, { view }: LoadedZone): boolean {
  const request = view.icSb.Service_Monitor.get(uuid);
  if (request === undefined || Object.keys(columns).join() !== "status") return false;
  const requests = getMonitorIndexes(view).icSbMonitorByBackend.find(backendKey(request));
  return requests.some((other) => isBackendStopped(view, other));
}

/** Matches a new request for a service monitor that IC-SB already has from another zone, or from a former name. */
function isSecondMonitorRequest({ table, action, name, columns }: Change, { view }: LoadedZone): boolean {
  if (table !== "Service_Monitor" || action !== "insert") return false;
  const identity = ["ip", "port", "protocol", "src_ip", "target_availability_zone"] as const;
  const requests = getMonitorIndexes(view).icSbMonitorByPort.find(name);
  return requests.some((request) => identity.every((column) => request[column] === columns[column]?.new));
}

/** Matches the creation of a declared port of the zone whose chassis is missing. IC0413 reports the chassis. */
function isOwnPortOfMissingChassis({ table, action, name }: Change, { view }: LoadedZone): boolean {
  if (action !== "insert" || (table !== "Logical_Router_Port" && table !== "Logical_Switch_Port"))
    return false;
  const { transitRouterPortByName, transitSwitchPortByName } = view.icNbIndexes;
  const chassis = (transitRouterPortByName.get(name) ?? transitSwitchPortByName.get(name))?.chassis || null;
  const isOwn = view.icSbIndexes.portByName.get(name)?.availability_zone === view.zone;
  return isOwn && chassis !== null && !view.sbIndexes.chassisByName.has(chassis);
}

/** Matches a write to the IC-SB row of a transit router port without a chassis. IC0413 reports a missing row. */
function isBindingOfRouterPortInEveryZone({ table, name }: Change, { view }: LoadedZone): boolean {
  return (
    table === "Port_Binding" &&
    view.icNbIndexes.transitRouterPortByName.has(name) &&
    isPortInEveryZone(view, name)
  );
}

/** Matches the registration of certain switch ports in IC-SB. */
function isRegistrationOf(isSelected: (port: LogicalSwitchPort) => boolean): Difference["matches"] {
  return ({ table, action, name }, { view }) => {
    if (table !== "Port_Binding" || action !== "insert") return false;
    const port = view.nbIndexes.switchPortByName.get(name);
    return port !== undefined && isSelected(port);
  };
}

/**
 * Matches a new IPv6 route if its prefix is at least as long as the prefix of an IPv6 deny list entry. Old
 * OVN releases compare only the prefix lengths.
 */
function isBlockedByIpv6DenyList({ action, columns }: Change, { view }: LoadedZone): boolean {
  const prefix = action === "insert" ? parsePrefix(String(columns.ip_prefix?.new)) : null;
  if (prefix?.family !== 6) return false;
  const { prefixes } = getZoneFilter(view, BLACKLIST_OPTION).list;
  return prefixes.some(({ family, length }) => family === 6 && length <= prefix.length);
}

/**
 * Matches a duplicate advertisement: the router has several ports on one transit switch, and the route is
 * already advertised on that switch.
 */
function isSecondAdvertisement({ table, action, columns }: Change, { view }: LoadedZone): boolean {
  if (table !== "Route" || action !== "insert") return false;
  const prefix = String(columns.ip_prefix?.new);
  const transitSwitch = String(columns.transit_switch?.new);
  const router = view.nb.Logical_Router.get(getExternalId(columns, ROUTE_ROUTER_KEY.name));
  if (router === undefined || listTransitPorts(view, router, transitSwitch).length < 2) return false;
  return findIcRoutesOnSwitch(view, transitSwitch, networkKey(prefix)).some((route) => view.isOwnRow(route));
}

/** Matches a new route on a transit switch with several of the zone's routers. IC0912 reports it if the release is known. */
function isAdvertisementOnSharedSwitch({ table, action, columns }: Change, zone: LoadedZone): boolean {
  if (table !== "Route" || action !== "insert" || detectController(zone).release === null) return false;
  return listAttachedRouters(zone.view, String(columns.transit_switch?.new)).length > 1;
}

function isDiscardAdvertisement({ table, action, columns }: Change, { view }: LoadedZone): boolean {
  if (table !== "Route" || action !== "insert") return false;
  return (
    view.nb.Logical_Router_Static_Route.get(getExternalId(columns, ROUTE_SOURCE_KEY.name))?.nexthop ===
    "discard"
  );
}

/** Matches the deletion of a route that OVN advertises for the discard route of a former aggregate. */
function isAdvertisedAggregateDiscard({ table, action, uuid }: Change, { view }: LoadedZone): boolean {
  const route = table === "Route" && action === "delete" ? view.icSb.Route.get(uuid) : undefined;
  return isAggregateDiscardRow(view, { uuid: ROUTE_SOURCE_KEY.get(route) ?? "" });
}

function getExternalId(columns: Change["columns"], key: string): string {
  const ids = columns.external_ids?.new;
  const pairs = typeof ids === "object" && ids !== null ? Object.entries(ids) : [];
  return String(pairs.find(([name]) => name === key)?.[1] ?? "");
}
