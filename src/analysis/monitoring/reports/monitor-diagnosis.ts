/** Presents the results of a `HealthMonitor` like those of a direct read, without running a check or tracing a path. */

import { noteRemovedPaths } from "#analysis/doctor/assessment/removed-paths";
import { describeIcOutage } from "#analysis/doctor/facts/zones/zone-liveness";
import type { MutedDiagnosis, SkippedChecks } from "#analysis/doctor/index";
import { applyMutes, DOCTOR_CHECKS } from "#analysis/doctor/index";
import { compareFindings } from "#analysis/doctor/run/run-checks";
import { isSkippedForScope, listUnknownLosses } from "#analysis/doctor/run/skipped-checks";
import type { PathGroup } from "#analysis/paths/paths";
import { countByGrade, countByVerdict, noteLocalPaths } from "#analysis/paths/summary";
import { countAssertions } from "#analysis/reachability/index";
import { attributeFindings } from "#analysis/status/attribution";
import {
  isSelectedAssertion,
  omitOtherTenants,
  selectTransitStatuses,
} from "#analysis/status/selected-findings";
import { inheritTunnelResults, listObservedFaults } from "#analysis/trace/index";
import { groupByKeys } from "#core/util/group-by";
import { listRowDomains } from "#deployment/domains/row-domains";
import { selectDomains } from "#deployment/scope/select-domains";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listPeerZones } from "#deployment/state/deployment-state";
import { listPathGroups } from "../shards/health-summary.ts";
import { listSeeds } from "../shards/shard.ts";
import type { MonitorReport } from "./monitor-report.ts";

const CHECK_CODES = DOCTOR_CHECKS.map(({ code }) => code);

const INCOMPLETE_ANALYSIS = {
  zone: null,
  reason: "the analysis is not complete",
  failed: true,
  checks: CHECK_CODES,
};

/**
 * Returns the input of `deriveStatus` for the selected routing domains, by default all. The faults of zones are always
 * included.
 *
 * @throws ProblemError in the same cases as `selectDomains`
 */
export function buildMonitorDiagnosis(
  { deployment: whole, health, mutes, isComplete }: MonitorReport,
  selector: DomainSelector | null = null,
): MutedDiagnosis {
  const deployment = selector === null ? whole : inheritTunnelResults(selectDomains(whole, selector), whole);
  const selected = selector && new Set([...(selector.switches ?? []), ...listSeeds(deployment).switches]);
  const isInScope = (transits: readonly string[]) => !selected || transits.some((name) => selected.has(name));
  const isCounted = (paths: Pick<PathGroup, "sources" | "destinations" | "transits">) =>
    isInScope(paths.transits) && !getTenantSelection(deployment)?.excludesPaths(paths);

  let findings = [...health.findings, ...health.mutedFindings].sort(compareFindings);
  const otherFaults = listObservedFaults(whole).filter(
    (fault) => !listObservedFaults(deployment).includes(fault),
  );
  if (selector !== null)
    findings = attributeFindings(whole.withOptionalIc(), findings)
      .filter(({ finding, isTenantFault, transits, lostPort, detachedRouter }) => {
        if (!isTenantFault || isInScope(transits)) return true;
        // A detached router has no transit switch by which it could be selected.
        const isDetached = transits.length === 0 || lostPort !== undefined || detachedRouter !== undefined;
        return isDetached && finding.rows.some((row) => listRowDomains(deployment, row).length > 0);
      })
      .filter(({ finding }) => !otherFaults.some(({ id }) => finding.faults?.includes(id)))
      .filter(({ zone }) => deployment.zones.get(zone)?.kind !== "ignored")
      .map(({ finding }) => finding);
  const lost = health.lostPaths.filter(isCounted);
  const skipped = [
    ...uniteSkippedChecks(deployment, health.skipped),
    ...(isComplete ? [] : [INCOMPLETE_ANALYSIS]),
    ...listUnknownLosses(deployment, { losses: lost }),
  ];
  const peers = listPeerZones(deployment);
  const groups = listPathGroups(health).filter(isCounted);
  const assertions = selectTransitStatuses(deployment, health.assertions).filter(({ ends }) =>
    isSelectedAssertion(deployment, ends),
  );
  const icImpact = describeIcOutage(deployment);
  const report = {
    // The counts are added afterwards, because `omitOtherTenants` would trace the paths to correct them.
    ...omitOtherTenants(deployment, { findings, checks: CHECK_CODES, peers, skipped, paths: null }),
    paths: groups.length === 0 && (health.hasUncountedPaths || !isComplete) ? null : countByVerdict(groups),
    ...noteLocalPaths(groups),
    ...(icImpact && { icImpact }),
    ...(lost.length > 0 && { losses: countByGrade(lost) }),
    ...noteRemovedPaths(lost),
    ...(assertions.length > 0 && { assertions: countAssertions(assertions) }),
  };
  return { deployment, ...applyMutes(report, mutes, new Date()) };
}

/** Combines the entries of the shards. A check that a shard skips because of its scope has run on the whole deployment. */
function uniteSkippedChecks({ zones }: DeploymentState, skipped: readonly SkippedChecks[]): SkippedChecks[] {
  const groups = groupByKeys(
    skipped.filter((gap) => !isSkippedForScope(gap)),
    ({ zone, transit, tenant, reason }) => [JSON.stringify({ zone, transit, tenant, reason })],
  );
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map((gap) => ({
      ...gap,
      failed: gap.failed && zones.get(gap.zone)?.kind !== "ignored",
      checks: [...new Set(group.flatMap(({ checks }) => checks))].sort(),
    })),
  );
}
