import { buildBackendZoneWrites } from "#analysis/fixes/fixes";
import { formatNbctlArgv } from "#analysis/fixes/nb-writes";
import { findRoutersByStaticRoute, getLearnedRouteSource } from "#core/model/index";
import { resolveRouteNexthop } from "#core/model/routing/next-hops";
import { TARGET_ZONE_OPTION } from "#core/schema/keys/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { summarizeNames } from "#core/util/summarize-names";
import type { ResolvedTransitPort } from "#deployment/ports/resolved-ports";
import { listAttachedZones, listZoneTransitPorts } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import { summarizeForwarding } from "../pipeline/index.ts";
import type { ZonePaths } from "./zone-paths.ts";

/** The resources that removing a zone would affect. */
export interface ZoneDependents {
  /** The number of routes that the zone advertises. */
  readonly advertised: number;
  /**
   * For each of the other zones, the number of routes learned from this zone. A zone is omitted if its
   * databases were not read.
   */
  readonly learned: ReadonlyMap<string, number>;
  /**
   * Whether any zone still has a stale route. A route is stale if it was withdrawn and no registered port on
   * its transit switch has its next hop address.
   */
  readonly hasStaleRoutes: boolean;
  /** The load balancer backends located in this zone, grouped by the zone that monitors their health. */
  readonly backends: ReadonlyMap<string, readonly string[]>;
  /** The zones whose databases were not read. */
  readonly unknown: readonly string[];
}

export function findZoneDependents({ ic, zones }: DeploymentState, name: string): ZoneDependents {
  const row = ic.icSbIndexes.zoneByName.get(name);
  const advertised = new Set<string>([...ic.icSb.Route].map(({ _uuid }) => _uuid));
  const routes = row === undefined ? [] : ic.icSbIndexes.routeByZone.find(row._uuid);
  const own = new Set<string>(routes.map(({ _uuid }) => _uuid));
  const others = [...zones.values()].filter((zone) => zone.name !== name);
  const learned = new Map<string, number>();
  const backends = new Map<string, readonly string[]>();
  let hasStaleRoutes = false;
  for (const { name: other, view } of others.filter(isLoaded)) {
    let many = 0;
    for (const route of view.nb.Logical_Router_Static_Route) {
      const from = getLearnedRouteSource(route);
      if (from === undefined) continue;
      if (own.has(from)) many++;
      else if (!advertised.has(from)) {
        // The route has been withdrawn, so the advertising zone can be identified only by the route's next
        // hop.
        const hops = findRoutersByStaticRoute(view, route).map((router) =>
          resolveRouteNexthop(view, router, route),
        );
        if (hops.some((hop) => hop.kind === "transit-switch" && hop.zone === name)) many++;
        hasStaleRoutes ||= hops.some(({ kind }) => kind === "absent" || kind === "unknown");
      }
    }
    if (many > 0) learned.set(other, many);
    const monitored = [...view.sb.Service_Monitor].filter(
      (monitor) => TARGET_ZONE_OPTION.get(monitor) === name,
    );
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
    unknown: others.flatMap((zone) => (isLoaded(zone) ? [] : [zone.name])),
  };
}

/**
 * Returns the commands that update load balancer backends after a zone is renamed. Each command is paired
 * with the zone where it must be run. Only backends with a health check are included.
 */
export function listBackendRenameCommands(
  { loadedZones }: DeploymentState,
  name: string,
  next: string,
): [string, string[]][] {
  return [...loadedZones.values()].flatMap(({ name: other, view }) =>
    [...view.sb.Service_Monitor].flatMap((monitor): [string, string[]][] => {
      if (TARGET_ZONE_OPTION.get(monitor) !== name) return [];
      const writes = buildBackendZoneWrites(view, monitor, next);
      return writes.length === 0 ? [] : [[other, [...formatNbctlArgv(writes)]]];
    }),
  );
}

/**
 * Describes the working paths, learned routes and load balancers that depend on the zone `name`.
 *
 * Another zone's learned routes are listed only if that zone has no working path that depends on `name`. The
 * routes still matter then: they can carry traffic from outside OVN, or be used again after a repair.
 */
export function describeDependents(
  { learned, backends }: ZoneDependents,
  { working }: ZonePaths,
  name: string,
): string[] {
  return [
    ...[...working].map(
      ([zone, count]) =>
        `${zone} has ${formatCountedNoun(count, "working path")} to, from or through ${name}`,
    ),
    ...[...learned]
      .filter(([zone]) => !working.has(zone))
      .map(([zone, many]) => `${zone} has learned ${formatCountedNoun(many, "route")} from ${name}`),
    ...[...backends].map(
      ([zone, list]) => `load balancers in ${zone} use backends in ${name}: ${list.join(", ")}`,
    ),
  ];
}

/**
 * Describes the zone's ports that extend a network to other zones at layer 2. No route shows that such a port is in
 * use, so it counts as long as it is enabled and another zone has a port on the same transit switch.
 */
export function describeLayer2Dependents(deployment: DeploymentState, name: string): string[] {
  const zone = deployment.zones.get(name);
  if (zone === undefined) return [];
  return listZoneTransitPorts(deployment, zone).flatMap((port) => {
    if (!isLayer2Port(port) || port.isEnabled === false) return [];
    const others = listAttachedZones(deployment, port.transit).flatMap((other) =>
      other === zone ? [] : other.name,
    );
    return summarizeNames("zone", others).map(
      (zones) => `port ${port.name} on ${port.transit} connects ${name} to ${zones} at layer 2`,
    );
  });
}

function isLayer2Port({ kind, zone, switchPort, declaration }: ResolvedTransitPort): boolean {
  // IC-SB keeps a deleted port until the zone's controller removes it.
  if (kind === "switch") return (zone !== undefined && !isLoaded(zone)) || switchPort?.type === "switch";
  // A declared port without a chassis exists in every zone, whichever zone has registered it.
  return (
    declaration !== undefined &&
    "type" in declaration &&
    declaration.type !== "router" &&
    declaration.chassis !== ""
  );
}

/** Describes the static routes and policies in other zones whose next hop is a port in this zone. */
export function describeNexthopDependents(deployment: DeploymentState, name: string): string[] {
  const { portByName, zoneByName } = deployment.ic.icSbIndexes;
  const row = zoneByName.get(name);
  if (row === undefined) return [];
  const entries = [...summarizeForwarding(deployment).values()].filter(
    ({ zone, nexthopPort = "" }) =>
      zone !== name && portByName.get(nexthopPort)?.availability_zone === row._uuid,
  );
  return [...deployment.zones.keys()].flatMap((other) => {
    const listNames = (wanted: string) =>
      [
        ...new Set(
          entries.flatMap((entry) => (entry.zone === other && entry.kind === wanted ? entry.name : [])),
        ),
      ].sort();
    return [
      ...summarizeNames("static route", listNames("static-route")),
      ...summarizeNames("policy", listNames("policy"), "policies"),
    ].map((items) => `${other} has ${items} with a next hop in ${name}`);
  });
}
