import type { ZoneView } from "#core/model/index";
import { findTransitSwitchOfPort, isTransitPort } from "#core/model/index";
import { findOutputPort } from "#core/model/next-hops";
import { findPortSwitch } from "#core/model/switch-ports";
import { parseNexthop } from "#core/net/prefix";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";
import { resolveNeighbor } from "#deployment/neighbors";
import type { DeploymentState } from "#deployment/state/deployment-state";

/**
 * Returns the name of a route's transit switch if the route's next hop definitely does not exist on that
 * switch. Otherwise returns null.
 */
export function findSwitchMissingNexthop(
  deployment: DeploymentState,
  view: ZoneView,
  router: LogicalRouter,
  route: LogicalRouterStaticRoute,
): string | null {
  const [port, nexthop] = [findOutputPort(view, router, route), parseNexthop(route.nexthop)];
  if (port === undefined || nexthop === null || !isTransitPort(view, router, port)) return null;
  for (const switchPort of view.nbIndexes.switchPortByRouterPort.find(port.name)) {
    const transitSwitch = findTransitSwitchOfPort(view, switchPort);
    const ls = findPortSwitch(view, switchPort);
    if (transitSwitch === undefined || ls === undefined) continue;
    return resolveNeighbor(deployment, view, ls, nexthop, true).state === "absent" ? transitSwitch : null;
  }
  return null;
}
