import { describe, expect, it } from "vitest";
import { getPortAggregates, listTransitPorts } from "#core/model/index";
import { ChangeBatch, collectAffectedKeys, planFullPass } from "#core/sync/plan/index";
import { evaluateCandidates, listContributors } from "#core/sync/reconcilers/index";
import { advertisedRouteReconciler } from "#core/sync/reconcilers/routes/advertised-routes";
import { discardRouteReconciler } from "#core/sync/reconcilers/routes/discard-routes";
import { learnedRouteReconciler } from "#core/sync/reconcilers/routes/learned-routes";
import type { AppliedChanges, FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { OperationConverter } from "../random/operation-converter.ts";
import { formatPlan, planItem, summarizePlans } from "../support/plan-summary.ts";
import { mergeRows, twoZones } from "../support/table-tests.ts";

type StaticRoute = FixtureRow<"nb", "Logical_Router_Static_Route">;
type Options = Readonly<Record<string, string>>;

interface RouterFixture {
  /** The static routes. A string is the prefix of an ordinary route. */
  readonly routes?: readonly (string | StaticRoute)[];
  readonly networks?: readonly string[];
  readonly router?: Options;
  readonly port?: Options;
  readonly more?: FixtureRows;
}

const OPTION = "ic-route-aggregate";
const ROUTER_ID = fixtureUuid("nb", "Logical_Router", "lr1");
const RECONCILERS = [advertisedRouteReconciler, learnedRouteReconciler, discardRouteReconciler];

/** Router lr1 on transit switch ts1. By default, the router has the aggregate 10.1.0.0/16. */
class AggregatingZone extends MemoryZone {
  readonly #converter = new OperationConverter(this.databases);

  constructor({ routes = [], networks = [], router = {}, port = {}, more = {} }: RouterFixture) {
    const rows = routes.map((route, i) => ({
      _uuid: `s${i}`,
      nexthop: "192.0.2.9",
      ...(typeof route === "string" ? { ip_prefix: route } : route),
    }));
    const nb: FixtureRows["nb"] = {
      Logical_Router: [
        {
          name: "lr1",
          ports: ["lrp1", "net"],
          static_routes: rows.map(({ _uuid }) => _uuid),
          load_balancer: more.nb?.Load_Balancer?.map(({ name = "" }) => name) ?? [],
          options: { [OPTION]: "10.1.0.0/16", ...router },
        },
      ],
      Logical_Router_Port: [
        { name: "lrp1", networks: ["169.254.1.1/24"], options: port },
        { name: "net", networks },
      ],
      Logical_Router_Static_Route: rows,
      Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["lsp1"] }],
      Logical_Switch_Port: [{ name: "lsp1", type: "router", options: { "router-port": "lrp1" } }],
    };
    const binding = {
      logical_port: "lsp1",
      transit_switch: "ts1",
      availability_zone: "az1",
      tunnel_key: 1,
      address: "02:00:00:00:00:01 169.254.1.1/24 fd01::1/64",
      external_ids: { "router-id": ROUTER_ID },
    };
    const zones = twoZones({ "ic-route-adv": "true", "ic-route-adv-lb": "true", "ic-route-learn": "true" });
    const icNb = { Transit_Switch: [{ name: "ts1" }] };
    super(mergeRows(zones, { nb, icNb, icSb: { Port_Binding: [binding] } }, more));
  }

  /** Applies the plans of the route reconcilers until none is left. */
  settle(): this {
    for (let round = 0; round < 10; round++) {
      const transactions = planFullPass(this.view, RECONCILERS, { leader: true });
      if (transactions.length === 0) return this;
      for (const { database, parts } of transactions)
        for (const { operations } of parts)
          this.edit(database, this.#converter.toEdits(database, operations));
    }
    throw new Error("the reconcilers did not converge");
  }

  /** Lists the advertised routes and the routes that the controller added to NB, with their kinds. */
  describeRoutes(): string[] {
    const format = (kind: string, row: { ip_prefix: string; route_table: string }) =>
      `${kind} ${row.ip_prefix} ${row.route_table}`.trim();
    return [
      ...[...this.view.icSb.Route]
        .filter((row) => row.availability_zone === this.view.zone)
        .map((row) => format(row.external_ids.has("ic-aggregate") ? "aggregate" : row.origin, row)),
      ...[...this.view.nb.Logical_Router_Static_Route]
        .filter((row) => row.external_ids.size > 0)
        .map((row) => format(row.nexthop === "discard" ? "discard" : "learned", row)),
    ].sort();
  }
}

const remoteRoutes = (...prefixes: string[]): FixtureRows => ({
  icSb: {
    Route: prefixes.map((ip_prefix) => ({
      ip_prefix,
      transit_switch: "ts1",
      availability_zone: "az2",
      nexthop: "169.254.1.2",
      origin: "static",
    })),
  },
});
const dynamicRoute = (ip_prefix: string): FixtureRows => ({
  sb: {
    Datapath_Binding: [{ _uuid: "d1", tunnel_key: 1, nb_uuid: ROUTER_ID }],
    Port_Binding: [{ logical_port: "x", datapath: "d1", tunnel_key: 1 }],
    Learned_Route: [{ datapath: "d1", logical_port: "x", ip_prefix }],
  },
});
const AGGREGATED = ["aggregate 10.1.0.0/16", "discard 10.1.0.0/16"];

const CASES: readonly (readonly [string, RouterFixture, readonly string[]])[] = [
  [
    "replaces the connected and static routes that it covers",
    { routes: ["10.1.2.0/24", "10.2.0.0/24", "10.0.0.0/8"], networks: ["10.1.1.1/24"] },
    [...AGGREGATED, "static 10.0.0.0/8", "static 10.2.0.0/24"],
  ],
  [
    "may be IPv6",
    { networks: ["fd05:0:1::1/64"], port: { [OPTION]: " FD05:0::/32 ," } },
    ["aggregate fd05::/32", "discard fd05::/32"],
  ],
  ["is not advertised without a contributor", {}, []],
  [
    "is not advertised for filtered, src-ip or other tables' routes",
    {
      routes: [
        "10.1.2.0/24",
        { ip_prefix: "10.1.3.0/24", policy: "src-ip" },
        { ip_prefix: "10.1.4.0/24", route_table: "red" },
      ],
      port: { "ic-route-deny-adv": "10.1.2.0/24" },
    },
    [],
  ],
  [
    "is advertised if the allow list matches only a contributor",
    { routes: ["10.1.2.0/24"], port: { "ic-route-filter-adv": "10.1.2.0/24" } },
    AGGREGATED,
  ],
  [
    "of the router overrides a longer one of the port",
    { routes: ["10.1.2.0/24"], port: { [OPTION]: "10.1.0.0/20" } },
    AGGREGATED,
  ],
  [
    "neither counts nor suppresses a VIP",
    { more: { nb: { Load_Balancer: [{ name: "lb", vips: { "10.1.9.9:80": "" } }] } } },
    ["loadbalancer 10.1.9.9/32"],
  ],
  ["yields to an equal static route", { routes: ["10.1.0.0/16", "10.1.2.0/24"] }, ["static 10.1.0.0/16"]],
  [
    "yields to an equal connected network",
    { routes: ["10.1.2.0/24"], networks: ["10.1.0.1/16"] },
    ["connected 10.1.0.1/16"],
  ],
  [
    "has no discard route if the equal route is filtered",
    { routes: ["10.1.2.0/24"], networks: ["10.1.0.1/16"], port: { "ic-route-filter-adv": "10.1.2.0/24" } },
    ["aggregate 10.1.0.0/16"],
  ],
  [
    "has a discard route beside an equal src-ip route",
    { routes: ["10.1.2.0/24", { ip_prefix: "10.1.0.0/16", policy: "src-ip" }] },
    AGGREGATED,
  ],
  [
    "uses the route table of its static contributor",
    { routes: [{ ip_prefix: "10.1.2.0/24", route_table: "red" }], port: { route_table: "red" } },
    ["aggregate 10.1.0.0/16 red", "discard 10.1.0.0/16 red"],
  ],
  [
    "uses both route tables for a connected contributor, and discards in the port's table",
    { networks: ["10.1.1.1/24"], port: { route_table: "red" } },
    ["aggregate 10.1.0.0/16", "aggregate 10.1.0.0/16 red", "discard 10.1.0.0/16 red"],
  ],
  [
    "lets the router learn a more specific route, but not an equal one",
    { routes: ["10.1.2.0/24"], more: remoteRoutes("10.1.0.0/16", "10.1.7.0/24") },
    [...AGGREGATED, "learned 10.1.7.0/24"],
  ],
  [
    "and its discard route take precedence over an equal dynamic route",
    { routes: ["10.1.2.0/24"], more: dynamicRoute("10.1.0.0/16") },
    AGGREGATED,
  ],
  [
    "takes precedence over an equal dynamic route in both route tables",
    { networks: ["10.1.1.1/24"], port: { route_table: "red" }, more: dynamicRoute("10.1.0.0/16") },
    ["aggregate 10.1.0.0/16", "aggregate 10.1.0.0/16 red", "discard 10.1.0.0/16 red"],
  ],
  [
    "without a contributor does not suppress an equal dynamic route",
    { more: dynamicRoute("10.1.0.0/16") },
    ["connected-dynamic 10.1.0.0/16"],
  ],
  ["does not count a learned route", { more: remoteRoutes("10.1.7.0/24") }, ["learned 10.1.7.0/24"]],
  [
    "does not count the discard route of a former aggregate",
    { routes: [{ ip_prefix: "10.1.0.0/20", nexthop: "discard", external_ids: { "ic-aggregate": "true" } }] },
    [],
  ],
];

describe("an aggregate", () => {
  it.each(CASES)("%s", (_, fixture, expected) => {
    const zone = new AggregatingZone(fixture).settle();
    expect(zone.describeRoutes()).toEqual(expected);
    const { messages } = summarizePlans(advertisedRouteReconciler, zone.view);
    expect(messages.filter((line) => line.startsWith("warn"))).toEqual([]);
  });

  it("is a static IC-SB route with the port's tag", () => {
    const { view } = new AggregatingZone({ routes: ["10.1.2.0/24"], port: { "ic-route-tag": "t1" } });
    expect(summarizePlans(advertisedRouteReconciler, view)).toMatchObject({
      operations: [
        'icSb + Route transit_switch=ts1, availability_zone=az1, route_table="", ip_prefix=10.1.0.0/16, nexthop=169.254.1.1, origin=static, external_ids={nb-id=lrp1, lr-id=lr1, ic-route-tag=t1, ic-aggregate=true}',
      ],
      messages: [
        `explain: aggregated of Logical_Router_Static_Route s0, by Logical_Router lr1 ${OPTION}=10.1.0.0/16`,
      ],
    });
  });

  it.each(["10.1.0.1/16", "0.0.0.0/0", "10.1.0.0", "10.257.0.0/16", "bad"])(
    "%s is ignored with a warning",
    (entry) => {
      const zone = new AggregatingZone({ routes: ["10.1.2.0/24"], router: { [OPTION]: entry } }).settle();
      expect(zone.describeRoutes()).toEqual(["static 10.1.2.0/24"]);
      expect(summarizePlans(advertisedRouteReconciler, zone.view).messages).toEqual([
        `warn: invalid-aggregate of Logical_Router lr1, by ${OPTION}=${entry}`,
      ]);
    },
  );

  it("is withdrawn with its last contributor", () => {
    const zone = new AggregatingZone({ routes: ["10.1.2.0/24"] }).settle();
    zone.change("nb", {
      update: "Logical_Router_Static_Route",
      uuid: "s0",
      row: { ip_prefix: "10.2.0.0/24" },
    });
    expect(zone.settle().describeRoutes()).toEqual(["static 10.2.0.0/24"]);
  });

  it("that another client writes for this zone gets no discard route", () => {
    const nbId = fixtureUuid("nb", "Logical_Router_Port", "lrp1");
    const external_ids = { "ic-aggregate": "true", "lr-id": ROUTER_ID, "nb-id": nbId };
    const row = { transit_switch: "ts1", availability_zone: "az1", ip_prefix: "10.9.0.0/16", external_ids };
    const { view } = new AggregatingZone({ more: { icSb: { Route: [{ ...row, origin: "static" }] } } });
    expect(summarizePlans(discardRouteReconciler, view).operations).toEqual([]);
  });

  it("and its contributors can be evaluated and listed", () => {
    const { view } = new AggregatingZone({ routes: ["10.1.2.0/24"], networks: ["10.1.1.1/24"] }).settle();
    const evaluate = (prefix: string) =>
      evaluateCandidates(view, "ts1", prefix).map(({ candidate, evaluations, written }) => [
        candidate.kind,
        evaluations.flatMap(({ rejection }) => rejection?.reason ?? []),
        written,
      ]);
    expect(evaluate("10.1.0.0/16")).toEqual([["aggregate", [], true]]);
    expect(evaluate("10.1.2.0/24")).toEqual([["static", ["aggregated"], false]]);
    const contributors = [...view.nb.Logical_Router]
      .flatMap((router) => listTransitPorts(view, router, "ts1"))
      .flatMap((port) =>
        getPortAggregates(port).aggregates.flatMap((aggregate) => listContributors(view, port, aggregate)),
      );
    expect(contributors.map(({ text }) => text)).toEqual(["10.1.1.1/24", "10.1.2.0/24"]);
  });
});

describe("a change to one contributor reads a constant number of rows and writes nothing", () => {
  /** Plans the work items that a change enqueues, and returns the number of rows that they read. */
  function countReads({ view }: MemoryZone, { changes }: AppliedChanges): number {
    const before = view.reads.rows;
    view.passCache.run(() => {
      for (const reconciler of [advertisedRouteReconciler, discardRouteReconciler]) {
        const keys = collectAffectedKeys(reconciler, view, new ChangeBatch("nb", changes));
        if (typeof keys === "symbol") throw new Error(`${reconciler.name} enqueues all keys`);
        for (const key of keys) expect(formatPlan(planItem(reconciler, key, view, false).plan)).toEqual([]);
      }
    });
    return view.reads.rows - before;
  }

  it.each([
    ["if all routes contribute", {}],
    ["if most routes are filtered", { "ic-route-filter-adv": "10.1.250.0/23" }],
  ])("%s", (_, port) => {
    const measure = (length: number) => {
      const routes = [
        ...Array.from({ length }, (_, n) => `10.1.${n}.0/24`),
        "10.1.250.0/24",
        "10.1.251.0/24",
      ];
      const zone = new AggregatingZone({ routes, port }).settle();
      const row = { ip_prefix: "10.1.251.128/25" };
      return countReads(
        zone,
        zone.change("nb", { update: "Logical_Router_Static_Route", uuid: `s${length + 1}`, row }),
      );
    };
    expect(measure(200)).toBe(measure(20));
  });
});
