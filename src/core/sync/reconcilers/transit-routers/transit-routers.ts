/**
 * Reconciles transit routers. Each transit router has a logical router in NB and a datapath in IC-SB. The
 * controller that holds the IC-SB lock creates the datapath.
 *
 * The logical router and the datapath have separate work keys. The key for the logical router contains the
 * router's name. The key for the datapath contains the transit router's UUID, because the datapath does not
 * store the name.
 */

import type { Uuid } from "ovsdb-client-ts";
import { isUuid } from "ovsdb-client-ts";
import type { RowChange, ZoneView } from "#core/model/index";
import {
  defineIndexes,
  describeDuplicateTransitMarker,
  findContendedTransitRouter,
  findRouterForTransitRouter,
  joinKey,
  oldAndNewRows,
  resolveRouterClaims,
  routerRef,
  splitKey,
  TRANSIT_ROUTERS_FEATURE,
} from "#core/model/index";
import { isRouterDatapathType } from "#core/model/tables/southbound-enumerations";
import type { TransitRouter } from "#core/schema/ic-nb";
import type { DatapathBinding } from "#core/schema/ic-sb";
import { TRANSIT_ROUTER_OPTION, TUNNEL_KEY_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import type { DesiredRow, Plan, Reconciler } from "#core/sync/plan/index";
import {
  findDatapathsSharingKeys,
  findDatapathsSharingKeysByOwner,
  isKeyPendingRelease,
  reconcileRows,
  selectDatapathKey,
  sortDatapathsByPreference,
} from "#core/sync/plan/index";

const getTransitRouterIndexes = defineIndexes(({ nb }) => ({
  nbTransitRouterByKey: nb.Logical_Router.indexBy("key of a transit router", (row) =>
    TRANSIT_ROUTER_OPTION.has(row) ? TUNNEL_KEY_OPTION.get(row) : undefined,
  ),
}));

const ROUTER = "router";
const DATAPATH = "datapath";

export const transitRouterReconciler: Reconciler = {
  name: "transit-routers",
  features: [TRANSIT_ROUTERS_FEATURE],
  writes: ["icSb", "nb"],
  dependsOnLeader: true,
  watches: {
    icNb: {
      Transit_Router: (change, view) => {
        if (change.old?.name === change.new?.name) return [];
        const own = oldAndNewRows(change).flatMap((row) => [
          joinKey(ROUTER, row.name),
          joinKey(DATAPATH, row._uuid),
        ]);
        const datapaths = oldAndNewRows(change).flatMap((row) => listRouterDatapaths(view, row._uuid));
        return [
          ...own,
          ...keysSharingTunnelKey(view, oldAndNewRows(change)),
          ...keysWaitingForTunnelKey(view, datapaths),
        ];
      },
      Transit_Switch: (change, view) =>
        change.old?.name === change.new?.name ? [] : keysSharingTunnelKey(view, oldAndNewRows(change)),
    },
    icSb: { Datapath_Binding: keysForChangedDatapath },
    nb: {
      Logical_Router: (change, view) =>
        oldAndNewRows(change)
          .flatMap((row) => TRANSIT_ROUTER_OPTION.get(row) ?? [])
          .flatMap((name) => {
            const router = view.icNbIndexes.transitRouterByName.get(name);
            return [
              joinKey(ROUTER, name),
              ...(router === undefined ? [] : [joinKey(DATAPATH, router._uuid)]),
            ];
          }),
      Logical_Router_Port: (change, view) =>
        findContendedTransitRouter(view, change).map((name) => joinKey(ROUTER, name)),
    },
  },
  formatKey(key, view) {
    const [kind, id = ""] = splitKey(key);
    if (kind === ROUTER) return id;
    const router = isUuid(id) ? view.icNb.Transit_Router.get(id) : undefined;
    return `datapath of ${router?.name ?? id}`;
  },
  *keys(view) {
    for (const row of view.icNb.Transit_Router) {
      yield joinKey(ROUTER, row.name);
      yield joinKey(DATAPATH, row._uuid);
    }
    for (const name of view.nbIndexes.routerByTransitRouter.keys()) yield joinKey(ROUTER, String(name));
    for (const uuid of view.icSbIndexes.datapathByTransitRouter.keys()) yield joinKey(DATAPATH, String(uuid));
  },
  plan(key, view, plan) {
    if (view.zone === null || !view.supports(TRANSIT_ROUTERS_FEATURE)) return;
    const [kind, id = ""] = splitKey(key);
    if (kind === ROUTER) planRouter(view, plan, id);
    else if (view.leader) planDatapath(view, plan, id);
  },
};

function keysForChangedDatapath(change: RowChange<DatapathBinding>, view: ZoneView): string[] {
  const keys = findDatapathsSharingKeys(view, oldAndNewRows(change)).flatMap(({ type, nb_ic_uuid: uuid }) => {
    if (!isRouterDatapathType(type)) return [];
    const router = view.icNb.Transit_Router.get(uuid);
    const datapath = joinKey(DATAPATH, uuid ?? "");
    return router === undefined ? [datapath] : [datapath, joinKey(ROUTER, router.name)];
  });
  return [...keys, ...keysWaitingForTunnelKey(view, oldAndNewRows(change))];
}

/**
 * Returns the work keys of the transit router datapaths that may be waiting for a tunnel key. Only tunnel
 * keys that are held by `datapaths` are considered.
 */
function keysWaitingForTunnelKey(view: ZoneView, datapaths: readonly DatapathBinding[]): string[] {
  const routers = datapaths.flatMap((row) =>
    getTransitRouterIndexes(view).nbTransitRouterByKey.find(String(row.tunnel_key)),
  );
  return routers.flatMap((row) => {
    const router = view.icNbIndexes.transitRouterByName.get(TRANSIT_ROUTER_OPTION.get(row));
    return router === undefined ? [] : [joinKey(DATAPATH, router._uuid)];
  });
}

/**
 * Returns the work keys of router datapaths that share a tunnel key with an added or deleted switch or
 * router.
 */
function keysSharingTunnelKey(
  view: ZoneView,
  holders: Parameters<typeof findDatapathsSharingKeysByOwner>[1],
): string[] {
  return findDatapathsSharingKeysByOwner(view, holders).flatMap(({ type, nb_ic_uuid: uuid }) =>
    isRouterDatapathType(type) ? [joinKey(DATAPATH, uuid ?? "")] : [],
  );
}

function listRouterDatapaths(view: ZoneView, uuid: Uuid): DatapathBinding[] {
  return sortDatapathsByPreference(view.icSbIndexes.datapathByTransitRouter.find(uuid), () => {
    const name = isUuid(uuid) ? view.icNb.Transit_Router.get(uuid)?.name : undefined;
    return name === undefined ? undefined : findRouterForTransitRouter(view, name)?.options;
  });
}

function planDatapath(view: ZoneView, plan: Plan, uuid: Uuid): void {
  const router = view.icNb.Transit_Router.get(uuid);
  const existing = listRouterDatapaths(view, uuid);
  const desired: DesiredRow<"icSb", "Datapath_Binding">[] = [];
  if (router !== undefined) {
    const why = `transit-routers: IC-NB Transit_Router ${router.name}`;
    const [current] = existing;
    const options = findRouterForTransitRouter(view, router.name)?.options;
    if (current === undefined && isKeyPendingRelease(view, options)) return;
    const key = selectDatapathKey(view, plan.tunnelKeys, current, false, options);
    if (key === null) {
      warnNoKey(plan, router);
      return;
    }
    if (key !== current?.tunnel_key) {
      plan.requireAbsent("icSb", "Datapath_Binding", { tunnel_key: key }, { why, leader: true });
      if (current === undefined)
        plan.requireAbsent("icSb", "Datapath_Binding", { nb_ic_uuid: uuid }, { why, leader: true });
    }
    desired.push({
      keys: [""],
      columns: { transit_switch: "", type: "transit-router", nb_ic_uuid: uuid, tunnel_key: key },
      why,
    });
  }
  reconcileRows(view, plan, {
    database: "icSb",
    table: "Datapath_Binding",
    existing,
    matchKeys: () => [""],
    desired,
    deletionReason: () =>
      router === undefined
        ? `transit-routers: no IC-NB Transit_Router ${uuid}`
        : `transit-routers: duplicate datapath for ${router.name}`,
    leader: true,
  });
}

function planRouter(view: ZoneView, plan: Plan, name: string): void {
  const router = view.icNbIndexes.transitRouterByName.get(name);
  const { chosen, redundant, foreign } = resolveRouterClaims(view, name);
  if (router !== undefined && chosen !== undefined)
    for (const row of foreign)
      plan.warn(describeDuplicateTransitMarker(`interconn-tr=${name}`, routerRef(row), routerRef(chosen)));
  const others = router === undefined ? [...redundant, ...foreign] : redundant;
  const desired: DesiredRow<"nb", "Logical_Router">[] = [];
  if (router !== undefined) {
    const [datapath] = listRouterDatapaths(view, router._uuid);
    const keys: Record<string, string> = { [TRANSIT_ROUTER_OPTION.name]: name };
    if (datapath !== undefined) keys[TUNNEL_KEY_OPTION.name] = String(datapath.tunnel_key);
    desired.push({
      keys: [""],
      columns: {},
      initial: () => ({ name }),
      mapKeys: { options: keys },
      why: `transit-routers: IC-NB Transit_Router ${name}`,
    });
  }
  const existing: readonly LogicalRouter[] = chosen === undefined ? others : [chosen, ...others];
  reconcileRows(view, plan, {
    database: "nb",
    table: "Logical_Router",
    // The deletion must fail if another client adds a port concurrently.
    verify: router === undefined ? [] : ["ports"],
    existing,
    matchKeys: () => [""],
    desired,
    deletionReason: () =>
      router === undefined
        ? `transit-routers: no IC-NB Transit_Router ${name}`
        : `transit-routers: duplicate logical router for ${name}`,
  });
}

function warnNoKey(plan: Plan, router: TransitRouter): void {
  plan.warn({
    reason: "no-free-tunnel-key",
    text: `Transit_Router ${router.name}: no free tunnel key for a datapath`,
    subject: { database: "icNb", table: "Transit_Router", uuid: router._uuid, name: router.name },
  });
}
