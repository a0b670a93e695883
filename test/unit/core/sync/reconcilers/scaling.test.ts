/**
 * The number of rows read and the number of keys enqueued must grow at most linearly with the size of the
 * database or the change.
 */
import { describe, expect, it } from "vitest";
import type { Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, ChangeBatch, collectAffectedKeys } from "#core/sync/plan/index";
import { listAllKeys } from "#core/sync/plan/reconciler";
import { gatewayReconciler } from "#core/sync/reconcilers/gateways/gateways";
import { portBindingReconciler } from "#core/sync/reconcilers/ports/port-bindings";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/registry";
import { advertisedRouteReconciler } from "#core/sync/reconcilers/routes/advertised-routes";
import { learnedRouteReconciler } from "#core/sync/reconcilers/routes/learned-routes";
import type { AppliedChanges, FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { summarizePlans } from "./support/plan-summary.ts";
import { itEnqueues, mergeRows, twoZones } from "./support/table-tests.ts";
import { OPTIONS, ROUTE, tenant } from "./support/tenant-rows.ts";

const repeatRows = (count: number, buildRows: (n: number) => FixtureRows) =>
  mergeRows(...Array.from({ length: count }, (_, n) => buildRows(n)));

function icRoute(n: number): FixtureRows {
  return {
    icSb: {
      Route: [
        { ...ROUTE, _uuid: `r${n}`, transit_switch: `ts${n}`, availability_zone: "az2", origin: "static" },
      ],
    },
  };
}

function withStatic(n: number, more: FixtureRow<"nb", "Logical_Router_Static_Route"> = {}): FixtureRows {
  return mergeRows(tenant(n, { static_routes: [`s${n}`] }), {
    nb: { Logical_Router_Static_Route: [{ ...ROUTE, _uuid: `s${n}`, ...more }] },
  });
}

function withLearned(n: number): FixtureRows {
  const external_ids = { "ic-learned-route": fixtureUuid("icSb", "Route", `r${n}`) };
  return mergeRows(icRoute(n), withStatic(n, { external_ids, options: { origin: "static" } }));
}

function withDynamic(n: number): FixtureRows {
  const nb_uuid = fixtureUuid("nb", "Logical_Router", `lr${n}`);
  return mergeRows(tenant(n), {
    sb: {
      Datapath_Binding: [{ _uuid: `d${n}`, nb_uuid, tunnel_key: n + 1 }],
      Port_Binding: [{ logical_port: `p${n}`, datapath: `d${n}`, tunnel_key: 1 }],
      Learned_Route: [{ ...ROUTE, logical_port: `p${n}`, _uuid: `l${n}`, datapath: `d${n}` }],
    },
  });
}

const loadBalancer = (name: string, address = "10.96.0.1"): FixtureRows => ({
  nb: { Load_Balancer: [{ name, vips: { [`${address}:443`]: "" } }] },
});

interface ScalingCase {
  readonly name: string;
  readonly reconciler: Reconciler;
  readonly buildRows: (n: number) => FixtureRows;
  readonly once?: FixtureRows;
  readonly options?: Readonly<Record<string, string>>;
  /** Returns the expected number of operations for `count` tenants. */
  readonly does: (count: number) => number;
}

const [none, all] = [() => 0, (count: number) => count];

const SCALING_CASES: readonly ScalingCase[] = [
  {
    name: "are offered the same network",
    reconciler: learnedRouteReconciler,
    buildRows: (n) => mergeRows(tenant(n), icRoute(n)),
    does: all,
  },
  {
    name: "have learned the same network",
    reconciler: learnedRouteReconciler,
    buildRows: withLearned,
    does: none,
  },
  {
    name: "have learned routes beyond the quota",
    reconciler: learnedRouteReconciler,
    buildRows: withLearned,
    options: { "ic-max-routes": "3" },
    does: (count) => count - 3,
  },
  {
    name: "have a dynamic route to the offered network",
    reconciler: learnedRouteReconciler,
    buildRows: (n) => mergeRows(withDynamic(n), icRoute(n)),
    does: none,
  },
  {
    name: "have a VIP in the offered network",
    reconciler: learnedRouteReconciler,
    buildRows: (n) =>
      mergeRows(tenant(n, { load_balancer: [`lb${n}`] }), loadBalancer(`lb${n}`, "10.2.0.1"), icRoute(n)),
    does: none,
  },
  {
    name: "advertise the same static route",
    reconciler: advertisedRouteReconciler,
    buildRows: withStatic,
    does: all,
  },
  {
    name: "advertise the same dynamic route",
    reconciler: advertisedRouteReconciler,
    buildRows: withDynamic,
    does: all,
  },
  {
    name: "advertise the same connected network",
    reconciler: advertisedRouteReconciler,
    buildRows: (n) =>
      mergeRows(tenant(n, { ports: [`net${n}`] }), {
        nb: { Logical_Router_Port: [{ name: `net${n}`, networks: ["10.1.0.1/24"] }] },
      }),
    does: all,
  },
  {
    name: "advertise the same VIP",
    reconciler: advertisedRouteReconciler,
    buildRows: (n) => mergeRows(tenant(n, { load_balancer: [`lb${n}`] }), loadBalancer(`lb${n}`)),
    does: all,
  },
  {
    name: "share a load balancer",
    reconciler: advertisedRouteReconciler,
    buildRows: (n) => tenant(n, { load_balancer: ["lb"] }),
    once: loadBalancer("lb"),
    does: all,
  },
];

describe("the cost is linear in the number of tenants that", () => {
  it.each(SCALING_CASES)("$name", ({ reconciler, buildRows, once = {}, options, does }) => {
    expectLinear(
      (count) => mergeRows(twoZones({ ...OPTIONS, ...options }), once, repeatRows(count, buildRows)),
      ({ view }, count) => expect(summarizePlans(reconciler, view).operations).toHaveLength(does(count)),
    );
  });
});

/** Doubling the size must at most double the number of rows read. */
function expectLinear(
  given: (count: number) => FixtureRows,
  work: (memoryZone: MemoryZone, count: number) => void,
): void {
  const read = (count: number) => {
    const memoryZone = new MemoryZone(given(count));
    work(memoryZone, count);
    return memoryZone.view.reads.rows;
  };
  expect(read(60)).toBeLessThan(2.1 * read(30));
}

function remotePort(n: number, transit_switch: string, address: string): FixtureRows {
  const port = { logical_port: `far${n}`, availability_zone: "az2", tunnel_key: n + 2 };
  return { icSb: { Port_Binding: [{ ...port, transit_switch, address }] } };
}

describe("the cost is linear in the number of", () => {
  it("remote ports whose address is used locally on many switches", () => {
    const buildRows = (n: number) =>
      mergeRows(tenant(n), remotePort(n, `ts${n}`, "02:00:00:00:00:02 169.254.1.1/24"));
    expectLinear(
      (count) => mergeRows(twoZones(), repeatRows(count, buildRows)),
      ({ view }, count) => {
        const taken = summarizePlans(portBindingReconciler, view).messages.filter((line) =>
          line.includes("address-taken"),
        );
        expect(taken).toHaveLength(count);
      },
    );
  });

  it("chassis of a zone that exceeds the gateway quota", () => {
    const gateway = (n: number): FixtureRows => ({
      icSb: {
        Gateway: [{ name: `gw${n}`, availability_zone: "az2", encaps: [`e${n}`] }],
        Encap: [{ _uuid: `e${n}`, type: "geneve", ip: `10.0.0.${n}` }],
      },
    });
    const chassis = (_: unknown, n: number) => [
      { insert: "Chassis", row: { name: `gw${n}`, encaps: [`e${n}`] } },
      { insert: "Encap", row: { _uuid: `e${n}`, type: "geneve", ip: `10.0.0.${n}` } },
    ];
    expectLinear(
      (count) => mergeRows(twoZones({ "ic-max-gateways": String(count) }), repeatRows(2 * count, gateway)),
      (memoryZone, length) => {
        const { changes } = memoryZone.edit("sb", Array.from({ length }, chassis).flat());
        memoryZone.view.passCache.run(() =>
          collectAffectedKeys(gatewayReconciler, memoryZone.view, new ChangeBatch("sb", changes)),
        );
      },
    );
  });
});

it("a route is learned until a VIP moves into it, without reading the other load balancers", () => {
  const run = (count: number) => {
    const names = Array.from({ length: count }, (_, n) => `lb${n}`);
    const zone = new MemoryZone(
      mergeRows(
        twoZones(OPTIONS),
        tenant(0, { load_balancer: names.slice(count / 2), load_balancer_group: ["group"] }),
        { nb: { Load_Balancer_Group: [{ name: "group", load_balancer: names.slice(0, count / 2) }] } },
        ...names.map((name) => loadBalancer(name)),
        loadBalancer("unused", "10.2.0.1"),
        icRoute(0),
      ),
    );
    const plan = () => summarizePlans(learnedRouteReconciler, zone.view).operations.length;
    const moveVip = (uuid: string, address: string) => {
      zone.edit("nb", [{ update: "Load_Balancer", uuid, row: { vips: { [address]: "" } } }]);
      return plan();
    };
    const last = `lb${count - 1}`;
    expect([
      plan(),
      moveVip("lb0", "10.2.0.2"),
      moveVip("lb0", "10.2.1.2"),
      moveVip(last, "10.2.0.3"),
      moveVip(last, "10.2.1.3"),
    ]).toEqual([1, 0, 1, 0, 1]);
    return zone.view.reads.rows;
  };
  expect(run(100)).toBe(run(10));
});

describe.each([learnedRouteReconciler, advertisedRouteReconciler])(
  "$name enqueues nothing when",
  (reconciler) => {
    const service: FixtureRows = {
      icSb: {
        Route: [
          { transit_switch: "ts0", availability_zone: "az2", ip_prefix: "10.96.0.0/12", origin: "static" },
        ],
      },
    };
    const given = mergeRows(
      twoZones(OPTIONS),
      tenant(0, { load_balancer: ["lb"] }),
      loadBalancer("lb"),
      service,
    );
    itEnqueues(reconciler, [
      {
        name: "a port moves to another gateway",
        given,
        change: (memoryZone) =>
          memoryZone.change("icSb", { update: "Port_Binding", uuid: "lsp0", row: { gateway: "gw2" } }),
        enqueues: [],
      },
      {
        name: "a port gets its tunnel key and comes up",
        given,
        change: (memoryZone) =>
          memoryZone.change("nb", {
            update: "Logical_Switch_Port",
            uuid: "lsp0",
            row: { up: true, options: { "router-port": "lrp0", "requested-tnl-key": "1" } },
          }),
        enqueues: [],
      },
      {
        name: "a load balancer's backends change",
        given,
        change: (memoryZone) =>
          memoryZone.change("nb", {
            update: "Load_Balancer",
            uuid: "lb",
            row: { vips: { "10.96.0.1:443": "10.1.0.7:443" } },
          }),
        enqueues: [],
      },
    ]);
  },
);

describe("routers that share a transit switch and advertise 5 routes each", () => {
  const attachedRouter = (n: number): FixtureRows => {
    const router = fixtureUuid("nb", "Logical_Router", `lr${n}`);
    const owner = { transit_switch: "ts0", availability_zone: "az1" };
    return {
      nb: { Logical_Router: [{ name: `lr${n}` }] },
      icSb: {
        Port_Binding: [
          { ...owner, logical_port: `lsp${n}`, tunnel_key: n + 1, external_ids: { "router-id": router } },
        ],
      },
    };
  };
  const advertisedRoutes = (n: number): FixtureRows => ({
    icSb: {
      Route: Array.from({ length: 5 }, (_, i) => ({
        ...ROUTE,
        _uuid: `r${n}-${i}`,
        ip_prefix: `10.${100 + i}.${n >> 8}.${n & 255}/32`,
        transit_switch: "ts0",
        availability_zone: "az1",
        external_ids: { "lr-id": fixtureUuid("nb", "Logical_Router", `lr${n}`) },
      })),
    },
  });
  /** Router lr0 has also learned one route from az2. */
  const createZone = (routers: number, learn: string) =>
    new MemoryZone(
      mergeRows(
        twoZones({ "ic-route-learn": learn }),
        withLearned(0),
        repeatRows(routers - 1, (n) => attachedRouter(n + 1)),
        repeatRows(routers, advertisedRoutes),
      ),
    );
  const countEnqueued = ({ view }: MemoryZone, { database, changes }: AppliedChanges) =>
    view.passCache.run(() => {
      const keys = collectAffectedKeys(learnedRouteReconciler, view, new ChangeBatch(database, changes));
      return (keys === ALL_KEYS ? listAllKeys(learnedRouteReconciler, view) : new Set(keys)).size;
    });

  it("need one work item per learned route in a full pass over 400 routers with learning off", () => {
    expect(listAllKeys(learnedRouteReconciler, createZone(400, "false").view).size).toBe(1);
  });

  it.each([
    ["true", 9],
    ["false", 0],
  ])("with ic-route-learn=%s, need %i work items when one route is withdrawn", (learn, count) => {
    const zone = createZone(10, learn);
    expect(countEnqueued(zone, zone.edit("icSb", [{ delete: "Route", uuid: "r3-0" }]))).toBe(count);
  });

  it.each([
    ["true", "false"],
    ["false", "true"],
  ])("replan the routes of other routers when ic-route-learn changes from %s to %s", (before, after) => {
    const zone = createZone(10, before);
    const row = { options: { "ic-route-learn": after } };
    const changes = zone.edit("nb", [{ update: "NB_Global", uuid: "NB_Global", row }]);
    // Each router has an item for the route from az2, and for five routes of each other router.
    expect(countEnqueued(zone, changes)).toBe(10 * (1 + 5 * 9));
  });
});

it("router-type ports outside transit switches do not invalidate monitor conditions", () => {
  const elsewhere = (n: number): FixtureRows => ({
    nb: {
      Logical_Switch: [{ name: `ls${n}`, ports: [`up${n}`] }],
      Logical_Switch_Port: [{ name: `up${n}`, type: "router" }],
    },
  });
  const asked = (count: number) => {
    const { view } = new MemoryZone(mergeRows(twoZones(), tenant(0), repeatRows(count, elsewhere)));
    const wanted = CONTROLLER_RULES.conditions.map((condition) =>
      "rows" in condition ? condition.rows(view) : condition.where(view),
    );
    const read = view.reads.rows;
    const doubted = [...view.nb.Logical_Switch_Port].filter((row) =>
      CONTROLLER_RULES.conditions.some(({ watches }) =>
        watches.nb?.Logical_Switch_Port?.({ old: null, new: row }, view, new ChangeBatch("nb", [])),
      ),
    );
    return { wanted, read, doubted };
  };
  expect(asked(20)).toEqual(asked(0));
});

it("a router with many load balancers does not learn a network that contains a VIP", () => {
  const names = Array.from({ length: 10 }, (_, n) => `lb${n}`);
  const loadBalancers = names.map((name, n) => ({ name, vips: { [`10.${n}.0.1:80`]: "" } }));
  const given = mergeRows(twoZones(OPTIONS), tenant(0, { load_balancer: names }), icRoute(0), {
    nb: { Load_Balancer: loadBalancers },
  });
  expect(summarizePlans(learnedRouteReconciler, new MemoryZone(given).view)).toMatchObject({
    operations: [],
    messages: ["explain: own-load-balancer-wins of Route r0, by Load_Balancer lb2"],
  });
});

it("the choice between duplicate learned routes does not depend on other routers", () => {
  const twice = (order: readonly string[]) => {
    const external_ids = { "ic-learned-route": fixtureUuid("icSb", "Route", "r99") };
    const routes = order.map((_uuid) => ({ ...ROUTE, _uuid, external_ids, options: { origin: "static" } }));
    return mergeRows(tenant(99, { static_routes: order }), icRoute(99), {
      nb: { Logical_Router_Static_Route: routes },
    });
  };
  const does = (order: readonly string[], others: number) =>
    summarizePlans(
      learnedRouteReconciler,
      new MemoryZone(mergeRows(twoZones(OPTIONS), twice(order), repeatRows(others, withLearned))).view,
    ).operations;
  expect(does(["a", "b"], 0)).toHaveLength(1);
  expect(does(["a", "b"], 8)).toEqual(does(["a", "b"], 0));
  expect(does(["b", "a"], 8)).toEqual(does(["b", "a"], 0));
});
