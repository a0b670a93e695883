// Tests route selection in each ovn-northd release, as well as route overrides and redistribution.
import { describe, expect, it } from "vitest";
import { explainRoute } from "#analysis/explain/index";
import { toDeploymentState } from "#test/harness/deployment/dumps";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { mergeRows, twoZones } from "#test/unit/core/sync/reconcilers/support/table-tests";

type StaticRoute = FixtureRow<"nb", "Logical_Router_Static_Route">;

/**
 * The prefix that all next hop addresses share. Each address consists of this prefix followed by the route's
 * index.
 */
const NETWORK = "169.254.1.10";

/**
 * Builds router lr1 with the given `routes`. The router is attached to transit switch ts1, on which zone az2
 * advertises 10.2.0.0/24.
 */
function buildRouterRows(
  routes: readonly StaticRoute[],
  version: string,
  router: FixtureRow<"nb", "Logical_Router"> = {},
): FixtureRows {
  const all = routes.map((route, i) => ({
    _uuid: `s${i}`,
    ip_prefix: "10.2.0.0/24",
    nexthop: `${NETWORK}${i}`,
    ...route,
  }));
  return mergeRows(twoZones({ "ic-route-learn": "true", northd_internal_version: version }), {
    nb: {
      Logical_Router: [
        { name: "lr1", ports: ["lrp1", "lrp2"], static_routes: all.map(({ _uuid }) => _uuid), ...router },
      ],
      Logical_Router_Port: [
        { name: "lrp1", networks: ["169.254.1.1/24"] },
        { name: "lrp2", networks: ["10.2.0.1/24"] },
      ],
      Logical_Router_Static_Route: all,
      Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["lsp1"] }],
      Logical_Switch_Port: [{ name: "lsp1", type: "router", options: { "router-port": "lrp1" } }],
    },
    icNb: { Transit_Switch: [{ name: "ts1" }] },
    icSb: {
      Port_Binding: [
        {
          logical_port: "lsp1",
          transit_switch: "ts1",
          availability_zone: "az1",
          tunnel_key: 1,
          address: "02:00:00:00:00:01 169.254.1.1/24",
          external_ids: { "router-id": fixtureUuid("nb", "Logical_Router", "lr1") },
        },
      ],
      Route: [
        {
          _uuid: "r1",
          transit_switch: "ts1",
          availability_zone: "az2",
          ip_prefix: "10.2.0.0/24",
          nexthop: "169.254.1.2",
          origin: "connected",
        },
      ],
    },
  });
}

const learnedRoute = (origin: string, more: Readonly<Record<string, string>> = {}): StaticRoute => ({
  external_ids: { "ic-learned-route": fixtureUuid("icSb", "Route", "r1") },
  options: { origin, ...more },
});

function loadRouter(given: FixtureRows) {
  const to = { zone: "az1", router: "lr1" };
  const question = { text: "10.2.0.0/24", from: { zone: "az2", router: null }, to };
  return explainRoute(toDeploymentState(new MemoryZone(given)), question).routers[0];
}

describe("route selection", () => {
  it.each<[release: string, routes: readonly StaticRoute[], best: readonly string[]]>([
    ["23.03.1", [learnedRoute("static")], ["connected"]],
    ["23.03.1", [learnedRoute("connected")], ["connected", "learned n0"]],
    ["23.03.1", [learnedRoute("connected"), {}], ["connected", "learned n0"]],
    ["26.03.1", [learnedRoute("connected"), {}], ["connected", "learned n0"]],
    ["26.03.1", [learnedRoute("static", { "override-connected": "true" })], ["connected"]],
    ["26.03.1", [learnedRoute("connected-dynamic")], ["connected"]],
    ["26.09.0", [learnedRoute("connected-dynamic")], ["connected", "learned n0"]],
    ["26.09.0", [learnedRoute("connected", { "override-connected": "true" }), {}], ["learned n0"]],
    [
      "26.09.0",
      [
        learnedRoute("connected", { "override-connected": "true" }),
        { options: { "override-connected": "true" } },
      ],
      ["static n1"],
    ],
  ])("ovn-northd %s with routes %j selects %j", (release, routes, best) => {
    const choice = loadRouter(buildRouterRows(routes, `${release}-1`))?.bestRoute;
    expect(choice?.northd).toEqual({ release: release.slice(0, 5), certain: true });
    const taken = choice?.candidates.filter((candidate) => candidate.best) ?? [];
    expect(
      taken.map(({ kind, nexthop }) =>
        nexthop === null ? kind : `${kind} ${nexthop.replace(NETWORK, "n")}`,
      ),
    ).toEqual(best);
  });

  it("marks the release as uncertain if it is inferred from the schema", () => {
    expect(loadRouter(buildRouterRows([], "?"))?.bestRoute?.northd.certain).toBe(false);
  });
});

describe("overrides of a learned route", () => {
  type Policy = FixtureRow<"nb", "Logical_Router_Policy">;
  const none: Policy = { match: "ip4.dst == 10.3.0.0/16", action: "drop" };
  const elsewhere = { ip_prefix: "10.2.0.0/25", nexthop: "169.254.1.109" };

  it.each<[route: StaticRoute, policy: Policy, overrides: readonly string[]]>([
    [elsewhere, none, ["10.2.0.0/25: static via 169.254.1.109"]],
    [{ ...elsewhere, nexthop: "169.254.1.100" }, none, []],
    [{ ...elsewhere, nexthop: "192.0.2.1" }, none, []],
    [{ ...elsewhere, ip_prefix: "10.0.0.0/8" }, none, []],
    [
      { ...elsewhere, ip_prefix: "10.0.0.0/8" },
      { match: "ip4.src == 10.1.0.0/24", action: "reroute", nexthops: ["10.1.0.9"] },
      ["policy 100 (ip4.src == 10.1.0.0/24) diverts traffic from 10.1.0.2 to 10.2.0.0/24 via 10.1.0.9"],
    ],
    [
      { ...elsewhere, ip_prefix: "10.0.0.0/8" },
      { match: "ip4.dst == 10.2.0.0/16", action: "drop" },
      ["policy 100 (ip4.dst == 10.2.0.0/16) drops traffic from 10.1.0.2 to 10.2.0.0/24"],
    ],
  ])("route %j and policy %j yield %j", (route, policy, overrides) => {
    const given = buildRouterRows([learnedRoute("connected"), route], "24.09.1", { policies: ["p1"] });
    const nb = {
      ...given.nb,
      Logical_Router_Policy: [{ _uuid: "p1", priority: 100, ...policy }],
      Logical_Router_Port: [
        { name: "lrp1", networks: ["169.254.1.1/24"] },
        { name: "lrp2", networks: ["10.1.0.1/24"] },
      ],
    };
    expect(loadRouter({ ...given, nb })?.overrides.map(({ text }) => text)).toEqual(overrides);
  });
});

describe("redistribution of a learned route", () => {
  const speaks = (words: string) => ({
    options: { "dynamic-routing": "true", "dynamic-routing-redistribute": words },
  });
  it.each<[release: string, origin: string, words: string, token: string, ports: readonly string[]]>([
    ["26.03.1", "connected", "connected,nat", "connected", ["lrp1"]],
    ["26.03.1", "connected", "static", "connected", []],
    ["26.03.1", "connected-dynamic", "static", "static", ["lrp1"]],
    ["26.09.0", "connected-dynamic", "static", "hub-spoke", []],
  ])("ovn-northd %s with origin %s and redistribute=%s uses %s", (release, origin, words, token, ports) => {
    const router = loadRouter(buildRouterRows([learnedRoute(origin)], release, speaks(words)));
    expect(router?.redistribution).toEqual({ token, ports });
  });

  it("is null without dynamic routing", () => {
    expect(loadRouter(buildRouterRows([learnedRoute("connected")], "26.03.1"))?.redistribution).toBeNull();
  });
});
