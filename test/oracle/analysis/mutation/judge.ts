/** Compares the reachability analysis and the checks with the flows that a mutation has lost. */
import type { DoctorFinding } from "#analysis/doctor/index";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { inspectDeployment } from "#analysis/doctor/run/run-checks";
import type { LossGrade, PathNetwork, PathSet } from "#analysis/paths/paths";
import { isBroken } from "#analysis/paths/paths";
import { analyzeReachability, compareReachability } from "#analysis/reachability/index";
import type { DeploymentStatus, HealthState } from "#analysis/status/health";
import { deriveStatus } from "#analysis/status/status";
import { memoizeByIdentity } from "#core/model/index";
import { parseAddress, parsePrefix, prefixContains } from "#core/net/prefix";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { FlowEnd, WorkingFlow } from "./mutation-testbed.ts";

export interface PathEnds {
  readonly source: PathNetwork;
  readonly destination: PathNetwork;
}

/** A path that is broken or partly broken. */
export interface BrokenPath extends PathEnds {
  readonly isPartial: boolean;
  readonly description: string;
}

const analyze = memoizeByIdentity(analyzeReachability);
const compare = memoizeByIdentity((before: DeploymentState) =>
  memoizeByIdentity((after: DeploymentState) => compareReachability(before, after)),
);

/**
 * The lost flows for which `compareReachability` reports an unknown effect, and those that it omits. A path that has
 * disappeared with the grade `unknown`, as after the rename of its zone, does not count as a report of a flow.
 */
export function findUnnamedFlows(
  before: DeploymentState,
  after: DeploymentState,
  lost: readonly WorkingFlow[],
) {
  const changes = lost.length === 0 ? [] : compare(before)(after);
  const reports = changes.filter(({ effect, grade }) => effect !== "lost" || grade !== "unknown");
  const isNamed = (flow: WorkingFlow, effect: string) =>
    reports.some((change) => change.effect === effect && hasFlow(change, flow));
  const others = lost.filter((flow) => !isNamed(flow, "lost"));
  return {
    unknown: others.filter((flow) => isNamed(flow, "unknown")),
    omitted: others.filter((flow) => !isNamed(flow, "unknown")),
  };
}

/** Lists the grades that the comparison gives to the paths that contain a flow. */
export function listGrades(before: DeploymentState, after: DeploymentState, flow: WorkingFlow): LossGrade[] {
  return compare(before)(after).flatMap((change) => (hasFlow(change, flow) && change.grade) || []);
}

export function hasNarrowedPath(before: DeploymentState, after: DeploymentState): boolean {
  return compare(before)(after).some(({ grade }) => grade === "narrowed");
}

/**
 * Checks whether the status reports a mutation. A generated deployment can have errors of its own, so an error counts
 * only if it is new. A warning counts only with its broken paths, which must be new or contain a lost flow.
 */
export function isReportedByStatus(
  before: DeploymentState,
  after: DeploymentState,
  lost: readonly WorkingFlow[],
): boolean {
  const { report, pathsByFinding } = inspectDeployment(after, DOCTOR_CHECKS, {});
  const broken = report.findings.flatMap(({ id }) => pathsByFinding.get(id) ?? []);
  if (hasAffectedPath(before, broken, lost))
    return listStates(deriveStatus(after, report)).some(
      (state) => state === "failed" || state === "degraded",
    );
  const oldErrors = listErrors(before);
  return listErrors(after).some((error) => !oldErrors.includes(error));
}

/** Checks whether any of some broken paths was not broken before a mutation, or contains a lost flow. */
export function hasAffectedPath(
  before: DeploymentState,
  broken: readonly PathSet[],
  lost: readonly WorkingFlow[],
): boolean {
  const old = new Set(listBrokenPaths(before).map(formatPath));
  const isNew = ({ sources, destinations }: PathSet) =>
    sources.some((source) =>
      destinations.some((destination) => !old.has(formatPath({ source, destination }))),
    );
  return broken.some((set) => isNew(set) || lost.some((flow) => hasFlow(set, flow)));
}

/** Lists the states of all parts. The testbed is not probed, so a zone's unknown state would hide a degraded stage. */
export function listStates({ ic, zones, transits }: DeploymentStatus): HealthState[] {
  return [ic, ...zones.flatMap(({ steps }) => steps), ...transits].map(({ state }) => state);
}

/** Lists the paths that are broken after a mutation, and were not broken before it. */
export function listNewlyBrokenPaths(before: DeploymentState, after: DeploymentState): BrokenPath[] {
  const old = new Set(listBrokenPaths(before).map(formatPath));
  return listBrokenPaths(after).filter((path) => !old.has(formatPath(path)));
}

/** Lists the paths that the comparison reports as lost, and that are not broken, such as newly blocked ones. */
export function listStoppedPaths(before: DeploymentState, after: DeploymentState): PathEnds[] {
  return compare(before)(after)
    .filter((change) => change.effect === "lost" && !isBroken(change.after))
    .flatMap(listPathEnds);
}

/** Lists all paths that the comparison reports as lost. */
export function listLostPaths(before: DeploymentState, after: DeploymentState): PathEnds[] {
  return compare(before)(after)
    .filter(({ effect }) => effect === "lost")
    .flatMap(listPathEnds);
}

export function listPathEnds({ sources, destinations }: PathSet): PathEnds[] {
  return sources.flatMap((source) => destinations.map((destination) => ({ source, destination })));
}

/**
 * Checks whether a working flow refutes a broken path. Networks can overlap, so the flow must be on no path with
 * another verdict. A flow to a NAT address or a VIP shows nothing about the path to the host's own address.
 */
export function isRefutedByFlow(
  deployment: DeploymentState,
  { source, destination }: BrokenPath,
  flow: WorkingFlow,
): boolean {
  return (
    flow.server.addresses.every((address) => address === flow.flow.to) &&
    hasFlow({ sources: [source], destinations: [destination] }, flow) &&
    analyze(deployment).groups.every((group) => group.verdict === "broken" || !hasFlow(group, flow))
  );
}

/** Checks whether a network contains one end of a flow. A default route is too vague to count. */
export function containsEnd({ zone, prefix }: PathNetwork, end: FlowEnd): boolean {
  const network = parsePrefix(prefix);
  const addresses = end.addresses.flatMap((text) => parseAddress(text) ?? []);
  return (
    getOriginalName(zone) === end.zone &&
    network !== null &&
    network.length > 0 &&
    addresses.some((address) => prefixContains(network, address))
  );
}

/** Checks whether the analysis reports a path that contains a flow as blocked. */
export function isBlocked(deployment: DeploymentState, flow: WorkingFlow): boolean {
  return analyze(deployment).groups.some((group) => group.verdict === "blocked" && hasFlow(group, flow));
}

/** Describes the verdicts of the paths that contain a flow. */
export function describeVerdicts(deployment: DeploymentState, flow: WorkingFlow): string {
  const groups = analyze(deployment).groups.filter((group) => hasFlow(group, flow));
  return groups.map(({ verdict, causes }) => `${verdict}${formatCauses(causes)}`).join(", ") || "no path";
}

/** Lists the paths that are broken or partly broken. */
export function listBrokenPaths(deployment: DeploymentState): BrokenPath[] {
  return analyze(deployment)
    .groups.filter(({ verdict }) => isBroken(verdict))
    .flatMap(({ sources, destinations, verdict, causes }) =>
      sources.flatMap((source) =>
        destinations.map((destination) => ({
          source,
          destination,
          isPartial: verdict === "partly-broken",
          description: `${formatPath({ source, destination })} is ${verdict}${formatCauses(causes)}`,
        })),
      ),
    );
}

/** Checks whether a finding reports that a VM is unreachable in its own zone. */
export function reportsUnreachableVm({ degrades, text }: DoctorFinding, vm: string): boolean {
  return degrades === "vms-unreachable" && text.split(" ").includes(vm);
}

function listErrors(deployment: DeploymentState): string[] {
  const report = runChecks(deployment, DOCTOR_CHECKS);
  const failed = deriveStatus(deployment, report).zones.filter(({ state }) => state === "failed");
  return [
    ...report.findings.filter(({ severity }) => severity === "error").map(({ id }) => id),
    ...failed.map(({ zone }) => zone),
  ];
}

export function hasFlow(
  { sources, destinations }: PathSet,
  { client, server }: Pick<WorkingFlow, "client" | "server">,
): boolean {
  return (
    sources.some((source) => containsEnd(source, client)) &&
    destinations.some((destination) => containsEnd(destination, server))
  );
}

export function formatPath({ source, destination }: PathEnds): string {
  return [source, destination].map(({ zone, prefix }) => `${getOriginalName(zone)} ${prefix}`).join(" > ");
}

/** Returns the name that a zone has without a mutation. */
export function getOriginalName(zone: string): string {
  return zone.replace(/-renamed$/, "");
}

function formatCauses(causes: readonly { readonly text: string }[]): string {
  return causes.map(({ text }) => ` (${text})`).join("");
}
