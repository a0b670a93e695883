/** Selects the pairs within one zone whose requests a change can deliver. A hub has too many pairs to trace them all. */

import { listRouterPorts, listStaticRoutes, memoizeByIdentity } from "#core/model/index";
import {
  findOutputPort,
  getRouterAddresses,
  hasReroutePolicy,
  isExternalPort,
} from "#core/model/routing/next-hops";
import { hostKeys } from "#core/net/port-addresses";
import { parseRoutePrefix } from "#core/net/prefix";
import type { LogicalRouterStaticRoute } from "#core/schema/nb";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import type { ZoneRouter } from "#deployment/domains/local-parts";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DomainState } from "./ends/domains.ts";
import type { EndGroup } from "./ends/end-groups.ts";
import { encodePrefix } from "./packets/encoding.ts";
import type { PairFilter } from "./probed-paths.ts";

/**
 * Returns a filter for the pairs within one zone that must be traced after a change. The state after the
 * change has index 1 in `EndGroup.states`.
 *
 * The source must have a route toward the destination. In addition, the change must do one of the following:
 *
 * - add one of the two ends, or change the ports of its router
 * - change a route that the requests may use
 * - change a policy or a NAT rule in the domain
 */
export function selectChangedLocalPairs(before: DeploymentState): PairFilter {
  const getChanges = memoizeByIdentity(({ routers }: DomainState) => {
    const changes = routers.map((router) => ({ router, ...compareRouter(before, router) }));
    const mayReceive = createReceiverTest(routers);
    return {
      hasChangedRules: changes.some(({ hasChangedRules }) => hasChangedRules),
      reconnected: new Set(changes.flatMap(({ router, hasChangedPorts }) => (hasChangedPorts ? router : []))),
      rerouted: changes
        .filter(({ routes }) => routes.length > 0)
        .map(({ router, routes }) => ({
          router,
          affects: createOverlapTest(routes),
          receives: mayReceive(router),
        })),
    };
  });
  return (from, to) => {
    const source = from.states[1];
    const target = to.states[1];
    if (!source?.owner || !target?.owner || source.owner === target.owner) return false;
    const { hasChangedRules, reconnected, rerouted } = getChanges(source.domain);
    const isAffected =
      hasChangedRules ||
      [from, to].some(({ states }) => states[0] === undefined) ||
      [source.owner, target.owner].some((router) => reconnected.has(router)) ||
      rerouted.some(
        ({ router, affects, receives }) => affects(to) && (router === source.owner || receives(to)),
      );
    return isAffected && getForwardingTest(source.owner)(to);
  };
}

/** Compares the rows of a router with an earlier state. The states share their unchanged rows. */
function compareRouter({ loadedZones }: DeploymentState, now: ZoneRouter) {
  const view = loadedZones.get(now.zone)?.view;
  const router = view?.nb.Logical_Router.get(now.router._uuid);
  const listChanged = <Row>(list: (owner: ZoneRouter) => readonly Row[]) => {
    const old = new Set(view && router ? list({ zone: now.zone, view, router }) : []);
    const rows = new Set(list(now));
    return [...[...old].filter((row) => !rows.has(row)), ...[...rows].filter((row) => !old.has(row))];
  };
  const rules = listChanged(({ view: { nb }, router: { policies, nat } }) => [
    ...nb.Logical_Router_Policy.follow(policies),
    ...nb.NAT.follow(nat),
  ]);
  return {
    hasChangedRules: rules.length > 0,
    hasChangedPorts: listChanged((owner) => listRouterPorts(owner.view, owner.router)).length > 0,
    routes: listChanged((owner) => listStaticRoutes(owner.view, owner.router)),
  };
}

/**
 * Returns a test for whether a router may receive packets for a group from one of `routers`. That is so if a
 * route to the group has the router as its next hop. If there is any reroute policy, the test is always true.
 */
function createReceiverTest(
  routers: readonly ZoneRouter[],
): (sender: ZoneRouter) => (to: EndGroup) => boolean {
  if (routers.some(({ view, router }) => hasReroutePolicy(view, router))) return () => () => true;
  const routes = routers.flatMap(({ view, router }) => listStaticRoutes(view, router));
  const byNexthop = groupByKeys(routes, ({ nexthop }) => hostKeys([nexthop]));
  return ({ view, router }) =>
    createOverlapTest(
      [...getRouterAddresses(view, router).keys()].flatMap((address) => byNexthop.get(address) ?? []),
    );
}

/** Returns a function that checks whether a router may send requests for a group to another router. */
const getForwardingTest = memoizeByIdentity(({ view, router }: ZoneRouter) => {
  if (hasReroutePolicy(view, router)) return () => true;
  return createOverlapTest(
    listStaticRoutes(view, router).filter((route) => {
      const port = findOutputPort(view, router, route);
      return port !== undefined && !isExternalPort(view, port);
    }),
  );
});

/** Returns a function that checks whether any of the routes may match an address of a group. */
function createOverlapTest(routes: readonly LogicalRouterStaticRoute[]): (to: EndGroup) => boolean {
  if (routes.some(({ policy }) => policy === "src-ip")) return () => true;
  const ranges = [...new Set(routes.map(({ ip_prefix }) => ip_prefix))]
    .flatMap((text) => parseRoutePrefix(text) ?? [])
    .map((prefix) => ({ family: prefix.family, ...encodePrefix(prefix) }));
  const results = new Map<EndGroup, boolean>();
  const overlaps = ({ family, bounds }: EndGroup) =>
    ranges.some(
      (range) => range.family === family && range.first <= bounds.last && range.last >= bounds.first,
    );
  return (to) => getOrCreate(results, to, () => overlaps(to));
}
