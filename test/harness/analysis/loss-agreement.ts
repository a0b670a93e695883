/** Checks that `snapshot diff`, `--baseline`, the monitor and `trace` agree about each path that a change affects. */
import { vi } from "vitest";
import { listSummarizedPaths } from "#analysis/doctor/assessment/broken-paths";
import { isReportedGrade } from "#analysis/doctor/baseline/comparison";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { omitInconsistentZones } from "#analysis/doctor/run/inconsistent-zones";
import { IncrementalHealth } from "#analysis/monitoring/incremental-health";
import type { LossGrade, PathNetwork, PathSet, ReachabilityChange } from "#analysis/paths/paths";
import { isBroken, LOSS_GRADES } from "#analysis/paths/paths";
import { countByGrade } from "#analysis/paths/summary";
import {
  analyzeReachability,
  compareReachability,
  gradeListedPaths,
  listWorkingPaths,
} from "#analysis/reachability/index";
import { traceFamily } from "#analysis/trace/index";
import { runSteps } from "#core/util/steps";
import { restrictToDomains, selectCompared } from "#deployment/scope/select-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { markChangedRows } from "./row-changes.ts";

const TIMEOUT_MS = 10_000;
/** Detects a monitor that never becomes idle, because vitest cannot time out a synchronous loop. */
const MAX_ROUNDS = 10_000;

type GradedPaths = PathSet & { readonly grade: LossGrade };

/** Returns a line for each disagreement. Each command gets the rows that it would read. */
export function listLossDisagreements(before: DeploymentState, after: DeploymentState): string[] {
  // Unlike the others, `snapshot diff` does not diagnose mismatched databases.
  const diff = compareReachability(before, omitInconsistentZones(after)).flatMap(({ grade, ...change }) =>
    grade ? { ...change, grade } : [],
  );
  const read = restrictToDomains(after, { ...selectCompared(before), isInterconnection: true });
  const { findings, losses } = runChecks(read, DOCTOR_CHECKS, { baseline: before });
  // Without an IC database, `--baseline` and the monitor evaluate no path.
  if (!losses) return [];
  const reported = findings.flatMap(({ grade, paths }) =>
    grade ? listSummarizedPaths(paths).map((set) => ({ ...set, grade })) : [],
  );
  const counts = countByGrade(diff);
  const monitor = followChange(before, read);
  // The monitor follows only the paths that it has seen working.
  const seen = diff.filter(({ effect }) => effect === "lost");
  const isRetiredCounted =
    monitor.retiredPaths >= countByGrade(seen).retired && monitor.retiredPaths <= counts.retired;
  return [
    ...listMissing("--baseline", diff, reported),
    ...listMissing("the monitor", seen, monitor.health.lostPaths),
    ...listMissing("snapshot diff", [...reported, ...monitor.health.lostPaths], diff),
    ...LOSS_GRADES.filter((grade) => losses[grade] !== counts[grade]).map(
      (grade) => `--baseline counts ${losses[grade]} ${grade} paths instead of ${counts[grade]}`,
    ),
    ...(isRetiredCounted
      ? []
      : [`the monitor counts ${monitor.retiredPaths} retired paths instead of ${counts.retired}`]),
    ...seen.flatMap((change) => listWorkingTraces(after, change)),
  ];
}

/**
 * Returns a line for each path that only the list of working paths shows as closed, and for each closed path that the
 * list misses. A broken path has its own finding, and a path that no longer exists is retired.
 */
export function listClosureDisagreements(before: DeploymentState, after: DeploymentState): string[] {
  const current = omitInconsistentZones(after);
  const selectClosed = (sets: readonly (PathSet & { grade?: string })[]) =>
    sets.flatMap((set): GradedPaths | [] => (set.grade === "closed" ? { ...set, grade: "closed" } : []));
  const diff = compareReachability(before, current);
  const silent = diff.filter((change) => change.after !== null && !isBroken(change.after));
  const listed = selectClosed(
    runSteps(gradeListedPaths(current, listWorkingPaths(analyzeReachability(before).groups))),
  );
  return [
    ...listMissing("the list", selectClosed(silent), listed),
    ...listMissing("snapshot diff", listed, selectClosed(diff)),
  ];
}

/** Returns a sharded monitor that has evaluated the states in order, and has confirmed its findings. */
export function followChange(first: DeploymentState, ...later: DeploymentState[]): IncrementalHealth {
  let now = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now);
  const monitor = new IncrementalHealth(TIMEOUT_MS, 1);
  const evaluate = (deployment: DeploymentState) => {
    now += TIMEOUT_MS;
    for (let round = 0; round < MAX_ROUNDS; round++) {
      runSteps(monitor.evaluate(deployment, []));
      if (monitor.dueAt > now) return;
    }
    throw new Error(`the monitor still has work after ${MAX_ROUNDS} rounds`);
  };
  try {
    evaluate(first);
    for (const [i, after] of later.entries()) {
      markChangedRows(monitor, later[i - 1] ?? first, after);
      evaluate(after);
      evaluate(after);
    }
    return monitor;
  } finally {
    clock.mockRestore();
  }
}

function listMissing(command: string, expected: readonly GradedPaths[], actual: readonly GradedPaths[]) {
  const known = new Set(actual.flatMap(describePaths));
  return expected
    .filter(({ grade }) => isReportedGrade(grade))
    .flatMap(describePaths)
    .filter((path) => !known.has(path))
    .map((path) => `${command} does not report ${path}`);
}

function describePaths({ sources, destinations, grade }: GradedPaths): string[] {
  const describe = ({ zone, router, prefix }: PathNetwork) => `${zone}/${router} ${prefix}`;
  return sources.flatMap((from) =>
    destinations.map((to) => `${describe(from)} to ${describe(to)} as ${grade}`),
  );
}

/** Runs the `trace` commands that the other commands suggest for a loss. */
function listWorkingTraces(after: DeploymentState, { causes }: ReachabilityChange): string[] {
  return causes.flatMap(({ trace, text }) => {
    if (trace === null) return [];
    const [source = "", target = "", option] = trace;
    const protocol = option?.startsWith("--udp") ? "udp" : "tcp";
    const service = option ? ({ protocol, port: Number(option.split("=")[1]) } as const) : null;
    const { verdict } = traceFamily(after, { source, target, service });
    return verdict === "reachable" || verdict === "peer"
      ? `trace ${trace.join(" ")} works, although ${text}`
      : [];
  });
}
