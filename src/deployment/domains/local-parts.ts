/** Finds the routers that are linked within a zone, and the transit switches and transit routers that they use. */

import type { ZoneView } from "#core/model/index";
import { memoizeByIdentity } from "#core/model/index";
import { findTransitSwitchOfRouterPort } from "#core/model/transit/transit-ports";
import { TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import { getOrCreate } from "#core/util/maps";
import { listInterconnectionPorts } from "../ports/resolved-ports.ts";
import type { DeploymentState } from "../state/deployment-state.ts";
import type { RouterMember, RoutingDomain, RoutingDomainMember } from "./routing-domains.ts";
import { divideRoutingDomains, findRoutingDomain, listTransits } from "./routing-domains.ts";

/** A router of a zone that was read, or that zone's copy of a transit router. */
export interface ZoneRouter {
  readonly zone: string;
  readonly view: ZoneView;
  readonly router: LogicalRouter;
}

const getLocalParts = memoizeByIdentity((deployment: DeploymentState) =>
  divideRoutingDomains(deployment, () => true),
);

/**
 * Returns the routers and switches that a member reaches without crossing a transit switch or transit router.
 * Returns null if the member is itself a transit switch or transit router.
 */
export function findLocalPart(
  deployment: DeploymentState,
  member: RoutingDomainMember,
): RoutingDomain | null {
  return getLocalParts(deployment)(member);
}

/**
 * Lists the transit switches and transit routers that a router is attached to, directly or through other
 * routers of its zone. For a zone's copy of a transit router, the list covers the whole routing domain.
 */
export function listNearestTransits(deployment: DeploymentState, router: RoutingDomainMember): string[] {
  return listTransits(findLocalPart(deployment, router) ?? findRoutingDomain(deployment, router));
}

/** Lists a router and the routers that it is linked to within its zone. */
export function listLinkedRouters(
  deployment: DeploymentState,
  member: RouterMember,
): RoutingDomain["routers"] {
  return findLocalPart(deployment, member)?.routers ?? [];
}

/** Lists the router itself if it has a transit port, or else the routers of its zone through which it is attached. */
export function listAttachedRouters(deployment: DeploymentState, member: RouterMember): ZoneRouter[] {
  const { zone } = member;
  const view = deployment.loadedZones.get(zone)?.view;
  const select = (routers: readonly { readonly uuid: string }[]) =>
    routers.flatMap(({ uuid }) => {
      const router = view?.nb.Logical_Router.get(uuid);
      return view && router && listInterconnectionPorts(view, router).length > 0
        ? { zone, view, router }
        : [];
    });
  const own = select([member]);
  return own.length > 0 ? own : select(listLinkedRouters(deployment, member));
}

/**
 * Checks whether two routers of one zone and routing domain meet on a transit switch or transit router. Routers that
 * are linked within their zone, such as a tenant's router and its gateway router, meet only if both have a port on it.
 */
export function meetOnTransit(deployment: DeploymentState, a: ZoneRouter, b: ZoneRouter): boolean {
  if (a.router === b.router) return false;
  const locate = getLocator(deployment)(a.view);
  const [near, far] = [locate(a), locate(b)];
  // The zone's copy of a transit router is in no part.
  return (
    near.part === null || near.part !== far.part || near.transits.some((name) => far.transits.includes(name))
  );
}

/** Cached, because a router of a hub is in many pairs. */
const getLocator = memoizeByIdentity((deployment: DeploymentState) =>
  memoizeByIdentity((_: ZoneView) => {
    const known = new Map<LogicalRouter, { part: RoutingDomain | null; transits: string[] }>();
    return (owner: ZoneRouter) =>
      getOrCreate(known, owner.router, () => ({
        part: findLocalPart(deployment, { kind: "router", zone: owner.zone, uuid: owner.router._uuid }),
        transits: listOwnTransits(owner),
      }));
  }),
);

/** Lists the transit switches and transit routers on which the router itself has a port. */
function listOwnTransits({ view, router }: ZoneRouter): string[] {
  const { routerPortByName, routerByPort } = view.nbIndexes;
  return listInterconnectionPorts(view, router).flatMap(
    (port) =>
      findTransitSwitchOfRouterPort(view, port) ??
      TRANSIT_ROUTER_OPTION.get(routerByPort.get(routerPortByName.get(port.peer)?._uuid)) ??
      [],
  );
}
