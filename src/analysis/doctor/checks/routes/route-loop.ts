import { defineCheck } from "#analysis/doctor/model/check";
import { denyRouteFixes } from "#analysis/fixes/fixes";
import type { ForwardingChoice } from "#analysis/routing/route-lookup";
import { indexChoices, lookupRoutes } from "#analysis/routing/route-lookup";
import { decideForwarding, PROTOCOL_AND_SOURCE_FIELDS } from "#analysis/routing/router-decision";
import { buildProbePacket, listProbeAddresses, listTransitRoutes } from "#analysis/routing/transit-routes";
import { isTranslatedOnIngress } from "#analysis/routing/translated-destinations";
import { createFaultId } from "#core/model/diagnostics/faults";
import type { ZoneView } from "#core/model/index";
import { getLearnedRouteSource, isLearnedRoute, normalizeRouteName, staticRouteRef } from "#core/model/index";
import { formatRouteTarget } from "#core/model/routing/next-hops";
import type { Address } from "#core/net/prefix";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";
import { findReceivingPort } from "#deployment/ports/neighbors";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";

/** The route that a router selects for a packet from a transit switch. */
interface Hop {
  readonly zone: string;
  readonly view: ZoneView;
  readonly choice: ForwardingChoice;
  readonly route: LogicalRouterStaticRoute;
}

/**
 * Finds routing loops between two zones. In such a loop, a static route sends traffic to a router in another
 * zone, and that router sends the traffic back through a learned or static route to the same network. A
 * connected route, a more specific route, a policy, DNAT or a VIP can break the loop.
 */
export const routeLoop = defineCheck({
  code: "IC0619",
  leadsTo: "IC0610",
  name: "route-loop",
  subject: "tenant",
  severity: "warning",
  title: "two zones form a routing loop",
  requires: ["icSb"],
  *findIn(zone, _planned, deployment) {
    const { name, view } = zone;
    for (const router of view.nb.Logical_Router)
      for (const { route, prefix } of listTransitRoutes(view, router, "static")) {
        const [back] = listProbeAddresses(prefix).flatMap((to) =>
          listReturnHops(deployment, view, router, route, to),
        );
        if (back === undefined) continue;
        const isLearned = isLearnedRoute(back.route);
        const cause = isLearned
          ? `and also advertises it, so zone ${back.zone} routes it back`
          : `and zone ${back.zone} has a static route back`;
        yield {
          zone: name,
          text: `routing loop for ${normalizeRouteName(route.ip_prefix)}: zone ${name} routes it to zone ${back.zone} (via ${formatRouteTarget(route.nexthop, route.output_port)}) ${cause}`,
          rows: [staticRouteRef(route)],
          key: [(isLearned ? [route] : [route, back.route]).map(staticRouteRef)],
          isShared: true,
          faults: [createFaultId("loop", name, route._uuid)],
          fix: isLearned
            ? denyRouteFixes(zone, router, getLearnedRouteSource(back.route), route.ip_prefix)
            : [],
        };
      }
  },
});

/**
 * Lists the routes on the next-hop router that send a packet back to the router where `route` is configured.
 */
function listReturnHops(
  deployment: DeploymentState,
  view: ZoneView,
  router: LogicalRouter,
  { _uuid: uuid, route_table: table }: LogicalRouterStaticRoute,
  destination: Address,
): Hop[] {
  const choice = indexChoices(lookupRoutes(view, router, buildProbePacket(destination), table)).get(uuid);
  if (choice === undefined) return [];
  return listNexthops(deployment, view, choice, destination).filter(
    (back) =>
      back.choice.route?.network === choice.route?.network &&
      listNexthops(deployment, back.view, back.choice, destination).some(({ route }) => route._uuid === uuid),
  );
}

/**
 * Lists the routes that are selected by the next-hop router on a transit switch. A route is omitted if a
 * policy is certain to override it.
 */
function listNexthops(
  deployment: DeploymentState,
  from: ZoneView,
  choice: ForwardingChoice,
  to: Address,
): Hop[] {
  const { zone, router, routerPort: inport } = findReceivingPort(deployment, from, choice) ?? {};
  if (!isLoaded(zone) || zone.view === from || inport === undefined || router === undefined) return [];
  const { name, view } = zone;
  if (isTranslatedOnIngress(view, router, inport, to)) return [];
  const input = { inport, packet: buildProbePacket(to), unknownFields: PROTOCOL_AND_SOURCE_FIELDS };
  const { blocker, choices } = decideForwarding(view, router, input);
  return (blocker?.certain === true ? [] : choices).flatMap((next) => {
    const route = view.nb.Logical_Router_Static_Route.get(next.route?.row.uuid);
    return route === undefined ? [] : [{ zone: name, view, choice: next, route }];
  });
}
