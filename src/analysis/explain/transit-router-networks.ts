/** Recognizes the networks of transit routers, which need no exchange of routes. */

import { listRouterPorts, networkKey } from "#core/model/index";
import { TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import type { RouterSelector } from "#deployment/names/router-selector";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { AdvertiseResult } from "./rules/advertise-results.ts";

/**
 * Checks whether only a transit router has a network, and every zone that was read has the port.
 *
 * @param sources the routers that have the network
 * @param to the routers that need the route. The result is false if it names another router.
 */
export function isOnTransitRouter(
  { loadedZones }: DeploymentState,
  network: string,
  sources: readonly AdvertiseResult[],
  to: RouterSelector | null,
): boolean {
  const name = sources[0]?.router;
  const isOnlySource = sources.every(({ router, advertised }) => router === name && advertised === null);
  if (name == null || !isOnlySource || (to?.router ?? name) !== name) return false;
  return [...loadedZones.values()].every(({ view }) =>
    view.nbIndexes.routerByTransitRouter
      .find(name)
      .flatMap((router) => listRouterPorts(view, router))
      .some((port) => TRANSIT_ROUTER_OPTION.has(port) && port.networks.map(networkKey).includes(network)),
  );
}
