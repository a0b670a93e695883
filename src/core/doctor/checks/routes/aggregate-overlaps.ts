import type { FleetCheck } from "#core/doctor/framework/check";
import type { AdvertisedNetwork } from "#core/doctor/shared/advertised-networks";
import { getAdvertisedNetworks, getZoneName, MAX_FINDINGS } from "#core/doctor/shared/advertised-networks";
import { listActiveAggregates } from "#core/doctor/shared/aggregates";
import { icRouteRef, isAggregateRoute, networkKey } from "#core/model/index";
import { prefixContains } from "#core/net/prefix";
import { listContributors } from "#core/reconcilers/index";
import type { Route } from "#core/schema/ic-sb";
import type { FleetState } from "#core/state/fleet-state";

export const aggregateOverlaps: FleetCheck = {
  code: "IC0635",
  leadsTo: "IC0636",
  name: "aggregate-overlaps",
  severity: "error",
  title: "the aggregates of two zones overlap",
  requires: ["icSb"],
  *find(fleet) {
    const aggregates = [...getAdvertisedNetworks(fleet).values()]
      .flatMap(listAggregateRoutes)
      .map((one) => ({ ...one, zone: getZoneName(fleet, one.route) }))
      .sort((a, b) => a.prefix.length - b.prefix.length || a.zone.localeCompare(b.zone));
    let found = 0;
    for (const [i, outer] of aggregates.entries())
      for (const inner of aggregates.slice(i + 1)) {
        if (inner.zone === outer.zone || !prefixContains(outer.prefix, inner.prefix)) continue;
        if (++found > MAX_FINDINGS) return;
        const [large, small] = [outer.route.ip_prefix, inner.route.ip_prefix];
        const isIdentical = outer.prefix.length === inner.prefix.length;
        const isLost = isIdentical && !mayBeIntended(fleet, outer.route, inner.route);
        yield {
          zone: null,
          severity: isLost ? "error" : "warning",
          text: isIdentical
            ? `zones ${outer.zone} and ${inner.zone} advertise the same aggregate ${large}: ${isLost ? "each zone drops the traffic for the other zone's networks" : "traffic may reach either zone"}`
            : `aggregate ${small} of zone ${inner.zone} is within aggregate ${large} of zone ${outer.zone}: other zones cannot reach networks of zone ${outer.zone} in ${small}`,
          rows: [inner.route, outer.route].map(icRouteRef),
          key: `${small} ${inner.zone} ${large} ${outer.zone}`,
          fix: [],
        };
      }
  },
};

function listAggregateRoutes({ prefix, routes }: AdvertisedNetwork) {
  return [...routes.values()].filter(isAggregateRoute).map((route) => ({ prefix, route }));
}

/**
 * Checks whether two identical aggregates can coexist: they are on different transit switches or in different
 * route tables, or both are known to have the same contributors.
 */
function mayBeIntended(fleet: FleetState, a: Route, b: Route): boolean {
  if (a.transit_switch !== b.transit_switch || a.route_table !== b.route_table) return true;
  const [first, second] = [a, b].map((route) => {
    const active = listActiveAggregates(fleet).find((one) => one.route._uuid === route._uuid);
    const contributors = active && listContributors(active.view, active.port, active.aggregate);
    return contributors && [...new Set(contributors.map(({ text }) => networkKey(text)))].sort().join();
  });
  return first !== undefined && first === second;
}
