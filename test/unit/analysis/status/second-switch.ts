/** Puts lr1 on a second transit switch. */
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { addNetwork, addTenant } from "../doctor/tenant-fixture.ts";

/**
 * Connects lr1 to router t20-lr2 of az2 through the healthy switch ts20. Apply it after other mutations, which can
 * replace the lists of lr1's ports and routes.
 */
export function addSecondSwitch(fixture: DeploymentFixture): DeploymentFixture {
  const lr1 = labelToUuid("nb", "Logical_Router", "lr1");
  addTenant(fixture, 20, { 1: "gw1", 2: "gw2" });
  addNetwork(fixture, 2, "t20-lr2", 20);
  for (const n of [1, 2] as const) {
    const other = n === 1 ? 2 : 1;
    const [port, network] = [`t20-lr${n}-ts20`, `169.254.102.${n}/24`];
    const address = `aa:aa:aa:aa:aa:0${n} ${network}`;
    const route = { ip_prefix: n === 1 ? "10.0.1.1/24" : "10.2.2.1/24", nexthop: `169.254.102.${n}` };
    fixture
      .add(`az${n}.nb`, "Gateway_Chassis", { name: port, chassis_name: `gw${n}`, priority: 1 })
      .set(`az${n}.nb`, "Logical_Router_Port", port, { networks: [network], gateway_chassis: [port] })
      .set(`az${n}.sb`, "Port_Binding", port, { mac: [address] })
      .set("ic.sb", "Port_Binding", `ts20-az${n}`, { address })
      .set("ic.sb", "Route", `t20-lr${n}`, route)
      .set(`az${other}.nb`, "Logical_Switch_Port", `ts20-az${n}`, { addresses: [address] })
      .set(`az${other}.nb`, "Logical_Router_Static_Route", `t20-lr${other}`, route);
  }
  return fixture
    .set("az2.nb", "Logical_Router_Port", "t20-lr2-ls1", { networks: ["10.2.2.1/24"] })
    .drop("az1.nb", "Logical_Router", "t20-lr1")
    .drop("az1.nb", "Logical_Router_Port", "t20-lr1-ls1")
    .drop("az1.sb", "Datapath_Binding", "t20-lr1")
    .set("az1.sb", "Port_Binding", "t20-lr1-ts20", { datapath: "lr1", tunnel_key: 21 })
    .set("az1.sb", "Port_Binding", "cr-t20-lr1-ts20", { datapath: "lr1", tunnel_key: 22 })
    .set("ic.sb", "Port_Binding", "ts20-az1", { external_ids: { "router-id": lr1 } })
    .set("ic.sb", "Route", "t20-lr1", {
      external_ids: { "lr-id": lr1, "nb-id": labelToUuid("nb", "Logical_Router_Port", "lr1-ls1") },
    })
    .link("az1.nb", ["Logical_Router", "lr1", "ports"], "t20-lr1-ts20")
    .link("az1.nb", ["Logical_Router", "lr1", "static_routes"], "t20-lr1");
}
