import { describe, expect, it } from "vitest";
import { formatPrefix } from "#core/net/prefix";
import { listVipPrefixes, parseVip } from "#core/net/vips";

/**
 * Examples of Load_Balancer.vips keys. Each example includes the result that northd produces when it parses
 * the key. OVN 23.03.1 and 26.03.1 parse these keys identically.
 */
const KEYS: readonly (readonly [string, string | null])[] = [
  ["10.0.0.1", "10.0.0.1/32"],
  ["10.0.0.2:80", "10.0.0.2/32"],
  ["10.0.0.13:080", "10.0.0.13/32"],
  ["10.0.0.25:+80", "10.0.0.25/32"],
  ["10.0.0.27: 80", "10.0.0.27/32"],
  ["10.0.0.5:", "10.0.0.5/32"],
  ["[10.0.0.14]:80", "10.0.0.14/32"],
  ["[fd00::7]", "fd00::7/128"],
  ["[fd00::8]:80", "fd00::8/128"],
  ["fd00::10:80", "fd00::10:80/128"],
  ["[fd00::11]:", "fd00::11/128"],
  ["[FD00:0::028]:80", "fd00::28/128"],
  ["[::ffff:10.0.0.19]:80", "::ffff:10.0.0.19/128"],
  ["10.0.0.03:80", null],
  ["010.0.0.4", null],
  ["[::ffff:10.0.0.019]:80", null],
  ["10.0.0.12:65536", null],
  ["10.0.0.26:-1", null],
  ["10.0.0.15:80 ", null],
  [" 10.0.0.16:80", null],
  ["10.0.0.20:0x50", null],
  ["10.0.0.21:80:1", null],
  ["10.0.0.22/32", null],
  ["10.0.0", null],
  ["[fd00::17]80", null],
  ["[fd00::00032]:80", null],
  ["[]:80", null],
];

describe("parseVip", () => {
  it.each(KEYS)("reads %j as northd does", (key, expected) => {
    const vip = parseVip(key);
    expect(vip && formatPrefix(vip)).toBe(expected);
  });
});

describe("listVipPrefixes", () => {
  it("returns the distinct addresses for all key formats", () => {
    const keys = [
      "10.0.0.1",
      "10.0.0.1:80",
      "[fd00::1]:443",
      "[fd00::2]",
      "fd00::3",
      "name:80",
      "10.0.0.300:1",
      "[10.0.0.1",
      "10.0.0.2:",
      "[fd00::4]:",
      "10.0.0.3:65535",
      "10.0.0.4:65536",
      "[fd00::5]:65536",
      "10.0.0.5:http",
      "10.0.0.6/32",
      "",
    ];
    const vips = new Map(keys.map((key) => [key, ""]));
    expect(listVipPrefixes({ vips })).toEqual([
      "10.0.0.1/32",
      "fd00::1/128",
      "fd00::2/128",
      "fd00::3/128",
      "10.0.0.2/32",
      "fd00::4/128",
      "10.0.0.3/32",
    ]);
  });
});
