/**
 * Divides the tenants of a routing domain into groups, so that no router sends packets from one group to another.
 * Only tag rules separate groups. An owner, a filter or the intent proves nothing.
 */

import { joinKey, listOwnStaticRoutes, listRouterPorts } from "#core/model/index";
import { selectOutputPort } from "#core/model/routing/next-hops";
import { listPolicyHops, listRedirectPorts } from "#core/model/routing/policies";
import { TRANSIT_ROUTER_OPTION } from "#core/schema/keys/index";
import { groupByKeys, groupLinked } from "#core/util/group-by";
import { findPortByAddress } from "#deployment/domains/peer-networks";
import { learnsTag, listAllowedTags } from "#deployment/domains/route-tags";
import type { RoutingDomain } from "#deployment/domains/routing-domains";
import { listTransits } from "#deployment/domains/routing-domains";
import { hasTagRules } from "#deployment/domains/shared-transits";
import { uniteTenants } from "#deployment/domains/tenant-domains";
import type { Tenant, TenantPort, TransitTenants } from "#deployment/domains/tenants";
import { findTransitTenants, listDomainTenants } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DomainRouter, DomainState } from "./domains.ts";

/** The part of a domain that belongs to some tenants. */
export interface TenantState extends DomainState {
  readonly whole: DomainState;
}

/** Tenants that exchange routes or packets in one state; null stands for the whole domain. */
interface TenantLink {
  readonly state: DomainState;
  readonly tenants: readonly Tenant[] | null;
}

/** Groups the tenants that are linked in any state. Without tag rules, the result has one group. */
export function groupLinkedTenants(states: readonly DomainState[]): TenantState[][] {
  if (!states.some(({ deployment, domain }) => hasTagSwitch(deployment, domain)))
    return [states.map((state) => narrowState(state, null))];
  const getKeys = ({ state, tenants }: TenantLink) => {
    const { domain, routers } = narrowState(state, tenants);
    return [
      ...domain.routers.map(({ zone, uuid }) => joinKey(zone, uuid)),
      ...routers.map(({ zone, key }) => joinKey(zone, key)),
      ...(tenants ?? []).flatMap(({ ports }) =>
        ports.flatMap(({ tag, tenantName }) => (tag === null ? [] : tenantName)),
      ),
      ...(tenants ?? []),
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

function hasTagSwitch(deployment: DeploymentState, { transitSwitches }: RoutingDomain): boolean {
  return transitSwitches.some((name) => hasTagRules(deployment, name));
}

function narrowState(whole: DomainState, tenants: readonly Tenant[] | null): TenantState {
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
  const { deployment, domain } = state;
  const tenants = listDomainTenants(deployment, domain);
  // A part without a router port on a shared transit, such as a stretched switch, is not subject to tag rules.
  if (!hasTagSwitch(deployment, domain) || tenants.some(({ ports }) => ports.length === 0))
    return [{ state, tenants: null }];
  const links = listTransits(domain)
    .flatMap((name) => findTransitTenants(deployment, name) ?? [])
    .flatMap((transit) =>
      transit.hasTagRules ? listTagLinks(state, transit) : [[...transit.ports.values()]],
    );
  return links.map((ports) => ({ state, tenants: ports.map(({ tenant }) => tenant) }));
}

/** Links each port to the ports whose tags it learns, and to its next hops. */
function listTagLinks(state: DomainState, { ports, portsByRouter }: TransitTenants): TenantPort[][] {
  const byTag = groupByKeys(ports.values(), ({ tag }) => [tag]);
  const listLearned = ({ routerPort }: TenantPort) =>
    listAllowedTags(routerPort) ??
    [...byTag.keys()].filter((tag) => routerPort !== undefined && learnsTag(routerPort, tag ?? undefined));
  return [
    ...Array.from(ports.values(), (port) => [
      port,
      // The tag rules of a zone that was not read are unknown, and its untagged ports may learn from each other.
      ...(port.routerPort === undefined ? [port.tag] : listLearned(port)).flatMap(
        (tag) => byTag.get(tag) ?? [],
      ),
    ]),
    ...state.routers.flatMap((owner) =>
      (portsByRouter.get(owner.router._uuid) ?? []).flatMap((port) => listNexthopLinks(state, owner, port)),
    ),
  ];
}

/** Links a port to the next hops of its static routes and policies. Any tenant can answer for an unknown next hop. */
function listNexthopLinks(
  { deployment }: DomainState,
  { view, router }: DomainRouter,
  port: TenantPort,
): TenantPort[][] {
  const policies = view.nb.Logical_Router_Policy.follow(router.policies);
  const rerouted = policies.flatMap((policy) => listPolicyHops(view, policy));
  // A redirected packet can have any next hop.
  const redirected = listRedirectPorts(view, router).map(({ name }) => ({ nexthop: "", output_port: name }));
  return [...listOwnStaticRoutes(view, router), ...rerouted, ...redirected]
    .filter((route) => selectOutputPort(listRouterPorts(view, router), route) === port.routerPort)
    .map(({ nexthop }) => {
      const name = findPortByAddress(deployment, port.transit, nexthop, undefined)?.logical_port;
      const ports = findTransitTenants(deployment, port.transit)?.ports;
      const next = ports?.get(name ?? "");
      return next === undefined ? [...(ports?.values() ?? [])] : [port, next];
    });
}
