/** The packet that is being traced, and the packet fields that match expressions can test. */
import type { ZoneView } from "#core/model/index";
import { memoizeByIdentity, memoizePerPass } from "#core/model/index";
import type { Address } from "#core/net/prefix";
import type { FieldValue, MatchContext } from "./match-expression.ts";
import { PACKET_TYPE_PREDICATES } from "./match-fields.ts";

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
  readonly isArp?: boolean | undefined;
  readonly isReply: boolean;
  /** Set if the packet stands for all requests with its addresses and service, instead of a typical one. */
  readonly header?: HeaderValues | undefined;
}

/**
 * Narrows a set of requests. Every field that is omitted can have any value, and a null service stands for all
 * protocols except TCP and UDP. An obstacle is certain only if the configuration stops every request of the set.
 */
export interface HeaderValues {
  readonly ipProtocol?: number;
  readonly isEcho?: boolean;
  readonly sourcePort?: number;
}

/** Ingress and egress port names. An omitted port is unknown. */
export interface LogicalPorts {
  readonly inport?: string;
  readonly outport?: string;
}

/** ICMP types of echo request and echo reply, by address family. */
export const ICMP_ECHO_TYPES = { 4: [8, 0], 6: [128, 129] } as const;

export const IP_PROTOCOLS = { icmp4: 1, igmp: 2, tcp: 6, udp: 17, gre: 47, icmp6: 58, sctp: 132 } as const;

/** The range of ephemeral ports that an operating system can assign to a client (RFC 6056). */
const CLIENT_PORTS = { min: 1024, max: 65_535 };

/** Converts a request to its reply, or a reply to its request. */
export function reversePacket({
  source,
  destination,
  service,
  isArp,
  isReply,
  header,
}: TracePacket): TracePacket {
  return { source: destination, destination: source, service, isArp, isReply: !isReply, header };
}

/** Returns the IP protocol of a packet, or undefined if it stands for several protocols. */
export function getIpProtocol({ source, service, header }: TracePacket): number | undefined {
  if (service !== null) return IP_PROTOCOLS[service.protocol];
  return header === undefined ? IP_PROTOCOLS[`icmp${source.family}`] : header.ipProtocol;
}

/** Checks whether a packet is known to be an ICMP echo request or reply. */
export function isEcho({ service, header }: TracePacket): boolean {
  return service === null && (header === undefined || header.isEcho === true);
}

export function buildMatchContext(view: ZoneView, packet: TracePacket, ports: LogicalPorts): MatchContext {
  const get = (name: string) =>
    name === "inport" || name === "outport" ? ports[name] : getPacketFields(packet).get(name);
  return { fields: { get }, resolveSet: (name) => resolveNamedSet(view, name) };
}

/** Returns a context in which only the ports are known. */
export function buildPortContext(view: ZoneView, ports: LogicalPorts): MatchContext {
  const get = (name: string) => (name === "inport" || name === "outport" ? ports[name] : undefined);
  return { fields: { get }, resolveSet: (name) => resolveNamedSet(view, name) };
}

type PacketField = readonly [string, FieldValue | undefined];

const getPacketFields = memoizeByIdentity(
  (packet: TracePacket) =>
    new Map([...FALSE_PREDICATES, ...(packet.isArp === true ? ARP_FIELDS : buildIpFields(packet))]),
);

/** Traced IP packets are routed unicast packets, so a predicate is false unless the packet's own fields override it. */
const FALSE_PREDICATES = PACKET_TYPE_PREDICATES.map(([name]): PacketField => [name, false]);

const ETHERNET_TYPES = { 4: 0x800, 6: 0x86dd, arp: 0x806 } as const;

const ARP_FIELDS: readonly PacketField[] = [
  ["arp", true],
  ["eth.type", ETHERNET_TYPES.arp],
  ["eth.bcast", undefined],
  ["eth.mcast", undefined],
  ...["ip.is_frag", "ip.first_frag", "ip.later_frag"].map((name): PacketField => [name, false]),
];

function buildIpFields(packet: TracePacket): PacketField[] {
  const { source, destination, service, isReply, header } = packet;
  const { family } = source;
  const protocol = getIpProtocol(packet);
  const hasProtocol = (number: number) => (protocol === undefined ? undefined : protocol === number);
  const isIcmp = hasProtocol(IP_PROTOCOLS[`icmp${family}`]);
  const fields: PacketField[] = [
    ["ip", true],
    [`ip${family}`, true],
    ["eth.type", ETHERNET_TYPES[family]],
    [`ip${family}.src`, source],
    [`ip${family}.dst`, destination],
    ["ip.proto", protocol],
    ["icmp", isIcmp],
    [`icmp${family}`, isIcmp],
    ["igmp", family === 4 && hasProtocol(IP_PROTOCOLS.igmp)],
    ["tcp", service?.protocol === "tcp"],
    ["udp", service?.protocol === "udp"],
    ["sctp", hasProtocol(IP_PROTOCOLS.sctp)],
  ];
  if (isEcho(packet))
    fields.push([`icmp${family}.type`, ICMP_ECHO_TYPES[family][isReply ? 1 : 0]], [`icmp${family}.code`, 0]);
  if (service !== null)
    fields.push(
      [`${service.protocol}.${isReply ? "src" : "dst"}`, service.port],
      [`${service.protocol}.${isReply ? "dst" : "src"}`, header ? header.sourcePort : CLIENT_PORTS],
    );
  return fields;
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
