/** Compares the state and the exit status of `status` with the packets, with and without a baseline. */
import type { DoctorFinding } from "#analysis/doctor/index";
import { DOCTOR_CHECKS, getFindingState, groupByCause } from "#analysis/doctor/index";
import { inspectDeployment } from "#analysis/doctor/run/run-checks";
import type { PathSet } from "#analysis/paths/paths";
import type { HealthState } from "#analysis/status/health";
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
  listGrades,
  listPathEnds,
  reportsUnreachableVm,
} from "./judge.ts";
import { getRequiredGrade, isUnderrated } from "./judge-grades.ts";
import type { LimitName } from "./limits.ts";
import type { FlowEnd, WorkingFlow } from "./mutation-testbed.ts";
import type { MutationRecording } from "./record-mutation.ts";
import { hasIdleVip, hasRedirectedEnd, hasRemovedEnd, hasUndeclaredEnd } from "./removed-networks.ts";

export const STATUS_MISSES = {
  "loss-accepted": "a path is lost, but the status with a baseline reports less than its grade requires",
  underrated: "the rows and the packets require a more severe grade",
  overrated: "a VIP has an empty list of backends, but its path is not retired",
  "outage-healthy": "a path is lost, but the status without a baseline is healthy",
  "error-not-failed": "a path is lost and the status has an error, but nothing has failed",
  "false-fault": "no path is lost, but the state is lowered without a listed defect",
} as const;

type RunName = "withBaseline" | "withoutBaseline";

/** The overall state in each run of `status`. */
export type StatusStates = Readonly<Record<RunName, HealthState>>;

export interface StatusJudgement {
  readonly misses: readonly { readonly name: keyof typeof STATUS_MISSES; readonly detail: string }[];
  /** The lists of `accepted-states.ts` that the judge has used. */
  readonly accepted: readonly LimitName[];
}

/** The result of one run of `status`. */
interface StatusRun {
  readonly state: HealthState;
  /** The status that the severities alone give. A broken path must not hide that an error is missing. */
  readonly exitStatus: number;
  /** Whether the counts of a baseline include a path. */
  readonly countsLoss: boolean;
  /** Whether a finding of any severity reports a loss since the baseline. */
  readonly listsLoss: boolean;
  /** The causes that lower the state. */
  readonly faults: readonly DoctorFinding[];
}

type Runs = Readonly<Record<RunName, StatusRun>>;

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
  const runs = runBoth(recording, lost);
  if (lost.length === 0) return judgeNoOutage(runs, recording, breaksUnusedPaths);
  const outage = lost.filter((flow) => !hasRemovedEnd(before, after, flow));
  const { misses, accepted } =
    outage.length === 0
      ? judgeRemoval(runs, recording, lost)
      : judgeOutage(runs.withoutBaseline, recording, outage);
  const contradictions = Object.values(runs)
    .filter(({ state, exitStatus }) => exitStatus === EXIT_STATUS.findings && state !== "failed")
    .flatMap((run) => reportFlows("error-not-failed", run, recording, lost));
  return {
    misses: [...judgeBaseline(runs.withBaseline, recording, lost), ...misses, ...contradictions],
    accepted,
  };
}

/** Returns the states that a mutation causes. */
export function computeStates(recording: MutationRecording): StatusStates {
  const { withBaseline, withoutBaseline } = runBoth(recording, recording.lost);
  return { withBaseline: withBaseline.state, withoutBaseline: withoutBaseline.state };
}

const inspectMutation = memoizeByIdentity(({ before, after }: MutationRecording) => ({
  withBaseline: inspectDeployment(after, DOCTOR_CHECKS, { baseline: before }),
  withoutBaseline: inspectDeployment(after, DOCTOR_CHECKS, {}),
}));

function runBoth(recording: MutationRecording, lost: readonly WorkingFlow[]): Runs {
  return {
    withBaseline: runStatus(recording, lost, "withBaseline"),
    withoutBaseline: runStatus(recording, lost, "withoutBaseline"),
  };
}

/** Requires the run with a baseline to report each lost flow according to its grade. */
function judgeBaseline(
  run: StatusRun,
  recording: MutationRecording,
  lost: readonly WorkingFlow[],
): StatusJudgement["misses"] {
  const { unknown } = findUnnamedFlows(recording.before, recording.after, lost);
  const isLowered = run.state !== "healthy";
  const isReported = {
    retired: run.countsLoss,
    narrowed: run.listsLoss,
    removed: run.listsLoss && isLowered,
    closed: run.listsLoss && run.exitStatus === EXIT_STATUS.findings,
  };
  const accepted = lost.filter((flow) => {
    const grade = getRequiredGrade(recording, flow);
    // A path that cannot be evaluated must only lower the state.
    return !(unknown.includes(flow) && grade !== "retired" ? isLowered : isReported[grade]);
  });
  const underrated = lost.filter((flow) => !unknown.includes(flow) && isUnderrated(recording, flow));
  const overrated = lost
    .filter((flow) => hasIdleVip(recording.after, flow))
    .filter((flow) => !listGrades(recording.before, recording.after, flow).includes("retired"));
  return [
    ...reportFlows("overrated", run, recording, overrated),
    ...reportFlows("loss-accepted", run, recording, accepted),
    ...reportFlows("underrated", run, recording, underrated),
  ];
}

/** Requires the run without a baseline to report the flows that are lost between networks that still exist. */
function judgeOutage(
  run: StatusRun,
  recording: MutationRecording,
  lost: readonly WorkingFlow[],
): StatusJudgement {
  const { before, after, filtered } = recording;
  // The databases do not show the fault of an unknown path. The limit `unknown-flows` counts these flows.
  const { unknown } = findUnnamedFlows(before, after, lost);
  const isRightlyBlocked = (flow: WorkingFlow) => filtered.includes(flow) && isBlocked(after, flow);
  const unblocked = lost.filter((flow) => !isRightlyBlocked(flow) && !unknown.includes(flow));
  if (run.state !== "healthy" || unblocked.length === 0) return { misses: [], accepted: [] };
  const invalid = unblocked.filter((flow) => !isValidWithout(recording, flow));
  return {
    misses: reportFlows("outage-healthy", run, recording, invalid),
    accepted: invalid.length === 0 ? ["valid-configuration"] : [],
  };
}

/** Returns a miss that describes the first flow, or none without a flow. */
function reportFlows(
  name: keyof typeof STATUS_MISSES,
  { state, exitStatus }: StatusRun,
  recording: MutationRecording,
  flows: readonly WorkingFlow[],
): StatusJudgement["misses"] {
  const { before, after } = recording;
  return flows.slice(0, 1).map((flow) => ({
    name,
    detail: [
      `${state}, exit status ${exitStatus}`,
      `${JSON.stringify(flow.flow)} is ${describeVerdicts(after, flow)}`,
      `graded [${listGrades(before, after, flow).join()}], required ${getRequiredGrade(recording, flow)}`,
    ].join("; "),
  }));
}

/** Checks whether the remaining rows are a valid configuration, in which a lost flow is not meant to work. */
function isValidWithout(recording: MutationRecording, flow: WorkingFlow): boolean {
  const { setting, before, after } = recording;
  // A router does not have to serve each address of a VM.
  if (VALID_SETTINGS.has(setting) || hasUndeclaredEnd(before, after, flow)) return true;
  if (hasRedirectedEnd(before, after, flow) || hasIdleVip(after, flow)) return true;
  return ROUTE_EXCHANGE_SETTINGS.includes(setting) && areZonesConnected(recording, flow);
}

/** Checks whether the zones at both ends of a lost flow still have a working flow. */
function areZonesConnected({ working }: MutationRecording, flow: WorkingFlow): boolean {
  const isConnected = ({ zone }: FlowEnd) =>
    working.some(({ client, server }) => client.zone === zone || server.zone === zone);
  return isConnected(flow.client) && isConnected(flow.server);
}

/** No flow between zones is lost. A packet that is lost within a zone can still confirm a fault. */
function judgeNoOutage(
  { withBaseline, withoutBaseline }: Runs,
  { cutOffVms }: MutationRecording,
  breaksUnusedPaths: boolean,
): StatusJudgement {
  const faults = [...withBaseline.faults, ...withoutBaseline.faults].filter(
    (fault) => !cutOffVms.some((vm) => reportsUnreachableVm(fault, vm)),
  );
  // The limits `never-worked` and `no-host` count the paths that break without a loss.
  const others = faults.filter(({ paths }) => paths === undefined || !breaksUnusedPaths);
  const unlisted = others.filter(({ name }) => !LISTED_CHECKS.has(name));
  if (unlisted.length > 0) return reportFalseFaults(unlisted);
  return { misses: [], accepted: others.length > 0 ? ["listed-defect"] : [] };
}

/**
 * A removal can leave rows that refer to the network, so it can lower the state. The baseline may add only a fault
 * with the required grade. A removed path is an error only if a zone has no working flow left.
 */
function judgeRemoval(
  { withBaseline, withoutBaseline }: Runs,
  recording: MutationRecording,
  lost: readonly WorkingFlow[],
): StatusJudgement {
  const known = new Set(withoutBaseline.faults.map(({ id }) => id));
  const isExpected = ({ grade, severity }: DoctorFinding) =>
    lost
      .filter((flow) => getRequiredGrade(recording, flow) === grade)
      .some((flow) => grade === "closed" || severity === "warning" || !areZonesConnected(recording, flow));
  return reportFalseFaults(withBaseline.faults.filter((fault) => !known.has(fault.id) && !isExpected(fault)));
}

function reportFalseFaults(faults: readonly DoctorFinding[]): StatusJudgement {
  const texts = new Set(faults.map((fault) => `${getFindingState(fault)} by ${fault.name}: ${fault.text}`));
  const misses = texts.size === 0 ? [] : [{ name: "false-fault", detail: [...texts].join("; ") } as const];
  return { misses, accepted: [] };
}

const inspectBaseline = memoizeByIdentity((before: DeploymentState) => {
  const { report, pathsByFinding } = inspectDeployment(before, DOCTOR_CHECKS, {});
  const errors = report.findings.filter(({ severity }) => severity === "error");
  const failed = errors.flatMap(({ id }) => pathsByFinding.get(id) ?? []).flatMap(listPathEnds);
  return {
    findings: new Map(report.findings.map((finding) => [finding.id, finding])),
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
function runStatus(recording: MutationRecording, lost: readonly WorkingFlow[], run: RunName): StatusRun {
  const { before, after } = recording;
  const { report, pathsByFinding } = inspectMutation(recording)[run];
  const findings = report.findings.filter((finding) => {
    const broken = pathsByFinding.get(finding.id);
    if (broken !== undefined && hasAffectedPath(before, broken, lost)) return true;
    // A warning counts only with its paths. A renamed row changes its ID, and a path can change its cause.
    if (broken !== undefined && finding.severity !== "error") return false;
    // Only the first fault of each path is reported, so a new error can replace another without lowering the state.
    if (broken?.length && broken.every((paths) => hadError(before, paths))) return false;
    return isWorse(finding, findEarlierFinding(before, finding));
  });
  const { state } = summarizeStatus(deriveStatus(after, { ...report, findings }));
  const isIncomplete = report.skipped.some(({ failed }) => failed);
  const severities = findings.map(({ severity }) => severity);
  const faults = groupByCause(
    after,
    findings.filter((finding) => getFindingState(finding) !== "healthy"),
  );
  return {
    state,
    exitStatus: decideExitStatus(severities, isIncomplete, "error"),
    countsLoss: Object.values(report.losses ?? {}).some((count) => count > 0),
    listsLoss: findings.some(({ grade }) => grade !== undefined),
    faults,
  };
}

/** Finds the same finding before a mutation. Its ID changes if one of its rows is renamed. */
function findEarlierFinding(before: DeploymentState, { id, code, rows }: DoctorFinding) {
  const { findings } = inspectBaseline(before);
  const isRenamed = (old: DoctorFinding) =>
    old.code === code &&
    old.rows.length === rows.length &&
    old.rows.every(({ uuid }, i) => uuid === rows[i]?.uuid) &&
    old.rows.some(({ name }, i) => name !== rows[i]?.name);
  return findings.get(id) ?? [...findings.values()].find(isRenamed);
}

function isWorse(finding: DoctorFinding, old: DoctorFinding | undefined): boolean {
  if (old === undefined) return true;
  return getFindingState(finding) !== getFindingState(old) && getFindingState(old) !== "failed";
}
