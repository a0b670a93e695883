/** Detects NB rows that ovn-northd has not yet translated to the SB. */

import { findRedirectBinding, isGatewayRouter } from "#core/deployment/chassis";
import type { RowRef, ZoneView } from "#core/model/index";
import { hasGatewayChassis, routerPortRef, routerRef, switchRef } from "#core/model/index";
import type { LogicalRouterPort } from "#core/schema/nb";

/** Returns the NB UUIDs of the switches and routers that have an SB datapath. */
export function listTranslatedDatapaths({ sb }: ZoneView): Set<string> {
  const made = [...sb.Datapath_Binding].flatMap(
    ({ nb_uuid: uuid, external_ids: ids }) =>
      uuid ?? ids.get("logical-switch") ?? ids.get("logical-router") ?? [],
  );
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

/** Returns whether a router port has a gateway chassis but no chassis-redirect binding yet. */
export function isGatewayBindingPending(view: ZoneView, port: LogicalRouterPort): boolean {
  if (!hasGatewayChassis(port) || findRedirectBinding(view, port.name) !== undefined) return false;
  const router = view.nbIndexes.routerByPort.get(port._uuid);
  // ovn-northd does not create chassis-redirect bindings for disabled routers or gateway routers.
  return router !== undefined && router.enabled !== false && !isGatewayRouter(router);
}
