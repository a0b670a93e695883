/** Judges a change by the difference between the diagnoses of the states before and after it. */

import { listNbWrites, setsOption } from "#analysis/fixes/nb-writes";
import type { ChangeVerdict, SimulatedChange } from "#analysis/fixes/simulated-change";
import type { FaultId } from "#core/model/diagnostics/faults";
import { joinKey, memoizeByIdentity } from "#core/model/index";
import { yieldToIo } from "#core/util/event-loop";
import { groupByKeys } from "#core/util/group-by";
import type { Hint, Problem } from "#core/util/problem";
import { SEVERITIES } from "#core/util/severity";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { describePathCount } from "../paths/descriptions.ts";
import { listFaultIds } from "../paths/paths.ts";
import { createTotalLossTest } from "../paths/total-loss.ts";
import type { NewlyBrokenPaths, PathPrediction } from "../reachability/index.ts";
import { analyzeReachability } from "../reachability/index.ts";
import { groupByCause, listCauses } from "./causes.ts";
import type { ZoneDryRuns } from "./dry-run/zone-dry-run.ts";
import type { DoctorCheck } from "./model/check.ts";
import { getAssertionKind } from "./model/check.ts";
import type { DoctorFinding } from "./model/doctor-finding.ts";
import { toDoctorFinding } from "./model/doctor-finding.ts";
import type { Refusal } from "./refusals.ts";
import { getFindingSubjects } from "./refusals.ts";
import { DOCTOR_CHECKS, getCheck, runChecks } from "./run/run-checks.ts";

/** A simulated change, with the inputs that only the comparison needs. */
export interface ChangeToDiagnose extends SimulatedChange {
  /** The state with which the paths of `after` were compared. */
  readonly before: DeploymentState;
  /** The other states whose findings are not new. */
  readonly earlier: readonly DeploymentState[];
  /** null if the paths were not evaluated. */
  readonly paths: PathPrediction | null;
  /** The zones that the change only reconnects. Most checks could not see their findings before. */
  readonly recovering: readonly string[];
  /** Whether the change drains or undrains a gateway. */
  readonly isGatewayDrain?: boolean;
}

interface ChangeDiagnosis {
  /** The reasons to refuse the change, one for each cause. */
  readonly errors: readonly Refusal[];
  readonly warnings: readonly Problem[];
  /** The checks that report a new error after the change, whether or not it refuses the change. */
  readonly errorCodes: readonly string[];
  /** The faults that `errors` report. */
  readonly refusedFaults: ReadonlySet<FaultId>;
  /** Returns the findings of all states. The states must not have changed. */
  readonly listKnown: () => readonly DoctorFinding[];
}

function isSimulated({ group, inChange }: DoctorCheck): boolean {
  return group !== "servers" && inChange?.validation !== "skip";
}

const ROW_CHECKS = DOCTOR_CHECKS.filter(
  (check) => isSimulated(check) && check.severity !== "note" && !check.inChange?.needsPaths,
);

/** Returns the findings that the rows of a state show without an evaluation of its paths. */
export function checkRows(deployment: DeploymentState, dryRuns?: ZoneDryRuns): readonly DoctorFinding[] {
  return runChecks(deployment, ROW_CHECKS, { dryRuns, withoutPaths: true }).findings;
}

/**
 * Checks whether a finding is only a note unless a path confirms it (see `CheckMetadata.confirmedBy`). If a
 * change adds such a path, the finding becomes more severe, but does not count as new.
 */
function needsConfirmation({ code }: DoctorFinding): boolean {
  return getCheck(code).confirmedBy !== undefined;
}

/** Returns the findings whose identity is not known, or is known only with a lower severity. */
export function subtractFindings(
  findings: readonly DoctorFinding[],
  known: readonly DoctorFinding[],
  identify = ({ id }: DoctorFinding) => id,
): DoctorFinding[] {
  const byIdentity = groupByKeys(known, (finding) => [identify(finding)]);
  const getRank = ({ severity }: DoctorFinding) => SEVERITIES.indexOf(severity);
  return findings.filter(
    (finding) =>
      !byIdentity
        .get(identify(finding))
        ?.some((earlier) => needsConfirmation(earlier) || getRank(earlier) >= getRank(finding)),
  );
}

/** Checks whether a configured zone has another name in the second state. */
export function isZoneRenamed(before: DeploymentState, after: DeploymentState): boolean {
  return [...after.loadedZones.keys()].some(
    (name) => before.getConfigIndex(name) !== after.getConfigIndex(name),
  );
}

/** Runs the checks of `doctor` before and after a change. Yields to the event loop between the states. */
export async function diagnoseChange(change: ChangeToDiagnose): Promise<ChangeDiagnosis> {
  const { before, after, paths } = change;
  const diagnose = (state: DeploymentState) => {
    const { findings } = runChecks(state, DOCTOR_CHECKS, { withoutPaths: paths === null });
    return findings.filter(
      (finding) => finding.severity !== "note" || needsConfirmation(finding) || isAddressConflict(finding),
    );
  };
  const diagnoseEarlier = memoizeByIdentity((state: DeploymentState) =>
    state === before ? diagnose(state) : checkRows(state),
  );
  await yieldToIo();
  const findings = diagnose(after);
  const earlier = [before, ...change.earlier];
  let known: DoctorFinding[] = [];
  // The earlier states only show which of the findings are new.
  for (const state of findings.length === 0 ? [] : earlier) {
    await yieldToIo();
    known = [...known, ...diagnoseEarlier(state)];
  }
  await yieldToIo();
  // An identity includes the name of its zone.
  const added = new Set(
    subtractFindings(findings, known, isZoneRenamed(before, after) ? identifyByRows : undefined),
  );
  const compared = compareStates(change, findings);
  const judge = createJudge(change, findings, added);
  const byVerdict = groupByKeys(findings, (finding) => [
    compared.confirmed.has(finding) ? "refuse" : judge(finding),
  ]);
  const describe = (verdict: ChangeVerdict, severity: DoctorFinding["severity"]) => [
    ...groupByCause(after, byVerdict.get(verdict) ?? []).map((finding) => ({
      ...finding,
      text: describeWithPaths(finding),
      hints: [...(compared.hints.get(finding.id) ?? finding.hints ?? []), ...listRepairHints(finding)],
    })),
    ...compared.others.filter((finding) => finding.severity === severity),
  ];
  // An invalid value is usually the cause of the other errors.
  const refused = describe("refuse", "error").sort(
    (left, right) => Number(isInvalidInput(right)) - Number(isInvalidInput(left)),
  );
  // One refusal can combine the assertions of several manifests, under the identity of the first one.
  const combined = new Map(
    listCauses(after, byVerdict.get("refuse") ?? []).map(({ cause, reporters }) => [cause.id, reporters]),
  );
  const failures = [...added].filter(
    (finding) => finding.severity === "error" && judge(finding) !== "ignore",
  );
  return {
    errorCodes: [...new Set(failures.map(({ code }) => code))],
    errors: refused.map((finding) => ({
      ...toChangeProblem(finding),
      waiver: finding.id,
      subjects: getFindingSubjects(after, combined.get(finding.id) ?? [finding]),
    })),
    refusedFaults: new Set(byVerdict.get("refuse")?.flatMap(({ faults = [] }) => faults)),
    warnings: describe("warn", "warning").map(toChangeProblem),
    listKnown: () => [...earlier.flatMap(diagnoseEarlier), ...findings],
  };
}

function identifyByRows({ code, rows }: DoctorFinding): string {
  return [code, ...rows.map(({ uuid }) => uuid).sort()].join();
}

/**
 * Runs `inChange.find` of each check. If the same check reports the rows of an error in `findings`, those
 * findings are returned in `confirmed`. The results that they do not fully cover are returned in `others`.
 */
function compareStates(change: SimulatedChange, findings: readonly DoctorFinding[]) {
  const byRow = groupByKeys(findings, ({ code, rows }) => rows.map(({ uuid }) => joinKey(code, uuid)));
  const confirmed = new Set<DoctorFinding>();
  const hints = new Map<string, readonly Hint[] | undefined>();
  const others = new Map<string, DoctorFinding>();
  for (const check of DOCTOR_CHECKS)
    for (const reported of check.inChange?.find?.(change) ?? []) {
      const rows = reported.severity === "error" ? reported.rows : [];
      const reporters = rows.map(({ uuid }) => byRow.get(joinKey(check.code, uuid)) ?? []);
      for (const finding of reporters.flat()) {
        confirmed.add(finding);
        hints.set(finding.id, reported.hints);
      }
      if (reporters.length > 0 && reporters.every((own) => own.length > 0)) continue;
      const finding = toDoctorFinding(change.after, check, { ...reported, fix: [] });
      others.set(joinKey(finding.id, finding.text), finding);
    }
  return { confirmed, hints, others: [...others.values()] };
}

/**
 * Returns a function that decides whether a finding refuses the change, is shown as a warning, or is ignored.
 *
 * @param findings the findings of the state after the change
 * @param added the findings that are new
 */
function createJudge(
  change: ChangeToDiagnose,
  findings: readonly DoctorFinding[],
  added: ReadonlySet<DoctorFinding>,
): (finding: DoctorFinding) => ChangeVerdict {
  const { after, diff, paths, recovering } = change;
  const brokenBy = assignBrokenPaths(paths?.broken ?? [], findings);
  const isTotalLoss = createTotalLossTest(brokenBy.size === 0 ? [] : analyzeReachability(after).groups);
  const attached = new Set(
    [...diff.added.values()].flatMap(({ kind, zone }) => (kind === "port" ? zone : [])),
  );
  const losesPaths = paths?.changes.some(
    ({ effect, before }) => effect === "lost" || (effect === "unknown" && before === "reachable"),
  );
  return (finding) => {
    const check = getCheck(finding.code);
    const broken = brokenBy.get(finding) ?? [];
    if (broken.length === 0 && !(added.has(finding) && isSimulated(check))) return "ignore";
    if (change.isGatewayDrain && check.inChange?.isToleratedInDrain) return "warn";
    const zone = finding.zone ?? "";
    const isRecovering = recovering.includes(zone) && getAssertionKind(check) === undefined;
    if (!isRecovering && broken.some(({ wasUsed }) => wasUsed)) return "refuse";
    const excused = check.inChange?.excuse?.(finding, change);
    if (excused) return excused;
    if (isRecovering) return "warn";
    // An existing fault in another zone does not prevent an attachment.
    if (!added.has(finding)) return attached.has(zone) && broken.some(isTotalLoss) ? "refuse" : "warn";
    const isHarmful =
      finding.severity === "error" ||
      isInvalidInput(finding) ||
      isAddressConflict(finding) ||
      check.inChange?.validation === "local-harm" ||
      (check.inChange?.validation === "lost-paths" && losesPaths);
    return isHarmful ? "refuse" : "warn";
  };
}

/** Groups newly broken paths by the finding to which `assessPaths` has assigned their cause. */
function assignBrokenPaths(broken: readonly NewlyBrokenPaths[], findings: readonly DoctorFinding[]) {
  const reporters = groupByKeys(findings, ({ faults = [], paths }) => (paths === undefined ? [] : faults));
  return groupByKeys(broken, ({ causes }) =>
    causes.flatMap((cause) => listFaultIds(cause).flatMap((id) => reporters.get(id) ?? [])[0] ?? []),
  );
}

function isInvalidInput({ code }: DoctorFinding): boolean {
  return getCheck(code).inChange?.validation === "invalid-input";
}

function isAddressConflict({ code }: DoctorFinding): boolean {
  return getCheck(code).inChange?.validation === "address-conflict";
}

function describeWithPaths({ text, paths }: DoctorFinding): string {
  if (paths === undefined) return text;
  return `${describePathCount(paths.count, paths.example)} would be broken: ${text}`;
}

/** Returns the fixes that set an option. The rows of other fixes may exist only in the simulation. */
function listRepairHints({ paths, fix }: DoctorFinding): Hint[] {
  return fix
    .filter(({ argv }) => paths !== undefined && listNbWrites(argv).some(setsOption))
    .map(({ zone, argv, placeholders }) => ({
      text: `if you proceed, then repair the paths in ${zone}`,
      argv,
      ...(placeholders && { placeholders }),
    }));
}

/** Omits the rows and the fix of a finding, because they can refer to rows that exist only in the simulation. */
export function toChangeProblem({ zone, text, code, hints = [] }: DoctorFinding): Problem {
  return { zone, text, code, ...(hints.length > 0 && { hints }) };
}
