// The routes of lr1 while its IC-SB port names a router that no longer exists, as it does after a restore of NB.
import { describe, expect, test } from "vitest";
import { listRouterTransitPorts, resolveTransitPort } from "#core/model/index";
import { learnedRouteReconciler } from "#core/sync/reconcilers/routes/learned-routes";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { summarizePlans } from "../support/plan-summary.ts";
import { attachedRouter, itEnqueues, mergeRows, twoZones } from "../support/table-tests.ts";

const id = (router: string) => fixtureUuid("nb", "Logical_Router", router);
const CURRENT_ID = { "router-id": id("lr1") };

function registerRouter(
  binding: FixtureRow<"icSb", "Port_Binding"> = {},
  routes: string[] = [],
): FixtureRows {
  const rows = attachedRouter(routes);
  const outdated = { ...rows.icSb?.Port_Binding?.[0], external_ids: { "router-id": id("former") } };
  return mergeRows(twoZones({ "ic-route-learn": "true" }), {
    ...rows,
    icSb: { Port_Binding: [{ ...outdated, ...binding }] },
  });
}

const ROUTE = { ip_prefix: "10.2.0.0/24", nexthop: "169.254.1.2" };

function advertise(more: FixtureRow<"icSb", "Route"> = {}): FixtureRows {
  const row = { _uuid: "r1", transit_switch: "ts1", availability_zone: "az2", origin: "static" } as const;
  return { icSb: { Route: [{ ...row, ...ROUTE, ...more }] } };
}

test.each([
  ["az1", "former", ["lr1"]],
  ["az2", "lr1", ["lr1"]],
  ["az2", "former", []],
])("a port of %s with the router-id of %s resolves to %j", (zone, router, expected) => {
  const { view } = new MemoryZone(
    registerRouter({ availability_zone: zone, external_ids: { "router-id": id(router) } }),
  );
  const ports = [...view.icSb.Port_Binding].flatMap((binding) => resolveTransitPort(view, binding) ?? []);
  expect(ports.map((port) => port.router.name)).toEqual(expected);
});

// The lookup starts from the shorter list: the router's ports, or the zone's IC-SB ports.
describe.each([[["lrp1"]], [["lrp1", "lrp2"]]])("a router with the ports %j", (names) => {
  function createZone(binding?: FixtureRow<"icSb", "Port_Binding">): MemoryZone {
    const rows = registerRouter(binding);
    const Logical_Router = [{ name: "lr1", ports: names }];
    const Logical_Router_Port = names.map((name) => ({ name }));
    return new MemoryZone({ ...rows, nb: { ...rows.nb, Logical_Router, Logical_Router_Port } });
  }
  const listPorts = ({ view }: MemoryZone) =>
    [...view.nb.Logical_Router]
      .flatMap((router) => listRouterTransitPorts(view, router))
      .map(({ binding }) => binding.logical_port);

  test("keeps a transit port whose router-id is outdated", () => {
    expect(listPorts(createZone())).toEqual(["lsp1"]);
  });

  test("has a transit port with a current router-id only once", () => {
    expect(listPorts(createZone({ external_ids: CURRENT_ID }))).toEqual(["lsp1"]);
  });

  test("keeps a transit port that another client has reassigned to another zone", () => {
    const zone = createZone({ _uuid: "b1", external_ids: CURRENT_ID });
    const row = { availability_zone: fixtureUuid("icSb", "Availability_Zone", "az2") };
    zone.change("icSb", { update: "Port_Binding", uuid: "b1", row });
    expect(listPorts(zone)).toEqual(["lsp1"]);
  });
});

describe("a learned route is enqueued", () => {
  const external_ids = { "ic-learned-route": fixtureUuid("icSb", "Route", "r1") };
  const given = mergeRows(registerRouter({}, ["s1"]), advertise(), {
    nb: { Logical_Router_Static_Route: [{ _uuid: "s1", ...ROUTE, external_ids }] },
  });
  const deleteSwitchPort = { update: "Logical_Switch", uuid: "ts1", row: { ports: [] } } as const;
  const enqueues = [id("former"), "lr1"].map((router) => `10.2.0.0/24 of router ${router}`).sort();
  itEnqueues(learnedRouteReconciler, [
    {
      name: "when the switch port is deleted",
      given,
      change: (zone) => zone.change("nb", deleteSwitchPort),
      enqueues,
    },
    {
      name: "when one transaction deletes the switch port and the router port",
      given,
      change: (zone) =>
        zone.change("nb", deleteSwitchPort, { update: "Logical_Router", uuid: "lr1", row: { ports: [] } }),
      enqueues,
    },
  ]);
});

test.each([
  ["az1", "former", "169.254.1.1", false],
  ["az1", "former", "169.254.1.2", true],
  ["az1", "lr2", "169.254.1.1", true],
  ["az2", "former", "169.254.1.1", true],
])("a route of %s from router %s via %s is learned: %s", (zone, router, nexthop, isLearned) => {
  const { view } = new MemoryZone(
    mergeRows(
      registerRouter(),
      { nb: { Logical_Router: [{ name: "lr2" }] } },
      advertise({ availability_zone: zone, nexthop, external_ids: { "lr-id": id(router) } }),
    ),
  );
  const { operations, messages } = summarizePlans(learnedRouteReconciler, view);
  expect(operations).toHaveLength(isLearned ? 1 : 0);
  expect(messages.some((message) => message.includes("own-route"))).toBe(!isLearned);
});
