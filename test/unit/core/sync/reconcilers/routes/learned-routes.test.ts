import { describe, expect, it } from "vitest";
import { listAllKeys } from "#core/sync/plan/reconciler";
import { learnedRouteReconciler } from "#core/sync/reconcilers/routes/learned-routes";
import { expectExplained } from "#test/harness/analysis/cross-checks/rejections";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { createZoneView, fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { planItem, summarizePlans } from "../support/plan-summary.ts";
import { itEnqueues, itPlans, mergeRows, STRICT, twoZones } from "../support/table-tests.ts";

const id = (router: string) => fixtureUuid("nb", "Logical_Router", router);

interface RouterFixtureOptions {
  readonly router?: FixtureRow<"nb", "Logical_Router">;
  readonly port?: FixtureRow<"nb", "Logical_Router_Port">;
  readonly binding?: FixtureRow<"icSb", "Port_Binding">;
  readonly options?: Readonly<Record<string, string>>;
}

/** Router lr1 with a port on transit switch ts1, in a zone with learning enabled. */
function router({ router, port, binding, options }: RouterFixtureOptions = {}): FixtureRows {
  return mergeRows(twoZones({ "ic-route-learn": "true", ...options }), {
    nb: {
      Logical_Router: [{ name: "lr1", ports: ["lrp1"], ...router }],
      Logical_Router_Port: [{ name: "lrp1", networks: ["169.254.1.1/24", "fd01::1/64"], ...port }],
      Logical_Switch: [{ name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["lsp1"] }],
      Logical_Switch_Port: [{ name: "lsp1", type: "router", options: { "router-port": "lrp1" } }],
    },
    icSb: {
      Port_Binding: [
        {
          logical_port: "lsp1",
          transit_switch: "ts1",
          availability_zone: "az1",
          tunnel_key: 1,
          address: "02:00:00:00:00:01 169.254.1.1/24",
          external_ids: { "router-id": id("lr1") },
          ...binding,
        },
      ],
    },
  });
}

/** A route that another zone advertises. */
function route(more: FixtureRow<"icSb", "Route"> = {}): FixtureRows {
  return {
    icSb: {
      Route: [
        {
          _uuid: "r1",
          transit_switch: "ts1",
          availability_zone: "az2",
          ip_prefix: "10.2.0.0/24",
          nexthop: "169.254.1.2",
          origin: "static",
          ...more,
        },
      ],
    },
  };
}

/** The static route that the local router has learned from the other zone's advertised route. */
const learned: FixtureRow<"nb", "Logical_Router_Static_Route"> = {
  _uuid: "s1",
  ip_prefix: "10.2.0.0/24",
  nexthop: "169.254.1.2",
  options: { origin: "static" },
  external_ids: { "ic-learned-route": fixtureUuid("icSb", "Route", "r1") },
};

function withStaticRoute(
  more: FixtureRow<"nb", "Logical_Router_Static_Route"> = {},
  given: RouterFixtureOptions = {},
): FixtureRows {
  return mergeRows(router({ ...given, router: { static_routes: ["s1"], ...given.router } }), {
    nb: { Logical_Router_Static_Route: [{ ...learned, ...more }] },
  });
}

const dynamicRoute: FixtureRows = {
  sb: {
    Datapath_Binding: [{ _uuid: "d1", tunnel_key: 1, nb_uuid: id("lr1") }],
    Port_Binding: [{ logical_port: "x", datapath: "d1", tunnel_key: 1 }],
    Learned_Route: [{ _uuid: "l1", datapath: "d1", logical_port: "x", ip_prefix: "10.2.0.0/24" }],
  },
};

const routerSharingRoute: FixtureRows = { nb: { Logical_Router: [{ name: "lr0", static_routes: ["s1"] }] } };

const expectedInsert =
  'nb + Logical_Router_Static_Route ip_prefix=10.2.0.0/24, nexthop=169.254.1.2, route_table="", external_ids={ic-learned-route=r1}, options={origin=static} in Logical_Router lr1';
const rejectionLine = (reason: string, by = "") => `explain: ${reason} of Route r1${by}`;

describe("a route of another zone", () => {
  itPlans(
    learnedRouteReconciler,
    [
      { name: "is learned", given: mergeRows(router(), route()), operations: [expectedInsert] },
      { name: "is unchanged if up to date", given: mergeRows(withStaticRoute(), route()) },
      {
        name: "is deleted when it is withdrawn",
        given: withStaticRoute(),
        operations: ["nb - Logical_Router_Static_Route s1 in Logical_Router lr1"],
      },
      {
        name: "is deleted when it moves to a switch that the router is not attached to",
        given: mergeRows(withStaticRoute(), route({ transit_switch: "ts2" })),
        operations: ["nb - Logical_Router_Static_Route s1 in Logical_Router lr1"],
      },
      {
        name: "replaces the route learned from an earlier version of its row",
        given: mergeRows(withStaticRoute({ ip_prefix: "10.3.0.0/24" }), route()),
        operations: [expectedInsert, "nb - Logical_Router_Static_Route s1 in Logical_Router lr1"],
      },
      {
        name: "is deleted if learning is disabled",
        given: mergeRows(withStaticRoute({}, { options: { "ic-route-learn": "false" } }), route()),
        operations: ["nb - Logical_Router_Static_Route s1 in Logical_Router lr1"],
        messages: [rejectionLine("learning-off", ", by NB_Global NB_Global ic-route-learn=false")],
      },
      {
        name: "is updated in place if only its UUID changes",
        given: mergeRows(
          withStaticRoute({ external_ids: { "ic-learned-route": fixtureUuid("icSb", "Route", "r0") } }),
          route(),
        ),
        operations: ["nb ~ Logical_Router_Static_Route s1: external_ids:ic-learned-route=r1"],
      },
      {
        name: "shared by two routers stays only on the router that can learn it",
        given: mergeRows(routerSharingRoute, withStaticRoute(), route()),
        operations: ["nb - Logical_Router_Static_Route s1 in Logical_Router lr0"],
      },
      {
        name: "shared by two routers is replaced instead of updated",
        given: mergeRows(withStaticRoute({ options: { origin: "connected" } }), routerSharingRoute, route()),
        operations: [
          "nb - Logical_Router_Static_Route s1 in Logical_Router lr1",
          expectedInsert,
          "nb - Logical_Router_Static_Route s1 in Logical_Router lr0",
        ],
      },
      {
        name: "is not deleted while the Route table is incomplete",
        given: withStaticRoute(),
        incomplete: ["icSb.Route"],
        waits: ["10.2.0.0/24 of router lr1"],
      },
      {
        name: "waits for the complete Route table if a quota is set",
        given: mergeRows(withStaticRoute({}, { options: { "ic-max-routes": "5" } }), route()),
        incomplete: ["icSb.Route"],
        waits: ["10.2.0.0/24 of router lr1"],
      },
      {
        name: "is learned through a port registered under a former zone name",
        given: mergeRows(
          router({ binding: { availability_zone: "az2" } }),
          route({ availability_zone: "az3" }),
          {
            icSb: { Availability_Zone: [{ name: "az3" }] },
          },
        ),
        operations: [expectedInsert],
      },
    ],
    expectExplained,
  );
});

describe("a route is not learned", () => {
  const lrp = ", by Logical_Router_Port lrp1";
  const nb = ", by NB_Global NB_Global";
  itPlans(
    learnedRouteReconciler,
    [
      {
        name: "if its prefix is invalid",
        given: mergeRows(router(), route({ ip_prefix: "bad" })),
        messages: ["warn: invalid-prefix of Route r1", rejectionLine("invalid-prefix")],
      },
      {
        name: "if its next hop is invalid",
        given: mergeRows(router(), route({ nexthop: "bad" })),
        messages: ["warn: invalid-nexthop of Route r1", rejectionLine("invalid-nexthop")],
      },
      {
        name: "if its next hop is link-local",
        given: mergeRows(router(), route({ nexthop: "fe80::1" })),
        messages: ["warn: link-local-nexthop of Route r1", rejectionLine("link-local-nexthop")],
      },
      {
        name: "if the port has no address in IC-SB",
        given: mergeRows(router({ binding: { address: "" } }), route()),
        messages: [rejectionLine("no-address-on-port", lrp)],
      },
      {
        name: "if its lr-id is not a UUID",
        given: mergeRows(router(), route({ external_ids: { "lr-id": "bad" } })),
        messages: [rejectionLine("invalid-router-id")],
      },
      {
        name: "if the port filters its tag",
        given: mergeRows(
          router({ port: { options: { "ic-route-filter-tag": "t1" } } }),
          route({ external_ids: { "ic-route-tag": "t1" } }),
        ),
        messages: [rejectionLine("tag", `${lrp} ic-route-filter-tag=t1`)],
      },
      {
        name: "if its route table differs from the port's",
        given: mergeRows(
          router({ port: { options: { route_table: "red" } } }),
          route({ route_table: "blue" }),
        ),
        messages: [rejectionLine("route-table-mismatch", `${lrp} route_table=red`)],
      },
      {
        name: "if it is a VIP and ic-route-learn-lb is off",
        given: mergeRows(router(), route({ origin: "loadbalancer" })),
        messages: [rejectionLine("load-balancer-not-allowed", `${nb} ic-route-learn-lb`)],
      },
      {
        name: "if the router is disabled",
        given: mergeRows(router({ router: { enabled: false } }), route()),
        messages: [rejectionLine("router-disabled", ", by Logical_Router lr1")],
      },
      {
        name: "if it is a default route and ic-route-learn-default is off",
        given: mergeRows(router(), route({ ip_prefix: "0.0.0.0/0" })),
        messages: [rejectionLine("default-route-not-allowed", `${nb} ic-route-learn-default`)],
      },
      {
        name: "if its prefix is link-local",
        given: mergeRows(router(), route({ ip_prefix: "169.254.9.0/24" })),
        messages: [rejectionLine("link-local-prefix")],
      },
      {
        name: "if its prefix is loopback, in strict mode",
        given: mergeRows(router({ options: STRICT }), route({ ip_prefix: "127.0.0.0/8" })),
        messages: [rejectionLine("loopback-prefix")],
      },
      {
        name: "if its prefix is multicast, in strict mode",
        given: mergeRows(router({ options: STRICT }), route({ ip_prefix: "224.0.0.0/8" })),
        messages: [rejectionLine("multicast-prefix")],
      },
      {
        name: "if it matches ic-route-denylist",
        given: mergeRows(router({ options: { "ic-route-denylist": "10.0.0.0/8" } }), route()),
        messages: [rejectionLine("deny-list", `${nb} ic-route-denylist=10.0.0.0/8`)],
      },
      {
        name: "if it matches ic-route-blacklist",
        given: mergeRows(router({ options: { "ic-route-blacklist": "10.0.0.0/8" } }), route()),
        messages: [rejectionLine("deny-list", `${nb} ic-route-blacklist=10.0.0.0/8`)],
      },
      {
        name: "if it matches the zone's ic-route-deny-learn",
        given: mergeRows(router({ options: { "ic-route-deny-learn": "10.0.0.0/8" } }), route()),
        messages: [rejectionLine("deny-list", `${nb} ic-route-deny-learn=10.0.0.0/8`)],
      },
      {
        name: "if it matches the router's deny list",
        given: mergeRows(router({ router: { options: { "ic-route-deny-learn": "10.0.0.0/8" } } }), route()),
        messages: [rejectionLine("deny-list", ", by Logical_Router lr1 ic-route-deny-learn=10.0.0.0/8")],
      },
      {
        name: "if it misses the port's allow list, whose invalid entry is ignored",
        given: mergeRows(
          router({ port: { options: { "ic-route-filter-learn": "bad,10.9.0.0/16" } } }),
          route(),
        ),
        messages: [
          "warn: invalid-filter-entry of Logical_Router_Port lrp1, by ic-route-filter-learn=bad",
          rejectionLine("allow-list", `${lrp} ic-route-filter-learn=bad,10.9.0.0/16`),
        ],
      },
      {
        name: "if a static route has the same prefix string",
        given: mergeRows(withStaticRoute({ nexthop: "10.0.0.9", external_ids: {} }), route()),
        messages: [rejectionLine("own-static-route-wins", ", by Logical_Router_Static_Route s1")],
      },
      {
        name: "if a static route differs only in host bits, in strict mode",
        given: mergeRows(
          withStaticRoute(
            { ip_prefix: "10.2.0.9/24", nexthop: "10.0.0.9", external_ids: {} },
            { options: STRICT },
          ),
          route(),
        ),
        messages: [rejectionLine("own-static-route-wins", ", by Logical_Router_Static_Route s1")],
      },
      {
        name: "if its next hop is outside the port's networks",
        given: mergeRows(router(), route({ nexthop: "169.254.9.2" })),
        messages: [
          rejectionLine("nexthop-not-on-network", lrp),
          `finding: nexthop-not-on-network of Route r1${lrp}`,
        ],
      },
      {
        name: "if its next hop is the router's own address, in strict mode",
        given: mergeRows(router({ options: STRICT }), route({ nexthop: "169.254.1.1" })),
        messages: [
          rejectionLine("nexthop-is-own-address", lrp),
          `finding: nexthop-is-own-address of Route r1${lrp}`,
        ],
      },
      {
        name: "if its prefix is shorter than the minimum length",
        given: mergeRows(router({ options: { "ic-route-learn-min-plen": "25" } }), route()),
        messages: [rejectionLine("prefix-too-short", `${nb} ic-route-learn-min-plen=25`)],
      },
      {
        name: "if it overlaps a protected connected network",
        given: mergeRows(
          router({
            router: { ports: ["lrp1", "lrp2"], options: { "ic-route-learn-protect-connected": "true" } },
          }),
          { nb: { Logical_Router_Port: [{ name: "lrp2", networks: ["10.2.0.129/25"] }] } },
          route(),
        ),
        messages: [
          rejectionLine(
            "overlaps-connected-network",
            ", by Logical_Router lr1 ic-route-learn-protect-connected=true",
          ),
        ],
      },
      {
        name: "if its next hop fails the next hop guard",
        given: mergeRows(router({ port: { options: { "ic-route-learn-check-nexthop": "true" } } }), route()),
        messages: [rejectionLine("nexthop-zone-mismatch", `${lrp} ic-route-learn-check-nexthop=true`)],
      },
      {
        name: "if it covers a VIP of the router",
        given: mergeRows(router({ router: { load_balancer: ["lb1"] } }), route(), {
          nb: { Load_Balancer: [{ name: "lb1", vips: { "10.2.0.7:80": "10.9.0.1:80" } }] },
        }),
        messages: [rejectionLine("own-load-balancer-wins", ", by Load_Balancer lb1")],
      },
      {
        name: "if the router has a dynamic route to its network",
        given: mergeRows(router(), route(), dynamicRoute),
        messages: [rejectionLine("dynamic-route-wins", ", by Learned_Route l1")],
      },
      {
        name: "if a Learned_Route differs only in host bits, in strict mode",
        given: mergeRows(router({ options: STRICT }), route({ ip_prefix: "10.2.0.1/24" }), dynamicRoute),
        messages: [rejectionLine("dynamic-route-wins", ", by Learned_Route l1")],
      },
      {
        name: "if its zone exceeds the quota",
        given: mergeRows(router({ options: { "ic-max-routes": "0" } }), route()),
        messages: [
          `warn: too-many-routes of Availability_Zone az2${nb} ic-max-routes=0`,
          rejectionLine("too-many-routes", `${nb} ic-max-routes=0`),
        ],
      },
    ],
    expectExplained,
  );
});

describe("a route is learned", () => {
  itPlans(
    learnedRouteReconciler,
    [
      {
        name: "if its next hop passes the next hop guard",
        given: mergeRows(router({ options: { "ic-route-learn-check-nexthop": "true" } }), route(), {
          icSb: {
            Port_Binding: [
              {
                logical_port: "p2",
                transit_switch: "ts1",
                availability_zone: "az2",
                tunnel_key: 2,
                address: "02:00:00:00:00:02 169.254.1.2/24",
              },
            ],
          },
        }),
        operations: [expectedInsert],
      },
      {
        name: "if it covers only a VIP of a load balancer that the router does not use",
        given: mergeRows(router({ router: { load_balancer: ["own"] } }), route(), {
          nb: {
            Load_Balancer: [
              { name: "own", vips: { "10.3.0.7:80": "10.9.0.1:80" } },
              { name: "other", vips: { "10.2.0.7:80": "10.9.0.1:80" } },
            ],
          },
        }),
        operations: [expectedInsert],
      },
      {
        name: "to the network of a static route with other host bits",
        given: mergeRows(
          withStaticRoute({ ip_prefix: "10.2.0.9/24", nexthop: "10.0.0.9", external_ids: {} }),
          route(),
        ),
        operations: [expectedInsert],
      },
      {
        name: "to the network of a static route in a route table, with override-connected",
        given: mergeRows(
          withStaticRoute(
            { nexthop: "10.0.0.9", route_table: "red", external_ids: {} },
            { port: { options: { route_table: "red" } } },
          ),
          route({ ip_prefix: "10.2.0.1/24", route_table: "red", options: { "override-connected": "true" } }),
        ),
        operations: [
          expectedInsert
            .replace("10.2.0.0", "10.2.0.1")
            .replace('""', "red")
            .replace("static", "static, override-connected=true"),
        ],
      },
      {
        name: "to the network of a Learned_Route with other host bits",
        given: mergeRows(router(), route({ ip_prefix: "10.2.0.1/24" }), dynamicRoute),
        operations: [expectedInsert.replace("10.2.0.0", "10.2.0.1")],
      },
      {
        name: "with a warning, if its next hop is the router's own address",
        given: mergeRows(router(), route({ nexthop: "169.254.1.1" })),
        operations: [expectedInsert.replace("169.254.1.2", "169.254.1.1")],
        messages: ["finding: nexthop-is-own-address of Route r1, by Logical_Router_Port lrp1"],
      },
      {
        name: "if the minimum prefix length is invalid",
        given: mergeRows(router({ options: { "ic-route-learn-min-plen": "x" } }), route()),
        operations: [expectedInsert],
        messages: ["warn: invalid-option of NB_Global NB_Global, by ic-route-learn-min-plen=x"],
      },
      {
        name: "if the router disables a guard that the zone enables",
        given: mergeRows(
          router({
            options: { "ic-route-learn-min-plen": "25" },
            router: { options: { "ic-route-learn-min-plen": "8" } },
          }),
          route(),
        ),
        operations: [expectedInsert],
      },
      {
        name: "with override-connected if that is allowed",
        given: mergeRows(router(), route({ options: { "override-connected": "true" } })),
        operations: [expectedInsert.replace("origin=static", "origin=static, override-connected=true")],
      },
      {
        name: "without override-connected if that is ignored",
        given: mergeRows(
          router({ options: { "ic-route-learn-ignore-override": "true" } }),
          route({ options: { "override-connected": "true" } }),
        ),
        operations: [expectedInsert],
      },
    ],
    expectExplained,
  );
});

describe.each<[string, FixtureRow<"icSb", "Route">]>([
  ["names the router", { availability_zone: "az1", external_ids: { "lr-id": id("lr1") } }],
  ["is local and has no lr-id", { availability_zone: "az1", external_ids: {} }],
  ["names the router, but belongs to another zone", { external_ids: { "lr-id": id("lr1") } }],
])("an own route that %s", (_title, own) => {
  const item = "10.2.0.0/24 of router lr1";
  const foreign = { availability_zone: "az2", external_ids: {} };
  const update = (row: FixtureRow<"icSb", "Route">) => (zone: MemoryZone) =>
    zone.edit("icSb", [{ update: "Route", uuid: "r1", row }]);
  const insertEqual = (zone: MemoryZone) =>
    zone.edit("icSb", [{ insert: "Route", row: { ...route(own).icSb?.Route?.[0], _uuid: "r2" } }]);

  it("has no work item, and route explain reports own-route", () => {
    const zone = new MemoryZone(mergeRows(router(), route(own)));
    expect([...listAllKeys(learnedRouteReconciler, zone.view, true)]).toEqual([]);
    expectExplained(zone, [rejectionLine("own-route", ", by Logical_Router lr1")]);
  });

  it("does not keep a learned copy alive", () => {
    const view = createZoneView(mergeRows(withStaticRoute(), route(own)));
    const { operations } = summarizePlans(learnedRouteReconciler, view);
    expect(operations).toEqual(["nb - Logical_Router_Static_Route s1 in Logical_Router lr1"]);
  });

  itPlans(learnedRouteReconciler, [
    {
      name: "is neither learned nor counted if another zone advertises the network",
      given: mergeRows(router(), route(), route({ ...own, _uuid: "r2", nexthop: "169.254.1.3" })),
      operations: [expectedInsert],
    },
  ]);

  itEnqueues(learnedRouteReconciler, [
    { name: "queues nothing when it is inserted", given: router(), change: insertEqual, enqueues: [] },
    {
      name: "queues nothing when the router's port changes",
      given: mergeRows(router(), route(own)),
      change: (zone) => zone.edit("icSb", [{ update: "Port_Binding", uuid: "lsp1", row: { address: "" } }]),
      enqueues: [],
    },
    {
      name: "queues a learned route to the network when it is inserted",
      given: withStaticRoute(),
      change: insertEqual,
      enqueues: [item],
    },
    {
      name: "queues the router when it becomes another zone's route",
      given: mergeRows(router(), route(own)),
      change: update(foreign),
      enqueues: [item],
    },
    {
      name: "queues the router when it replaces another zone's route",
      given: mergeRows(router(), route()),
      change: update(own),
      enqueues: [item],
    },
  ]);
});

// `isUpToDate` is a fast path, so it must compare every column that `reconcileRows` writes.
describe("a modified learned route is repaired", () => {
  const writes: Record<string, FixtureRow<"nb", "Logical_Router_Static_Route">> = {
    ip_prefix: { ip_prefix: "10.2.0.9/24" },
    nexthop: { nexthop: "169.254.1.9" },
    route_table: { route_table: "blue" },
    "external_ids:ic-learned-route": {
      external_ids: { "ic-learned-route": fixtureUuid("icSb", "Route", "r0") },
    },
    "options:origin": { options: { origin: "connected" } },
    "options:override-connected": { options: { origin: "static", "override-connected": "true" } },
  };

  it.each(Object.entries(writes))("in %s", (_column, more) => {
    expect(
      summarizePlans(learnedRouteReconciler, createZoneView(mergeRows(withStaticRoute(more), route())))
        .operations,
    ).not.toEqual([]);
  });

  it("in every column and key that the reconciler writes", () => {
    const given = mergeRows(router(), route({ options: { "override-connected": "true" } }));
    const [operation] = planRows(given);
    const columns = Object.entries(operation?.kind === "insert" ? operation.columns : {}).flatMap(
      ([column, value]) =>
        value instanceof Map ? [...value.keys()].map((key) => `${column}:${key}`) : [column],
    );
    expect(columns.sort()).toEqual(Object.keys(writes).sort());
  });
});

function planRows(given: FixtureRows) {
  const known = createZoneView(given);
  const [key = ""] = learnedRouteReconciler.keys(known);
  return planItem(learnedRouteReconciler, key, known, false).plan.operations.nb;
}
