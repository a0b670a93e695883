import type { RouteQuery } from "#analysis/explain/index";
import {
  assessesFilter,
  collectStoredPrefixes,
  explainRoute,
  isWithinConfiguredAggregate,
  needsAllRoutes,
  PREFIX_TABLES,
  selectRelatedPrefixes,
} from "#analysis/explain/index";
import { showProgress } from "#commands/shared/progress";
import { parseAddress, parsePrefix } from "#core/net/prefix";
import { getAllDomainRows } from "#deployment/domains/domain-rows";
import type { RouterSelector } from "#deployment/names/router-selector";
import { resolveRouterSelector } from "#deployment/names/router-selector";
import type { Need } from "#deployment/reader/index";
import { EVERYTHING, readDeployment, readDumps } from "#deployment/reader/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { getCtlTargets } from "./ctl-target.ts";
import type { DeploymentOptions, DeploymentWithTargets } from "./read-deployment.ts";
import { openSource, readWithTargets } from "./read-deployment.ts";
import { toDomainSelector } from "./scope-options.ts";

/** The state of all zones. It includes the routes related to the requested prefix, but may omit other routes. */
export interface PrefixDeploymentState extends DeploymentWithTargets {
  /**
   * The prefixes of all routes, exactly as stored in the databases. Needed when `deployment` contains only some of
   * the routes.
   */
  readonly knownPrefixes?: ReadonlySet<string>;
}

/**
 * Reads the routing domain of the query's `to` router if it names one, and otherwise the interconnection. Skips the
 * routes that are unrelated to the prefix.
 *
 * @throws CommandError in the same cases as `readSelected`
 */
export async function readDeploymentForPrefix(
  query: RouteQuery,
  options: DeploymentOptions,
): Promise<PrefixDeploymentState> {
  if (toDomainSelector(options) !== null) return readWithTargets(options);
  const routers = [query.to, query.from].flatMap((end) => (end?.router ? `${end.zone}/${end.router}` : []));
  const source = await openSource(options);
  const before = await readDumps(source, { tables: PREFIX_TABLES });
  const stored = collectStoredPrefixes(before);
  const routePrefixes = selectRelatedPrefixes(stored, query.text, routers.length > 0);
  const domains = { routers, isInterconnection: !query.to?.router };
  const need = widenUntilAnswered({ domains, routePrefixes }, query);
  const deployment = await readDeployment({ ...source, before }, need);
  const ctlTargets = "endpoints" in source ? getCtlTargets(source.endpoints, deployment) : undefined;
  showProgress("Analyzing the deployment");
  return { deployment, ctlTargets, knownPrefixes: stored.destinations };
}

function widenUntilAnswered(need: Need, query: RouteQuery): Need {
  const widen = (deployment: DeploymentState) => {
    const wider = findWiderNeed(deployment, need, query);
    return wider && widenUntilAnswered(wider, query);
  };
  return { ...need, fallsBack: true, widen };
}

function findWiderNeed(
  deployment: DeploymentState,
  { domains, routePrefixes }: Need,
  query: RouteQuery,
): Need | null {
  const { text } = query;
  // All routes count towards a route limit, and an aggregate depends on its contributors.
  if (
    routePrefixes &&
    (needsAllRoutes(deployment) || isWithinConfiguredAggregate(getAllDomainRows(deployment), text))
  )
    return { domains };
  const from = query.from && resolveRouterSelector(deployment, query.from);
  const to = query.to && resolveRouterSelector(deployment, query.to);
  if (routePrefixes && assessesFilter(explainRoute(deployment, { text, from, to }))) return { domains };
  if (domains === null || deployment.dumps.omittedDatapaths?.every((count) => count === 0)) return null;
  if (lacksRouter(deployment, query)) return { ...EVERYTHING, routePrefixes };
  if (!domains.isInterconnection) return null;
  // A router that is not interconnected may have the prefix, or a more specific network for the address.
  const { paths, prefix } = explainRoute(deployment, { text, from, to: null });
  const length = parsePrefix(prefix ?? "")?.length ?? 0;
  const isFound = paths.length > 0 && (prefix === text || length > 0);
  if (!isFound) return { ...EVERYTHING, routePrefixes };
  if (domains.network !== undefined || parseAddress(text) === null) return null;
  return { domains: { ...domains, network: { address: text, minLength: length + 1 } }, routePrefixes };
}

/**
 * Checks whether the router that `from` or `to` names is missing from the rows that were read. If only a zone
 * is named, any router of that zone is sufficient. A zone that was not read is ignored.
 */
function lacksRouter(deployment: DeploymentState, { from, to }: RouteQuery): boolean {
  const { loadedZones } = deployment;
  const isMissing = (end: RouterSelector) => {
    const { zone, router } = resolveRouterSelector(deployment, end);
    const rows = loadedZones.get(zone)?.view.nb.Logical_Router;
    return rows !== undefined && ![...rows].some(({ name }) => name === (router ?? name));
  };
  return [from, to].some((end) => end !== null && isMissing(end));
}
