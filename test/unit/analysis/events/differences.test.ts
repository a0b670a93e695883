// Tests how `watch` and `snapshot diff` name each kind of change.
import { expect, test } from "vitest";
import { buildChangeEvents, ChangeTracker, compareDeployments } from "#analysis/events/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  addOwnRoute,
  buildFixture,
  forgetRoutes,
  setRouter,
  setRouterPort,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { aggregateInAz2 } from "../doctor/cases/aggregates.ts";
import { nbUuid, setPortOptions } from "../doctor/cases/mutations.ts";
import { loadAz1 } from "../fixes/fix-fixtures.ts";

const before = loadAz1().deployment;
const compareTo = (...mutations: FixtureMutation[]) =>
  compareDeployments(before, loadAz1(...mutations).deployment).differences;

const setInIcSb =
  (table: string, name: string, columns: Record<string, unknown>): FixtureMutation =>
  (fixture) =>
    fixture.set("ic.sb", table, name, columns);
const addToIcSb =
  (table: string, row: Record<string, unknown>): FixtureMutation =>
  (fixture) =>
    fixture.add("ic.sb", table, row);
const ROUTE = "10.0.1.1/24 via 169.254.100.1 on ts1";
const MONITOR = {
  ip: "10.0.2.5",
  port: 80,
  logical_port: "vm2",
  source_availability_zone: "az1",
  target_availability_zone: "az2",
};

test.each<[string[], FixtureMutation]>([
  [
    ["az1: option ipsec added: true"],
    (fixture) => fixture.set("az1.nb", "NB_Global", "az1", { ipsec: true }),
  ],
  [["az1: option ic-route-adv changed: false"], setZoneOptions(1, { "ic-route-adv": "false" })],
  [
    ["null: transit router tr1 added: "],
    (fixture) => fixture.add("ic.nb", "Transit_Router", { name: "tr1" }),
  ],
  [["az1: port ts1-az1 on ts1 changed: no gateway"], setInIcSb("Port_Binding", "ts1-az1", { gateway: "" })],
  [
    [`az1: advertised route ${ROUTE} changed: aggregate`],
    setInIcSb("Route", "az1", { external_ids: { "ic-aggregate": "true" } }),
  ],
  [
    [
      `az1: advertised route ${ROUTE} (table red) added: `,
      `az1: advertised route ${ROUTE} removed: undefined`,
    ],
    setInIcSb("Route", "az1", { route_table: "red" }),
  ],
  [
    ["az1: service monitor 10.0.2.5 tcp/80 on vm2 in az2 added: unknown"],
    addToIcSb("Service_Monitor", MONITOR),
  ],
  [
    ["az1: service monitor 10.0.2.5 udp/80 on vm2 in az2 added: online"],
    addToIcSb("Service_Monitor", { ...MONITOR, protocol: "udp", status: "online" }),
  ],
  [
    ["az2: address set web added: 10.0.2.5"],
    addToIcSb("Address_Set", { name: "web", addresses: ["10.0.2.5"], availability_zone: "az2" }),
  ],
  [["az1: learned route 10.0.2.1/24 via 169.254.100.2 in lr1 removed: undefined"], forgetRoutes],
  [[], addOwnRoute("10.9.0.0/16", "10.0.1.9")],
])("reports %j", (expected, mutate) => {
  const lines = compareTo(mutate).flatMap(({ zone, kind, change, resources }) =>
    resources.map((resource) => `${zone}: ${kind} ${resource.name} ${change}: ${resource.new}`),
  );
  expect(lines).toEqual(expected);
});

test("a port has a tag only if tags define tenants on its switch", () => {
  const getTag = (options: object) =>
    compareTo(setPortOptions(options), setInIcSb("Port_Binding", "ts1-az1", { gateway: "" })).find(
      ({ kind }) => kind === "port",
    )?.resources[0]?.tag;
  expect(getTag({ "ic-route-tag": "red", "ic-route-learn-tag-rules": "allow:red" })).toBe("red");
  expect(getTag({ "ic-route-tag": "red" })).toBeUndefined();
});

test("a database that one side lacks is unknown, and is not reported as changed", () => {
  const { dumps } = buildFixture();
  const withPeer = new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1) });
  const zones = dumps.zones.map((zone, i) => (i === 0 ? zone : { ...zone, nb: buildUnreachable("nb") }));
  const unread = new DeploymentState({ ...dumps, zones });
  const withoutIcNb = new DeploymentState({ ...dumps, icNb: buildUnreachable("icNb") });
  const az2 = ["the databases of zone az2"];
  for (const [left, right, unknown] of [
    [before, withPeer, az2],
    [unread, withPeer, az2],
    [withPeer, withPeer, []],
    [before, withoutIcNb, ["OVN_IC_Northbound"]],
  ] as const) {
    expect(compareDeployments(left, right)).toEqual({ differences: [], unknown });
    expect(compareDeployments(right, left)).toEqual({ differences: [], unknown });
  }
});

test("the tracker reports a gateway whose encapsulation has changed once, and only if it is marked", () => {
  const now = loadAz1(setInIcSb("Encap", "gw1", { ip: "10.255.0.9" })).deployment;
  const tracker = new ChangeTracker(before);
  const mark = () =>
    tracker.markChanged(
      { database: "icSb", zone: null },
      new Map([["Encap", new Set([labelToUuid("icSb", "Encap", "gw1")])]]),
    );
  mark();
  tracker.resetBaseline(before);
  expect(tracker.takeDifferences(now)).toEqual([]);
  mark();
  expect(tracker.takeDifferences(now)).toMatchObject([
    { resources: [{ name: "gw1", new: "geneve 10.255.0.9" }] },
  ]);
  expect(tracker.takeDifferences(before)).toEqual([]);
});

test("the tracker reports the routes of a renamed router, although their rows are not marked", () => {
  const now = loadAz1(setRouter(1, { _uuid: "lr1", name: "edge" })).deployment;
  expect(new ChangeTracker(before).takeDifferences(now)).toMatchObject([
    { change: "added", resources: [{ router: "edge" }] },
    { change: "removed", resources: [{ router: "lr1" }] },
  ]);
});

test("only the first 20 changes of an event get a cause", () => {
  const resources = Array.from({ length: 21 }, () => ({
    name: "route",
    prefix: "10.9.0.0/24",
    transitSwitch: "ts1",
  }));
  const [event] = buildChangeEvents(
    [{ kind: "advertised route", zone: "az1", change: "removed", resources }],
    before,
    "now",
  );
  expect(event?.at).toBe("now");
  expect(event?.resources.slice(19)).toStrictEqual([
    { ...resources[0], cause: { reason: "no-source" } },
    resources[0],
  ]);
});

const withdraw: FixtureMutation = (fixture) => fixture.drop("ic.sb", "Route", "az2");

test.each<[string, string, FixtureMutation[], object | undefined]>([
  [
    "a network that an aggregate replaces",
    "169.254.100.2",
    [(fixture) => aggregateInAz2(fixture)],
    { reason: "aggregated" },
  ],
  [
    "a deleted network within an aggregate",
    "169.254.100.2",
    [
      (fixture) =>
        aggregateInAz2(fixture).set("az2.nb", "Logical_Router_Port", "lr2-ls1", {
          networks: ["10.0.3.1/24"],
        }),
    ],
    { reason: "withdrawn" },
  ],
  [
    "a network that only the own zone advertises",
    "169.254.100.2",
    [setInIcSb("Route", "az2", { availability_zone: "az1" })],
    { reason: "withdrawn" },
  ],
  ["a link-local next hop", "fe80::2", [withdraw], { reason: "withdrawn" }],
  ["an invalid next hop", "bad", [withdraw], { reason: "withdrawn" }],
  [
    "a next hop on an inner port",
    "10.0.1.9",
    [withdraw],
    { reason: "no-transit-port", decidedBy: expect.objectContaining({ name: "lr1" }) },
  ],
  [
    "a denied network",
    "169.254.100.2",
    [forgetRoutes, setRouterPort(1, "lr1-ts1", { options: { "ic-route-deny-learn": "10.0.0.0/8" } })],
    {
      reason: "deny-list",
      decidedBy: expect.objectContaining({ uuid: nbUuid("Logical_Router_Port", "lr1-ts1") }),
    },
  ],
  [
    "a router that no longer exists",
    "169.254.100.2",
    [setRouter(1, { _uuid: "lr1", name: "edge" })],
    undefined,
  ],
])("explains the removal of a learned route with %s", (_, nexthop, mutations, cause) => {
  const resources = [{ name: `10.0.2.1/24 via ${nexthop} in lr1`, prefix: "10.0.2.1/24", router: "lr1" }];
  const { deployment } = loadAz1(...mutations);
  const [event] = buildChangeEvents(
    [{ kind: "learned route", zone: "az1", change: "removed", resources }],
    deployment,
    "now",
  );
  expect(event?.resources[0]?.cause).toEqual(cause);
});
