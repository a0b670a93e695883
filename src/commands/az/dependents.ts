// What depends on a zone: what would suffer if it went away.

import { buildBackendZoneArgs } from "#core/diagnostics/fixes";
import { getLearnedRouteSource } from "#core/model/index";
import type { FleetState } from "#core/state/fleet-state";
import { formatCountedNoun } from "#core/util/counted-noun";

export interface ZoneDependents {
  /** Routes that it advertises. */
  readonly advertised: number;
  /** Routes that others have learned from it, by zone; of zones whose databases are known. */
  readonly learned: ReadonlyMap<string, number>;
  /** Whether somebody still has routes that nobody advertises any more. */
  readonly hasStaleRoutes: boolean;
  /** Load balancers with backends that are said to be there, by zone. */
  readonly backends: ReadonlyMap<string, readonly string[]>;
  /** Zones whose databases are not known. */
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
 * The command lines that tell load balancers a zone's new name, each with the zone that it is for. Backends
 * that are watched are known; others nobody looks for.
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

/** In words, each with what it is about; none: nothing depends on it, as far as it is known. */
export function describeDependents(
  { advertised, learned, backends }: ZoneDependents,
  name: string,
): string[] {
  return [
    ...(advertised > 0
      ? [`it advertises ${formatCountedNoun(advertised, "route")}: ovn-ic az drain ${name} withdraws them`]
      : []),
    ...[...learned].map(
      ([zone, many]) => `${zone} has learned ${formatCountedNoun(many, "route")} from there`,
    ),
    ...[...backends].map(
      ([zone, list]) => `load balancers of ${zone} have backends there: ${list.join(", ")}`,
    ),
  ];
}
