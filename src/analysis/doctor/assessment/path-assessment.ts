/** Combines the findings of the checks with the reachability analysis, which decides whether traffic is lost. */

import { getFaultCode } from "#analysis/faults/catalog";
import type { PathCause, PathGroup, PathSet } from "#analysis/paths/paths";
import { isBroken } from "#analysis/paths/paths";
import { sortPathSets } from "#analysis/paths/summary";
import { createTotalLossTest } from "#analysis/paths/total-loss";
import { analyzeReachability } from "#analysis/reachability/index";
import type { Fault, FaultId } from "#core/model/diagnostics/faults";
import { getFaultId } from "#core/model/diagnostics/faults";
import { groupByKeys } from "#core/util/group-by";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DoctorCheck } from "../model/check.ts";
import type { Detection } from "../model/doctor-finding.ts";
import { toDoctorFinding } from "../model/doctor-finding.ts";
import { toFinding } from "../reporting/report-port-faults.ts";
import { summarizeBrokenPaths } from "./broken-paths.ts";
import { isUnconfirmed } from "./path-confirmation.ts";

interface PathAssessment {
  /** The given detections with their paths, followed by the faults that no check has reported. */
  readonly detections: readonly Detection[];
  readonly groups: readonly PathGroup[];
  readonly pathsByFinding: ReadonlyMap<string, readonly PathSet[]>;
}

/**
 * Assigns each broken path to the finding that reports the fault at which the path stops. If there is none,
 * the path goes to a finding that reports a cause of that fault. If there is none either, the fault becomes a
 * new finding.
 *
 * @param found the findings that the checks have reported. If several report one fault, the first gets the
 * paths.
 */
export function assessPaths(
  deployment: DeploymentState,
  getCheck: (code: string | null) => DoctorCheck,
  found: readonly Detection[],
): PathAssessment {
  const { groups } = analyzeReachability(deployment);
  const reported = groupByKeys(found, ({ faults }) => faults);
  const added = new Map<FaultId, Detection>();
  const detectionById = new Map(found.map((detection) => [detection.finding.id, detection]));
  const findDetection = (fault: Fault & Pick<PathCause, "fix">) => {
    const id = getFaultId(fault);
    const reporters = [id, ...(fault.causedBy ?? [])].flatMap((faultId) => reported.get(faultId) ?? []);
    const known = reporters[0] ?? added.get(id);
    if (known !== undefined) return known;
    const check = getCheck(getFaultCode(fault.cause));
    const ofFault = { ...toFinding(deployment, fault), ...(fault.fix && { fix: [fault.fix] }) };
    const finding = toDoctorFinding(deployment, check, ofFault);
    // Rows with equal columns are one fault.
    const detection = detectionById.get(finding.id) ?? { finding, faults: [id], pending: [] };
    detectionById.set(finding.id, detection);
    added.set(id, detection);
    return detection;
  };
  const stops = sortPathSets(groups.filter(({ verdict }) => isBroken(verdict))).flatMap((group) =>
    group.causes
      .filter(isFault)
      .map((cause) => ({ group, trace: cause.trace, detection: findDetection(cause) })),
  );
  // These findings get no paths, because a blocked path is not an outage.
  for (const cause of groups.flatMap(({ causes }) => causes).filter(isDroppedReply)) findDetection(cause);
  const stopsByDetection = groupByKeys(stops, ({ detection }) => [detection]);
  const isTotalLoss = createTotalLossTest(stops.length === 0 ? [] : groups);
  const pathsByFinding = new Map<string, PathGroup[]>();
  // A finding that causes an error must not be lowered to a note, because `groupByCause` shows it in place of
  // that error.
  const errorCauses = new Set(
    found
      .filter(
        ({ finding }) => finding.severity === "error" && getCheck(finding.code).confirmedBy === undefined,
      )
      .flatMap(({ finding }) => finding.causedBy ?? []),
  );
  const detections = [...detectionById.values()].map((detection) => {
    const own = stopsByDetection.get(detection) ?? [];
    if (own[0] === undefined)
      return !detection.faults.some((id) => errorCauses.has(id)) &&
        isUnconfirmed(deployment, getCheck(detection.finding.code), detection)
        ? { ...detection, isUnconfirmed: true as const }
        : detection;
    const sets = [...new Set(own.map(({ group }) => group))];
    pathsByFinding.set(detection.finding.id, sets);
    const paths = summarizeBrokenPaths(sets, {
      isTotalLoss: sets.some(isTotalLoss),
      trace: own[0].trace ?? [],
    });
    return { ...detection, finding: { ...detection.finding, paths } };
  });
  return { detections, groups, pathsByFinding };
}

function isFault(cause: PathCause): cause is PathCause & Fault {
  return cause.verdict === "broken";
}

function isDroppedReply(cause: PathCause): cause is PathCause & Fault {
  return cause.verdict === "blocked" && cause.cause === "stateless-acl";
}
