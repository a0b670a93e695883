/**
 * Divides the tenants that route tags define on a switch into groups, so that no router sends packets from
 * one group to another.
 */

import { joinKey, listOwnStaticRoutes, listRouterPorts } from "#core/model/index";
import { listPolicyHops, selectOutputPort } from "#core/model/routing/next-hops";
import { TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import { findPortByAddress } from "#deployment/domains/peer-networks";
import type { TagTenant, TenantPort } from "#deployment/domains/tag-tenants";
import { findTagTenants, formatTenant, listTagTenants } from "#deployment/domains/tag-tenants";
import { hasTagTenants, listTenantDomains, uniteTenants } from "#deployment/domains/tenant-domains";
import type { DomainRouter, DomainState } from "./domains.ts";
import { groupLinked } from "./domains.ts";

/** The part of a domain that belongs to some tenants. */
export interface TenantState extends DomainState {
  readonly whole: DomainState;
}

/** Tenants that exchange routes or packets in one state; null stands for the whole domain. */
interface TenantLink {
  readonly state: DomainState;
  readonly tenants: readonly TagTenant[] | null;
}

/** Groups the tenants that are linked in any state. Without tenants by tag, the result has one group. */
export function groupLinkedTenants(states: readonly DomainState[]): TenantState[][] {
  if (!states.some(({ deployment, domain }) => hasTagTenants(deployment, domain)))
    return [states.map((state) => narrowState(state, null))];
  const getKeys = ({ state, tenants }: TenantLink) => {
    const { domain, routers } = narrowState(state, tenants);
    return [
      ...domain.routers.map(({ zone, uuid }) => joinKey(zone, uuid)),
      ...routers.map(({ zone, key }) => joinKey(zone, key)),
      ...(tenants ?? []).map(formatTenant),
    ];
  };
  return groupLinked(states.flatMap(listLinks), getKeys).map((links) =>
    [...groupByKeys(links, ({ state }) => [state])].map(([state, own]) =>
      narrowState(
        state,
        own.some(({ tenants }) => tenants === null) ? null : own.flatMap(({ tenants }) => tenants ?? []),
      ),
    ),
  );
}

function narrowState(whole: DomainState, tenants: readonly TagTenant[] | null): TenantState {
  if (tenants === null) return { ...whole, whole };
  const domain = uniteTenants(whole.deployment, tenants);
  const uuids = new Set(domain.routers.map(({ uuid }) => uuid));
  const routers = whole.routers.filter(
    ({ router }) =>
      uuids.has(router._uuid) || domain.transitRouters.includes(TRANSIT_ROUTER_OPTION.get(router) ?? ""),
  );
  // Only a connected port shows the tenant of a router.
  return { ...whole, domain, routers, lostAttachments: [], whole };
}

function listLinks(state: DomainState): TenantLink[] {
  const { deployment, domain, routers } = state;
  const byRoutes = listTenantDomains(deployment, domain).map(({ tenants }) =>
    tenants === undefined
      ? null
      : [...tenants].flatMap(([transit, tags]) => Array.from(tags, (tag) => ({ transit, tag }))),
  );
  const byNexthops = domain.transitSwitches.flatMap((transit) =>
    routers.flatMap((owner) =>
      (findTagTenants(deployment, transit)?.portsByRouter.get(owner.router._uuid) ?? []).flatMap((port) =>
        listNexthopLinks(state, owner, port),
      ),
    ),
  );
  return [...byRoutes, ...byNexthops].map((tenants) => ({ state, tenants }));
}

/** Links a port to the next hops of its static routes and policies. Any tenant can answer for an unknown next hop. */
function listNexthopLinks(
  { deployment }: DomainState,
  { view, router }: DomainRouter,
  port: TenantPort,
): TagTenant[][] {
  const policies = view.nb.Logical_Router_Policy.follow(router.policies);
  const rerouted = policies.flatMap((policy) => listPolicyHops(view, policy));
  return [...listOwnStaticRoutes(view, router), ...rerouted]
    .filter((route) => selectOutputPort(listRouterPorts(view, router), route) === port.routerPort)
    .map(({ nexthop }) => {
      const name = findPortByAddress(deployment, port.transit, nexthop, undefined)?.logical_port;
      const next = findTagTenants(deployment, port.transit)?.ports.get(name ?? "");
      return next === undefined ? listTagTenants(deployment, port.transit) : [port, next];
    });
}
