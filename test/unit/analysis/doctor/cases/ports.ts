/** Cases for the transit switch and port checks. */

import { SHARED_TRANSIT_KEY } from "#core/schema/keys/index";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { createDeploymentWithVms } from "#test/unit/analysis/trace/fixtures";
import { declarePort } from "#test/unit/deployment/gateway-mutations";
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

/** Gives az2's router a filter that rejects the route back to az1. */
function rejectRoutesInAz2(fixture: DeploymentFixture): DeploymentFixture {
  return addHosts(fixture)
    .set("az2.nb", "Logical_Router_Port", "lr2-ts1", { options: { "ic-route-filter-learn": "10.99.0.0/24" } })
    .drop("az2.nb", "Logical_Router_Static_Route")
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: [] });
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

const addTransitSwitchPort = (fixture: DeploymentFixture, type: string) =>
  fixture
    .add("az1.nb", "Logical_Switch_Port", { name: "vm9", type })
    .add("az1.sb", "Port_Binding", { logical_port: "vm9", datapath: "ts1", tunnel_key: 9, type })
    .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az1", "ts1-az2", "vm9"] });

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

const FORMER_SWITCH = labelToUuid("icNb", "Transit_Switch", "former");

/** Makes az1's copy of a transit switch represent a deleted switch with the same name. */
export const outdateRecord = (fixture: DeploymentFixture, name = "ts1") =>
  fixture.set("az1.nb", "Logical_Switch", name, {
    external_ids: {
      "interconn-ts-identity": `${labelToUuid("icNb", "IC_NB_Global", "IC_NB_Global")}/${FORMER_SWITCH}`,
    },
  });

/** Like `outdateRecord`, while both zones publish that they run from cron. az2's port then does not save az1's. */
export function missDeletion(fixture: DeploymentFixture): DeploymentFixture {
  for (const gateway of ["gw1", "gw2"])
    fixture.set("ic.sb", "Gateway", gateway, { external_ids: { "interconn-grace-seconds": "130" } });
  return outdateRecord(fixture);
}

/** Withdraws az1's port on ts1, and removes the rows that the controllers then delete. */
export const withdrawPort = (fixture: DeploymentFixture) =>
  fixture
    .set("az1.nb", "Logical_Switch_Port", "ts1-az1", {
      enabled: false,
      options: { "requested-tnl-key": undefined },
      external_ids: { "interconn-withdrawn": FORMER_SWITCH },
    })
    .drop("ic.sb", "Port_Binding", "ts1-az1")
    .drop("ic.sb", "Route", "az1")
    .set("az2.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] })
    .drop("az2.nb", "Logical_Switch_Port", "ts1-az1")
    .drop("az2.sb", "Port_Binding", "ts1-az1")
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] })
    .drop("az1.nb", "Logical_Router_Static_Route", "10.0.2.1/24")
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: [] })
    .drop("az2.nb", "Logical_Router_Static_Route", "10.0.1.1/24");

export const PORT_CASES: readonly CheckCase[] = [
  {
    code: "IC0301",
    mutate: (fixture) => fixture.add("az1.nb", "Logical_Switch", { _uuid: "mine", name: "ts1" }),
    findings: ["IC0209 error", "IC0301 warning"],
    fix: [`az1: ovn-nbctl set Logical_Switch ${nbUuid("Logical_Switch", "mine")} name=az1-ts1 ?`],
    nearMiss: (fixture) => fixture.add("az1.nb", "Logical_Switch", { name: "ts2" }),
    nearMissFindings: ["IC0209 error"],
  },
  {
    code: "IC0302",
    mutate: (fixture) =>
      fixture.add("az1.nb", "Logical_Switch_Port", { name: "vm1" }).add("az1.nb", "Logical_Switch", {
        name: "mine",
        other_config: { "interconn-ts": "ts1" },
        ports: ["vm1"],
      }),
    findings: ["IC0209 error", "IC0302 warning", "IC0421 note"],
    fix: [
      `az1: ovn-nbctl remove Logical_Switch ${nbUuid("Logical_Switch", "mine")} other_config interconn-ts`,
    ],
    nearMiss: (fixture) => fixture.add("az1.nb", "Logical_Switch", { name: "mine", other_config: {} }),
    nearMissFindings: ["IC0209 error"],
  },
  {
    code: "IC0303",
    mutate: (fixture) => fixture.add("ic.nb", "Transit_Switch", { name: "ts2" }),
    findings: ["IC0206 warning", "IC0303 note"],
    fix: [],
    nearMiss: noChange,
  },
  {
    code: "IC0304",
    mutate: (fixture) =>
      fixture.set("az1.nb", "Logical_Switch", "ts1", { other_config: { "dynamic-routing-vni": "7" } }),
    findings: ["IC0304 warning"],
    fix: [`az1: ovn-nbctl remove Logical_Switch ts1 other_config dynamic-routing-vni`],
    nearMiss: (fixture) =>
      fixture.add("az1.nb", "Logical_Switch", { name: "ls1", other_config: { "dynamic-routing-vni": "7" } }),
    nearMissFindings: ["IC0209 error"],
  },
  {
    code: "IC0401",
    mutate: (fixture) =>
      fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { options: { "router-port": "lr1-ts9" } }),
    findings: ["IC0401 error", "IC0701 error", "IC0703 error"],
    fix: ["az1: ovn-nbctl set Logical_Switch_Port ts1-az1 options:router-port=lr1-ts1 ?"],
    nearMiss: (fixture) =>
      fixture.add("az1.nb", "Logical_Router_Port").add("az1.nb", "Logical_Router", { name: "lr9" }),
    nearMissFindings: ["IC0209 error"],
  },
  {
    code: "IC0402",
    mutate: (fixture) => fixture.drop("az1.sb", "Port_Binding", "ts1-az1"),
    findings: ["IC0402 error", "IC0704 warning"],
    fix: ["az1: /usr/share/ovn/scripts/ovn-ctl --ovn-manage-ovsdb=no restart_northd ?"],
    nearMiss: noChange,
  },
  {
    code: "IC0403",
    mutate: (fixture) => fixture.drop("az1.sb", "Port_Binding", "cr-lr1-ts1"),
    findings: ["IC0206 warning", "IC0403 error"],
    fix: ["az1: ovn-nbctl lrp-set-gateway-chassis lr1-ts1 gw1 20"],
    isAutomatic: true,
    nearMiss: noChange,
  },
  {
    code: "IC0404",
    mutate: (fixture) => fixture.set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: null }),
    findings: ["IC0206 warning", "IC0404 error"],
    fix: ["az1: ovn-nbctl lrp-set-gateway-chassis lr1-ts1 gw1 20"],
    nearMiss: noChange,
  },
  {
    code: "IC0405",
    mutate: (fixture) =>
      fixture
        .add("az1.sb", "Encap", { _uuid: "hv", type: "geneve", ip: "10.255.0.8", chassis_name: "hv" })
        .add("az1.sb", "Chassis", { name: "hv", encaps: ["hv"] })
        .set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: "hv" }),
    findings: ["IC0206 warning", "IC0405 error"],
    fix: ["az1: ovs-vsctl set Open_vSwitch . external_ids:ovn-is-interconn=true"],
    nearMiss: noChange,
  },
  {
    code: "IC0406",
    mutate: (fixture) =>
      fixture
        .set("az1.nb", "Logical_Router", "lr1", { options: { chassis: "gw1" } })
        .drop("az1.sb", "Port_Binding", "cr-lr1-ts1"),
    findings: ["IC0206 warning", "IC0406 error"],
    fix: [
      `az1: ovn-nbctl remove Logical_Router lr1 options chassis ?`,
      "az1: ovn-nbctl lrp-set-gateway-chassis lr1-ts1 gw1 20 ?",
    ],
    nearMiss: (fixture) =>
      fixture.add("az1.nb", "Logical_Router", { name: "edge", options: { chassis: "gw1" } }),
    nearMissFindings: ["IC0209 error"],
  },
  {
    code: "IC0407",
    mutate: (fixture) =>
      fixture.set("ic.sb", "Port_Binding", "ts1-az1", {
        availability_zone: "az2",
        external_ids: { "router-id": undefined },
      }),
    findings: [
      "IC0206 warning",
      "IC0303 note",
      "IC0407 error",
      "IC0701 error",
      "IC0703 error",
      "IC0704 warning",
    ],
    fix: [
      `az1: ovn-nbctl set Logical_Switch_Port ${nbUuid("Logical_Switch_Port", "ts1-az1")} name=az1-ts1-az1 ?`,
    ],
    nearMiss: noChange,
  },
  {
    code: "IC0408",
    mutate: (fixture) =>
      fixture
        .set("az2.nb", "Logical_Router_Port", "lr2-ts1", { networks: ["169.254.100.1/24", "fd00::2/64"] })
        .set("ic.sb", "Port_Binding", "ts1-az2", { address: "aa:aa:aa:aa:aa:01 169.254.100.1/24" }),
    findings: ["IC0206 warning", "IC0408 error", "IC0416 error", "IC0703 error"],
    fix: [
      'az2: ovn-nbctl set Logical_Router_Port lr2-ts1 mac="aa:aa:aa:aa:aa:02" -- add Logical_Router_Port lr2-ts1 networks 169.254.100.2/24 -- remove Logical_Router_Port lr2-ts1 networks 169.254.100.1/24 ?',
    ],
    // The same address on a different switch is not a conflict.
    nearMiss: (fixture) =>
      fixture.add("ic.sb", "Port_Binding", {
        logical_port: "ts2-az2",
        transit_switch: "ts2",
        availability_zone: "az2",
        tunnel_key: 1,
        address: "aa:aa:aa:aa:aa:01 169.254.100.1/24",
      }),
    nearMissFindings: ["IC0704 warning"],
  },
  {
    // If two ports have the same address, the address stays with the port that reserved it in IC-NB.
    code: "IC0408",
    mutate: (fixture) =>
      fixture
        .set("ic.nb", "Transit_Switch", "ts1", {
          external_ids: { "ovn-ic-address:169.254.100.1/24": "az2/lr2" },
        })
        .set("ic.sb", "Port_Binding", "ts1-az2", { address: "aa:aa:aa:aa:aa:02 169.254.100.1/24" }),
    findings: ["IC0206 warning", "IC0308 note", "IC0408 error", "IC0703 error"],
    fix: [
      "az1: ovn-nbctl add Logical_Router_Port lr1-ts1 networks 169.254.100.2/24 -- remove Logical_Router_Port lr1-ts1 networks 169.254.100.1/24 ?",
    ],
    nearMiss: noChange,
  },
  {
    code: "IC0308",
    mutate: (fixture) =>
      fixture.set("ic.nb", "Transit_Switch", "ts1", {
        external_ids: { "ovn-ic-address:169.254.100.1/24": "az2/lr4" },
      }),
    findings: ["IC0308 note"],
    fix: ["ic: ovn-icctl ipam list ts1"],
    nearMiss: (fixture) =>
      fixture.set("ic.nb", "Transit_Switch", "ts1", {
        external_ids: { "ovn-ic-address:169.254.100.1/24": "az1/lr1" },
      }),
  },
  {
    code: "IC0423",
    mutate: (fixture) =>
      fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", {
        networks: ["169.254.100.1/24", "10.0.1.200/29"],
      }),
    findings: ["IC0423 note"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ls1"],
    nearMiss: noChange,
  },
  {
    code: "IC0424",
    mutate: (fixture) =>
      fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", {
        networks: ["169.254.100.1/24", "169.254.7.255/24"],
      }),
    findings: ["IC0424 warning"],
    fix: [],
    nearMiss: noChange,
  },
  {
    code: "IC0409",
    mutate: (fixture) =>
      fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", {
        addresses: ["aa:aa:aa:aa:aa:09 169.254.100.9"],
      }),
    findings: ["IC0409 warning"],
    fix: ["az1: ovn-nbctl lsp-set-addresses ts1-az1 router ?"],
    nearMiss: (fixture) =>
      fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", {
        addresses: ["AA:aa:aa:aa:aa:1 169.254.100.1"],
      }),
  },
  {
    code: "IC0409",
    mutate: (fixture) => fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { addresses: [] }),
    findings: ["IC0409 warning"],
    fix: ["az1: ovn-nbctl lsp-set-addresses ts1-az1 router ?"],
    isAutomatic: true,
    nearMiss: noChange,
  },
  {
    code: "IC0410",
    mutate: (fixture) =>
      fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { networks: ["169.254.101.1/24"] }),
    findings: ["IC0410 note", "IC0701 error"],
    fix: [
      "az1: ovn-nbctl add Logical_Router_Port lr1-ts1 networks 169.254.100.1/24 -- remove Logical_Router_Port lr1-ts1 networks 169.254.101.1/24 ?",
    ],
    nearMiss: (fixture) =>
      fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { networks: ["169.254.100.1/16"] }),
  },
  {
    code: "IC0411",
    mutate: (fixture) => addSecondPort(fixture, "ts1"),
    findings: ["IC0206 warning", "IC0402 error", "IC0411 warning", "IC0704 warning"],
    fix: [
      "az1: ovn-nbctl list Logical_Router_Port lr1-ts1",
      "az1: ovn-nbctl list Logical_Router_Port lr1-ts1b",
    ],
    nearMiss: (fixture) => addSecondPort(fixture, "ts2"),
    nearMissFindings: [
      "IC0206 warning",
      "IC0209 error",
      "IC0303 note",
      "IC0402 error",
      "IC0423 note",
      "IC0704 warning",
    ],
  },
  {
    code: "IC0306",
    mutate: allowInbound("ip4"),
    findings: ["IC0306 warning"],
    fix: [],
    nearMiss: allowInbound("udp"),
  },
  {
    code: "IC0651",
    mutate: (fixture) =>
      addAssertion(addHosts(fixture), {}).set("az1.nb", "Logical_Router_Port", "lr1-ts1", { enabled: false }),
    findings: ["IC0412 error", "IC0651 error"],
    fix: [TRACE],
    nearMiss: (fixture) => addAssertion(addHosts(fixture), {}),
  },
  {
    code: "IC0652",
    mutate: (fixture) => addAssertion(addHosts(fixture), { expect: "unreachable" }),
    findings: ["IC0652 error"],
    fix: [TRACE],
    nearMiss: (fixture) => addAssertion(addHosts(fixture), {}),
  },
  {
    code: "IC0662",
    mutate: (fixture) =>
      rejectRoutesInAz2(fixture).set("ic.nb", "Transit_Switch", "ts1", {
        external_ids: { [SHARED_TRANSIT_KEY.name]: "true" },
      }),
    findings: ["IC0662 warning"],
    fix: ["ic: ovn-icctl reachability"],
    // The routers of a private switch are one tenant.
    nearMiss: rejectRoutesInAz2,
    nearMissFindings: ["IC0508 warning"],
  },
  {
    code: "IC0654",
    mutate: (fixture) => addAssertion(addHosts(fixture), { to_prefix: "10.0.2.0/23" }),
    findings: ["IC0654 warning"],
    fix: [],
    nearMiss: (fixture) => addAssertion(addHosts(fixture), { to_prefix: "10.0.2.0/24" }),
  },
  {
    code: "IC0661",
    mutate: (fixture) =>
      addAssertion(
        fixture.add("az2.nb", "Logical_Router", { name: "blue" }).add("az2.sb", "Datapath_Binding", {
          _uuid: "blue",
          tunnel_key: 9,
          nb_uuid: labelToUuid("nb", "Logical_Router", "blue"),
        }),
        {
          to: "az2/blue",
          expect: "unreachable",
        },
      ),
    findings: ["IC0661 warning"],
    fix: [],
    nearMiss: (fixture) => addAssertion(addHosts(fixture), { expect: "unreachable" }),
    nearMissFindings: ["IC0652 error"],
  },
  {
    code: "IC0653",
    mutate: (fixture) => addAssertion(fixture, { to: "az2/lr9" }),
    findings: ["IC0653 warning"],
    fix: [],
    nearMiss: (fixture) => addAssertion(fixture, {}),
    nearMissFindings: ["IC0651 error"],
  },
  {
    code: "IC0650",
    mutate: (fixture) => addHosts(fixture).set("az1.sb", "Chassis", "gw1", { transport_zones: ["edge"] }),
    findings: ["IC0650 error"],
    fix: ["az1: ovs-vsctl get Open_vSwitch . external_ids"],
    nearMiss: addHosts,
  },
  {
    code: "IC0412",
    mutate: (fixture) => fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { enabled: false }),
    findings: ["IC0412 error"],
    fix: ["az1: ovn-nbctl lrp-set-enabled lr1-ts1 enabled ?"],
    nearMiss: (fixture) => fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { enabled: false }),
  },
  {
    code: "IC0412",
    mutate: (fixture) => fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { enabled: false }),
    findings: ["IC0412 error"],
    fix: ["az1: ovn-nbctl lsp-set-enabled ts1-az1 enabled ?"],
    nearMiss: (fixture) => fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { enabled: true }),
  },
  {
    code: "IC0412",
    mutate: (fixture) => fixture.set("az1.nb", "Logical_Router", "lr1", { enabled: false }),
    findings: ["IC0412 error", "IC0701 error"],
    fix: ["az1: ovn-nbctl set Logical_Router lr1 enabled=true ?"],
    nearMiss: (fixture) => fixture.add("az1.nb", "Logical_Router", { name: "lr9", enabled: false }),
  },
  {
    code: "IC0413",
    mutate: addTransitRouterPort,
    findings: ["IC0206 warning", "IC0413 error"],
    fix: ["ic: ovn-ic-nbctl set Transit_Router_Port trp1 chassis=CHASSIS ?"],
    nearMiss: (fixture) =>
      addTransitRouterPort(fixture)
        .set("ic.nb", "Transit_Router_Port", "trp1", { chassis: "gw2" })
        .add("ic.sb", "Port_Binding", {
          logical_port: "trp1",
          transit_switch: "tr1",
          availability_zone: "az2",
          tunnel_key: 1,
          type: "transit-router-port",
        }),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0419",
    mutate: (fixture) => addLeafSwitch(fixture, 1, null),
    findings: ["IC0206 warning", "IC0209 error", "IC0419 error"],
    fix: ["az1: ovn-nbctl set Logical_Switch_Port down1 options:requested-chassis=CHASSIS ?"],
    nearMiss: (fixture) => addLeafSwitch(fixture, 1),
    nearMissFindings: ["IC0206 warning", "IC0209 error"],
  },
  {
    code: "IC0425",
    mutate: declarePort("gw1"),
    findings: ["IC0206 warning", "IC0425 note"],
    fix: [],
    nearMiss: noChange,
  },
  {
    code: "IC0421",
    mutate: (fixture) => addTransitSwitchPort(fixture, ""),
    findings: ["IC0421 note"],
    fix: [],
    nearMiss: (fixture) => addTransitSwitchPort(fixture, "localport"),
  },
  {
    code: "IC0427",
    mutate: withdrawPort,
    findings: ["IC0303 note", "IC0427 error"],
    fix: [
      "az1: ovn-icctl detach --yes --router-port lr1-ts1 az1/lr1 ts1 ?",
      "az1: ovn-icctl attach --yes --router-port lr1-ts1 az1/lr1 ts1 ?",
    ],
    nearMiss: (fixture) => fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { enabled: false }),
    nearMissFindings: ["IC0412 error"],
  },
  {
    code: "IC0427",
    mutate: (fixture) => missDeletion(fixture),
    findings: ["IC0427 error"],
    fix: ["az1: ovn-icctl sync --once --zone az1"],
    nearMiss: (fixture) => missDeletion(fixture).runOvnController("az1", "26.03.0"),
  },
  {
    code: "IC0414",
    mutate: (fixture) =>
      detachZone(fixture)
        .add("az1.nb", "Gateway_Chassis", { name: "lr1-ts1-gw1", chassis_name: "gw1" })
        .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { gateway_chassis: ["lr1-ts1-gw1"] }),
    findings: ["IC0206 warning", "IC0303 note", "IC0414 error", "IC0701 error", "IC0703 error"],
    fix: ["az1: ovn-icctl attach --yes --router-port lr1-ts1 az1/lr1 ts1 ?"],
    // The zone was never attached.
    nearMiss: detachZone,
    nearMissFindings: ["IC0206 warning", "IC0303 note", "IC0701 error", "IC0703 error"],
  },
];
