/** Runs doctor's checks on the states before and after a change, and compares the results. */
import type { DoctorProblem } from "../doctor/index.ts";
import { DOCTOR_CHECKS, getCheckGroup, runChecks } from "../doctor/index.ts";
import type { FleetState } from "../state/fleet-state.ts";
import type { ChangeProblem } from "./problem.ts";

/**
 * Checks that cannot judge a change. Most of them report the progress of a daemon or compare tunnel keys,
 * which are not simulated. `nexthop-unreachable` would prevent attaching the first of two zones whose static
 * routes point at each other; `findDependencyErrors` reports the static routes that a change breaks.
 * `az rename` reports `zone-label-mismatch` itself, with the line of the config file.
 * `kube-ovn-policy-missing` is expected for a few seconds after every change that adds a learned route.
 */
const SKIPPED_CHECKS = new Set([
  "controller-not-responding",
  "zone-out-of-date",
  "northd-behind",
  "datapath-key-mismatch",
  "port-key-mismatch",
  "nexthop-unreachable",
  "zone-label-mismatch",
  "kube-ovn-policy-missing",
]);

/** Warnings about invalid values. An existing value may be harmless, but a command must not write a new one. */
const INVALID_INPUT_CHECKS = new Set([
  "filter-entry-invalid",
  "option-invalid",
  "option-unknown",
  "option-not-boolean",
  "gateway-chassis-unusable",
]);

const CHECKS = DOCTOR_CHECKS.filter(
  ({ code, name, severity }) =>
    severity !== "info" && getCheckGroup(code) !== "servers" && !SKIPPED_CHECKS.has(name),
);

/** A problem and the keys that identify it in other states of the same deployment. */
export interface KeyedProblem extends DoctorProblem {
  readonly keys: readonly string[];
}

/**
 * Returns the warnings and errors of a state.
 *
 * A problem has one key for its text and one for its rows, because either can differ between two states: a text
 * can contain a count or a zone name, and a simulation inserts rows with random UUIDs. An invalid value is
 * identified only by its text, so that replacing it with another invalid value is a new problem.
 */
export function findProblems(fleet: FleetState): KeyedProblem[] {
  return runChecks(fleet, CHECKS).problems.map((problem) => {
    const { id, code, name, zone, text, rows } = problem;
    const rowKey = [code, fleet.getConfigIndex(zone ?? ""), ...rows.map(({ uuid }) => uuid).sort()].join(" ");
    const otherKeys = INVALID_INPUT_CHECKS.has(name) ? [] : rows.length === 0 ? [id] : [id, rowKey];
    return { ...problem, keys: [`${code} ${text}`, ...otherKeys] };
  });
}

/** Returns the problems that share no key with a known problem. */
export function subtractProblems(
  problems: readonly KeyedProblem[],
  known: readonly KeyedProblem[],
): KeyedProblem[] {
  const knownKeys = new Set(known.flatMap(({ keys }) => keys));
  return problems.filter(({ keys }) => !keys.some((key) => knownKeys.has(key)));
}

/** Checks whether a new problem is a reason to refuse a change. */
export function isBlocking({ severity, name }: DoctorProblem): boolean {
  return severity === "error" || INVALID_INPUT_CHECKS.has(name);
}

export function toChangeProblem({ zone, text, code }: DoctorProblem): ChangeProblem {
  return { zone, text, code };
}
