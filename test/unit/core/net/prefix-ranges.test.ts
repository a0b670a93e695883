import { expect, test } from "vitest";
import type { Prefix } from "#core/net/prefix";
import { clearHostBits, formatAddress, formatPrefix, parseNetwork, prefixContains } from "#core/net/prefix";
import { listBoundaryAddresses, mergeNetworks, selectWithin, sortByNetwork } from "#core/net/prefix-ranges";
import { createRandom, SEED } from "#test/harness/random";

const sortNetworks = (networks: readonly Prefix[]) => sortByNetwork(networks.map((network) => ({ network })));
const merge = (...texts: string[]) =>
  mergeNetworks(sortNetworks(texts.flatMap((text) => parseNetwork(text) ?? []))).map(formatPrefix);

test("merges aligned neighbors, but not unaligned neighbors or different families", () => {
  expect(merge("10.0.1.0/24", "10.0.0.0/24", "10.0.2.0/23")).toEqual(["10.0.0.0/22"]);
  expect(merge("10.0.1.0/24", "10.0.2.0/24")).toEqual(["10.0.1.0/24", "10.0.2.0/24"]);
  expect(merge("0.0.0.0/1", "8000::/1")).toEqual(["0.0.0.0/1", "8000::/1"]);
  expect(merge("0.0.0.0/1", "128.0.0.0/1")).toEqual(["0.0.0.0/0"]);
});

/** The random networks are subnets of one network with this many additional bits. */
const BITS = 6;

// The IPv6 networks cross the boundary between two 32-bit words.
test.each(["10.0.0.0/26", "192.0.0.0/2", "fd00::/61", "fd00::/122"])(
  "random subnets of %s merge into the fewest networks with the same addresses",
  (text) => {
    const base = parseNetwork(text);
    if (base === null) throw new Error(`invalid network ${text}`);
    const toSubnet = (index: number, bits: number): Prefix => {
      const offset = BigInt(index) << BigInt(base.words.length * 32 - base.length - BITS);
      const words = base.words.map(
        (word, i) => word + Number(BigInt.asUintN(32, offset >> BigInt(32 * (base.words.length - 1 - i)))),
      );
      return clearHostBits({ family: base.family, words, length: base.length + bits });
    };
    const leaves = Array.from({ length: 2 ** BITS }, (_, i) => toSubnet(i, BITS));
    const listCovered = (networks: readonly Prefix[]) =>
      leaves.map((leaf) => networks.some((network) => prefixContains(network, leaf)));
    const countMinimum = (covered: readonly boolean[]): number => {
      if (!covered.includes(true)) return 0;
      if (!covered.includes(false)) return 1;
      return (
        countMinimum(covered.slice(0, covered.length / 2)) + countMinimum(covered.slice(covered.length / 2))
      );
    };
    const random = createRandom(SEED);
    const pickSubnet = () => toSubnet(Math.floor(random() * 2 ** BITS), BITS - Math.floor(random() ** 3 * 4));
    for (let round = 0; round < 200; round++) {
      const networks = Array.from({ length: Math.floor(random() * 80) }, pickSubnet);
      const sorted = sortNetworks(networks);
      const merged = mergeNetworks(sorted);
      expect(listCovered(merged)).toEqual(listCovered(networks));
      expect(merged.every((network) => prefixContains(base, network))).toBe(true);
      expect(merged).toHaveLength(countMinimum(listCovered(networks)));
      const outer = pickSubnet();
      expect(selectWithin(sorted, outer)).toEqual(
        sorted.filter(({ network }) => prefixContains(outer, network)),
      );
    }
  },
);

test.each([
  ["10.0.0.0/23 10.0.1.0/24", "10.0.0.0 10.0.1.0 10.0.2.0"],
  ["10.0.0.255/32", "10.0.0.255 10.0.1.0"],
  ["0.0.0.0/0 255.255.255.0/24", "0.0.0.0 255.255.255.0"],
  ["fd00:ffff:ffff:ffff::/64", "fd00:ffff:ffff:ffff:: fd01::"],
])("the boundaries of %s are %s", (networks, boundaries) => {
  const parsed = networks.split(" ").flatMap((text) => parseNetwork(text) ?? []);
  expect(listBoundaryAddresses(parsed).map(formatAddress).join(" ")).toBe(boundaries);
});
