import type { FleetCheck } from "#core/doctor/framework/check";
import type { AdvertisedNetwork } from "#core/doctor/shared/advertised-networks";
import { getAdvertisedNetworks, getZoneName, MAX_FINDINGS } from "#core/doctor/shared/advertised-networks";
import { icRouteRef, isAggregateRoute } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { prefixContains } from "#core/net/prefix";

export const prefixOverlaps: FleetCheck = {
  code: "IC0609",
  name: "prefix-overlaps",
  severity: "info",
  title: "a zone advertises a subnet of another zone's prefix",
  requires: ["icSb"],
  *find(fleet) {
    const sorted = [...getAdvertisedNetworks(fleet)].sort(([, a], [, b]) =>
      comparePrefixes(a.prefix, b.prefix),
    );
    // A stack of the networks that contain the current prefix, with the largest network at the bottom.
    const open: [string, AdvertisedNetwork][] = [];
    let found = 0;
    for (const [network, one] of sorted) {
      for (let last = open.at(-1); last !== undefined; last = open.at(-1)) {
        if (prefixContains(last[1].prefix, one.prefix)) break;
        open.pop();
      }
      const outer = open.at(-1);
      open.push([network, one]);
      if (outer === undefined) continue;
      const [large, small] = [[...outer[1].routes.values()][0], [...one.routes.values()][0]];
      if (large === undefined || small === undefined) continue;
      // The check `aggregate-overlaps` reports nested aggregates.
      if (isAggregateRoute(large) && isAggregateRoute(small)) continue;
      if ([...one.routes.keys()].every((zone) => outer[1].routes.has(zone)) || ++found > MAX_FINDINGS)
        continue;
      yield {
        zone: null,
        text: `zone ${getZoneName(fleet, small)} advertises ${network}, a subnet of ${outer[0]} from zone ${getZoneName(fleet, large)}`,
        rows: [small, large].map(icRouteRef),
        key: `${network} ${outer[0]}`,
        fix: [],
      };
    }
  },
};

/** Orders prefixes by family, address and length, so that a network precedes its subnets. */
function comparePrefixes(a: Prefix, b: Prefix): number {
  if (a.family !== b.family) return a.family - b.family;
  for (const [i, word] of a.words.entries()) {
    const difference = word - (b.words[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}
