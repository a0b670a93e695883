/** The packet that is being traced, and the packet fields that match expressions can test. */
import type { ZoneView } from "#core/model/index";
import { memoizeByIdentity, memoizePerPass } from "#core/model/index";
import type { Address } from "#core/net/prefix";
import type { FieldValue, MatchContext } from "./match-expression.ts";

/** The protocol and the destination port of a traced request. */
export interface TraceService {
  readonly protocol: "tcp" | "udp";
  readonly port: number;
}

export interface TracePacket {
  readonly source: Address;
  readonly destination: Address;
  /** null for an ICMP echo. */
  readonly service: TraceService | null;
  /** Whether this is an ARP packet for the destination address instead of an IP packet. */
  readonly isArp?: boolean;
  readonly isReply: boolean;
}

/** Ingress and egress port names. An omitted port is unknown. */
export interface LogicalPorts {
  readonly inport?: string;
  readonly outport?: string;
}

/** ICMP types of echo request and echo reply, by address family. */
export const ICMP_ECHO_TYPES = { 4: [8, 0], 6: [128, 129] } as const;

const IP_PROTOCOL_NUMBERS = { tcp: 6, udp: 17 } as const;

/** The range of ephemeral ports that an operating system can assign to a client (RFC 6056). */
const CLIENT_PORTS = { min: 1024, max: 65_535 };

/** Converts a request to its reply, or a reply to its request. */
export function reversePacket(packet: TracePacket): TracePacket {
  const { source, destination, isReply } = packet;
  return { ...packet, source: destination, destination: source, isReply: !isReply };
}

export function buildMatchContext(view: ZoneView, packet: TracePacket, ports: LogicalPorts): MatchContext {
  const get = (name: string) =>
    name === "inport" || name === "outport" ? ports[name] : getPacketFields(packet).get(name);
  return { fields: { get }, resolveSet: (name) => resolveNamedSet(view, name) };
}

const getPacketFields = memoizeByIdentity(
  (packet: TracePacket) => new Map(packet.isArp === true ? ARP_FIELDS : buildIpFields(packet)),
);

const ARP_FIELDS: readonly (readonly [string, FieldValue])[] = [
  ["arp", true],
  ...["ip", "ip4", "ip6", "nd", "icmp", "icmp4", "icmp6", "tcp", "udp", "sctp"].map(
    (name) => [name, false] as const,
  ),
];

function buildIpFields(packet: TracePacket): readonly (readonly [string, FieldValue])[] {
  const { source, destination, service, isReply } = packet;
  const { family } = source;
  const protocol = service?.protocol;
  const echo = ICMP_ECHO_TYPES[family][isReply ? 1 : 0];
  return [
    ["ip", true],
    ["ip4", family === 4],
    ["ip6", family === 6],
    ["arp", false],
    ["nd", false],
    [`ip${family}.src`, source],
    [`ip${family}.dst`, destination],
    ["ip.proto", protocol === undefined ? (family === 4 ? 1 : 58) : IP_PROTOCOL_NUMBERS[protocol]],
    ["icmp", protocol === undefined],
    ["icmp4", protocol === undefined && family === 4],
    ["icmp6", protocol === undefined && family === 6],
    [`icmp${family}.type`, echo],
    [`icmp${family}.code`, 0],
    ["tcp", protocol === "tcp"],
    ["udp", protocol === "udp"],
    ["sctp", false],
    // Traced packets are unicast.
    ["ip4.mcast", false],
    ["eth.mcast", false],
    ["eth.bcast", false],
    ...(service === null
      ? []
      : ([
          [`${service.protocol}.${isReply ? "src" : "dst"}`, service.port],
          [`${service.protocol}.${isReply ? "dst" : "src"}`, CLIENT_PORTS],
        ] as const)),
  ];
}

/** Resolves an address set (`$NAME`) or port group (`@NAME`). Returns undefined if it does not exist. */
export const resolveNamedSet = memoizePerPass(
  ({ nb, nbIndexes, sbIndexes }: ZoneView, name: string): readonly string[] | undefined => {
    const own = name.slice(1);
    // Look in SB, because it also contains the address sets that ovn-northd derives from port groups.
    if (name.startsWith("$")) return sbIndexes.addressSetByName.get(own)?.addresses;
    const group = nbIndexes.portGroupByName.get(own);
    return group && nb.Logical_Switch_Port.follow(group.ports).map((port) => port.name);
  },
);
