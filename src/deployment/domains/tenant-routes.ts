/** Determines which routes the tenants of a shared transit advertise, and which of them each port admits. */
import { memoizeByIdentity } from "#core/model/index";
import { findAdvertisingPort } from "#core/model/routing/next-hops";
import type { Prefix } from "#core/net/prefix";
import { parsePrefix } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import { AGGREGATE_OPTION, FILTER_ADVERTISE_OPTION, ROUTE_TAG_OPTION } from "#core/schema/keys/index";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import type { DeploymentState } from "../state/deployment-state.ts";
import { withMemoization } from "../state/deployment-state.ts";
import type { FilteredPort } from "./route-admission.ts";
import { learnsFrom, permitsPrefixes } from "./route-admission.ts";
import { learnsTag, listAllowedTags } from "./route-tags.ts";
import type { SharedPort } from "./shared-transits.ts";
import type { TenantPort, TransitTenants } from "./tenants.ts";
import { findRouteTenant, findTransitTenants } from "./tenants.ts";

const getRouteCache = memoizeByIdentity(
  (_: DeploymentState) => new Map<string, Map<string | null, { route: Route; position: number }[]>>(),
);

/**
 * Lists the IC-SB routes of some tenants of a switch, and the routes without a tenant. The routes keep the order of
 * all routes of the switch.
 */
export function listTenantRoutes(
  deployment: DeploymentState,
  transit: string,
  tenantNames: Iterable<string>,
): Route[] {
  const byName = getOrCreate(getRouteCache(deployment), transit, () => {
    const all = deployment.ic.icSbIndexes.routeBySwitch.find(transit);
    const numbered = all.map((route, position) => ({ route, position }));
    return groupByKeys(numbered, ({ route }) => [findRouteTenant(deployment, route)?.tenantName ?? null]);
  });
  return [...tenantNames, null]
    .flatMap((name) => byName.get(name) ?? [])
    .sort((a, b) => a.position - b.position)
    .map(({ route }) => route);
}

/**
 * Lists the ports of the same transit whose routes a port's filters and tag rules admit. The result can include the
 * port itself. It is empty if the port's zone was not read.
 */
export function listAdmittedPorts(deployment: DeploymentState, port: TenantPort): ReadonlySet<TenantPort> {
  const transit = findTransitTenants(deployment, port.transit);
  return transit === null ? new Set() : getAdmissions(deployment)(transit)(port);
}

/** Checks whether a port's own filters and tag rules admit one of some prefixes from another port. */
export function admitsPrefixes(
  deployment: DeploymentState,
  learner: TenantPort,
  advertiser: TenantPort,
  prefixes: readonly Prefix[],
): boolean {
  const { tag } = toFilteredPort(deployment, advertiser);
  return permitsPrefixes(toFilteredPort(deployment, learner), { local: undefined, tag }, prefixes);
}

const getAdmissions = memoizeByIdentity((deployment: DeploymentState) =>
  memoizeByIdentity((transit: TransitTenants) => {
    const ports = transit.allPorts;
    const resolve = memoizeByIdentity((port: TenantPort) => toFilteredPort(deployment, port));
    const byRouteTag = groupByKeys(ports, (port) => [resolve(port).tag]);
    const routesByPort = groupRoutesByPort(deployment, transit.name);
    const admits = (learner: FilteredPort, other: TenantPort) => {
      const advertiser = resolve(other);
      if (advertiser.local !== undefined) return learnsFrom(learner, advertiser);
      // Only the routes show the networks of a zone that was not read. An outage can have withdrawn all of them.
      const prefixes = routesByPort.get(other.name)?.flatMap(({ ip_prefix }) => parsePrefix(ip_prefix) ?? []);
      if (prefixes !== undefined) return permitsPrefixes(learner, advertiser, prefixes);
      return learner.local !== undefined && learnsTag(learner.local.port.routerPort, advertiser.tag);
    };
    // The tenants of a hub usually have equal filters, which are therefore evaluated only once.
    const byFilters = new Map<string, ReadonlySet<TenantPort>>();
    return memoizeByIdentity((port: TenantPort) => {
      const learner = resolve(port);
      return getOrCreate(byFilters, describeLearnFilters(port.zone, learner), () => {
        const candidates =
          listAllowedTags(port.routerPort)?.flatMap((tag) => byRouteTag.get(tag) ?? []) ?? ports;
        return withMemoization(
          deployment,
          () => new Set(candidates.filter((other) => admits(learner, other))),
        );
      });
    });
  }),
);

/** Groups the IC-SB routes of a switch by the name of the port that advertises them. */
export function groupRoutesByPort(
  { ic }: DeploymentState,
  transit: string,
): Map<string | undefined, Route[]> {
  return groupByKeys(ic.icSbIndexes.routeBySwitch.find(transit), (route) => [
    findAdvertisingPort(ic, route)?.logical_port,
  ]);
}

/** Returns the rows that hold the filters of a port. */
export function toFilteredPort({ loadedZones }: DeploymentState, port: SharedPort): FilteredPort {
  const { routerPort } = port;
  const view = loadedZones.get(port.zone)?.view;
  const router = view?.nb.Logical_Router.get(port.router);
  return view && router && routerPort
    ? { local: { view, port: { router, routerPort } }, tag: ROUTE_TAG_OPTION.get(routerPort) || undefined }
    : { local: undefined, tag: port.tag ?? undefined };
}

/** Returns a key that is equal for ports that admit the same routes. */
function describeLearnFilters(zone: string, { local }: FilteredPort): string {
  if (local === undefined) return "";
  const { router, routerPort } = local.port;
  const options = [router, routerPort].map((row) =>
    [...row.options].filter(([name]) => name.startsWith("ic-route-") && !ADVERTISING_OPTIONS.has(name)),
  );
  return JSON.stringify([zone, options]);
}

/** The options that differ between most tenants, and do not affect the routes that a port learns. */
const ADVERTISING_OPTIONS = new Set(
  [FILTER_ADVERTISE_OPTION, ROUTE_TAG_OPTION, AGGREGATE_OPTION].map(({ name }) => name),
);
