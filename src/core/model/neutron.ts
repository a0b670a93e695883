/** Recognizes the rows that OpenStack Neutron creates. */
import type { LogicalRouter } from "../schema/nb.ts";

/** Returns the name that OpenStack shows for a router. The router's name in NB is `neutron-UUID`. */
export function getNeutronRouterName(router: Pick<LogicalRouter, "external_ids">): string | undefined {
  return router.external_ids.get("neutron:router_name");
}

/** Checks whether Neutron manages a router. */
export function isNeutronRouter(router: Pick<LogicalRouter, "external_ids">): boolean {
  return getNeutronRouterName(router) !== undefined;
}
