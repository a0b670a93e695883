/** Checks that a reply belongs to the connection that the client opened. */
import { formatAddress, isSameAddress } from "#core/net/prefix";
import type { TracePacket } from "../routing/packet.ts";
import type { TraceStep } from "./state/steps.ts";
import type { TraceState } from "./state/trace-state.ts";
import { addObstacle, listTranslationSteps } from "./state/trace-state.ts";

/**
 * Records a problem if the addresses or the port of a reply differ from what the client expects.
 * @param expected the client's original request, reversed
 * @param request the final state of the request
 */
export function checkReplyAddresses(
  reply: TraceState,
  expected: TracePacket,
  request: TraceState,
): TraceState {
  const isUnmatched = lacksConnection(reply, request);
  if (reply.deliveredTo === null && !isUnmatched && !leavesOvnUntranslated(reply, request)) return reply;
  const { packet } = reply;
  const isMisdirected = !isUnmatched && !isSameAddress(packet.destination, expected.destination);
  if (!isMisdirected && formatSource(packet) === formatSource(expected)) return reply;
  const effect = isMisdirected
    ? `the reply goes to ${formatAddress(packet.destination)} instead of ${formatAddress(expected.destination)}`
    : `the reply arrives from ${formatSource(packet)} instead of ${formatSource(expected)}`;
  // The client's zone cannot reverse its translations if another zone has changed the source of the reply.
  const ignoredZone = isUnmatched ? reply.zone.name : undefined;
  const requestOnly = findUnpairedStep(request, reply, ignoredZone);
  const step = requestOnly ?? findUnpairedStep(reply, request, ignoredZone);
  if (step === undefined)
    return isUnmatched ? reply : addObstacle(reply, { cause: "reply-mismatch", text: effect });
  const isTcpData = packet.service?.protocol === "tcp" && reply.canCreateConnection;
  const action =
    requestOnly !== undefined
      ? "translates the request but not the reply"
      : `translates the reply${isTcpData ? " after the TCP handshake" : ""}`;
  const text = `${step.kind === "nat" ? "NAT rule" : "load balancer"} ${step.row.name} ${action}, so ${effect}`;
  const obstacles = isUnmatched ? reply.obstacles.slice(0, -1) : reply.obstacles;
  return addObstacle(
    { ...reply, obstacles },
    { cause: "reply-mismatch", text, row: step.row, zone: step.zone },
  );
}

/** Checks whether a reply to an SNAT address ends in the client's zone because it matches no connection. */
function lacksConnection({ obstacles, zone }: TraceState, request: TraceState): boolean {
  const last = obstacles.at(-1);
  const isAtRouter = last?.cause === "not-translated" && last.row?.table === "Logical_Router";
  return isAtRouter && zone.name === request.steps[0]?.zone;
}

/**
 * Checks whether a reply leaves OVN in the client's zone after another zone has translated the request, but
 * has not reversed that translation for the reply.
 */
function leavesOvnUntranslated(reply: TraceState, request: TraceState): boolean {
  const zone = reply.zone.name;
  if (reply.obstacles.at(-1)?.cause !== "leaves-ovn" || zone !== request.steps[0]?.zone) return false;
  const step = findUnpairedStep(request, reply);
  return step !== undefined && step.zone !== zone;
}

/**
 * Finds an address translation that occurs on only one of two paths. The translation can come from a NAT rule
 * or a load balancer.
 */
function findUnpairedStep(trace: TraceState, other: TraceState, ignoredZone?: string): TraceStep | undefined {
  const paired = listTranslationSteps(other).map(({ row }) => row.uuid);
  return listTranslationSteps(trace).find(
    ({ row, zone }) => zone !== ignoredZone && !paired.includes(row.uuid),
  );
}

function formatSource({ source, service }: TracePacket): string {
  return service === null ? formatAddress(source) : `${formatAddress(source)} port ${service.port}`;
}
