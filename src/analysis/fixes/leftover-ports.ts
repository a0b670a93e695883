/**
 * Decides whether a recreated transit switch has only the ports of the deleted switch with the same name. Attaching
 * another such port restores an earlier connection. Any other port may belong to a tenant that has reused the name.
 */

import type { ZoneView } from "#core/model/index";
import { listTransitSwitchPorts } from "#core/model/index";
import { findPeerRouterPort } from "#core/model/workloads/switch-ports";
import { REATTACHED_KEY, WITHDRAWN_KEY } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import { findZoneByUuid } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import { findFormerSwitch, isDisconnectedGatewayPort, sharesSubnet } from "./former-switches.ts";

/** The origin of a port whose zone has deleted its copy of the switch, and with it the record of the switch's UUID. */
const UNKNOWN_ORIGIN = "unknown";

/**
 * Returns the value of `REATTACHED_KEY` for a router port that returns to a switch. Returns undefined unless the port
 * is left over from a switch with that name, and every port on the switch is left over from the same one. The ports
 * must share a subnet, and the UUIDs of their former switches must be equal where they are known.
 */
export function findCommonOrigin(
  deployment: DeploymentState,
  view: ZoneView,
  port: LogicalRouterPort,
  transit: string,
): string | undefined {
  const origin = findOrigin(view, port, transit);
  if (origin === undefined) return undefined;
  const isUnread = deployment.ic.icSbIndexes.portBySwitch
    .find(transit)
    .some((binding) => !isLoaded(findZoneByUuid(deployment, binding.availability_zone)));
  const others = listActivePorts(deployment, transit);
  const origins = new Set([origin, ...others.map(({ switchPort }) => REATTACHED_KEY.get(switchPort))]);
  origins.delete(UNKNOWN_ORIGIN);
  const isCommon =
    !isUnread &&
    origins.size <= 1 &&
    !origins.has(undefined) &&
    others.every(({ routerPort }) => routerPort !== undefined && sharesSubnet(port, routerPort.networks));
  return isCommon ? origin : undefined;
}

/** Lists the switches to which a change returns a port that `findCommonOrigin` accepts. */
export function listRestoredSwitches(before: DeploymentState, after: DeploymentState): string[] {
  return [...after.ic.icNb.Transit_Switch].flatMap(({ name }) => {
    const isRestored = listActivePorts(after, name).some(({ zone, switchPort, routerPort }) => {
      const view = before.loadedZones.get(zone)?.view;
      const old = REATTACHED_KEY.has(switchPort) && view?.nb.Logical_Router_Port.get(routerPort?._uuid);
      return view && old && findCommonOrigin(before, view, old, name) !== undefined;
    });
    return isRestored ? name : [];
  });
}

function findOrigin(view: ZoneView, port: LogicalRouterPort, transit: string): string | undefined {
  if (isDisconnectedGatewayPort(view, port))
    return findFormerSwitch(view, port) === transit ? UNKNOWN_ORIGIN : undefined;
  return WITHDRAWN_KEY.get(
    listTransitSwitchPorts(view, transit).find((own) => findPeerRouterPort(view, own) === port),
  );
}

/** Lists the zones' own ports on a switch, except the withdrawn ones. */
function listActivePorts({ loadedZones }: DeploymentState, transit: string) {
  return [...loadedZones.values()].flatMap(({ name: zone, view }) =>
    listTransitSwitchPorts(view, transit)
      .filter((port) => port.type !== "remote" && !WITHDRAWN_KEY.has(port))
      .map((switchPort) => ({ zone, switchPort, routerPort: findPeerRouterPort(view, switchPort) })),
  );
}
