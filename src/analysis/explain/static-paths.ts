/** Finds the routers that reach a network in another zone through a manually added route. */

import type { RowRef } from "#core/model/index";
import { formatAddress, parsePrefix, prefixContains } from "#core/net/prefix";
import type { DomainRows } from "#deployment/domains/domain-rows";
import type { RouterSelector } from "#deployment/names/router-selector";
import { matchesSelector } from "#deployment/names/router-selector";
import { findReceivingPort } from "#deployment/ports/neighbors";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { indexChoices, lookupRoutes } from "../routing/route-lookup.ts";
import { buildProbePacket, listProbeAddresses, listTransitRoutes } from "../routing/transit-routes.ts";
import type { RouteOverride } from "./route-overrides.ts";
import { findRouteOverrides } from "./route-overrides.ts";

/** A static route that a router uses to reach a network in another zone. */
export interface StaticPath {
  readonly zone: string;
  readonly router: string;
  readonly row: RowRef;
  /** The address of another router on a transit switch. */
  readonly nexthop: string;
  /** The routes and policies that divert traffic from the static route. */
  readonly overrides: readonly RouteOverride[];
}

/**
 * Lists the selected static routes that lead to a network over a transit switch. A route to a larger prefix
 * is included only if its next hop is in one of the zones in `owners`.
 *
 * @param owners the names of the zones that contain the network
 * @param parts the subnets of `network` that may have their own routes
 */
export function listStaticPaths(
  deployment: DeploymentState,
  domain: DomainRows,
  network: string,
  owners: ReadonlySet<string>,
  to: RouterSelector | null,
  parts: ReadonlySet<string>,
): StaticPath[] {
  const asked = parsePrefix(network);
  if (asked === null) return [];
  const routers = domain.listRouters().filter(({ zone, router }) => matchesSelector(to, zone, router.name));
  return routers.flatMap(({ zone, view, router }) =>
    [...listTransitRoutes(view, router, "static")].flatMap(({ route, prefix }): StaticPath[] => {
      if (!prefixContains(prefix, asked)) return [];
      const [choice] = listProbeAddresses(asked)
        .map((address) => lookupRoutes(view, router, buildProbePacket(address), route.route_table))
        .flatMap((choices) => indexChoices(choices).get(route._uuid) ?? []);
      const peer = choice && findReceivingPort(deployment, view, choice);
      if (choice?.route == null || peer === undefined) return [];
      if (prefix.length < asked.length && !owners.has(peer.zone?.name ?? "")) return [];
      const overrides = findRouteOverrides(view, router, network, parts, choice.route.network);
      const nexthop = formatAddress(choice.nexthop);
      return [{ zone, router: router.name, row: choice.route.row, nexthop, overrides }];
    }),
  );
}
