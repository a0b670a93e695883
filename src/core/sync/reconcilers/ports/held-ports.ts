/** Decides which remote ports stay during the grace period of IC-SB (`held-rows.ts`). */

import type { ZoneView } from "#core/model/index";
import {
  findSwitchForTransitSwitch,
  findTransitSwitchOfPort,
  isIcDatabaseReplaced,
  joinKey,
  memoizePerPass,
} from "#core/model/index";
import { findRegisteredPorts } from "#core/model/routing/next-hops";
import { hostKeys } from "#core/net/port-addresses";
import type { PortBinding } from "#core/schema/ic-sb";
import { ADDRESS_CHECK_OPTION, TUNNEL_KEY_OPTION } from "#core/schema/keys/index";
import type { LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { indexRemoteAddressOwners } from "./remote-port-addresses.ts";

/**
 * Checks whether IC-SB lacks a remote port that its zone can register again. The zone cannot if the transit switch
 * was deleted, or if another port has replaced the port by taking its tunnel key or an address.
 */
export function mayPortReturn(view: ZoneView, port: LogicalSwitchPort): boolean {
  const transitSwitch = findTransitSwitchOfPort(view, port);
  if (transitSwitch === undefined || !view.icNbIndexes.transitSwitchByName.has(transitSwitch)) return false;
  const { portByName, portBySwitchAndKey } = view.icSbIndexes;
  const key = joinKey(transitSwitch, TUNNEL_KEY_OPTION.getText(port) ?? "");
  if (portByName.has(port.name) || portBySwitchAndKey.has(key)) return false;
  // With `ADDRESS_CHECK_OPTION`, no port of another zone may take this port's addresses.
  return findRegisteredPorts(view, transitSwitch, hostKeys(port.addresses)).every(
    (other) => ADDRESS_CHECK_OPTION.get(view) && !view.isOwnRow(other),
  );
}

/** After a reset of IC-SB, lists the names of the remote ports that `binding` may replace. */
export function listReplaceablePorts(view: ZoneView, binding: PortBinding | null): string[] {
  if (binding === null || !isIcDatabaseReplaced(view, "icSb")) return [];
  const ls = findSwitchForTransitSwitch(view, binding.transit_switch);
  if (ls === undefined) return [];
  return [
    ...hostKeys([binding.address]).map((key) => indexRemoteAddressOwners(view, key).get(ls._uuid)),
    indexTunnelKeyOwners(view, ls).get(String(binding.tunnel_key)),
  ].flatMap((port) => port?.name ?? []);
}

const indexTunnelKeyOwners = memoizePerPass((view: ZoneView, { ports }: LogicalSwitch) => {
  const remote = view.nb.Logical_Switch_Port.follow(ports).filter(({ type }) => type === "remote");
  return new Map(remote.map((port) => [TUNNEL_KEY_OPTION.getText(port), port]));
});
