import { defineCheck } from "#analysis/doctor/model/check";
import type { StaleRowKind } from "#analysis/doctor/reporting/stale-rows";
import { findStaleRows } from "#analysis/doctor/reporting/stale-rows";
import type { AdvertiseResult } from "#analysis/explain/index";
import { evaluateAdvertising, listFailedRules } from "#analysis/explain/index";
import { deleteRouteFix } from "#analysis/fixes/automatic-fixes";
import { uniqueNameOrUuid } from "#analysis/fixes/fixes";
import { isAggregateDiscardRow } from "#analysis/routing/aggregate-discards";
import type { FaultId } from "#core/model/diagnostics/faults";
import { createFaultId } from "#core/model/diagnostics/faults";
import type { RowRef, ZoneView } from "#core/model/index";
import { findRoutersByStaticRoute, listRouterPorts, memoizeByIdentity, networkKey } from "#core/model/index";
import { hasAdjacentPort, resolveNexthop, selectOutputPort } from "#core/model/routing/next-hops";
import { parseNexthop } from "#core/net/prefix";
import { LEARN_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";
import type { DomainRows } from "#deployment/domains/domain-rows";
import { getRowDomainRows } from "#deployment/domains/domain-rows";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { isLoaded, withMemoization } from "#deployment/state/deployment-state";

export const learnedRouteStale = defineCheck({
  code: "IC0701",
  name: "learned-route-stale",
  subject: "interconnection",
  severity: "error",
  title: "a learned route is no longer advertised or accepted",
  awaits: "controller",
  findIn: (zone, planned, deployment) => findStaleRows(LEARNED_ROUTES, zone, planned, deployment),
});

const LEARNED_ROUTES: StaleRowKind = {
  table: "Logical_Router_Static_Route",
  what: "stale learned route",
  why: "(no longer advertised or accepted)",
  filterRows: (rows, zone, deployment) =>
    excludePendingRoutes(
      rows.filter((row) => !isAggregateDiscardRow(zone.view, row)),
      zone,
      deployment,
    ),
  // Every detach leaves these routes under OVN's controller. They become an error if a path stops at their port.
  assessLeftovers: (rows, zone) => ({
    severity: "warning",
    faults: [...new Set(rows.flatMap((row) => listDeadEnds(zone, row)))],
  }),
  remove: ({ uuid }, { name, view }, deployment) => {
    const route = view.nb.Logical_Router_Static_Route.get(uuid);
    if (route === undefined) return [];
    const [router, ...others] = findRoutersByStaticRoute(view, route);
    if (router === undefined || others.length > 0) return [];
    const fix = deleteRouteFix(name, router, uniqueNameOrUuid(router, view.nb.Logical_Router), route);
    const unread = [...deployment.zones.values()].find((zone) => !isLoaded(zone));
    if (unread !== undefined)
      return [{ ...fix, condition: `zone ${unread.name} no longer has this network` }];
    return [
      hasNexthopPort(view, router, route)
        ? { ...fix, condition: "the route no longer carries traffic" }
        : fix,
    ];
  },
};

/** Lists the faults at which a packet stops if it follows a route of a detached router. */
function listDeadEnds({ name, view }: LoadedZone, { uuid }: RowRef): FaultId[] {
  const route = view.nb.Logical_Router_Static_Route.get(uuid);
  if (route === undefined) return [];
  return findRoutersByStaticRoute(view, route)
    .flatMap((router) => selectOutputPort(listRouterPorts(view, router), route) ?? [])
    .map((port) => createFaultId("no-switch-port", name, port._uuid));
}

/**
 * Returns whether a port in IC-SB or in the zone's NB has a route's next hop address. Such a route may still
 * work.
 */
function hasNexthopPort(view: ZoneView, router: LogicalRouter, route: LogicalRouterStaticRoute): boolean {
  const port = selectOutputPort(listRouterPorts(view, router), route);
  const address = parseNexthop(route.nexthop);
  if (port === undefined || address === null) return false;
  const { kind } = resolveNexthop(view, port, address);
  return (kind !== "absent" && kind !== "local") || hasAdjacentPort(view, port, address);
}

/**
 * Filters a list of stale learned routes. A route is omitted if another zone is about to advertise the same
 * network in the same routing domain again. If that zone withdrew the network by mistake, the stale route still carries traffic and
 * should not be deleted.
 */
function excludePendingRoutes(
  rows: readonly RowRef[],
  { name, view }: LoadedZone,
  deployment: DeploymentState,
): RowRef[] {
  if (!LEARN_OPTION.get(view)) return [...rows];
  const others = [...deployment.loadedZones.values()].filter((zone) => zone.name !== name);
  const listPending = memoizeByIdentity(
    (domain: DomainRows) =>
      new Set(
        others
          .flatMap((zone) => evaluateAdvertising(deployment, zone, null, domain))
          .flatMap(({ advertisement }) =>
            isAdvertisementPending(advertisement) ? networkKey(advertisement.prefix) : [],
          ),
      ),
  );
  const isPending = (row: RowRef) => {
    const prefix = view.nb.Logical_Router_Static_Route.get(row.uuid)?.ip_prefix ?? "";
    return listPending(getRowDomainRows(deployment, row)).has(networkKey(prefix));
  };
  return withMemoization(deployment, () => rows.filter((row) => !isPending(row)));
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
