/** Detects NB rows that ovn-northd has not yet translated to the SB. */

import type { RowRef, ZoneView } from "#core/model/index";
import { getDatapathNbUuid, routerPortRef, routerRef, switchPortRef, switchRef } from "#core/model/index";
import { isGatewayBindingPending } from "#core/model/routing/router-link-faults";
import { findPortSwitch } from "#core/model/workloads/switch-ports";
import { TUNNEL_KEY_OPTION } from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";

/** Returns the NB UUIDs of the switches and routers that have an SB datapath. */
export function listTranslatedDatapaths({ sb }: ZoneView): Set<string> {
  const made = [...sb.Datapath_Binding].flatMap((datapath) => getDatapathNbUuid(datapath) ?? []);
  return new Set(made);
}

/** Returns the switches, routers, gateway ports and remote ports that have no SB binding yet. */
export function listPendingNorthdRows(view: ZoneView): RowRef[] {
  const made = listTranslatedDatapaths(view);
  return [
    ...[...view.nb.Logical_Switch].map(switchRef),
    // ovn-northd skips disabled routers.
    ...[...view.nb.Logical_Router].filter(({ enabled }) => enabled !== false).map(routerRef),
  ]
    .filter(({ uuid }) => !made.has(uuid))
    .concat(
      [...view.nb.Logical_Router_Port]
        .filter((port) => isGatewayBindingPending(view, port))
        .map(routerPortRef),
      view.nbIndexes.switchPortByType
        .find("remote")
        .filter((port) => isRemoteBindingPending(view, port))
        .map(switchPortRef),
    );
}

/** Waiting does not help a port whose tunnel key another port of the switch requests too. */
function isRemoteBindingPending(view: ZoneView, port: LogicalSwitchPort): boolean {
  if (view.sbIndexes.portByName.has(port.name)) return false;
  const key = TUNNEL_KEY_OPTION.get(port);
  const ports = view.nb.Logical_Switch_Port.follow(findPortSwitch(view, port)?.ports ?? []);
  return key === undefined || !ports.some((other) => other !== port && TUNNEL_KEY_OPTION.get(other) === key);
}
