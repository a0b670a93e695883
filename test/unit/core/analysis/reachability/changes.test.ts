/** Tests the difference in reachability between two states. */
import { expect, test } from "vitest";
import { compareReachability } from "#core/analysis/reachability/index";
import { FleetState } from "#core/deployment/state/fleet-state";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import type { FleetFixture } from "../doctor/fleet-fixture.ts";
import { createFleetWithVms } from "../trace/fixtures.ts";
import { addAcl, addPolicy, addRoutedNetworks, formatPaths, setRoutes } from "./fixtures.ts";

function compare(before: FleetFixture, after: FleetFixture): string[] {
  return compareReachability(new FleetState(before.dumps), new FleetState(after.dumps))
    .map((change) => `${formatPaths(change)} ${change.effect}: ${change.before} to ${change.after}`)
    .sort();
}

const both = (text: string) => [`10.0.1.0/24 > 10.0.2.0/24 ${text}`, `10.0.2.0/24 > 10.0.1.0/24 ${text}`];
const dropHost = (address: string) =>
  addPolicy(createFleetWithVms(), { match: `ip4.dst == ${address}`, action: "drop" });

test("equal states have no difference, even if a path is broken", () => {
  const broken = setRoutes(createFleetWithVms(), "drop");
  expect(compare(createFleetWithVms(), createFleetWithVms())).toEqual([]);
  expect(compare(broken, broken)).toEqual([]);
});

test("a deleted route loses both directions, and its return gains them", () => {
  const broken = setRoutes(createFleetWithVms(), "drop");
  expect(compare(createFleetWithVms(), broken)).toEqual(both("lost: reachable to broken"));
  expect(compare(broken, createFleetWithVms())).toEqual(both("gained: broken to reachable"));
});

test("a path is lost if another host or port is blocked than before", () => {
  expect(compare(dropHost("10.0.2.7"), dropHost("10.0.2.8"))).toEqual(both("lost: blocked to blocked"));
  const dropPort = (port: number) => addAcl(createFleetWithVms(), `tcp.dst == ${port}`);
  expect(compare(dropPort(22), dropPort(23))).toEqual(["10.0.1.0/24 > 10.0.2.0/24 lost: blocked to blocked"]);
});

test("only the withdrawn networks of a class are lost", () => {
  const withNetworks = (...prefixes: string[]) => addRoutedNetworks(createFleetWithVms(), prefixes);
  expect(compare(withNetworks("172.16.1.0/24", "172.16.2.0/24"), withNetworks("172.16.1.0/24"))).toEqual([
    "10.0.1.0/24 > 172.16.2.0/24 lost: reachable to null",
  ]);
});

test("a detached router loses its paths", () => {
  const detached = createFleetWithVms().set("az2.nb", "Logical_Switch_Port", "ts1-az2", {
    options: { "router-port": "other" },
  });
  expect(compare(createFleetWithVms(), detached)).toEqual(both("lost: reachable to null"));
});

test("a setting that is not simulated makes the effect unknown", () => {
  const jump = addPolicy(createFleetWithVms(), { match: "ip4", action: "jump" });
  expect(compare(createFleetWithVms(), jump)).toEqual(both("unknown: reachable to unknown"));
});

test.each([
  ["recreated", labelToUuid("nb", "Logical_Router", "lr2"), labelToUuid("nb", "Logical_Router", "new")],
  ["renamed", '"name":"lr2"', '"name":"new"'],
])("a router that was %s has the same paths", (_, old, now) => {
  const { dumps } = createFleetWithVms();
  const text = JSON.stringify(dumps);
  expect(text).toContain(old);
  const changed = new FleetState(JSON.parse(text.replaceAll(old, now)));
  expect(compareReachability(new FleetState(dumps), changed)).toEqual([]);
});

test("the paths of a zone that becomes unreadable are listed once, as unknown", () => {
  const { dumps } = createFleetWithVms();
  const nb = { database: "nb", remote: "unix:nb.sock", reason: "connection refused" } as const;
  const zones = dumps.zones.map((zone, i) => (i === 1 ? { ...zone, nb } : zone));
  const changes = compareReachability(new FleetState(dumps), new FleetState({ ...dumps, zones }));
  expect(changes.map((change) => `${formatPaths(change)} ${change.effect}`)).toEqual([
    "10.0.1.0/24 > 10.0.2.0/24 unknown",
    "10.0.2.0/24 > 10.0.1.0/24 unknown",
  ]);
});

test("replacing ECMP routes of which one fails may move flows to it, so the effect is unknown", () => {
  const createFleet = (prefix: string) =>
    setRoutes(
      createFleetWithVms(),
      "drop",
      { ip_prefix: prefix, nexthop: "169.254.100.2" },
      { ip_prefix: prefix, nexthop: "169.254.100.77" },
    );
  expect(compare(createFleet("10.0.2.0/24"), createFleet("10.0.2.0/24"))).toEqual([]);
  expect(compare(createFleet("10.0.2.0/24"), createFleet("10.0.0.0/8"))).toContain(
    "10.0.1.0/24 > 10.0.2.0/24 unknown: partly-broken to partly-broken",
  );
});
