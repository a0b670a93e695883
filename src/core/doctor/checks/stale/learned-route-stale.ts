import { removeRouteFixes } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";
import type { AdvertiseResult } from "#core/explain/index";
import { evaluateAdvertising, listFailedRules } from "#core/explain/index";
import type { RowRef } from "#core/model/index";
import { isTrue, networkKey } from "#core/model/index";
import type { FleetState, LoadedZone } from "#core/state/fleet-state";
import { withMemoization } from "#core/state/fleet-state";

export const learnedRouteStale = defineStaleRowCheck({
  code: "IC0701",
  name: "learned-route-stale",
  severity: "error",
  title: "a learned route is no longer advertised or accepted",
  table: "Logical_Router_Static_Route",
  what: "stale learned route",
  why: "(no longer advertised or accepted)",
  filterRows: excludePendingRoutes,
  remove: ({ uuid }, { name, view }, fleet) => {
    const [unread] = [...fleet.zones.values()].filter((zone) => zone.view === null);
    const options = { condition: `zone ${unread?.name} no longer has this network` };
    return removeRouteFixes(name, view, uuid, unread === undefined ? {} : options);
  },
});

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
