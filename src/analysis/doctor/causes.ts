/**
 * Combines the findings that have one cause. This is the last step before a report is shown: mutes, selections, fixes
 * and the monitor's shards all work on the single findings.
 */

import type { FaultId } from "#core/model/diagnostics/faults";
import { findFaultRow, isFaultOfKind } from "#core/model/diagnostics/faults";
import { joinKey } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import type { PortOutage } from "#deployment/gateways/port-outages";
import { findPortOutages } from "#deployment/gateways/port-outages";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isUndoFix } from "../fixes/undo.ts";
import { mergeBrokenPaths } from "./assessment/broken-paths.ts";
import { createFixCompleter, mergeLossFixes } from "./assessment/loss-fixes.ts";
import { buildPeerContact } from "./assessment/peer-contact.ts";
import { getAssertionKind } from "./model/check.ts";
import type { DoctorFinding } from "./model/doctor-finding.ts";
import { compareFindings, getCheck, isLossCode } from "./run/run-checks.ts";

const MAX_EXAMPLES = 3;

/** @internal The cause of a finding. */
export interface FindingCause {
  /** Equal for the findings that have the same cause. */
  readonly key: string;
  /** The finding at the start of the chain of causes. It is the finding itself if no other one explains it. */
  readonly root: DoctorFinding;
  /** The failure of a zone or a gateway that `root` is part of. */
  readonly outage: PortOutage | undefined;
}

/**
 * @internal Returns a function that finds the cause of each of `findings`.
 *
 * @param deployment the state with the most routing domains that the caller has
 */
export function createCauseFinder(
  deployment: DeploymentState,
  findings: readonly DoctorFinding[],
): (finding: DoctorFinding) => FindingCause {
  // Several checks can report a fault. A finding that only observes its effects has `causedBy`, and is
  // sorted last, so that the first reporter of a fault is the finding that describes the fault itself.
  const ranked = findings.toSorted(
    (left, right) =>
      Number(left.causedBy !== undefined) - Number(right.causedBy !== undefined) ||
      left.code.localeCompare(right.code),
  );
  const reporters = groupByKeys(ranked, ({ faults = [] }) => faults);
  // A finding about lost paths names no fault if a filter stops the paths, or if they no longer exist. Such a
  // finding is linked to its cause by rows instead: the cause is an error whose first row is among the
  // finding's rows.
  const others = ranked.filter(
    ({ code }) => !isLossCode(code) && getAssertionKind(getCheck(code)) === undefined,
  );
  const errors = groupByKeys(others, ({ severity, rows }) =>
    severity === "error" ? rows.slice(0, 1).map(({ uuid }) => uuid) : [],
  );
  // A warning that degrades a tenant explains the loss too, if it is about the changed row.
  const warnings = groupByKeys(others, ({ subject, degrades, causedBy = [], rows }) =>
    subject === "tenant" && degrades ? [findFaultRow(causedBy[0]) ?? rows[0]?.uuid] : [],
  );
  const listExplanations = ({ code, rows, fix }: DoctorFinding): DoctorFinding[] => {
    if (!isLossCode(code)) return [];
    const own = rows.filter(({ table }, i) => i === 0 || table !== "Logical_Router");
    // Without an undo, the first row may be an unchanged router or port.
    const ofChange = fix.some(isUndoFix) ? (warnings.get(rows[0]?.uuid) ?? []) : [];
    return [...own.flatMap(({ uuid }) => errors.get(uuid) ?? []), ...ofChange];
  };
  const findRoot = (finding: DoctorFinding, visited: readonly DoctorFinding[] = []): DoctorFinding => {
    const next =
      finding.causedBy?.map((id) => reporters.get(id)?.[0]).find((reporter) => reporter !== undefined) ??
      listExplanations(finding)[0];
    return next === undefined || visited.includes(next) ? finding : findRoot(next, [...visited, finding]);
  };
  return (finding) => {
    const root = findRoot(finding);
    const fault: FaultId | undefined = root.causedBy?.[0] ?? root.faults?.[0];
    const zone = deployment.zones.get(root.zone);
    const outage = zone && fault && findPortOutages(deployment, zone).get(fault);
    return { key: outage?.id ?? root.causedBy?.[0] ?? root.id, root, outage };
  };
}

/** Returns one finding for each cause, most severe first. */
export function groupByCause(
  deployment: DeploymentState,
  findings: readonly DoctorFinding[],
): DoctorFinding[] {
  return listCauses(deployment, findings)
    .map(({ cause }) => cause)
    .sort(compareFindings);
}

/** @internal Returns one finding for each cause, with the single findings that report the cause instead of an effect. */
export function listCauses(deployment: DeploymentState, findings: readonly DoctorFinding[]) {
  const findCause = createCauseFinder(deployment, findings);
  const completeFix = createFixCompleter(findings);
  return listGroups(findings, findCause).map((members) => {
    const cause = completeFix(mergeFindings(members, findCause));
    const reporters = members.filter(
      ({ code, faults }) => code === cause.code || faults?.some((id) => cause.faults?.includes(id)),
    );
    return { cause, reporters };
  });
}

/**
 * Returns the selected findings and their effects. The effects are the findings of other checks that
 * `groupByCause` combines with them.
 *
 * The effects in a group are added only if all findings with the code that the group is shown with are
 * selected. An effect that reports a pending change is never added (see `isPendingChange`).
 */
export function selectWithEffects(
  deployment: DeploymentState,
  findings: readonly DoctorFinding[],
  isSelected: (finding: DoctorFinding) => boolean,
): DoctorFinding[] {
  const findCause = createCauseFinder(deployment, findings);
  return listGroups(findings, findCause).flatMap((members) => {
    const { code } = selectHead(members, findCause);
    const isWhole = members.every((member) => member.code !== code || isSelected(member));
    return members.filter((member) => isSelected(member) || (isWhole && !isPendingChange(member)));
  });
}

/**
 * Checks whether a finding reports a change that a component has not applied yet. The ID of such a finding
 * also matches later changes, so a mute of a stopped component must not include it.
 */
function isPendingChange({ causedBy = [] }: DoctorFinding): boolean {
  return causedBy.some((id) => isFaultOfKind(id, "behind"));
}

/** The findings with one cause, most severe first. */
type CauseGroup = readonly [DoctorFinding, ...DoctorFinding[]];

type CauseFinder = ReturnType<typeof createCauseFinder>;

function listGroups(findings: readonly DoctorFinding[], findCause: CauseFinder): CauseGroup[] {
  // Violated assertions are grouped separately from their cause. The operator wrote the assertion, and must
  // see its violation under its own code.
  const groups = groupByKeys(findings.toSorted(compareFindings), (finding) => [
    joinKey(getAssertionKind(getCheck(finding.code)) ?? "", findCause(finding).key),
  ]);
  return [...groups.values()].flatMap(([first, ...others]): CauseGroup[] =>
    first ? [[first, ...others]] : [],
  );
}

/** Selects the finding whose code a group is shown with. */
function selectHead(members: CauseGroup, findCause: CauseFinder): DoctorFinding {
  const { root } = findCause(members[0]);
  return members.includes(root) ? root : members[0];
}

function mergeFindings(members: CauseGroup, findCause: CauseFinder): DoctorFinding {
  const [worst] = members;
  if (members.length === 1) return worst;
  const { root, outage } = findCause(worst);
  const head = selectHead(members, findCause);
  // If one root finding explains the whole group, keep the text of `head`. The text of the outage describes
  // only the effect on the ports.
  const isExplained = members.every((member) => findCause(member).root === root);
  const text = isExplained || head !== root ? head.text : (outage?.text ?? head.text);
  const { degrades: _degrades, paths: _paths, ...identity } = head;
  const degrades = worst.severity === "warning" && members.find((member) => member.degrades)?.degrades;
  // Count the paths that were lost since the baseline only if no other finding has paths. A lost path that is
  // broken is also listed by the finding about its cause, and would count twice.
  const listPaths = (own: readonly DoctorFinding[]) => own.flatMap((member) => member.paths ?? []);
  const paths =
    mergeBrokenPaths(listPaths(members.filter(({ code }) => !isLossCode(code)))) ??
    mergeBrokenPaths(listPaths(members));
  const rows = [head, ...members].flatMap((member) => member.rows);
  // A loss names the change, which no other finding does.
  const losses = members.filter((member) => member !== head && isLossCode(member.code));
  const examples = [...new Set([...losses, ...members])]
    .filter((member) => member.text !== text)
    .slice(0, MAX_EXAMPLES)
    .map((member) => (member.code === head.code ? member.text : `${member.code} ${member.text}`));
  return {
    ...identity,
    severity: worst.severity,
    ...(degrades && { degrades }),
    text,
    fix: mergeLossFixes(head, losses),
    rows: [...new Map(rows.map((row) => [row.uuid, row])).values()],
    ...(paths && { paths }),
    ...(head.contact && {
      contact: buildPeerContact(head.contact.zone, { ...head, text, ...(paths && { paths }) }),
    }),
    occurrences: { count: members.length, examples },
  };
}
