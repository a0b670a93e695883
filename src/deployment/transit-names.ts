/**
 * Resolves the printed names of transit switches and transit routers: `NAME`, `ZONE/NAME` for a zone's copy, and
 * `SWITCH/TAG` for a tenant by route tag. Each part can itself contain a slash.
 */
import { listLocalNames } from "#core/util/local-names";
import type { RoutingDomainMember } from "./routing-domains.ts";
import type { DeploymentState } from "./state/deployment-state.ts";
import { formatTenant, listTagTenants, listTenantPorts } from "./tag-tenants.ts";

/** Lists the names that `[ZONE/]NAME` can stand for, starting with the whole text. They need not exist. */
export function expandTransitName({ zones }: DeploymentState, text: string): string[] {
  return [...new Set([text, ...[...zones.keys()].flatMap((zone) => listLocalNames(zone, text))])];
}

/** Returns the name in IC-NB that `[ZONE/]NAME` stands for, or the text if IC-NB has none. */
export function resolveTransitName(deployment: DeploymentState, text: string): string {
  const { transitSwitchByName, transitRouterByName } = deployment.ic.icNbIndexes;
  const exists = (name: string) => transitSwitchByName.has(name) || transitRouterByName.has(name);
  return expandTransitName(deployment, text).find(exists) ?? text;
}

/** Lists the transit switches that `SWITCH/TAG` can refer to. The list is empty if a switch has the whole name. */
export function listTenantSwitches({ ic }: DeploymentState, text: string): string[] {
  const exists = (name: string) => ic.icNbIndexes.transitSwitchByName.has(name);
  if (exists(text)) return [];
  return Array.from(text.matchAll(/\//g), ({ index }) => text.slice(0, index)).filter(exists);
}

/** Lists the routers of the tenant `SWITCH/TAG` in the readable zones. */
export function listTenantRouters(deployment: DeploymentState, text: string): RoutingDomainMember[] {
  return listTenantSwitches(deployment, text)
    .flatMap((transit) => listTagTenants(deployment, transit))
    .filter((tenant) => formatTenant(tenant) === text)
    .flatMap((tenant) => listTenantPorts(deployment, tenant))
    .flatMap(({ zone, router: uuid, routerPort }) =>
      uuid && routerPort ? { kind: "router", zone, uuid } : [],
    );
}

/** Lists the objects that a name selects. The transit switches and transit routers need not exist. */
export function listNamedMembers(deployment: DeploymentState, text: string): RoutingDomainMember[] {
  const transits = expandTransitName(deployment, text).flatMap((name): RoutingDomainMember[] => [
    { kind: "transit-switch", name },
    { kind: "transit-router", name },
  ]);
  return [...transits, ...listTenantRouters(deployment, text)];
}
