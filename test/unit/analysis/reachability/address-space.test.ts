import { expect, test } from "vitest";
import { AddressSpace } from "#analysis/reachability/ends/address-space";
import { decodeAddress } from "#analysis/reachability/packets/encoding";

type Roles = readonly Parameters<AddressSpace["setRole"]>[];

function createSpace(roles: Roles): AddressSpace {
  const space = new AddressSpace();
  for (const [prefix, role] of roles) space.setRole(prefix, role);
  return space;
}

/** Lists the last bytes of the host addresses. */
const listHosts = (space: AddressSpace, key: string) =>
  space.listHostAddresses(key).map(({ first, last }) => `${first & 255n}-${last & 255n}`);

test.each<[string, string[], Roles]>([
  ["no other prefix", ["1-254"], []],
  ["a reserved address", ["1-4", "6-254"], [["10.0.0.5", "reserved"]]],
  ["a reserved first host", ["2-254"], [["10.0.0.1", "reserved"]]],
  ["a reserved second host", ["1-1", "3-254"], [["10.0.0.2", "reserved"]]],
  ["a nested network", ["1-127"], [["10.0.0.128/25", "network"]]],
  ["a nested local prefix", ["1-127", "128-254"], [["10.0.0.128/25", "local"]]],
  ["a later, lower role of its own", ["1-254"], [["10.0.0.1/24", "reserved"]]],
  ["a prefix of another family", ["1-254"], [["::a00:5", "reserved"]]],
  ["an invalid prefix", ["1-254"], [["invalid", "reserved"]]],
])("10.0.0.0/24 with %s has the hosts %j", (_, expected, roles) => {
  expect(listHosts(createSpace([["10.0.0.0/24", "network"], ...roles]), "10.0.0.0/24")).toEqual(expected);
});

test.each([
  ["10.0.0.4/30", "5-6"],
  ["10.0.0.4/31", "4-5"],
  ["10.0.0.4/32", "4-4"],
])("%s has the hosts %s", (key, expected) => {
  expect(listHosts(createSpace([[key, "network"]]), key)).toEqual([expected]);
});

test("a network without a role has no hosts", () => {
  expect(listHosts(createSpace([]), "10.0.0.0/24")).toEqual([]);
});

test.each<[string, Roles, bigint, string]>([
  ["a public address", [["0.0.0.0/0", "network"]], 0x0b00_0001n, "0.0.0.0/0"],
  ["a loopback address", [["0.0.0.0/0", "network"]], 0x7f00_0001n, "127.0.0.0/8"],
  ["a loopback address, if the default route is local", [["0.0.0.0/0", "local"]], 0x7f00_0001n, ""],
  ["a loopback address without a default route", [["10.0.0.0/8", "network"]], 0x7f00_0001n, ""],
  [
    "a local address within a default route",
    [
      ["0.0.0.0/0", "network"],
      ["10.0.0.0/8", "local"],
    ],
    0x0a00_0001n,
    "10.0.0.0/8",
  ],
])("finds the prefix of %s", (_, roles, address, expected) => {
  expect(createSpace(roles).findPrefix(decodeAddress(4, address))).toBe(expected);
});

test("a reassigned address leaves the more specific network", () => {
  const [outer, inner] = ["10.0.0.0/24", "10.0.0.128/25"];
  const space = createSpace([
    [outer, "network"],
    [inner, "network"],
  ]);
  expect(listHosts(space, inner)).toEqual(["129-254"]);
  space.reassign([
    { address: decodeAddress(4, 0x0a00_00c8n), network: outer },
    { address: decodeAddress(6, 0x0a00_00d0n), network: outer },
  ]);
  expect(listHosts(space, outer)).toEqual(["1-127", "200-200"]);
  expect(listHosts(space, inner)).toEqual(["129-199", "201-254"]);
});
