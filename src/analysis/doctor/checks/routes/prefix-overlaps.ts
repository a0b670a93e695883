import type { AdvertisedNetwork } from "#analysis/doctor/facts/routes/advertised-networks";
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
import { icRouteRef, isAggregateRoute } from "#core/model/index";
import { compareAddresses, formatPrefix, prefixContains } from "#core/net/prefix";
import type { DomainRows } from "#deployment/domains/domain-rows";
import { listTenantViews } from "#deployment/domains/tenant-views";
import type { DeploymentState } from "#deployment/state/deployment-state";

export const prefixOverlaps = defineCheck({
  code: "IC0609",
  name: "prefix-overlaps",
  subject: "tenant",
  severity: "note",
  title: "a zone advertises a subnet of another zone's prefix",
  requires: ["icSb"],
  find: (deployment) =>
    listTenantViews(deployment).flatMap((domain) => [...findOverlaps(deployment, domain)]),
});

function* findOverlaps(deployment: DeploymentState, domain: DomainRows): Generator<Finding> {
  // In this order, a network precedes its subnets.
  const sorted = [...getAdvertisedNetworks(domain).values()].sort(
    (left, right) => compareAddresses(left.prefix, right.prefix) || left.prefix.length - right.prefix.length,
  );
  // A stack of the networks that contain the current prefix, with the largest network at the bottom.
  const open: AdvertisedNetwork[] = [];
  let found = 0;
  for (const inner of sorted) {
    for (let last = open.at(-1); last !== undefined; last = open.at(-1)) {
      if (prefixContains(last.prefix, inner.prefix)) break;
      open.pop();
    }
    const outer = open.at(-1);
    open.push(inner);
    if (outer === undefined) continue;
    const large = outer.routes[0];
    const small = inner.routes[0];
    if (large === undefined || small === undefined) continue;
    // The check `aggregate-overlaps` reports the networks within an aggregate.
    if (outer.routes.some(isAggregateRoute)) continue;
    const hasSameZones = inner.routes.every((route) =>
      hasRouteFromZone(outer.routes, route.availability_zone),
    );
    if (hasSameZones) continue;
    found++;
    if (found > MAX_FINDINGS) continue;
    const network = formatPrefix(inner.prefix);
    const outerNetwork = formatPrefix(outer.prefix);
    yield {
      zone: null,
      text: `zone ${getZoneName(deployment, small)} advertises ${network}, a subnet of ${outerNetwork} from zone ${getZoneName(deployment, large)}, on ${formatRouteTenants(deployment, [small, large])}`,
      rows: [small, large].map(icRouteRef),
      key: [formatRouteTenant(deployment, small), network, outerNetwork],
      fix: [],
    };
  }
}
