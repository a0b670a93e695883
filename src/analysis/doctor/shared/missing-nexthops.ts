import type { ZoneView } from "#core/model/index";
import { findTransitSwitchOfPort } from "#core/model/index";
import { findPortSwitch } from "#core/model/workloads/switch-ports";
import { parseNexthop } from "#core/net/prefix";
import type { LogicalRouterPort } from "#core/schema/nb";
import { mayBePeerAddress, resolveNeighbor } from "#deployment/ports/neighbors";
import type { DeploymentState } from "#deployment/state/deployment-state";

/**
 * Returns the name of the transit switch behind an output port if no port on that switch has the next hop. Otherwise
 * returns null. The result is not certain if a peer can have the address.
 */
export function findSwitchMissingNexthop(
  deployment: DeploymentState,
  view: ZoneView,
  port: LogicalRouterPort | null | undefined,
  nexthop: string,
): { readonly transitSwitch: string; readonly isCertain: boolean } | null {
  const address = parseNexthop(nexthop);
  if (!port || address === null) return null;
  for (const switchPort of view.nbIndexes.switchPortByRouterPort.find(port.name)) {
    const transitSwitch = findTransitSwitchOfPort(view, switchPort);
    const ls = findPortSwitch(view, switchPort);
    if (transitSwitch === undefined || ls === undefined) continue;
    if (resolveNeighbor(deployment, view, ls, address, port).state !== "absent") return null;
    return { transitSwitch, isCertain: !mayBePeerAddress(deployment, view, ls, address) };
  }
  return null;
}
