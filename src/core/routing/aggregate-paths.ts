/** Determines how routers forward traffic to the addresses within a route aggregate. */
import type { RowRef, ZoneView } from "../model/index.ts";
import { isAggregateRoute, resolveTransitPort } from "../model/index.ts";
import type { Prefix } from "../net/prefix.ts";
import type { Route } from "../schema/ic-sb.ts";
import type { FleetState } from "../state/fleet-state.ts";
import type { ForwardingChoice } from "./route-lookup.ts";
import { lookupCoveringRoutes } from "./route-lookup.ts";
import { findNexthopBinding } from "./transit-routes.ts";

/** Checks whether a row is the discard route of an aggregate. */
export function isAggregateDiscardRow({ nb }: ZoneView, ref: Pick<RowRef, "uuid"> | undefined): boolean {
  const row = nb.Logical_Router_Static_Route.get(ref?.uuid ?? "");
  return row !== undefined && isAggregateRoute(row);
}

/** Checks whether a router has selected the discard route of one of its aggregates. */
export function isAggregateDiscard(view: ZoneView, { route }: ForwardingChoice): boolean {
  return isAggregateDiscardRow(view, route?.row);
}

/** The maximum number of transit switches that `leadsToAggregator` crosses. The limit ends routing loops. */
const MAX_TRANSIT_HOPS = 4;

/**
 * Checks whether a route delivers the traffic for `network` to the router that advertises `aggregate`, either
 * directly or through routers in other readable zones.
 */
export function leadsToAggregator(
  fleet: FleetState,
  view: ZoneView,
  choice: ForwardingChoice,
  network: Prefix,
  aggregate: Route,
  hops = MAX_TRANSIT_HOPS,
): boolean {
  const binding = findNexthopBinding(view, choice);
  if (binding === undefined || hops === 0) return false;
  if (binding.external_ids.get("router-id") === aggregate.external_ids.get("lr-id")) return true;
  const zone = fleet.ic.icSb.Availability_Zone.get(binding.availability_zone)?.name ?? "";
  const nextView = fleet.zones.get(zone)?.view ?? null;
  const port = nextView === null ? undefined : resolveTransitPort(nextView, binding);
  if (nextView === null || port === undefined) return false;
  const table = port.routerPort.options.get("route_table") ?? "";
  const choices = lookupCoveringRoutes(nextView, port.router, network, table);
  return (
    choices.length > 0 &&
    choices.every((next) => leadsToAggregator(fleet, nextView, next, network, aggregate, hops - 1))
  );
}
