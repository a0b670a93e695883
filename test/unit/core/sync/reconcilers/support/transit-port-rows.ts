import type { FixtureRow, FixtureRows } from "#test/harness/memory/memory-zone";
import { fixtureUuid } from "#test/harness/memory/memory-zone";
import { mergeRows, twoZones } from "./table-tests.ts";

/**
 * Router lr1 with two transit ports. The port on ts1 is registered in IC-SB. Port lrp2 on ts2 is not
 * registered.
 */
export function routerWithTransitPorts(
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
