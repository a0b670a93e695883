import type { AdvertisedNetwork } from "#analysis/doctor/facts/routes/advertised-networks";
import {
  formatRouteTenant,
  formatRouteTenants,
  getAdvertisedNetworks,
  getZoneName,
  MAX_FINDINGS,
} from "#analysis/doctor/facts/routes/advertised-networks";
import { listActiveAggregates } from "#analysis/doctor/facts/routes/aggregates";
import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import { inspectRouteFixes } from "#analysis/fixes/fixes";
import { icRouteRef, isAggregateRoute, networkKey } from "#core/model/index";
import { prefixContains } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import { listContributors } from "#core/sync/reconcilers/index";
import type { Fix } from "#core/util/problem";
import type { DomainRows } from "#deployment/domains/domain-rows";
import { listTenantViews } from "#deployment/domains/tenant-views";
import type { DeploymentState } from "#deployment/state/deployment-state";

export const aggregateOverlaps = defineCheck({
  code: "IC0635",
  leadsTo: "IC0636",
  name: "aggregate-overlaps",
  subject: "tenant",
  severity: "warning",
  title: "an aggregate overlaps another zone's aggregate or network",
  inChange: { validation: "lost-paths" },
  requires: ["icSb"],
  find: (deployment) =>
    listTenantViews(deployment).flatMap((domain) => [...findOverlaps(deployment, domain)]),
});

function* findOverlaps(deployment: DeploymentState, domain: DomainRows): Generator<Finding> {
  const aggregates = [...getAdvertisedNetworks(domain).values()]
    .flatMap(listAggregateRoutes)
    .map((aggregate) => ({ ...aggregate, zone: getZoneName(deployment, aggregate.route) }))
    .sort((left, right) => left.prefix.length - right.prefix.length || left.zone.localeCompare(right.zone));
  let found = 0;
  for (const [i, outer] of aggregates.entries())
    for (const inner of aggregates.slice(i + 1)) {
      if (inner.zone === outer.zone || !prefixContains(outer.prefix, inner.prefix)) continue;
      found++;
      if (found > MAX_FINDINGS) return;
      const large = outer.route.ip_prefix;
      const small = inner.route.ip_prefix;
      const isIdentical = outer.prefix.length === inner.prefix.length;
      const tenants = formatRouteTenants(deployment, [inner.route, outer.route]);
      const isLost = isIdentical && !mayBeIntended(deployment, outer.route, inner.route);
      yield {
        zone: null,
        text: isIdentical
          ? `zones ${outer.zone} and ${inner.zone} advertise the same aggregate ${large} on ${tenants}: ${isLost ? "each zone drops the traffic for the other zone's networks" : "traffic may reach either zone"}`
          : `aggregate ${small} of zone ${inner.zone} is within aggregate ${large} of zone ${outer.zone} on ${tenants}: other zones cannot reach networks of zone ${outer.zone} in ${small}`,
        rows: [inner.route, outer.route].map(icRouteRef),
        key: [formatRouteTenant(deployment, outer.route), outer.zone, large, inner.zone, small],
        fix: inspectAggregateFixes(deployment, outer.route),
      };
    }
  for (const outer of aggregates.slice(0, MAX_FINDINGS))
    yield* reportForeignNetworks(deployment, domain, outer);
}

/** Reports the ordinary routes that other zones advertise within an aggregate, as one finding. */
function reportForeignNetworks(
  deployment: DeploymentState,
  domain: DomainRows,
  { prefix, route, zone }: ReturnType<typeof listAggregateRoutes>[number] & { readonly zone: string },
): Finding[] {
  for (const [network, inner] of getAdvertisedNetworks(domain)) {
    if (inner.prefix.length <= prefix.length || !prefixContains(prefix, inner.prefix)) continue;
    const other = inner.routes.find(
      (candidate) => candidate.availability_zone !== route.availability_zone && !isAggregateRoute(candidate),
    );
    if (other === undefined) continue;
    return [
      {
        zone: null,
        text: `aggregate ${route.ip_prefix} of zone ${zone} on ${route.transit_switch} contains networks of other zones, such as ${network} of zone ${getZoneName(deployment, other)}: routers that do not learn such a network send its traffic to zone ${zone}`,
        rows: [route, other].map(icRouteRef),
        key: [formatRouteTenant(deployment, route), zone, route.ip_prefix],
        fix: inspectAggregateFixes(deployment, route),
      },
    ];
  }
  return [];
}

function inspectAggregateFixes(deployment: DeploymentState, route: Route): Fix[] {
  return listActiveAggregates(deployment)
    .filter((active) => active.route._uuid === route._uuid)
    .slice(0, 1)
    .flatMap(({ zone, aggregate }) => inspectRouteFixes(zone, aggregate.decidedBy, aggregate.text));
}

function listAggregateRoutes({ prefix, routes }: AdvertisedNetwork) {
  return [...routes.values()].filter(isAggregateRoute).map((route) => ({ prefix, route }));
}

/**
 * Checks whether two identical aggregates can coexist: they are on different transit switches or in different
 * route tables, or both are known to have the same contributors.
 */
function mayBeIntended(deployment: DeploymentState, a: Route, b: Route): boolean {
  if (a.transit_switch !== b.transit_switch || a.route_table !== b.route_table) return true;
  const [first, second] = [a, b].map((route) => {
    const active = listActiveAggregates(deployment).find(
      (candidate) => candidate.route._uuid === route._uuid,
    );
    const contributors = active && listContributors(active.view, active.port, active.aggregate);
    return contributors && [...new Set(contributors.map(({ text }) => networkKey(text)))].sort().join();
  });
  return first !== undefined && first === second;
}
