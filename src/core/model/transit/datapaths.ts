/** Maps SB datapaths to NB logical routers and their dynamic routes. */
import type { Uuid } from "ovsdb-client-ts";
import { DATAPATH_ROUTER_KEY, DATAPATH_SWITCH_KEY } from "../../schema/keys/index.ts";
import type { LogicalRouter } from "../../schema/nb.ts";
import type { DatapathBinding, LearnedRoute } from "../../schema/sb.ts";
import type { ChangeBatchContext, RowChange } from "../tables/row-changes.ts";
import type { ZoneView } from "../zone/zone-view.ts";

/** Returns the UUID of the NB router that an SB datapath represents. */
export function findRouterIdByDatapath(view: ZoneView, uuid: Uuid): Uuid | undefined {
  const datapath = view.sb.Datapath_Binding.get(uuid);
  return datapath === undefined ? undefined : getDatapathRouterId(datapath);
}

/** Returns the UUIDs of a datapath's router before and after a batch of changes. */
export function findOldAndNewRouterIds(view: ZoneView, batch: ChangeBatchContext, uuid: Uuid): Uuid[] {
  const rows = [view.sb.Datapath_Binding.get(uuid), batch.getOldRow("sb", "Datapath_Binding", uuid)];
  return [...new Set(rows.flatMap((row) => (row === undefined ? [] : (getDatapathRouterId(row) ?? []))))];
}

function getDatapathRouterId(datapath: DatapathBinding): Uuid | undefined {
  return datapath.nb_uuid ?? DATAPATH_ROUTER_KEY.get(datapath);
}

/**
 * Returns a datapath's dynamic routes if the datapath has been reassigned to a different router. Each route
 * is returned twice: once with the old router and once with the new router.
 */
export function findRoutesAffectedByDatapath(
  view: ZoneView,
  { old, new: now }: RowChange<DatapathBinding>,
): { readonly router: Uuid; readonly prefix: string }[] {
  const routers = [old, now].map((row) => (row === null ? undefined : getDatapathRouterId(row)));
  if (routers[0] === routers[1]) return [];
  const routes = view.sbIndexes.learnedRouteByDatapath.find((old ?? now)?._uuid);
  return routers.flatMap((router) =>
    router === undefined ? [] : routes.map(({ ip_prefix: prefix }) => ({ router, prefix })),
  );
}

/** Returns the routes that northd has learned for a router through dynamic routing. */
export function listDynamicRoutes(view: ZoneView, router: LogicalRouter): LearnedRoute[] {
  const datapaths = [...view.sbIndexes.datapathByRouter.find(router._uuid)];
  return datapaths.flatMap((datapath) => [...view.sbIndexes.learnedRouteByDatapath.find(datapath._uuid)]);
}

/** Returns the UUID of the NB switch or router of a datapath. */
export function getDatapathNbUuid(datapath: DatapathBinding): string | undefined {
  return datapath.nb_uuid ?? DATAPATH_SWITCH_KEY.get(datapath) ?? DATAPATH_ROUTER_KEY.get(datapath);
}
