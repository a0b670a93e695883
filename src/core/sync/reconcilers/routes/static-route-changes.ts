import type { ChangeBatchContext, RowChange, ZoneView } from "#core/model/index";
import { isLearnedRoute, memoizePerPass, symmetricDifference } from "#core/model/index";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";

/** The static routes that were added to a router or removed from it. */
interface ChangedStaticRoutes {
  readonly all: readonly LogicalRouterStaticRoute[];
  /** The routes that are not learned routes. */
  readonly own: readonly LogicalRouterStaticRoute[];
}

/** Finds the static routes that a change adds to a router or removes from it, once for all reconcilers. */
export const findChangedStaticRoutes = memoizePerPass(
  (view: ZoneView, change: RowChange<LogicalRouter>, batch: ChangeBatchContext): ChangedStaticRoutes => {
    const all = symmetricDifference(change.old?.static_routes, change.new?.static_routes)
      .map(
        (uuid) =>
          view.nb.Logical_Router_Static_Route.get(uuid) ??
          batch.getOldRow("nb", "Logical_Router_Static_Route", uuid),
      )
      .filter((route) => route !== undefined);
    return { all, own: all.filter((route) => !isLearnedRoute(route)) };
  },
);
