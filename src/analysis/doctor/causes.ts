/**
 * Combines the findings that have one cause. This is the last step before a report is shown: mutes, selections, fixes
 * and the monitor's shards all work on the single findings.
 */

import type { FaultId } from "#core/model/diagnostics/faults";
import { isFaultOfKind } from "#core/model/diagnostics/faults";
import { joinKey } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import type { PortOutage } from "#deployment/gateways/port-outages";
import { findPortOutages } from "#deployment/gateways/port-outages";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { mergeBrokenPaths } from "./framework/broken-paths.ts";
import { buildPeerContact } from "./framework/peer-contact.ts";
import type { DoctorProblem } from "./framework/problem.ts";
import { compareProblems, getCheck } from "./run-checks.ts";

const MAX_EXAMPLES = 3;

/** @internal The cause of a finding. */
export interface ProblemCause {
  /** Equal for the findings that have the same cause. */
  readonly key: string;
  /** The finding at the start of the chain of causes. It is the finding itself if no other one explains it. */
  readonly root: DoctorProblem;
  /** The failure of a zone or a gateway that `root` is part of. */
  readonly outage: PortOutage | undefined;
}

/**
 * @internal Returns a function that finds the cause of each of `problems`.
 *
 * @param deployment the state with the most routing domains that the caller has
 */
export function createCauseFinder(
  deployment: DeploymentState,
  problems: readonly DoctorProblem[],
): (problem: DoctorProblem) => ProblemCause {
  // Several checks can report a fault. A finding that only observes its effects has `causedBy`, and is
  // sorted last, so that the first reporter of a fault is the finding that describes the fault itself.
  const ranked = problems.toSorted(
    (left, right) =>
      Number(left.causedBy !== undefined) - Number(right.causedBy !== undefined) || left.code.localeCompare(right.code),
  );
  const reporters = groupByKeys(ranked, ({ faults = [] }) => faults);
  // A loss names no fault if a filter causes it, or if its path no longer exists. Its cause is then an error
  // whose first row is among the rows of the loss.
  const errors = groupByKeys(ranked, ({ code, severity, rows }) =>
    severity === "error" && !getCheck(code).reportsLosses && getCheck(code).assertionKind === undefined
      ? rows.slice(0, 1).map(({ uuid }) => uuid)
      : [],
  );
  const listErrorsOfRows = ({ code, rows }: DoctorProblem): DoctorProblem[] => {
    if (!getCheck(code).reportsLosses) return [];
    return rows
      .filter(({ table }, i) => i === 0 || table !== "Logical_Router")
      .flatMap(({ uuid }) => errors.get(uuid) ?? []);
  };
  const findRoot = (problem: DoctorProblem, visited: readonly DoctorProblem[] = []): DoctorProblem => {
    const next =
      problem.causedBy?.map((id) => reporters.get(id)?.[0]).find((reporter) => reporter !== undefined) ??
      listErrorsOfRows(problem)[0];
    return next === undefined || visited.includes(next) ? problem : findRoot(next, [...visited, problem]);
  };
  return (problem) => {
    const root = findRoot(problem);
    const fault: FaultId | undefined = root.causedBy?.[0] ?? root.faults?.[0];
    const zone = deployment.zones.get(root.zone);
    const outage = zone && fault && findPortOutages(deployment, zone).get(fault);
    return { key: outage?.id ?? root.causedBy?.[0] ?? root.id, root, outage };
  };
}

/** Returns one finding for each cause, most severe first. */
export function groupByCause(
  deployment: DeploymentState,
  problems: readonly DoctorProblem[],
): DoctorProblem[] {
  const findCause = createCauseFinder(deployment, problems);
  return listGroups(problems, findCause)
    .map((members) => mergeProblems(members, findCause))
    .sort(compareProblems);
}

/**
 * Returns the selected findings, and the findings of other checks that `groupByCause` shows as part of them. The latter
 * are omitted if only a part of the combined finding is selected, or if they are pending changes.
 */
export function selectWithEffects(
  deployment: DeploymentState,
  problems: readonly DoctorProblem[],
  isSelected: (problem: DoctorProblem) => boolean,
): DoctorProblem[] {
  const findCause = createCauseFinder(deployment, problems);
  return listGroups(problems, findCause).flatMap((members) => {
    const { code } = selectHead(members, findCause);
    const isWhole = members.every((member) => member.code !== code || isSelected(member));
    return members.filter((member) => isSelected(member) || (isWhole && !isPendingChange(member)));
  });
}

/**
 * Checks whether a finding reports a change that a component has not applied yet. The ID of such a finding
 * also matches later changes, so a mute of a stopped component must not include it.
 */
function isPendingChange({ causedBy = [] }: DoctorProblem): boolean {
  return causedBy.some((id) => isFaultOfKind(id, "behind"));
}

/** The findings with one cause, most severe first. */
type CauseGroup = readonly [DoctorProblem, ...DoctorProblem[]];

type CauseFinder = ReturnType<typeof createCauseFinder>;

function listGroups(problems: readonly DoctorProblem[], findCause: CauseFinder): CauseGroup[] {
  // A violated assertion is a statement of the operator, so it does not disappear behind the code of its cause.
  const groups = groupByKeys(problems.toSorted(compareProblems), (problem) => [
    joinKey(getCheck(problem.code).assertionKind ?? "", findCause(problem).key),
  ]);
  return [...groups.values()].flatMap(([first, ...others]): CauseGroup[] =>
    first ? [[first, ...others]] : [],
  );
}

/** Selects the finding whose code a group is shown with. */
function selectHead(members: CauseGroup, findCause: CauseFinder): DoctorProblem {
  const { root } = findCause(members[0]);
  return members.includes(root) ? root : members[0];
}

function mergeProblems(members: CauseGroup, findCause: CauseFinder): DoctorProblem {
  const [worst] = members;
  if (members.length === 1) return worst;
  const { root, outage } = findCause(worst);
  const head = selectHead(members, findCause);
  // A finding that explains all others describes the cause better than its effect on the ports does.
  const isExplained = members.every((member) => findCause(member).root === root);
  const text = isExplained || head !== root ? head.text : (outage?.text ?? head.text);
  const { degrades: _degrades, paths: _paths, ...identity } = head;
  const degrades = worst.severity === "warning" && members.find((member) => member.degrades)?.degrades;
  // A lost path that is broken is also among the paths of its cause.
  const listPaths = (own: readonly DoctorProblem[]) => own.flatMap((member) => member.paths ?? []);
  const paths =
    mergeBrokenPaths(listPaths(members.filter(({ code }) => !getCheck(code).reportsLosses))) ??
    mergeBrokenPaths(listPaths(members));
  const rows = [head, ...members].flatMap((member) => member.rows);
  const examples = members
    .filter((member) => member.text !== text)
    .slice(0, MAX_EXAMPLES)
    .map((member) => (member.code === head.code ? member.text : `${member.code} ${member.text}`));
  return {
    ...identity,
    severity: worst.severity,
    ...(degrades && { degrades }),
    text,
    rows: [...new Map(rows.map((row) => [row.uuid, row])).values()],
    ...(paths && { paths }),
    ...(head.contact && {
      contact: buildPeerContact(head.contact.zone, { ...head, text, ...(paths && { paths }) }),
    }),
    occurrences: { count: members.length, examples },
  };
}
