// The frames of echo requests (RFC 792, RFC 4443), and the recognition of their responses.
import { expect, test } from "vitest";
import { encodeEchoRequest, findEchoResponse } from "#core/net/echo-request";
import { parseAddress } from "#core/net/prefix";
import { required } from "../model/rows.ts";

/** Returns the frame of a packet of 64 bytes, with DSCP 46 and token 7. */
function encode(from: string, to: string): Buffer {
  const source = { mac: "02:00:00:00:00:01", address: required(parseAddress(from) ?? undefined) };
  const destination = { mac: "02:00:00:00:00:02", address: required(parseAddress(to) ?? undefined) };
  return Buffer.from(encodeEchoRequest({ source, destination, size: 64, dscp: 46, token: 7 }), "hex");
}

/** The words of valid data add up to a multiple of 0xffff (RFC 1071). */
function hasValidChecksum(...parts: Buffer[]): boolean {
  const words = Buffer.concat(parts).toString("hex").match(/.{4}/g) ?? [];
  return words.reduce((sum, word) => sum + Number.parseInt(word, 16), 0) % 0xffff === 0;
}

const IPV4 = encode("192.0.2.1", "192.0.2.2");
const IPV6 = encode("fd00::1", "fd00::2");

test("an IPv4 request has valid headers and checksums", () => {
  expect(IPV4).toHaveLength(14 + 64);
  expect(IPV4.toString("hex")).toMatch(
    /^020000000002020000000001080045b80040000040004001....c0000201c00002020800/,
  );
  expect([IPV4.subarray(14, 34), IPV4.subarray(34)].map((part) => hasValidChecksum(part))).toEqual([
    true,
    true,
  ]);
});

test("an IPv6 request has a valid header, and a checksum that covers the pseudo-header", () => {
  expect(IPV6).toHaveLength(14 + 64);
  expect(IPV6.toString("hex", 12)).toMatch(/^86dd6b80000000183a40fd0{29}1fd0{29}28000/);
  expect(hasValidChecksum(IPV6.subarray(22), Buffer.from([0, 24, 0, 58]))).toBe(true);
});

test.each([
  ["a reply", Buffer.from(IPV4).fill(0, 34, 35), { kind: "reply", token: 7 }],
  ["a quoted IPv4 request that ends with the token", IPV4.subarray(0, 54), { kind: "too-big", token: 7 }],
  ["a quoted IPv6 request", IPV6, { kind: "too-big", token: 7 }],
  ["a truncated token", IPV4.subarray(0, 53), null],
  ["other data", Buffer.alloc(64), null],
])("%s yields its kind and token only if it is a complete response", (_name, data, expected) => {
  expect(findEchoResponse(data)).toEqual(expected);
});
