/** What ovn-northd has made of a zone's northbound database, and what not yet. */

import type { RowRef, ZoneView } from "#core/model/index";
import { routerPortRef, routerRef, switchRef } from "#core/model/index";
import type { LogicalRouterPort } from "#core/schema/nb";

/** Switches and routers that are in the southbound database, by their uuids in the northbound one. */
export function listTranslatedDatapaths({ sb }: ZoneView): Set<string> {
  const made = [...sb.Datapath_Binding].flatMap(
    ({ nb_uuid: uuid, external_ids: ids }) =>
      uuid ?? ids.get("logical-switch") ?? ids.get("logical-router") ?? [],
  );
  return new Set(made);
}

/** Switches, routers, and routers' ports of which the gateway is to be made. */
export function listPendingNorthdRows(view: ZoneView): RowRef[] {
  const made = listTranslatedDatapaths(view);
  return [
    ...[...view.nb.Logical_Switch].map(switchRef),
    // northd leaves out routers that are switched off.
    ...[...view.nb.Logical_Router].filter(({ enabled }) => enabled !== false).map(routerRef),
  ]
    .filter(({ uuid }) => !made.has(uuid))
    .concat(
      [...view.nb.Logical_Router_Port]
        .filter((port) => isGatewayBindingPending(view, port))
        .map(routerPortRef),
    );
}

/** Whether a router's port has been given a gateway chassis, and northd doesn't know it yet. */
export function isGatewayBindingPending(view: ZoneView, port: LogicalRouterPort): boolean {
  if (!hasGatewayChassis(port) || view.sbIndexes.portByName.has(`cr-${port.name}`)) return false;
  const router = view.nbIndexes.routerByPort.get(port._uuid);
  // It makes none on routers that are switched off, or at one chassis as a whole.
  return router !== undefined && router.enabled !== false && !router.options.has("chassis");
}

export function hasGatewayChassis({
  gateway_chassis: chassis,
  ha_chassis_group: group,
}: LogicalRouterPort): boolean {
  return chassis.length > 0 || group !== null;
}
