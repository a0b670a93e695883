import { summarizeBrokenPaths } from "#analysis/doctor/assessment/broken-paths";
import type { LossEvidence } from "#analysis/doctor/assessment/loss-fixes";
import { USED_ATTACHMENTS } from "#analysis/doctor/assessment/loss-fixes";
import type { LossCause, PathLoss } from "#analysis/doctor/baseline/comparison";
import { isReportedGrade } from "#analysis/doctor/baseline/comparison";
import { listAttachmentPorts, listPathRouters } from "#analysis/doctor/baseline/path-rows";
import { describeValueChanges } from "#analysis/doctor/baseline/value-changes";
import { getRowKey } from "#analysis/doctor/identity/row-keys";
import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding, ReportedGrade } from "#analysis/fixes/finding";
import { showRowFix, traceFix } from "#analysis/fixes/fixes";
import { undoFix } from "#analysis/fixes/undo";
import { describeCause, describeLoss } from "#analysis/paths/descriptions";
import type { PathGroup, PathSet } from "#analysis/paths/paths";
import { isLocalPath, isTraced, listEndZones, listFaultIds } from "#analysis/paths/paths";
import { mayWork } from "#analysis/paths/total-loss";
import { analyzeReachability } from "#analysis/reachability/index";
import { omitObservedFaults } from "#analysis/trace/index";
import { createCutOffId } from "#core/model/diagnostics/faults";
import type { DecidingRow } from "#core/model/index";
import { groupByKeys, routerRef } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { selectDistinct } from "#core/util/group-by";
import type { Severity } from "#core/util/severity";
import type { DeploymentState } from "#deployment/state/deployment-state";

export const pathLost = defineCheck({
  code: "IC0655",
  name: "path-lost",
  // The baseline shows the intent, so a loss is an error even if a tenant's rule causes it.
  subject: "interconnection",
  severity: "error",
  title: "a path delivers less traffic than in the baseline",
  requires: [],
  reports: "losses",
  inChange: { needsPaths: true },
  find(deployment, _raw, comparison) {
    if (comparison === undefined) return [];
    const { losses } = comparison;
    return reportLosses(deployment, losses, {
      cutOffZones: findCutOffZones(
        deployment,
        losses,
        analyzeReachability(omitObservedFaults(deployment)).groups,
      ),
      since: " since the baseline",
    });
  },
});

/**
 * Finds the zones that have lost a path with the grade `removed` or `closed`, and have no path left that may
 * work. Only the paths between zones count.
 *
 * The result is empty if only some routing domains were read, because the others may still work. It never
 * includes a peer, because the paths between peers are not known.
 */
export function findCutOffZones(
  { scope, loadedZones }: Pick<DeploymentState, "scope" | "loadedZones">,
  losses: readonly Pick<PathLoss, "sources" | "destinations" | "grade">[],
  groups: readonly PathGroup[],
): string[] {
  const stopped = new Set(losses.filter(isStopped).flatMap(listLinkedZones));
  if (scope !== null || stopped.size === 0) return [];
  const open = [
    ...groups.filter(isTraced).filter((group) => group.verdict === "unknown" || mayWork(group)),
    ...losses.filter(({ grade }) => grade === "unknown"),
  ];
  for (const zone of open.flatMap(listLinkedZones)) stopped.delete(zone);
  return [...stopped].filter((zone) => loadedZones.has(zone)).sort();
}

/** Lists the zones that the loss of some paths can cut off. */
export function listLinkedZones(paths: PathSet): string[] {
  return isLocalPath(paths) ? [] : listEndZones(paths);
}

/** Checks whether a loss has one of the grades that call for action. */
export function isStopped({ grade }: { readonly grade?: PathLoss["grade"] | undefined }): boolean {
  return grade === "closed" || grade === "removed";
}

const SEVERITY_BY_GRADE: Readonly<Record<ReportedGrade, Severity>> = {
  closed: "error",
  removed: "warning",
  narrowed: "note",
};

interface ReportOptions {
  /** The result of `findCutOffZones`. A loss in one of these zones is an error. */
  readonly cutOffZones: readonly string[];
  /** See `describeLoss`. */
  readonly since: string;
}

/** One cause of a loss. */
interface LossReason {
  readonly loss: PathLoss;
  readonly grade: ReportedGrade;
  readonly cause: LossCause;
  readonly key: readonly string[];
}

/** Returns one finding for each changed row and grade. */
export function reportLosses(
  deployment: DeploymentState,
  losses: readonly PathLoss[],
  options: ReportOptions,
): Finding[] {
  const newestFirst = losses.toSorted((left, right) => (right.startedAt ?? 0) - (left.startedAt ?? 0));
  const reasons = newestFirst.flatMap((loss): LossReason[] => {
    const { grade } = loss;
    if (!isReportedGrade(grade)) return [];
    return loss.causes
      .filter(({ verdict }) => verdict !== "unknown")
      .map((cause) => ({ loss, grade, cause, key: getFindingKey(deployment, loss, cause) }));
  });
  return [...groupByKeys(reasons, ({ key }) => [JSON.stringify(key)]).values()].flatMap((own) =>
    own[0] ? toFinding(deployment, own[0], own, options) : [],
  );
}

/** Returns the natural key of the changed row, or else of the obstacle. */
function getFindingKey(deployment: DeploymentState, loss: PathLoss, cause: LossCause): string[] {
  const row: DecidingRow | undefined = cause.row;
  const subject =
    cause.changed?.key ??
    (row
      ? getRowKey(deployment, cause.zone, row)
      : [...listEndZones(loss).sort(), ...loss.transits, cause.cause]);
  // The key includes the filter's value and the grade. A mute of this finding then hides neither the paths
  // that another value stops, nor a more severe loss.
  const isSubject = cause.changed === undefined || cause.changed.row?.uuid === row?.uuid;
  const option = isSubject && row?.value ? [`${row.option}=${row.value}`] : [];
  return [...subject, ...option, ...(loss.grade === "closed" ? [] : [loss.grade])];
}

function toFinding(
  deployment: DeploymentState,
  { loss, grade, cause, key }: LossReason,
  all: readonly LossReason[],
  { cutOffZones, since }: ReportOptions,
): Finding & LossEvidence {
  const { changed } = cause;
  const sets = [...new Set(all.map((reason) => reason.loss))];
  // Each set of paths can depend on other values of the row. An earlier loss may have been intended, so only the
  // latest change is shown and undone.
  const latest = all.filter((reason) => reason.loss.startedAt === loss.startedAt);
  const values = describeValueChanges(latest.flatMap((reason) => reason.cause.changed?.values ?? []));
  const undo = latest.flatMap((reason) => reason.cause.changed?.undo ?? []);
  const inspection = changed?.row ? [showRowFix(changed.zone, changed.row)] : [];
  const paths = summarizeBrokenPaths(sets, { isTotalLoss: false, trace: cause.trace ?? [] });
  const zone = changed
    ? changed.zone
    : (cause.zone ?? paths.zones.find((name) => deployment.loadedZones.has(name)) ?? null);
  const isolated = cutOffZones.filter((name) => sets.some((set) => listLinkedZones(set).includes(name)));
  // With two zones, both lose all paths. Only the zone with the changed row is named.
  const cutOff = zone !== null && isolated.includes(zone) ? [zone] : isolated;
  const location = zone === null || zone === (cause.zone ?? zone) ? "" : ` in ${zone}`;
  const reasons = [
    ...(changed ? [changed.text + location + (values && ` (${values})`)] : []),
    ...(changed?.alternatives
      ? [formatCountedNoun(changed.alternatives.length, "other possible cause")]
      : []),
    ...(changed && cause.cause === "no-path" ? [] : [describeCause(cause)]),
  ];
  // A path that has disappeared has no obstacle. Its remaining ports link it to the findings of other checks.
  const ports = cause.cause === "no-path" ? listAttachmentPorts(deployment, loss) : [];
  const rows = [
    ...(changed?.row ? [changed.row] : []),
    ...ports.map(({ row }) => row),
    // The routers attribute the loss to their tenants, even if the changed row no longer exists.
    ...sets.flatMap((set) => listPathRouters(deployment, set)).map(({ router }) => routerRef(router)),
  ];
  const causedBy = [...cutOff.map(createCutOffId), ...listFaultIds(cause)];
  const severity = cutOff.length > 0 ? "error" : SEVERITY_BY_GRADE[grade];
  const outage = cutOff.length > 0 ? `no path of ${cutOff.join(", ")} works; ` : "";
  return {
    zone,
    severity,
    grade,
    ...(severity === "warning" && { degrades: "paths-lost" }),
    text: `${outage}${formatCountedNoun(paths.count, "path")} ${describeLoss(grade, since)}: ${reasons.join("; ")}`,
    rows: selectDistinct(rows, ({ uuid }) => uuid),
    key,
    isShared: true,
    [USED_ATTACHMENTS]: sets.flatMap(({ attachments }) => attachments),
    paths,
    ...(causedBy.length > 0 && { causedBy }),
    ...(changed?.alternatives && { otherCauses: changed.alternatives }),
    fix: [
      ...(cause.trace ? [traceFix(cause.trace)] : []),
      ...(undo.length > 0 ? [undoFix(zone, undo)] : inspection),
    ],
  };
}
