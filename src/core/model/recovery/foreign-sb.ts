/** Detects an NB and an SB that belong to different zones. */

import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { isRemoteChassis } from "../gateways/chassis.ts";
import { getDatapathNbUuid } from "../transit/datapaths.ts";
import { nbGlobalRef } from "../zone/zone-options.ts";
import type { ZoneView } from "../zone/zone-view.ts";

export const FOREIGN_SB_REASON = "nb-sb-mismatch";

/** Checks whether SB has datapaths, and none of them represents a switch or router of NB. */
export function hasOnlyForeignDatapaths({ nb, sb }: ZoneView): boolean {
  let hasDatapath = false;
  for (const datapath of sb.Datapath_Binding) {
    const uuid = getDatapathNbUuid(datapath);
    if (nb.Logical_Switch.get(uuid) ?? nb.Logical_Router.get(uuid)) return false;
    hasDatapath ||= uuid !== undefined;
  }
  return hasDatapath;
}

/**
 * Explains why SB belongs to another zone than NB, or returns null.
 *
 * A false positive would stop the controller, so both of these signs are required:
 * - No datapath in SB matches a switch or router in NB. On its own, this also happens after NB is restored,
 *   until ovn-northd has caught up.
 * - SB has one of the zone's IC-SB gateways as a remote chassis, and none as a local chassis. On its own,
 *   this also happens if the zone has taken the name of another zone.
 */
export function describeForeignSb(
  view: ZoneView,
  remotes: Readonly<Record<"nb" | "sb", string>>,
): Diagnostic | null {
  // The view's identity is not used, because it is derived from the chassis in SB.
  const name = view.nb.NB_Global.first()?.name ?? "";
  const zone = name === "" ? undefined : view.icSbIndexes.zoneByName.get(name);
  if (zone === undefined) return null;
  const gateways = view.icSbIndexes.gatewayByZone.find(zone._uuid);
  const remote = gateways.find((gateway) => {
    const chassis = view.sbIndexes.chassisByName.get(gateway.name);
    return chassis !== undefined && isRemoteChassis(chassis);
  });
  if (remote === undefined || !hasOnlyForeignDatapaths(view)) return null;
  // A single gateway can be remote because it has moved between zones, or because another client has reassigned it.
  if (gateways.some((gateway) => view.isOwnGateway(gateway))) return null;
  const summary =
    `NB (${remotes.nb}) and SB (${remotes.sb}) belong to different zones: SB has none of the switches and ` +
    `routers of zone ${name}, and lists its gateway ${remote.name} as a remote chassis`;
  const text = `${summary}; correct the remote of NB or SB`;
  return { reason: FOREIGN_SB_REASON, text, summary, subject: nbGlobalRef(view) };
}
