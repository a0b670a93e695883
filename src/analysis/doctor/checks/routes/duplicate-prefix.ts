import {
  formatRouteTenant,
  formatRouteTenants,
  getAdvertisedNetworks,
  getZoneName,
  hasRouteFromZone,
  MAX_FINDINGS,
} from "#analysis/doctor/facts/routes/advertised-networks";
import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import { getEdgeNetworks } from "#analysis/routing/edge-networks";
import {
  findRoutersByStaticRoute,
  icRouteRef,
  isAggregateRoute,
  isDynamicIcRoute,
  isLearnedRoute,
  networkKey,
  STATIC_ROUTES_BY_NETWORK,
} from "#core/model/index";
import { resolveRouteNexthop } from "#core/model/routing/next-hops";
import { isStaticOrigin } from "#core/model/tables/southbound-enumerations";
import type { Route } from "#core/schema/ic-sb";
import { OVERRIDE_CONNECTED_OPTION, ROUTE_SOURCE_KEY, ROUTE_TAG_KEY } from "#core/schema/keys/index";
import { groupByKeys, selectDistinct } from "#core/util/group-by";
import type { DomainRows } from "#deployment/domains/domain-rows";
import { findRoutingDomain } from "#deployment/domains/routing-domains";
import { hasTagRules } from "#deployment/domains/shared-transits";
import { findAdvertisingTenant, listTenantViews } from "#deployment/domains/tenant-views";
import type { DeploymentState } from "#deployment/state/deployment-state";

export const duplicatePrefix = defineCheck({
  code: "IC0608",
  name: "duplicate-prefix",
  subject: "tenant",
  severity: "warning",
  title: "multiple zones advertise the same prefix",
  requires: ["icSb"],
  find: (deployment) =>
    listTenantViews(deployment).flatMap((domain) => [...findDuplicates(deployment, domain)]),
});

function* findDuplicates(deployment: DeploymentState, domain: DomainRows): Generator<Finding> {
  const getSortKey = (route: Route) =>
    `${getZoneName(deployment, route)} ${formatRouteTenant(deployment, route)}`;
  let found = 0;
  const byNetwork = groupByKeys(domain.listRoutes(), ({ ip_prefix }) => [networkKey(ip_prefix)]);
  for (const network of getAdvertisedNetworks(domain).keys()) {
    const routes = selectRivals(deployment, byNetwork.get(network) ?? []);
    // The check `aggregate-overlaps` reports identical aggregates.
    if (routes.length < 2 || routes.every(isAggregateRoute)) continue;
    // Zones that have the same route from their own BGP sessions back each other up.
    if (routes.every(isDynamicIcRoute)) continue;
    if (isSeparatedByTags(deployment, domain, network, routes)) continue;
    const [first, ...others] = routes
      .filter((route) => !leadsToAdvertiser(deployment, route, routes))
      .sort((left, right) => (getSortKey(left) < getSortKey(right) ? -1 : 1));
    if (first === undefined || others.length === 0) continue;
    found++;
    if (found > MAX_FINDINGS) continue;
    // If the routes have different origins, include the origins in the message. A static route to another
    // zone's connected network is usually obsolete.
    const differ = others.some(({ origin }) => origin !== first.origin);
    const zones = [first, ...others].map(
      (route) => `${getZoneName(deployment, route)}${differ ? ` (${route.origin})` : ""}`,
    );
    const overriding = findIntendedOverride([first, ...others]);
    const effect =
      overriding === undefined
        ? "traffic may reach any of them"
        : `zone ${getZoneName(deployment, overriding)} sets ${OVERRIDE_CONNECTED_OPTION.name}`;
    const [only, ...more] = new Set(zones);
    const subject =
      more.length === 0 ? `several tenants in zone ${only}` : `zones ${[only, ...more].join(" and ")}`;
    yield {
      zone: null,
      ...(overriding && { severity: "note" }),
      text: `${subject} advertise the same prefix ${network} on ${formatRouteTenants(deployment, [first, ...others])}: ${effect}`,
      rows: [first, ...others].map(icRouteRef),
      key: [
        formatRouteTenant(deployment, first),
        network,
        ...new Set([first, ...others].map((route) => getZoneName(deployment, route))),
      ],
      fix: [],
    };
  }
}

/** Keeps one route for each tenant in each zone. */
function selectRivals(deployment: DeploymentState, routes: readonly Route[]): readonly Route[] {
  if (routes.length < 2) return routes;
  const byTenant = groupByKeys(routes, (route) => [findAdvertisingTenant(deployment, route)]);
  return [...byTenant.values()].flatMap((own) => selectDistinct(own, (route) => route.availability_zone));
}

/**
 * Checks whether each route has its own tag, and no router has a route to more than one of the networks. A
 * service that learns the tags of several tenants can filter their equal prefixes.
 */
function isSeparatedByTags(
  deployment: DeploymentState,
  domain: DomainRows,
  network: string,
  routes: readonly Route[],
): boolean {
  const tags = new Set(routes.flatMap((route) => ROUTE_TAG_KEY.get(route) ?? []));
  // The learned routes of a zone that was not read cannot be checked. Its routers are assumed to filter by
  // tag only if route tags define tenants on the switch.
  const isVisible = ({ transit_switch: name }: Route) =>
    hasTagRules(deployment, name) ||
    findRoutingDomain(deployment, { kind: "transit-switch", name })?.complete;
  if (tags.size < routes.length || !routes.every(isVisible)) return false;
  return domain.listRouters().every(({ view, router }) => {
    const learned = STATIC_ROUTES_BY_NETWORK.find(view, router, network).filter(isLearnedRoute);
    return learned.length <= (getEdgeNetworks(view, router).has(network) ? 0 : 1);
  });
}

/** Returns the route that is meant to override the other route of a pair. Any further route is still a duplicate. */
function findIntendedOverride(routes: readonly Route[]): Route | undefined {
  // Only on a static route does `override-connected` show the operator's intent. A controller also sets the
  // option by itself, on its copies of connected routes for route tables.
  const overriding = routes.filter(
    (route) => isStaticOrigin(route.origin) && OVERRIDE_CONNECTED_OPTION.get(route),
  );
  return routes.length === 2 && overriding.length === 1 ? overriding[0] : undefined;
}

/**
 * Checks whether an IC-SB route only forwards traffic to another zone that advertises the same network. Such
 * a route originates from a static route with a next hop in the other zone, so both paths lead to that zone.
 */
function leadsToAdvertiser(deployment: DeploymentState, route: Route, routes: readonly Route[]): boolean {
  if (!isStaticOrigin(route.origin)) return false;
  const view = deployment.loadedZones.get(getZoneName(deployment, route))?.view;
  const source = view?.nb.Logical_Router_Static_Route.get(ROUTE_SOURCE_KEY.get(route));
  if (view === undefined || source === undefined) return false;
  return findRoutersByStaticRoute(view, source).some((router) => {
    const hop = resolveRouteNexthop(view, router, source);
    if (hop.kind !== "transit-switch") return false;
    const zone = hop.binding.availability_zone;
    return zone !== route.availability_zone && hasRouteFromZone(routes, zone);
  });
}
