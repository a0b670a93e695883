import { expect, test } from "vitest";
import {
  findHighestFreeAddress,
  findLowestFreeAddress,
  rankNetworksByUsage,
} from "#core/net/address-allocation";
import { clearHostBits, formatPrefix, parsePrefix } from "#core/net/prefix";

test.each([
  ["10.0.0.1/24", "10.0.0.2/24"],
  ["10.0.0.7/24", "10.0.0.1/24"],
  ["10.0.0.2/30", "10.0.0.1/30"],
  ["10.0.0.4/31", "10.0.0.5/31"],
  ["10.0.0.5/31", "10.0.0.4/31"],
  ["10.0.0.5/32", null],
  ["fd00::1/64", "fd00::2/64"],
  ["fd00::1/127", "fd00::/127"],
])("with %s taken, the lowest free address is %s", (text, expected) => {
  const taken = parsePrefix(text);
  if (taken === null) throw new Error(text);
  const free = findLowestFreeAddress(
    clearHostBits(taken),
    (candidate) => formatPrefix(candidate) === formatPrefix(taken),
  );
  expect(free && formatPrefix(free)).toBe(expected);
});

test.each([
  ["169.254.0.16/28", [], "169.254.0.30/28"],
  ["169.254.0.16/28", ["169.254.0.30/28"], "169.254.0.29/28"],
  ["169.254.0.0/31", [], "169.254.0.1/31"],
  ["169.254.0.0/30", ["169.254.0.1/30", "169.254.0.2/30"], null],
  ["fd00::/64", [], "fd00::ffff:ffff:ffff:fffe/64"],
  ["fd00::/127", ["fd00::1/127"], "fd00::/127"],
  ["fd00::/126", ["fd00::1/126", "fd00::2/126"], null],
])("the highest free address of %s without %j is %s", (text, taken: string[], expected) => {
  const network = parsePrefix(text);
  const free = network && findHighestFreeAddress(network, (address) => taken.includes(formatPrefix(address)));
  expect(free && formatPrefix(free)).toBe(expected);
});

test("networks are ranked by their number of addresses, and then by name", () => {
  const addresses = ["10.0.2.1/24", "10.0.1.1/24", "10.0.4.1/24", "10.0.3.1/24", "10.0.4.2/24"];
  const ranked = rankNetworksByUsage(addresses.flatMap((text) => parsePrefix(text) ?? []));
  expect(ranked.map(formatPrefix)).toEqual(["10.0.4.0/24", "10.0.1.0/24", "10.0.2.0/24", "10.0.3.0/24"]);
});
