/** IC06: what goes before a learned route in a router, and what a learned route should not go before. */

import type { DoctorCheck, Finding, LoadedZone } from "../diagnostics/check.ts";
import { changeNexthopFix, denyRouteFixes, removeOptionFix } from "../diagnostics/fixes.ts";
import type { ZoneDryRun } from "../diagnostics/zone-plan.ts";
import {
  detectNorthdRelease,
  findOutputPort,
  isInAllRouteTables,
  selectBestRoute,
} from "../explain/index.ts";
import type { RowRef, ZoneView } from "../model/index.ts";
import {
  findRoutersByStaticRoute,
  findTransitSwitchOfPort,
  getLearnedRouteSource,
  icRouteRef,
  isLearnedRoute,
  isTransitPort,
  networkKey,
  routerPortRef,
  routerRef,
  STATIC_ROUTES_BY_NETWORK,
} from "../model/index.ts";
import { hostKey } from "../net/port-addresses.ts";
import { parseNexthop } from "../net/prefix.ts";
import type { LogicalRouter, LogicalRouterStaticRoute } from "../schema/nb.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { findPortByAddress, findPortSwitch, findPortWithUnknownAddresses } from "../trace/port-lookup.ts";
import { formatCountedNoun } from "../util/counted-noun.ts";
import { findDuplicateExternalAddresses, findVipsInLearnedNetworks } from "./address-conflicts.ts";
import { findOverridingPolicies } from "./policy-overrides.ts";

export const ROUTE_CONFLICT_CHECKS: readonly DoctorCheck[] = [
  {
    code: "IC0616",
    name: "policy-overrides-route",
    severity: "warning",
    title: "a router's policy decides about packets that a learned route is for",
    findIn: findOverridingPolicies,
  },
  {
    code: "IC0617",
    name: "route-table-without-learned",
    severity: "warning",
    title: "packets of a port go by a route table that learned routes are not in",
    findIn: findRouteTablesWithoutLearned,
  },
  {
    code: "IC0618",
    name: "static-route-shadowed",
    severity: "warning",
    title: "a learned route goes before a static one that somebody wrote",
    findIn: findShadowedStaticRoutes,
  },
  {
    code: "IC0619",
    leadsTo: "IC0610",
    name: "route-loop",
    severity: "error",
    title: "two zones send the packets for a network to each other",
    requires: ["icSb"],
    find: findRoutingLoops,
  },
  {
    code: "IC0620",
    leadsTo: "IC0610",
    name: "nexthop-unreachable",
    severity: "error",
    title: "a static route leads to an address that nobody has on a transit switch",
    findIn: findUnreachableNexthops,
  },
  {
    code: "IC0621",
    name: "duplicate-external-address",
    severity: "info",
    title: "two zones have one address for NAT, or for a load balancer",
    requires: [],
    find: findDuplicateExternalAddresses,
  },
  {
    code: "IC0622",
    name: "vip-shadows-learned-route",
    severity: "warning",
    title: "a load balancer takes packets for an address that is in another zone's network",
    findIn: findVipsInLearnedNetworks,
  },
];

/** The first of a router's learned routes for which something holds. */
function findLearnedRoute(
  { nb }: ZoneView,
  router: LogicalRouter,
  predicate: (route: LogicalRouterStaticRoute) => boolean,
): LogicalRouterStaticRoute | undefined {
  for (const uuid of router.static_routes) {
    const route = nb.Logical_Router_Static_Route.get(uuid);
    if (route !== undefined && isLearnedRoute(route) && predicate(route)) return route;
  }
  return undefined;
}

function* findRouteTablesWithoutLearned({ name: zone, view }: LoadedZone): Generator<Finding> {
  const { release, certain } = detectNorthdRelease(view);
  if (!certain) return;
  for (const router of view.nb.Logical_Router) {
    for (const uuid of router.ports) {
      const port = view.nb.Logical_Router_Port.get(uuid);
      const table = port?.options.get("route_table") ?? "";
      if (port === undefined || table === "" || isTransitPort(view, router, port)) continue;
      const isOut = (route: LogicalRouterStaticRoute) =>
        route.route_table !== table &&
        !isInAllRouteTables(view, router, route, release) &&
        !hasOwnRoute(view, router, table, route.ip_prefix);
      const example = findLearnedRoute(view, router, isOut);
      if (example === undefined) continue;
      const subject = routerPortRef(port);
      yield {
        zone,
        text:
          `what comes in by port ${port.name} goes by route table ${table}, and what router ${router.name} has learned is not in it, ` +
          `${example.ip_prefix} for example`,
        rows: [subject, routerRef(router)],
        fix: [
          {
            ...removeOptionFix({ name: zone, view }, subject, "route_table"),
            when: "its hosts are to reach other zones",
          },
        ],
      };
    }
  }
}

function hasOwnRoute(view: ZoneView, router: LogicalRouter, table: string, prefix: string): boolean {
  return STATIC_ROUTES_BY_NETWORK.find(view, router, networkKey(prefix)).some(
    (route) => route.route_table === table,
  );
}

/** ovn-northd from 25.03 on takes what is connected in another zone for connected. */
function* findShadowedStaticRoutes({ name: zone, view }: LoadedZone): Generator<Finding> {
  for (const router of view.nb.Logical_Router) {
    for (const uuid of router.static_routes) {
      const own = view.nb.Logical_Router_Static_Route.get(uuid);
      if (own === undefined || isLearnedRoute(own)) continue;
      const network = networkKey(own.ip_prefix);
      // As a rule nobody has learned it, and then there is nothing to compare.
      if (view.nbIndexes.routeByNetwork.count(network) < 2) continue;
      const { candidates: contenders, northd } = selectBestRoute(view, router, network);
      const winner = contenders.find(({ kind, best: wins }) => kind === "learned" && wins);
      const loses = contenders.some(({ row, best: wins }) => row.uuid === uuid && !wins);
      const learned = view.nb.Logical_Router_Static_Route.get(winner?.row.uuid ?? "");
      if (!northd.certain || !loses || learned === undefined) continue;
      const row: RowRef = {
        database: "nb",
        table: "Logical_Router_Static_Route",
        uuid,
        name: own.ip_prefix,
      };
      yield {
        zone,
        text:
          `router ${router.name} has a static route to ${own.ip_prefix} via ${own.nexthop}, ` +
          `and sends by ${learned.nexthop}, as it has learned ${learned.ip_prefix} from another zone`,
        rows: [row, routerRef(router)],
        fix: denyRouteFixes("learn", zone, view, router, getLearnedRouteSource(learned), learned.ip_prefix),
      };
    }
  }
}

/**
 * A zone advertises a static route whose next hop is another zone's port: that one learns it, and sends back.
 */
function* findRoutingLoops({ ic, zones }: FleetState): Generator<Finding> {
  const nameOf = (uuid: string) => ic.icSb.Availability_Zone.get(uuid)?.name ?? "";
  for (const route of ic.icSb.Route) {
    if (route.origin !== "static") continue;
    const advertiser = zones.get(nameOf(route.availability_zone));
    const view = advertiser?.view ?? null;
    const source = view?.nb.Logical_Router_Static_Route.get(route.external_ids.get("nb-id") ?? "");
    const routers = view === null || source === undefined ? [] : findRoutersByStaticRoute(view, source);
    const router = routers.find(({ _uuid }) => _uuid === route.external_ids.get("lr-id")) ?? routers[0];
    if (advertiser === undefined || view === null || source === undefined || router === undefined) continue;
    const [next] = ic.icSbIndexes.portByAddress.find(hostKey(source.nexthop) ?? "");
    const other = zones.get(nameOf(next?.availability_zone ?? ""));
    if (next === undefined || other === undefined || other === advertiser) continue;
    const back = other.view?.nbIndexes.routeByNetwork
      .find(networkKey(route.ip_prefix))
      .find((one) => getLearnedRouteSource(one) === route._uuid);
    if (back === undefined) continue;
    yield {
      zone: advertiser.name,
      text:
        `zone ${advertiser.name} sends packets for ${route.ip_prefix} to zone ${other.name} (via ${source.nexthop}), ` +
        `and advertises it: zone ${other.name} has learned it, and sends them back`,
      rows: [icRouteRef(route)],
      fix: denyRouteFixes("adv", advertiser.name, view, router, route._uuid, route.ip_prefix),
    };
  }
}

/** Routes that somebody wrote, by the next hop that they share. */
function* findUnreachableNexthops(
  { name: zone, view }: LoadedZone,
  _planned: ZoneDryRun,
  fleet: FleetState,
): Generator<Finding> {
  for (const router of view.nb.Logical_Router) {
    const routes = router.static_routes.flatMap((uuid) => {
      const route = view.nb.Logical_Router_Static_Route.get(uuid);
      return route === undefined || isLearnedRoute(route) ? [] : [route];
    });
    const lost = new Map<string, LogicalRouterStaticRoute[]>();
    for (const route of routes) {
      const transitSwitch = findSwitchMissingNexthop(fleet, view, router, route);
      if (transitSwitch === null) continue;
      const key = `${route.nexthop} on ${transitSwitch}`;
      lost.set(key, [...(lost.get(key) ?? []), route]);
    }
    for (const [where, [first, ...others]] of lost) {
      if (first === undefined) continue;
      const more =
        others.length === 0 ? "" : ` (and for ${formatCountedNoun(others.length, "more network")})`;
      yield {
        zone,
        text: `router ${router.name} sends packets for ${first.ip_prefix}${more} to ${where}, and nobody there has that address`,
        rows: [first, ...others].map(({ _uuid: uuid, ip_prefix: name }) => ({
          database: "nb",
          table: "Logical_Router_Static_Route",
          uuid,
          name,
        })),
        fix: [first, ...others].map(({ _uuid: uuid }) => changeNexthopFix(zone, uuid)),
      };
    }
  }
}

/** The transit switch on which a route's next hop is to be, if it is certain that nobody has it there. */
function findSwitchMissingNexthop(
  fleet: FleetState,
  view: ZoneView,
  router: LogicalRouter,
  route: LogicalRouterStaticRoute,
): string | null {
  const [port, nexthop] = [findOutputPort(view, router, route), parseNexthop(route.nexthop)];
  if (port === undefined || nexthop === null || !isTransitPort(view, router, port)) return null;
  for (const switchPort of view.nbIndexes.switchPortByRouterPort.find(port.name)) {
    const transitSwitch = findTransitSwitchOfPort(view, switchPort);
    const ls = findPortSwitch(view, switchPort);
    if (transitSwitch === undefined || ls === undefined) continue;
    const isThere = findPortByAddress(fleet, view, ls, nexthop) !== undefined;
    return isThere || findPortWithUnknownAddresses(fleet, view, ls) !== undefined ? null : transitSwitch;
  }
  return null;
}
