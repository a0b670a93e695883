import { findBoundChassis } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { listPortAddresses, listSwitchPorts } from "#core/model/workloads/switch-ports";
import { formatPrefix, isLinkLocal, parsePrefix } from "#core/net/prefix";
import type { LogicalSwitch } from "#core/schema/nb";

/** Lists the VMs that are running on a switch, once for each address that is not link-local. */
export function listRunningVms(view: ZoneView, ls: LogicalSwitch) {
  return listSwitchPorts(view, ls).flatMap((port) => {
    const chassis = port.type === "" && port.enabled !== false && findBoundChassis(view, port.name);
    if (!chassis) return [];
    return listPortAddresses(port)
      .flatMap((text) => parsePrefix(text) ?? [])
      .map((prefix) => ({ port, chassis, prefix, key: formatPrefix(prefix) }))
      .filter(({ prefix }) => !isLinkLocal(prefix));
  });
}
