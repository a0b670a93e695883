/** Decides whether an isolated standby (see `predictFailover`) deserves a warning. */

import { findBoundChassis } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { listRouterPorts } from "#core/model/index";
import { findPortSwitch, listSwitchPorts } from "#core/model/workloads/switch-ports";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";

/** The types of the switch ports that carry traffic although no chassis binds them. */
const LINK_TYPES = new Set(["localnet", "router", "switch"]);

export const ISOLATION_ADVICE = "add a third gateway, or run a VM of the router on a third chassis";

/** Checks whether a router leads to a running VM, a physical network or another router, other than through a transit switch. */
export function isRouterInUse(view: ZoneView, router: LogicalRouter): boolean {
  return listRouterPorts(view, router).some(({ name, peer }) => {
    const link = view.nbIndexes.switchPortByRouterPort.get(name);
    const ls = link && findPortSwitch(view, link);
    if (ls === undefined || TRANSIT_SWITCH_KEY.has(ls)) return peer !== null;
    return listSwitchPorts(view, ls).some(
      (port) =>
        port !== link && (LINK_TYPES.has(port.type) || findBoundChassis(view, port.name) !== undefined),
    );
  });
}
