/**
 * The part of the port reconciler that serves the grace period of IC-SB (`held-rows.ts`). A held route identifies its
 * port only by an address. Ports can exchange their addresses, so each remote port keeps a record of its former ones.
 */

import type { ZoneView } from "#core/model/index";
import { findSwitchForTransitSwitch } from "#core/model/index";
import { detectIcSbReset } from "#core/model/recovery/ic-sb-grace-period";
import { hostKeys } from "#core/net/port-addresses";
import type { PortBinding } from "#core/schema/ic-sb";
import { FORMER_ADDRESSES_KEY } from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import { indexRemoteAddressOwners } from "./remote-port-addresses.ts";

/** Returns the value of `FORMER_ADDRESSES_KEY` for a remote port that gets `addresses`, or null to remove the key. */
export function selectFormerAddresses(
  view: ZoneView,
  port: LogicalSwitchPort | undefined,
  addresses: readonly string[],
): string | null {
  const current = port?.addresses.join(" ");
  const former = FORMER_ADDRESSES_KEY.get(port) ?? (current === addresses.join(" ") ? undefined : current);
  return former !== undefined && detectIcSbReset(view) !== null ? former : null;
}

/** Lists the names of the ports that have `FORMER_ADDRESSES_KEY`. */
export function listReaddressedPorts({ nb }: ZoneView): string[] {
  return nb.Logical_Switch_Port.indexBy("readdressed", (port) => FORMER_ADDRESSES_KEY.has(port) || undefined)
    .find(true)
    .map(({ name }) => name);
}

/**
 * After a reset of IC-SB, lists the names of the remote ports in NB that share an address with `binding` on
 * its transit switch. `binding` may be such a port under a new name, which releases the port's held deletion.
 */
export function listReplaceablePorts(view: ZoneView, binding: PortBinding | null): string[] {
  if (binding === null || detectIcSbReset(view) === null) return [];
  const ls = findSwitchForTransitSwitch(view, binding.transit_switch);
  return hostKeys([binding.address])
    .flatMap((key) => indexRemoteAddressOwners(view, key).get(ls?._uuid) ?? [])
    .map(({ name }) => name);
}
