/** Recognizes the rows that OpenStack Neutron creates. */

import { NEUTRON_PORT_NAME_KEY, NEUTRON_ROUTER_NAME_KEY } from "../../schema/keys/index.ts";
import type { LogicalRouter, LogicalSwitchPort } from "../../schema/nb.ts";

/** Returns the name that OpenStack shows for a router. The router's name in NB is `neutron-UUID`. */
export function getNeutronRouterName(router: Pick<LogicalRouter, "external_ids">): string | undefined {
  return NEUTRON_ROUTER_NAME_KEY.get(router);
}

/** Checks whether Neutron manages a router. */
export function isNeutronRouter(router: Pick<LogicalRouter, "external_ids">): boolean {
  return getNeutronRouterName(router) !== undefined;
}

/** Returns the name that OpenStack shows for a port. The port's name in NB is a UUID. */
export function getNeutronPortName(port: Pick<LogicalSwitchPort, "external_ids">): string | undefined {
  return NEUTRON_PORT_NAME_KEY.get(port);
}

/**
 * Finds routers by name. An NB name takes precedence over a Neutron name. Neutron names are not unique, so
 * the caller must handle multiple results.
 */
export function findRoutersByName<R extends Pick<LogicalRouter, "_uuid" | "name" | "external_ids">>(
  routers: Iterable<R>,
  name: string,
): R[] {
  const all = [...routers];
  const exact = all.filter((router) => router.name === name || router._uuid === name);
  return exact.length > 0 ? exact : all.filter((router) => getNeutronRouterName(router) === name);
}
