import type { ActiveAggregate, AggregatePeer } from "#analysis/doctor/facts/routes/aggregates";
import {
  createSubnetLookup,
  listActiveAggregates,
  listPeers,
} from "#analysis/doctor/facts/routes/aggregates";
import { defineCheck } from "#analysis/doctor/model/check";
import { listFailedRules } from "#analysis/explain/index";
import type { Finding } from "#analysis/fixes/finding";
import { inspectRouteFixes } from "#analysis/fixes/fixes";
import { leadsToAggregator } from "#analysis/routing/aggregate-paths";
import { redistributesOrigin } from "#analysis/routing/redistribution";
import type { ForwardingChoice } from "#analysis/routing/route-lookup";
import { lookupCoveringRoutes } from "#analysis/routing/route-lookup";
import { getRouteTable } from "#analysis/routing/router-decision";
import { listRouterPorts, networkKey, normalizeRouteName, routerRef, toRowRef } from "#core/model/index";
import { isConnectedOrigin, toRouteOrigin } from "#core/model/tables/southbound-enumerations";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import type { Prefix } from "#core/net/prefix";
import { compareAddresses, parsePrefix } from "#core/net/prefix";
import { findContainingPrefix, findOutermostPrefixes } from "#core/net/prefix-list";
import type { Route } from "#core/schema/ic-sb";
import { evaluateOffers, listContributors } from "#core/sync/reconcilers/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { withMemoization } from "#deployment/state/deployment-state";

/** A contributor, with the IC-SB route that it would have without the aggregate. */
interface SuppressedRoute {
  readonly prefix: Prefix;
  readonly route: Route;
}

/** A router that could learn an aggregate, and the route table in which it looks up destinations. */
interface Learner extends AggregatePeer {
  readonly table: string;
}

/**
 * Reports the routers that would learn a route if it were not suppressed, but cannot reach the route's
 * network through the aggregate.
 */
export const aggregateNotUsed = defineCheck({
  code: "IC0636",
  name: "aggregate-not-used",
  subject: "tenant",
  severity: "warning",
  title: "a router cannot reach the networks that an aggregate suppresses",
  inChange: { validation: "lost-paths" },
  find: (deployment) =>
    withMemoization(deployment, () => {
      const listSubnets = createSubnetLookup(deployment);
      return listActiveAggregates(deployment).flatMap((active) => {
        let suppressed: readonly SuppressedRoute[] | undefined;
        return listPeers(deployment, active.route).flatMap((peer) => {
          // If a router is merely waiting for its controller, the `zone-out-of-date` check reports it.
          if (peer.results.some(({ checks }) => listFailedRules(checks)[0]?.rule === "controller")) return [];
          const lost = listRouteTables(active, peer).flatMap((table) => {
            const learner = { ...peer, table };
            // If the router uses the aggregate, only its more specific routes can divert traffic.
            const suspects =
              findWrongRoute(deployment, active, learner, active.aggregate) === undefined
                ? findOutermostPrefixes(listSubnets(peer.view, peer.router, active.aggregate))
                : [active.aggregate];
            if (suspects.length === 0) return [];
            suppressed ??= listSuppressedRoutes(active);
            const affected = suppressed.filter(
              ({ prefix, route }) =>
                (route.route_table === table || isConnectedOrigin(route.origin)) &&
                findContainingPrefix(suspects, prefix) !== undefined,
            );
            return reportLostRoutes(deployment, active, learner, affected);
          });
          return lost.length > 0 ? lost : reportLostRedistribution(active, peer);
        });
      });
    }),
});

/**
 * Lists the route tables to which a router would apply the suppressed routes. A connected route in the main
 * table applies to all tables, but an aggregate is a static route and applies to only one table.
 */
function listRouteTables({ route }: ActiveAggregate, { view, router }: AggregatePeer): string[] {
  if (route.route_table !== "") return [route.route_table];
  const ports = listRouterPorts(view, router).filter((port) => !isOnTransitSwitch(view, port));
  return [...new Set(["", ...ports.map(getRouteTable)])];
}

function listSuppressedRoutes({ view, port, aggregate, route }: ActiveAggregate): SuppressedRoute[] {
  return listContributors(view, port, aggregate)
    .flatMap(({ text, candidate: { origin, routeTable } }) => {
      const prefix = parsePrefix(text);
      if (prefix === null || routeTable !== route.route_table) return [];
      return [{ prefix, route: { ...route, _uuid: "", ip_prefix: text, origin: toRouteOrigin(origin) } }];
    })
    .sort((left, right) => compareAddresses(left.prefix, right.prefix));
}

/**
 * Returns the route that keeps a router's traffic for `prefix` from reaching the aggregating router. Returns
 * null if the router has no route, and undefined if the traffic arrives.
 */
function findWrongRoute(
  deployment: DeploymentState,
  { route }: ActiveAggregate,
  { view, router, table }: Learner,
  prefix: Prefix,
): ForwardingChoice | null | undefined {
  const choices = lookupCoveringRoutes(view, router, prefix, table);
  if (choices.length === 0) return null;
  return choices.find((choice) => !leadsToAggregator(deployment, view, choice, prefix, route));
}

/**
 * Reports a router that would redistribute a suppressed connected route, but does not redistribute the
 * aggregate, which is a static route.
 */
function reportLostRedistribution(active: ActiveAggregate, peer: AggregatePeer): Finding[] {
  const { zone, view, router, results } = peer;
  const isRedistributed = (origin: string) =>
    results
      .flatMap(({ port }) => view.nbIndexes.routerPortByName.get(port) ?? [])
      .some((port) => redistributesOrigin(view, router, port, origin));
  if (!isRedistributed("connected") || isRedistributed(active.route.origin)) return [];
  const lost = listSuppressedRoutes(active).find(
    ({ route }) => isConnectedOrigin(route.origin) && wouldLearn(view, router, route),
  );
  if (lost === undefined) return [];
  const { aggregate, port } = active;
  return [
    {
      zone,
      text: `router ${router.name} does not redistribute ${networkKey(lost.route.ip_prefix)} in aggregate ${aggregate.text} of zone ${active.zone}: dynamic-routing-redistribute includes connected, but not static`,
      rows: [routerRef(router)],
      key: [routerRef(router), routerRef(port.router), aggregate.text, "redistribute"],
      fix: [],
    },
  ];
}

function wouldLearn(view: AggregatePeer["view"], router: AggregatePeer["router"], route: Route): boolean {
  return evaluateOffers(view, router, route).some(({ evaluations }) =>
    evaluations.every(({ rejection }) => rejection === null),
  );
}

function reportLostRoutes(
  deployment: DeploymentState,
  active: ActiveAggregate,
  peer: Learner,
  suppressed: readonly SuppressedRoute[],
): Finding[] {
  const { zone, view, router, results } = peer;
  const lost = suppressed.flatMap(({ prefix, route }) => {
    const wrong = wouldLearn(view, router, route)
      ? findWrongRoute(deployment, active, peer, prefix)
      : undefined;
    const network = networkKey(route.ip_prefix);
    const winner = wrong?.route ?? null;
    const isDuplicate = winner?.network === network;
    // A connected network would take precedence over the suppressed route too.
    if (wrong === undefined || (isDuplicate && winner.kind === "connected")) return [];
    return [{ network, winner, isShared: isDuplicate && winner.kind === "learned" }];
  });
  const first = lost.find(({ isShared }) => !isShared) ?? lost[0];
  if (first === undefined) return [];
  const { aggregate, port } = active;
  const stop = results.some(({ state }) => state === "learned")
    ? undefined
    : listFailedRules(results[0]?.checks ?? [])[0];
  const { option, value, table, name = "" } = stop?.decidedBy ?? {};
  const setting = option === undefined ? `${table} ${normalizeRouteName(name)}` : `${option}=${value ?? ""}`;
  const isOtherTable = peer.table !== active.route.route_table;
  let cause: string;
  if (stop !== undefined)
    cause = `it rejects the aggregate (${stop.reason}${table === undefined ? "" : `: ${setting}`})`;
  else if (isOtherTable) cause = `the aggregate does not apply to route table ${peer.table}`;
  else cause = `its ${first.winner?.kind} route ${first.winner?.network} takes precedence over the aggregate`;
  const others = new Set(lost.map(({ network }) => network)).size - 1;
  const more = others === 0 ? "" : ` (and ${formatCountedNoun(others, "more network")})`;
  const row = stop === undefined ? first.winner?.row : stop.decidedBy;
  return [
    {
      zone,
      text: `router ${router.name} cannot reach ${first.network}${more} in aggregate ${aggregate.text} of zone ${active.zone}: ${cause}`,
      rows: [...(row === undefined ? [] : [toRowRef(row)]), routerRef(router)],
      key: [routerRef(router), routerRef(port.router), aggregate.text],
      fix: inspectRouteFixes(zone, row ?? routerRef(router), first.network),
    },
  ];
}
