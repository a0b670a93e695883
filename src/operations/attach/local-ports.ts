/** Finds the router ports from which a new port copies its settings. */
import type { ZoneView } from "#core/model/index";
import { listTransitSwitchPorts } from "#core/model/index";
import { findPeerRouterPort } from "#core/model/workloads/switch-ports";
import { WITHDRAWN_KEY } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";

/** Lists a zone's router ports on a transit switch, except for the withdrawn ones. */
export function listLocalRouterPorts(view: ZoneView | undefined, transitSwitch: string): LogicalRouterPort[] {
  if (view === undefined) return [];
  return listTransitSwitchPorts(view, transitSwitch)
    .filter((port) => !WITHDRAWN_KEY.has(port))
    .flatMap((port) => findPeerRouterPort(view, port) ?? []);
}
