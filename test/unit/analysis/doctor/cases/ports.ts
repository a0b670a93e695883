/** Cases for the transit switch and port checks. */

import { createDeploymentWithVms } from "#test/unit/analysis/trace/fixtures";
import type { DeploymentFixture } from "../deployment-fixture.ts";
import { addLeafSwitch } from "../leaf-switch.ts";
import { PlatformFixture } from "../platform-fixtures.ts";
import type { CheckCase } from "./mutations.ts";
import { nbUuid, noChange } from "./mutations.ts";

const TRACE = "ic: ovn-icctl trace az1/10.0.1.2%lr1 az2/10.0.2.2%lr2";

/** Asserts on ts1 that az1/lr1 reaches az2/lr2, with the given changes. */
export function addAssertion(fixture: DeploymentFixture, changes: object): DeploymentFixture {
  const value = JSON.stringify([{ from: "az1/lr1", to: "az2/lr2", expect: "reachable", ...changes }]);
  return fixture.set("ic.nb", "Transit_Switch", "ts1", { external_ids: { "ovn-ic-assertions-test": value } });
}

/** Adds a second transit switch port to az1's router. */
function addSecondPort(fixture: DeploymentFixture, on: string): void {
  const name = `${on}-az1b`;
  if (on !== "ts1")
    fixture
      .add("ic.nb", "Transit_Switch", { name: on })
      .add("az1.nb", "Logical_Switch", { name: on, other_config: { "interconn-ts": on }, ports: [name] });
  else fixture.set("az1.nb", "Logical_Switch", on, { ports: ["ts1-az1", "ts1-az2", name] });
  fixture
    .add("az1.nb", "Logical_Switch_Port", {
      name,
      type: "router",
      addresses: ["router"],
      options: { "router-port": `lr1-${on}b` },
    })
    .add("az1.nb", "Logical_Router_Port", {
      name: `lr1-${on}b`,
      mac: "aa:aa:aa:aa:aa:0b",
      networks: ["169.254.100.11/24"],
    })
    .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ts1", "lr1-ls1", `lr1-${on}b`] })
    .add("ic.sb", "Port_Binding", {
      logical_port: name,
      transit_switch: on,
      availability_zone: "az1",
      tunnel_key: 11,
      address: "aa:aa:aa:aa:aa:0b 169.254.100.11/24",
      external_ids: { "router-id": nbUuid("Logical_Router", "lr1") },
    });
}

const addTransitRouterPort = (fixture: DeploymentFixture) =>
  fixture
    .add("ic.nb", "Transit_Router", { name: "tr1", ports: ["trp1"] })
    .add("ic.nb", "Transit_Router_Port", { name: "trp1", mac: "aa:aa:aa:aa:aa:77", chassis: "gw9" });

/** Deletes az1's port on the transit switch. */
const detachZone = (fixture: DeploymentFixture) =>
  fixture
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] })
    .drop("az1.nb", "Logical_Switch_Port", "ts1-az1")
    .drop("ic.sb", "Port_Binding", "ts1-az1");

/** A platform's layout already has switches and VMs. */
export const addHosts = (fixture: DeploymentFixture) =>
  fixture instanceof PlatformFixture ? fixture : createDeploymentWithVms(fixture);

/** Allows one TCP port into az2, and drops the matching packets that leave az2. */
const allowInbound = (dropped: string) => (fixture: DeploymentFixture) =>
  addHosts(fixture)
    .add(
      "az2.nb",
      "ACL",
      { _uuid: "in", direction: "to-lport", priority: 9, match: "tcp.dst == 443", action: "allow" },
      { _uuid: "out", direction: "from-lport", priority: 1, match: dropped, action: "drop" },
    )
    .set("az2.nb", "Logical_Switch", "ts1", { acls: ["in", "out"] });

export const PORT_CASES: readonly CheckCase[] = [
  [
    "IC0301",
    (fixture) => fixture.add("az1.nb", "Logical_Switch", { _uuid: "mine", name: "ts1" }),
    [`az1: ovn-nbctl set Logical_Switch ${nbUuid("Logical_Switch", "mine")} name=az1-ts1 ?`],
    (fixture) => fixture.add("az1.nb", "Logical_Switch", { name: "ts2" }),
  ],
  [
    "IC0302",
    (fixture) =>
      fixture.add("az1.nb", "Logical_Switch_Port", { name: "vm1" }).add("az1.nb", "Logical_Switch", {
        name: "mine",
        other_config: { "interconn-ts": "ts1" },
        ports: ["vm1"],
      }),
    [`az1: ovn-nbctl remove Logical_Switch ${nbUuid("Logical_Switch", "mine")} other_config interconn-ts`],
    (fixture) => fixture.add("az1.nb", "Logical_Switch", { name: "mine", other_config: {} }),
  ],
  ["IC0303", (fixture) => fixture.add("ic.nb", "Transit_Switch", { name: "ts2" }), [], noChange],
  [
    "IC0304",
    (fixture) =>
      fixture.set("az1.nb", "Logical_Switch", "ts1", { other_config: { "dynamic-routing-vni": "7" } }),
    [`az1: ovn-nbctl remove Logical_Switch ts1 other_config dynamic-routing-vni`],
    (fixture) =>
      fixture.add("az1.nb", "Logical_Switch", { name: "ls1", other_config: { "dynamic-routing-vni": "7" } }),
  ],
  [
    "IC0401",
    (fixture) =>
      fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { options: { "router-port": "lr1-ts9" } }),
    ["az1: ovn-nbctl set Logical_Switch_Port ts1-az1 options:router-port=lr1-ts1"],
    (fixture) =>
      fixture.add("az1.nb", "Logical_Router_Port").add("az1.nb", "Logical_Router", { name: "lr9" }),
  ],
  [
    "IC0402",
    (fixture) => fixture.drop("az1.sb", "Port_Binding", "ts1-az1"),
    ["az1: /usr/share/ovn/scripts/ovn-ctl --ovn-manage-ovsdb=no restart_northd"],
    noChange,
  ],
  [
    "IC0403",
    (fixture) => fixture.drop("az1.sb", "Port_Binding", "cr-lr1-ts1"),
    ["az1: ovn-nbctl lrp-set-gateway-chassis lr1-ts1 gw1"],
    noChange,
  ],
  [
    "IC0404",
    (fixture) => fixture.set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: null }),
    ["az1: ovn-nbctl lrp-set-gateway-chassis lr1-ts1 gw1"],
    noChange,
  ],
  [
    "IC0405",
    (fixture) =>
      fixture
        .add("az1.sb", "Encap", { _uuid: "hv", type: "geneve", ip: "10.255.0.8", chassis_name: "hv" })
        .add("az1.sb", "Chassis", { name: "hv", encaps: ["hv"] })
        .set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: "hv" }),
    ["az1: ovs-vsctl set Open_vSwitch . external_ids:ovn-is-interconn=true"],
    noChange,
  ],
  [
    "IC0406",
    (fixture) =>
      fixture
        .set("az1.nb", "Logical_Router", "lr1", { options: { chassis: "gw1" } })
        .drop("az1.sb", "Port_Binding", "cr-lr1-ts1"),
    [
      `az1: ovn-nbctl remove Logical_Router lr1 options chassis ?`,
      "az1: ovn-nbctl lrp-set-gateway-chassis lr1-ts1 gw1 ?",
    ],
    (fixture) => fixture.add("az1.nb", "Logical_Router", { name: "edge", options: { chassis: "gw1" } }),
  ],
  [
    "IC0407",
    (fixture) =>
      fixture.set("ic.sb", "Port_Binding", "ts1-az1", {
        availability_zone: "az2",
        external_ids: { "router-id": undefined },
      }),
    [`az1: ovn-nbctl set Logical_Switch_Port ${nbUuid("Logical_Switch_Port", "ts1-az1")} name=az1-ts1-az1 ?`],
    noChange,
  ],
  [
    "IC0408",
    (fixture) =>
      fixture
        .set("az2.nb", "Logical_Router_Port", "lr2-ts1", { networks: ["169.254.100.1/24", "fd00::2/64"] })
        .set("ic.sb", "Port_Binding", "ts1-az2", { address: "aa:aa:aa:aa:aa:01 169.254.100.1/24" }),
    [
      'az2: ovn-nbctl set Logical_Router_Port lr2-ts1 mac="aa:aa:aa:aa:aa:02" -- add Logical_Router_Port lr2-ts1 networks 169.254.100.2/24 -- remove Logical_Router_Port lr2-ts1 networks 169.254.100.1/24',
    ],
    // The same address on a different switch is not a conflict.
    (fixture) =>
      fixture.add("ic.sb", "Port_Binding", {
        logical_port: "ts2-az2",
        transit_switch: "ts2",
        availability_zone: "az2",
        tunnel_key: 1,
        address: "aa:aa:aa:aa:aa:01 169.254.100.1/24",
      }),
  ],
  [
    // If two ports have the same address, the address stays with the port that reserved it in IC-NB.
    "IC0408",
    (fixture) =>
      fixture
        .set("ic.nb", "Transit_Switch", "ts1", {
          external_ids: { "ovn-ic-address:169.254.100.1/24": "az2/lr2" },
        })
        .set("ic.sb", "Port_Binding", "ts1-az2", { address: "aa:aa:aa:aa:aa:02 169.254.100.1/24" }),
    [
      "az1: ovn-nbctl add Logical_Router_Port lr1-ts1 networks 169.254.100.2/24 -- remove Logical_Router_Port lr1-ts1 networks 169.254.100.1/24",
    ],
    noChange,
  ],
  [
    "IC0409",
    (fixture) =>
      fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", {
        addresses: ["aa:aa:aa:aa:aa:09 169.254.100.9"],
      }),
    ["az1: ovn-nbctl lsp-set-addresses ts1-az1 router"],
    (fixture) =>
      fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", {
        addresses: ["AA:aa:aa:aa:aa:1 169.254.100.1"],
      }),
  ],
  [
    "IC0409",
    (fixture) => fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { addresses: [] }),
    ["az1: ovn-nbctl lsp-set-addresses ts1-az1 router"],
    noChange,
  ],
  [
    "IC0410",
    (fixture) => fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { networks: ["169.254.101.1/24"] }),
    [
      "az1: ovn-nbctl add Logical_Router_Port lr1-ts1 networks 169.254.100.1/24 -- remove Logical_Router_Port lr1-ts1 networks 169.254.101.1/24",
    ],
    (fixture) => fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { networks: ["169.254.100.1/16"] }),
  ],
  [
    "IC0411",
    (fixture) => addSecondPort(fixture, "ts1"),
    ["az1: ovn-nbctl lsp-del ts1-az1b -- lrp-del lr1-ts1b ?"],
    (fixture) => addSecondPort(fixture, "ts2"),
  ],
  ["IC0306", allowInbound("ip4"), [], allowInbound("udp")],
  [
    "IC0651",
    (fixture) =>
      addAssertion(addHosts(fixture), {}).set("az1.nb", "Logical_Router_Port", "lr1-ts1", { enabled: false }),
    [TRACE],
    (fixture) => addAssertion(addHosts(fixture), {}),
  ],
  [
    "IC0652",
    (fixture) => addAssertion(addHosts(fixture), { expect: "unreachable" }),
    [TRACE],
    (fixture) => addAssertion(addHosts(fixture), {}),
  ],
  [
    "IC0653",
    (fixture) => addAssertion(fixture, { to: "az2/lr9" }),
    [],
    (fixture) => addAssertion(fixture, {}),
  ],
  [
    "IC0650",
    (fixture) => addHosts(fixture).set("az1.sb", "Chassis", "gw1", { transport_zones: ["edge"] }),
    ["az1: ovs-vsctl get Open_vSwitch . external_ids"],
    addHosts,
  ],
  [
    "IC0412",
    (fixture) => fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { enabled: false }),
    ["az1: ovn-nbctl lrp-set-enabled lr1-ts1 enabled ?"],
    (fixture) => fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { enabled: false }),
  ],
  [
    "IC0412",
    (fixture) => fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { enabled: false }),
    ["az1: ovn-nbctl lsp-set-enabled ts1-az1 enabled ?"],
    (fixture) => fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { enabled: true }),
  ],
  [
    "IC0412",
    (fixture) => fixture.set("az1.nb", "Logical_Router", "lr1", { enabled: false }),
    ["az1: ovn-nbctl set Logical_Router lr1 enabled=true ?"],
    (fixture) => fixture.add("az1.nb", "Logical_Router", { name: "lr9", enabled: false }),
  ],
  [
    "IC0413",
    addTransitRouterPort,
    ["ic: ovn-ic-nbctl set Transit_Router_Port trp1 chassis=CHASSIS ?"],
    (fixture) =>
      addTransitRouterPort(fixture).add("ic.sb", "Port_Binding", {
        logical_port: "trp1",
        transit_switch: "tr1",
        availability_zone: "az2",
        tunnel_key: 1,
        type: "transit-router-port",
      }),
  ],
  [
    "IC0419",
    (fixture) => addLeafSwitch(fixture, 1, null),
    ["az1: ovn-nbctl set Logical_Switch_Port down1 options:requested-chassis=CHASSIS ?"],
    (fixture) => addLeafSwitch(fixture, 1),
  ],
  [
    "IC0414",
    (fixture) =>
      detachZone(fixture)
        .add("az1.nb", "Gateway_Chassis", { name: "lr1-ts1-gw1", chassis_name: "gw1" })
        .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { gateway_chassis: ["lr1-ts1-gw1"] }),
    ["az1: ovn-icctl attach --yes --router-port lr1-ts1 lr1 ts1 ?"],
    // The zone was never attached.
    detachZone,
  ],
];
