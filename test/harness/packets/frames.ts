/** Encodes and decodes Ethernet frames that carry TCP, UDP or an ICMP echo, over IPv4 or IPv6. */
import { isIPv4, SocketAddress } from "node:net";

export type FlowProtocol = "tcp" | "udp" | "icmp";

/** The addresses and ports of a packet. For an ICMP echo, both ports are the echo identifier. */
export interface PacketHeader {
  readonly source: string;
  readonly sourcePort: number;
  readonly destination: string;
  readonly destinationPort: number;
}

/** The part of a packet that address translation does not change. */
export interface Segment {
  readonly protocol: FlowProtocol;
  readonly isReply: boolean;
  readonly payload: string;
  readonly tcp?: { readonly flags: number; readonly sequence: number; readonly acknowledgment: number };
}

const ETHERNET_HEADER_BYTES = 14;
const [ETHERTYPE_IPV4, ETHERTYPE_IPV6] = [0x0800, 0x86dd];
const TTL = 64;

/** Builds a frame with valid checksums, which connection tracking requires. */
export function encodeFrame(from: string, to: string, header: PacketHeader, segment: Segment): Buffer {
  const isV4 = isIPv4(header.source);
  const addresses = Buffer.concat([encodeAddress(header.source), encodeAddress(header.destination)]);
  const protocol = getProtocolNumber(segment.protocol, isV4);
  const transport = encodeTransport(header, segment, isV4);
  const hasPseudoHeader = !isV4 || segment.protocol !== "icmp";
  const pseudoHeader = hasPseudoHeader ? [addresses, encodeWords(protocol, transport.length)] : [];
  const checksumOffset = { tcp: 16, udp: 6, icmp: 2 }[segment.protocol];
  transport.writeUInt16BE(computeChecksum(...pseudoHeader, transport), checksumOffset);
  const ip = isV4
    ? encodeWords(0x4500, 20 + transport.length, 0, 0, (TTL << 8) | protocol, 0)
    : encodeWords(0x6000, 0, transport.length, (protocol << 8) | TTL);
  if (isV4) ip.writeUInt16BE(computeChecksum(ip, addresses), 10);
  const macs = Buffer.from(`${to}${from}`.replaceAll(":", ""), "hex");
  return Buffer.concat([macs, encodeWords(isV4 ? ETHERTYPE_IPV4 : ETHERTYPE_IPV6), ip, addresses, transport]);
}

/** Returns the header of a frame that carries `segment`, or null if the frame carries anything else. */
export function decodeFrame(frame: Buffer, segment: Segment): PacketHeader | null {
  const type = frame.readUInt16BE(12);
  if (type !== ETHERTYPE_IPV4 && type !== ETHERTYPE_IPV6) return null;
  const isV4 = type === ETHERTYPE_IPV4;
  const ip = frame.subarray(ETHERNET_HEADER_BYTES);
  if (ip[isV4 ? 9 : 6] !== getProtocolNumber(segment.protocol, isV4)) return null;
  const [start, size] = isV4 ? [12, 4] : [8, 16];
  const transport = ip.subarray(start + 2 * size);
  const isEcho = segment.protocol === "icmp";
  const header = {
    source: decodeAddress(ip.subarray(start, start + size)),
    sourcePort: transport.readUInt16BE(isEcho ? 4 : 0),
    destination: decodeAddress(ip.subarray(start + size, start + 2 * size)),
    destinationPort: transport.readUInt16BE(isEcho ? 4 : 2),
  };
  const expected = encodeTransport(header, segment, isV4);
  const actual = Buffer.from(transport.subarray(0, expected.length));
  const checksumOffset = { tcp: 16, udp: 6, icmp: 2 }[segment.protocol];
  if (actual.length < expected.length) return null;
  actual.writeUInt16BE(0, checksumOffset);
  return actual.equals(expected) ? header : null;
}

/** Returns the destination MAC of a frame, in lower case. */
export function getDestinationMac(frame: Buffer): string {
  return frame.toString("hex", 0, 6).replace(/..(?!$)/g, "$&:");
}

/** Returns the header of the reply to a packet. */
export function reverseHeader(header: PacketHeader): PacketHeader {
  return {
    source: header.destination,
    sourcePort: header.destinationPort,
    destination: header.source,
    destinationPort: header.sourcePort,
  };
}

function getProtocolNumber(protocol: FlowProtocol, isV4: boolean): number {
  return { tcp: 6, udp: 17, icmp: isV4 ? 1 : 58 }[protocol];
}

/** Encodes the transport header and the payload. The checksum is left zero. */
function encodeTransport(
  { sourcePort, destinationPort }: PacketHeader,
  segment: Segment,
  isV4: boolean,
): Buffer {
  const { protocol, isReply, tcp } = segment;
  const payload = Buffer.from(segment.payload);
  const withPayload = (...words: number[]) => Buffer.concat([encodeWords(...words), payload]);
  if (tcp !== undefined) {
    const numbers = [tcp.sequence, tcp.acknowledgment].flatMap((value) => [value >>> 16, value & 0xffff]);
    return withPayload(sourcePort, destinationPort, ...numbers, 0x5000 | tcp.flags, 0xffff, 0, 0);
  }
  if (protocol === "udp") return withPayload(sourcePort, destinationPort, 8 + payload.length, 0);
  const [request, reply] = isV4 ? [8, 0] : [128, 129];
  return withPayload((isReply ? reply : request) << 8, 0, sourcePort, 1);
}

function encodeWords(...words: number[]): Buffer {
  return Buffer.from(words.flatMap((word) => [word >> 8, word & 0xff]));
}

function encodeAddress(address: string): Buffer {
  if (isIPv4(address)) return Buffer.from(address.split(".").map(Number));
  const [head = [], tail = []] = address.split("::").map((part) => part.split(":").filter(Boolean));
  const groups = [...head, ...Array<string>(8 - head.length - tail.length).fill("0"), ...tail];
  return encodeWords(...groups.map((group) => Number.parseInt(group, 16)));
}

function decodeAddress(bytes: Buffer): string {
  if (bytes.length === 4) return bytes.join(".");
  const address = bytes.toString("hex").replace(/.{4}(?!$)/g, "$&:");
  return new SocketAddress({ address, family: "ipv6" }).address;
}

/**
 * Computes the Internet checksum (RFC 1071). The result is never zero, because zero means "no checksum" in
 * UDP.
 */
function computeChecksum(...parts: Buffer[]): number {
  const sum = Buffer.concat(parts).reduce((total, byte, i) => total + (i % 2 === 0 ? byte << 8 : byte), 0);
  return 0xffff - (sum % 0xffff);
}
