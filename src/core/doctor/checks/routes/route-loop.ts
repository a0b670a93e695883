import { denyRouteFixes } from "#core/diagnostics/fixes";
import type { FleetCheck } from "#core/doctor/framework/check";
import { findRoutersByStaticRoute, getLearnedRouteSource, icRouteRef, networkKey } from "#core/model/index";
import { hostKey } from "#core/net/port-addresses";

/**
 * Finds static routes that point to another zone and are also advertised to that zone. The other zone then
 * sends the traffic back, which creates a loop.
 */
export const routeLoop: FleetCheck = {
  code: "IC0619",
  leadsTo: "IC0610",
  name: "route-loop",
  severity: "error",
  title: "two zones form a routing loop",
  requires: ["icSb"],
  *find({ ic, zones }) {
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
          `routing loop for ${route.ip_prefix}: zone ${advertiser.name} routes it to zone ${other.name} (via ${source.nexthop}) ` +
          `and also advertises it, so zone ${other.name} routes it back`,
        rows: [icRouteRef(route)],
        fix: denyRouteFixes("adv", advertiser.name, view, router, route._uuid, route.ip_prefix),
      };
    }
  },
};
