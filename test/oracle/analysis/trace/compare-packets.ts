/** Compares `tracePacket` with the packet oracle. */
import { expect } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import type { PacketPath, TraceResult } from "#analysis/trace/index";
import { findTraceEndpoints, tracePacket } from "#analysis/trace/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { readLabState } from "#test/harness/deployment/lab-state";
import type { PacketHeader } from "#test/harness/packets/frames";
import type {
  FlowOutcome,
  PacketDeployment,
  PacketFlow,
  PacketOracle,
} from "#test/harness/packets/packet-oracle";

type DirectionName = "forward" | "return";

export interface FlowComparison {
  readonly flow: PacketFlow;
  readonly packets: FlowOutcome;
  readonly trace: TraceResult;
  /** `ambiguous` means that the verdict depends on a hash, so one flow can neither confirm nor refute it. */
  readonly result: "agreement" | "ambiguous" | "unknown" | "wrong verdict" | "wrong address";
}

/** Sets up a deployment, and then sends and traces each flow. */
export async function compareFlows(
  oracle: PacketOracle,
  deployment: PacketDeployment,
  flows: readonly PacketFlow[],
): Promise<FlowComparison[]> {
  await oracle.deploy(deployment);
  return compareDeployedFlows(oracle, flows);
}

/** Sends and traces each flow in the oracle's current deployment. */
export async function compareDeployedFlows(
  oracle: PacketOracle,
  flows: readonly PacketFlow[],
): Promise<FlowComparison[]> {
  const state = await readLabState(oracle.lab);
  const comparisons: FlowComparison[] = [];
  for (const flow of flows) {
    const [packets, trace] = [await oracle.send(flow), traceFlow(state, flow)];
    comparisons.push({ flow, packets, trace, result: classify(packets, trace) });
  }
  return comparisons;
}

/**
 * Asserts that a flow has the expected outcome, and that `trace` reports the same verdict and addresses.
 *
 * @example await expectAgreement(oracle, twoZoneDeployment(commands), flow, "unreachable");
 */
export async function expectAgreement(
  oracle: PacketOracle,
  deployment: PacketDeployment,
  flow: PacketFlow,
  verdict: "reachable" | "unreachable",
): Promise<void> {
  for (const comparison of await compareFlows(oracle, deployment, [flow])) {
    const actual = { works: comparison.packets.works, result: comparison.result };
    expect(actual, formatComparison(comparison)).toEqual({
      works: verdict === "reachable",
      result: "agreement",
    });
  }
}

/** Lists the errors and warnings of `doctor` in the oracle's current deployment, or all findings with a code. */
export async function listFindings(oracle: PacketOracle, selected?: string): Promise<string[]> {
  return runChecks(await readLabState(oracle.lab), DOCTOR_CHECKS)
    .findings.filter(({ code, severity }) =>
      selected === undefined ? severity !== "note" : code === selected,
    )
    .map(({ code, severity, zone }) => `${code} ${severity} in ${zone}`);
}

function traceFlow(state: DeploymentState, { from, to, protocol, port = 0 }: PacketFlow): TraceResult {
  const [[source], [target]] = [findTraceEndpoints(state, from), findTraceEndpoints(state, to)];
  const result =
    source && target && tracePacket(state, source, target, protocol === "icmp" ? null : { protocol, port });
  if (!result) throw new Error(`cannot trace from ${from} to ${to}`);
  return result;
}

function classify({ works, request, reply }: FlowOutcome, trace: TraceResult): FlowComparison["result"] {
  if (trace.verdict === "unknown" || trace.verdict === "external") return "unknown";
  if (trace.verdict === (works ? "unreachable" : "reachable")) return "wrong verdict";
  if (!isPredicted(request, trace, "forward") || !isPredicted(reply, trace, "return")) return "wrong address";
  return trace.verdict === "ambiguous" ? "ambiguous" : "agreement";
}

/**
 * Checks whether any traced path ends with the addresses that a host received. The trace predicts addresses
 * only for reachable paths. If a direction has no reachable path, the check always passes.
 */
function isPredicted(seen: PacketHeader | null, trace: TraceResult, name: DirectionName): boolean {
  const direction = trace[name];
  if (seen === null || direction.paths.every(({ verdict }) => verdict !== "reachable")) return true;
  // The reply paths can start at different backends, but the trace reports only the first starting point.
  const backends = new Set(direction.paths.map(({ steps }) => steps[0]?.row.uuid));
  return (
    backends.size > 1 ||
    direction.paths.some(
      (path) => formatFinalAddresses(trace, name, path) === `${seen.source} > ${seen.destination}`,
    )
  );
}

function formatFinalAddresses(trace: TraceResult, name: DirectionName, { steps }: PacketPath): string {
  const { source, destination } = trace[name];
  const addresses = { source, destination };
  for (const step of steps) {
    if (step.kind === "nat") addresses[step.side] = step.to;
    // A load balancer rewrites the destination of a request and the source of a reply.
    if (step.kind === "load-balancer") addresses[name === "forward" ? "destination" : "source"] = step.to;
  }
  return `${addresses.source} > ${addresses.destination}`;
}

/**
 * Lists the reasons why a packet is blocked in a trace. Returns the definite reasons if `certain` is true,
 * and the possible reasons otherwise.
 */
export function listCauses(trace: TraceResult, certain: boolean): string[] {
  const obstacles = [...trace.forward.paths, ...trace.return.paths].flatMap((path) => path.obstacles);
  return [
    ...new Set(obstacles.filter((obstacle) => obstacle.certain === certain).map(({ cause }) => cause)),
  ].sort();
}

/** Formats a flow with two results: the result of sending real packets and the result of `trace`. */
export function formatComparison({ flow, packets, trace, result }: FlowComparison): string {
  const formatHeader = (header: PacketHeader | null) =>
    header === null
      ? "nothing"
      : `${header.source} > ${header.destination} (ports ${header.sourcePort} > ${header.destinationPort})`;
  const formatPaths = (name: DirectionName) =>
    trace[name].paths.map((path) => {
      const obstacles = path.obstacles.map(({ text }) => `; ${text}`).join("");
      return `    ${name} ${path.verdict}: ${formatFinalAddresses(trace, name, path)}${obstacles}`;
    });
  return [
    `${result}: ${JSON.stringify(flow)}`,
    `  packets: ${packets.works ? "reachable" : `failed at ${packets.failedAt}`}`,
    `    server saw ${formatHeader(packets.request)}`,
    `    client saw ${formatHeader(packets.reply)}`,
    `  trace: ${trace.verdict}`,
    ...new Set([...formatPaths("forward"), ...formatPaths("return")]),
  ].join("\n");
}

/**
 * Formats a deployment. Commands that only connect ports are omitted, because the connections can be inferred
 * from the names.
 */
export function formatDeployment({ encapsulations, hosts, steps }: PacketDeployment): string {
  return [
    `encapsulations: ${JSON.stringify(encapsulations ?? {})}`,
    `hosts: ${hosts.map(({ name, chassis }) => `${name} on ${chassis ?? "the uplink"}`).join(", ")}`,
    ...steps
      .flat()
      .filter((command) => !/^\S+ (l[rs]-add|lsp-add|lsp-set-\w+ (?!localnet\d localnet))/.test(command)),
  ].join("\n");
}
