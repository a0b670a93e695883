/** Counts the rows in a controller's replicas, for the daemon's metrics. */
import { groupByKeys, isAggregateRoute, SEQUENCE_NUMBERS_FEATURE } from "#core/model/index";
import { LEARNED_ROUTE_KEY } from "#core/schema/keys/index";
import type { Controller } from "./controller.ts";

/** The number of IC-SB routes that have the same source, transit switch and origin. */
export interface RouteCount {
  /** The zone that advertises the routes; empty if it is not registered. */
  readonly zone: string;
  readonly transitSwitch: string;
  readonly direction: "advertised" | "learned";
  readonly origin: string;
  count: number;
}

/** Counts the routes that the local zone advertises or has learned. */
export function countRoutes({ connections, view }: Controller): RouteCount[] {
  const zones = new Map(
    [...connections.icSb.replica.table("Availability_Zone")].map((zone) => [zone._uuid, zone.name]),
  );
  const learned = new Set<string | undefined>();
  for (const route of connections.nb.replica.table("Logical_Router_Static_Route"))
    learned.add(LEARNED_ROUTE_KEY.get(route));
  const counts = new Map<string, RouteCount>();
  for (const route of connections.icSb.replica.table("Route")) {
    const isLocal = route.availability_zone === view.zone;
    if (!isLocal && !learned.has(route._uuid)) continue;
    const { transit_switch: transitSwitch, origin } = route;
    const zone = zones.get(route.availability_zone) ?? "";
    const direction = isLocal ? "advertised" : "learned";
    const key = [zone, transitSwitch, direction, origin].join("\0");
    const known = counts.get(key);
    if (known === undefined) counts.set(key, { zone, transitSwitch, direction, origin, count: 1 });
    else known.count++;
  }
  return [...counts.values()];
}

/** Counts the aggregates that the local zone advertises, keyed by transit switch. */
export function countAggregates({ view: { zone, icSbIndexes } }: Controller): Map<string, number> {
  const aggregates = zone === null ? [] : icSbIndexes.routeByZone.find(zone).filter(isAggregateRoute);
  const groups = groupByKeys(aggregates, (route) => [route.transit_switch]);
  return new Map([...groups].map(([name, routes]) => [name, routes.length]));
}

/**
 * Returns how far each zone's nb_ic_cfg is behind that of IC_NB_Global, keyed by zone name. The result is
 * empty if the schemas have no such column.
 */
export function measureConfigLags({ connections, view }: Controller): Map<string, number> {
  if (!view.supports(SEQUENCE_NUMBERS_FEATURE)) return new Map();
  const [global] = connections.icNb.replica.table("IC_NB_Global");
  return new Map(
    [...connections.icSb.replica.table("Availability_Zone")].map(({ name, nb_ic_cfg }) => [
      name,
      Number(global?.nb_ic_cfg ?? 0) - Number(nb_ic_cfg),
    ]),
  );
}
