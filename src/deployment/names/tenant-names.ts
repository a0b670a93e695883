/** Resolves the names under which the tenants of shared transits are printed. */

import type { RoutingDomainMember } from "../domains/routing-domains.ts";
import { findTransitRow } from "../domains/shared-transits.ts";
import { getTagShare, listTenantPorts, listTenantShares } from "../domains/tenants.ts";
import type { DeploymentState } from "../state/deployment-state.ts";
import { expandTransitName, listNamedTransits } from "./transit-names.ts";

/** Returns the existing transit that a name such as `HUB/OWNER` starts with. The name of a transit takes precedence. */
export function findTenantNameTransit(deployment: DeploymentState, text: string): string | undefined {
  const exists = (name: string) => findTransitRow(deployment, name) !== undefined;
  if (expandTransitName(deployment, text).some(exists)) return undefined;
  return Array.from(text.matchAll(/\//g), ({ index }) => text.slice(0, index)).findLast(exists);
}

/** Lists the names of the tenants of a transit. The list is empty for a private one. */
export function listTenantNames(deployment: DeploymentState, transit: string): string[] {
  return listTenantShares(deployment, transit).map(({ tenantName }) => tenantName);
}

/**
 * Lists the members that a value of `--switch` selects: the routers of the tenant that has this name, or else the
 * result of `listNamedTransits`. The ports whose routers are unknown can be selected only with their whole transit.
 */
export function listNamedMembers(deployment: DeploymentState, text: string): RoutingDomainMember[] {
  const transit = findTenantNameTransit(deployment, text);
  if (transit === undefined) return listNamedTransits(deployment, text);
  const ports = listTenantPorts(deployment, { transit, tenantName: text });
  const routers = ports.flatMap(({ zone, router: uuid }): RoutingDomainMember[] =>
    uuid === undefined ? [] : [{ kind: "router", zone, uuid }],
  );
  if (routers.length > 0) return routers;
  const isUntagged =
    text === getTagShare(transit, null).tenantName && listTenantNames(deployment, transit).length > 0;
  return ports.length > 0 || isUntagged ? listNamedTransits(deployment, transit) : [];
}
