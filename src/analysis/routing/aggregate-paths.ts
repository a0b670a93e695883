/** Traces, router by router, the path of traffic to a network that is within an aggregate. */

import type { ZoneView } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import { PORT_ROUTER_KEY, ROUTE_ROUTER_KEY, ROUTE_TABLE_OPTION } from "#core/schema/keys/index";
import { findReceivingPort } from "#deployment/ports/neighbors";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { findView } from "#deployment/state/deployment-state";
import type { ForwardingChoice } from "./route-lookup.ts";
import { lookupCoveringRoutes } from "./route-lookup.ts";

/**
 * The maximum number of transit switches that `leadsToAggregator` crosses. The limit ensures that the search
 * ends if there is a routing loop.
 */
const MAX_TRANSIT_HOPS = 4;

/**
 * Checks whether a route delivers the traffic for `network` to the router that advertises `aggregate`, either
 * directly or through routers in other readable zones.
 */
export function leadsToAggregator(
  deployment: DeploymentState,
  view: ZoneView,
  choice: ForwardingChoice,
  network: Prefix,
  aggregate: Route,
  hops = MAX_TRANSIT_HOPS,
): boolean {
  const port = findReceivingPort(deployment, view, choice);
  if (port === undefined || hops === 0) return false;
  if (PORT_ROUTER_KEY.get(port.binding) === ROUTE_ROUTER_KEY.get(aggregate)) return true;
  const { router, routerPort } = port;
  const nextView = findView(port.zone);
  if (nextView === undefined || router === undefined || routerPort === undefined) return false;
  const table = ROUTE_TABLE_OPTION.get(routerPort) ?? "";
  const choices = lookupCoveringRoutes(nextView, router, network, table);
  return (
    choices.length > 0 &&
    choices.every((next) => leadsToAggregator(deployment, nextView, next, network, aggregate, hops - 1))
  );
}
