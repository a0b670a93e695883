import { defineStaleRowCheck } from "#core/analysis/doctor/framework/stale-row-check";
import type { AdvertiseResult } from "#core/analysis/explain/index";
import { evaluateAdvertising, listFailedRules } from "#core/analysis/explain/index";
import { deleteRouteFix } from "#core/analysis/fixes/automatic-fixes";
import { uniqueNameOrUuid } from "#core/analysis/fixes/fixes";
import { isAggregateDiscardRow } from "#core/analysis/routing/aggregate-discards";
import type { FleetState, LoadedZone } from "#core/deployment/state/fleet-state";
import { withMemoization } from "#core/deployment/state/fleet-state";
import type { RowRef, ZoneView } from "#core/model/index";
import { findRoutersByStaticRoute, isTrue, networkKey } from "#core/model/index";
import { hostKey, hostKeys } from "#core/net/port-addresses";

export const learnedRouteStale = defineStaleRowCheck({
  code: "IC0701",
  name: "learned-route-stale",
  severity: "error",
  title: "a learned route is no longer advertised or accepted",
  table: "Logical_Router_Static_Route",
  what: "stale learned route",
  why: "(no longer advertised or accepted)",
  filterRows: (rows, zone, fleet) =>
    excludePendingRoutes(
      rows.filter((row) => !isAggregateDiscardRow(zone.view, row)),
      zone,
      fleet,
    ),
  remove: ({ uuid }, { name, view }, fleet) => {
    const route = view.nb.Logical_Router_Static_Route.get(uuid);
    if (route === undefined) return [];
    const [router, ...others] = findRoutersByStaticRoute(view, route);
    if (router === undefined || others.length > 0) return [];
    const fix = deleteRouteFix(name, router, uniqueNameOrUuid(router, view.nb.Logical_Router), route);
    const unread = [...fleet.zones.values()].find((zone) => zone.view === null);
    if (unread !== undefined)
      return [{ ...fix, condition: `zone ${unread.name} no longer has this network` }];
    return [
      isAddressInUse(view, route.nexthop)
        ? { ...fix, condition: "the route no longer carries traffic" }
        : fix,
    ];
  },
});

/**
 * Returns whether the given address belongs to a port in IC-SB or in the zone's NB. A route via such a port
 * may still work.
 */
function isAddressInUse({ nb, icSbIndexes }: ZoneView, address: string): boolean {
  const key = hostKey(address) ?? "";
  return (
    icSbIndexes.portByAddress.has(key) ||
    [...nb.Logical_Switch_Port].some(({ addresses }) => hostKeys(addresses).includes(key)) ||
    [...nb.Logical_Router_Port].some(({ networks }) => networks.some((network) => hostKey(network) === key))
  );
}

/**
 * Filters a list of stale learned routes. A route is omitted if another zone is about to advertise the same
 * network again. If that zone withdrew the network by mistake, the stale route still carries traffic and
 * should not be deleted.
 */
function excludePendingRoutes(
  rows: readonly RowRef[],
  { name, view }: LoadedZone,
  fleet: FleetState,
): RowRef[] {
  if (!isTrue(view.options.get("ic-route-learn"))) return [...rows];
  const others = [...fleet.zones.values()].filter((zone) => zone.name !== name && zone.view !== null);
  const pending = withMemoization(
    fleet,
    () =>
      new Set(
        others
          .flatMap((zone) => evaluateAdvertising(fleet, zone, null))
          .flatMap(({ advertisement }) =>
            isAdvertisementPending(advertisement) ? networkKey(advertisement.prefix) : [],
          ),
      ),
  );
  const networkOf = (uuid: string) => view.nb.Logical_Router_Static_Route.get(uuid)?.ip_prefix ?? "";
  return rows.filter(({ uuid }) => !pending.has(networkKey(networkOf(uuid))));
}

/**
 * Returns whether a route is still waiting to be advertised. This is the case if the route is missing from
 * IC-SB and is not suppressed by any option.
 */
function isAdvertisementPending({ transitSwitch, advertised, checks }: AdvertiseResult): boolean {
  return (
    transitSwitch !== null &&
    advertised === null &&
    listFailedRules(checks).every(({ decidedBy }) => decidedBy?.option === undefined)
  );
}
