/** Queries on all databases of a search. */

import { NEUTRON_ROUTER_NAME_KEY } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import { listLocalNames } from "#core/util/local-names";
import type { ScopedDatabase } from "./scoped-database.ts";
import type { ScopedZone } from "./scoped-zone.ts";

/** Matches a UUID. A server rejects a lookup by `_uuid` with any other text. */
export const UUID_PATTERN = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** The databases of a deployment during the search for the rows of routing domains. */
export interface ScopedDeployment {
  readonly icNb: ScopedDatabase<"icNb">;
  readonly icSb: ScopedDatabase<"icSb">;
  /** In the order of `DeploymentDumps.zones`. */
  readonly zones: readonly ScopedZone[];
}

/** Lists all databases. `zone` is an index into `zones`, or null for an IC database. */
export function listDatabases({ icNb, icSb, zones }: ScopedDeployment) {
  return [
    ...[icNb, icSb].map((source) => ({ source, zone: null })),
    ...zones.flatMap(({ nb, sb }, zone) => [nb, sb].map((source) => ({ source, zone }))),
  ];
}

/** Finds the routers that match `[ZONE/]ROUTER`. */
export function findRouters(
  zones: readonly ScopedZone[],
  text: string,
): (readonly [ScopedZone, LogicalRouter])[] {
  return splitZone(zones, text).flatMap(([zone, name]) => {
    const exact = zone.nb.list("Logical_Router", "name", name);
    const neutron = zone.nb.list("Logical_Router", "external_ids", name, NEUTRON_ROUTER_NAME_KEY.name);
    const byUuid = UUID_PATTERN.test(name) ? zone.nb.list("Logical_Router", "_uuid", name) : [];
    return (exact.length > 0 ? exact : [...neutron, ...byUuid]).map((router) => [zone, router] as const);
  });
}

/** Lists each zone and local name that `[ZONE/]NAME` can mean. */
export function splitZone(zones: readonly ScopedZone[], text: string): (readonly [ScopedZone, string])[] {
  return zones.flatMap((zone) => listLocalNames(zone.name, text).map((name) => [zone, name] as const));
}
