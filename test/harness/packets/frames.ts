/** Encodes and decodes Ethernet frames that carry TCP, UDP, SCTP, GRE or an ICMP echo, over IPv4 or IPv6. */
import { isIPv4, SocketAddress } from "node:net";

export type FlowProtocol = "tcp" | "udp" | "icmp";
export type SegmentProtocol = FlowProtocol | "sctp" | "gre";

/**
 * The addresses and ports of a packet. For an ICMP echo, both ports are the echo identifier. For GRE, they are
 * the halves of the key.
 */
export interface PacketHeader {
  readonly source: string;
  readonly sourcePort: number;
  readonly destination: string;
  readonly destinationPort: number;
}

/** The part of a packet that address translation does not change. */
export interface Segment {
  readonly protocol: SegmentProtocol;
  readonly isReply: boolean;
  readonly payload: string;
  /** The initial TTL. The default is 64. */
  readonly ttl?: number;
  readonly tcp?: { readonly flags: number; readonly sequence: number; readonly acknowledgment: number };
}

const ETHERNET_HEADER_BYTES = 14;
const [ETHERTYPE_IPV4, ETHERTYPE_IPV6] = [0x0800, 0x86dd];
const DEFAULT_TTL = 64;
const CHECKSUM_OFFSETS = { tcp: 16, udp: 6, icmp: 2, sctp: 8, gre: 4 };

/** Builds a frame with valid checksums, which connection tracking requires. */
export function encodeFrame(from: string, to: string, header: PacketHeader, segment: Segment): Buffer {
  const isV4 = isIPv4(header.source);
  const addresses = Buffer.concat([encodeAddress(header.source), encodeAddress(header.destination)]);
  const protocol = getProtocolNumber(segment.protocol, isV4);
  const transport = encodeTransport(header, segment, isV4);
  const hasPseudoHeader = segment.protocol === "icmp" ? !isV4 : segment.protocol !== "gre";
  const pseudoHeader = hasPseudoHeader ? [addresses, encodeWords(protocol, transport.length)] : [];
  const checksumOffset = CHECKSUM_OFFSETS[segment.protocol];
  if (segment.protocol === "sctp") transport.writeUInt32LE(computeCrc32c(transport), checksumOffset);
  else transport.writeUInt16BE(computeChecksum(...pseudoHeader, transport), checksumOffset);
  const { ttl = DEFAULT_TTL } = segment;
  const ip = isV4
    ? encodeWords(0x4500, 20 + transport.length, 0, 0, (ttl << 8) | protocol, 0)
    : encodeWords(0x6000, 0, transport.length, (protocol << 8) | ttl);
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
  // A batch has many frames of other flows, and the complete comparison is slow.
  if (segment.tcp ? transport.readUInt32BE(4) !== segment.tcp.sequence : !transport.includes(segment.payload))
    return null;
  const [sourceOffset, destinationOffset] = getPortOffsets(segment.protocol);
  const header = {
    source: decodeAddress(ip.subarray(start, start + size)),
    sourcePort: transport.readUInt16BE(sourceOffset),
    destination: decodeAddress(ip.subarray(start + size, start + 2 * size)),
    destinationPort: transport.readUInt16BE(destinationOffset),
  };
  const expected = encodeTransport(header, segment, isV4);
  const actual = Buffer.from(transport.subarray(0, expected.length));
  const checksumOffset = CHECKSUM_OFFSETS[segment.protocol];
  if (actual.length < expected.length) return null;
  actual.fill(0, checksumOffset, checksumOffset + (segment.protocol === "sctp" ? 4 : 2));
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

function getProtocolNumber(protocol: SegmentProtocol, isV4: boolean): number {
  return { tcp: 6, udp: 17, icmp: isV4 ? 1 : 58, sctp: 132, gre: 47 }[protocol];
}

function getPortOffsets(protocol: SegmentProtocol): [source: number, destination: number] {
  if (protocol === "icmp") return [4, 4];
  return protocol === "gre" ? [8, 10] : [0, 2];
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
  // One INIT chunk, whose body is the payload (RFC 9260, section 3).
  if (protocol === "sctp")
    return withPayload(sourcePort, destinationPort, 0, 0, 0, 0, 0x0100, 4 + payload.length);
  // A checksum, a key, and an EtherType for experiments (RFC 2890, section 2).
  if (protocol === "gre") return withPayload(0xa000, 0x88b5, 0, 0, sourcePort, destinationPort);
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

/** Computes the checksum of SCTP (RFC 9260, appendix A). */
function computeCrc32c(bytes: Buffer): number {
  let crc = ~0;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  }
  return ~crc >>> 0;
}
