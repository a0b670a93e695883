/**
 * Matches the routes and the routers of a transit switch by tag, so that the work for tenants that share a switch
 * grows with their routes instead of with the product of routes and routers.
 *
 * A router skips a route only if the learning rules are certain to reject it at each port with the reason `tag`. A
 * route that an earlier rule may reject is still evaluated, because that rule has another reason and may warn.
 */
import { isUuid } from "ovsdb-client-ts";
import type { ZoneView } from "#core/model/index";
import {
  defineIndexes,
  groupByKeys,
  isLearnedRoute,
  joinKey,
  listAttachedRouters,
  listAttachedTransitSwitches,
  listTransitPorts,
  memoizePerPass,
  networkKey,
  STATIC_ROUTES_BY_NETWORK,
} from "#core/model/index";
import {
  isLinkLocalNexthop,
  parseAddress,
  parseNexthop,
  parsePrefix,
  parseRoutePrefix,
} from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import { ROUTE_ROUTER_KEY, ROUTE_TAG_KEY } from "#core/schema/keys/index";
import { isLearningEnabled } from "./learning-rules.ts";
import { getTagRules } from "./tag-rules.ts";

/**
 * A label is an index key that matches routes with routers: a router with `allow:` rules evaluates only the
 * routes that share a label with it. Malformed routes have this label, and so does every such router.
 */
const MALFORMED_LABEL = "malformed";

const toTagLabel = (tag: string) => joinKey("tag", tag);

/** @param uuid the advertising router, or the advertising zone if the route names no router */
const toOriginLabel = (uuid: string) => joinKey("origin", uuid);

/** Returns the labels by which routers select a route. */
function listRouteLabels(route: Route): string[] {
  if (!isWellFormed(route)) return [MALFORMED_LABEL];
  const origin = toOriginLabel(ROUTE_ROUTER_KEY.get(route) ?? route.availability_zone);
  const tag = ROUTE_TAG_KEY.get(route);
  return tag === undefined ? [origin] : [origin, toTagLabel(tag)];
}

const getRouteLabels = memoizePerPass((_: ZoneView, route: Route) => listRouteLabels(route));

/** Checks whether a route is valid for every port, whether the port parses it strictly or as OVN does. */
function isWellFormed(route: Route): boolean {
  const routerId = ROUTE_ROUTER_KEY.get(route);
  return (
    (routerId === undefined || isUuid(routerId.toLowerCase())) &&
    [parsePrefix(route.ip_prefix), parseRoutePrefix(route.ip_prefix)].every((prefix) => prefix !== null) &&
    [parseAddress(route.nexthop), parseNexthop(route.nexthop)].every(
      (nexthop) => nexthop !== null && !isLinkLocalNexthop(nexthop),
    )
  );
}

const getTagIndexes = defineIndexes(({ nb, icSb }) => ({
  routerPortByTagAction: nb.Logical_Router_Port.indexBy("tag action", (port) => getTagRules(port)?.action),
  routeBySwitchAndLabel: icSb.Route.indexBy("switch and label", (route) =>
    listRouteLabels(route).map((label) => joinKey(route.transit_switch, label)),
  ),
}));

/** Checks whether any router can skip routes. Reads no rows, so that other zones do not pay for the index. */
const usesAllowRules = memoizePerPass(
  (view: ZoneView) => isLearningEnabled(view) && getTagIndexes(view).routerPortByTagAction.has("allow"),
);

/** Returns the labels of the routes that a router evaluates on a transit switch, or null if it evaluates all. */
const getRouterLabels = memoizePerPass(
  (view: ZoneView, uuid: string, transitSwitch: string): ReadonlySet<string> | null => {
    const router = view.nb.Logical_Router.get(uuid);
    const ports = router === undefined ? [] : listTransitPorts(view, router, transitSwitch);
    if (ports.length === 0 || view.zone === null) return null;
    const labels = new Set([MALFORMED_LABEL, toOriginLabel(uuid), toOriginLabel(view.zone)]);
    for (const { binding, routerPort } of ports) {
      const rules = getTagRules(routerPort);
      if (rules?.action !== "allow" || binding.address === "") return null;
      for (const tag of rules.tags) labels.add(toTagLabel(tag));
    }
    return labels;
  },
);

/** Checks whether a router's `allow:` rules reject a route, so that the learning rules need not be evaluated. */
export function isSkippedByTag(view: ZoneView, router: string, route: Route): boolean {
  const labels = usesAllowRules(view) ? getRouterLabels(view, router, route.transit_switch) : null;
  return labels !== null && !getRouteLabels(view, route).some((label) => labels.has(label));
}

/** Returns the routes on a transit switch that a router does not skip. They include all routes that it can learn. */
export function listEvaluatedRoutes(view: ZoneView, router: string, transitSwitch: string): readonly Route[] {
  const labels = usesAllowRules(view) ? getRouterLabels(view, router, transitSwitch) : null;
  if (labels === null) return view.icSbIndexes.routeBySwitch.find(transitSwitch);
  const { routeBySwitchAndLabel } = getTagIndexes(view);
  return [
    ...new Set([...labels].flatMap((label) => routeBySwitchAndLabel.find(joinKey(transitSwitch, label)))),
  ];
}

const groupAttachedRouters = memoizePerPass((view: ZoneView, transitSwitch: string) => {
  const all = listAttachedRouters(view, transitSwitch);
  const getLabels = (uuid: string) => getRouterLabels(view, uuid, transitSwitch);
  return {
    unrestricted: all.filter((uuid) => getLabels(uuid) === null),
    restricted: new Set(all.filter((uuid) => getLabels(uuid) !== null)),
    byLabel: groupByKeys(all, (uuid) => [...(getLabels(uuid) ?? [])]),
  };
});

/** Returns the UUIDs of the routers that evaluate a route or have learned a copy of it. The list may have duplicates. */
export function listAffectedRouters(view: ZoneView, route: Route): readonly string[] {
  if (!usesAllowRules(view)) return listAttachedRouters(view, route.transit_switch);
  const { unrestricted, restricted, byLabel } = groupAttachedRouters(view, route.transit_switch);
  if (restricted.size === 0) return unrestricted;
  // Include the routers that still have a learned copy, even if they reject the route's tag. A copy of a
  // withdrawn route may be waiting for its replacement, and that wait ends when the route is advertised
  // again.
  const holders = STATIC_ROUTES_BY_NETWORK.findForRouters(view, restricted, networkKey(route.ip_prefix))
    .filter(({ row }) => row.nexthop === route.nexthop && isLearnedRoute(row))
    .map(({ router }) => router._uuid);
  const selecting = getRouteLabels(view, route).flatMap((label) => byLabel.get(label) ?? []);
  return [...unrestricted, ...selecting, ...holders];
}

/** Counts the rejections with the reason `tag` that no plan reports, one for each skipped route and port. */
export function countSkippedOffers(view: ZoneView): number {
  if (!usesAllowRules(view)) return 0;
  let count = 0;
  for (const router of view.nb.Logical_Router)
    for (const name of listAttachedTransitSwitches(view, router._uuid)) {
      if (getRouterLabels(view, router._uuid, name) === null) continue;
      const skipped = countRoutes(view, name) - listEvaluatedRoutes(view, router._uuid, name).length;
      count += skipped * listTransitPorts(view, router, name).length;
    }
  return count;
}

const countRoutes = memoizePerPass(
  (view: ZoneView, transitSwitch: string) => view.icSbIndexes.routeBySwitch.find(transitSwitch).length,
);
