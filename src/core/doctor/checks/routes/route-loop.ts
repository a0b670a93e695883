import { denyRouteFixes } from "#core/diagnostics/fixes";
import type { FleetCheck } from "#core/doctor/framework/check";
import type { ZoneView } from "#core/model/index";
import {
  findRoutersByStaticRoute,
  findTransitSwitchOfRouterPort,
  getLearnedRouteSource,
  icRouteRef,
} from "#core/model/index";
import { hostKey } from "#core/net/port-addresses";
import { clearHostBits, parseRoutePrefix } from "#core/net/prefix";
import type { TracePacket } from "#core/trace/index";
import { lookupRoutes } from "#core/trace/index";

/**
 * Finds static routes that point to another zone and are also advertised to that zone. Traffic loops if both
 * routers select these routes. A connected or more specific route can take precedence in either router.
 */
export const routeLoop: FleetCheck = {
  code: "IC0619",
  leadsTo: "IC0610",
  name: "route-loop",
  severity: "error",
  title: "two zones form a routing loop",
  requires: ["icSb"],
  *find({ ic, zones }) {
    const nameOf = (uuid: string) => ic.icSb.Availability_Zone.get(uuid)?.name ?? "";
    for (const route of ic.icSb.Route) {
      if (route.origin !== "static") continue;
      const advertiser = zones.get(nameOf(route.availability_zone));
      const view = advertiser?.view ?? null;
      const source = view?.nb.Logical_Router_Static_Route.get(route.external_ids.get("nb-id") ?? "");
      const routers = view === null || source === undefined ? [] : findRoutersByStaticRoute(view, source);
      const router = routers.find(({ _uuid }) => _uuid === route.external_ids.get("lr-id")) ?? routers[0];
      if (advertiser === undefined || view === null || source === undefined || router === undefined) continue;
      const candidates = ic.icSbIndexes.portByAddress.find(hostKey(source.nexthop) ?? "");
      if (candidates.length === 0) continue;
      const [other] = listProbePackets(route.ip_prefix).flatMap((packet) => {
        const choice = lookupRoutes(view, router, packet, source.route_table).find(
          (one) => one.route?.row.uuid === source._uuid,
        );
        const transitSwitch =
          choice?.port == null ? undefined : findTransitSwitchOfRouterPort(view, choice.port);
        const next = candidates.find((port) => port.transit_switch === transitSwitch);
        const zone = zones.get(nameOf(next?.availability_zone ?? ""));
        if (next === undefined || zone?.view == null || zone === advertiser) return [];
        return selectsLearnedRoute(zone.view, next.logical_port, packet, route._uuid) ? [zone] : [];
      });
      if (other === undefined) continue;
      yield {
        zone: advertiser.name,
        text:
          `routing loop for ${route.ip_prefix}: zone ${advertiser.name} routes it to zone ${other.name} (via ${source.nexthop}) ` +
          `and also advertises it, so zone ${other.name} routes it back`,
        rows: [icRouteRef(route)],
        fix: denyRouteFixes("adv", advertiser.name, view, router, route._uuid, route.ip_prefix),
      };
    }
  },
};

/** Returns packets to the first address of a prefix and to the first address of its upper half. */
function listProbePackets(text: string): TracePacket[] {
  const prefix = parseRoutePrefix(text);
  if (prefix === null) return [];
  const { family, words, length } = clearHostBits(prefix);
  const upperHalf = words.map((word, i) =>
    i === length >> 5 ? (word | (0x80000000 >>> (length & 31))) >>> 0 : word,
  );
  const source = { family, words: words.map(() => 0) };
  return [words, upperHalf].map((one) => ({
    source,
    destination: { family, words: one },
    service: null,
    isReply: false,
  }));
}

/** Checks whether the router behind a transit switch port forwards a packet by a copy of an IC-SB route. */
function selectsLearnedRoute(
  view: ZoneView,
  switchPort: string,
  packet: TracePacket,
  icRoute: string,
): boolean {
  const { switchPortByName, routerPortByName, routerByPort } = view.nbIndexes;
  const port = routerPortByName.get(switchPortByName.get(switchPort)?.options.get("router-port") ?? "");
  const router = port && routerByPort.get(port._uuid);
  if (port === undefined || router === undefined) return false;
  return lookupRoutes(view, router, packet, port.options.get("route_table") ?? "").some((choice) => {
    const selected = view.nb.Logical_Router_Static_Route.get(choice.route?.row.uuid ?? "");
    return selected !== undefined && getLearnedRouteSource(selected) === icRoute;
  });
}
