/** Indexes and monitor conditions of the route reconcilers. */
import type { RowChange, RowOf, ZoneView } from "#core/model/index";
import {
  defineIndexes,
  findLocalRouterIds,
  getLearnedRouteSource,
  hasRegisteredPeer,
  isColumnChanged,
  isOptionChanged,
  isRegisteredLinkChanged,
  listLoadBalancerUuids,
  oldAndNewRows,
  symmetricDifference,
} from "#core/model/index";
import { AGGREGATE_OPTION, USABLE_ONLY_OPTION } from "#core/schema/keys/index";
import type { ControllerView } from "#core/sync/plan/controller-view";
import type { ConditionWatches, MonitorCondition } from "#core/sync/plan/index";
import {
  identityWatches,
  isRelevantPortChange,
  isTransitSwitchChanged,
  listLocalTransitPorts,
  listOwnZoneUuids,
  matchAnyOf,
  matchOwnedRows,
} from "../shared/monitor-conditions.ts";

/** Returns the indexes that are used only by the code in this directory. */
export const getRouteIndexes = defineIndexes(({ nb }) => ({
  /**
   * Indexes router ports by their enabled route safety checks. Few ports have a check enabled, but each check
   * affects all routes of the port's router.
   */
  nbRouterPortByGuard: nb.Logical_Router_Port.indexBy("guard", (row) =>
    [...row.options.keys()].filter((key) => key.startsWith("ic-route-learn-")),
  ),
  nbRouteBySource: nb.Logical_Router_Static_Route.indexBy("ic-learned-route", getLearnedRouteSource),
  nbRouterByAggregation: nb.Logical_Router.indexBy(AGGREGATE_OPTION.name, getAggregationKey),
  nbRouterPortByAggregation: nb.Logical_Router_Port.indexBy(AGGREGATE_OPTION.name, getAggregationKey),
  nbRouterByUsableOnly: nb.Logical_Router.indexBy(USABLE_ONLY_OPTION.name, getUsableOnlyKey),
  nbRouterPortByUsableOnly: nb.Logical_Router_Port.indexBy(USABLE_ONLY_OPTION.name, getUsableOnlyKey),
}));

function getAggregationKey(row: { readonly options: ReadonlyMap<string, string> }): string | undefined {
  return AGGREGATE_OPTION.has(row) ? AGGREGATE_OPTION.name : undefined;
}

/** Checks whether any router or router port of the zone has `ic-route-aggregate`. Reads no rows. */
export function usesAggregation(view: ZoneView): boolean {
  const { nbRouterByAggregation, nbRouterPortByAggregation } = getRouteIndexes(view);
  return (
    nbRouterByAggregation.has(AGGREGATE_OPTION.name) || nbRouterPortByAggregation.has(AGGREGATE_OPTION.name)
  );
}

function getUsableOnlyKey(row: { readonly options: ReadonlyMap<string, string> }): string | undefined {
  return USABLE_ONLY_OPTION.get(row) ? USABLE_ONLY_OPTION.name : undefined;
}

/** Checks whether NB_Global, any router or any router port of the zone has `ic-route-usable-only=true`. */
export function usesUsableOnly(view: ZoneView): boolean {
  const { nbRouterByUsableOnly, nbRouterPortByUsableOnly } = getRouteIndexes(view);
  return (
    USABLE_ONLY_OPTION.get(view) ||
    nbRouterByUsableOnly.has(USABLE_ONLY_OPTION.name) ||
    nbRouterPortByUsableOnly.has(USABLE_ONLY_OPTION.name)
  );
}

const nbBfdCondition: MonitorCondition = {
  database: "nb",
  table: "BFD",
  watches: {
    nb: {
      NB_Global: (change) => isOptionChanged(change, USABLE_ONLY_OPTION),
      Logical_Router: (change) => isOptionChanged(change, USABLE_ONLY_OPTION),
      Logical_Router_Port: (change) => isOptionChanged(change, USABLE_ONLY_OPTION),
    },
  },
  where: usesUsableOnly,
};

/**
 * Selects all static routes, but only after the initial NB dump has arrived. The monitor condition for IC-SB
 * routes cannot be computed without that dump, and omitting the static routes keeps the dump small.
 * Afterwards, the NB and IC-SB servers can send their routes (up to 100,000 each) in parallel.
 */
const nbStaticRouteCondition: MonitorCondition = {
  database: "nb",
  table: "Logical_Router_Static_Route",
  watches: {},
  where: () => true,
};

const icRouteCondition: MonitorCondition = {
  database: "icSb",
  table: "Route",
  needsSyncLock: true,
  watches: {
    nb: {
      Logical_Switch: isTransitSwitchChanged,
      Logical_Switch_Port: isRelevantPortChange,
      ...identityWatches.nb,
    },
    icSb: {
      Port_Binding: (change, view) =>
        [change.old, change.new].some((row) => row?.availability_zone === view.zone) &&
        (isColumnChanged(change, "availability_zone") || isColumnChanged(change, "transit_switch")),
      ...identityWatches.icSb,
    },
  },
  where: (view) =>
    listOwnZoneUuids(view).length > 0 && [
      ...matchAnyOf("availability_zone", listOwnZoneUuids(view)),
      ...matchAnyOf("transit_switch", listAttachedSwitchNames(view)),
      ...matchOwnedRows(view),
    ],
};

/**
 * Returns the transit switches that have a local router attached. A switch is included even if the router's
 * port is not yet registered in IC-SB. This avoids another change to the monitor condition after the port is
 * registered.
 */
export function* listAttachedSwitchNames(view: ZoneView): Generator<string, void, void> {
  if (view.zone === null) return;
  for (const binding of view.icSbIndexes.portByZone.find(view.zone)) yield binding.transit_switch;
  for (const { transitSwitch, row } of listLocalTransitPorts(view))
    if (row?.type === "router") yield transitSwitch;
}

/**
 * The maximum number of clauses in the monitor condition for load balancers. If more would be needed, all
 * load balancers are monitored instead, because the server checks each row against each clause.
 */
const MAX_LOAD_BALANCER_CLAUSES = 500;

/** The watches for the NB changes that can connect a registered port to another router. */
const routerLinkWatches = {
  Logical_Switch_Port: isRegisteredLinkChanged,
  Logical_Router_Port: (change, view) =>
    isColumnChanged(change, "name") && oldAndNewRows(change).some((port) => hasRegisteredPeer(view, port)),
  Logical_Router: (change, view) =>
    view.nb.Logical_Router_Port.follow(symmetricDifference(change.old?.ports, change.new?.ports)).some(
      (port) => hasRegisteredPeer(view, port),
    ),
} satisfies ConditionWatches["nb"];

const nbLoadBalancerCondition: MonitorCondition = {
  database: "nb",
  table: "Load_Balancer",
  byUuid: true,
  watches: {
    nb: {
      ...routerLinkWatches,
      Logical_Router: (change, view) =>
        isColumnChanged(change, "load_balancer") ||
        isColumnChanged(change, "load_balancer_group") ||
        routerLinkWatches.Logical_Router(change, view),
      Load_Balancer_Group: (change) => isColumnChanged(change, "load_balancer"),
      ...identityWatches.nb,
    },
    icSb: { Port_Binding: isAttachedRouterChanged, ...identityWatches.icSb },
  },
  where: (view) => {
    if (view.nb.Load_Balancer.size > MAX_LOAD_BALANCER_CLAUSES) return true;
    const routers = view.nb.Logical_Router.follow(listAttachedRouterIds(view));
    const uuids = new Set(routers.flatMap((router) => listLoadBalancerUuids(view, router)));
    return uuids.size > MAX_LOAD_BALANCER_CLAUSES || matchAnyOf("_uuid", uuids);
  },
};

const sbLearnedRouteCondition: MonitorCondition = {
  database: "sb",
  table: "Learned_Route",
  watches: {
    sb: {
      Datapath_Binding: (change) =>
        isColumnChanged(change, "nb_uuid") || isColumnChanged(change, "external_ids"),
    },
    nb: { ...routerLinkWatches, ...identityWatches.nb },
    icSb: { Port_Binding: isAttachedRouterChanged, ...identityWatches.icSb },
  },
  where: (view) => {
    const datapaths = listAttachedRouterIds(view).flatMap((uuid) => [
      ...view.sbIndexes.datapathByRouter.find(uuid),
    ]);
    return matchAnyOf(
      "datapath",
      datapaths.map((row) => row._uuid),
    );
  },
};

function isAttachedRouterChanged(change: RowChange<RowOf<"icSb", "Port_Binding">>, view: ZoneView): boolean {
  if (![change.old, change.new].some((row) => row?.availability_zone === view.zone)) return false;
  return (["availability_zone", "external_ids", "logical_port"] as const).some((column) =>
    isColumnChanged(change, column),
  );
}

/** Returns the UUIDs of the local routers that have a port on a transit switch. */
function listAttachedRouterIds(view: ControllerView): string[] {
  const reassigned = [...view.reassignedRows.list(view.zone)].flatMap(
    (uuid) => view.icSb.Port_Binding.get(uuid) ?? [],
  );
  const bindings = view.zone === null ? [] : [...view.icSbIndexes.portByZone.find(view.zone), ...reassigned];
  return [...new Set(bindings.flatMap((row) => findLocalRouterIds(view, row)))];
}

/**
 * Selects the routes, load balancers and BFD sessions that are needed for advertising and learning routes on the attached
 * routers.
 */
export const ROUTE_CONDITIONS: readonly MonitorCondition[] = [
  nbStaticRouteCondition,
  icRouteCondition,
  nbLoadBalancerCondition,
  nbBfdCondition,
  sbLearnedRouteCondition,
];
