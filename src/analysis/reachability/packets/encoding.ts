/** Converts between packets and the values of a `PacketSpace`. */

import type { TracePacket, TraceService } from "#analysis/routing/packet";
import type { Assertion } from "#core/model/transit/assertions";
import type { Address, Prefix } from "#core/net/prefix";
import type { Interval, PacketSet, PacketSpace, PacketValues } from "./packet-space.ts";

export function encodeAddress({ words }: Address): bigint {
  return words.reduce((value, word) => (value << 32n) | BigInt(word), 0n);
}

export function decodeAddress(family: 4 | 6, value: bigint): Address {
  const shifts = family === 4 ? [0n] : [96n, 64n, 32n, 0n];
  return { family, words: shifts.map((shift) => Number(BigInt.asUintN(32, value >> shift))) };
}

/** Returns the addresses of a prefix, whose host bits are ignored. */
export function encodePrefix(prefix: Prefix): Interval {
  const hostMask = (1n << BigInt(prefix.words.length * 32 - prefix.length)) - 1n;
  const last = encodeAddress(prefix) | hostMask;
  return { first: last - hostMask, last };
}

const PROTOCOL_OFFSETS = { tcp: 0x1_0000, udp: 0x2_0000 } as const;
const MAX_PORT = 0xffff;

/** Returns 0 for ICMP, and otherwise the port plus an offset for the protocol. */
export function encodeService(service: TraceService | null): bigint {
  return service === null ? 0n : BigInt(PROTOCOL_OFFSETS[service.protocol] + service.port);
}

export function decodeService(value: bigint): TraceService | null {
  return value === 0n
    ? null
    : { protocol: value < PROTOCOL_OFFSETS.udp ? "tcp" : "udp", port: Number(value) & MAX_PORT };
}

/** Divides all services by protocol, so that each of the given ports is an interval of its own. */
export function divideServices(ports: readonly number[] = []): Interval[] {
  const starts = [...new Set([1, ...ports.flatMap((port) => [port, port + 1])])]
    .filter((port) => Number.isInteger(port) && port >= 1 && port <= MAX_PORT)
    .sort((left, right) => left - right);
  const ranges = Object.values(PROTOCOL_OFFSETS).flatMap((offset) =>
    starts.map((start, i) => ({
      first: BigInt(offset + start),
      last: BigInt(offset + (starts[i + 1] ?? MAX_PORT + 1) - 1),
    })),
  );
  return [{ first: 0n, last: 0n }, ...ranges];
}

/** Returns the requests that have the protocol and the port of an assertion. */
export function selectServices(
  space: PacketSpace,
  { protocol, port }: Pick<Assertion, "protocol" | "port">,
): PacketSet {
  const services = divideServices(port === undefined ? [] : [port]).filter(({ first }) => {
    const service = decodeService(first);
    return (
      protocol === undefined ||
      (protocol === (service ? service.protocol : "icmp") && (port === undefined || port === service?.port))
    );
  });
  return space.fromIntervals("service", services);
}

/** Returns the addresses of a request or a reply by their role in the connection. */
export function getConnectionEnds({ source, destination, isReply }: TracePacket) {
  return isReply ? { client: destination, server: source } : { client: source, server: destination };
}

/** Encodes the request of the connection to which a packet belongs. */
export function encodeRequest(packet: TracePacket): PacketValues {
  const { client, server } = getConnectionEnds(packet);
  return {
    client: encodeAddress(client),
    server: encodeAddress(server),
    service: encodeService(packet.service),
  };
}
