/** Applies all judges to the recording of a mutation. */
import { UNKNOWABLE_SETTINGS } from "./accepted-states.ts";
import {
  containsEnd,
  describeVerdicts,
  findUnnamedFlows,
  formatPath,
  isRefutedByFlow,
  isReportedByStatus,
  listBrokenPaths,
  listLostPaths,
  listNewlyBrokenPaths,
} from "./judge.ts";
import { judgeAssertions } from "./judge-assertions.ts";
import type { StatusJudgement, StatusStates } from "./judge-status.ts";
import { computeStates, judgeStatus, STATUS_MISSES } from "./judge-status.ts";
import { judgeZoneViews } from "./judge-zone-views.ts";
import type { LimitName } from "./limits.ts";
import type { WorkingFlow } from "./mutation-testbed.ts";
import type { MutationRecording } from "./record-mutation.ts";
import { hasRedirectedEnd, hasUnlistedNexthop } from "./removed-networks.ts";

/** The violations of a requirement, with their descriptions. */
export const MISSES = {
  "not-named": "the comparison omits the path of a lost flow",
  "not-reported": "flows are lost, but the status has neither an error nor a broken path",
  "false-alarm": "a path becomes broken, but its flows work",
  "false-claim": "one zone's view has a claim that is not confirmed",
  "wrong-assertion": "a packet refutes the result of an assertion",
  ...STATUS_MISSES,
} as const;

export type Miss = keyof typeof MISSES;

/** `harmless` means that no flow is lost, and no path becomes broken. `LIMITS` and `MISSES` describe the others. */
type Outcome = "harmless" | Miss | LimitName;

export interface Judgement {
  readonly outcome: Outcome;
  /** The evidence for the outcome. */
  readonly detail: string;
  /** Whether any packet is lost, even if an excuse applies. */
  readonly isOutage: boolean;
  readonly states: StatusStates;
  readonly lostFlows: number;
  readonly viewPaths: number;
  readonly assertions: number;
  /** The claims of one zone's view that neither the lost flows nor the view of all zones support. */
  readonly falseClaims: readonly string[];
  /** The results of assertions that a real packet refutes. */
  readonly wrongAssertions: readonly string[];
  /** null if an excuse applies to all lost flows. */
  readonly status: StatusJudgement | null;
  /** The excuses in addition to the outcome, once for each use. */
  readonly excuses: readonly LimitName[];
}

type PathJudgement = Pick<Judgement, "outcome"> & Partial<Judgement>;

export function judgeMutation(recording: MutationRecording): Judgement {
  const { mutation, failed, restored } = recording;
  const isVmPort = mutation.kind === "vm-port";
  const paths = judgePaths(recording);
  // An excused loss confirms no claim of a view.
  const lost = isVmPort || paths.outcome === "rehashed" ? [] : recording.lost;
  const views = judgeZoneViews(recording.before, recording.after, mutation, lost, recording.stopped);
  const assertions = judgeAssertions({ ...recording, lost: isVmPort ? [] : restored });
  const excuses = [...(paths.excuses ?? []), ...views.excuses, ...assertions.excuses];
  if (restored.length > 0 && restored.length < failed.length) excuses.push("moved-by-undo");
  return {
    detail: "",
    ...paths,
    isOutage: failed.length > 0 || recording.lost.length > 0,
    states: computeStates(recording),
    lostFlows: paths.outcome === "unknowable" || paths.outcome === "unlisted-nexthop" ? 0 : lost.length,
    viewPaths: views.count,
    assertions: assertions.count,
    falseClaims: views.falseClaims,
    wrongAssertions: assertions.wrong,
    status: judgeStatusOf(recording, paths.outcome),
    excuses,
  };
}

/** Lists the requirements that a judgement violates. */
export function listMisses({ outcome, falseClaims, wrongAssertions, status }: Judgement): Miss[] {
  const misses = [outcome].filter((name): name is Miss => name in MISSES);
  if (falseClaims.length > 0) misses.push("false-claim");
  if (wrongAssertions.length > 0) misses.push("wrong-assertion");
  return [...misses, ...(status?.misses.map(({ name }) => name) ?? [])];
}

function judgeStatusOf(recording: MutationRecording, outcome: Outcome): StatusJudgement | null {
  if (outcome === "discarded" || outcome === "vm-port" || outcome === "rehashed") return null;
  const lost = recording.lost.filter((flow) => !isRehashed(recording, flow));
  return judgeStatus(recording, lost, outcome === "never-worked" || outcome === "no-host");
}

function isRehashed({ before, after, unreliable }: MutationRecording, flow: WorkingFlow): boolean {
  return unreliable.includes(flow) && findUnnamedFlows(before, after, [flow]).omitted.length > 0;
}

function judgePaths(recording: MutationRecording): PathJudgement {
  const { mutation, before, after, working, failed, restored, lost, tested } = recording;
  if (failed.length > 0 && restored.length === 0) return { outcome: "discarded" };
  const broken = listNewlyBrokenPaths(before, after);
  const refuted = broken.find((path) => working.some((flow) => isRefutedByFlow(after, path, flow)));
  if (refuted !== undefined) return { outcome: "false-alarm", detail: refuted.description };
  if (lost.length > 0) return mutation.kind === "vm-port" ? { outcome: "vm-port" } : judgeLosses(recording);
  if (broken.length === 0) return judgeStoppedPaths(recording);
  // A partly broken path still carries some of its flows.
  const intact = tested.find(({ path, works }) =>
    path.isPartial ? !works.includes(false) : works.includes(true),
  );
  if (intact !== undefined) return { outcome: "false-alarm", detail: intact.path.description };
  const detail = (tested[0]?.path ?? broken[0])?.description ?? "";
  return { outcome: tested.length > 0 ? "never-worked" : "no-host", detail };
}

/** Excuses the paths that the comparison reports as lost without a lost flow. Each excuse has a limit. */
function judgeStoppedPaths({ before, after, hosts, working, failed }: MutationRecording): PathJudgement {
  const stopped = listLostPaths(before, after);
  if (stopped[0] === undefined) return { outcome: "harmless" };
  const servers = [...hosts, ...[...working, ...failed].map(({ server }) => server)];
  const testable = stopped.filter(
    ({ source, destination }) =>
      hosts.some((host) => containsEnd(source, host)) &&
      servers.some((server) => containsEnd(destination, server)),
  );
  if (testable[0] === undefined) return { outcome: "no-host", detail: formatPath(stopped[0]) };
  // The fault of a partly broken path can affect all of its hosts, so that only unused addresses are lost.
  const damaged = new Set(listBrokenPaths(before).map(formatPath));
  return testable.every((path) => damaged.has(formatPath(path)))
    ? { outcome: "never-worked", detail: formatPath(testable[0]) }
    : { outcome: "unconfirmed-loss", detail: formatPath(testable[0]) };
}

function judgeLosses(recording: MutationRecording): PathJudgement {
  const { mutation, before, after, lost } = recording;
  const { unknown, omitted } = findUnnamedFlows(before, after, lost);
  const rehashed = lost.filter((flow) => isRehashed(recording, flow));
  if (rehashed.length === lost.length) return { outcome: "rehashed" };
  const report = (outcome: Outcome, [example]: readonly WorkingFlow[]): PathJudgement => ({
    outcome,
    detail: example
      ? `${JSON.stringify(example.flow)}\n    before: ${describeVerdicts(before, example)}\n    after: ${describeVerdicts(after, example)}`
      : "",
    excuses: [
      ...unknown.map(() => "unknown-flows" as const),
      ...(rehashed.length > 0 ? (["rehashed"] as const) : []),
    ],
  });
  const missed = omitted.filter((flow) => !rehashed.includes(flow));
  if (missed.length > 0) return report("not-named", missed);
  // The status cannot report a path whose verdict is unknown, or whose network no row declares.
  const certain = lost.filter(
    (flow) => !unknown.includes(flow) && !rehashed.includes(flow) && !hasRedirectedEnd(before, after, flow),
  );
  if (mutation.kind === "fault" && certain.length > 0 && !isReportedByStatus(before, after, certain))
    return report("not-reported", certain);
  const isUnknowable = Object.values(UNKNOWABLE_SETTINGS).flat().includes(recording.setting);
  if (isUnknowable && unknown.length === lost.length) return { outcome: "unknowable" };
  if (lost.every((flow) => unknown.includes(flow) && hasUnlistedNexthop(before, after, flow)))
    return { outcome: "unlisted-nexthop", excuses: ["unknown"] };
  return report(unknown.length > 0 ? "unknown" : "reported", unknown);
}
