import { defineCheck } from "#analysis/doctor/model/check";
import { inspectRouteFixes } from "#analysis/fixes/fixes";
import { isSeparateTable, lookupRoutes } from "#analysis/routing/route-lookup";
import { getRouteTable } from "#analysis/routing/router-decision";
import type { TransitRoute } from "#analysis/routing/transit-routes";
import { buildProbePacket, listProbeAddresses, listTransitRoutes } from "#analysis/routing/transit-routes";
import { createFaultId } from "#core/model/diagnostics/faults";
import type { ZoneView } from "#core/model/index";
import { networkKey, routerPortRef, routerRef } from "#core/model/index";
import { detectNorthdRelease } from "#core/model/releases/releases";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { formatPrefix } from "#core/net/prefix";
import type { LogicalRouter } from "#core/schema/nb";

export const routeTableWithoutLearned = defineCheck({
  code: "IC0617",
  name: "route-table-without-learned",
  subject: "tenant",
  severity: "warning",
  degrades: "no-routes",
  confirmedBy: "not-connected",
  title: "a router port uses a route table that lacks routes to other zones",
  requires: [],
  *findIn({ name: zone, view }) {
    if (!detectNorthdRelease(view).certain) return;
    for (const router of view.nb.Logical_Router) {
      const missingByTable = new Map<string, TransitRoute | undefined>();
      for (const uuid of router.ports) {
        const port = view.nb.Logical_Router_Port.get(uuid);
        const table = getRouteTable(port ?? null);
        if (port === undefined || table === "" || isOnTransitSwitch(view, port)) continue;
        if (!missingByTable.has(table)) missingByTable.set(table, findMissingRoute(view, router, table));
        const example = missingByTable.get(table)?.route;
        if (example === undefined) continue;
        const subject = routerPortRef(port);
        yield {
          zone,
          text:
            `port ${port.name} uses route table ${table}, which lacks router ${router.name}'s routes to other zones, ` +
            `e.g. ${networkKey(example.ip_prefix)}`,
          rows: [subject, routerRef(router)],
          faults: [createFaultId("no-route", zone, uuid)],
          fix: inspectRouteFixes(zone, subject, example.ip_prefix),
        };
      }
    }
  },
});

/**
 * Finds a route that leads to another zone and is missing from a route table. The route does not count as
 * missing if the table has its own route to the same network. Nor does it count as missing if any route in
 * the table sends the traffic to a transit switch.
 */
function findMissingRoute(view: ZoneView, router: LogicalRouter, table: string): TransitRoute | undefined {
  for (const candidate of listTransitRoutes(view, router)) {
    const { route, prefix } = candidate;
    if (isSeparateTable(view, router, table, route.route_table)) continue;
    const isRouted =
      route.route_table === table ||
      listProbeAddresses(prefix).some((address) =>
        lookupRoutes(view, router, buildProbePacket(address), table).some(
          (choice) => isOnTransitSwitch(view, choice.port) || choice.route?.network === formatPrefix(prefix),
        ),
      );
    if (!isRouted) return candidate;
  }
  return undefined;
}
