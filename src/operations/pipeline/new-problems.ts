/** Runs doctor's checks on the states before and after a change, and compares the results. */

import type { DoctorProblem, ZoneDryRuns } from "#analysis/doctor/index";
import { DOCTOR_CHECKS, getCheck, isAwaitingKubeOvn, runChecks } from "#analysis/doctor/index";
import type { Problem } from "#core/util/problem";
import { SEVERITIES } from "#core/util/severity";
import type { DeploymentState } from "#deployment/state/deployment-state";

const CHECKS = DOCTOR_CHECKS.filter(
  ({ group, severity, validation }) => severity !== "info" && group !== "servers" && validation !== "skip",
);

/**
 * A problem together with its keys. The keys are used to recognize the same problem before and after a
 * change.
 */
export interface KeyedProblem extends DoctorProblem {
  readonly keys: readonly string[];
}

/**
 * Returns the warnings and errors in a state.
 * Each problem has two keys, one based on its message and one based on its rows, because either the message
 * or the rows can differ between two states. A message can contain a count or a zone name, and a simulation
 * inserts rows with random UUIDs. A problem about an invalid value is identified only by its message, so
 * replacing one invalid value with another counts as a new problem.
 */
export function findProblems(deployment: DeploymentState, dryRuns?: ZoneDryRuns): KeyedProblem[] {
  const { problems } = runChecks(deployment, CHECKS, { dryRuns, withoutPaths: true });
  return problems
    .filter((problem) => problem.severity !== "info" && !isAwaitingKubeOvn(problem))
    .map((problem) => {
      const { id, code, zone, text, rows } = problem;
      const rowKey = [
        code,
        deployment.getConfigIndex(zone ?? ""),
        ...rows.map(({ uuid }) => uuid).sort(),
      ].join(" ");
      const otherKeys = isInvalidInput(problem) ? [] : rows.length === 0 ? [id] : [id, rowKey];
      return { ...problem, keys: [`${code} ${text}`, ...otherKeys] };
    });
}

/**
 * Returns the problems that are new. A problem is not new if it shares a key with a known problem of equal or
 * higher severity.
 */
export function subtractProblems(
  problems: readonly KeyedProblem[],
  known: readonly KeyedProblem[],
): KeyedProblem[] {
  const knownKeys = new Set(
    known.flatMap(({ keys, severity }) =>
      SEVERITIES.slice(0, SEVERITIES.indexOf(severity) + 1).flatMap((covered) =>
        keys.map((key) => `${covered} ${key}`),
      ),
    ),
  );
  return problems.filter(({ keys, severity }) => !keys.some((key) => knownKeys.has(`${severity} ${key}`)));
}

/** Checks whether a new problem is a reason to refuse a change. */
export function isBlocking(problem: DoctorProblem, losesPaths: boolean): boolean {
  const { validation } = getCheck(problem.code);
  return (
    problem.severity === "error" ||
    isInvalidInput(problem) ||
    validation === "local-harm" ||
    (validation === "lost-paths" && losesPaths)
  );
}

function isInvalidInput({ code }: DoctorProblem): boolean {
  return getCheck(code).validation === "invalid-input";
}

/** Omits the rows and the fix of a problem, because they can refer to rows that exist only in the simulation. */
export function toChangeProblem({ zone, text, code }: DoctorProblem): Problem {
  return { zone, text, code };
}
