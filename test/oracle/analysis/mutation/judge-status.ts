/** Compares the state and the exit status of `status` with the packets, with and without a baseline. */
import type { DoctorProblem } from "#analysis/doctor/index";
import { DOCTOR_CHECKS, getProblemState, groupByCause } from "#analysis/doctor/index";
import type { BaselineOptions } from "#analysis/doctor/run-checks";
import { inspectDeployment } from "#analysis/doctor/run-checks";
import type { PathSet } from "#analysis/reachability/paths";
import type { HealthState } from "#analysis/status/status";
import { deriveStatus } from "#analysis/status/status";
import { summarizeStatus } from "#analysis/status/verdict";
import { decideExitStatus, EXIT_STATUS } from "#commands/shared/output";
import { memoizeByIdentity } from "#core/model/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { DEFECTS_WITHOUT_LOSS, ROUTE_EXCHANGE_SETTINGS, VALID_CONFIGURATIONS } from "./accepted-states.ts";
import {
  describeVerdicts,
  findUnnamedFlows,
  formatPath,
  hasAffectedPath,
  isBlocked,
  listPathEnds,
} from "./judge.ts";
import type { LimitName } from "./limits.ts";
import type { FlowEnd, WorkingFlow } from "./mutation-testbed.ts";
import type { MutationRecording } from "./record-mutation.ts";
import { hasIdleVip, hasRedirectedEnd, hasRemovedEnd, hasUndeclaredEnd } from "./removed-networks.ts";

export const STATUS_MISSES = {
  "loss-accepted": "a path is lost, but the status with a baseline is healthy or has no error",
  "outage-healthy": "a path is lost, but the status without a baseline is healthy",
  "false-fault": "no path is lost, but the state is lowered without a listed defect",
} as const;

/**
 * The effects of a mutation on the packets.
 * - `outage`: a flow is lost between networks that still exist.
 * - `no outage`: no flow is lost.
 * - `removal`: each lost flow ends in a drained zone, or in a network that no longer exists.
 */
export const EFFECTS = ["outage", "no outage", "removal"] as const;

/** The result of one run of `status`. */
export interface StatusRun {
  readonly state: HealthState;
  readonly exitStatus: number;
}

export interface StatusJudgement {
  readonly effect: (typeof EFFECTS)[number];
  readonly withBaseline: StatusRun;
  readonly withoutBaseline: StatusRun;
  readonly misses: readonly { readonly name: keyof typeof STATUS_MISSES; readonly detail: string }[];
  /** The lists of `accepted-states.ts` that the judge has used. */
  readonly accepted: readonly LimitName[];
}

interface DiagnosedRun extends StatusRun {
  /** The causes that lower the state. */
  readonly faults: readonly DoctorProblem[];
}

type Runs = Readonly<Record<"withBaseline" | "withoutBaseline", DiagnosedRun>>;
type RuleResult = Pick<StatusJudgement, "misses" | "accepted">;

const VALID_SETTINGS = new Set(Object.values(VALID_CONFIGURATIONS).flat());
const LISTED_CHECKS = new Set(Object.values(DEFECTS_WITHOUT_LOSS).flat());

/**
 * @param lost the flows whose loss is due to the mutation
 * @param breaksUnusedPaths whether paths become broken that had no working flow or no host
 */
export function judgeStatus(
  recording: MutationRecording,
  lost: readonly WorkingFlow[],
  breaksUnusedPaths: boolean,
): StatusJudgement {
  const { before, after } = recording;
  const runs = {
    withBaseline: runStatus(recording, lost, { baseline: before }),
    withoutBaseline: runStatus(recording, lost, {}),
  };
  const [withBaseline, withoutBaseline] = [omitFaults(runs.withBaseline), omitFaults(runs.withoutBaseline)];
  const states = { withBaseline, withoutBaseline };
  if (lost.length === 0) return { effect: "no outage", ...states, ...judgeNoOutage(runs, breaksUnusedPaths) };
  const outage = lost.filter((flow) => !hasRemovedEnd(before, after, flow));
  if (outage.length === 0) return { effect: "removal", ...states, ...judgeRemoval(runs) };
  return { effect: "outage", ...states, ...judgeOutage(runs, recording, outage) };
}

function judgeOutage(
  { withBaseline, withoutBaseline }: Runs,
  recording: MutationRecording,
  lost: readonly WorkingFlow[],
): RuleResult {
  const { before, after } = recording;
  const describe = (run: StatusRun, flows: readonly WorkingFlow[]) =>
    [
      formatRun(run),
      ...flows.slice(0, 1).map((one) => `${JSON.stringify(one.flow)} is ${describeVerdicts(after, one)}`),
    ].join("; ");
  const misses: StatusJudgement["misses"][number][] = [];
  // A path that cannot be evaluated must only lower the state.
  const { unknown } = findUnnamedFlows(before, after, lost);
  const isCertain = unknown.length < lost.length;
  if (withBaseline.state === "healthy" || (isCertain && withBaseline.exitStatus !== EXIT_STATUS.findings))
    misses.push({ name: "loss-accepted", detail: describe(withBaseline, lost) });
  // The databases do not show the fault of an unknown path. The limit `unknown-flows` counts these flows.
  const unblocked = lost.filter((flow) => !isBlocked(after, flow) && !unknown.includes(flow));
  if (withoutBaseline.state !== "healthy" || unblocked.length === 0) return { misses, accepted: [] };
  const invalid = unblocked.filter((flow) => !isValidWithout(recording, flow));
  if (invalid.length === 0) return { misses, accepted: ["valid-configuration"] };
  misses.push({ name: "outage-healthy", detail: describe(withoutBaseline, invalid) });
  return { misses, accepted: [] };
}

/** Checks whether the remaining rows are a valid configuration, in which a lost flow is not meant to work. */
function isValidWithout({ setting, before, after, working }: MutationRecording, flow: WorkingFlow): boolean {
  // A router does not have to serve each address of a VM.
  if (VALID_SETTINGS.has(setting) || hasUndeclaredEnd(before, after, flow)) return true;
  if (hasRedirectedEnd(before, after, flow) || hasIdleVip(after, flow)) return true;
  const isConnected = ({ zone }: FlowEnd) =>
    working.some(({ client, server }) => client.zone === zone || server.zone === zone);
  return ROUTE_EXCHANGE_SETTINGS.includes(setting) && isConnected(flow.client) && isConnected(flow.server);
}

function judgeNoOutage({ withBaseline, withoutBaseline }: Runs, breaksUnusedPaths: boolean): RuleResult {
  const faults = [...withBaseline.faults, ...withoutBaseline.faults];
  // The limits `never-worked` and `no-host` count the paths that break without a loss.
  const others = faults.filter(({ paths }) => paths === undefined || !breaksUnusedPaths);
  const unlisted = others.filter(({ name }) => !LISTED_CHECKS.has(name));
  if (unlisted.length > 0) return reportFalseFaults(unlisted);
  return { misses: [], accepted: others.length > 0 ? ["listed-defect"] : [] };
}

/** A removal can leave rows that refer to the network, so it can lower the state. The baseline must not add a fault. */
function judgeRemoval({ withBaseline, withoutBaseline }: Runs): RuleResult {
  const known = new Set(withoutBaseline.faults.map(({ id }) => id));
  return reportFalseFaults(withBaseline.faults.filter(({ id }) => !known.has(id)));
}

function reportFalseFaults(faults: readonly DoctorProblem[]): RuleResult {
  const texts = new Set(faults.map((one) => `${getProblemState(one)} by ${one.name}: ${one.text}`));
  const misses = texts.size === 0 ? [] : [{ name: "false-fault", detail: [...texts].join("; ") } as const];
  return { misses, accepted: [] };
}

const inspectBaseline = memoizeByIdentity((before: DeploymentState) => {
  const { report, pathsByProblem } = inspectDeployment(before, DOCTOR_CHECKS, {});
  const errors = report.problems.filter(({ severity }) => severity === "error");
  const failed = errors.flatMap(({ id }) => pathsByProblem.get(id) ?? []).flatMap(listPathEnds);
  return {
    problems: new Map(report.problems.map((one) => [one.id, one])),
    failedPaths: new Set(failed.map(formatPath)),
  };
});

/** Checks whether each of some paths belonged to an error before a mutation. */
function hadError(before: DeploymentState, paths: PathSet): boolean {
  return listPathEnds(paths).every((path) => inspectBaseline(before).failedPaths.has(formatPath(path)));
}

/**
 * Summarizes a report as `status` does. The random rules of a deployment have faults of their own, which would make
 * every outage look reported. These findings are muted, unless the mutation makes them worse.
 */
function runStatus(
  { before, after }: MutationRecording,
  lost: readonly WorkingFlow[],
  options: BaselineOptions,
): DiagnosedRun {
  const { report, pathsByProblem } = inspectDeployment(after, DOCTOR_CHECKS, options);
  const problems = report.problems.filter((one) => {
    const broken = pathsByProblem.get(one.id);
    if (broken !== undefined && hasAffectedPath(before, broken, lost)) return true;
    // A warning counts only with its paths. A renamed row changes its ID, and a path can change its cause.
    if (broken !== undefined && one.severity !== "error") return false;
    // Only the first fault of each path is reported, so a new error can replace another without lowering the state.
    if (broken?.length && broken.every((paths) => hadError(before, paths))) return false;
    return isWorse(one, findEarlierProblem(before, one));
  });
  const { state } = summarizeStatus(deriveStatus(after, { ...report, problems }));
  const isIncomplete = report.skipped.some(({ failed }) => failed);
  const severities = problems.map(({ severity }) => severity);
  const faults = groupByCause(
    after,
    problems.filter((one) => getProblemState(one) !== "healthy"),
  );
  return { state, exitStatus: decideExitStatus(severities, isIncomplete, "error"), faults };
}

/** Finds the same finding before a mutation. Its ID changes if one of its rows is renamed. */
function findEarlierProblem(before: DeploymentState, { id, code, rows }: DoctorProblem) {
  const { problems } = inspectBaseline(before);
  const isRenamed = (old: DoctorProblem) =>
    old.code === code &&
    old.rows.length === rows.length &&
    old.rows.every(({ uuid }, i) => uuid === rows[i]?.uuid) &&
    old.rows.some(({ name }, i) => name !== rows[i]?.name);
  return problems.get(id) ?? [...problems.values()].find(isRenamed);
}

function isWorse(problem: DoctorProblem, old: DoctorProblem | undefined): boolean {
  if (old === undefined) return true;
  return getProblemState(problem) !== getProblemState(old) && getProblemState(old) !== "failed";
}

function omitFaults({ state, exitStatus }: StatusRun): StatusRun {
  return { state, exitStatus };
}

function formatRun({ state, exitStatus }: StatusRun): string {
  return `${state}, exit status ${exitStatus}`;
}
