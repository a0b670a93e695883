/** The part of the port reconciler that serves the grace period of IC-SB (`held-rows.ts`). */

import type { ZoneView } from "#core/model/index";
import { findSwitchForTransitSwitch } from "#core/model/index";
import { detectIcSbReset } from "#core/model/recovery/ic-sb-grace-period";
import { hostKeys } from "#core/net/port-addresses";
import type { PortBinding } from "#core/schema/ic-sb";
import { indexRemoteAddressOwners } from "./remote-port-addresses.ts";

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
