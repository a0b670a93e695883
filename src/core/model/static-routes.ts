/** Which router has a static route. Unlike a port, one row may be several routers', and counts for each. */
import type { LogicalRouter, LogicalRouterStaticRoute } from "../schema/nb.ts";
import type { View } from "./view.ts";

type StaticRoute = Pick<LogicalRouterStaticRoute, "_uuid">;

export function routersOfRoute(view: View, { _uuid }: StaticRoute): readonly LogicalRouter[] {
  return view.nbIndexes.routersByRoute.find(_uuid);
}

export function hasRoute(view: View, router: LogicalRouter, route: StaticRoute): boolean {
  return routersOfRoute(view, route).includes(router);
}
