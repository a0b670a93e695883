/** Route aggregation, an extension to OVN. See ROUTE AGGREGATION in ovn-ic(8). */

/** The option of a router or transit router port that lists its aggregates, as comma-separated CIDRs. */
export const AGGREGATE_OPTION = "ic-route-aggregate";

/** The `external_ids` key that marks an aggregate in IC-SB, and the aggregate's discard route in NB. */
export const AGGREGATE_KEY = "ic-aggregate";

/** Checks whether an IC-SB route is an aggregate, or an NB static route is the discard route of one. */
export function isAggregateRoute(route: { readonly external_ids: ReadonlyMap<string, string> }): boolean {
  return route.external_ids.has(AGGREGATE_KEY);
}
