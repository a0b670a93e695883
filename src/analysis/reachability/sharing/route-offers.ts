/**
 * Determines whether a router lacks the routes to two networks for the same reason, without explaining either route.
 * The keys cover the inputs of `explainRoute` that can affect a verdict, and omit the prefix and its router.
 */

import type { AdvertiseResult } from "#analysis/explain/index";
import {
  createLazyNetworks,
  evaluateAdvertising,
  listFailedRules,
  refineReason,
} from "#analysis/explain/index";
import { ROUTE_REJECTIONS } from "#analysis/fixes/route-fixes";
import { joinKey, memoizeByIdentity } from "#core/model/index";
import { formatPrefix } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import { DISCARD_WARNINGS, findLearnRejection, listLearningPorts } from "#core/sync/reconcilers/index";
import { getOrCreate } from "#core/util/maps";
import type { DomainRows } from "#deployment/domains/domain-rows";
import { getDomainRows, listRouterDomains } from "#deployment/domains/domain-rows";
import type { RoutingDomain } from "#deployment/domains/routing-domains";
import { includesTenant, listRowTenantDomains } from "#deployment/domains/tenant-domains";
import type { TenantShare } from "#deployment/domains/tenants";
import { findRouteTenant } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { withMemoization } from "#deployment/state/deployment-state";
import { omitIgnoredOptions } from "#deployment/state/ignored-options";
import type { DomainState } from "../ends/domains.ts";
import type { LocatedNetwork } from "../ends/networks.ts";
import { encodePrefix } from "../packets/encoding.ts";
import type { Interval } from "../packets/packet-space.ts";
import { Partition } from "../packets/partition.ts";
import { findTenantRow, isRouteToNetwork } from "../probes/filtered-paths.ts";

/** A route to a network that a router advertises, or could advertise. */
interface RouteOffer {
  readonly advertisement: AdvertiseResult;
  readonly route: Route | null;
  /** The zone and the name of the router. */
  readonly advertiser: string;
  readonly tenant: TenantShare | null;
}

/** The advertising side of the routes to a network. */
export interface OfferedNetwork {
  readonly network: string;
  /** Equal for the networks that are advertised alike. */
  readonly key: string;
  /** Whether the domain has a less specific prefix. */
  readonly isCovered: boolean;
  readonly offers: readonly RouteOffer[];
}

/**
 * Describes how the routes to a network are advertised. Returns null if these routes alone do not explain a
 * missing route: an aggregate suppresses one of them, or a more specific prefix covers some of the addresses.
 */
export function findOfferedNetwork(
  target: LocatedNetwork,
  addresses: readonly Interval[],
): OfferedNetwork | null {
  const { deployment, nesting, listOffers } = indexOffers(target.domain);
  const { key: network, prefix } = target;
  const parts = addresses.flatMap((interval) => nesting[prefix.family].divide(interval));
  if (parts.some(({ label }) => label[0] !== network)) return null;
  const covering = parts[0]?.label.slice(1) ?? [];
  const offers = listOffers(network);
  if (offers.some(({ advertisement }) => advertisement.suppressedBy !== undefined)) return null;
  const row = findTenantRow(target);
  const ownDomains = row === null ? [] : listRowTenantDomains(deployment, row);
  const describe = (offer: RouteOffer) => {
    const { zone, router, source, transitSwitch, advertised, isAggregate, checks } = offer.advertisement;
    const configured = deployment.loadedZones.get(zone)?.view.nb.Logical_Router_Static_Route.get(source.uuid);
    return [
      [zone, isRouteToNetwork(offer.advertisement, target) || router, getVisibilityKey(ownDomains, offer)],
      [transitSwitch, configured?.route_table, offer.route?.route_table, advertised !== null, isAggregate],
      listFailedRules(checks).map(({ reason, decidedBy }) => [reason, decidedBy?.uuid, decidedBy?.option]),
    ];
  };
  const key = JSON.stringify([covering, offers.map(describe)]);
  return { network, key, isCovered: covering.length > 0, offers };
}

/**
 * Returns a function that computes a key for the learning rules by which the routers called `name` reject the
 * routes to a network. Networks that are rejected by the same rules have equal keys.
 *
 * The key is null if the first rejection of a route is a fault, because a later rule can then decide the
 * verdict.
 */
export function createRejectionKeyGetter(
  state: DeploymentState,
  zoneName: string,
  name: string,
): (offered: OfferedNetwork) => string | null {
  const deployment = omitIgnoredOptions(state);
  const zone = deployment.loadedZones.get(zoneName);
  if (zone === undefined) return () => null;
  const { view } = zone;
  const routers = view.nb.Logical_Router.index("name").find(name);
  const domains = listRouterDomains(deployment, zoneName, name);
  const rows = getDomainRows(deployment, domains);
  const hasTenants = domains.some(({ tenants }) => tenants !== undefined);
  return ({ network, isCovered, offers }) => {
    // If the router's tenants do not have the network, `explainRoute` explains a less specific prefix
    // instead. The key must distinguish that case.
    let key = hasTenants && isCovered && getNetworkKeys(rows).has(network) ? "known" : "";
    for (const offer of offers) {
      key += `;${getVisibilityKey(domains, offer)}`;
      const { route } = offer;
      if (route === null) continue;
      for (const router of routers)
        for (const port of listLearningPorts(view, router, route)) {
          const rejection = findLearnRejection({ view, plan: DISCARD_WARNINGS, port, route, own: [] });
          if (rejection && ROUTE_REJECTIONS[refineReason(zone, rejection)].verdict === "broken") return null;
          key += ` ${rejection?.reason} ${rejection?.decidedBy?.uuid} ${rejection?.decidedBy?.option}`;
        }
    }
    return key;
  };
}

/**
 * Returns a key that shows whether `domains` include an offer's router, and whether they include its tenant.
 * An explanation considers an offer only if the tenants of its query include the router or the route.
 */
function getVisibilityKey(domains: readonly RoutingDomain[], { advertiser, tenant }: RouteOffer): string {
  const hasRouter = domains.some((domain) => getRouterNames(domain).has(advertiser));
  return `${hasRouter} ${tenant === null || domains.some((domain) => includesTenant(domain, tenant))}`;
}

const getRouterNames = memoizeByIdentity(
  ({ routers }: RoutingDomain) => new Set(routers.map(({ zone, name }) => joinKey(zone, name ?? ""))),
);

const getNetworkKeys = memoizeByIdentity(
  (rows: DomainRows) => new Set(createLazyNetworks(rows)().map(formatPrefix)),
);

/** Caches the advertising side of a domain, which is the same for all learning routers. */
const indexOffers = memoizeByIdentity((state: DomainState) => {
  const deployment = omitIgnoredOptions(state.deployment);
  const rows = getDomainRows(deployment, [state.domain]);
  const evaluate = (network: string) =>
    [...deployment.zones.values()]
      .flatMap((zone) => evaluateAdvertising(deployment, zone, network, rows))
      .map(({ advertisement, route }) => ({
        advertisement,
        route,
        advertiser: joinKey(advertisement.zone, advertisement.router ?? ""),
        tenant: route && findRouteTenant(deployment, route),
      }));
  const offers = new Map<string, readonly RouteOffer[]>();
  const listOffers = (network: string) =>
    getOrCreate(offers, network, () => withMemoization(deployment, () => evaluate(network)));
  return { deployment, nesting: { 4: nestNetworks(rows, 4), 6: nestNetworks(rows, 6) }, listOffers };
});

/** Labels each address with the networks that contain it, the most specific first. */
function nestNetworks(rows: DomainRows, family: 4 | 6): Partition<readonly string[]> {
  const entries = createLazyNetworks(rows)()
    .filter((prefix) => prefix.family === family)
    .map((prefix) => ({ ...encodePrefix(prefix), label: [formatPrefix(prefix)] }));
  return new Partition<readonly string[]>(entries, [], (outer, inner) => [...inner, ...outer]);
}
