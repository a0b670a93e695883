/** Builds ICMP echo requests (RFC 792) and ICMPv6 echo requests (RFC 4443) as Ethernet frames. */
import { parsePortAddresses } from "./port-addresses.ts";
import type { Address } from "./prefix.ts";
import { isLinkLocalNexthop, prefixContains } from "./prefix.ts";

/** The MAC address and one IP address of a port. */
export interface EchoEndpoint {
  readonly mac: string;
  readonly address: Address;
}

/** The fields of an echo request. Both endpoints must have the same address family. */
export interface EchoRequest {
  readonly source: EchoEndpoint;
  readonly destination: EchoEndpoint;
  /** The size of the IP packet in bytes, including the IP header. */
  readonly size: number;
  /** The Differentiated Services code point, from 0 to 63. */
  readonly dscp: number;
  /** A 32-bit value that `findEchoResponse` reads from the response. Default: 0. */
  readonly token?: number;
}

/** The kind of a response. `too-big` is the ICMP error of path MTU discovery (RFC 1191, RFC 8201). */
export type EchoResponseKind = "reply" | "too-big";

/** Precedes the token. Both are at the start of the data, because an ICMP error truncates the request. */
const TOKEN_MARKER = "ovn-ping";
const ICMP_HEADER_BYTES = 8;
const TTL = 64;
const DONT_FRAGMENT = 0x4000;
const PROTOCOL_ICMP = 1;
const PROTOCOL_ICMPV6 = 58;
const ICMP_ECHO_REQUEST = 8;
const ICMPV6_ECHO_REQUEST = 128;

/** Returns the Ethernet frame of an echo request in hexadecimal. The packet cannot be fragmented in transit. */
export function encodeEchoRequest(request: EchoRequest): string {
  const { source, destination } = request;
  const macs = [destination, source].flatMap(({ mac }) => mac.split(":").map((byte) => Number(`0x${byte}`)));
  const addresses = [source, destination].flatMap(({ address }) =>
    address.words.flatMap((word) => [...toBytes(word >>> 16), ...toBytes(word)]),
  );
  const rest =
    source.address.family === 4
      ? [...toBytes(0x0800), ...encodeIpv4(request, addresses)]
      : [...toBytes(0x86dd), ...encodeIpv6(request, addresses)];
  return [...macs, ...rest].map((byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** Finds the token in data that contains an echo reply or an ICMP error. Returns null if there is no token. */
export function findEchoResponse(data: Buffer): { kind: EchoResponseKind; token: number } | null {
  const start = data.indexOf(TOKEN_MARKER, ICMP_HEADER_BYTES);
  const tokenOffset = start + TOKEN_MARKER.length;
  if (start < 0 || tokenOffset + 4 > data.length) return null;
  const type = data[start - ICMP_HEADER_BYTES];
  const quotesRequest = type === ICMP_ECHO_REQUEST || type === ICMPV6_ECHO_REQUEST;
  return { kind: quotesRequest ? "too-big" : "reply", token: data.readUInt32BE(tokenOffset) };
}

function encodeIpv4({ size, dscp, token }: EchoRequest, addresses: readonly number[]): number[] {
  const start = [0x45, dscp << 2, ...toBytes(size), 0, 0, ...toBytes(DONT_FRAGMENT), TTL, PROTOCOL_ICMP];
  const header = [...start, ...computeChecksum([...start, ...addresses]), ...addresses];
  return [...header, ...encodeIcmp(ICMP_ECHO_REQUEST, size - header.length, [], token)];
}

function encodeIpv6({ size, dscp, token }: EchoRequest, addresses: readonly number[]): number[] {
  const length = size - 8 - addresses.length;
  const start = [...toBytes(0x6000 | (dscp << 6)), 0, 0, ...toBytes(length), PROTOCOL_ICMPV6, TTL];
  const pseudoHeader = [...addresses, ...toBytes(length), 0, PROTOCOL_ICMPV6];
  return [...start, ...addresses, ...encodeIcmp(ICMPV6_ECHO_REQUEST, length, pseudoHeader, token)];
}

/** Returns an ICMP message whose code, identifier and sequence number are zero. */
function encodeIcmp(type: number, length: number, pseudoHeader: readonly number[], token = 0): number[] {
  const data = Buffer.alloc(length - ICMP_HEADER_BYTES);
  data.write(TOKEN_MARKER);
  data.writeUInt32BE(token, TOKEN_MARKER.length);
  return [type, 0, ...computeChecksum([...pseudoHeader, type, 0, ...data]), 0, 0, 0, 0, ...data];
}

/** Computes the Internet checksum (RFC 1071). */
function computeChecksum(bytes: readonly number[]): number[] {
  let sum = bytes.reduce((total, byte, i) => total + (i % 2 === 0 ? byte << 8 : byte), 0);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  return toBytes(~sum);
}

/** Returns the low 16 bits of a number in network byte order. */
function toBytes(value: number): number[] {
  return [(value >>> 8) & 0xff, value & 0xff];
}

/**
 * Returns, for each address family, the first pair of addresses, one from each port, that are in the same subnet.
 * Each argument has the entries of a port in the form `MAC IP...`, of which only the first is used.
 */
export function pairEchoEndpoints(...ports: [local: readonly string[], remote: readonly string[]]) {
  const [local, remote] = ports.map(([entry = ""]) => parsePortAddresses(entry));
  if (!local || !remote) return [];
  return (["ipv4", "ipv6"] as const).flatMap((family) =>
    local[family]
      .filter((source) => !isLinkLocalNexthop(source))
      .flatMap((source) =>
        remote[family]
          .filter((destination) => prefixContains(source, { ...destination, length: source.length }))
          .map((destination) => ({
            source: { mac: local.mac, address: source },
            destination: { mac: remote.mac, address: destination },
          })),
      )
      .slice(0, 1),
  );
}
