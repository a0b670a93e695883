import { describe, expect, it } from "vitest";
import { explainRoute } from "#analysis/explain/index";
import { advertisedRouteReconciler } from "#core/sync/reconcilers/routes/advertised-routes";
import { toDeploymentState } from "#test/harness/deployment/dumps";
import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid, MemoryZone } from "#test/harness/memory/memory-zone";
import { summarizePlans } from "../support/plan-summary.ts";
import { itEnqueues, mergeRows, twoZones } from "../support/table-tests.ts";

/**
 * Router lr1 with two transit ports. The port on ts1 is registered in IC-SB. Port lrp2 on ts2 is not
 * registered.
 */
function router(
  switchPort: FixtureRow<"nb", "Logical_Switch_Port"> = {},
  switches = ["ts1", "ts2"],
): FixtureRows {
  return mergeRows(twoZones({ "ic-route-adv": "true" }), {
    nb: {
      Logical_Router: [{ name: "lr1", ports: ["lrp1", "lrp2"] }],
      Logical_Router_Port: [
        { name: "lrp1", mac: "02:00:00:00:00:01", networks: ["169.254.1.1/24"] },
        { name: "lrp2", mac: "02:00:00:00:00:02", networks: ["192.168.2.1/24"] },
      ],
      Logical_Switch: [
        { name: "ts1", other_config: { "interconn-ts": "ts1" }, ports: ["lsp1"] },
        { name: "ts2", other_config: { "interconn-ts": "ts2" }, ports: ["lsp2"] },
      ],
      Logical_Switch_Port: [
        { name: "lsp1", type: "router", options: { "router-port": "lrp1" } },
        { name: "lsp2", type: "router", options: { "router-port": "lrp2" }, ...switchPort },
      ],
    },
    icNb: { Transit_Switch: switches.map((name) => ({ name })) },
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
    },
  });
}

const foreignPort = { logical_port: "lsp2", transit_switch: "ts2", availability_zone: "az2", tunnel_key: 1 };

describe("the network of a router port that IC-SB does not link to its router", () => {
  it("is reported as a transit network and not advertised while registration is pending", () => {
    const memoryZone = new MemoryZone(router());
    expect(summarizePlans(advertisedRouteReconciler, memoryZone.view).operations).toEqual([]);
    const { paths } = explainRoute(toDeploymentState(memoryZone), {
      text: "192.168.2.0/24",
      from: null,
      to: null,
    });
    expect(paths.flatMap(({ checks }) => checks.flatMap(({ reason }) => reason ?? []))).toEqual([
      "transit-network",
    ]);
  });

  it.each<[string, FixtureRows]>([
    ["another zone has the port name", mergeRows(router(), { icSb: { Port_Binding: [foreignPort] } })],
    ["IC-NB lacks the transit switch", router({}, ["ts1"])],
    ["the switch port is not of type router", router({ type: "" })],
    ["the switch port has no router-port option", router({ options: {} })],
  ])("is advertised if %s", (_name, given) => {
    expect(summarizePlans(advertisedRouteReconciler, new MemoryZone(given).view).operations).toEqual([
      expect.stringMatching(/\+ Route transit_switch=ts1, .*ip_prefix=192\.168\.2\.1\/24/),
    ]);
  });

  itEnqueues(advertisedRouteReconciler, [
    {
      name: "is requeued when another zone takes the port name",
      given: router(),
      change: (memoryZone) => memoryZone.change("icSb", { insert: "Port_Binding", row: foreignPort }),
      enqueues: ["192.168.2.1/24 on ts1"],
    },
  ]);
});
