/** Detects the zones and routers that use static routes instead of advertising and learning routes. */

import type { ZoneView } from "#core/model/index";
import { listOwnStaticRoutes, memoizePerPass } from "#core/model/index";
import { findOutputPort } from "#core/model/routing/next-hops";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import type { LogicalRouter } from "#core/schema/nb";
import { resolveRerouteNexthops } from "./router-decision.ts";

/** Checks whether a zone has a manually added route or a reroute policy whose next hop is on a transit switch. */
export const hasStaticTransitRoute = memoizePerPass((view: ZoneView) =>
  [...view.nb.Logical_Router].some((router) => usesStaticRouting(view, router)),
);

export function usesStaticRouting(view: ZoneView, router: LogicalRouter): boolean {
  return (
    listOwnStaticRoutes(view, router).some((route) =>
      isOnTransitSwitch(view, findOutputPort(view, router, route)),
    ) || hasTransitReroutePolicy(view, router)
  );
}

function hasTransitReroutePolicy(view: ZoneView, router: LogicalRouter): boolean {
  return view.nb.Logical_Router_Policy.follow(router.policies)
    .flatMap((policy) => resolveRerouteNexthops(view, router, policy))
    .some(({ port }) => isOnTransitSwitch(view, port));
}
