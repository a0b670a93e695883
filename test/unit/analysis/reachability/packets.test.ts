/** Tests the sets of packets, and the partitions of their fields. */
import { describe, expect, test } from "vitest";
import {
  decodeAddress,
  decodeService,
  divideServices,
  encodeAddress,
  encodeService,
} from "#analysis/reachability/packets/encoding";
import type { Interval, PacketField, PacketSet } from "#analysis/reachability/packets/packet-space";
import { ALL_PACKETS, NO_PACKETS, PacketSpace } from "#analysis/reachability/packets/packet-space";
import { buildAddressTable, Partition } from "#analysis/reachability/packets/partition";
import { SetTree } from "#analysis/reachability/packets/set-tree";

const between = (first: number, last = first): Interval => ({ first: BigInt(first), last: BigInt(last) });
const VALUES = Array.from({ length: 12 }, (_, i) => i);

describe.each([4, 6] as const)("sets of IPv%i requests", (family) => {
  const space = new PacketSpace(family);
  const select = (field: PacketField, first: number, last = first) =>
    space.fromIntervals(field, [between(first, last)]);
  const listClients = (set: PacketSet) =>
    VALUES.filter((client) => space.contains(set, { client: BigInt(client), server: 0n, service: 0n }));

  test("unsorted and overlapping intervals include exactly their values", () => {
    const set = space.fromIntervals("client", [between(9), between(3, 5), between(1, 4)]);
    expect(listClients(set)).toEqual([1, 2, 3, 4, 5, 9]);
  });

  test.each([
    ["intersect", (left: boolean, right: boolean) => left && right],
    ["unite", (left: boolean, right: boolean) => left || right],
    ["subtract", (left: boolean, right: boolean) => left && !right],
  ] as const)("%s agrees with the membership of each value", (operation, combine) => {
    const sets = [
      NO_PACKETS,
      ALL_PACKETS,
      ...[0, 3, 4, 6].map((first) => select("client", first, first + 3)),
    ];
    for (const left of sets)
      for (const right of sets) {
        const [inLeft, inRight] = [listClients(left), listClients(right)];
        expect(listClients(space[operation](left, right))).toEqual(
          VALUES.filter((value) => combine(inLeft.includes(value), inRight.includes(value))),
        );
      }
  });

  test("equal sets are the same object", () => {
    expect(space.unite(select("server", 1, 4), select("server", 5, 9))).toBe(select("server", 1, 9));
    expect(space.subtract(select("server", 2, 3), select("server", 1, 4))).toBe(NO_PACKETS);
  });

  const requests = space.unite(
    space.intersect(select("client", 3, 4), select("server", 1)),
    space.intersect(select("client", 5, 6), select("server", 2)),
  );

  test("a set overlaps a range if their intersection is not empty", () => {
    for (const set of [NO_PACKETS, ALL_PACKETS, requests, select("server", 2, 5)])
      for (const field of ["client", "server"] as const)
        for (const range of [0, 1, 2, 3, 6, 7].map((first) => select(field, first, first + (first % 2))))
          expect(space.overlapsRange(set, range)).toBe(space.intersect(set, range) !== NO_PACKETS);
  });

  test("the substitution of a server leaves its clients", () => {
    expect(listClients(space.substitute(requests, "server", 2n))).toEqual([5, 6]);
  });

  test.each([
    [0, 2, []],
    [0, 3, [1]],
    [4, 5, [1, 2]],
    [6, 9, [2]],
    [7, 9, []],
  ])("the clients %i to %i project to the servers %j", (first, last, servers) => {
    const expected = servers.map((server) => between(server));
    expect(space.project(requests, "client", [between(first, last)])).toBe(
      space.fromIntervals("server", expected),
    );
  });

  test.each([
    [[], 3n, 1n],
    [[9n], 3n, 1n],
    [[9n, 6n, 4n], 6n, 2n],
  ])("with the preferred clients [%s], pick returns client %i and server %i", (preferred, client, server) => {
    const values = space.pick(requests, { client: preferred, server: [1n], service: [7n] });
    expect(values).toEqual({ client, server, service: 7n });
  });

  test.each([0, 1, 2, 5])("a tree of %i sets finds those that contain a client", (length) => {
    const items = VALUES.slice(0, length).map((i) => ({ i, packets: select("client", i, i + 1) }));
    const found = new SetTree(space, items).filter((set) => listClients(set).includes(1));
    expect(found.map(({ i }) => i)).toEqual([0, 1].slice(0, length));
  });
});

describe("a partition with nested intervals", () => {
  const entries = [
    { ...between(2, 3), label: "b" },
    { ...between(7), label: "c" },
    { ...between(2, 7), label: "a" },
    { ...between(9), label: "b" },
  ];
  const partition = new Partition(entries, "-");

  test("gives each value the innermost label", () => {
    expect(VALUES.map((value) => partition.find(BigInt(value)).label).join("")).toBe("--bbaaac-b--");
  });

  test("can combine a label with the enclosing ones", () => {
    expect(new Partition(entries, "-", (outer, inner) => outer + inner).find(3n).label).toBe("-ab");
  });

  test("lists the intervals of a label", () => {
    expect(partition.getClass("b")).toMatchObject([between(2, 3), between(9)]);
    expect(partition.getClass("a")).toMatchObject([between(4, 6)]);
    expect(partition.getClass("z")).toEqual([]);
  });

  test.each([
    [3, 5, ["3-3 b", "4-5 a"]],
    [6, 7, ["6-6 a", "7-7 c"]],
  ])("divides the values %i to %i into %j", (first, last, expected) => {
    const parts = partition.divide(between(first, last));
    expect(parts.map((part) => `${part.first}-${part.last} ${part.label}`)).toEqual(expected);
  });
});

test("addresses share a class if the same descriptions apply to them in the same precedence", () => {
  const table = buildAddressTable([
    ["0.0.0.1", "a"],
    ["0.0.0.1", "b"],
    ["0.0.0.2", "b"],
    ["0.0.0.2", "a"],
    ["0.0.0.4/31", "a"],
    ["0.0.0.5", "b"],
    ["0.0.0.6", "a"],
    ["::7", "a"],
    ["invalid", "a"],
  ]);
  const labels = VALUES.slice(0, 8).map((value) => table(4).find(BigInt(value)).label);
  expect(labels.map((label) => labels.indexOf(label))).toEqual([0, 1, 1, 0, 4, 5, 4, 0]);
});

test.each([
  [[], ["1-65535"]],
  [[1], ["1-1", "2-65535"]],
  [[65_535], ["1-65534", "65535-65535"]],
  [
    [100, 22],
    ["1-21", "22-22", "23-99", "100-100", "101-65535"],
  ],
  [[0, 1.5, Number.NaN, 65_536], ["1-65535"]],
])("the ports %j divide TCP and UDP into %j", (ports, ranges) => {
  const described = divideServices(ports).map(({ first, last }) => {
    const service = decodeService(first);
    return service ? `${service.protocol} ${service.port}-${decodeService(last)?.port}` : "icmp";
  });
  const transports = ["tcp", "udp"].flatMap((protocol) => ranges.map((range) => `${protocol} ${range}`));
  expect(described).toEqual(["icmp", ...transports]);
});

test.each([null, { protocol: "tcp", port: 65_535 }, { protocol: "udp", port: 0 }] as const)(
  "the service %j survives its encoding",
  (service) => {
    expect(decodeService(encodeService(service))).toEqual(service);
  },
);

test("an IPv6 address survives its encoding", () => {
  const address = { family: 6, words: [0xfd00_0000, 1, 2, 0xffff_ffff] } as const;
  expect(decodeAddress(6, encodeAddress(address))).toEqual(address);
});
