import { Command } from "commander";
import type { PathGroup } from "#analysis/paths/paths";
import { isLocalPath, listEndZones } from "#analysis/paths/paths";
import { sortPathSets, summarizeReachability } from "#analysis/paths/summary";
import { summarizeTenantReach } from "#analysis/paths/tenant-reach";
import { deliversAny } from "#analysis/paths/total-loss";
import { analyzeReachability } from "#analysis/reachability/index";
import { listObservedTunnels } from "#analysis/trace/index";
import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { addDeploymentOptions, readSelected } from "#commands/icctl/databases/read-deployment";
import { addScopeOptions } from "#commands/icctl/databases/scope-options";
import { reportUnreadableDatabases } from "#commands/icctl/databases/unreadable-zones";
import { selectPalette } from "#commands/shared/colors";
import { zoneOption } from "#commands/shared/names";
import { EXIT_STATUS, printJson, printVerdict, runSubcommand } from "#commands/shared/output";
import { requireKnownNames } from "#core/util/known-names";
import { findRoutingDomain } from "#deployment/domains/routing-domains";
import type { Tenant } from "#deployment/domains/tenants";
import { findTenant } from "#deployment/domains/tenants";
import { areAllTested } from "#deployment/gateways/tunnel-observations";
import { createNameAnnotator } from "#deployment/names/neutron-names";
import { listSelectedMembers } from "#deployment/scope/select-domains";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isPeer, listPeerZones, listUnavailableDatabases } from "#deployment/state/deployment-state";
import type { ListedPaths, ReachabilityReport } from "./format.ts";
import { formatReachability } from "./format.ts";

interface ReachabilityOptions extends DeploymentOptions {
  readonly zone?: readonly string[];
  readonly includeLocal?: boolean;
  readonly byTenant?: boolean;
  readonly verbose?: boolean;
  readonly json?: boolean;
}

export function reachabilityCommand(): Command {
  const command = new Command("reachability")
    .addOption(zoneOption("Only paths that start or end in these zones"))
    .option("--include-local", "Include the paths between the routers of one zone (default)")
    .option("--no-include-local", "List only the paths between zones")
    .option("--by-tenant", "Print one row for each tenant: whom it reaches, and who reaches it")
    .option("-v, --verbose", "List the reachable paths, and the causes of all others")
    .option("--json", "Print JSON");
  return addDeploymentOptions(addScopeOptions(command)).action((options: ReachabilityOptions) =>
    runSubcommand("reachability", () => runReachability(options)),
  );
}

async function runReachability(options: ReachabilityOptions): Promise<number> {
  const deployment = await readSelected(options);
  if (deployment.isAvailable("icSb")) requireKnownNames("zone", options.zone, deployment.zones.keys());
  const { groups: allGroups, unreadZones } = analyzeReachability(deployment);
  const isSelected = (paths: PathGroup) =>
    (options.zone?.some((zone) => listEndZones(paths).includes(zone)) ?? true) &&
    !getTenantSelection(deployment)?.excludesPaths(paths);
  const includesLocal = options.includeLocal !== false;
  const selected = allGroups.filter(isSelected);
  const groups = includesLocal ? selected : selected.filter((group) => !isLocalPath(group));
  const summary = summarizeReachability({ groups });
  // A zone that is registered but attached to nothing has no paths, so its databases are not needed.
  const unavailable = listUnavailableDatabases(deployment).filter(
    ({ zone }) => zone === null || unreadZones.includes(zone) || !isPeer(deployment.zones.get(zone)),
  );
  const { broken, "partly-broken": partlyBroken, unknown } = summary.counts;
  const isIncomplete = unknown > 0 || unreadZones.length + unavailable.length > 0;
  const verdict = broken + partlyBroken > 0 ? "broken" : isIncomplete ? "unknown" : "healthy";
  const report: ReachabilityReport = {
    verdict,
    ...summary,
    unavailable,
    peers: listPeerZones(deployment),
    localPaths: includesLocal ? "included" : groups.length < selected.length ? "omitted" : "none",
    oneWay: listPaths(groups.filter(({ isOneWay }) => isOneWay)),
    ...(options.byTenant === true && {
      tenants: summarizeTenantReach(deployment, groups, (tenant) => isTenantSelected(deployment, tenant)),
    }),
    ...(options.verbose === true && { working: listPaths(groups.filter(deliversAny)) }),
  };
  const areTunnelsTested = areAllTested(listObservedTunnels(deployment));
  const format = { ...options, annotate: createNameAnnotator(deployment), areTunnelsTested };
  if (options.json === true) printJson("reachability", report);
  else printVerdict(formatReachability(report, format, await selectPalette(process.stdout, process.env)));
  const status = { broken: EXIT_STATUS.findings, unknown: EXIT_STATUS.unknown, healthy: EXIT_STATUS.ok };
  return reportUnreadableDatabases("reachability", deployment.dumps, status[verdict]);
}

/** The paths of a tenant that is not named are incomplete, so it gets no row. */
function isTenantSelected(deployment: DeploymentState, tenant: Tenant): boolean {
  const { scope } = deployment;
  if (scope === null) return true;
  return listSelectedMembers(deployment, scope.selector).some((member) => {
    const own = findTenant(deployment, member);
    return own === null ? findRoutingDomain(deployment, member) === tenant.domain : own === tenant;
  });
}

function listPaths(groups: readonly PathGroup[]): ListedPaths[] {
  return sortPathSets(groups).map(({ verdict, sources, destinations }) => ({
    verdict,
    sources,
    destinations,
  }));
}
