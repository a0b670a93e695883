/**
 * Checks that a router has a transit switch port that is registered in IC-SB. This is a precondition of all
 * route rules.
 */

import type { ZoneView } from "#core/model/index";
import {
  icPortRef,
  listAttachedTransitSwitches,
  listTransitPorts,
  routerRef,
  switchPortRef,
  switchRef,
} from "#core/model/index";
import { isPortInEveryZone } from "#core/model/transit/transit-ports";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import type { RouteRejection } from "#core/sync/reconcilers/index";
import { findRegistrationObstacle } from "#core/sync/reconcilers/index";

export interface TransitLink {
  /** null if the router is not attached to any transit switch. */
  readonly transitSwitch: string | null;
  /** Why the link is unusable; null if it is usable. */
  readonly drop: RouteRejection | null;
}

/** Lists a router's working and broken links to transit switches. Returns at least one entry. */
export function listTransitLinks(view: ZoneView, router: LogicalRouter): TransitLink[] {
  const found = new Map<string, RouteRejection | null>();
  for (const { name } of view.nb.Logical_Router_Port.follow(router.ports)) {
    for (const port of view.nbIndexes.switchPortByRouterPort.find(name)) {
      // No routes are exchanged through a port that every zone has.
      if (isPortInEveryZone(view, port.name)) continue;
      const ls = view.nbIndexes.switchByPort.get(port._uuid);
      const transitSwitch = TRANSIT_SWITCH_KEY.get(ls);
      if (ls === undefined || transitSwitch === undefined || found.get(transitSwitch) === null) continue;
      found.set(transitSwitch, checkTransitLink(view, router, ls, port, transitSwitch));
    }
  }
  for (const transitSwitch of listAttachedTransitSwitches(view, router._uuid)) {
    const isThere = view.icNbIndexes.transitSwitchByName.has(transitSwitch);
    if (isThere && listTransitPorts(view, router, transitSwitch).length > 0) found.set(transitSwitch, null);
  }
  if (found.size === 0)
    return [{ transitSwitch: null, drop: { reason: "no-transit-port", decidedBy: routerRef(router) } }];
  return [...found].map(([transitSwitch, rejection]) => ({ transitSwitch, drop: rejection }));
}

function checkTransitLink(
  view: ZoneView,
  router: LogicalRouter,
  ls: LogicalSwitch,
  port: LogicalSwitchPort,
  transitSwitch: string,
): RouteRejection | null {
  if (!view.icNbIndexes.transitSwitchByName.has(transitSwitch))
    return { reason: "transit-switch-missing", decidedBy: switchRef(ls) };
  if (listTransitPorts(view, router, transitSwitch).length > 0) return null;
  const obstacle = findRegistrationObstacle(view, port.name);
  if (obstacle !== null) {
    const { reason, decidedBy } = obstacle;
    // The output of `route explain` has its own name for this reason.
    return { reason: reason === "no-southbound-port-binding" ? "port-not-in-southbound" : reason, decidedBy };
  }
  const binding = view.icSbIndexes.portByName.get(port.name);
  return binding !== undefined && view.isOwnRow(binding) && binding.transit_switch === transitSwitch
    ? { reason: "port-without-router", decidedBy: icPortRef(binding) }
    : { reason: "port-not-registered", decidedBy: switchPortRef(port) };
}
