// Tests the verdict of `route explain` for az2's network, and the rules that decide it.
import { describe, expect, test } from "vitest";
import type { FailedRule, RouteQuery } from "#analysis/explain/index";
import {
  explainRoute,
  findBlockingOption,
  findNextFailedRule,
  isPropagationPending,
  listFailedRules,
  listRoutes,
  summarizeRoutes,
} from "#analysis/explain/index";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  addOwnRoute,
  buildFixture,
  forgetRoutes,
  runOvn,
  setZoneOptions,
} from "#test/harness/analysis/fixture-mutations";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { aggregateInAz2 } from "../doctor/cases/aggregates.ts";
import { nbUuid, setPortOptions } from "../doctor/cases/mutations.ts";
import { nbRef } from "../fixes/fix-fixtures.ts";
import { buildHubFixture, convergeFixture } from "../reachability/hub-fixture.ts";

const explainDumps = (dumps: DeploymentDumps, query: Partial<RouteQuery> = {}) =>
  explainRoute(new DeploymentState(dumps), { text: "10.0.2.0/24", from: null, to: null, ...query });
const explain = (mutations: FixtureMutation[], query: Partial<RouteQuery> = {}) =>
  explainDumps(buildFixture(...mutations).dumps, query);

const inZone = (zone: string, router: string | null = null) => ({ zone, router });
const omitZone = (dumps: DeploymentDumps, name: string) => ({
  ...dumps,
  zones: dumps.zones.map((zone) => (zone.name === name ? { ...zone, nb: buildUnreachable("nb") } : zone)),
});

const withdraw: FixtureMutation = (fixture) => forgetRoutes(fixture).drop("ic.sb", "Route", "az2");
const stopAdvertising: FixtureMutation = (fixture) =>
  fixture.set("az2.nb", "NB_Global", "az2", { options: { "ic-route-adv": "false" } });
const stopLearning = setZoneOptions(1, { "ic-route-learn": "false" });
const routeStatically: FixtureMutation = (fixture) =>
  addOwnRoute(
    "10.0.2.0/24",
    "169.254.100.2",
  )(fixture).set("az1.nb", "Logical_Router", "lr1", { static_routes: ["own"] });
const deleteNetwork: FixtureMutation = (fixture) =>
  fixture.set("az2.nb", "Logical_Router_Port", "lr2-ls1", { networks: [] });

test.each<[string, FixtureMutation[], string, string | undefined, boolean]>([
  ["learned", [], "learned", undefined, false],
  ["not advertised yet", [withdraw], "rejected", undefined, true],
  ["not learned yet", [forgetRoutes], "rejected", undefined, true],
  ["withheld by an option", [withdraw, stopAdvertising], "rejected", "advertising-off", false],
  ["rejected by an option", [forgetRoutes, stopLearning], "rejected", "learning-off", false],
  ["still learned despite an option", [stopLearning], "learned", undefined, false],
  [
    "replaced by a static route",
    [withdraw, stopAdvertising, routeStatically, setZoneOptions(1, { "ic-route-adv": "false" })],
    "static",
    "advertising-off",
    false,
  ],
  ["deleted", [withdraw, deleteNetwork], "not-found", undefined, false],
])("a route that is %s has its verdict, blocking option and pending state", (_, mutations, ...expected) => {
  const found = explain(mutations);
  expect([found.verdict, findBlockingOption(found)?.reason, isPropagationPending(found)]).toEqual(expected);
});

describe("with unread databases", () => {
  const { dumps } = buildFixture();

  test.each<[string, string, DeploymentDumps, Partial<RouteQuery>]>([
    ["the learning zone", "unknown", omitZone(dumps, "az1"), {}],
    ["the advertising zone", "learned", omitZone(dumps, "az2"), {}],
    ["a peer", "advertised", { ...dumps, zones: dumps.zones.slice(1) }, {}],
    ["IC-SB", "unknown", { ...dumps, icSb: buildUnreachable("icSb") }, {}],
    ["a zone that may have the prefix", "unknown", omitZone(dumps, "az2"), { text: "10.9.0.0/24" }],
    [
      "a zone that --from excludes",
      "not-found",
      omitZone(dumps, "az2"),
      { text: "10.9.0.0/24", from: inZone("az1") },
    ],
    [
      "a zone without a port on the switch",
      "advertised",
      omitZone(buildFixture().drop("ic.sb", "Port_Binding", "ts1-az1").dumps, "az1"),
      {},
    ],
    [
      "a named zone without a port on the switch",
      "unknown",
      omitZone(buildFixture().drop("ic.sb", "Port_Binding", "ts1-az1").dumps, "az1"),
      { to: inZone("az1") },
    ],
  ])("of %s, the verdict is %s", (_, verdict, changed, query) => {
    expect(explainDumps(changed, query).verdict).toBe(verdict);
  });

  test("an address in an aggregate of such a zone is not known to be unused", () => {
    const found = explainDumps(omitZone(aggregateInAz2(buildFixture()).dumps, "az2"), { text: "10.0.3.7" });
    expect(found).toMatchObject({
      verdict: "learned",
      aggregate: { relation: "aggregate", router: null, contributors: [] },
    });
  });
});

test("a learned route to a deleted network is listed for the selected routers only", () => {
  const mutations: FixtureMutation[] = [deleteNetwork, (fixture) => fixture.drop("ic.sb", "Route", "az2")];
  expect(explain(mutations).routers).toMatchObject([{ zone: "az1", router: "lr1", state: "not-reached" }]);
  expect(explain(mutations, { to: inZone("az2") }).routers).toEqual([]);
});

test("the failed controllers of the involved zones are listed, but not their gateways", () => {
  const fail: FixtureMutation = (fixture) =>
    fixture.setLiveness("az1", {
      controller: UNRESPONSIVE,
      gateways: [{ name: "gw1", liveness: UNRESPONSIVE }],
    });
  expect(explain([fail]).failedComponents).toMatchObject([{ zone: "az1", kind: "controller" }]);
  expect(explain([fail], { to: inZone("az2") }).failedComponents).toEqual([]);
});

test("a route that waits for its aggregate is not listed if --from excludes its zone", () => {
  const configure: FixtureMutation = (fixture) =>
    fixture.set("az2.nb", "Logical_Router", "lr2", { options: { "ic-route-aggregate": "10.0.2.0/23" } });
  expect(["az2", "az1"].map((zone) => explain([configure], { from: inZone(zone) }).held.length)).toEqual([
    1, 0,
  ]);
});

test("a prefix within an aggregate is not unused if it has a subnet", () => {
  const aggregate: FixtureMutation = (fixture) => aggregateInAz2(fixture, "10.0.0.0/16");
  expect(explain([aggregate], { text: "10.0.4.0/23" }).aggregate?.relation).toBe("unused");
  expect(explain([aggregate], { text: "10.0.2.0/23" })).toMatchObject({
    verdict: "not-found",
    aggregate: null,
  });
});

test("a router does not learn from its own zone if OVN's controller ignores lr-id", () => {
  const keepRouterId: FixtureMutation = (fixture) =>
    fixture
      .add("az1.nb", "Logical_Router", { name: "lr9" })
      .set("ic.sb", "Route", "az1", { external_ids: { "lr-id": nbUuid("Logical_Router", "lr9") } });
  const getReason = (release: string) => {
    const { paths } = explain([runOvn(release), keepRouterId], {
      text: "10.0.1.0/24",
      to: inZone("az1", "lr1"),
    });
    return listFailedRules(paths[0]?.learnResults[0]?.checks ?? [])[0]?.reason;
  };
  expect(getReason("23.03.1")).toBe("own-route");
  expect(getReason("25.03.0")).not.toBe("own-route");
});

test("a router that is not on the switch is not reached by a route that is not advertised", () => {
  const addRouter: FixtureMutation = (fixture) => fixture.add("az1.nb", "Logical_Router", { name: "lr3" });
  const query = { from: inZone("az2", "lr2"), to: inZone("az1", "lr3") };
  expect(explain([addRouter], query).routers).toMatchObject([{ router: "lr3", state: "rejected" }]);
  expect(explain([addRouter, withdraw], query).routers).toMatchObject([
    { router: "lr3", state: "not-reached" },
  ]);
});

test("an allow list entry that covers only a part of the prefix is reported", () => {
  const { paths } = explain([
    forgetRoutes,
    setPortOptions({ "ic-route-filter-learn": "10.0.2.0/25,10.9.0.0/16" }),
  ]);
  expect(listFailedRules(paths[0]?.learnResults[0]?.checks ?? [])).toMatchObject([
    { reason: "allow-list", moreSpecific: ["10.0.2.0/25"] },
  ]);
});

test("a route that is not advertised yet is listed as pending, with its future next hop", () => {
  const routes = listRoutes(new DeploymentState(buildFixture(withdraw).dumps)).filter(
    ({ from }) => from === "az2",
  );
  expect(routes).toMatchObject([
    { state: "pending", reason: "not-advertised-yet", nexthop: "169.254.100.2" },
  ]);
});

describe("the rule that fails after the first one is fixed", () => {
  const fix = { table: "NB_Global", uuid: "row", column: "options", key: "key", value: "true", command: [] };
  const first: FailedRule = { rule: "first", state: "rejected", reason: "deny-list", fix };

  test.each<[string, Partial<FailedRule>, string | undefined]>([
    ["the same reason and fix", {}, undefined],
    ["the reason aggregated", { reason: "aggregated" }, undefined],
    ["another reason", { reason: "allow-list" }, "second"],
    ["a fix of another row", { fix: { ...fix, uuid: "other" } }, "second"],
    ["a fix of another key", { fix: { ...fix, key: "other" } }, "second"],
  ])("if the second has %s, is %s", (_, changes, expected) => {
    expect(findNextFailedRule([first, { ...first, rule: "second", ...changes }], first)?.rule).toBe(expected);
  });

  test("is the second one if neither has a fix", () => {
    const unfixable: FailedRule = { rule: "first", state: "rejected", reason: "deny-list" };
    expect(findNextFailedRule([unfixable, { ...unfixable, rule: "second" }], unfixable)?.rule).toBe("second");
  });
});

describe("with two routers in each zone", () => {
  type Routers = Parameters<typeof buildHubFixture>[0];
  const converge = async (routers: Routers) => (await convergeFixture(buildHubFixture(routers))).getState();
  const query = { text: "10.2.0.0/24", from: null, to: null };
  const deny = { transitOptions: { "ic-route-deny-learn": "10.2.0.0/16" } };

  test("the verdict is static only if every router has learned the route or has a static one", async () => {
    const manual = {
      ...deny,
      networks: ["10.1.0.1/24"],
      static_routes: [{ ip_prefix: "10.2.0.0/16", nexthop: "169.254.2.1" }],
    };
    const getVerdict = async (second: object) => {
      const deployment = await converge({
        1: [manual, { networks: ["10.1.1.1/24"], ...second }],
        2: [{ networks: ["10.2.0.1/24"] }],
      });
      return explainRoute(deployment, query).verdict;
    };
    expect([await getVerdict({}), await getVerdict(deny)]).toEqual(["static", "rejected"]);
  });

  test("a static route to a supernet does not count if its next hop is in another zone than the network", async () => {
    const manual = {
      ...deny,
      networks: ["10.1.0.1/24"],
      static_routes: [{ ip_prefix: "10.2.0.0/16", nexthop: "169.254.1.2" }],
    };
    const deployment = await converge({
      1: [manual, { networks: ["10.1.1.1/24"] }],
      2: [{ networks: ["10.2.0.1/24"] }],
    });
    expect(explainRoute(deployment, query).staticPaths).toEqual([]);
  });

  test("only the router that has the destination gets a fix for a prefix that both have", async () => {
    const hidden = { networks: ["10.2.0.1/24"], options: { "ic-route-deny-adv": "10.2.0.0/16" } };
    const deployment = await converge({ 1: [{ networks: ["10.1.0.1/24"] }], 2: [hidden, hidden] });
    const listAdvised = (table: string, name: string) =>
      explainRoute(deployment, { ...query, owner: nbRef(table, name) })
        .paths.filter(({ checks }) => checks.some(({ fix }) => fix !== undefined))
        .map(({ router }) => router);
    expect(listAdvised("Logical_Switch_Port", "r2-2-s0-host")).toEqual(["r2-2"]);
    expect(listAdvised("Logical_Router_Port", "r2-1-p0")).toEqual(["r2-1"]);
    expect(summarizeRoutes(deployment, inZone("az2", "r2-1"), "ts1")).toMatchObject([
      { query: "10.2.0.0/24", verdict: "rejected", paths: [{ router: "r2-1" }] },
    ]);
    expect(summarizeRoutes(deployment, inZone("az9", "r2-1"), "ts1")).toEqual([]);
  });

  test("an aggregate has its own router's paths and its own contributors, in address order", async () => {
    const options = { "ic-route-aggregate": "10.2.0.0/16,10.3.0.0/16" };
    const deployment = await converge({
      1: [{ networks: ["10.1.0.1/24"] }],
      2: [
        { networks: ["10.2.10.1/24", "10.2.0.1/24", "10.3.0.1/24"], options },
        { networks: ["10.2.5.1/24"], options },
      ],
    });
    expect(explainRoute(deployment, query).paths.map(({ router, prefix }) => `${router} ${prefix}`)).toEqual([
      "r2-1 10.2.0.1/24",
      "r2-1 10.2.0.0/16",
    ]);
    const { aggregate } = explainRoute(deployment, {
      ...query,
      text: "10.2.0.0/16",
      from: inZone("az2", "r2-1"),
    });
    expect(aggregate?.contributors).toEqual(["10.2.0.0/24", "10.2.10.0/24"]);
  });
});
