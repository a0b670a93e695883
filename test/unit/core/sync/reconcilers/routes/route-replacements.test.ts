/** The deletions that wait for a replacement, in the advertising and in the learning zone. */
import { describe, expect, it } from "vitest";
import type { DatabaseName } from "#core/model/index";
import type { Reconciler } from "#core/sync/plan/index";
import { omitHeldDeletions, planFullPass } from "#core/sync/plan/index";
import { advertisedRouteReconciler } from "#core/sync/reconcilers/routes/advertised-routes";
import { discardRouteReconciler } from "#core/sync/reconcilers/routes/discard-routes";
import { learnedRouteReconciler } from "#core/sync/reconcilers/routes/learned-routes";
import { Scheduler } from "#core/sync/scheduler/scheduler";
import type { AnyEdit } from "#test/harness/memory/fixture-database";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { mergeRows, twoZones } from "../support/table-tests.ts";

type StaticRoute = FixtureRow<"nb", "Logical_Router_Static_Route">;
type IcRoute = FixtureRow<"icSb", "Route">;

/** Router lr1, whose port on ts1 has the addresses 169.254.1.1 and fd01::1. */
interface RouterFixture {
  readonly routes?: readonly StaticRoute[];
  readonly icRoutes?: readonly IcRoute[];
  readonly networks?: readonly string[];
  readonly vips?: Readonly<Record<string, string>>;
  readonly options?: Readonly<Record<string, string>>;
  readonly zoneOptions?: Readonly<Record<string, string>>;
}

const [A15, A16, S1, S2] = ["10.0.0.0/15", "10.1.0.0/16", "10.1.1.0/24", "10.1.200.0/24"];
const [DEFAULT, VIP] = ["0.0.0.0/0", "10.1.1.9/32"];
const ALLOW_ALL = {
  "ic-route-adv-default": "true",
  "ic-route-adv-lb": "true",
  "ic-route-learn-default": "true",
  "ic-route-learn-lb": "true",
};
const ROUTER_ID = fixtureUuid("nb", "Logical_Router", "lr1");
const aggregate = (value: string) => ({ "ic-route-aggregate": value });

const local = (ip_prefix: string): StaticRoute => ({ ip_prefix, nexthop: "192.0.2.9" });
const learned = (ip_prefix: string): StaticRoute => ({
  ip_prefix,
  nexthop: "169.254.1.2",
  options: { origin: "static" },
  external_ids: { "ic-learned-route": fixtureUuid("icSb", "Route", ip_prefix) },
});
const offered = (ip_prefix: string, more: IcRoute = {}): IcRoute => ({
  _uuid: ip_prefix,
  ip_prefix,
  transit_switch: "ts1",
  availability_zone: "az2",
  nexthop: "169.254.1.2",
  origin: "static",
  ...more,
});
const advertised = (ip_prefix: string, more: IcRoute = {}) =>
  offered(ip_prefix, { availability_zone: "az1", nexthop: "169.254.1.1", ...more });
const advertisedAggregate = (ip_prefix: string) =>
  advertised(ip_prefix, {
    external_ids: {
      "ic-aggregate": "true",
      "lr-id": ROUTER_ID,
      "nb-id": fixtureUuid("nb", "Logical_Router_Port", "lrp1"),
    },
  });

function createZone({
  routes = [],
  icRoutes = [],
  networks = [],
  vips = {},
  options = {},
  zoneOptions,
}: RouterFixture) {
  const rows = routes.map((route, i) => ({ _uuid: `s${i}`, ...route }));
  const given: FixtureRows = {
    icNb: { Transit_Switch: [{ name: "ts1" }] },
    nb: {
      Logical_Router: [
        {
          name: "lr1",
          ports: ["lrp1", "net"],
          load_balancer: ["lb"],
          static_routes: rows.map(({ _uuid }) => _uuid),
        },
      ],
      Load_Balancer: [{ name: "lb", vips }],
      Logical_Router_Port: [
        { name: "lrp1", networks: ["169.254.1.1/24", "fd01::1/64"], options },
        { name: "net", networks },
      ],
      Logical_Router_Static_Route: rows,
      Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["lsp1"] }],
      Logical_Switch_Port: [{ name: "lsp1", type: "router", options: { "router-port": "lrp1" } }],
    },
    icSb: {
      Route: icRoutes,
      Port_Binding: [
        {
          logical_port: "lsp1",
          transit_switch: "ts1",
          availability_zone: "az1",
          tunnel_key: 1,
          address: "02:00:00:00:00:01 169.254.1.1/24 fd01::1/64",
          external_ids: { "router-id": ROUTER_ID },
        },
      ],
    },
  };
  return new MemoryZone(
    mergeRows(
      twoZones({ "ic-route-adv": "true", "ic-route-learn": "true", ...ALLOW_ALL, ...zoneOptions }),
      given,
    ),
  );
}

/** Counts the planned deletions, and those of them that can be sent without any insertion. */
function countDeletions(reconciler: Reconciler, fixture: RouterFixture) {
  const { view } = createZone(fixture);
  const all = planFullPass(view, [reconciler]).flatMap(({ parts }) => parts);
  const count = (parts: typeof all) =>
    parts.flatMap(({ operations }) => operations).filter(({ kind }) => kind === "delete").length;
  return { planned: count(all), ready: count(omitHeldDeletions(view, all)) };
}

describe("an advertised route", () => {
  it.each<[string, RouterFixture]>([
    ["its aggregate", { routes: [local(S1)], icRoutes: [advertised(S1)], options: aggregate(A16) }],
    [
      "its IPv6 aggregate",
      {
        routes: [local("fd05:0:1::/64")],
        icRoutes: [advertised("fd05:0:1::/64", { nexthop: "fd01::1" })],
        options: aggregate("fd05::/31"),
      },
    ],
    [
      "an aggregate with the port's other next hop",
      {
        routes: [local(S1)],
        icRoutes: [advertised(S1)],
        options: { ...aggregate(A16), "ic-route-ipv4-next-hop-ipv6": "true" },
      },
    ],
    [
      "the last of its contributors",
      { routes: [local(S1), local(S2)], icRoutes: [advertisedAggregate(A16), advertised(S1)] },
    ],
    ["a connected contributor", { networks: ["10.1.1.1/24"], icRoutes: [advertisedAggregate(A16)] }],
    [
      "a shorter aggregate",
      { routes: [local(S1)], icRoutes: [advertisedAggregate(A16)], options: aggregate(`${A16},${A15}`) },
    ],
    [
      "the second of two longer aggregates",
      {
        routes: [local(S1), local(S2)],
        icRoutes: [advertisedAggregate(A16), advertisedAggregate("10.1.0.0/17")],
        options: aggregate("10.1.0.0/17,10.1.128.0/17"),
      },
    ],
    [
      "a connected network that equals it",
      {
        routes: [local(S1)],
        networks: ["10.1.0.1/16"],
        icRoutes: [advertisedAggregate(A16)],
        options: aggregate(A16),
      },
    ],
    ["a shorter static route", { routes: [local("10.0.0.0/7")], icRoutes: [advertised(S1)] }],
  ])("waits for %s", (_, fixture) => {
    expect(countDeletions(advertisedRouteReconciler, fixture)).toEqual({ planned: 1, ready: 0 });
  });

  it.each<[string, RouterFixture]>([
    [
      "its aggregate exists",
      { routes: [local(S1)], icRoutes: [advertised(S1), advertisedAggregate(A16)], options: aggregate(A16) },
    ],
    ["the missing route is a default route", { routes: [local(DEFAULT)], icRoutes: [advertised(S1)] }],
    ["the missing route is a VIP", { vips: { "10.1.1.9:80": "10.9.0.1:80" }, icRoutes: [advertised(S1)] }],
    ["it is a default route", { routes: [local(S1)], icRoutes: [advertised(DEFAULT)] }],
    ["it is a VIP", { routes: [local(S1)], icRoutes: [advertised(VIP, { origin: "loadbalancer" })] }],
    ["the missing route does not overlap it", { routes: [local(S2)], icRoutes: [advertised(S1)] }],
    [
      "the missing route is in another table",
      { routes: [local(A16)], icRoutes: [advertised(S1, { route_table: "red" })] },
    ],
    [
      "its port was removed",
      { routes: [local(A16)], icRoutes: [advertised(S1, { nexthop: "169.254.1.7" })] },
    ],
    [
      "the missing route is filtered",
      { routes: [local(S1)], icRoutes: [advertisedAggregate(A16)], options: { "ic-route-deny-adv": S1 } },
    ],
    [
      "it is filtered",
      {
        routes: [local(S1), local(S2)],
        icRoutes: [advertised(S1)],
        options: { ...aggregate(A16), "ic-route-deny-adv": S1 },
      },
    ],
    [
      "its contributors are filtered",
      {
        routes: [local(S1), local(A15)],
        icRoutes: [advertisedAggregate(A16)],
        options: { ...aggregate(A16), "ic-route-deny-adv": S1 },
      },
    ],
    [
      "the zone stops advertising",
      {
        routes: [local(S1)],
        icRoutes: [advertised(S1)],
        options: aggregate(A16),
        zoneOptions: { "ic-route-adv": "false" },
      },
    ],
  ])("does not wait if %s", (_, fixture) => {
    expect(countDeletions(advertisedRouteReconciler, fixture)).toEqual({ planned: 1, ready: 1 });
  });
});

describe("a learned route", () => {
  it.each<[string, RouterFixture]>([
    ["a shorter prefix", { routes: [learned(S1)], icRoutes: [offered(A15)] }],
    [
      "the last of the longer prefixes",
      { routes: [learned(A16), learned(S1)], icRoutes: [offered(S1), offered(S2)] },
    ],
    [
      "a longer prefix although another router has the same network",
      {
        routes: [learned(A16)],
        icRoutes: [offered(S1), offered(A16, { _uuid: "other", nexthop: "169.254.1.3" })],
      },
    ],
    [
      "a shorter prefix if the same network from another router is filtered",
      {
        routes: [learned(S1)],
        icRoutes: [
          offered(A16),
          offered(S1, { nexthop: "169.254.1.3", external_ids: { "ic-route-tag": "x" } }),
        ],
        options: { "ic-route-filter-tag": "x" },
      },
    ],
    [
      "an aggregate that takes its place within the route limit",
      { routes: [learned(S1)], icRoutes: [offered(A16)], zoneOptions: { "ic-max-routes": "1" } },
    ],
    ["the same network with host bits", { routes: [learned(A16)], icRoutes: [offered("10.1.0.1/16")] }],
  ])("waits for %s", (_, fixture) => {
    expect(countDeletions(learnedRouteReconciler, fixture)).toEqual({ planned: 1, ready: 0 });
  });

  it.each<[string, RouterFixture]>([
    ["its replacement exists", { routes: [learned(S1), learned(A16)], icRoutes: [offered(A16)] }],
    ["the missing route is a default route", { routes: [learned(S1)], icRoutes: [offered(DEFAULT)] }],
    [
      "the missing route is a VIP",
      { routes: [learned(S1)], icRoutes: [offered(VIP, { origin: "loadbalancer" })] },
    ],
    [
      "the missing route is dynamic",
      { routes: [learned(S1)], icRoutes: [offered(A16, { origin: "connected-dynamic" })] },
    ],
    ["it is a default route", { routes: [learned(DEFAULT)], icRoutes: [offered(S1)] }],
    [
      "it is a VIP",
      { routes: [{ ...learned(VIP), options: { origin: "loadbalancer" } }], icRoutes: [offered(S1)] },
    ],
    [
      "its network has moved to another router",
      {
        routes: [learned(S1)],
        icRoutes: [offered(A16), offered(S1, { _uuid: "moved", nexthop: "169.254.1.3" })],
      },
    ],
    [
      "the missing route exceeds the route limit",
      {
        routes: [learned(A16), learned(S1)],
        icRoutes: [offered(S1), offered(S2)],
        zoneOptions: { "ic-max-routes": "1" },
      },
    ],
    [
      "the missing route leads to another router",
      { routes: [learned(S1)], icRoutes: [offered(A16, { nexthop: "169.254.1.3" })] },
    ],
    [
      "the missing route is in another table",
      {
        routes: [learned(S1)],
        icRoutes: [offered(A16, { route_table: "red" })],
        options: { route_table: "red" },
      },
    ],
    [
      "the missing route is filtered",
      { routes: [learned(S1)], icRoutes: [offered(A16)], options: { "ic-route-filter-learn": S1 } },
    ],
    [
      "it is filtered",
      {
        routes: [learned(S1)],
        icRoutes: [offered(S1), offered(A16)],
        options: { "ic-route-deny-learn": S1 },
      },
    ],
  ])("does not wait if %s", (_, fixture) => {
    expect(countDeletions(learnedRouteReconciler, fixture)).toEqual({ planned: 1, ready: 1 });
  });
});

describe("a withdrawn route whose replacement is rejected", () => {
  type Change = (zone: MemoryZone) => [DatabaseName, AnyEdit];
  const setZoneOption =
    (key: string, value: string): Change =>
    ({ view }) => {
      const { _uuid: uuid = "", name } = view.nb.NB_Global.first() ?? {};
      const options = { ...Object.fromEntries(view.options), [key]: value };
      return ["nb", { update: "NB_Global", uuid, row: { name, options } }];
    };
  const setPort =
    (row: FixtureRow<"nb", "Logical_Router_Port">): Change =>
    () => ["nb", { update: "Logical_Router_Port", uuid: "lrp1", row }];
  const detach: Change = () => ["icSb", { delete: "Port_Binding", uuid: "lsp1" }];
  const disablePort = setPort({ enabled: false, options: { "ic-route-usable-only": "true" } });

  /** Rejects every insertion, and returns the number of committed deletions before and after a change. */
  function countCommittedDeletions(reconciler: Reconciler, fixture: RouterFixture, change: Change): number[] {
    const zone = createZone(fixture);
    const scheduler = new Scheduler({
      sources: zone.databases,
      reconcilers: [reconciler],
      getWallTime: () => 0,
    });
    const run = (): number => {
      for (;;) {
        const [transaction] = scheduler.planNext(0);
        if (transaction === undefined && !scheduler.interrupted) return 0;
        if (transaction === undefined) continue;
        const operations = transaction.parts.flatMap((part) => part.operations);
        if (operations.every(({ kind }) => kind === "delete")) return operations.length;
        scheduler.handleOutcome(transaction, { status: "error" }, 0);
      }
    };
    scheduler.enqueueAll();
    scheduler.setEnabled(true);
    const before = run();
    const [database, edit] = change(zone);
    scheduler.handleChanges(database, zone.edit(database, [edit]).changes, 0);
    return [before, run()];
  }

  it.each<[string, Change]>([
    ["the zone denies it", setZoneOption("ic-route-deny-learn", S1)],
    ["the port denies it", setPort({ options: { "ic-route-deny-learn": S1 } })],
    ["learning is turned off", setZoneOption("ic-route-learn", "false")],
    ["the advertising zone is drained", () => ["icSb", { delete: "Route", uuid: A16 }]],
    ["the router is detached", detach],
    ["the port becomes unusable", disablePort],
  ])("is deleted from a learning router when %s", (_, change) => {
    const fixture = { routes: [learned(S1)], icRoutes: [offered(A16)] };
    expect(countCommittedDeletions(learnedRouteReconciler, fixture, change)).toEqual([0, 1]);
  });

  it.each<[string, Change]>([
    ["an allow list omits it", setPort({ options: { "ic-route-filter-learn": S1 } })],
    ["its prefix becomes too short", setZoneOption("ic-route-learn-min-plen", "24")],
  ])("is deleted from a learning router when %s but not the longer replacement", (_, change) => {
    const fixture = { routes: [learned(A16)], icRoutes: [offered(S1)] };
    expect(countCommittedDeletions(learnedRouteReconciler, fixture, change)).toEqual([0, 1]);
  });

  it.each<[string, Change]>([
    ["the zone denies it", setZoneOption("ic-route-denylist", S1)],
    ["the port denies it", setPort({ options: { "ic-route-deny-adv": S1 } })],
    ["the zone is drained", setZoneOption("ic-route-adv", "false")],
    ["the router is detached", detach],
    ["the port becomes unusable", disablePort],
  ])("is deleted from IC-SB when %s", (_, change) => {
    const fixture = { routes: [local(A16)], icRoutes: [advertised(S1)] };
    expect(countCommittedDeletions(advertisedRouteReconciler, fixture, change)).toEqual([0, 1]);
  });
});

it.each([
  ["stays while the aggregate is advertised", [advertisedAggregate(A16)], 0],
  ["is deleted after the aggregate is withdrawn", [], 1],
])("the discard route of a removed aggregate %s", (_, icRoutes, planned) => {
  const discard = { ip_prefix: A16, nexthop: "discard", external_ids: { "ic-aggregate": "true" } };
  expect(countDeletions(discardRouteReconciler, { routes: [local(S1), discard], icRoutes })).toMatchObject({
    planned,
  });
});
