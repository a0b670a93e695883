/** Selects the SB rows that belong to the NB rows which a search has found. */

import type { LogicalRouter, LogicalRouterPort, LogicalSwitch } from "#core/schema/nb";
import type { DatapathBinding } from "#core/schema/sb";
import type { ExternalNetworkFinder } from "./external-network.ts";
import type { ScopedZone } from "./scoped-zone.ts";
import { listDatapaths, listMacBindings } from "./scoped-zone.ts";

/** Selects the SB rows of a logical switch or router. */
export function selectBindings(
  zone: ScopedZone,
  owner: LogicalSwitch | LogicalRouter,
  findExternalNetwork: ExternalNetworkFinder,
): void {
  const { sb } = zone;
  const datapaths = [...listDatapaths(zone, owner)];
  for (const datapath of datapaths) {
    sb.select("Datapath_Binding", datapath);
    for (const row of sb.list("Learned_Route", "datapath", datapath._uuid)) sb.select("Learned_Route", row);
  }
  // An external network also has the ports of other domains.
  const network = "acls" in owner ? findExternalNetwork(zone, owner) : null;
  const ports =
    network?.listPortBindings(zone) ??
    datapaths.flatMap(({ _uuid }) => sb.list("Port_Binding", "datapath", _uuid));
  for (const row of ports) sb.select("Port_Binding", row);
  const adjacent = "acls" in owner ? ports : ports.filter(({ type }) => type === "remote");
  for (const { table, row } of network?.macBindings ?? listMacBindings(zone, adjacent)) sb.select(table, row);
}

/** Selects the HA chassis group that ovn-northd creates for a port with several gateways. */
export function selectSbGroup({ nb, sb }: ScopedZone, port: LogicalRouterPort): void {
  const [group] =
    port.ha_chassis_group === null ? [] : nb.list("HA_Chassis_Group", "_uuid", port.ha_chassis_group);
  if (group === undefined && port.gateway_chassis.length < 2) return;
  for (const row of sb.list("HA_Chassis_Group", "name", (group ?? port).name))
    sb.select("HA_Chassis_Group", row);
}

/** Selects the datapaths of an SB that was not generated from the zone's NB, as evidence of the mismatch. */
export function selectForeignDatapaths({ nb, sb }: ScopedZone): void {
  if (sb.listSelectedIn("Datapath_Binding").length > 0 || nb.listSelectedIn("Logical_Switch").length === 0)
    return;
  const owners = [...nb.listAll("Logical_Switch"), ...nb.listAll("Logical_Router")];
  const datapaths = sb.listAll("Datapath_Binding");
  const known = new Set<unknown>(owners.map(({ _uuid }) => _uuid));
  const isOwn = ({ nb_uuid, external_ids }: DatapathBinding) =>
    [nb_uuid, ...external_ids.values()].some((uuid) => known.has(uuid));
  if (!datapaths.some(isOwn)) for (const row of datapaths) sb.select("Datapath_Binding", row);
}
