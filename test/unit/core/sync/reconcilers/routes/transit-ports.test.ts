import { describe, expect, it } from "vitest";
import { advertisedRouteReconciler } from "#core/sync/reconcilers/routes/advertised-routes";
import type { FixtureRows } from "#test/harness/memory/memory-zone";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import { summarizePlans } from "../support/plan-summary.ts";
import { itEnqueues, mergeRows } from "../support/table-tests.ts";
import { routerWithTransitPorts } from "../support/transit-port-rows.ts";

const foreignPort = { logical_port: "lsp2", transit_switch: "ts2", availability_zone: "az2", tunnel_key: 1 };

describe("the network of a router port that IC-SB does not link to its router", () => {
  it("is not advertised while registration is pending", () => {
    const memoryZone = new MemoryZone(routerWithTransitPorts());
    expect(summarizePlans(advertisedRouteReconciler, memoryZone.view).operations).toEqual([]);
  });

  it.each<[string, FixtureRows]>([
    [
      "another zone has the port name",
      mergeRows(routerWithTransitPorts(), { icSb: { Port_Binding: [foreignPort] } }),
    ],
    ["IC-NB lacks the transit switch", routerWithTransitPorts({}, ["ts1"])],
    ["the switch port is not of type router", routerWithTransitPorts({ type: "" })],
    ["the switch port has no router-port option", routerWithTransitPorts({ options: {} })],
  ])("is advertised if %s", (_name, given) => {
    expect(summarizePlans(advertisedRouteReconciler, new MemoryZone(given).view).operations).toEqual([
      expect.stringMatching(/\+ Route transit_switch=ts1, .*ip_prefix=192\.168\.2\.1\/24/),
    ]);
  });

  itEnqueues(advertisedRouteReconciler, [
    {
      name: "is requeued when another zone takes the port name",
      given: routerWithTransitPorts(),
      change: (memoryZone) => memoryZone.change("icSb", { insert: "Port_Binding", row: foreignPort }),
      enqueues: ["192.168.2.1/24 on ts1"],
    },
  ]);
});
