/**
 * Explains how a route propagates. The explanation starts at the route's source row and covers the
 * advertising rules, followed by the learning rules of each router that could learn the route.
 */

import type { RowRef } from "#core/model/index";
import { groupByKeys, memoizeByIdentity, networkKey } from "#core/model/index";
import type { Address } from "#core/net/prefix";
import { parseAddress } from "#core/net/prefix";
import { getDryRunView } from "#core/sync/plan/controller-view";
import type { HeldRoute } from "#core/sync/reconcilers/index";
import { listHeldRoutes } from "#core/sync/reconcilers/index";
import { is, requireArguments } from "#core/util/arguments";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import type { DomainRows } from "#deployment/domains/domain-rows";
import {
  getAllDomainRows,
  getDomainRows,
  getSwitchDomainRows,
  listRouterDomains,
} from "#deployment/domains/domain-rows";
import type { RoutingDomain } from "#deployment/domains/routing-domains";
import { findRoutingDomain, hasTransit } from "#deployment/domains/routing-domains";
import { findSharedTransit } from "#deployment/domains/shared-transits";
import {
  findTenantDomain,
  getTenantDomain,
  listRowTenantDomains,
  listRowTenantPorts,
} from "#deployment/domains/tenant-domains";
import type { Tenant } from "#deployment/domains/tenants";
import { listTenants } from "#deployment/domains/tenants";
import type { ZoneComponent } from "#deployment/liveness/zone-components";
import { listFailedComponents } from "#deployment/liveness/zone-components";
import type { RouterSelector } from "#deployment/names/router-selector";
import { matchesSelector } from "#deployment/names/router-selector";
import type { TenantSelection } from "#deployment/scope/selected-tenants";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import { detectController } from "#deployment/state/controller-release";
import type { DeploymentState, UnavailableDatabase, ZoneState } from "#deployment/state/deployment-state";
import {
  DEPLOYMENT,
  isLoaded,
  listPeerZones,
  listUnavailableDatabases,
  withMemoization,
} from "#deployment/state/deployment-state";
import { omitIgnoredOptions } from "#deployment/state/ignored-options";
import type { RelatedAggregate } from "./aggregates.ts";
import { checkLongestMatch, evaluateSuppressingAggregates, findRelatedAggregate } from "./aggregates.ts";
import { isTransitRoute, omitUnrelatedFixes } from "./path-advice.ts";
import type { NearbyPrefix } from "./prefix-lookup.ts";
import {
  createLazyNetworks,
  findNearbyPrefixes,
  listRoutePrefixes,
  resolveQueryNetwork,
} from "./prefix-lookup.ts";
import { findSubnets } from "./route-overrides.ts";
import type { RouterOutcome, RouteVerdict } from "./route-verdict.ts";
import {
  buildRouterOutcomes,
  computeVerdict,
  listLeftoverLearners,
  selectBestLearnResults,
} from "./route-verdict.ts";
import type { AdvertisedCandidate } from "./rules/advertise-results.ts";
import { evaluateAdvertising } from "./rules/advertise-results.ts";
import {
  adviseOnFilters,
  isExpectedLearner,
  isFilteredAsIntended,
  markPrivateNetworks,
} from "./rules/filter-advice.ts";
import { evaluateLearning } from "./rules/learn-results.ts";
import type { RoutePath } from "./rules/route-path.ts";
import type { StaticPath } from "./static-paths.ts";
import { listStaticPaths } from "./static-paths.ts";
import { findOwnMatch, getOwnRows, listSelectorTenants, listVisibleMatches } from "./tenant-matches.ts";
import { isOnTransitRouter } from "./transit-router-networks.ts";
import type { UnattachedLearner } from "./unattached-learner.ts";
import { findUnattachedLearner } from "./unattached-learner.ts";

/**
 * The prefix to explain. The query can also specify the advertising routers (`from`) and the learning routers
 * (`to`). A query that names routers or a transit switch considers only their routing domains.
 */
export interface RouteQuery {
  /** A prefix or an address. */
  readonly text: string;
  readonly from: RouterSelector | null;
  readonly to: RouterSelector | null;
  /** Restricts the query to one transit switch. */
  readonly over?: string;
  /** @internal A port that is expected to be in the network. Its routing domain is considered as well. */
  readonly owner?: RowRef | null;
}

const SELECTOR = is.object<RouterSelector>({ zone: is.name, router: is.required(is.nullable(is.string)) });
const ROUTE_QUERY = is.object<RouteQuery>({
  text: is.name,
  from: is.required(is.nullable(SELECTOR)),
  to: is.required(is.nullable(SELECTOR)),
  over: is.string,
  owner: is.nullable(is.data),
});
const PREFIXES = is.matching("a Set", (value) => value instanceof Set);

/** The result of `explainRoute`. */
export interface RouteExplanation {
  readonly query: string;
  /** The network that is being explained; null if no network contains the queried address. */
  readonly prefix: string | null;
  readonly verdict: RouteVerdict;
  /** The paths of the route, followed by the paths of the aggregates that suppress the route. */
  readonly paths: readonly RoutePath[];
  /** null if no aggregate affects the result. */
  readonly aggregate: RelatedAggregate | null;
  /**
   * One outcome for each router. If the route can reach a router over several paths, the most successful
   * result is used.
   */
  readonly routers: readonly RouterOutcome[];
  /** The routers that reach the network through a static route over a transit switch. */
  readonly staticPaths: readonly StaticPath[];
  /** The routes to the network that are deleted only after their replacements exist (make-before-break). */
  readonly held: readonly (HeldRoute & { readonly zone: string })[];
  /**
   * Known prefixes that overlap the queried prefix. They are listed only if no zone has the queried prefix
   * itself.
   */
  readonly nearby: readonly NearbyPrefix[];
  /** The zone or router of `to`, if it shares no transit switch with a router that has the route. */
  readonly unattached: UnattachedLearner | null;
  /** The controllers and ovn-northd that are not working, in the zones that advertise or could learn the route. */
  readonly failedComponents: readonly ZoneComponent[];
  /** The databases that are unavailable. If there are any, the explanation may be incomplete. */
  readonly unavailable: readonly UnavailableDatabase[];
}

/**
 * Explains how a prefix is advertised and learned, and which rules reject the prefix. This is the equivalent
 * of `ovn-icctl route explain`.
 *
 * @param allPrefixes the prefixes of all routes, if `rawDeployment` contains only the rows for this query
 * @example explainRoute(deployment, { text: "10.0.1.0/24", from: null, to: null }).verdict; // "learned"
 */
export function explainRoute(
  rawDeployment: DeploymentState,
  query: RouteQuery,
  allPrefixes?: ReadonlySet<string>,
): RouteExplanation {
  requireArguments(arguments, {
    deployment: DEPLOYMENT,
    query: is.required(ROUTE_QUERY),
    allPrefixes: PREFIXES,
  });
  const deployment = omitIgnoredOptions(rawDeployment);
  const named = listQueryDomains(deployment, query);
  const selection = named.length > 0 ? null : getTenantSelection(deployment);
  return explainSelected(deployment, query, named, { selection, allPrefixes });
}

/** The optional inputs of an explanation. */
interface ExplanationScope {
  /** The tenants that may be shown, apart from the routers that the query names; null for all. */
  readonly selection: TenantSelection | null;
  /** See `explainRoute`. */
  readonly allPrefixes?: ReadonlySet<string> | undefined;
  /** The prefix to explain for an address. Default: the longest in the domains. */
  readonly match?: string | undefined;
}

/** @param named the result of `listQueryDomains` */
function explainSelected(
  deployment: DeploymentState,
  query: RouteQuery,
  named: readonly RoutingDomain[],
  scope: ExplanationScope,
): RouteExplanation {
  const { selection } = scope;
  const match = withMemoization(deployment, () => findHubMatch(deployment, query, selection));
  const selected = named.length > 0 ? named : (selection?.domains ?? []);
  const own = explainInDomains(deployment, query, selected, { ...scope, match });
  const isOpen = query.to?.router != null && query.from?.router == null;
  const shared = isOpen ? named.flatMap(({ tenants }) => [...(tenants?.keys() ?? [])]) : [];
  if (own.paths.length > 0 || own.aggregate !== null || shared.length === 0) return own;
  // The tenants that the query names do not have the route. Search the other tenants of their switches too,
  // so that the result can show the filter that rejects the route.
  const whole = shared.flatMap(
    (name) => findRoutingDomain(deployment, { kind: "transit-switch", name }) ?? [],
  );
  const other = explainInDomains(
    deployment,
    query,
    [...named.filter(({ tenants }) => !tenants), ...whole],
    scope,
  );
  return other.paths.length > 0 ? other : own;
}

/** Returns the tenant of the query's `owner`, if it has one tenant and that uses a shared transit. */
function findOwnerTenant(deployment: DeploymentState, { owner }: RouteQuery): Tenant | undefined {
  const [first, ...others] = owner == null ? [] : listRowTenantPorts(deployment, owner);
  return others.every(({ tenant }) => tenant === first?.tenant) ? first?.tenant : undefined;
}

/** Lists the networks that an address stands for in the tenants of the router that a query names. */
function listNamedMatches(
  deployment: DeploymentState,
  { from, to }: RouteQuery,
  address: Address,
  selection: TenantSelection | null,
): string[] {
  return from?.router == null
    ? listSelectorTenants(deployment, to).flatMap((tenant) =>
        listVisibleMatches(deployment, tenant, address, selection),
      )
    : listSelectorTenants(deployment, from).flatMap(
        (tenant) => findOwnMatch(deployment, tenant, address) ?? [],
      );
}

/** Resolves an address for a query whose domains can contain several tenants. Otherwise returns undefined. */
function findHubMatch(deployment: DeploymentState, query: RouteQuery, selection: TenantSelection | null) {
  const address = parseAddress(query.text);
  if (address === null) return undefined;
  const owner = findOwnerTenant(deployment, query);
  if (owner !== undefined) return findOwnMatch(deployment, owner, address) ?? undefined;
  const named = [query.from, query.to].flatMap((selector) => listSelectorTenants(deployment, selector));
  const isOnHub = query.owner == null && named.some(({ ports }) => ports.length > 0);
  return isOnHub ? listNamedMatches(deployment, query, address, selection)[0] : undefined;
}

/** The verdicts, in the order in which the matches of several tenants are listed. */
const VERDICT_ORDER: readonly RouteVerdict[] = [
  "rejected",
  "not-found",
  "unknown",
  "advertised",
  "static",
  "connected",
  "learned",
];

/**
 * Like `explainRoute`, but resolves an address in each tenant separately, or in the tenant of the router that the query
 * names. Returns one explanation for each prefix that is the longest match in a tenant, problems first.
 *
 * @param isScoped false if the state's scope only limits what was read, and hides no tenant
 */
export function explainRouteInTenants(
  rawDeployment: DeploymentState,
  query: RouteQuery,
  allPrefixes?: ReadonlySet<string>,
  isScoped = true,
): [RouteExplanation, ...RouteExplanation[]] {
  const deployment = omitIgnoredOptions(rawDeployment);
  const selection = isScoped ? getTenantSelection(deployment) : null;
  const named = listQueryDomains(deployment, query);
  const longest = explainSelected(deployment, query, named, { selection, allPrefixes });
  const address = parseAddress(query.text);
  if (address === null) return [longest];
  const router = [query.from, query.to].find((selector) => selector?.router != null) ?? null;
  const matches = withMemoization(deployment, () =>
    router === null
      ? groupDomainsByMatch(deployment, address, selection)
      : new Map(listNamedMatches(deployment, query, address, selection).map((match) => [match, named])),
  );
  if ([...matches.keys()].every((prefix) => prefix === longest.prefix)) return [longest];
  const all = [
    // The longest prefix can belong to a router that is not interconnected.
    ...(router !== null || matches.has(longest.prefix ?? "") ? [] : [longest]),
    ...Array.from(matches, ([match, domains]) =>
      explainInDomains(deployment, query, domains, { selection, match }),
    ),
  ];
  // A zone in `from` or `to` excludes the tenants that are not in that zone.
  const [first = longest, ...others] = all
    .filter(
      ({ paths, aggregate, unattached }) =>
        router !== null || ((paths.length > 0 || aggregate !== null) && unattached === null),
    )
    .sort(
      (a, b) =>
        VERDICT_ORDER.indexOf(a.verdict) - VERDICT_ORDER.indexOf(b.verdict) ||
        compareNatural(a.prefix ?? "", b.prefix ?? ""),
    );
  return [first, ...others];
}

/** Groups the domains of the interconnected tenants by the networks that an address stands for. */
function groupDomainsByMatch(
  deployment: DeploymentState,
  address: Address,
  selection: TenantSelection | null,
): Map<string, RoutingDomain[]> {
  const matches = new Map<string, RoutingDomain[]>();
  for (const tenant of listTenants(deployment)) {
    if (tenant.ports.some((port) => selection?.excludesTenant(port))) continue;
    for (const match of listVisibleMatches(deployment, tenant, address, selection))
      getOrCreate(matches, match, () => []).push(getTenantDomain(deployment, tenant));
  }
  return matches;
}

/** @param selected empty for all domains */
function explainInDomains(
  deployment: DeploymentState,
  query: RouteQuery,
  selected: readonly RoutingDomain[],
  { selection, allPrefixes, match }: ExplanationScope,
): RouteExplanation {
  const { text, from } = query;
  return withMemoization(deployment, () => {
    const all = selected.length === 0 ? getAllDomainRows(deployment) : getDomainRows(deployment, selected);
    const domain = selection === null ? all : omitExcludedRows(all, selection, query);
    // `allPrefixes` includes those of other domains.
    const written = selected.length === 0 ? allPrefixes : undefined;
    const networks = createLazyNetworks(domain, written);
    // The rules would reject every route if they were evaluated against an IC database that was not read.
    const { hasIc } = deployment;
    const zones = [...deployment.zones.values()].filter((zone) => hasIc || !isLoaded(zone));
    const { network, offers } = getOrCreate(getOfferCache(domain), match ?? text, () => {
      const network = match ?? resolveQueryNetwork(networks, text);
      const evaluate = (zone: ZoneState) => evaluateAdvertising(deployment, zone, network, domain);
      return { network, offers: network === null ? [] : zones.flatMap(evaluate) };
    });
    const ownPaths = buildRoutePaths(
      deployment,
      omitOtherOwners(deployment, offers, query),
      query,
      selection,
    );
    const paths =
      network === null
        ? []
        : [...ownPaths, ...buildAggregatePaths(deployment, ownPaths, network, query, selection)];
    // Skip the search for more specific routes if the query is an address, because an address already
    // resolves to its longest matching prefix.
    const parts =
      network === null || parseAddress(text) !== null
        ? new Set<string>()
        : findSubnets(written ?? listRoutePrefixes(domain), network);
    const results =
      offers.length === 0 && network !== null
        ? listLeftoverLearners(domain, network, query.to)
        : selectBestLearnResults(paths);
    const routers = network === null ? [] : buildRouterOutcomes(deployment, network, results, parts);
    const unavailable = listUnavailableDatabases(deployment);
    const verdict = computeVerdict(
      paths,
      listPeerZones(deployment),
      unavailable.some(({ zone }) => zone === null || matchesSelector(from, zone, null)),
    );
    const owners = paths.filter((path) => !isTransitRoute(deployment, path));
    const staticPaths =
      network === null
        ? []
        : listStaticPaths(
            deployment,
            domain,
            network,
            new Set(owners.map(({ zone }) => zone)),
            query.to,
            parts,
          );
    // If `from` selects only the static route, the user is asking why the static route is not advertised.
    const isStatic =
      verdict === "rejected" &&
      staticPaths.length > 0 &&
      (from === null || owners.length > 0) &&
      routers.every(
        ({ zone, router, state }) =>
          state === "learned" ||
          [...owners, ...staticPaths].some((owner) => owner.zone === zone && owner.router === router),
      );
    const isConnected =
      verdict === "rejected" && network !== null && isOnTransitRouter(deployment, network, paths, query.to);
    const nearby = paths.length > 0 || network === null ? [] : findNearbyPrefixes(networks, network);
    const hasSubnets = nearby.some(({ relation }) => relation === "more-specific");
    // If `from` excludes every zone that has the network, no aggregate is relevant.
    const isExcluded = ownPaths.length === 0 && offers.length > 0;
    const aggregate = isExcluded
      ? null
      : findRelatedAggregate(
          deployment,
          findAdvertiserRows(deployment, ownPaths) ?? domain,
          text,
          ownPaths,
          hasSubnets,
        );
    const isDiscarded = aggregate?.relation === "unused" && verdict !== "unknown";
    const isMissing =
      verdict !== "learned" && verdict !== "unknown" && !isStatic && !isConnected && !isDiscarded;
    const unattached = isMissing && query.to ? findUnattachedLearner(deployment, query.to, paths) : null;
    let finalVerdict: RouteVerdict = verdict;
    if (isDiscarded) finalVerdict = "not-found";
    else if (isConnected) finalVerdict = "connected";
    else if (isStatic) finalVerdict = "static";
    else if (unattached !== null) finalVerdict = "rejected";
    const involved = new Set([...paths, ...routers, ...staticPaths].map(({ zone }) => zone));
    return {
      query: text,
      prefix: network,
      verdict: finalVerdict,
      paths: omitUnrelatedFixes(deployment, paths, query.owner ?? null),
      aggregate,
      // The overrides apply to other parts of the aggregate, not to the unused addresses.
      routers: isDiscarded ? routers.map((router) => ({ ...router, overrides: [] })) : routers,
      staticPaths,
      // A trace explains a missing route for each path, and does not need these.
      get held() {
        return network === null || !hasIc
          ? []
          : withMemoization(deployment, () => findHeldRoutes(deployment, domain, network, query));
      },
      nearby,
      unattached,
      failedComponents: [...deployment.zones.values()]
        .filter(({ name }) => involved.has(name))
        .flatMap(listFailedComponents)
        .filter(({ kind }) => kind !== "gateway"),
      unavailable,
    };
  });
}

/** Omits the rows of the tenants that are not selected, apart from those of the routers that the query names. */
function omitExcludedRows(
  rows: DomainRows,
  selection: TenantSelection,
  { from, to }: RouteQuery,
): DomainRows {
  const isNamed = (zone: string, name: string) =>
    [from, to].some((selector) => selector?.zone === zone && selector.router === name);
  return {
    listRouters: (only) =>
      rows
        .listRouters(only)
        .filter(({ zone, router: { name } }) => !selection.excludesRouter(zone, name) || isNamed(zone, name)),
    listRoutes: (network) => [...rows.listRoutes(network)].filter((route) => !selection.excludesRoute(route)),
  };
}

/** Omits the equal networks that other tenants than the `owner` of the query keep to themselves. */
function omitOtherOwners(
  deployment: DeploymentState,
  offers: readonly AdvertisedCandidate[],
  query: RouteQuery,
): readonly AdvertisedCandidate[] {
  const owner = offers.length > 1 ? findOwnerTenant(deployment, query) : undefined;
  if (owner === undefined) return offers;
  const isOf = (tenants: readonly Tenant[], { advertisement }: AdvertisedCandidate) =>
    listSelectorTenants(deployment, advertisement).some((tenant) => tenants.includes(tenant));
  if (!offers.some((offer) => isOf([owner], offer))) return offers;
  const ends = [owner, ...listSelectorTenants(deployment, query.to)];
  const isShared = ({ advertisement: { advertised, transitSwitch } }: AdvertisedCandidate) =>
    advertised !== null && findSharedTransit(deployment, transitSwitch ?? "") !== null;
  return offers.filter((offer) => isOf(ends, offer) || isShared(offer));
}

/** Returns the rows of the tenants that have a route, or null unless each router is known and interconnected. */
function findAdvertiserRows(deployment: DeploymentState, paths: readonly RoutePath[]): DomainRows | null {
  const tenants = paths.map((path) => listSelectorTenants(deployment, path));
  const isKnown = tenants.every((own) => own.some(({ domain }) => hasTransit(domain)));
  return paths.length > 0 && isKnown ? getOwnRows(deployment, tenants.flat()) : null;
}

/** The advertising side of each query. It is the same for all routers that lack a route. */
const getOfferCache = memoizeByIdentity(
  (_: DomainRows) => new Map<string, { network: string | null; offers: readonly AdvertisedCandidate[] }>(),
);

/**
 * Lists the routing domains of the routers, the transit switch and the port that a query names. On a shared
 * transit, the domain of a router or port is narrowed to what its tenant sees. A router in `to` adds no domain
 * if its zone was not read.
 */
function listQueryDomains(
  deployment: DeploymentState,
  { from, to, over, owner }: RouteQuery,
): RoutingDomain[] {
  const named = [
    ...[from, to].flatMap((selector) => listSelectorDomains(deployment, selector)),
    ...(owner == null ? [] : listRowTenantDomains(deployment, owner)),
  ];
  if (over === undefined || named.some(({ tenants }) => tenants?.has(over))) return named;
  const transit = findTenantDomain(deployment, { kind: "transit-switch", name: over });
  return transit === null ? named : [...named, transit];
}

function listSelectorDomains(deployment: DeploymentState, selector: RouterSelector | null): RoutingDomain[] {
  return selector?.router == null ? [] : listRouterDomains(deployment, selector.zone, selector.router);
}

/** Lists the selected routes that wait for a replacement. OVN's controller never waits. */
function findHeldRoutes(
  { loadedZones }: DeploymentState,
  domain: DomainRows,
  network: string,
  { from, to }: RouteQuery,
): RouteExplanation["held"] {
  return [...loadedZones.values()]
    .filter((zone) => detectController(zone).kind !== "ovn")
    .flatMap(({ name: zone, view }) =>
      listHeldRoutes(
        getDryRunView(view),
        network,
        [...domain.listRoutes(network)],
        domain
          .listRouters(zone)
          .map(({ router }) => router)
          .filter(({ name }) => matchesSelector(to, zone, name)),
      )
        .filter(({ router }) => router !== null || matchesSelector(from, zone, null))
        .map((route) => ({ zone, ...route })),
    );
}

/** An explanation without the per-router outcomes. */
export type RouteSummary = Pick<RouteExplanation, "query" | "verdict" | "paths">;

/**
 * Summarizes the propagation of all networks that a router could advertise on one transit switch. Calling
 * `explainRoute` for each network would take quadratic time, so use this function instead.
 */
export function summarizeRoutes(
  rawDeployment: DeploymentState,
  from: RouterSelector,
  over: string,
): RouteSummary[] {
  const deployment = omitIgnoredOptions(rawDeployment);
  const zone = deployment.zones.get(from.zone);
  if (zone === undefined) return [];
  return withMemoization(deployment, () => {
    const own = evaluateAdvertising(deployment, zone, null, getSwitchDomainRows(deployment, over)).filter(
      ({ advertisement }) => advertisement.router === from.router,
    );
    const networks = groupByKeys(buildRoutePaths(deployment, own, { from, to: null, over }), ({ prefix }) => [
      networkKey(prefix),
    ]);
    return [...networks].map(([query, paths]) => ({
      query,
      paths,
      verdict: computeVerdict(paths, listPeerZones(deployment), false),
    }));
  });
}

function buildRoutePaths(
  deployment: DeploymentState,
  offers: readonly AdvertisedCandidate[],
  { from, to, over }: Omit<RouteQuery, "text">,
  selection: TenantSelection | null = null,
): RoutePath[] {
  const isNamed = to?.router != null;
  const paths = offers
    .filter(
      ({ advertisement: { zone, router, transitSwitch } }) =>
        matchesSelector(from, zone, router) && (over === undefined || transitSwitch === over),
    )
    .map(({ advertisement, route }) => {
      const learnResults =
        route === null || advertisement.suppressedBy !== undefined
          ? []
          : [...deployment.zones.values()]
              .flatMap((zone) =>
                evaluateLearning(deployment, zone, route, advertisement.advertised !== null, to),
              )
              .filter(({ zone, router }) => isNamed || !selection?.excludesRouter(zone, router));
      const advised = adviseOnFilters(deployment, { advertisement, route, learnResults });
      return {
        ...advised.advertisement,
        learnResults: advised.learnResults.filter((result) => isNamed || isExpectedLearner(result)),
      };
    });
  if (to === null) return markPrivateNetworks(deployment, paths);
  // The private switches of a separate tenant are irrelevant next to the filter that separates it.
  const isSeparated = paths.some(({ learnResults }) => learnResults.some(isFilteredAsIntended));
  const isAttached = ({ learnResults }: RoutePath) =>
    learnResults.length === 0 || learnResults.some(({ port }) => port !== null);
  return isSeparated ? paths.filter(isAttached) : paths;
}

/** Builds the paths of the aggregates that carry the traffic for `network` instead of the suppressed paths. */
function buildAggregatePaths(
  deployment: DeploymentState,
  paths: readonly RoutePath[],
  network: string,
  query: RouteQuery,
  selection: TenantSelection | null,
): RoutePath[] {
  return evaluateSuppressingAggregates(deployment, paths).flatMap((offer) => {
    const { route } = offer;
    return buildRoutePaths(deployment, [offer], query, selection).map((path) => ({
      ...path,
      learnResults:
        route === null
          ? []
          : path.learnResults.map((result) => checkLongestMatch(deployment, result, network, route)),
    }));
  });
}
