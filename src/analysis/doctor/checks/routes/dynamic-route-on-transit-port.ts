import { defineCheck } from "#analysis/doctor/model/check";
import { disableDynamicLearningFix } from "#analysis/fixes/fixes";
import { createFaultId } from "#core/model/diagnostics/faults";
import { listDynamicRoutes, routerPortRef } from "#core/model/index";
import { isOnPortNetwork } from "#core/model/routing/next-hops";
import { isLinkLocalNexthop, parseNexthop } from "#core/net/prefix";
import type { LogicalRouterPort } from "#core/schema/nb";
import type { LearnedRoute } from "#core/schema/sb";
import { summarizeNames } from "#core/util/summarize-names";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";

export const dynamicRouteOnTransitPort = defineCheck({
  code: "IC0640",
  name: "dynamic-route-on-transit-port",
  subject: "tenant",
  severity: "warning",
  degrades: "failure-foreseeable",
  title: "a route from a routing protocol such as BGP uses a transit port that does not lead to its next hop",
  requires: [],
  *findIn(zone) {
    const { name, view } = zone;
    for (const router of view.nb.Logical_Router) {
      const routes = listDynamicRoutes(view, router);
      if (routes.length === 0) continue;
      for (const port of listInterconnectionPorts(view, router)) {
        const binding = view.sbIndexes.portByName.get(port.name);
        const misplaced = routes.filter(
          (route) => route.logical_port === binding?._uuid && isOffLink(port, route, routes),
        );
        const [first] = misplaced;
        if (first === undefined) continue;
        const prefixes = [...new Set(misplaced.map((route) => route.ip_prefix))].sort();
        yield {
          zone: name,
          text:
            `router ${router.name} has learned ${summarizeNames("route", prefixes)} from a routing protocol ` +
            `at transit port ${port.name}, which does not lead to next hop ${first.nexthop}`,
          rows: [routerPortRef(port)],
          faults: [createFaultId("no-neighbor", name, port._uuid)],
          fix: [disableDynamicLearningFix(zone, port)],
        };
      }
    }
  },
});

/** Checks whether the next hop of one of a router's dynamic routes is on another link than the route's port. */
function isOffLink(port: LogicalRouterPort, route: LearnedRoute, routes: readonly LearnedRoute[]): boolean {
  const nexthop = parseNexthop(route.nexthop);
  if (nexthop === null) return false;
  if (!isLinkLocalNexthop(nexthop)) return !isOnPortNetwork(port, nexthop);
  // A link-local next hop is valid on any link. If another port has a route with the same next hop, assume
  // that the neighbor is on that port's link, because it is not on both.
  return routes.some((other) => other.nexthop === route.nexthop && other.logical_port !== route.logical_port);
}
