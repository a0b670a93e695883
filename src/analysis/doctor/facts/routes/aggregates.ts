/** Lists the route aggregates that are in effect, and each router's routes within those aggregates. */

import type { LearnResult } from "#analysis/explain/index";
import { evaluateLearning } from "#analysis/explain/index";
import { isAggregateDiscard } from "#analysis/routing/aggregate-discards";
import { lookupCoveringRoutes } from "#analysis/routing/route-lookup";
import type { Aggregate, TransitPort, ZoneView } from "#core/model/index";
import {
  findIcRoutesOnSwitch,
  getPortAggregates,
  groupByKeys,
  listDynamicRoutes,
  listRouterPorts,
  listRouterTransitPorts,
  memoizeByIdentity,
} from "#core/model/index";
import { matchesDestination } from "#core/model/tables/enumerations";
import type { Prefix } from "#core/net/prefix";
import { clearHostBits, parseRoutePrefix, prefixContains } from "#core/net/prefix";
import { findContainingPrefix, findOutermostPrefixes } from "#core/net/prefix-list";
import type { Route } from "#core/schema/ic-sb";
import { ROUTE_ROUTER_KEY } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import type { ZoneRouter } from "#deployment/domains/local-parts";
import type { DeploymentState } from "#deployment/state/deployment-state";

/** An aggregate that a readable zone advertises on one transit port. */
export interface ActiveAggregate {
  readonly zone: string;
  readonly view: ZoneView;
  readonly port: TransitPort;
  readonly aggregate: Aggregate;
  /** The IC-SB route to the aggregate's prefix. It may be an ordinary route that replaces the aggregate. */
  readonly route: Route;
}

/** Lists the configured aggregates that have a route in IC-SB. */
export const listActiveAggregates = memoizeByIdentity(({ loadedZones }: DeploymentState): ActiveAggregate[] =>
  [...loadedZones.values()].flatMap(({ name: zone, view }) =>
    [...view.nb.Logical_Router]
      .flatMap((router) => listRouterTransitPorts(view, router))
      .flatMap((port) =>
        getPortAggregates(port).aggregates.flatMap((aggregate) =>
          findIcRoutesOnSwitch(view, port.transitSwitch, aggregate.text)
            .filter((route) => ROUTE_ROUTER_KEY.get(route) === port.router._uuid)
            .map((route) => ({ zone, view, port, aggregate, route })),
        ),
      ),
  ),
);

/** A router that could learn an aggregate. */
export interface AggregatePeer extends ZoneRouter {
  /** The result of the learning rules on each of the router's ports on the transit switch. */
  readonly results: readonly LearnResult[];
}

/** Lists the routers in readable zones that could learn an IC-SB route. */
export function listPeers(deployment: DeploymentState, route: Route): AggregatePeer[] {
  return [...deployment.loadedZones.values()].flatMap((zone) => {
    const { name, view } = zone;
    const { routerPortByName, routerByPort } = view.nbIndexes;
    const byRouter = groupByKeys(evaluateLearning(deployment, zone, route, true, null), ({ port }) => {
      const router = routerByPort.get(routerPortByName.get(port)?._uuid);
      return router === undefined ? [] : [router];
    });
    return [...byRouter].map(([router, results]) => ({ zone: name, view, router, results }));
  });
}

/**
 * Creates a function that lists a router's destinations that are more specific than an active aggregate. Each
 * router's routes are read only once. The result covers all route tables.
 */
export function createSubnetLookup(
  deployment: DeploymentState,
): (view: ZoneView, router: LogicalRouter, aggregate: Prefix) => Prefix[] {
  const outermost = findOutermostPrefixes(listActiveAggregates(deployment).map(({ aggregate }) => aggregate));
  const cache = new Map<LogicalRouter, ReadonlyMap<Prefix, readonly Prefix[]>>();
  return (view, router, aggregate) => {
    const groups =
      cache.get(router) ??
      groupByKeys(listDestinations(view, router), (prefix) => {
        const outer = findContainingPrefix(outermost, prefix);
        return outer === undefined ? [] : [outer];
      });
    cache.set(router, groups);
    return (groups.get(findContainingPrefix(outermost, aggregate) ?? aggregate) ?? [])
      .filter((prefix) => prefix.length > aggregate.length && prefixContains(aggregate, prefix))
      .map(clearHostBits);
  };
}

function listDestinations(view: ZoneView, router: LogicalRouter): Prefix[] {
  const routes = view.nb.Logical_Router_Static_Route.follow(router.static_routes);
  return [
    ...listRouterPorts(view, router).flatMap(({ networks }) => networks),
    ...routes.filter(({ policy }) => matchesDestination(policy)).map(({ ip_prefix: text }) => text),
    ...listDynamicRoutes(view, router).map(({ ip_prefix: text }) => text),
  ].flatMap((text) => parseRoutePrefix(text) ?? []);
}

export function isDiscarded({ view, port, route }: ActiveAggregate, prefix: Prefix): boolean {
  return lookupCoveringRoutes(view, port.router, prefix, route.route_table).some((choice) =>
    isAggregateDiscard(view, choice),
  );
}
