/**
 * Decides which tenants of a shared transit a selector excludes. A state contains all of them, because they
 * share the switch's addresses and keys, so the results are filtered instead of the rows.
 */

import { joinKey } from "#core/model/index";
import type { Route } from "#core/schema/ic-sb";
import { getOrCreate } from "#core/util/maps";
import type { DomainDatapath, RoutingDomain, RoutingDomainMember } from "../domains/routing-domains.ts";
import { findRoutingDomain, listTransits } from "../domains/routing-domains.ts";
import type { PathEnd } from "../domains/tenant-domains.ts";
import { includesTenant, listNetworkTenants, uniteTenants } from "../domains/tenant-domains.ts";
import { listPartnerTenants } from "../domains/tenant-intent.ts";
import type { Tenant, TenantShare } from "../domains/tenants.ts";
import { findRouteTenant, findTenant, findTransitTenants, listDomainTenants } from "../domains/tenants.ts";
import { resolveRegisteredPort } from "../ports/resolved-ports.ts";
import type { DomainSelector } from "../state/deployment-scope.ts";
import type { DeploymentState } from "../state/deployment-state.ts";
import { listSelectedMembers } from "./select-domains.ts";

/** The tenants of the selected routers, and the tenants that they are meant to reach. */
export interface TenantSelection {
  readonly domains: readonly RoutingDomain[];
  /** The tenants that the selector names, without those that they are meant to reach. */
  readonly named: ReadonlySet<Tenant>;
  excludesTenant(tenant: Omit<TenantShare, "tag">): boolean;
  /** Checks whether only other tenants use a transit switch or transit router. */
  excludesTransit(name: string): boolean;
  excludesRoute(route: Route): boolean;
  /** @param name the name of a logical router; null if it is unknown */
  excludesRouter(zone: string | null, name: string | null | undefined): boolean;
  /** @param name the name of a port on a transit switch, or of its router port */
  excludesPort(zone: string | null, name: string | null | undefined): boolean;
  /**
   * Checks whether some paths concern only other tenants. A path between a named tenant and an excluded one is a leak,
   * and is included unless it is known to deliver nothing, or is only inferred.
   */
  excludesPaths(paths: TenantPaths): boolean;
}

interface TenantPaths extends Readonly<Record<"sources" | "destinations", readonly PathEnd[]>> {
  /** A `PathVerdict`. A change or a loss has none, and concerns paths that deliver packets in one of two states. */
  readonly verdict?: string;
  readonly isOneWay?: true;
  readonly isInferred?: true;
}

function mayDeliver({ verdict = "", isOneWay, isInferred }: TenantPaths): boolean {
  if (isInferred) return false;
  return isOneWay || !["blocked", "not-connected", "broken"].includes(verdict);
}

/** Returns the selection of a state's own scope, or null if that includes every tenant of its switches. */
export function getTenantSelection(deployment: DeploymentState): TenantSelection | null {
  const { scope } = deployment;
  return scope && getOrCreate(selections, deployment, () => selectTenants(deployment, scope.selector));
}

const selections = new WeakMap<DeploymentState, TenantSelection | null>();

/** Returns the tenant of a member with those that it is meant to reach, or the whole domain of a shared transit. */
export function findSelectedDomain(
  deployment: DeploymentState,
  member: RoutingDomainMember,
): RoutingDomain | null {
  const tenant = findTenant(deployment, member);
  return tenant?.ports.length
    ? uniteTenants(deployment, listPartnerTenants(deployment, tenant))
    : findRoutingDomain(deployment, member);
}

function selectTenants(deployment: DeploymentState, selector: DomainSelector): TenantSelection | null {
  const members = listSelectedMembers(deployment, selector);
  const domains = [...new Set(members.flatMap((member) => findSelectedDomain(deployment, member) ?? []))];
  if (domains.every(({ tenants }) => tenants === undefined)) return null;
  const listNeighbors = (member: RoutingDomainMember) => {
    const domain = findRoutingDomain(deployment, member);
    return domain === null ? [] : listDomainTenants(deployment, domain);
  };
  const named = new Set(members.flatMap((member) => findTenant(deployment, member) ?? listNeighbors(member)));
  const whole = [...new Set(members.flatMap(listNeighbors))].flatMap(({ parts }) => parts);
  const wholeTransits = [...new Set([...whole, ...domains].flatMap(listTransits))];
  const excludesTenant = (tenant: Omit<TenantShare, "tag">) =>
    !domains.some(
      (domain) => listTransits(domain).includes(tenant.transit) && includesTenant(domain, tenant),
    );
  const getKey = ({ zone, name, uuid }: DomainDatapath) => joinKey(zone, name ?? uuid);
  const routers = new Set(whole.flatMap((domain) => domain.routers.map(getKey)));
  for (const router of domains.flatMap((domain) => domain.routers)) routers.delete(getKey(router));
  const transits = new Set(wholeTransits);
  for (const name of domains.flatMap(listTransits)) transits.delete(name);
  const sharedPorts = wholeTransits
    .flatMap((name) => findTransitTenants(deployment, name)?.allPorts ?? [])
    .filter(excludesTenant);
  const privatePorts = [...deployment.ic.icSb.Port_Binding]
    .map((binding) => resolveRegisteredPort(deployment, binding))
    .filter(({ transit }) => transits.has(transit))
    .map((port) => ({ ...port, zone: port.zone?.name ?? "" }));
  const ports = new Set(
    [...sharedPorts, ...privatePorts].flatMap(({ zone, name, routerPort }) => [
      joinKey(zone, name),
      joinKey(zone, routerPort?.name ?? name),
    ]),
  );
  const partners = new Set([...named].flatMap((tenant) => listPartnerTenants(deployment, tenant)));
  const excludesPaths: TenantSelection["excludesPaths"] = (paths) => {
    const ends = [paths.sources, paths.destinations].map((networks) =>
      listNetworkTenants(deployment, networks.slice(0, 1), wholeTransits),
    );
    const isForeign = (end: readonly Tenant[]) =>
      end.length > 0 && !end.some((tenant) => partners.has(tenant));
    if (ends.some((end) => end.some((tenant) => named.has(tenant))))
      return ends.some(isForeign) && !mayDeliver(paths);
    return ends.some(isForeign) || ends.every(({ length }) => length > 0);
  };
  return {
    domains,
    named,
    excludesTenant,
    excludesTransit: (name) => transits.has(name),
    excludesRoute: (route) => {
      const tenant = findRouteTenant(deployment, route);
      return tenant === null ? transits.has(route.transit_switch) : excludesTenant(tenant);
    },
    excludesRouter: (zone, name) => routers.has(joinKey(zone ?? "", name ?? "")),
    excludesPaths,
    excludesPort: (zone, name) => ports.has(joinKey(zone ?? "", name ?? "")),
  };
}
