/** Judges a change by the difference between the diagnoses of the states before and after it. */

import { listNbWrites, setsOption } from "#analysis/fixes/nb-writes";
import type { ChangeVerdict, SimulatedChange } from "#analysis/fixes/simulated-change";
import { getFaultId } from "#core/model/diagnostics/faults";
import { joinKey, memoizeByIdentity } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { yieldToIo } from "#core/util/event-loop";
import { groupByKeys } from "#core/util/group-by";
import type { Hint, Problem } from "#core/util/problem";
import { SEVERITIES } from "#core/util/severity";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isFaultCause } from "../paths/paths.ts";
import { createTotalLossTest } from "../paths/total-loss.ts";
import type { NewlyBrokenPaths, PathPrediction } from "../reachability/index.ts";
import { analyzeReachability } from "../reachability/index.ts";
import { groupByCause } from "./causes.ts";
import type { DoctorCheck } from "./framework/check.ts";
import { getAssertionKind } from "./framework/check.ts";
import type { DoctorProblem } from "./framework/problem.ts";
import { toProblem } from "./framework/problem.ts";
import type { ZoneDryRuns } from "./framework/zone-dry-run.ts";
import { DOCTOR_CHECKS, getCheck, runChecks } from "./run-checks.ts";

/** A simulated change, with the inputs that only the comparison needs. */
export interface ChangeToDiagnose extends SimulatedChange {
  /** The state with which the paths of `after` were compared. */
  readonly before: DeploymentState;
  /** The other states whose problems are not new. */
  readonly earlier: readonly DeploymentState[];
  /** null if the paths were not evaluated. */
  readonly paths: PathPrediction | null;
  /** The zones that the change only reconnects. Most checks could not see their problems before. */
  readonly recovering: readonly string[];
}

interface ChangeDiagnosis {
  /** The reasons to refuse the change, one for each cause. */
  readonly errors: readonly Problem[];
  readonly warnings: readonly Problem[];
  /** The checks that report a new error after the change, whether or not it refuses the change. */
  readonly errorCodes: readonly string[];
  /** Returns the problems of all states. The states must not have changed. */
  readonly listKnown: () => readonly DoctorProblem[];
}

function isSimulated({ group, inChange }: DoctorCheck): boolean {
  return group !== "servers" && inChange?.validation !== "skip";
}

const ROW_CHECKS = DOCTOR_CHECKS.filter(
  (check) => isSimulated(check) && check.severity !== "info" && !check.inChange?.needsPaths,
);

/** Returns the problems that the rows of a state show without an evaluation of its paths. */
export function findRowProblems(
  deployment: DeploymentState,
  dryRuns?: ZoneDryRuns,
): readonly DoctorProblem[] {
  return runChecks(deployment, ROW_CHECKS, { dryRuns, withoutPaths: true }).problems;
}

/**
 * Checks whether a problem is only a note unless a path confirms it (see `CheckMetadata.confirmedBy`). If a
 * change adds such a path, the problem becomes more severe, but does not count as new.
 */
function needsConfirmation({ code }: DoctorProblem): boolean {
  return getCheck(code).confirmedBy !== undefined;
}

/** Returns the problems whose identity is not known, or is known only with a lower severity. */
export function subtractProblems(
  problems: readonly DoctorProblem[],
  known: readonly DoctorProblem[],
  identify = ({ id }: DoctorProblem) => id,
): DoctorProblem[] {
  const byIdentity = groupByKeys(known, (problem) => [identify(problem)]);
  const getRank = ({ severity }: DoctorProblem) => SEVERITIES.indexOf(severity);
  return problems.filter(
    (problem) =>
      !byIdentity
        .get(identify(problem))
        ?.some((earlier) => needsConfirmation(earlier) || getRank(earlier) >= getRank(problem)),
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
    const { problems } = runChecks(state, DOCTOR_CHECKS, { withoutPaths: paths === null });
    return problems.filter(
      (problem) => problem.severity !== "info" || needsConfirmation(problem) || isAddressConflict(problem),
    );
  };
  const diagnoseEarlier = memoizeByIdentity((state: DeploymentState) =>
    state === before ? diagnose(state) : findRowProblems(state),
  );
  await yieldToIo();
  const problems = diagnose(after);
  const earlier = [before, ...change.earlier];
  let known: DoctorProblem[] = [];
  // The earlier states only show which of the problems are new.
  for (const state of problems.length === 0 ? [] : earlier) {
    await yieldToIo();
    known = [...known, ...diagnoseEarlier(state)];
  }
  await yieldToIo();
  // An identity includes the name of its zone.
  const added = new Set(
    subtractProblems(problems, known, isZoneRenamed(before, after) ? identifyByRows : undefined),
  );
  const compared = compareStates(change, problems);
  const judge = createJudge(change, problems, added);
  const byVerdict = groupByKeys(problems, (problem) => [
    compared.confirmed.has(problem) ? "refuse" : judge(problem),
  ]);
  const describe = (verdict: ChangeVerdict, severity: DoctorProblem["severity"]) => [
    ...groupByCause(after, byVerdict.get(verdict) ?? []).map((problem) => ({
      ...problem,
      text: describeWithPaths(problem),
      hints: [...(compared.hints.get(problem.id) ?? problem.hints ?? []), ...listRepairHints(problem)],
    })),
    ...compared.others.filter((problem) => problem.severity === severity),
  ];
  // An invalid value is usually the cause of the other errors.
  const refused = describe("refuse", "error").sort(
    (left, right) => Number(isInvalidInput(right)) - Number(isInvalidInput(left)),
  );
  const failures = [...added].filter(
    (problem) => problem.severity === "error" && judge(problem) !== "ignore",
  );
  return {
    errorCodes: [...new Set(failures.map(({ code }) => code))],
    errors: refused.map((problem) => ({ ...toChangeProblem(problem), waiver: problem.id })),
    warnings: describe("warn", "warning").map(toChangeProblem),
    listKnown: () => [...earlier.flatMap(diagnoseEarlier), ...problems],
  };
}

function identifyByRows({ code, rows }: DoctorProblem): string {
  return [code, ...rows.map(({ uuid }) => uuid).sort()].join();
}

/**
 * Runs `inChange.find` of each check. If the same check reports the rows of an error in `problems`, those
 * problems are returned in `confirmed`. The findings that they do not fully cover are returned in `others`.
 */
function compareStates(change: SimulatedChange, problems: readonly DoctorProblem[]) {
  const byRow = groupByKeys(problems, ({ code, rows }) => rows.map(({ uuid }) => joinKey(code, uuid)));
  const confirmed = new Set<DoctorProblem>();
  const hints = new Map<string, readonly Hint[] | undefined>();
  const others = new Map<string, DoctorProblem>();
  for (const check of DOCTOR_CHECKS)
    for (const finding of check.inChange?.find?.(change) ?? []) {
      const rows = finding.severity === "error" ? finding.rows : [];
      const reporters = rows.map(({ uuid }) => byRow.get(joinKey(check.code, uuid)) ?? []);
      for (const problem of reporters.flat()) {
        confirmed.add(problem);
        hints.set(problem.id, finding.hints);
      }
      if (reporters.length > 0 && reporters.every((own) => own.length > 0)) continue;
      const problem = toProblem(change.after, check, { ...finding, fix: [] });
      others.set(joinKey(problem.id, problem.text), problem);
    }
  return { confirmed, hints, others: [...others.values()] };
}

/**
 * Returns a function that decides whether a problem refuses the change, is shown as a warning, or is ignored.
 *
 * @param problems the problems of the state after the change
 * @param added the problems that are new
 */
function createJudge(
  change: ChangeToDiagnose,
  problems: readonly DoctorProblem[],
  added: ReadonlySet<DoctorProblem>,
): (problem: DoctorProblem) => ChangeVerdict {
  const { after, diff, paths, recovering } = change;
  const brokenBy = assignBrokenPaths(paths?.broken ?? [], problems);
  const isTotalLoss = createTotalLossTest(brokenBy.size === 0 ? [] : analyzeReachability(after).groups);
  const attached = new Set(
    [...diff.added.values()].flatMap(({ kind, zone }) => (kind === "port" ? zone : [])),
  );
  const losesPaths = paths?.changes.some(
    ({ effect, before }) => effect === "lost" || (effect === "unknown" && before === "reachable"),
  );
  return (problem) => {
    const check = getCheck(problem.code);
    const broken = brokenBy.get(problem) ?? [];
    if (broken.length === 0 && !(added.has(problem) && isSimulated(check))) return "ignore";
    const zone = problem.zone ?? "";
    const isRecovering = recovering.includes(zone) && getAssertionKind(check) === undefined;
    if (!isRecovering && broken.some(({ wasUsed }) => wasUsed)) return "refuse";
    const excused = check.inChange?.excuse?.(problem, change);
    if (excused) return excused;
    if (isRecovering) return "warn";
    // An existing fault in another zone does not prevent an attachment.
    if (!added.has(problem)) return attached.has(zone) && broken.some(isTotalLoss) ? "refuse" : "warn";
    const isHarmful =
      problem.severity === "error" ||
      isInvalidInput(problem) ||
      isAddressConflict(problem) ||
      check.inChange?.validation === "local-harm" ||
      (check.inChange?.validation === "lost-paths" && losesPaths);
    return isHarmful ? "refuse" : "warn";
  };
}

/** Groups newly broken paths by the problem to which `assessPaths` has assigned their cause. */
function assignBrokenPaths(broken: readonly NewlyBrokenPaths[], problems: readonly DoctorProblem[]) {
  const reporters = groupByKeys(problems, ({ faults = [], paths }) => (paths === undefined ? [] : faults));
  return groupByKeys(broken, ({ causes }) =>
    causes
      .filter(isFaultCause)
      .flatMap(
        (cause) =>
          [getFaultId(cause), ...(cause.causedBy ?? [])].flatMap((id) => reporters.get(id) ?? [])[0] ?? [],
      ),
  );
}

function isInvalidInput({ code }: DoctorProblem): boolean {
  return getCheck(code).inChange?.validation === "invalid-input";
}

function isAddressConflict({ code }: DoctorProblem): boolean {
  return getCheck(code).inChange?.validation === "address-conflict";
}

function describeWithPaths({ text, paths }: DoctorProblem): string {
  if (paths === undefined) return text;
  const example = `${paths.example}${paths.count > 1 ? ", ..." : ""}`;
  return `${formatCountedNoun(paths.count, "path")} (${example}) would be broken: ${text}`;
}

/** Returns the fixes that set an option. The rows of other fixes may exist only in the simulation. */
function listRepairHints({ paths, fix }: DoctorProblem): Hint[] {
  return fix
    .filter(({ argv }) => paths !== undefined && listNbWrites(argv).some(setsOption))
    .map(({ zone, argv, placeholders }) => ({
      text: `if you proceed, then repair the paths in ${zone}`,
      argv,
      ...(placeholders && { placeholders }),
    }));
}

/** Omits the rows and the fix of a problem, because they can refer to rows that exist only in the simulation. */
export function toChangeProblem({ zone, text, code, hints = [] }: DoctorProblem): Problem {
  return { zone, text, code, ...(hints.length > 0 && { hints }) };
}
