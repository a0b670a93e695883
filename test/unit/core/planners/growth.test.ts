/** What planners read and name must not grow faster than the world, or the change. */
import { describe, expect, it } from "vitest";
import { outlineRoutes } from "../../../../src/core/insight/index.ts";
import { gateways } from "../../../../src/core/planners/gateways.ts";
import { portBindings } from "../../../../src/core/planners/ports/port-bindings.ts";
import { advertisedRoutes } from "../../../../src/core/planners/routes/advertised-routes.ts";
import { learnedRoutes } from "../../../../src/core/planners/routes/learned-routes.ts";
import { ROW_NEEDS } from "../../../../src/core/planners/row-needs.ts";
import type { Planner } from "../../../../src/core/planning/index.ts";
import { ChangeBatch, fedUnits } from "../../../../src/core/planning/index.ts";
import { insightOf } from "../../../harness/memory/readings.ts";
import type { GivenRow, Rows } from "../../../harness/memory/rows.ts";
import { uuidOf, World } from "../../../harness/memory/rows.ts";
import { itFeeds, rows, zones } from "./cases.ts";
import { outcomeOf } from "./planned.ts";

const OPTIONS = { "ic-route-learn": "true", "ic-route-adv": "true", "ic-route-adv-lb": "true" };

const times = (count: number, one: (n: number) => Rows) =>
  rows(...Array.from({ length: count }, (_, n) => one(n)));

/** Router lrN on a transit switch tsN of its own. All have the same address there. */
function tenant(
  n: number,
  { ports = [], ...more }: GivenRow<"nb", "Logical_Router"> & { ports?: string[] } = {},
): Rows {
  return {
    icNb: { Transit_Switch: [{ name: `ts${n}` }] },
    nb: {
      Logical_Router: [{ name: `lr${n}`, ports: [`lrp${n}`, ...ports], ...more }],
      Logical_Router_Port: [{ name: `lrp${n}`, networks: ["169.254.1.1/24"] }],
      Logical_Switch: [{ name: `ts${n}`, other_config: { "interconn-ts": `ts${n}` }, ports: [`lsp${n}`] }],
      Logical_Switch_Port: [{ name: `lsp${n}`, type: "router", options: { "router-port": `lrp${n}` } }],
    },
    icSb: {
      Port_Binding: [
        {
          logical_port: `lsp${n}`,
          transit_switch: `ts${n}`,
          availability_zone: "az1",
          tunnel_key: 1,
          address: "02:00:00:00:00:01 169.254.1.1/24",
          external_ids: { "router-id": uuidOf("nb", "Logical_Router", `lr${n}`) },
        },
      ],
    },
  };
}

const ROUTE = { ip_prefix: "10.2.0.0/24", nexthop: "169.254.1.2" };

function offered(n: number): Rows {
  return {
    icSb: {
      Route: [
        { ...ROUTE, _uuid: `r${n}`, transit_switch: `ts${n}`, availability_zone: "az2", origin: "static" },
      ],
    },
  };
}

function withStatic(n: number, more: GivenRow<"nb", "Logical_Router_Static_Route"> = {}): Rows {
  return rows(tenant(n, { static_routes: [`s${n}`] }), {
    nb: { Logical_Router_Static_Route: [{ ...ROUTE, _uuid: `s${n}`, ...more }] },
  });
}

function withLearned(n: number): Rows {
  const external_ids = { "ic-learned-route": uuidOf("icSb", "Route", `r${n}`) };
  return rows(offered(n), withStatic(n, { external_ids, options: { origin: "static" } }));
}

function withDynamic(n: number): Rows {
  const nb_uuid = uuidOf("nb", "Logical_Router", `lr${n}`);
  return rows(tenant(n), {
    sb: {
      Datapath_Binding: [{ _uuid: `d${n}`, nb_uuid, tunnel_key: n + 1 }],
      Port_Binding: [{ logical_port: `p${n}`, datapath: `d${n}`, tunnel_key: 1 }],
      Learned_Route: [{ ...ROUTE, logical_port: `p${n}`, _uuid: `l${n}`, datapath: `d${n}` }],
    },
  });
}

const balancer = (name: string): Rows => ({
  nb: { Load_Balancer: [{ name, vips: { "10.96.0.1:443": "" } }] },
});

interface Shape {
  readonly name: string;
  readonly planner: Planner;
  readonly each: (n: number) => Rows;
  readonly once?: Rows;
  readonly options?: Readonly<Record<string, string>>;
  /** Operations, with so many of them. */
  readonly does: (count: number) => number;
}

const [none, all] = [() => 0, (count: number) => count];

const SHAPES: readonly Shape[] = [
  {
    name: "are offered the same network",
    planner: learnedRoutes,
    each: (n) => rows(tenant(n), offered(n)),
    does: all,
  },
  { name: "have learned it", planner: learnedRoutes, each: withLearned, does: none },
  {
    name: "have learned more than they may",
    planner: learnedRoutes,
    each: withLearned,
    options: { "ic-max-routes": "3" },
    does: (count) => count - 3,
  },
  {
    name: "have it by a routing protocol",
    planner: learnedRoutes,
    each: (n) => rows(withDynamic(n), offered(n)),
    does: none,
  },
  { name: "advertise the same static route", planner: advertisedRoutes, each: withStatic, does: all },
  { name: "advertise the same dynamic route", planner: advertisedRoutes, each: withDynamic, does: all },
  {
    name: "advertise the same connected network",
    planner: advertisedRoutes,
    each: (n) =>
      rows(tenant(n, { ports: [`net${n}`] }), {
        nb: { Logical_Router_Port: [{ name: `net${n}`, networks: ["10.1.0.1/24"] }] },
      }),
    does: all,
  },
  {
    name: "advertise the same virtual address",
    planner: advertisedRoutes,
    each: (n) => rows(tenant(n, { load_balancer: [`lb${n}`] }), balancer(`lb${n}`)),
    does: all,
  },
  {
    name: "share a load balancer",
    planner: advertisedRoutes,
    each: (n) => tenant(n, { load_balancer: ["lb"] }),
    once: balancer("lb"),
    does: all,
  },
];

describe("the cost grows no faster than the number of tenants who", () => {
  it.each(SHAPES)("$name", ({ planner, each, once = {}, options, does }) => {
    expectLinear(
      (count) => rows(zones({ ...OPTIONS, ...options }), once, times(count, each)),
      ({ view }, count) => expect(outcomeOf(planner, view).does).toHaveLength(does(count)),
    );
  });
});

/** In a world twice as large, no more than twice as many rows are read. */
function expectLinear(given: (count: number) => Rows, work: (world: World, count: number) => void): void {
  const read = (count: number) => {
    const world = new World(given(count));
    work(world, count);
    return world.view.reads.rows;
  };
  expect(read(60)).toBeLessThan(2.1 * read(30));
}

function remotePort(n: number, transit_switch: string, address: string): Rows {
  const port = { logical_port: `far${n}`, availability_zone: "az2", tunnel_key: n + 2 };
  return { icSb: { Port_Binding: [{ ...port, transit_switch, address }] } };
}

describe("the cost grows no faster than the number of", () => {
  it("ports of other zones whose address is one of ours on many switches", () => {
    const each = (n: number) => rows(tenant(n), remotePort(n, `ts${n}`, "02:00:00:00:00:02 169.254.1.1/24"));
    expectLinear(
      (count) => rows(zones(), times(count, each)),
      ({ view }, count) => {
        const taken = outcomeOf(portBindings, view).says.filter((line) => line.includes("address-taken"));
        expect(taken).toHaveLength(count);
      },
    );
  });

  it("routes that are looked after when a router is attached", () => {
    const read = (length: number) => {
      const routes = Array.from({ length }, (_, n) => ({
        ...ROUTE,
        _uuid: `s${n}`,
        ip_prefix: `10.2.${n}.0/24`,
      }));
      const router = tenant(0, { static_routes: routes.map(({ _uuid }) => _uuid) });
      const world = insightOf(
        new World(rows(zones(OPTIONS), router, { nb: { Logical_Router_Static_Route: routes } })),
      );
      expect(outlineRoutes(world, { zone: "az1", router: "lr0" }, "ts0")).toHaveLength(length);
      return world.zones.get("az1")?.view?.reads.rows ?? 0;
    };
    expect(read(60)).toBeLessThan(2.1 * read(30));
  });

  it("chassis that come of a zone with too many gateways", () => {
    const gateway = (n: number): Rows => ({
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
      (count) => rows(zones({ "ic-max-gateways": String(count) }), times(2 * count, gateway)),
      (world, length) => {
        const { changes } = world.edit("sb", Array.from({ length }, chassis).flat());
        world.view.facts.during(() => fedUnits(gateways, world.view, new ChangeBatch("sb", changes)));
      },
    );
  });
});

describe.each([learnedRoutes, advertisedRoutes])("$name has nothing planned again when", (planner) => {
  const service: Rows = {
    icSb: {
      Route: [
        { transit_switch: "ts0", availability_zone: "az2", ip_prefix: "10.96.0.0/12", origin: "static" },
      ],
    },
  };
  const given = rows(zones(OPTIONS), tenant(0, { load_balancer: ["lb"] }), balancer("lb"), service);
  itFeeds(planner, [
    {
      name: "a port moves to another gateway",
      given,
      change: (world) =>
        world.change("icSb", { update: "Port_Binding", uuid: "lsp0", row: { gateway: "gw2" } }),
      feeds: [],
    },
    {
      name: "a port gets its tunnel key, and comes up",
      given,
      change: (world) =>
        world.change("nb", {
          update: "Logical_Switch_Port",
          uuid: "lsp0",
          row: { up: true, options: { "router-port": "lrp0", "requested-tnl-key": "1" } },
        }),
      feeds: [],
    },
    {
      name: "a load balancer gets other backends",
      given,
      change: (world) =>
        world.change("nb", {
          update: "Load_Balancer",
          uuid: "lb",
          row: { vips: { "10.96.0.1:443": "10.1.0.7:443" } },
        }),
      feeds: [],
    },
  ]);
});

it("ports to routers that are on no transit switch are nothing to what servers are asked for", () => {
  const elsewhere = (n: number): Rows => ({
    nb: {
      Logical_Switch: [{ name: `ls${n}`, ports: [`up${n}`] }],
      Logical_Switch_Port: [{ name: `up${n}`, type: "router" }],
    },
  });
  const asked = (count: number) => {
    const { view } = new World(rows(zones(), tenant(0), times(count, elsewhere)));
    const wanted = ROW_NEEDS.map((need) => ("rows" in need ? need.rows(view) : need.where(view)));
    const read = view.reads.rows;
    const doubted = [...view.nb.Logical_Switch_Port].filter((row) =>
      ROW_NEEDS.some(({ feeds }) => feeds.nb?.Logical_Switch_Port?.({ old: null, new: row }, view)),
    );
    return { wanted, read, doubted };
  };
  expect(asked(20)).toEqual(asked(0));
});

it("a router with many load balancers learns no network that has an address of one", () => {
  const names = Array.from({ length: 10 }, (_, n) => `lb${n}`);
  const balancers = names.map((name, n) => ({ name, vips: { [`10.${n}.0.1:80`]: "" } }));
  const given = rows(zones(OPTIONS), tenant(0, { load_balancer: names }), offered(0), {
    nb: { Load_Balancer: balancers },
  });
  expect(outcomeOf(learnedRoutes, new World(given).view)).toMatchObject({
    does: [],
    says: ["explain: own-load-balancer-wins of Route r0, by Load_Balancer lb2"],
  });
});

it("which of two equal learned routes goes doesn't depend on other routers", () => {
  const twice = (order: readonly string[]) => {
    const external_ids = { "ic-learned-route": uuidOf("icSb", "Route", "r99") };
    const routes = order.map((_uuid) => ({ ...ROUTE, _uuid, external_ids, options: { origin: "static" } }));
    return rows(tenant(99, { static_routes: order }), offered(99), {
      nb: { Logical_Router_Static_Route: routes },
    });
  };
  const does = (order: readonly string[], others: number) =>
    outcomeOf(learnedRoutes, new World(rows(zones(OPTIONS), twice(order), times(others, withLearned))).view)
      .does;
  expect(does(["a", "b"], 0)).toHaveLength(1);
  expect(does(["a", "b"], 8)).toEqual(does(["a", "b"], 0));
  expect(does(["b", "a"], 8)).toEqual(does(["b", "a"], 0));
});
