import { buildBackendZoneArgs } from "#core/diagnostics/fixes";
import { getLearnedRouteSource } from "#core/model/index";
import type { FleetState } from "#core/state/fleet-state";
import { formatCountedNoun } from "#core/util/counted-noun";
import { shellQuote } from "#core/util/printable";

/** The resources that removing a zone would affect. */
export interface ZoneDependents {
  /** The number of routes that the zone advertises. */
  readonly advertised: number;
  /**
   * The number of routes that each other zone has learned from this zone. Zones whose databases were not read
   * are omitted.
   */
  readonly learned: ReadonlyMap<string, number>;
  /** Whether any zone has learned routes that are no longer advertised. */
  readonly hasStaleRoutes: boolean;
  /** The load balancer backends located in this zone, grouped by the zone that monitors their health. */
  readonly backends: ReadonlyMap<string, readonly string[]>;
  /** The zones whose databases were not read. */
  readonly unknown: readonly string[];
}

export function findZoneDependents({ ic, zones }: FleetState, name: string): ZoneDependents {
  const row = ic.icSbIndexes.zoneByName.get(name);
  const advertised = new Set<string>([...ic.icSb.Route].map(({ _uuid }) => _uuid));
  const routes = row === undefined ? [] : ic.icSbIndexes.routeByZone.find(row._uuid);
  const own = new Set<string>(routes.map(({ _uuid }) => _uuid));
  const others = [...zones.values()].filter((zone) => zone.name !== name);
  const learned = new Map<string, number>();
  const backends = new Map<string, readonly string[]>();
  let hasStaleRoutes = false;
  for (const { name: other, view } of others) {
    if (view === null) continue;
    let many = 0;
    for (const route of view.nb.Logical_Router_Static_Route) {
      const from = getLearnedRouteSource(route);
      if (from === undefined) continue;
      if (own.has(from)) many++;
      else hasStaleRoutes ||= !advertised.has(from);
    }
    if (many > 0) learned.set(other, many);
    const monitored = [...view.sb.Service_Monitor].filter(({ options }) => options.get("az-name") === name);
    if (monitored.length > 0)
      backends.set(
        other,
        monitored.map(({ ip, port }) => `${ip} port ${port}`),
      );
  }
  return {
    advertised: own.size,
    learned,
    hasStaleRoutes,
    backends,
    unknown: others.flatMap((zone) => (zone.view === null ? [zone.name] : [])),
  };
}

/**
 * Returns the commands that update load balancer backends after a zone is renamed, and the zone in which to
 * run each command. Only backends with a health check are found.
 */
export function listBackendRenameCommands(
  { zones }: FleetState,
  name: string,
  next: string,
): [string, string[]][] {
  return [...zones.values()].flatMap(({ name: other, view }) =>
    [...(view?.sb.Service_Monitor ?? [])].flatMap((monitor): [string, string[]][] => {
      if (view === null || monitor.options.get("az-name") !== name) return [];
      const words = buildBackendZoneArgs(view, monitor, next);
      return words === null ? [] : [[other, ["ovn-nbctl", ...words]]];
    }),
  );
}

/** Describes each resource that depends on the zone. Returns [] if there are none. */
export function describeDependents(
  { advertised, learned, backends }: ZoneDependents,
  name: string,
): string[] {
  return [
    ...(advertised > 0
      ? [
          `${name} advertises ${formatCountedNoun(advertised, "route")} (withdraw with \`${shellQuote(["ovn-icctl", "az", "drain", name])}\`)`,
        ]
      : []),
    ...[...learned].map(
      ([zone, many]) => `${zone} has learned ${formatCountedNoun(many, "route")} from ${name}`,
    ),
    ...[...backends].map(
      ([zone, list]) => `load balancers in ${zone} use backends in ${name}: ${list.join(", ")}`,
    ),
  ];
}
