import { requireReviewOfPlaceholders } from "#analysis/fixes/automatic-fixes";
import type { Finding } from "#analysis/fixes/finding";
import { gateFixes } from "#analysis/fixes/fix-gate";
import type { PathGroup, PathSet } from "#analysis/paths/paths";
import type { LossCounts, PathCounts } from "#analysis/paths/summary";
import { countByGrade, countByVerdict, noteLocalPaths } from "#analysis/paths/summary";
import type { AssertionCounts, AssertionResult } from "#analysis/reachability/index";
import {
  analyzeReachability,
  analyzeReachabilityInSteps,
  countAssertions,
  evaluateAssertionsInSteps,
} from "#analysis/reachability/index";
import { IC_DATABASES } from "#core/model/index";
import type { CronJob } from "#core/model/liveness/cron-job";
import { is } from "#core/util/arguments";
import { getOrCreate } from "#core/util/maps";
import { reportProgress } from "#core/util/progress";
import { SEVERITIES } from "#core/util/severity";
import type { Steps } from "#core/util/steps";
import { runSteps } from "#core/util/steps";
import { createNameAnnotator } from "#deployment/names/neutron-names";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import { describeUnreachable } from "#deployment/state/database-dump";
import type { DeploymentState, LoadedZone, ZoneState } from "#deployment/state/deployment-state";
import {
  DEPLOYMENT_STATE,
  isLoaded,
  listPeerZones,
  withMemoizationInSteps,
} from "#deployment/state/deployment-state";
import { omitIgnoredOptions } from "#deployment/state/ignored-options";
import { referToLostSite } from "../assessment/lost-site.ts";
import { assessPaths } from "../assessment/path-assessment.ts";
import { referToPeer } from "../assessment/peer-contact.ts";
import { noteRemovedPaths } from "../assessment/removed-paths.ts";
import { assessFinding, findAwaitedCronJob } from "../assessment/severity.ts";
import type { BaselineComparison } from "../baseline/comparison.ts";
import { compareWithBaseline } from "../baseline/comparison.ts";
import * as registry from "../checks/registry.ts";
import type { ZoneDryRun } from "../dry-run/zone-dry-run.ts";
import { ZoneDryRuns } from "../dry-run/zone-dry-run.ts";
import { describeIcOutage, isReadFromFiles } from "../facts/zones/zone-liveness.ts";
import { listDuplicateNamePairs } from "../facts/zones/zone-names.ts";
import type { CheckCode, DoctorCheck } from "../model/check.ts";
import { isDeploymentCheck } from "../model/check.ts";
import type { Detection, DoctorFinding } from "../model/doctor-finding.ts";
import { annotateFinding, toDoctorFinding } from "../model/doctor-finding.ts";
import type { OverdueChanges } from "../reporting/pending-changes.ts";
import { canMakeProgress, putOverdueFirst } from "../reporting/pending-changes.ts";
import { completeExplainFix } from "./explain-fix.ts";
import { findInconsistentZones, omitInconsistentZones } from "./inconsistent-zones.ts";
import { inferIcDatabases } from "./inferred-ic.ts";
import type { SkippedChecks } from "./skipped-checks.ts";
import {
  createSkipRecorder,
  DUPLICATE_NAME_REASON,
  describeNotLoaded,
  findUnreachableIcDatabase,
  listUncomparedZones,
  listUnknownAssertions,
  listUnknownDomains,
  listUnknownLosses,
  listUnreadDatabases,
} from "./skipped-checks.ts";
import { selectSupportedFixes } from "./supported-fixes.ts";

/** All checks, sorted by code. */
export const DOCTOR_CHECKS: readonly DoctorCheck[] = Object.values(registry).sort((left, right) =>
  left.code < right.code ? -1 : 1,
);

/** The findings of the checks, and the checks that ran or were skipped. */
export interface DoctorReport {
  /** Deduplicated findings, most severe first. */
  readonly findings: readonly DoctorFinding[];
  readonly checks: readonly CheckCode[];
  readonly skipped: readonly SkippedChecks[];
  /** The zones that are not configured. Only their rows in IC-SB were checked. */
  readonly peers: readonly string[];
  /** The effect on traffic, as a sentence. Set if an IC database is unreachable or not working. */
  readonly icImpact?: string;
  /**
   * The number of paths with each verdict. Null if the check `broken-path` did not run, or if it found no path and an
   * attached zone was not read.
   */
  readonly paths: PathCounts | null;
  /** Set if `paths` includes a path between two routers of one zone. */
  readonly hasLocalPaths?: true;
  /** The paths that deliver less than in the baseline. Absent without a baseline; null if no path could be evaluated. */
  readonly losses?: LossCounts | null;
  /** Absent if there are no assertions, or if the paths were not evaluated. */
  readonly assertions?: AssertionCounts | undefined;
}

/**
 * Reports the findings of `checks`. The other checks run too, so that the selection changes neither the severity nor
 * the paths of a finding. If the data for a check is unavailable, the check is reported as skipped.
 */
export function runChecks(
  deployment: DeploymentState,
  checks: readonly DoctorCheck[],
  options: InspectOptions = {},
): DoctorReport {
  return inspectDeployment(deployment, checks, options).report;
}

/** A report, and the pending changes that cause some of its findings. */
interface Inspection {
  readonly report: DoctorReport;
  /** The keys of the changes, by finding ID. Changes that wait for a failed component are omitted. */
  readonly pending: ReadonlyMap<string, readonly string[]>;
  /** The cron jobs whose next run clears a finding, by finding ID. */
  readonly scheduled: ReadonlyMap<string, CronJob>;
  /** Whether the check `broken-path` ran. */
  readonly reportsPaths: boolean;
  /** The verdicts of all paths. */
  readonly groups: readonly PathGroup[];
  /** The paths that each finding breaks, by finding ID. */
  readonly pathsByFinding: ReadonlyMap<string, readonly PathSet[]>;
  readonly assertions: readonly AssertionResult[];
}

/** The options of `diagnoseDeployment` and `computeStatus`. */
export interface BaselineOptions {
  /**
   * An earlier state of the same deployment, with the same routing domains. A path that delivers less now is
   * reported according to its `LossGrade`. By default, only the current state is evaluated.
   */
  readonly baseline?: DeploymentState | undefined;
}

export const BASELINE_OPTIONS = is.object<BaselineOptions>({ baseline: DEPLOYMENT_STATE });

export interface InspectOptions extends BaselineOptions {
  readonly verbose?: boolean;
  /** Runs only the given checks, and assigns no paths to their findings. */
  readonly withoutPaths?: boolean;
  readonly overdue?: OverdueChanges;
  /** The dry runs that the caller has already made on this state. */
  readonly dryRuns?: ZoneDryRuns | undefined;
}

/** Like `runChecks`, but also returns the pending changes. */
export function inspectDeployment(...args: Parameters<typeof inspectInSteps>): Inspection {
  return runSteps(inspectInSteps(...args));
}

/** Like `inspectDeployment`. It yields between the checks, the zones, the paths and the assertions. */
export function* inspectInSteps(
  state: DeploymentState,
  checks: readonly DoctorCheck[],
  { verbose, withoutPaths, baseline, overdue, dryRuns = new ZoneDryRuns() }: InspectOptions,
): Steps<Inspection> {
  const rawDeployment = state.withOptionalIc();
  const inconsistent = findInconsistentZones(rawDeployment);
  const deployment = omitIgnoredOptions(omitInconsistentZones(rawDeployment, inconsistent));
  const found = new Map<string, Detection>();
  const collect = (check: DoctorCheck, findings: Iterable<Finding>, canClear = false) => {
    for (const reported of findings) {
      const finding = toDoctorFinding(rawDeployment, check, reported);
      if (deployment.zones.get(finding.zone)?.kind === "ignored" && check !== registry.zoneNotRegistered)
        continue;
      if (reported.verboseOnly === true && !verbose) continue;
      const pending = canClear ? (reported.pending ?? [finding.id]) : [];
      const { example, family, faults = [] } = reported;
      const known = found.get(finding.id) ?? { finding, pending, faults: [], example, family };
      found.set(finding.id, {
        ...known,
        faults: [...new Set([...known.faults, ...faults])],
        family: known.family === family ? family : undefined,
      });
    }
  };
  const selected = new Set(checks.map(({ code }) => code));
  const { skip, skipForScope, listSkipped } = createSkipRecorder(selected);
  const planned = new Map<ZoneState, ZoneDryRun>();
  const getZonePlan = (zone: LoadedZone) =>
    getOrCreate(planned, zone, () => putOverdueFirst(zone.name, dryRuns.get(zone), overdue));
  // Skip zones that have the same name. Otherwise, each zone's checks would report the other zone's rows as
  // stale.
  const shared = new Set(
    [...listDuplicateNamePairs(deployment)].flatMap((pair) => pair.map(({ name }) => name)),
  );
  const peers = listPeerZones(deployment);
  function* runCheck(check: DoctorCheck, comparison: BaselineComparison | undefined): Steps<void> {
    reportProgress();
    const { requires = IC_DATABASES } = check;
    const away = requires === "inferred-ic" ? undefined : findUnreachableIcDatabase(deployment, requires);
    const input = requires === "inferred-ic" ? inferIcDatabases(deployment) : deployment;
    if (away !== undefined) skip(check, null, describeUnreachable(away), true);
    else if (check.needsAllDomains === true && deployment.scope !== null) skipForScope(check);
    else if (isDeploymentCheck(check)) {
      const reason = check.skipReason?.(deployment) ?? null;
      if (reason === null) collect(check, check.find(input, rawDeployment, comparison));
      else skip(check, null, reason, false);
    } else
      for (const zone of input.zones.values()) {
        yield;
        const inconsistency = inconsistent.get(zone.name);
        if (inconsistency !== undefined) skip(check, zone.name, inconsistency, true);
        else if (shared.has(zone.name)) skip(check, zone.name, DUPLICATE_NAME_REASON, true);
        else if (isLoaded(zone)) {
          const reason = check.skipReasonIn?.(zone) ?? null;
          if (reason !== null) skip(check, zone.name, reason, false);
          else
            collect(
              check,
              check.findIn(zone, getZonePlan(zone), input, check),
              canMakeProgress(deployment, zone, check.awaits),
            );
        } else {
          if (!peers.includes(zone.name)) skip(check, zone.name, ...describeNotLoaded(zone));
          collect(check, check.findInUnread?.(zone, deployment) ?? []);
        }
      }
    yield;
  }
  function* inspect(): Steps<Inspection> {
    // A check that needs the paths would otherwise trace all of them in one step.
    if (!withoutPaths) yield* analyzeReachabilityInSteps(deployment);
    const comparison =
      !withoutPaths && baseline
        ? yield* compareWithBaseline(omitIgnoredOptions(baseline.withOptionalIc()), deployment)
        : undefined;
    for (const check of withoutPaths ? checks : DOCTOR_CHECKS) yield* runCheck(check, comparison);
    const sorted = [...found.values()].sort((left, right) => compareFindings(left.finding, right.finding));
    const { detections, groups, pathsByFinding } = withoutPaths
      ? { detections: sorted, groups: [], pathsByFinding: new Map() }
      : assessPaths(deployment, getCheck, sorted);
    yield;
    const reportsPaths = !withoutPaths && selected.has(registry.brokenPath.code);
    const hasAllZones = () => deployment.hasIc && analyzeReachability(deployment).unreadZones.length === 0;
    const canCount = reportsPaths && (groups.length > 0 || hasAllZones());
    const assertions = withoutPaths ? [] : yield* evaluateAssertionsInSteps(deployment);
    const icImpact = describeIcOutage(deployment);
    const skipped = listSkipped();
    const annotate = createNameAnnotator(deployment);
    const report = {
      findings: detections
        .filter(({ finding }) => selected.has(finding.code))
        .map((detection) => completeFinding(deployment, detection, overdue))
        .map((finding) => referToLostSite(deployment, getCheck(finding.code), finding))
        .map((finding) => annotateFinding(referToPeer(finding, peers), annotate))
        .sort(compareFindings),
      checks: [...selected],
      peers,
      ...(icImpact && { icImpact }),
      skipped: [
        ...skipped,
        ...(withoutPaths || skipped.some(({ failed }) => failed)
          ? []
          : listUnreadDatabases(rawDeployment, [...selected])),
        ...(reportsPaths ? listUnknownDomains(deployment, groups) : []),
        ...listUnknownAssertions(deployment, assertions, selected),
        ...(comparison && selected.has(registry.pathLost.code)
          ? [...listUncomparedZones(deployment, comparison), ...listUnknownLosses(deployment, comparison)]
          : []),
      ],
      paths: canCount ? countByVerdict(groups) : null,
      ...(canCount && noteLocalPaths(groups)),
      ...(baseline && { losses: comparison ? countSelectedLosses(deployment, comparison) : null }),
      ...noteRemovedPaths(comparison?.losses ?? []),
      ...(assertions.length > 0 && { assertions: countAssertions(assertions) }),
    };
    const waiting = detections.filter((detection) => detection.pending.length > 0);
    const scheduled = new Map<string, CronJob>();
    for (const detection of waiting) {
      const job = findAwaitedCronJob(deployment, getCheck(detection.finding.code), detection);
      if (job !== undefined) scheduled.set(detection.finding.id, job);
    }
    const pending = new Map(waiting.map((detection) => [detection.finding.id, detection.pending]));
    return { report, pending, scheduled, reportsPaths, groups, pathsByFinding, assertions };
  }
  return yield* withMemoizationInSteps(deployment, inspect());
}

function completeFinding(
  deployment: DeploymentState,
  detection: Detection,
  overdue: OverdueChanges | undefined,
): DoctorFinding {
  const { finding, pending, faults } = detection;
  const check = getCheck(finding.code);
  const job = findAwaitedCronJob(deployment, check, detection);
  const isExpired = overdue !== undefined && pending.some((key) => overdue.keys.has(key));
  const isOverdue = job === undefined ? isExpired : job.state === "overdue";
  const delay = isExpired ? ` (unchanged after ${Number((overdue.timeout / 1000).toFixed(1))} s)` : "";
  const cronDelay = isOverdue ? "; the sync from cron is overdue" : "; waiting for the next sync from cron";
  const assessed = {
    ...assessFinding(deployment, check, detection, isOverdue),
    ...(faults.length > 0 && { faults }),
    text:
      finding.text + (job === undefined ? delay : cronDelay) + describeLimitsOfFiles(deployment, detection),
    fix: selectSupportedFixes(deployment, finding.fix).map(requireReviewOfPlaceholders),
  };
  const fix = gateFixes(deployment, assessed).map((command) =>
    completeExplainFix(deployment, detection, command),
  );
  return { ...assessed, fix };
}

/** Returns the clauses that qualify a change that has not propagated, if the state comes from database files. */
function describeLimitsOfFiles(deployment: DeploymentState, { finding, pending }: Detection): string {
  if (!isReadFromFiles(deployment.zones.get(finding.zone))) return "";
  const timing = "; the files may have been copied at different times";
  if (!deployment.isAvailable("icSb") && getCheck(finding.code).awaits === "controller")
    return `${timing}, and only IC-SB shows which zone is out of date`;
  return pending.length > 0 ? timing : "";
}

const CHECK_BY_CODE = new Map<string | null, DoctorCheck>(DOCTOR_CHECKS.map((check) => [check.code, check]));

/** Returns the check that has a code, or else `broken-path`. */
export function getCheck(code: string | null): DoctorCheck {
  return CHECK_BY_CODE.get(code) ?? registry.brokenPath;
}

/** Checks whether a code belongs to the check that reports lost paths. */
export function isLossCode(code: string): boolean {
  return getCheck(code).reports === "losses";
}

function countSelectedLosses(
  deployment: DeploymentState,
  { baseline, losses }: BaselineComparison,
): LossCounts {
  const isOfOtherTenant = (paths: PathSet) =>
    [baseline, deployment].every((state) => getTenantSelection(state)?.excludesPaths(paths));
  return countByGrade(losses.filter((loss) => !isOfOtherTenant(loss)));
}

/** Orders findings by severity. Within one severity, a cause comes before its effects. */
export function compareFindings(left: DoctorFinding, right: DoctorFinding): number {
  const bySeverity = SEVERITIES.indexOf(right.severity) - SEVERITIES.indexOf(left.severity);
  if (bySeverity !== 0) return bySeverity;
  const first = getSortPosition(left.code);
  const second = getSortPosition(right.code);
  if (first.at !== second.at) return first.at < second.at ? -1 : 1;
  if (first.steps !== second.steps) return second.steps - first.steps;
  const getSortKey = ({ code, zone, text }: DoctorFinding) => `${code} ${zone ?? ""} ${text}`;
  return getSortKey(left) < getSortKey(right) ? -1 : 1;
}

function getSortPosition(code: CheckCode, steps = 0): { readonly at: CheckCode; readonly steps: number } {
  const effect = getCheck(code).leadsTo;
  return effect === undefined ? { at: code, steps } : getSortPosition(effect, steps + 1);
}
