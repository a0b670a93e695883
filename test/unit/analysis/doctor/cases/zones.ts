/** Cases for the gateway and zone checks. */

import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { STOPPED, UNRESPONSIVE, WORKING } from "#test/harness/analysis/deployment-fixture";
import { setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import type { CheckCase } from "./mutations.ts";
import { nbUuid, noChange } from "./mutations.ts";

/** Adds a load balancer backend that another zone monitors. */
const addServiceMonitor = (zone: string) => (fixture: DeploymentFixture) =>
  fixture
    // Another tenant has a backend with the same address.
    .add(
      "az1.nb",
      "Load_Balancer",
      ...[
        ["other", "vm9"],
        ["web", "vm5"],
      ].map(([name, port]) => ({
        name,
        vips: { "10.0.1.100:80": "10.0.2.4:80,10.0.2.5:80" },
        ip_port_mappings: { "10.0.2.5": `${port}:10.0.1.254:${zone}` },
      })),
    )
    .add("az1.sb", "Service_Monitor", {
      ip: "10.0.2.5",
      port: 80,
      protocol: "tcp",
      logical_port: "vm5",
      src_ip: "10.0.1.254",
      remote: true,
      options: { "az-name": zone },
    });

/** Adds az2's health check for a deleted backend in az1, which runs OVN's controller. */
const addDeletedBackend = (status: "online" | "offline") => (fixture: DeploymentFixture) =>
  fixture.runOvnController("az1", "26.03.1").add("ic.sb", "Service_Monitor", {
    _uuid: "request",
    ip: "10.0.1.5",
    port: 80,
    protocol: "tcp",
    logical_port: "vm5",
    source_availability_zone: "az2",
    target_availability_zone: "az1",
    status,
  });

/** Changes az1's SB so that it contains a single router. That router does not exist in az1's NB. */
const addSbDatapath = (router: string) => (fixture: DeploymentFixture) =>
  fixture
    .set("az1.sb", "Datapath_Binding", "ts1", { nb_uuid: [] })
    .set("az1.sb", "Datapath_Binding", "lr1", { nb_uuid: nbUuid("Logical_Router", router) });

/** Records the IC-NB UUID in the zones, as this controller does. */
const recordIcIdentity = (global: string) => (fixture: DeploymentFixture) => {
  const external_ids = { "interconn-nb": labelToUuid("icNb", "IC_NB_Global", global) };
  return fixture
    .set("az1.nb", "NB_Global", "az1", { external_ids })
    .set("az2.nb", "NB_Global", "az2", { external_ids });
};

/** Gives az1 a remote chassis that IC-SB lacks, and records the UUID of an IC-SB. */
const addUnregisteredChassis = (global: string) => (fixture: DeploymentFixture) =>
  fixture
    .add("az1.sb", "Encap", { _uuid: "tunnel9", type: "geneve", ip: "10.255.0.9", chassis_name: "gw9" })
    .add("az1.sb", "Chassis", { name: "gw9", encaps: ["tunnel9"], other_config: { "is-remote": "true" } })
    .set("az1.nb", "NB_Global", "az1", {
      external_ids: { "interconn-sb": labelToUuid("icSb", "IC_SB_Global", global) },
    });

/** Adds a hypervisor that is behind, and a VM of lr1 that runs on `chassis`. */
const addGuestSwitch = (fixture: DeploymentFixture) =>
  fixture
    .add(
      "az1.nb",
      "Logical_Switch_Port",
      { name: "ls1-lr1", type: "router", addresses: ["router"], options: { "router-port": "lr1-ls1" } },
      { name: "guest1", addresses: ["aa:aa:aa:aa:01:10 10.0.1.10"] },
    )
    .add("az1.nb", "Logical_Switch", { name: "ls1", ports: ["ls1-lr1", "guest1"] })
    .add("az1.sb", "Datapath_Binding", {
      _uuid: "ls1",
      tunnel_key: 2,
      nb_uuid: nbUuid("Logical_Switch", "ls1"),
    });

/** The layouts of the platforms already have the switch and its VM. */
const addLateHypervisor = (chassis: string) => (fixture: DeploymentFixture) =>
  (fixture.has("az1.nb", "Logical_Switch", "ls1") ? fixture : addGuestSwitch(fixture))
    .add("az1.sb", "Encap", { _uuid: "hv1", type: "geneve", ip: "10.255.0.9", chassis_name: "hv1" })
    .add("az1.sb", "Chassis", { name: "hv1", encaps: ["hv1"] })
    .add("az1.sb", "Port_Binding", { logical_port: "guest1", datapath: "ls1", tunnel_key: 9, chassis })
    .setLiveness("az1", { lateChassis: ["hv1"] });

function setTunnelAddress(fixture: DeploymentFixture, gateway: string, ip: string): DeploymentFixture {
  for (const database of ["ic.sb", "az1.sb", "az2.sb"] as const)
    fixture.set(database, "Encap", gateway, { ip });
  return fixture;
}

export const ZONE_CASES: readonly CheckCase[] = [
  {
    code: "IC0222",
    mutate: addUnregisteredChassis("another"),
    findings: ["IC0222 warning"],
    fix: [],
    nearMiss: addUnregisteredChassis("IC_SB_Global"),
    nearMissFindings: ["IC0702 warning"],
  },
  {
    code: "IC0101",
    mutate: (fixture) =>
      fixture
        .drop("ic.sb", "Gateway", "gw1")
        .drop("ic.sb", "Encap", "gw1")
        .set("az1.sb", "Chassis", "gw1", { other_config: { "is-interconn": "false" } }),
    findings: ["IC0101 error", "IC0405 error", "IC0702 warning"],
    fix: ["az1: ovs-vsctl set Open_vSwitch . external_ids:ovn-is-interconn=true"],
    // The chassis is a gateway but is not registered yet.
    nearMiss: (fixture) => fixture.drop("ic.sb", "Gateway", "gw1").drop("ic.sb", "Encap", "gw1"),
    nearMissFindings: ["IC0107 note"],
  },
  {
    code: "IC0102",
    mutate: (fixture) => fixture.set("ic.sb", "Encap", "gw1", { ip: "nowhere" }),
    findings: ["IC0102 error", "IC0206 warning"],
    fix: ["az1: ovs-vsctl set Open_vSwitch . external_ids:ovn-encap-ip=ADDRESS ?"],
    nearMiss: (fixture) => fixture.set("ic.sb", "Encap", "gw1", { ip: "10.255.0.9" }),
    nearMissFindings: ["IC0206 warning", "IC0416 error"],
  },
  {
    code: "IC0102",
    mutate: (fixture) => setTunnelAddress(fixture, "gw2", "127.0.0.2"),
    findings: ["IC0102 error"],
    fix: ["az2: ovs-vsctl set Open_vSwitch . external_ids:ovn-encap-ip=ADDRESS ?"],
    nearMiss: (fixture) =>
      setTunnelAddress(setTunnelAddress(fixture, "gw1", "127.0.0.1"), "gw2", "127.0.0.2"),
  },
  {
    code: "IC0103",
    mutate: (fixture) => fixture.set("ic.sb", "Encap", "gw2", { ip: "10.255.0.1", type: "vxlan" }),
    findings: ["IC0103 error", "IC0105 error", "IC0206 warning", "IC0416 error"],
    fix: ["az1: ovs-vsctl set Open_vSwitch . external_ids:ovn-encap-ip=ADDRESS ?"],
    nearMiss: (fixture) => fixture.set("ic.sb", "Encap", "gw2", { ip: "10.255.0.9", type: "vxlan" }),
    nearMissFindings: ["IC0105 error", "IC0206 warning", "IC0416 error"],
  },
  {
    code: "IC0104",
    mutate: (fixture) =>
      fixture
        .set("az1.sb", "Chassis", "gw2", {
          other_config: { "is-remote": undefined, "is-interconn": "true" },
          encaps: ["gw2"],
        })
        .set("az1.sb", "Encap", "gw2", { ip: "10.255.0.7" }),
    findings: ["IC0104 error", "IC0206 warning", "IC0416 error"],
    fix: [
      "az1: ovs-vsctl set Open_vSwitch . external_ids:system-id=NAME ?",
      "az1: ovn-sbctl --if-exists chassis-del gw2 ?",
    ],
    nearMiss: (fixture) => fixture.set("az1.sb", "Chassis", "gw2", { hostname: "other" }),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0109",
    mutate: (fixture) => fixture.set("az1.nb", "NB_Global", "az1", { ipsec: true }),
    findings: ["IC0109 error"],
    fix: ["az2: ovn-nbctl set NB_Global . ipsec=true ?"],
    nearMiss: (fixture) =>
      fixture
        .set("az1.nb", "NB_Global", "az1", { ipsec: true })
        .set("az2.nb", "NB_Global", "az2", { ipsec: true }),
  },
  {
    code: "IC0105",
    mutate: (fixture) => fixture.set("ic.sb", "Encap", "gw2", { type: "vxlan" }),
    findings: ["IC0105 error", "IC0206 warning"],
    fix: ["az2: ovs-vsctl set Open_vSwitch . external_ids:ovn-encap-type=geneve,vxlan"],
    nearMiss: (fixture) =>
      fixture
        .set("ic.sb", "Encap", "gw2", { type: "vxlan" })
        .add("ic.sb", "Encap", { _uuid: "too", type: "geneve", ip: "10.255.0.2", gateway_name: "gw2" })
        .set("ic.sb", "Gateway", "gw2", { encaps: ["gw2", "too"] }),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0106",
    mutate: setZoneOptions(1, { "ic-encap-filter": "10.1.0.0/16" }),
    findings: ["IC0106 note"],
    fix: ["az1: ovn-nbctl list NB_Global .", "ic: ovn-icctl trace SOURCE DESTINATION ?"],
    nearMiss: setZoneOptions(1, { "ic-encap-filter": "10.255.0.0/16" }),
  },
  {
    code: "IC0107",
    mutate: (fixture) => fixture.drop("ic.sb", "Gateway", "gw1").drop("ic.sb", "Encap", "gw1"),
    findings: ["IC0107 note"],
    fix: ["az1: ovn-icctl sync --once --zone az1"],
    nearMiss: (fixture) => fixture.set("ic.sb", "Port_Binding", "ts1-az1", { address: "", gateway: "" }),
    nearMissFindings: ["IC0206 warning", "IC0416 error", "IC0701 error", "IC0703 error"],
  },
  {
    // This state results from running a controller against another zone's SB.
    code: "IC0107",
    mutate: (fixture) =>
      fixture
        .drop("ic.sb", "Gateway", "gw1")
        .drop("ic.sb", "Encap", "gw1")
        .set("ic.sb", "Port_Binding", "ts1-az1", { address: "", gateway: "" }),
    findings: ["IC0107 error", "IC0206 warning", "IC0701 error", "IC0703 error"],
    fix: ["az1: /usr/share/ovn/scripts/ovn-ctl restart_ic ?"],
    nearMiss: noChange,
  },
  {
    code: "IC0108",
    mutate: (fixture) => fixture.setLiveness("az1", { gateways: [{ name: "gw1", liveness: UNRESPONSIVE }] }),
    findings: ["IC0108 error"],
    fix: [
      "az1: grep -iwE warn|err|emer|need to specify /var/log/ovn/ovn-controller.log",
      "az1: /usr/share/ovn/scripts/ovn-ctl restart_controller ?",
    ],
    nearMiss: (fixture) => fixture.setLiveness("az1", { gateways: [{ name: "gw1", liveness: WORKING }] }),
  },
  {
    code: "IC0110",
    mutate: addLateHypervisor("hv1"),
    findings: ["IC0110 warning"],
    fix: [
      "az1: grep -iwE warn|err|emer|need to specify /var/log/ovn/ovn-controller.log",
      "az1: /usr/share/ovn/scripts/ovn-ctl restart_controller ?",
    ],
    nearMiss: addLateHypervisor("gw1"),
  },
  {
    code: "IC0201",
    mutate: (fixture) => fixture.set("az1.nb", "NB_Global", "az1", { name: "" }),
    findings: ["IC0201 error"],
    fix: ["az1: ovn-nbctl set NB_Global . name=az1"],
    nearMiss: noChange,
  },
  {
    code: "IC0202",
    mutate: (fixture) =>
      fixture
        .set("az2.nb", "NB_Global", "az2", { _uuid: "another", name: "az1" })
        .drop("az2.sb", "Port_Binding", "cr-lr2-ts1", "ts1-az1")
        .drop("az2.sb", "Chassis")
        .drop("az2.sb", "Encap")
        .drop("ic.sb", "Route", "az2")
        .drop("ic.sb", "Port_Binding", "ts1-az2")
        .drop("ic.sb", "Gateway", "gw2")
        .drop("ic.sb", "Encap", "gw2")
        .drop("ic.sb", "Availability_Zone", "az2"),
    findings: ["IC0202 error", "IC0303 note"],
    fix: ["az2: ovn-nbctl set NB_Global . name=az2"],
    nearMiss: (fixture) => fixture.set("az2.nb", "NB_Global", "az2", { name: "az3" }),
    nearMissFindings: ["IC0203 error", "IC0204 error", "IC0214 warning"],
  },
  {
    code: "IC0203",
    mutate: (fixture) => fixture.set("az1.nb", "NB_Global", "az1", { name: "paris" }),
    findings: ["IC0203 error", "IC0204 error", "IC0214 warning"],
    fix: ["ic: ovn-ic-sbctl set Availability_Zone az1 name=paris ?"],
    nearMiss: noChange,
  },
  {
    code: "IC0204",
    mutate: (fixture) =>
      fixture
        .drop("ic.sb", "Route", "az1")
        .drop("ic.sb", "Port_Binding", "ts1-az1")
        .drop("ic.sb", "Gateway", "gw1")
        .drop("ic.sb", "Encap", "gw1")
        .drop("ic.sb", "Availability_Zone", "az1"),
    findings: ["IC0204 error", "IC0206 warning", "IC0303 note"],
    fix: ["az1: ovn-icctl sync --once --zone az1 ?"],
    nearMiss: (fixture) => fixture.drop("ic.sb", "Route", "az1"),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0205",
    mutate: (fixture) => fixture.setLiveness("az1", { activeController: "ovn", controller: UNRESPONSIVE }),
    findings: ["IC0205 error"],
    fix: ["az1: /usr/share/ovn/scripts/ovn-ctl restart_ic ?"],
    nearMiss: (fixture) => fixture.stopController("az1"),
    nearMissFindings: ["IC0215 error"],
  },
  {
    code: "IC0205",
    mutate: (fixture) => fixture.setLiveness("az1", { controller: { ...UNRESPONSIVE, cause: "impaired" } }),
    findings: ["IC0205 error"],
    fix: ["az1: ovn-appctl --timeout=5 -t ovn-ic status"],
    // The sequence number in the dump may be on its way, so only the probe decides.
    nearMiss: (fixture) => fixture.set("ic.nb", "IC_NB_Global", "", { nb_ic_cfg: 2 }),
  },
  {
    code: "IC0215",
    mutate: (fixture) => fixture.stopController("az1"),
    findings: ["IC0215 error"],
    fix: ["az1: /usr/share/ovn/scripts/ovn-ctl restart_ic ?", "az1: ovn-icctl sync --cron --zone az1 ?"],
    nearMiss: (fixture) => fixture.liveness.delete("az1"),
  },
  {
    code: "IC0221",
    mutate: (fixture) => fixture.runFromCron("az1", "overdue"),
    findings: ["IC0221 warning"],
    fix: ["az1: crontab -l ?", "az1: systemctl status ovn-ic-sync.timer ovn-ic-sync.service ?"],
    nearMiss: (fixture) => fixture.runFromCron("az1", "no-interval"),
  },
  {
    code: "IC0216",
    mutate: (fixture) =>
      fixture.set("az1.nb", "NB_Global", "az1", {
        options: { "ovn-ic-drained": "true", "ic-route-adv": "true" },
      }),
    findings: ["IC0216 warning"],
    fix: ["ic: ovn-icctl az drain az1 ?"],
    nearMiss: (fixture) =>
      fixture.set("az1.nb", "NB_Global", "az1", {
        options: { "ovn-ic-drained": "true", "ic-route-adv": "false" },
      }),
    nearMissFindings: ["IC0601 note", "IC0703 error"],
  },
  {
    code: "IC0206",
    mutate: (fixture) =>
      fixture.set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.7.1/24"] }),
    findings: ["IC0206 warning", "IC0703 error"],
    fix: ["az1: ovn-icctl sync --once --zone az1"],
    // If the zone's controller is not responding, the check does not report this pending change.
    nearMiss: (fixture) =>
      fixture
        .set("az1.nb", "Logical_Router_Port", "lr1-ls1", { networks: ["10.0.7.1/24"] })
        .setLiveness("az1", { controller: UNRESPONSIVE }),
    nearMissFindings: ["IC0205 error", "IC0703 error"],
  },
  {
    code: "IC0207",
    mutate: (fixture) => fixture.add("ic.sb", "Availability_Zone", { name: "az9", nb_ic_cfg: 1 }),
    findings: ["IC0207 warning"],
    fix: [],
    nearMiss: (fixture) =>
      fixture
        .add("ic.sb", "Availability_Zone", { name: "az9", nb_ic_cfg: 1 })
        .add("ic.sb", "Encap", { _uuid: "gw9", type: "geneve", ip: "10.255.0.9", gateway_name: "gw9" })
        .add("ic.sb", "Gateway", { name: "gw9", availability_zone: "az9", encaps: ["gw9"] }),
    nearMissFindings: ["IC0206 warning"],
  },
  {
    code: "IC0208",
    mutate: addServiceMonitor("az9"),
    findings: ["IC0208 warning"],
    fix: [
      `az1: ovn-nbctl set Load_Balancer ${nbUuid("Load_Balancer", "web")} ip_port_mappings:10.0.2.5="vm5:10.0.1.254:ZONE" ?`,
    ],
    nearMiss: addServiceMonitor("az2"),
  },
  {
    code: "IC0223",
    mutate: addDeletedBackend("online"),
    findings: ["IC0223 warning"],
    fix: [`ic: ovn-ic-sbctl list Service_Monitor ${labelToUuid("icSb", "Service_Monitor", "request")}`],
    nearMiss: addDeletedBackend("offline"),
  },
  {
    code: "IC0209",
    mutate: (fixture) => fixture.add("az1.nb", "Logical_Switch", { name: "ls8" }),
    findings: ["IC0209 error"],
    fix: ["az1: /usr/share/ovn/scripts/ovn-ctl --ovn-manage-ovsdb=no restart_northd ?"],
    nearMiss: (fixture) => fixture.add("az1.nb", "Logical_Router", { name: "lr8", enabled: false }),
  },
  {
    code: "IC0209",
    mutate: (fixture) => fixture.setLiveness("az1", { northd: STOPPED }),
    findings: ["IC0209 error"],
    fix: ["az1: /usr/share/ovn/scripts/ovn-ctl --ovn-manage-ovsdb=no restart_northd ?"],
    nearMiss: (fixture) => fixture.liveness.delete("az1"),
  },
  {
    code: "IC0210",
    mutate: addSbDatapath("lr2"),
    findings: ["IC0210 error"],
    fix: [],
    // The check is not triggered if only one NB row is waiting to be processed by ovn-northd.
    nearMiss: (fixture) => fixture.add("az1.nb", "Logical_Router", { name: "lr8" }),
    nearMissFindings: ["IC0209 error"],
  },
  {
    code: "IC0210",
    mutate: addSbDatapath("lr8"),
    findings: ["IC0210 error"],
    fix: ["az1: /usr/share/ovn/scripts/ovn-ctl --ovn-manage-ovsdb=no restart_northd ?"],
    nearMiss: noChange,
  },
  {
    code: "IC0211",
    mutate: (fixture) => fixture.runOvnController("az1", "26.03.1").drop("ic.nb", "Transit_Switch"),
    findings: ["IC0206 warning", "IC0211 error", "IC0703 error", "IC0704 warning"],
    fix: ["ic: ovn-icctl snapshot restore FILE ?", "ic: ovn-ic-nbctl ts-add ts1 ?"],
    // Only one of several transit switches was deleted.
    nearMiss: (fixture) =>
      fixture.add("az1.nb", "Logical_Switch", { name: "ts9", other_config: { "interconn-ts": "ts9" } }),
    nearMissFindings: ["IC0209 error", "IC0704 warning"],
  },
  {
    code: "IC0211",
    mutate: (fixture) =>
      recordIcIdentity("another")(fixture)
        .add("az1.nb", "Logical_Switch_Port", { name: "own" })
        .add("az1.nb", "Logical_Switch", {
          name: "ts9",
          ports: ["own"],
          other_config: { "interconn-ts": "ts9" },
        }),
    findings: ["IC0211 error"],
    fix: [
      "ic: ovn-icctl snapshot restore FILE ?",
      "ic: ovn-ic-nbctl ts-add ts9 ?",
      "az1: ovn-nbctl set NB_Global . external_ids:interconn-nb=accept ?",
    ],
    // All transit switches were deleted, but IC-NB still has the UUID that the zones recorded.
    nearMiss: (fixture) => recordIcIdentity("IC_NB_Global")(fixture).drop("ic.nb", "Transit_Switch"),
    nearMissFindings: ["IC0206 warning", "IC0703 error", "IC0704 warning"],
  },
  {
    code: "IC0211",
    mutate: (fixture) =>
      recordIcIdentity("another")(fixture)
        .add("ic.nb", "Transit_Router", { name: "tr1" })
        .add("az1.nb", "Logical_Router_Port", {
          name: "trp1",
          mac: "aa:aa:aa:00:00:01",
          networks: ["10.99.0.1/24"],
          options: { "interconn-tr": "trp1", "requested-chassis": "gw1" },
        })
        .add("az1.nb", "Logical_Router", {
          name: "tr1",
          options: { "interconn-tr": "tr1" },
          ports: ["trp1"],
        }),
    findings: ["IC0206 warning", "IC0211 error"],
    fix: [
      "ic: ovn-icctl snapshot restore FILE ?",
      "ic: ovn-ic-nbctl trp-add tr1 trp1 aa:aa:aa:00:00:01 10.99.0.1/24 chassis=gw1 ?",
      "az1: ovn-nbctl set NB_Global . external_ids:interconn-nb=accept ?",
    ],
    // Router ports that the administrator created do not trigger the check.
    nearMiss: (fixture) =>
      recordIcIdentity("another")(fixture)
        .add("ic.nb", "Transit_Router", { name: "tr1" })
        .add("az1.nb", "Logical_Router_Port", { name: "own", mac: "aa:aa:aa:00:00:01" })
        .add("az1.nb", "Logical_Router", {
          name: "tr1",
          options: { "interconn-tr": "tr1" },
          ports: ["own"],
        }),
    nearMissFindings: ["IC0206 warning", "IC0209 error"],
  },
  {
    code: "IC0211",
    mutate: (fixture) =>
      fixture
        .drop("ic.sb", "Route")
        .drop("ic.sb", "Port_Binding")
        .drop("ic.sb", "Gateway")
        .drop("ic.sb", "Encap")
        .drop("ic.sb", "Availability_Zone"),
    findings: ["IC0211 error"],
    fix: ["az1: ovn-icctl sync --once --zone az1 ?"],
    nearMiss: noChange,
  },
  {
    code: "IC0212",
    mutate: (fixture) => fixture.drop("az1.nb", "Logical_Switch").drop("az1.nb", "Logical_Switch_Port"),
    findings: ["IC0206 warning", "IC0212 error", "IC0701 error"],
    fix: [
      "az1: ovn-icctl sync --once --zone az1",
      "az1: ovn-icctl attach --yes --router-port lr1-ts1 az1/lr1 ts1",
    ],
    // Only the zone's port on the switch was deleted.
    nearMiss: (fixture) =>
      fixture
        .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-az2"] })
        .drop("az1.nb", "Logical_Switch_Port", "ts1-az1"),
    nearMissFindings: ["IC0701 error", "IC0703 error", "IC0704 warning"],
  },
  {
    code: "IC0213",
    mutate: (fixture) => fixture.set("ic.sb", "Gateway", "gw1", { availability_zone: "az2" }),
    findings: ["IC0101 error", "IC0213 error"],
    fix: ["az1", "az2"].map((zone) => `${zone}: /usr/share/ovn/scripts/ovn-ctl restart_ic ?`),
    // The zone was previously named az3.
    nearMiss: (fixture) =>
      fixture
        .add("ic.sb", "Availability_Zone", { name: "az3" })
        .set("ic.sb", "Gateway", "gw1", { availability_zone: "az3" }),
    nearMissFindings: ["IC0107 note", "IC0203 error", "IC0206 warning"],
  },
  {
    code: "IC0214",
    mutate: (fixture) => fixture.set("az2.nb", "NB_Global", "az2", { name: "west" }),
    findings: ["IC0203 error", "IC0204 error", "IC0214 warning"],
    fix: [],
    // IC0202 reports two zones with the same name.
    nearMiss: (fixture) => fixture.set("az2.nb", "NB_Global", "az2", { name: "az1" }),
    nearMissFindings: ["IC0203 error"],
  },
];
