/** The parts of a way that are in one zone each: what ovn-trace(8) can be asked about, to compare. */
import type { ZoneView } from "../model/index.ts";
import { hostKeys, isMacKey } from "../net/port-addresses.ts";
import { formatAddress } from "../net/prefix.ts";
import type { LogicalSwitchPort } from "../schema/nb.ts";
import type { TracePacket } from "./packet.ts";
import { ICMP_ECHO_TYPES } from "./packet.ts";
import { findPeerRouterPort } from "./port-lookup.ts";
import type { ObstacleCause, TraceObstacle } from "./steps.ts";

export interface ZoneSegment {
  readonly zone: string;
  /** The packet as it comes in, as ovn-trace(8) takes it. */
  readonly microflow: string;
  readonly isReply: boolean;
  /** The switch's port by which it gets out of the zone, or arrives; null: it gets to none. */
  readonly port: string | null;
  /** false: the rows don't tell it, or ovn-trace(8) can't. */
  readonly certain: boolean;
}

/** One whose end isn't known yet. */
export interface OpenZoneSegment extends Pick<ZoneSegment, "zone" | "microflow" | "isReply"> {
  /** Those that it meets here, though it may have met them before. */
  readonly obstacles: readonly TraceObstacle[];
  readonly rewritten: number;
}

/** Of those who send and get a packet; null if one of them has no MAC that is known. */
export function buildMicroflow(
  { source, destination, service, isReply }: TracePacket,
  port: string,
  from: string | undefined,
  to: string | undefined,
): string | null {
  if (from === undefined || to === undefined) return null;
  const { family } = source;
  const what =
    service === null
      ? [`icmp${family}.type==${ICMP_ECHO_TYPES[family][isReply ? 1 : 0]}`]
      : [`${service.protocol}.${isReply ? "src" : "dst"}==${service.port}`];
  return [
    `inport==${JSON.stringify(port)}`,
    `eth.src==${from}`,
    `eth.dst==${to}`,
    `ip${family}.src==${formatAddress(source)}`,
    `ip${family}.dst==${formatAddress(destination)}`,
    "ip.ttl==64",
    ...what,
  ].join(" && ");
}

/** The MAC of who is behind a switch's port. */
export function getPortMac(view: ZoneView, port: LogicalSwitchPort): string | undefined {
  return hostKeys([findPeerRouterPort(view, port)?.mac ?? "", ...port.addresses]).find(isMacKey);
}

/** What logical flows don't know: it is up to chassis, or to other zones. */
const NON_LOGICAL_FLOW_CAUSES: readonly ObstacleCause[] = [
  "arp-dropped",
  "port-not-bound",
  "no-southbound-port-binding",
  "gateway-router",
  "no-gateway-chassis",
  "gateway-not-bound",
  "gateway-not-interconn",
  "no-tunnel",
  // Each zone by itself passes it on.
  "loop",
];

export function closeSegment(open: OpenZoneSegment, rewritten: number, port: string | null): ZoneSegment {
  const { zone, microflow, isReply } = open;
  const own = open.obstacles.filter(({ cause }) => !NON_LOGICAL_FLOW_CAUSES.includes(cause));
  const isStopped = own.some(({ certain }) => certain);
  // It doesn't know which address connection tracking would put back into an answer.
  const isReverseTranslated = isReply && rewritten > open.rewritten;
  const certain = !isReverseTranslated && own.every((one) => one.certain) && (isStopped || port !== null);
  return { zone, microflow, isReply, port: isStopped ? null : port, certain };
}
