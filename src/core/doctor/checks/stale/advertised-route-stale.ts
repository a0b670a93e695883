import { icSbctlFix } from "#core/diagnostics/fixes";
import { defineStaleRowCheck } from "#core/doctor/framework/stale-row-check";
import { excludeLostSwitchRows } from "#core/doctor/shared/lost-transit-switches";
import { isLinkLocalNexthop, parseAddress } from "#core/net/prefix";

export const advertisedRouteStale = defineStaleRowCheck({
  code: "IC0703",
  name: "advertised-route-stale",
  severity: "error",
  title: "IC-SB contains a route that its zone should no longer advertise",
  table: "Route",
  what: "stale advertised route",
  why: "in IC-SB",
  filterRows: (rows, zone) =>
    excludeLostSwitchRows(rows, zone).filter(({ uuid }) => {
      // OVN's controller uses a link-local next hop if the transit port has no IPv6 address. No zone learns
      // such a route, and the check `route-invalid` reports it.
      const nexthop = parseAddress(zone.view.icSb.Route.get(uuid)?.nexthop ?? "");
      return nexthop === null || !isLinkLocalNexthop(nexthop);
    }),
  remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Route", uuid)],
});
