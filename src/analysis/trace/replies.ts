/** Checks that a reply belongs to the connection that the client opened. */
import { formatAddress, isSameAddress } from "#core/net/prefix";
import type { TracePacket } from "../routing/packet.ts";
import type { TraceStep } from "./steps.ts";
import type { TraceState } from "./trace-state.ts";
import { addObstacle, listTranslationSteps } from "./trace-state.ts";

/**
 * Records a problem if the addresses or the port of a delivered reply differ from what the client expects.
 * @param expected the client's original request, reversed
 * @param request the final state of the request
 */
export function checkReplyAddresses(
  reply: TraceState,
  expected: TracePacket,
  request: TraceState,
): TraceState {
  if (reply.deliveredTo === null) return reply;
  const { packet } = reply;
  const isMisdirected = !isSameAddress(packet.destination, expected.destination);
  if (!isMisdirected && formatSource(packet) === formatSource(expected)) return reply;
  const effect = isMisdirected
    ? `the reply goes to ${formatAddress(packet.destination)} instead of ${formatAddress(expected.destination)}`
    : `the reply arrives from ${formatSource(packet)} instead of ${formatSource(expected)}`;
  const [requestOnly, replyOnly] = [findUnpairedStep(request, reply), findUnpairedStep(reply, request)];
  const step = requestOnly ?? replyOnly;
  if (step === undefined) return addObstacle(reply, { cause: "reply-mismatch", text: effect });
  const isTcpData = packet.service?.protocol === "tcp" && reply.canCreateConnection;
  const action =
    requestOnly !== undefined
      ? "translates the request but not the reply"
      : `translates the reply${isTcpData ? " after the TCP handshake" : ""}`;
  const text = `${step.kind === "nat" ? "NAT rule" : "load balancer"} ${step.row.name} ${action}, so ${effect}`;
  return addObstacle(reply, { cause: "reply-mismatch", text, row: step.row, zone: step.zone });
}

/**
 * Finds an address translation that occurs on only one of two paths. The translation can come from a NAT rule
 * or a load balancer.
 */
function findUnpairedStep(trace: TraceState, other: TraceState): TraceStep | undefined {
  const paired = listTranslationSteps(other).map(({ row }) => row.uuid);
  return listTranslationSteps(trace).find(({ row }) => !paired.includes(row.uuid));
}

function formatSource({ source, service }: TracePacket): string {
  return service === null ? formatAddress(source) : `${formatAddress(source)} port ${service.port}`;
}
