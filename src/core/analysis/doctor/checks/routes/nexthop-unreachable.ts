import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import { changeNexthopFix } from "#core/analysis/fixes/fixes";
import { findOutputPort, resolveNeighbor } from "#core/deployment/next-hops";
import type { FleetState } from "#core/deployment/state/fleet-state";
import { findPortSwitch } from "#core/deployment/switch-ports";
import type { ZoneView } from "#core/model/index";
import { findTransitSwitchOfPort, isTransitPort, listOwnStaticRoutes } from "#core/model/index";
import { parseNexthop } from "#core/net/prefix";
import type { LogicalRouter, LogicalRouterStaticRoute } from "#core/schema/nb";
import { formatCountedNoun } from "#core/util/counted-noun";

/** Checks manually configured routes and reports one finding per next hop. */
export const nexthopUnreachable: ZoneCheck = {
  code: "IC0620",
  leadsTo: "IC0610",
  name: "nexthop-unreachable",
  severity: "error",
  predictsLoss: true,
  title: "a static route's next hop does not exist on the transit switch",
  *findIn({ name: zone, view }, _planned, fleet) {
    for (const router of view.nb.Logical_Router) {
      const lost = new Map<string, LogicalRouterStaticRoute[]>();
      for (const route of listOwnStaticRoutes(view, router)) {
        const transitSwitch = findSwitchMissingNexthop(fleet, view, router, route);
        if (transitSwitch === null) continue;
        const key = `${route.nexthop} on ${transitSwitch}`;
        lost.set(key, [...(lost.get(key) ?? []), route]);
      }
      for (const [where, [first, ...others]] of lost) {
        if (first === undefined) continue;
        const more = others.length === 0 ? "" : ` (and ${formatCountedNoun(others.length, "more network")})`;
        yield {
          zone,
          text: `router ${router.name} routes ${first.ip_prefix}${more} via ${where}, but no port on the switch has that address`,
          rows: [first, ...others].map(({ _uuid: uuid, ip_prefix: name }) => ({
            database: "nb",
            table: "Logical_Router_Static_Route",
            uuid,
            name,
          })),
          fix: [first, ...others].map(({ _uuid: uuid }) => changeNexthopFix(zone, uuid)),
        };
      }
    }
  },
};

/**
 * Returns the name of a route's transit switch if the route's next hop definitely does not exist on that
 * switch. Otherwise returns null.
 */
function findSwitchMissingNexthop(
  fleet: FleetState,
  view: ZoneView,
  router: LogicalRouter,
  route: LogicalRouterStaticRoute,
): string | null {
  const [port, nexthop] = [findOutputPort(view, router, route), parseNexthop(route.nexthop)];
  if (port === undefined || nexthop === null || !isTransitPort(view, router, port)) return null;
  for (const switchPort of view.nbIndexes.switchPortByRouterPort.find(port.name)) {
    const transitSwitch = findTransitSwitchOfPort(view, switchPort);
    const ls = findPortSwitch(view, switchPort);
    if (transitSwitch === undefined || ls === undefined) continue;
    return resolveNeighbor(fleet, view, ls, nexthop).state === "absent" ? transitSwitch : null;
  }
  return null;
}
