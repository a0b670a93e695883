/**
 * Derives the status of each zone and tenant from the `doctor` findings, so that a deployment never appears
 * healthier than the findings indicate.
 */

import type { FaultId } from "#core/model/diagnostics/faults";
import { isFaultOfKind } from "#core/model/diagnostics/faults";
import { SEQUENCE_NUMBERS_FEATURE } from "#core/model/index";
import { requireArguments } from "#core/util/arguments";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { hasTenants } from "#deployment/domains/tenants";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import { describeUnreachable } from "#deployment/state/database-dump";
import type { DeploymentState } from "#deployment/state/deployment-state";
import {
  DEPLOYMENT,
  getDatabaseLiveness,
  listUnavailableDatabases,
} from "#deployment/state/deployment-state";
import { mergeBrokenPaths } from "../doctor/assessment/broken-paths.ts";
import { createFixCompleter } from "../doctor/assessment/loss-fixes.ts";
import { describeIcOutage } from "../doctor/facts/zones/zone-liveness.ts";
import type { BaselineOptions, DoctorFinding, DoctorReport } from "../doctor/index.ts";
import { DOCTOR_CHECKS, getFindingState } from "../doctor/index.ts";
import { BASELINE_OPTIONS } from "../doctor/run/run-checks.ts";
import { countPaths } from "../paths/paths.ts";
import type { LossCounts, PathCounts } from "../paths/summary.ts";
import { listObservedTunnels } from "../trace/index.ts";
import type { AttributedFinding } from "./attribution.ts";
import { attributeFindings } from "./attribution.ts";
import { noteFailingPaths } from "./failing-paths.ts";
import { assessCauses, findWorst, toUnknownHealth } from "./finding-health.ts";
import type { DeploymentStatus, StatusReport, TenantStatus, ZoneStatus } from "./health.ts";
import { getWorstState, isDoubtful, listUnavailableIc } from "./health.ts";
import { checkSelectedTenants, selectTransitStatuses } from "./selected-findings.ts";
import { listStoppedPaths } from "./stopped-paths.ts";
import { deriveTenantStatuses } from "./tenant-states.ts";
import { deriveZoneStatus, markIfAffected } from "./zone-states.ts";

/**
 * Runs all checks of `ovn-icctl doctor` and summarizes them for each zone, like `ovn-icctl status`. No
 * findings are muted. Ignored zones and unselected tenants are omitted.
 * @example for (const { zone, state } of computeStatus(deployment).zones) console.log(zone, state);
 */
export function computeStatus(deployment: DeploymentState, options: BaselineOptions = {}): StatusReport {
  requireArguments(arguments, { deployment: DEPLOYMENT, options: BASELINE_OPTIONS });
  const report = checkSelectedTenants(deployment, DOCTOR_CHECKS, options);
  return selectShownStatus(deployment, deriveStatus(deployment, report));
}

/**
 * @internal Omits the zones and transit datapaths that the user has not selected, and adds the overall state.
 *
 * @param names the selected zones; by default, all that are not ignored
 */
export function selectShownStatus(
  deployment: DeploymentState,
  status: DeploymentStatus,
  names: readonly string[] = [],
): StatusReport {
  const isShown = (zone: string) =>
    names.length === 0 ? deployment.zones.get(zone)?.kind !== "ignored" : names.includes(zone);
  const shown = {
    ...status,
    zones: status.zones.filter(({ zone }) => isShown(zone)),
    transits: selectTransitStatuses(deployment, status.transits),
    tunnels: listObservedTunnels(deployment)
      .filter(({ ends }) => ends.some(({ zone }) => isShown(zone.name)))
      .map(({ gateways, state, dismissed }) => ({
        gateways,
        state,
        ...(dismissed.length > 0 && { dropsProbes: true as const }),
      })),
    unavailable: status.unavailable.filter(({ zone }) => zone === null || isShown(zone)),
  };
  const state = getWorstState(shown);
  const isAffected = state === "healthy" && shown.zones.some((zone) => zone.isAffected);
  return { state: isAffected ? "affected" : state, ...shown };
}

/**
 * @internal Summarizes a report, which must come from running all checks on `deployment`.
 * @param unscoped the state from which `deployment` was selected, if the caller has it
 */
export function deriveStatus(
  deployment: DeploymentState,
  report: Pick<DoctorReport, "findings" | "skipped" | "paths" | "hasLocalPaths" | "losses" | "assertions">,
  unscoped = deployment,
): DeploymentStatus {
  const { findings, skipped, paths, hasLocalPaths, losses, assertions } = report;
  const { icNb, icSb } = deployment.ic;
  // Complete the fixes before the findings are divided, because a loss and its port can have different owners.
  const faults = findings
    .filter((finding) => getFindingState(finding) !== "healthy")
    .map(createFixCompleter(findings));
  const attributed = attributeFindings(deployment.withOptionalIc(), faults, unscoped.withOptionalIc());
  const breaking = groupByKeys(attributed, ({ finding, isTenantFault }) =>
    isTenantFault ? [] : (finding.paths?.zones ?? []),
  );
  const byZone = groupByKeys(attributed, ({ zone, suspectZones, isTenantFault }) =>
    isTenantFault ? [] : (suspectZones ?? [zone !== null && deployment.zones.has(zone) ? zone : null]),
  );
  const getFindings = (zone: string | null) => (byZone.get(zone) ?? []).map(({ finding }) => finding);
  const unavailable = listUnavailableDatabases(deployment);
  const selection = getTenantSelection(deployment);
  const counts = {
    transitSwitches: [...icNb.Transit_Switch].filter(({ name }) => !selection?.excludesTransit(name)).length,
    transitRouters: [...icNb.Transit_Router].filter(({ name }) => !selection?.excludesTransit(name)).length,
    routes: [...icSb.Route].filter((route) => !selection?.excludesRoute(route)).length,
  };
  const transits = [
    formatCountedNoun(counts.transitSwitches, "transit switch", "transit switches"),
    formatCountedNoun(counts.transitRouters, "transit router"),
    formatCountedNoun(counts.routes, "route"),
  ];
  const icResults = [
    ...assessCauses(deployment, getFindings(null)),
    ...listUnavailableIc({ unavailable }).map((dump) => toUnknownHealth(describeUnreachable(dump))),
  ];
  const icHealth = findWorst(icResults) ?? { state: "healthy", text: transits.join(", ") };
  // If the deployment has several tenants, the skipped checks of one transit switch or router count against
  // that tenant. Otherwise, they count against the zones, as findings do.
  const isTenantGap = skipped.some(({ transit }) => transit !== undefined) && hasTenants(deployment);
  const gaps = groupByKeys(
    [...skipped, ...listUndecidedOutages(unscoped, attributed)],
    ({ transit, tenant }) => {
      if (!isTenantGap || transit === undefined) return [undefined];
      return [tenant ?? transit];
    },
  );
  const zones = [...deployment.zones.values()].map((zone): ZoneStatus => {
    const assess = (own: DoctorFinding[]) =>
      deriveZoneStatus(deployment, zone, own, gaps.get(undefined) ?? []);
    const status = markIfAffected(assess(getFindings(zone.name)), breaking.get(zone.name) ?? []);
    const zoneWide = (byZone.get(zone.name) ?? []).flatMap((own) => (own.isConfined ? [] : own.finding));
    return isDoubtful(status) && !isDoubtful(assess(zoneWide)) ? { ...status, isConfined: true } : status;
  });
  const tenants = deriveTenantStatuses(deployment, attributed, gaps, { zones, ic: icHealth });
  const impact = describeIcOutage(deployment);
  const pathCounts = paths && countLossesAsBroken(deployment, paths, findings, tenants);
  const waitingPaths = countWaitingPaths(findings, pathCounts, losses);
  return {
    zones,
    ic: {
      ...icHealth,
      ...(impact && { impact }),
      ...counts,
      nbIcCfg: deployment.ic.supports(SEQUENCE_NUMBERS_FEATURE)
        ? Number(icNb.IC_NB_Global.first()?.nb_ic_cfg ?? 0)
        : null,
      databases: {
        icNb: getDatabaseLiveness(deployment, "icNb"),
        icSb: getDatabaseLiveness(deployment, "icSb"),
      },
    },
    transits: tenants.filter(({ kind }) => kind !== "router"),
    detachedRouters: tenants.filter(({ kind, cause }) => kind === "router" && cause === "tenant"),
    paths: pathCounts,
    ...(hasLocalPaths && { hasLocalPaths }),
    ...(waitingPaths > 0 && { waitingPaths }),
    ...noteFailingPaths(report),
    ...(losses !== undefined && { losses }),
    ...(assertions && { assertions }),
    unavailable,
  };
}

/** Counts the paths of `listStoppedPaths` as broken. */
function countLossesAsBroken(
  deployment: DeploymentState,
  verdicts: PathCounts,
  findings: readonly DoctorFinding[],
  tenants: readonly TenantStatus[],
): PathCounts {
  const names = new Set(tenants.map(({ name }) => name));
  const counts = { ...verdicts };
  for (const set of listStoppedPaths(findings)) {
    // One finding can include the paths of tenants that are not selected.
    const isInScope = deployment.scope === null || set.transits.some((name) => names.has(name));
    if (!isInScope || getTenantSelection(deployment)?.excludesPaths(set)) continue;
    // The monitor can have newer verdicts than losses.
    const count = Math.min(countPaths(set), set.after ? counts[set.after] : Number.POSITIVE_INFINITY);
    if (set.after) counts[set.after] -= count;
    counts.broken += count;
  }
  return counts;
}

/** Counts the broken paths that only wait for cron. A path that is known to have worked earlier stays broken. */
function countWaitingPaths(
  findings: readonly DoctorFinding[],
  paths: PathCounts | null,
  losses: LossCounts | null | undefined,
): number {
  const waiting = mergeBrokenPaths(findings.flatMap(({ paths }) => (paths?.isWaiting ? paths : [])));
  const lost = (losses?.closed ?? 0) + (losses?.removed ?? 0);
  return Math.min(waiting?.count ?? 0, (paths?.broken ?? 0) - lost);
}

/**
 * Returns a skipped check for each gateway fault that is attributed to a tenant, if only some routing domains
 * were read. The gateway may have failed for the unread tenants too, which would be a fault of the zone.
 */
function listUndecidedOutages(
  { scope }: DeploymentState,
  attributed: readonly AttributedFinding[],
): DoctorReport["skipped"] {
  if (scope === null) return [];
  const reason = "a port has no working gateway, and the ports of the other routing domains were not read";
  const isOfGateway = (id: FaultId) =>
    isFaultOfKind(id, "gateway-not-bound") || isFaultOfKind(id, "gateway-not-interconn");
  return attributed
    .filter(({ isTenantFault, finding }) => isTenantFault && finding.causedBy?.some(isOfGateway))
    .map(({ zone, finding }) => ({ zone, reason, failed: false, checks: [finding.code] }));
}
