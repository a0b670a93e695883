import { expect, test } from "vitest";
import { formatReservationKey } from "#core/model/index";
import { AddressPool, deriveMac } from "#operations/ipam/address-pool";
import { createZoneView } from "#test/harness/memory/memory-zone";

type Keys = Record<string, string>;

/** Creates a pool whose ports are named port0, port1 and so on. */
function createPool(addresses: readonly string[], other_config: Keys = {}, external_ids: Keys = {}) {
  const view = createZoneView({ icNb: { Transit_Switch: [{ name: "ts1", other_config, external_ids }] } });
  const [ts = expect.unreachable()] = view.icNb.Transit_Switch;
  return new AddressPool(
    ts,
    addresses.map((address, i) => ({ logical_port: `port${i}`, address: `0a:00:00:00:00:01 ${address}` })),
  );
}

const SUBNET = { subnet: "10.9.0.0/29" };
const RESERVED = { [formatReservationKey("10.9.0.2/29")]: "vpc7", "incus-allocation-az1": "10.9.0.3" };

test.each<[string, (string | null)[], ...Parameters<typeof createPool>]>([
  ["no subnet and no port", [], []],
  ["a port, a reservation and an allocation of Incus", ["10.9.0.4/29"], ["10.9.0.1/29"], SUBNET, RESERVED],
  ["a subnet that its ports are not in", ["10.9.0.1/29"], ["10.8.0.1/24"], SUBNET],
  ["a full subnet", [null], ["10.9.0.1/30", "10.9.0.2/30"]],
  [
    "several networks of each family",
    ["10.9.0.3/24", "fd00::2/64"],
    ["10.8.0.1/24 fd00::1/64", "10.9.0.1/24", "10.9.0.2/24"],
  ],
  ["mostly multicast addresses", ["10.9.0.2/24"], ["224.0.0.1/24", "224.0.0.2/24", "10.9.0.1/24"]],
  ["Incus as its manager", ["10.9.0.6/29"], [], SUBNET, { "incus-managed": "true" }],
])("the next addresses of a switch with %s are %j", (_, expected, ...contents) => {
  expect(createPool(...contents).nextFreeAddresses()).toEqual(expected);
});

test("an address that is marked as used is skipped", () => {
  const pool = createPool([], SUBNET);
  pool.markUsed(["10.9.0.1/24"]);
  expect(pool.nextFreeAddresses()).toEqual(["10.9.0.2/29"]);
});

test("the addresses of ports and of Incus are not reservations of their owners", () => {
  const pool = createPool(["10.9.0.1/29"], SUBNET, RESERVED);
  expect(["vpc7", "port0", "ts1-az1"].map((owner) => pool.reservedBy(owner))).toEqual([
    ["10.9.0.2/29"],
    [],
    [],
  ]);
});

test.each([
  ["10.9.0.1/24", [], "port0"],
  ["10.9.0.1/29", ["port0"], undefined],
  ["10.9.0.2/29", ["port0"], "vpc7"],
  ["10.9.0.3/29", [], "ts1-az1"],
  ["10.9.0.4/29", [], undefined],
])("the owner of %s, except for %j, is %s", (address, except, owner) => {
  expect(createPool(["10.9.0.1/29"], SUBNET, RESERVED).findOtherOwner(address, except)).toBe(owner);
});

test.each([
  ["169.254.100.1/24", "0a:00:a9:fe:64:01"],
  ["fd00::1:203/64", "0a:00:00:01:02:03"],
])("the MAC of %s is %s", (address, mac) => {
  expect(deriveMac(address)).toBe(mac);
});
