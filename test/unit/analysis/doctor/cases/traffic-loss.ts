/** Test cases for configurations that look complete but lose traffic or fail to filter it. */

import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import {
  addAcls,
  addPolicies,
  addQos,
  addRoutes,
  combine,
  route,
} from "#test/harness/analysis/fixture-mutations";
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
        ...chassis.map((chassisName) => ({ name: `${port}-${chassisName}`, chassis_name: chassisName })),
      )
      .set("az1.nb", "Logical_Router_Port", port, {
        gateway_chassis: chassis.map((chassisName) => `${port}-${chassisName}`),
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

const addPeerRoute = (prefix: string, nexthop: string) =>
  combine(addTransitSnat({}), addRoutes(2, route(prefix, nexthop, { _uuid: "back" })));

/** Reroutes the replies with a policy that uses the deprecated `nexthop` column. */
const addPeerPolicy = (nexthop: string) =>
  combine(
    addTransitSnat({}),
    addPolicies(2, {
      _uuid: "back",
      priority: 10,
      match: "ip4.dst == 198.51.100.1",
      action: "reroute",
      nexthops: [nexthop],
    }),
  );

const addAcl = (direction: string, match: string) =>
  addAcls(1, "ts1", { _uuid: "acl", direction, match, action: "drop", priority: 1000 });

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
const SHOW_NAT_RULE = [
  `az1: ovn-nbctl list NAT ${nbUuid("NAT", "snat")}`,
  "ic: ovn-icctl trace SOURCE DESTINATION ?",
];

/** Adds an ACL that decides no traffic between the zones, a port group without ports, and two address sets. */
const addIpv6Acl = (match: string) => (fixture: DeploymentFixture) =>
  addAcl(
    "to-lport",
    `ip6 && ${match}`,
  )(fixture)
    .add("az1.nb", "Port_Group", { name: "web" })
    .add("az1.nb", "Address_Set", { name: "not_in_sb" })
    .add("az1.sb", "Address_Set", { name: "mixed", addresses: ["10.0.0.1", "fd00::1"] });

const addIpv6Policy = (match: string) => (fixture: DeploymentFixture) =>
  fixture
    .add("az1.nb", "Logical_Router_Policy", {
      _uuid: "policy",
      priority: 10,
      match: `ip6 && ${match}`,
      action: "drop",
    })
    .set("az1.nb", "Logical_Router", "lr1", { policies: ["policy"] });

export const TRAFFIC_LOSS_CASES: readonly CheckCase[] = [
  ...(
    [
      ["ACL", "acl", addIpv6Acl("ip6.src == $db_ip6"), addIpv6Acl("ip6.src == {$web_ip6, $not_in_sb}")],
      ["ACL", "acl", addIpv6Acl("inport == @db"), addIpv6Acl("inport == @web")],
      ["ACL", "acl", addIpv6Acl("ip4.src == $mixed"), addIpv6Acl("ip6.src == $mixed")],
      ["Logical_Router_Policy", "policy", addIpv6Policy("!tcp"), addIpv6Policy("1 <= tcp.dst <= 1023")],
    ] as const
  ).map(
    ([table, row, mutate, nearMiss]): CheckCase => ({
      code: "IC0307",
      mutate,
      findings: ["IC0307 warning"],
      fix: [`az1: ovn-nbctl list ${table} ${nbUuid(table, row)}`],
      nearMiss,
    }),
  ),
  {
    code: "IC0663",
    mutate: addPolicies(1, {
      _uuid: "policy",
      match: "ip4.dst == 192.0.2.1",
      action: "reroute",
      nexthops: ["198.51.100.1"],
    }),
    findings: ["IC0663 warning"],
    fix: [`az1: ovn-nbctl list Logical_Router_Policy ${nbUuid("Logical_Router_Policy", "policy")}`],
    nearMiss: addPolicies(1, {
      match: "ip4.dst == 192.0.2.1",
      action: "reroute",
      nexthops: ["169.254.100.2"],
    }),
  },
  {
    code: "IC0305",
    mutate: addAcl("to-lport", 'outport == "ts1-az2" && ip4'),
    findings: ["IC0305 warning"],
    fix: [],
    nearMiss: addAcl("to-lport", 'inport == "ts1-az2" && ip4'),
  },
  {
    code: "IC0305",
    mutate: addAcl("from-lport", 'inport == "ts1-az2"'),
    findings: ["IC0305 warning"],
    fix: [],
    nearMiss: addAcl("from-lport", 'inport == "ts1-az2" || tcp'),
  },
  {
    code: "IC0305",
    mutate: addQos(1, "ts1", { _uuid: "qos", direction: "to-lport", match: 'outport == "ts1-az2"' }),
    findings: ["IC0305 warning"],
    fix: [],
    nearMiss: addQos(1, "ts1", { _uuid: "qos", direction: "to-lport", match: 'inport == "ts1-az2"' }),
  },
  {
    code: "IC0305",
    mutate: addQos(1, "ts1", { _uuid: "qos", direction: "from-lport", match: 'outport == "ts1-az2"' }),
    findings: ["IC0305 warning"],
    fix: [],
    nearMiss: addQos(1, "ts1", { _uuid: "qos", direction: "from-lport", match: 'inport == "ts1-az1"' }),
  },
  {
    code: "IC0305",
    mutate: addAcl("from-lport", 'outport == "ts1-az2"'),
    findings: ["IC0305 warning"],
    fix: [],
    // The check is only for transit switches.
    nearMiss: (fixture) =>
      addAcl(
        "from-lport",
        'outport == "ts1-az2"',
      )(fixture)
        .set("az1.nb", "Logical_Switch", "ts1", { acls: [] })
        .add("az1.nb", "Logical_Switch", { name: "ls9", acls: ["acl"] })
        .add("az1.sb", "Datapath_Binding", { tunnel_key: 9, nb_uuid: nbUuid("Logical_Switch", "ls9") }),
  },
  ...[addGroupAcl, addMirror, setPortSecurity].map(
    (addRule): CheckCase => ({
      code: "IC0305",
      mutate: addRule("ts1-az2"),
      findings: ["IC0305 warning"],
      fix: [],
      nearMiss: addRule("ts1-az1"),
    }),
  ),
  {
    code: "IC0405",
    mutate: (fixture) =>
      setGateways(
        "lr1-ts1",
        "gw1b",
      )(failOver(fixture)).set("az1.sb", "Chassis", "gw1b", {
        other_config: { "is-interconn": "false" },
      }),
    findings: ["IC0206 warning", "IC0405 error"],
    fix: [
      "az1: ovs-vsctl set Open_vSwitch . external_ids:ovn-is-interconn=true ?",
      "az1: ovn-nbctl lrp-set-gateway-chassis lr1-ts1 gw1 1 ?",
      `az1: ovn-nbctl remove Logical_Router_Port lr1-ts1 gateway_chassis ${nbUuid("Gateway_Chassis", "lr1-ts1-gw1b")} ?`,
    ],
    nearMiss: failOver,
    nearMissFindings: ["IC0206 warning", "IC0416 error"],
  },
  {
    code: "IC0416",
    mutate: failOver,
    findings: ["IC0206 warning", "IC0416 error"],
    fix: SYNC_AZ1,
    nearMiss: (fixture) => fixture.set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: null }),
    nearMissFindings: ["IC0206 warning", "IC0404 error"],
  },
  {
    code: "IC0416",
    mutate: (fixture) => fixture.set("az2.sb", "Port_Binding", "ts1-az1", { chassis: null }),
    findings: ["IC0206 warning", "IC0416 error"],
    fix: ["az2: ovn-icctl sync --once --zone az2"],
    // No controller can bind a port to a chassis that is not a registered gateway.
    nearMiss: (fixture) =>
      fixture
        .set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "hv" })
        .set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: null }),
    nearMissFindings: ["IC0206 warning", "IC0404 error"],
  },
  {
    code: "IC0416",
    mutate: (fixture) => fixture.set("az1.sb", "Encap", "gw1", { ip: "10.255.0.9" }),
    findings: ["IC0206 warning", "IC0416 error"],
    fix: SYNC_AZ1,
    nearMiss: noChange,
  },
  {
    code: "IC0416",
    mutate: (fixture) =>
      fixture
        .set("az1.sb", "Port_Binding", "lr1-ts1", { mac: ["aa:aa:aa:aa:aa:09 169.254.100.1/24"] })
        .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { mac: "aa:aa:aa:aa:aa:09" }),
    findings: ["IC0206 warning", "IC0416 error"],
    fix: SYNC_AZ1,
    nearMiss: (fixture) =>
      fixture
        .set("az1.sb", "Port_Binding", "lr1-ts1", { mac: ["AA:AA:AA:AA:AA:01 169.254.100.1/24"] })
        .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { mac: "AA:AA:AA:AA:AA:01" }),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0417",
    mutate: setGateways("lr1-ls1", "gw2"),
    findings: ["IC0209 error", "IC0417 error"],
    fix: [
      `az1: ovn-nbctl lrp-set-gateway-chassis lr1-ls1 CHASSIS 1 -- remove Logical_Router_Port lr1-ls1 gateway_chassis ${nbUuid("Gateway_Chassis", "lr1-ls1-gw2")} ?`,
    ],
    nearMiss: setGateways("lr1-ts1", "gw2"),
    nearMissFindings: ["IC0415 error"],
  },
  {
    code: "IC0417",
    mutate: (fixture) =>
      fixture.add("az1.nb", "Logical_Router", { name: "edge", options: { chassis: "gw2" } }),
    findings: ["IC0209 error", "IC0417 error"],
    fix: ["az1: ovn-nbctl set Logical_Router edge options:chassis=CHASSIS ?"],
    nearMiss: (fixture) =>
      fixture.add("az1.nb", "Logical_Router", { name: "edge", options: { chassis: "gw1" } }),
    nearMissFindings: ["IC0209 error"],
  },
  {
    code: "IC0627",
    mutate: addTransitSnat({}),
    findings: ["IC0627 warning"],
    fix: SHOW_NAT_RULE,
    nearMiss: addTransitSnat({ external_ip: "169.254.100.1" }),
  },
  {
    code: "IC0627",
    mutate: addPeerPolicy("10.0.2.9"),
    findings: ["IC0627 warning"],
    fix: SHOW_NAT_RULE,
    nearMiss: addPeerPolicy("169.254.100.1"),
  },
  {
    code: "IC0627",
    mutate: addPeerRoute("0.0.0.0/0", "10.0.2.9"),
    findings: ["IC0627 warning"],
    fix: SHOW_NAT_RULE,
    nearMiss: addPeerRoute("198.51.100.0/24", "169.254.100.1"),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0627",
    mutate: addTransitSnat({ type: "dnat_and_snat", logical_ip: "10.0.1.2" }),
    findings: ["IC0627 warning"],
    fix: [],
    nearMiss: addTransitSnat({ match: "udp" }),
  },
  {
    code: "IC0808",
    mutate: (fixture) => addGeneve(1)(useVxlan(fixture)),
    findings: ["IC0206 warning", "IC0808 error"],
    fix: [
      "az2: ovs-vsctl set Open_vSwitch . external_ids:ovn-encap-type=geneve,vxlan ?",
      "ic: ovn-ic-nbctl set IC_NB_Global . options:vxlan_mode=true ?",
    ],
    nearMiss: (fixture) => addGeneve(2)(addGeneve(1)(useVxlan(fixture))),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0808",
    mutate: (fixture) =>
      useVxlan(fixture).set("ic.nb", "IC_NB_Global", "", { options: { vxlan_mode: "true" } }),
    findings: ["IC0206 warning", "IC0808 error"],
    fix: SYNC_AZ1,
    nearMiss: (fixture) => useVxlan(fixture).set("ic.sb", "Datapath_Binding", "", { tunnel_key: 4095 }),
    nearMissFindings: ["IC0206 warning"],
  },
];
