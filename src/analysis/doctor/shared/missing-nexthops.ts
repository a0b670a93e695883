import type { ZoneView } from "#core/model/index";
import { findTransitSwitchOfPort } from "#core/model/index";
import { findPortSwitch } from "#core/model/switch-ports";
import { parseNexthop } from "#core/net/prefix";
import type { LogicalRouterPort } from "#core/schema/nb";
import { resolveNeighbor } from "#deployment/neighbors";
import type { DeploymentState } from "#deployment/state/deployment-state";

/**
 * Returns the name of the transit switch behind an output port if no port on that switch has the next hop. Otherwise
 * returns null.
 */
export function findSwitchMissingNexthop(
  deployment: DeploymentState,
  view: ZoneView,
  port: LogicalRouterPort | null | undefined,
  nexthop: string,
): string | null {
  const address = parseNexthop(nexthop);
  if (!port || address === null) return null;
  for (const switchPort of view.nbIndexes.switchPortByRouterPort.find(port.name)) {
    const transitSwitch = findTransitSwitchOfPort(view, switchPort);
    const ls = findPortSwitch(view, switchPort);
    if (transitSwitch === undefined || ls === undefined) continue;
    return resolveNeighbor(deployment, view, ls, address, port).state === "absent" ? transitSwitch : null;
  }
  return null;
}
