/** Detects NB rows that ovn-northd has not yet translated to the SB. */

import type { RowRef, ZoneView } from "#core/model/index";
import { getDatapathNbUuid, routerPortRef, routerRef, switchRef } from "#core/model/index";
import { isGatewayBindingPending } from "#core/model/routing/router-link-faults";

/** Returns the NB UUIDs of the switches and routers that have an SB datapath. */
export function listTranslatedDatapaths({ sb }: ZoneView): Set<string> {
  const made = [...sb.Datapath_Binding].flatMap((datapath) => getDatapathNbUuid(datapath) ?? []);
  return new Set(made);
}

/** Returns the switches, routers and gateway ports that have no SB binding yet. */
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
    );
}
