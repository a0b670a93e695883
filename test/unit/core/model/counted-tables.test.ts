import { expect, expectTypeOf, it } from "vitest";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch } from "#core/schema/nb";
import type { Chassis, PortBinding } from "#core/schema/sb";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";

function createView() {
  return new MemoryZone({
    nb: {
      Logical_Router: [{ name: "lr1", ports: ["lrp1", "lrp2"] }],
      Logical_Router_Port: [{ name: "lrp1", peer: "lrp2" }, { name: "lrp2" }],
    },
  }).view;
}

function getPortUuid(name: string): string {
  return fixtureUuid("nb", "Logical_Router_Port", name);
}

it("follows a set of references in order, skips missing rows, and counts each read", () => {
  const { nb, reads } = createView();
  const before = reads.rows;
  const ports = nb.Logical_Router_Port.follow(["lrp2", "deleted", "lrp1"].map(getPortUuid));
  expect(ports.map(({ name }) => name)).toEqual(["lrp2", "lrp1"]);
  expect(reads.rows - before).toBe(3);
});

it("follows a single reference", () => {
  const { nb } = createView();
  expect(nb.Logical_Router_Port.follow(getPortUuid("lrp1"))?.name).toBe("lrp1");
  expect(nb.Logical_Router_Port.follow(getPortUuid("deleted"))).toBeUndefined();
});

it.each([null, undefined])("finds no row for the key %s, although a row has an empty column", (key) => {
  const { nb, reads } = createView();
  const byPeer = nb.Logical_Router_Port.index("peer");
  const before = reads.rows;
  expect(nb.Logical_Router_Port.follow(key)).toBeUndefined();
  expect([byPeer.get(key), byPeer.find(key), byPeer.has(key)]).toEqual([undefined, [], false]);
  expect(reads.rows).toBe(before);
});

it.each([
  ["lrp2", 1],
  ["lrp1", 0],
])("agrees in get, find, has and count that the key %s has %i rows", (key, count) => {
  const byPeer = createView().nb.Logical_Router_Port.index("peer");
  expect([byPeer.find(key).length, byPeer.count(key)]).toEqual([count, count]);
  expect([byPeer.get(key) !== undefined, byPeer.has(key)]).toEqual([count > 0, count > 0]);
});

it("follows only the columns that refer to the table", () => {
  const { nb, sb } = createView();
  const followPorts = (router: LogicalRouter) => nb.Logical_Router_Port.follow(router.ports);
  const followChassis = (binding: PortBinding) => sb.Chassis.follow(binding.chassis);
  expectTypeOf(followPorts).returns.toExtend<LogicalRouterPort[]>();
  expectTypeOf(followChassis).returns.toExtend<Chassis | undefined>();

  type References = Parameters<typeof nb.Logical_Router_Port.follow>[0];
  expectTypeOf<LogicalRouter["ports"]>().toExtend<References>();
  expectTypeOf<LogicalSwitch["ports"]>().not.toExtend<References>();
});
