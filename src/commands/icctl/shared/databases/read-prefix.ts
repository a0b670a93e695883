import {
  collectStoredPrefixes,
  explainRoute,
  isWithinConfiguredAggregate,
  needsAllRoutes,
  PREFIX_TABLES,
  ROUTE_TABLES,
  selectTablesForNetwork,
} from "#analysis/explain/index";
import { getAllDomainRows } from "#deployment/domains/domain-rows";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { filterDeploymentDumps } from "#deployment/state/deployment-state";
import type { TableSelection } from "#deployment/state/table-selection";
import type { DeploymentOptions } from "./read-deployment.ts";
import { buildDeploymentState, readDatabases, readDeployment, survey } from "./read-deployment.ts";
import { toDomainSelector } from "./scope-options.ts";

export interface PrefixDeploymentState {
  /**
   * The state of all zones. The state includes the routes related to the requested prefix, but may omit other
   * routes.
   */
  readonly deployment: DeploymentState;
  /**
   * The prefixes of all routes, exactly as stored in the databases. Needed when `deployment` contains only some of
   * the routes.
   */
  readonly knownPrefixes?: ReadonlySet<string>;
}

/**
 * Reads the databases, but skips the routes that are unrelated to the given prefix. If a route limit is
 * configured, all routes are read, because they all count towards the limit. All routes are also read if the
 * prefix is within an aggregate, because the aggregate depends on its contributors.
 *
 * @param text a prefix or an IP address
 * @param routers the routers that the query names, as `ZONE/ROUTER`
 * @throws CommandError in the same cases as `readDatabases`
 */
export async function readDeploymentForPrefix(
  text: string,
  options: DeploymentOptions,
  routers: readonly string[],
): Promise<PrefixDeploymentState> {
  if (toDomainSelector(options) !== null) return { deployment: await readDeployment(options, process.env) };
  if ((await survey(options, process.env))?.hasLargeZone) {
    const deployment = await readDeployment(
      { ...options, getExtraDomains: () => ({ routers }) },
      process.env,
    );
    // Otherwise, a router that is not interconnected may have the prefix.
    const { paths, prefix } = explainRoute(deployment, { text, from: null, to: null });
    if (paths.length > 0 && (prefix === text || !prefix?.endsWith("/0"))) return { deployment };
  }
  const isStored = options.from !== undefined;
  const first = await readDatabases(options, process.env, isStored ? undefined : PREFIX_TABLES);
  const stored = collectStoredPrefixes(first);
  // Only the first read runs the liveness analysis.
  const reread = async (tables: TableSelection) => ({
    ...(await readDatabases({ ...options, liveness: "none" }, process.env, tables, first)),
    liveness: first.liveness,
  });
  const read = async (tables: TableSelection) =>
    buildDeploymentState(isStored ? filterDeploymentDumps(first, tables) : await reread(tables));
  const deployment = await read(selectTablesForNetwork(stored, text, routers.length > 0));
  return {
    deployment:
      needsAllRoutes(deployment) || isWithinConfiguredAggregate(getAllDomainRows(deployment), text)
        ? await read(ROUTE_TABLES)
        : deployment,
    knownPrefixes: stored.destinations,
  };
}
