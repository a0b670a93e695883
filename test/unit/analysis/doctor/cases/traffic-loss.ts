/** Test cases for configurations that look complete but lose traffic or fail to filter it. */

import type { DeploymentFixture } from "../deployment-fixture.ts";
import type { CheckCase } from "./mutations.ts";
import { nbUuid, noChange } from "./mutations.ts";

/** Replaces the gateway chassis of a router port in az1. */
export const setGateways =
  (port: string, ...chassis: string[]) =>
  (fixture: DeploymentFixture) =>
    fixture
      .add(
        "az1.nb",
        "Gateway_Chassis",
        ...chassis.map((one) => ({ name: `${port}-${one}`, chassis_name: one })),
      )
      .set("az1.nb", "Logical_Router_Port", port, {
        gateway_chassis: chassis.map((one) => `${port}-${one}`),
      });

/** Adds an SNAT rule to lr1, whose only gateway port is the transit port. */
export const addTransitSnat = (columns: object) => (fixture: DeploymentFixture) =>
  setGateways(
    "lr1-ts1",
    "gw1",
  )(fixture)
    .add("az1.nb", "NAT", {
      _uuid: "snat",
      type: "snat",
      external_ip: "198.51.100.1",
      logical_ip: "10.0.1.0/24",
      ...columns,
    })
    .set("az1.nb", "Logical_Router", "lr1", { nat: ["snat"] });

/** Moves az1's transit port to a second gateway in the zone's SB only. */
export const failOver = (fixture: DeploymentFixture) =>
  fixture
    .add("az1.sb", "Encap", { _uuid: "gw1b", type: "geneve", ip: "10.255.0.11", chassis_name: "gw1b" })
    .add("az1.sb", "Chassis", { name: "gw1b", encaps: ["gw1b"], other_config: { "is-interconn": "true" } })
    .set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: "gw1b" });

const addPeerRoute = (prefix: string, nexthop: string) => (fixture: DeploymentFixture) =>
  addTransitSnat({})(fixture)
    .add("az2.nb", "Logical_Router_Static_Route", { _uuid: "back", ip_prefix: prefix, nexthop })
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: ["10.0.1.1/24", "back"] });

/** Reroutes the replies with a policy that uses the deprecated `nexthop` column. */
const addPeerPolicy = (nexthop: string) => (fixture: DeploymentFixture) =>
  addTransitSnat({})(fixture)
    .add("az2.nb", "Logical_Router_Policy", {
      _uuid: "back",
      priority: 10,
      match: "ip4.dst == 198.51.100.1",
      action: "reroute",
      nexthop,
    })
    .set("az2.nb", "Logical_Router", "lr2", { policies: ["back"] });

const addAcl = (direction: string, match: string) => (fixture: DeploymentFixture) =>
  fixture
    .add("az1.nb", "ACL", { _uuid: "acl", direction, match, action: "drop", priority: 1000 })
    .set("az1.nb", "Logical_Switch", "ts1", { acls: ["acl"] });

const addQos = (direction: string, match: string) => (fixture: DeploymentFixture) =>
  fixture
    .add("az1.nb", "QoS", { _uuid: "qos", direction, match })
    .set("az1.nb", "Logical_Switch", "ts1", { qos_rules: ["qos"] });

const addGroupAcl = (port: string) => (fixture: DeploymentFixture) =>
  fixture
    .add("az1.nb", "ACL", { _uuid: "acl", direction: "to-lport", match: "outport == @peers", action: "drop" })
    .add("az1.nb", "Port_Group", { name: "peers", ports: [port], acls: ["acl"] });

const addMirror = (port: string) => (fixture: DeploymentFixture) =>
  fixture
    .add("az1.nb", "Mirror", { name: "tap" })
    .set("az1.nb", "Logical_Switch_Port", port, { mirror_rules: ["tap"] });

const setPortSecurity = (port: string) => (fixture: DeploymentFixture) =>
  fixture.set("az1.nb", "Logical_Switch_Port", port, { port_security: ["aa:aa:aa:aa:aa:01"] });

const useVxlan = (fixture: DeploymentFixture) =>
  fixture.set("ic.sb", "Encap", "gw1", { type: "vxlan" }).set("ic.sb", "Encap", "gw2", { type: "vxlan" });

const addGeneve = (n: number) => (fixture: DeploymentFixture) =>
  fixture
    .add("ic.sb", "Encap", {
      _uuid: `geneve${n}`,
      type: "geneve",
      ip: `10.255.0.${n}`,
      gateway_name: `gw${n}`,
    })
    .set("ic.sb", "Gateway", `gw${n}`, { encaps: [`gw${n}`, `geneve${n}`] });

const SYNC_AZ1 = ["az1: ovn-icctl sync --once --zone az1"];
const USE_TRANSIT_ADDRESS = [`az1: ovn-nbctl set NAT ${nbUuid("NAT", "snat")} external_ip=169.254.100.1 ?`];

export const TRAFFIC_LOSS_CASES: readonly CheckCase[] = [
  [
    "IC0305",
    addAcl("to-lport", 'outport == "ts1-az2" && ip4'),
    [],
    addAcl("to-lport", 'inport == "ts1-az2" && ip4'),
  ],
  [
    "IC0305",
    addAcl("from-lport", 'inport == "ts1-az2"'),
    [],
    addAcl("from-lport", 'inport == "ts1-az2" || tcp'),
  ],
  ["IC0305", addQos("to-lport", 'outport == "ts1-az2"'), [], addQos("to-lport", 'inport == "ts1-az2"')],
  ["IC0305", addQos("from-lport", 'outport == "ts1-az2"'), [], addQos("from-lport", 'inport == "ts1-az1"')],
  ...[addGroupAcl, addMirror, setPortSecurity].map(
    (addRule): CheckCase => ["IC0305", addRule("ts1-az2"), [], addRule("ts1-az1")],
  ),
  [
    "IC0405",
    (fixture) =>
      setGateways(
        "lr1-ts1",
        "gw1b",
      )(failOver(fixture)).set("az1.sb", "Chassis", "gw1b", {
        other_config: { "is-interconn": "false" },
      }),
    [
      "az1: ovs-vsctl set Open_vSwitch . external_ids:ovn-is-interconn=true ?",
      "az1: ovn-nbctl lrp-set-gateway-chassis lr1-ts1 gw1 0 ?",
      `az1: ovn-nbctl remove Logical_Router_Port lr1-ts1 gateway_chassis ${nbUuid("Gateway_Chassis", "lr1-ts1-gw1b")} ?`,
    ],
    failOver,
  ],
  [
    "IC0416",
    failOver,
    SYNC_AZ1,
    (fixture) => fixture.set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: null }),
  ],
  [
    "IC0416",
    (fixture) => fixture.set("az2.sb", "Port_Binding", "ts1-az1", { chassis: null }),
    ["az2: ovn-icctl sync --once --zone az2"],
    // No controller can bind a port to a chassis that is not a registered gateway.
    (fixture) =>
      fixture
        .set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "hv" })
        .set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: null }),
  ],
  ["IC0416", (fixture) => fixture.set("az1.sb", "Encap", "gw1", { ip: "10.255.0.9" }), SYNC_AZ1, noChange],
  [
    "IC0416",
    (fixture) =>
      fixture
        .set("az1.sb", "Port_Binding", "lr1-ts1", { mac: ["aa:aa:aa:aa:aa:09 169.254.100.1/24"] })
        .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { mac: "aa:aa:aa:aa:aa:09" }),
    SYNC_AZ1,
    (fixture) =>
      fixture
        .set("az1.sb", "Port_Binding", "lr1-ts1", { mac: ["AA:AA:AA:AA:AA:01 169.254.100.1/24"] })
        .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { mac: "AA:AA:AA:AA:AA:01" }),
  ],
  [
    "IC0417",
    setGateways("lr1-ls1", "gw2"),
    [
      "az1: ovn-nbctl lrp-set-gateway-chassis lr1-ls1 CHASSIS 0 ?",
      `az1: ovn-nbctl remove Logical_Router_Port lr1-ls1 gateway_chassis ${nbUuid("Gateway_Chassis", "lr1-ls1-gw2")} ?`,
    ],
    setGateways("lr1-ts1", "gw2"),
  ],
  [
    "IC0417",
    (fixture) => fixture.add("az1.nb", "Logical_Router", { name: "edge", options: { chassis: "gw2" } }),
    ["az1: ovn-nbctl set Logical_Router edge options:chassis=CHASSIS ?"],
    (fixture) => fixture.add("az1.nb", "Logical_Router", { name: "edge", options: { chassis: "gw1" } }),
  ],
  ["IC0627", addTransitSnat({}), USE_TRANSIT_ADDRESS, addTransitSnat({ external_ip: "169.254.100.1" })],
  ["IC0627", addPeerPolicy("10.0.2.9"), USE_TRANSIT_ADDRESS, addPeerPolicy("169.254.100.1")],
  [
    "IC0627",
    addPeerRoute("0.0.0.0/0", "10.0.2.9"),
    USE_TRANSIT_ADDRESS,
    addPeerRoute("198.51.100.0/24", "169.254.100.1"),
  ],
  [
    "IC0627",
    addTransitSnat({ type: "dnat_and_snat", logical_ip: "10.0.1.2" }),
    [],
    addTransitSnat({ match: "udp" }),
  ],
  [
    "IC0808",
    (fixture) => addGeneve(1)(useVxlan(fixture)),
    [
      "az2: ovs-vsctl set Open_vSwitch . external_ids:ovn-encap-type=geneve,vxlan ?",
      "ic: ovn-ic-nbctl set IC_NB_Global . options:vxlan_mode=true ?",
    ],
    (fixture) => addGeneve(2)(addGeneve(1)(useVxlan(fixture))),
  ],
  [
    "IC0808",
    (fixture) => useVxlan(fixture).set("ic.nb", "IC_NB_Global", "", { options: { vxlan_mode: "true" } }),
    SYNC_AZ1,
    (fixture) => useVxlan(fixture).set("ic.sb", "Datapath_Binding", "", { tunnel_key: 4095 }),
  ],
];
