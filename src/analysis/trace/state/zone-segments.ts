/** Splits a packet's path into one segment per zone. Each segment can be cross-checked with ovn-trace(8). */

import type { TracePacket } from "#analysis/routing/packet";
import { ICMP_ECHO_TYPES } from "#analysis/routing/packet";
import { FAULT_KINDS } from "#core/model/diagnostics/fault-kinds";
import type { ZoneView } from "#core/model/index";
import { memoizePerPass } from "#core/model/index";
import { findPeerRouterPort } from "#core/model/workloads/switch-ports";
import { hostKeys, isMacKey } from "#core/net/port-addresses";
import { formatAddress } from "#core/net/prefix";
import type { LogicalSwitchPort } from "#core/schema/nb";
import type { TraceObstacle } from "./steps.ts";

/** A packet on entry to a zone. */
interface ZoneEntry {
  readonly packet: TracePacket;
  readonly inport: string;
  readonly sourceMac: string;
  readonly destinationMac: string;
}

export interface ZoneSegment {
  readonly zone: string;
  /** The packet on entry to the zone, as an ovn-trace(8) microflow. */
  readonly microflow: string;
  readonly isReply: boolean;
  /**
   * The switch port where the packet leaves the zone or is delivered; null if the packet does not reach such
   * a port.
   */
  readonly port: string | null;
  /**
   * False if the databases do not contain enough information to determine the result, or if ovn-trace(8)
   * cannot reproduce the result.
   */
  readonly certain: boolean;
}

/** A segment that is still being traced. */
export interface OpenZoneSegment extends Pick<ZoneSegment, "zone"> {
  /** Most segments are abandoned, so the microflow is built only when one is closed. */
  readonly entry: ZoneEntry;
  /**
   * The problems found in this segment of the path. A problem is included even if it also occurred in an
   * earlier segment.
   */
  readonly obstacles: readonly TraceObstacle[];
  readonly rewritten: number;
}

/** Builds an ovn-trace(8) microflow. */
function buildMicroflow({ packet, inport, sourceMac, destinationMac }: ZoneEntry): string {
  const { source, destination, service, isReply } = packet;
  const { family } = source;
  const what =
    service === null
      ? [`icmp${family}.type==${ICMP_ECHO_TYPES[family][isReply ? 1 : 0]}`]
      : [`${service.protocol}.${isReply ? "src" : "dst"}==${service.port}`];
  return [
    `inport==${JSON.stringify(inport)}`,
    `eth.src==${sourceMac}`,
    `eth.dst==${destinationMac}`,
    `ip${family}.src==${formatAddress(source)}`,
    `ip${family}.dst==${formatAddress(destination)}`,
    "ip.ttl==64",
    ...what,
  ].join(" && ");
}

/** Returns the MAC of the host or router that is connected to a switch port. */
export const getPortMac = memoizePerPass((view: ZoneView, port: LogicalSwitchPort): string | undefined =>
  hostKeys([findPeerRouterPort(view, port)?.mac ?? "", ...port.addresses]).find(isMacKey),
);

export function closeSegment(open: OpenZoneSegment, rewritten: number, port: string | null): ZoneSegment {
  const { zone, entry } = open;
  const { isReply } = entry.packet;
  const own = open.obstacles.filter(({ cause }) => FAULT_KINDS[cause].affectsSegment);
  const isStopped = own.some(({ certain }) => certain);
  // ovn-trace(8) cannot reproduce the reverse translation that connection tracking applies to a reply.
  const isReverseTranslated = isReply && rewritten > open.rewritten;
  const certain =
    !isReverseTranslated && own.every((obstacle) => obstacle.certain) && (isStopped || port !== null);
  return { zone, microflow: buildMicroflow(entry), isReply, port: isStopped ? null : port, certain };
}
