/** Summarizes the paths by tenant, to show an auditor whose requests arrive where. */

import { memoizeByIdentity } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import type { RouterMember } from "#deployment/domains/routing-domains";
import { listTransits } from "#deployment/domains/routing-domains";
import { listNetworkTenants } from "#deployment/domains/tenant-domains";
import { arePartners, isMeantToReach, listPartnerTenants } from "#deployment/domains/tenant-intent";
import type { Tenant } from "#deployment/domains/tenants";
import { findTenant, listTenants } from "#deployment/domains/tenants";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer } from "#deployment/state/deployment-state";
import { findPathRouter } from "./path-routers.ts";
import type { PathGroup, PathNetwork } from "./paths.ts";
import { isTraced, splitByRouter } from "./paths.ts";
import { deliversAny } from "./total-loss.ts";

/** All values of `TenantLink.state`, from the strongest evidence of traffic to the weakest. */
const LINK_STATES = ["reachable", "one-way", "broken", "unknown"] as const;

/** The requests of one tenant to another. */
export interface TenantLink {
  /** The name of the other tenant. */
  readonly tenant: string;
  /**
   * The first of these that applies to any path:
   * - `reachable`: requests and replies arrive, as far as the configured zones show.
   * - `one-way`: requests arrive without a reply.
   * - `broken`: a fault stops the traffic, which may pass after the repair.
   * - `unknown`: the path cannot be evaluated.
   */
  readonly state: (typeof LINK_STATES)[number];
  /** Whether the routers of all of these paths are meant to reach each other. */
  readonly isIntended: boolean;
}

/** The other tenants that a tenant reaches, and those that reach it. Each list is sorted by name. */
export interface TenantReach {
  /** The first of `names`. */
  readonly name: string;
  /** The names under which `status` reports the tenant: its private transits, and then those on shared transits. */
  readonly names: readonly string[];
  readonly reaches: readonly TenantLink[];
  readonly reachedBy: readonly TenantLink[];
}

/** An end of a path. `router` is undefined unless exactly one router of a zone that was read has the network. */
interface TenantEnd {
  readonly tenant: Tenant;
  readonly router?: RouterMember;
}

/**
 * Returns one row for each tenant, sorted by name.
 *
 * @param isShown selects the tenants that get a row. The others still appear in the links.
 */
export function summarizeTenantReach(
  deployment: DeploymentState,
  groups: readonly PathGroup[],
  isShown: (tenant: Tenant) => boolean = () => true,
): TenantReach[] {
  const links = new Map<Tenant, Map<Tenant, Omit<TenantLink, "tenant">>>();
  const addLink = (from: TenantEnd, to: TenantEnd, state: TenantLink["state"]) => {
    const own = getOrCreate(links, from.tenant, () => new Map());
    const known = own.get(to.tenant);
    own.set(to.tenant, {
      state: LINK_STATES.find((candidate) => candidate === state || candidate === known?.state) ?? state,
      isIntended: known?.isIntended !== false && isIntended(deployment, from, to),
    });
  };
  for (const group of groups.filter(isTraced)) {
    const state = findLinkState(group);
    if (state === null) continue;
    for (const { sources, destinations } of splitByRouter(group))
      for (const from of listEndTenants(deployment, group.transits, sources))
        for (const to of listEndTenants(deployment, group.transits, destinations))
          if (from.tenant !== to.tenant) addLink(from, to, state);
  }
  for (const [from, to] of listUntracedPairs(deployment))
    addLink({ tenant: from }, { tenant: to }, "unknown");
  const pairs = [...links].flatMap(([from, own]) => Array.from(own, ([to, link]) => ({ from, to, link })));
  const [bySource, byDestination] = [
    groupByKeys(pairs, ({ from }) => [from]),
    groupByKeys(pairs, ({ to }) => [to]),
  ];
  const describe = (own: typeof pairs | undefined, other: "from" | "to") =>
    (own ?? [])
      .map((pair) => ({ tenant: listStatusNames(pair[other])[0] ?? "", ...pair.link }))
      .sort((a, b) => compareNatural(a.tenant, b.tenant));
  return listTenants(deployment)
    .filter(isShown)
    .map((tenant) => ({
      name: listStatusNames(tenant)[0] ?? "",
      names: listStatusNames(tenant),
      reaches: describe(bySource.get(tenant), "to"),
      reachedBy: describe(byDestination.get(tenant), "from"),
    }))
    .sort((a, b) => compareNatural(a.name, b.name));
}

/** Pairs each tenant that has a port in an unreadable zone with its partners. No trace starts in such a zone. */
function listUntracedPairs(deployment: DeploymentState): (readonly [Tenant, Tenant])[] {
  const named = getTenantSelection(deployment)?.named;
  const isUnreadable = (zone: string) =>
    !deployment.loadedZones.has(zone) && !isPeer(deployment.zones.get(zone));
  return listTenants(deployment)
    .filter(({ ports }) => ports.some(({ zone }) => isUnreadable(zone)))
    .flatMap((from) => listPartnerTenants(deployment, from).map((to) => [from, to] as const))
    .filter(([from, to]) => from !== to && (named === undefined || named.has(from) || named.has(to)));
}

/** Lists the names of a tenant; see `TenantReach.names`. */
export const listStatusNames = memoizeByIdentity(
  ({ privateTransits, ports, parts }: Tenant): readonly string[] => {
    const names = new Set([
      ...privateTransits,
      ...ports.map(({ tenantName }) => tenantName).sort(compareNatural),
    ]);
    // A switch can be linked to a hub without a router port.
    return names.size > 0 ? [...names] : parts.flatMap(listTransits);
  },
);

/** Returns null if the configuration stops all requests. */
function findLinkState(group: PathGroup): TenantLink["state"] | null {
  if (deliversAny(group)) return group.simulated === undefined ? "reachable" : "unknown";
  if (group.isOneWay) return "one-way";
  return group.verdict === "broken" || group.verdict === "unknown" ? group.verdict : null;
}

function isIntended(deployment: DeploymentState, from: TenantEnd, to: TenantEnd): boolean {
  return from.router && to.router
    ? isMeantToReach(deployment, from.router, to.router)
    : arePartners(deployment, from.tenant, to.tenant);
}

/** Lists the tenants of the networks at one end of a set of paths, which share their zone and their router. */
function listEndTenants(
  deployment: DeploymentState,
  transits: readonly string[],
  networks: readonly PathNetwork[],
): TenantEnd[] {
  const router = networks[0] && findPathRouter(deployment, networks[0], transits);
  const tenant = router && findTenant(deployment, router);
  if (router && tenant) return [{ tenant, router }];
  return listNetworkTenants(deployment, networks, transits).map((candidate) => ({ tenant: candidate }));
}
