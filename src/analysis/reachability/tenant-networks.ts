/** Lists the networks of each tenant, whether or not they have paths. */

import type { PathNetwork } from "#analysis/paths/paths";
import type { TraceService } from "#analysis/routing/packet";
import { isDefaultRoute, isHostPrefix } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import { TRANSIT_ROUTER_OPTION, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import { getDomainRows } from "#deployment/domains/domain-rows";
import { listNearestTransits } from "#deployment/domains/local-parts";
import { listTransits } from "#deployment/domains/routing-domains";
import { preferPrivate } from "#deployment/domains/shared-transits";
import { findRouteTenant } from "#deployment/domains/tenants";
import { findZoneByUuid } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { withMemoization } from "#deployment/state/deployment-state";
import { compareNetworks } from "../paths/paths.ts";
import { listHostEnds } from "./ends/hosts.ts";
import { groupLinkedTenants } from "./ends/linked-tenants.ts";
import { findInterface } from "./ends/network-lookup.ts";
import type { NetworkState } from "./ends/networks.ts";
import {
  isConnected,
  isOfRelatedTenant,
  isOnlyAdvertised,
  listKnownNetworks,
  listTenantPorts,
} from "./ends/networks.ts";
import { getDomainGroups } from "./probed-paths.ts";

/** A network, a VIP, or an address on a stretched switch, with the tenants to which it belongs. */
export interface TenantNetwork extends PathNetwork {
  readonly kind: NetworkState["kind"];
  /** The router port that leads to the network, if there is one. */
  readonly routerPort?: string;
  /** The protocols and ports of a VIP. Absent if it accepts all. */
  readonly services?: readonly TraceService[];
  /** The transit switches and transit routers through which other zones would reach the network. */
  readonly transits: readonly string[];
  /** The name of each tenant on a shared transit, and the other `transits`. A hub is omitted if there are others. */
  readonly tenants: readonly string[];
}

/** Lists the networks of all interconnected routers, sorted by zone, router and prefix. Traces no packet. */
export function listTenantNetworks(deployment: DeploymentState): TenantNetwork[] {
  const state = deployment.withOptionalIc();
  return withMemoization(state, () =>
    getDomainGroups(state)
      .flatMap(({ domains }) => [
        ...groupLinkedTenants(domains)
          .flat()
          .flatMap((tenant) => omitSummaries(listKnownNetworks(tenant))),
        ...listHostEnds(domains).flatMap(({ states }) => states[0] ?? []),
      ])
      .map(describeNetwork),
  ).sort((a, b) => compareNetworks(a, b) || compareNatural(a.tenants.join(), b.tenants.join()));
}

/** Omits the routes that do not show where an address is: default routes, summaries and diversions. */
function omitSummaries(networks: readonly NetworkState[]): NetworkState[] {
  const connected = groupByKeys(networks.filter(isConnected), ({ key }) => [key]);
  const isSummary = (network: NetworkState) =>
    isDefaultRoute(network.prefix) ||
    (network.owner !== null &&
      connected.get(network.key)?.some((other) => isOfRelatedTenant(network, other))) ||
    (!isHostPrefix(network.prefix) && isOnlyAdvertised(network));
  return networks.filter((network) => network.kind !== "routed" || !isSummary(network));
}

function describeNetwork(network: NetworkState): TenantNetwork {
  const { zone, owner, host, key, kind, domain, services } = network;
  const { port } = findInterface(network);
  const routes = listUnreadRoutes(network);
  const advertising = routes.map((route) => route.transit_switch).sort(compareNatural);
  const transits = [...new Set(routes.length > 0 ? advertising : listNetworkTransits(network))];
  const shares = [
    ...listTenantPorts(network),
    ...routes.flatMap((route) => findRouteTenant(domain.deployment, route) ?? []),
  ];
  const tenants = preferPrivate(domain.deployment, transits).flatMap((transit) => {
    const own = shares.filter((tenant) => tenant.transit === transit);
    return own.length === 0 ? transit : own.map(({ tenantName }) => tenantName);
  });
  return {
    zone,
    router: owner?.router.name ?? null,
    ...(host && { switch: host.ls.name }),
    prefix: key,
    kind,
    ...(port && { routerPort: port.name }),
    ...(services.length > 0 && { services }),
    transits,
    tenants: [...new Set(tenants)],
  };
}

function listNetworkTransits({ domain: state, zone, owner, host }: NetworkState): string[] {
  const own =
    TRANSIT_SWITCH_KEY.get(host?.ls) ??
    state.lostAttachments.find((attachment) => attachment === owner)?.transit ??
    TRANSIT_ROUTER_OPTION.get(owner?.router);
  if (own !== undefined) return [own];
  return owner === null
    ? listTransits(state.domain)
    : listNearestTransits(state.deployment, { kind: "router", zone, uuid: owner.router._uuid });
}

/** Lists the IC-SB routes to a network whose zone was not read. They are the only evidence of its tenants. */
function listUnreadRoutes({ domain: { deployment, domain }, zone, owner, host, key }: NetworkState): Route[] {
  if (owner !== null || host !== undefined) return [];
  return [...getDomainRows(deployment, [domain]).listRoutes(key)].filter(
    (route) => findZoneByUuid(deployment, route.availability_zone)?.name === zone,
  );
}
