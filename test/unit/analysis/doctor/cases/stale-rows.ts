/** Cases for the stale-row and tunnel key checks. */

import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import type { CheckCase } from "./mutations.ts";
import { addOtherTenantPort, nbUuid, noChange } from "./mutations.ts";

/**
 * Sets `ic-vxlan_mode` on the transit switch, and sets ovn-northd's tunnel key limit (`max_tunid`) to `keys`.
 */
const vxlanMode = (keys: string) => (fixture: DeploymentFixture) =>
  setZoneOptions(1, { max_tunid: keys })(
    fixture.set("az1.nb", "Logical_Switch", "ts1", { other_config: { "ic-vxlan_mode": "false" } }),
  );

/** Each switch is a routing domain, which some tests analyze separately, so the datapaths share their switches. */
const DELETED_SWITCH_COUNT = 100;

/** Enables VXLAN mode, allocates tunnel keys to some datapaths, and adds a switch that has no key yet. */
const vxlanSwitches = (others: number) => (fixture: DeploymentFixture) =>
  fixture
    .set("ic.nb", "IC_NB_Global", "", { options: { vxlan_mode: "true" } })
    .set("ic.sb", "Encap", "gw1", { type: "vxlan" })
    .set("ic.sb", "Encap", "gw2", { type: "vxlan" })
    .drop("ic.sb", "Datapath_Binding")
    .add(
      "ic.sb",
      "Datapath_Binding",
      ...Array.from({ length: others }, (_, i) => ({
        transit_switch: `ts${(i % DELETED_SWITCH_COUNT) + 2}`,
        tunnel_key: 1024 + i,
      })),
    );

/** Adds the transit switch ts2, which has `key` in IC-SB and a local key in the zones. */
const addSwitchWithKey = (key: number) => (fixture: DeploymentFixture) => {
  fixture.add("ic.nb", "Transit_Switch", { name: "ts2" }).add("ic.sb", "Datapath_Binding", {
    _uuid: "ts2",
    transit_switch: "ts2",
    type: "transit-switch",
    nb_ic_uuid: labelToUuid("icNb", "Transit_Switch", "ts2"),
    tunnel_key: key,
  });
  for (const zone of ["az1", "az2"])
    fixture
      .add(`${zone}.nb`, "Logical_Switch", {
        name: "ts2",
        other_config: { "interconn-ts": "ts2", "requested-tnl-key": String(key) },
      })
      .add(`${zone}.sb`, "Datapath_Binding", {
        _uuid: "ts2",
        tunnel_key: 8,
        nb_uuid: nbUuid("Logical_Switch", "ts2"),
      });
  return fixture;
};

const denyIpv6 = setZoneOptions(1, { "ic-route-blacklist": "fd00:9::/64" });

export const STALE_ROW_CASES: readonly CheckCase[] = [
  {
    code: "IC0701",
    mutate: (fixture) =>
      fixture
        .drop("ic.sb", "Route", "az2")
        .set("az2.nb", "Logical_Router_Port", "lr2-ls1", { networks: ["10.0.9.1/24"] }),
    findings: ["IC0206 warning", "IC0701 error"],
    fix: [
      `az1: ovn-nbctl remove Logical_Router lr1 static_routes ${nbUuid("Logical_Router_Static_Route", "10.0.2.1/24")} ?`,
    ],
    nearMiss: (fixture) =>
      fixture
        .drop("ic.sb", "Route", "az1")
        .set("az2.nb", "Logical_Router", "lr2", { static_routes: [] })
        .drop("az2.nb", "Logical_Router_Static_Route"),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    // az2 disabled advertising, so the withdrawal is intentional.
    code: "IC0701",
    mutate: (fixture) =>
      fixture
        .drop("ic.sb", "Route", "az2")
        .set("az2.nb", "NB_Global", "az2", { options: { "ic-route-adv": "false" } }),
    findings: ["IC0601 note", "IC0701 error"],
    fix: [
      `az1: ovn-nbctl remove Logical_Router lr1 static_routes ${nbUuid("Logical_Router_Static_Route", "10.0.2.1/24")} ?`,
    ],
    // az2 withdrew the route by mistake but still has the network, so the learned route still works.
    nearMiss: (fixture) =>
      fixture.drop("ic.sb", "Route", "az2").drop("ic.sb", "Gateway", "gw2").drop("ic.sb", "Encap", "gw2"),
    nearMissFindings: ["IC0107 note"],
  },
  {
    // No port has the address of the next hop.
    code: "IC0701",
    mutate: (fixture) =>
      fixture
        .drop("ic.sb", "Route", "az2")
        .set("az2.nb", "Logical_Router_Port", "lr2-ls1", { networks: ["10.0.9.1/24"] })
        .set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", { nexthop: "169.254.100.9" }),
    findings: ["IC0206 warning", "IC0701 error"],
    fix: [
      `az1: ovn-nbctl remove Logical_Router lr1 static_routes ${nbUuid("Logical_Router_Static_Route", "10.0.2.1/24")}`,
    ],
    isAutomatic: true,
    nearMiss: noChange,
  },
  {
    // Only a port on another transit switch has the address of the next hop.
    code: "IC0701",
    mutate: (fixture) =>
      addOtherTenantPort("169.254.100.9")(fixture)
        .drop("ic.sb", "Route", "az2")
        .set("az2.nb", "Logical_Router_Port", "lr2-ls1", { networks: ["10.0.9.1/24"] })
        .set("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24", { nexthop: "169.254.100.9" }),
    findings: ["IC0206 warning", "IC0701 error", "IC0704 warning"],
    fix: [
      `az1: ovn-nbctl remove Logical_Router lr1 static_routes ${nbUuid("Logical_Router_Static_Route", "10.0.2.1/24")}`,
    ],
    isAutomatic: true,
    nearMiss: noChange,
  },
  {
    // The next hop exists, but the router has no port in its subnet, so ovn-northd ignores the route.
    code: "IC0701",
    mutate: (fixture) =>
      fixture
        .drop("ic.sb", "Route", "az2")
        .set("az2.nb", "Logical_Router_Port", "lr2-ls1", { networks: ["10.0.9.1/24"] })
        .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { networks: ["169.254.200.1/24"] }),
    findings: ["IC0206 warning", "IC0701 error"],
    fix: [
      `az1: ovn-nbctl remove Logical_Router lr1 static_routes ${nbUuid("Logical_Router_Static_Route", "10.0.2.1/24")}`,
    ],
    isAutomatic: true,
    nearMiss: noChange,
  },
  {
    code: "IC0702",
    mutate: (fixture) =>
      fixture
        .add("az1.sb", "Encap", { _uuid: "old", type: "geneve", ip: "10.255.0.8", chassis_name: "old" })
        .add("az1.sb", "Chassis", { name: "old", encaps: ["old"], other_config: { "is-remote": "true" } }),
    findings: ["IC0702 warning"],
    fix: ["az1: ovn-sbctl --if-exists chassis-del old"],
    isAutomatic: true,
    nearMiss: (fixture) =>
      fixture
        .add("az1.sb", "Encap", { _uuid: "old", type: "geneve", ip: "10.255.0.8", chassis_name: "old" })
        .add("az1.sb", "Chassis", { name: "old", encaps: ["old"] }),
  },
  {
    // az2 no longer has a gateway.
    code: "IC0702",
    mutate: (fixture) =>
      fixture
        .drop("ic.sb", "Gateway", "gw2")
        .drop("ic.sb", "Encap", "gw2")
        .set("az2.sb", "Chassis", "gw2", { other_config: { "is-interconn": undefined } }),
    findings: ["IC0101 error", "IC0405 error", "IC0702 warning"],
    fix: ["az1: ovn-sbctl --if-exists chassis-del gw2 ?"],
    // The gateway exists but is not registered, so the tunnel still works.
    nearMiss: (fixture) => fixture.drop("ic.sb", "Gateway", "gw2").drop("ic.sb", "Encap", "gw2"),
    nearMissFindings: ["IC0107 note"],
  },
  {
    code: "IC0703",
    mutate: (fixture) =>
      fixture
        .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ts1"] })
        .drop("az1.nb", "Logical_Router_Port", "lr1-ls1"),
    findings: ["IC0703 error"],
    fix: [`ic: ovn-ic-sbctl --if-exists destroy Route ${labelToUuid("icSb", "Route", "az1")}`],
    nearMiss: noChange,
  },
  {
    code: "IC0704",
    mutate: (fixture) =>
      fixture.set("az1.sb", "Chassis", "gw1", { other_config: { "is-interconn": "false" } }),
    findings: ["IC0405 error", "IC0704 warning"],
    fix: [`ic: ovn-ic-sbctl --if-exists destroy Gateway ${labelToUuid("icSb", "Gateway", "gw1")}`],
    nearMiss: (fixture) =>
      fixture.set("az1.sb", "Chassis", "gw1", { other_config: { "is-interconn": "TRUE" } }),
  },
  {
    code: "IC0704",
    mutate: (fixture) =>
      fixture
        .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] })
        .drop("az1.nb", "Logical_Switch_Port", "ts1-az1"),
    findings: ["IC0701 error", "IC0703 error", "IC0704 warning"],
    fix: [
      `ic: ovn-ic-sbctl --if-exists destroy Port_Binding ${labelToUuid("icSb", "Port_Binding", "ts1-az1")}`,
    ],
    nearMiss: noChange,
  },
  {
    code: "IC0704",
    mutate: (fixture) =>
      fixture.add("az1.nb", "Logical_Switch", { name: "ts9", other_config: { "interconn-ts": "ts9" } }),
    findings: ["IC0209 error", "IC0704 warning"],
    fix: [`az1: ovn-nbctl --if-exists ls-del ${nbUuid("Logical_Switch", "ts9")}`],
    isAutomatic: true,
    nearMiss: (fixture) => fixture.add("az1.nb", "Logical_Switch", { name: "ts9" }),
    nearMissFindings: ["IC0209 error"],
  },
  {
    code: "IC0704",
    mutate: (fixture) =>
      fixture.add("az1.nb", "Logical_Router", { name: "tr9", options: { "interconn-tr": "tr9" } }),
    findings: ["IC0209 error", "IC0704 warning"],
    fix: [`az1: ovn-nbctl --if-exists lr-del ${nbUuid("Logical_Router", "tr9")}`],
    isAutomatic: true,
    nearMiss: (fixture) => fixture.add("az1.nb", "Logical_Router", { name: "tr9" }),
    nearMissFindings: ["IC0209 error"],
  },
  {
    code: "IC0704",
    mutate: (fixture) =>
      fixture.add("ic.sb", "Datapath_Binding", {
        _uuid: "old",
        transit_switch: "ts9",
        type: "transit-switch",
        nb_ic_uuid: labelToUuid("icNb", "Transit_Switch", "ts9"),
        tunnel_key: 16711690,
      }),
    findings: ["IC0704 warning"],
    fix: [
      `ic: ovn-ic-sbctl --if-exists destroy Datapath_Binding ${labelToUuid("icSb", "Datapath_Binding", "old")}`,
    ],
    isAutomatic: true,
    nearMiss: noChange,
  },
  {
    code: "IC0801",
    mutate: vxlanMode("1023"),
    findings: ["IC0801 note"],
    fix: [`az1: ovn-nbctl remove Logical_Switch ts1 other_config ic-vxlan_mode`],
    isAutomatic: true,
    nearMiss: vxlanMode("16711680"),
  },
  {
    code: "IC0803",
    mutate: vxlanSwitches(3072),
    findings: ["IC0206 warning", "IC0704 warning", "IC0803 error"],
    fix: [],
    nearMiss: vxlanSwitches(3071),
    nearMissFindings: ["IC0206 warning", "IC0704 warning", "IC0807 warning"],
  },
  {
    code: "IC0802",
    mutate: setZoneOptions(1, { max_tunid: "2" }),
    findings: ["IC0802 warning"],
    fix: [],
    nearMiss: setZoneOptions(1, { max_tunid: "3" }),
  },
  {
    code: "IC0804",
    mutate: (fixture) =>
      fixture
        .set("az1.sb", "Datapath_Binding", "ts1", { tunnel_key: 9 })
        .add("az1.nb", "Logical_Router", { name: "lr9", options: { "requested-tnl-key": "16711682" } }),
    findings: ["IC0209 error", "IC0804 error"],
    fix: [
      `az1: ovn-nbctl remove Logical_Router ${nbUuid("Logical_Router", "lr9")} options requested-tnl-key`,
      "az1: ovn-appctl -t ovn-northd inc-engine/recompute",
    ],
    nearMiss: (fixture) =>
      fixture.add("az1.nb", "Logical_Router", { name: "lr9", options: { "requested-tnl-key": "16711683" } }),
    nearMissFindings: ["IC0209 error"],
  },
  {
    code: "IC0804",
    mutate: (fixture) => fixture.set("az1.sb", "Port_Binding", "ts1-az2", { tunnel_key: 9 }),
    findings: ["IC0804 error"],
    fix: ["az1: ovn-appctl -t ovn-northd inc-engine/recompute"],
    nearMiss: (fixture) => fixture.set("az1.sb", "Port_Binding", "cr-lr1-ts1", { tunnel_key: 9 }),
  },
  {
    code: "IC0809",
    mutate: addSwitchWithKey(16711682),
    findings: ["IC0206 warning", "IC0303 note", "IC0809 error"],
    fix: [
      `ic: ovn-ic-sbctl --if-exists destroy Datapath_Binding ${labelToUuid("icSb", "Datapath_Binding", "ts2")}`,
    ],
    nearMiss: addSwitchWithKey(16711690),
    nearMissFindings: ["IC0303 note"],
  },
  {
    // The zones have assigned the key to different switches.
    code: "IC0809",
    mutate: (fixture) =>
      addSwitchWithKey(16711682)(fixture)
        .set("az2.sb", "Datapath_Binding", "ts1", { tunnel_key: 7 })
        .set("az2.sb", "Datapath_Binding", "ts2", { tunnel_key: 16711682 }),
    findings: ["IC0206 warning", "IC0303 note", "IC0809 error"],
    fix: ["ic: ovn-ic-sbctl --if-exists destroy Datapath_Binding DATAPATH ?"],
    // IC0704 reports the datapath of a deleted switch.
    nearMiss: (fixture) => addSwitchWithKey(16711682)(fixture).drop("ic.nb", "Transit_Switch", "ts2"),
    nearMissFindings: ["IC0704 warning"],
  },
  {
    // The controller has not yet copied the new key of ts2, and would revert a manual change.
    code: "IC0804",
    mutate: (fixture) =>
      addSwitchWithKey(16711682)(fixture)
        .set("ic.sb", "Datapath_Binding", "ts2", { tunnel_key: 16711690 })
        .set("az1.sb", "Datapath_Binding", "ts1", { tunnel_key: 7 })
        .set("az1.sb", "Datapath_Binding", "ts2", { tunnel_key: 16711682 }),
    findings: ["IC0206 warning", "IC0303 note", "IC0804 error"],
    fix: ["az1: ovn-icctl sync --once --zone az1", "az1: ovn-appctl -t ovn-northd inc-engine/recompute"],
    nearMiss: addSwitchWithKey(16711682),
    nearMissFindings: ["IC0206 warning", "IC0303 note", "IC0809 error"],
  },
  {
    code: "IC0807",
    mutate: vxlanSwitches(2765),
    findings: ["IC0206 warning", "IC0704 warning", "IC0807 warning"],
    fix: [],
    nearMiss: vxlanSwitches(2764),
    nearMissFindings: ["IC0206 warning", "IC0704 warning"],
  },
  {
    code: "IC0912",
    mutate: (fixture) => denyIpv6(fixture.runOvnController("az1", "23.03.1")),
    findings: ["IC0220 note", "IC0504 note", "IC0912 warning"],
    fix: [],
    nearMiss: (fixture) => denyIpv6(fixture.runOvnController("az1", "24.09.3")),
    nearMissFindings: ["IC0504 note"],
  },
];
