/** Test cases for the gateway chassis of transit ports, and for routers with several gateway ports. */

import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { addChassis, addSbGroup, assign } from "#test/unit/deployment/gateway-mutations";
import { addVms } from "../../trace/fixtures.ts";
import { PlatformFixture } from "../platform-fixtures.ts";
import type { CheckCase } from "./mutations.ts";
import { nbUuid } from "./mutations.ts";
import { addHosts } from "./ports.ts";

const setGateway = (port: string, chassis: string) => (fixture: DeploymentFixture) =>
  fixture
    .add("az1.nb", "Gateway_Chassis", { name: `${port}-${chassis}`, chassis_name: chassis })
    .set("az1.nb", "Logical_Router_Port", port, { gateway_chassis: [`${port}-${chassis}`] });

const setGroup = (chassis: string) => (fixture: DeploymentFixture) =>
  fixture
    .add("az1.nb", "HA_Chassis", { _uuid: "member", chassis_name: chassis })
    .add("az1.nb", "HA_Chassis_Group", { name: "group1", ha_chassis: ["member"] })
    .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { ha_chassis_group: "group1" });

const addHypervisor = (fixture: DeploymentFixture) =>
  setGateway(
    "lr1-ts1",
    "hv",
  )(fixture)
    .add("az1.sb", "Encap", { _uuid: "hv", type: "geneve", ip: "10.255.0.8", chassis_name: "hv" })
    .add("az1.sb", "Chassis", { name: "hv", encaps: ["hv"] });

/** Adds the router blue to ts1 in az1, with a port on `gateway`. Static routes connect it to lr1. */
const addLocalRouter = (gateway: string) => (fixture: DeploymentFixture) => {
  addChassis("gw3", "registered")(addHosts(fixture));
  const [mac, network, link] = ["aa:aa:aa:aa:bb:01", "169.254.100.9/24", "ts1-blue"];
  const options = { "requested-tnl-key": "9" };
  const binding = { logical_port: link, datapath: "ts1", tunnel_key: 9 };
  const addRoute = (router: string, ip_prefix: string, nexthop: string) =>
    fixture.append("az1.nb", ["Logical_Router", router, "static_routes"], "Logical_Router_Static_Route", {
      ip_prefix,
      nexthop,
    });
  fixture
    .add("az1.nb", "Gateway_Chassis", { name: "blue", chassis_name: gateway })
    .add(
      "az1.nb",
      "Logical_Router_Port",
      { name: "blue-ts1", mac, networks: [network], gateway_chassis: ["blue"] },
      { name: "blue-ls", mac: "aa:aa:aa:aa:bb:02", networks: ["10.0.8.1/24"] },
    )
    .add("az1.nb", "Logical_Router", { name: "blue", ports: ["blue-ts1", "blue-ls"] })
    .add("az1.nb", "Logical_Switch_Port", {
      name: "ls-blue",
      type: "router",
      addresses: ["router"],
      options: { "router-port": "blue-ls" },
    })
    .add("az1.nb", "Logical_Switch", { name: "blue-ls", ports: ["ls-blue"] })
    .append("az1.nb", ["Logical_Switch", "ts1", "ports"], "Logical_Switch_Port", {
      name: link,
      type: "router",
      addresses: ["router"],
      options: { ...options, "router-port": "blue-ts1" },
    })
    .add(
      "az1.sb",
      "Datapath_Binding",
      { _uuid: "blue", tunnel_key: 41, nb_uuid: nbUuid("Logical_Router", "blue") },
      { _uuid: "blue-ls", tunnel_key: 42, nb_uuid: nbUuid("Logical_Switch", "blue-ls") },
    )
    .add(
      "az1.sb",
      "Port_Binding",
      { ...binding, type: "patch", options: { peer: "blue-ts1" } },
      {
        logical_port: "cr-blue-ts1",
        type: "chassisredirect",
        datapath: "blue",
        tunnel_key: 2,
        chassis: gateway,
      },
    );
  addRoute("blue", "10.0.1.0/24", "169.254.100.1");
  addRoute("lr1", "10.0.8.0/24", "169.254.100.9");
};

const addTwoGateways = (fixture: DeploymentFixture) =>
  setGateway("lr1-ls1", "gw1")(setGateway("lr1-ts1", "gw1")(fixture));

const addSnat = (columns: object) => (fixture: DeploymentFixture) =>
  addTwoGateways(fixture)
    .add("az1.nb", "NAT", {
      _uuid: "snat",
      type: "snat",
      external_ip: "203.0.113.5",
      logical_ip: "10.9.0.0/24",
      ...columns,
    })
    .set("az1.nb", "Logical_Router", "lr1", { nat: ["snat"] });

const addLoadBalancer = (release: string) => (fixture: DeploymentFixture) =>
  setZoneOptions(1, { northd_internal_version: `${release}-20.27.0-70.6` })(addTwoGateways(fixture))
    .add("az1.nb", "Load_Balancer", { name: "web", vips: { "203.0.113.80:80": "10.0.1.2:80" } })
    .set("az1.nb", "Logical_Router", "lr1", { load_balancer: ["web"] });

/** Adds a VLAN network to lr1 as Neutron does, and sets the bridge mappings of the transit port's gateway. */
export const addVlanNetwork = (mappings: string) => (fixture: DeploymentFixture) =>
  setGateway(
    "lr1-ts1",
    "gw1",
  )(fixture)
    .set("az1.sb", "Chassis", "gw1", {
      other_config: { "is-interconn": "true", "ovn-bridge-mappings": mappings },
    })
    .add("az1.nb", "Logical_Router_Port", {
      name: "lr1-vlan",
      mac: "aa:aa:aa:aa:05:01",
      options: { "reside-on-redirect-chassis": "true" },
    })
    .set("az1.nb", "Logical_Router", "lr1", { ports: ["lr1-ts1", "lr1-ls1", "lr1-vlan"] })
    .add("az1.nb", "Logical_Switch_Port", {
      name: "vlan-lr1",
      type: "router",
      addresses: ["router"],
      options: { "router-port": "lr1-vlan" },
    })
    .add("az1.nb", "Logical_Switch_Port", {
      name: "trunk",
      type: "localnet",
      options: { network_name: "tenants" },
    })
    .add("az1.nb", "Logical_Switch", { name: "vlan", ports: ["vlan-lr1", "trunk"] });

const drainWithPriority =
  (priority: number, drained = "gw1") =>
  (fixture: DeploymentFixture) =>
    setZoneOptions(1, { [`ovn-ic-drained-gateway-${drained}`]: "true" })(fixture)
      .add("az1.sb", "Encap", { _uuid: "gw3", type: "geneve", ip: "10.255.0.3", chassis_name: "gw3" })
      .add("az1.sb", "Chassis", { name: "gw3", encaps: ["gw3"], other_config: { "is-interconn": "true" } })
      .add("ic.sb", "Encap", { _uuid: "gw3", type: "geneve", ip: "10.255.0.3", gateway_name: "gw3" })
      .add("ic.sb", "Gateway", { name: "gw3", availability_zone: "az1", encaps: ["gw3"] })
      .add("az2.sb", "Encap", { _uuid: "gw3", type: "geneve", ip: "10.255.0.3", chassis_name: "gw3" })
      .add("az2.sb", "Chassis", { name: "gw3", encaps: ["gw3"], other_config: { "is-remote": "true" } })
      .add("az1.nb", "Gateway_Chassis", { name: "first", chassis_name: "gw1", priority })
      .add("az1.nb", "Gateway_Chassis", { name: "second", chassis_name: "gw3", priority: 10 })
      .set("az1.nb", "Logical_Router_Port", "lr1-ts1", { gateway_chassis: ["first", "second"] });

const addStandbyWithVmOn = (host: string) => (fixture: DeploymentFixture) => {
  const chassis = [addChassis("gw3", "registered"), addChassis("hv5", "hypervisor")];
  for (const mutate of [...chassis, assign("gw1", "gw3"), addSbGroup([host])]) mutate(fixture);
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { ha_chassis_group: null });
  // The layout of a platform already has a VM, which is not bound.
  const guest = { logical_port: "guest1", datapath: "ls1", tunnel_key: 1, chassis: host };
  return fixture instanceof PlatformFixture
    ? fixture.add("az1.sb", "Port_Binding", guest)
    : addVms(fixture).set("az1.sb", "Port_Binding", "vm1", { chassis: host });
};

export const GATEWAY_PORT_CASES: readonly CheckCase[] = [
  {
    code: "IC0426",
    mutate: addStandbyWithVmOn("gw1"),
    findings: ["IC0426 warning"],
    fix: [],
    nearMiss: addStandbyWithVmOn("hv5"),
  },
  {
    code: "IC0420",
    mutate: (fixture) =>
      setZoneOptions(1, { "ovn-ic-drained-gateway-gw1": undefined })(drainWithPriority(5)(fixture)).set(
        "az1.nb",
        "Gateway_Chassis",
        "second",
        { priority: 200 },
      ),
    findings: ["IC0420 warning"],
    fix: ["ic: ovn-icctl status --probe"],
    // The drain has not moved the port yet.
    nearMiss: drainWithPriority(0),
    nearMissFindings: ["IC0418 warning"],
  },
  {
    code: "IC0418",
    mutate: drainWithPriority(20),
    findings: ["IC0418 warning"],
    fix: ["ic: ovn-icctl gateway drain gw1 ?", "ic: ovn-icctl gateway undrain gw1 ?"],
    nearMiss: drainWithPriority(20, "gw3"),
  },
  {
    code: "IC0418",
    mutate: drainWithPriority(0),
    findings: ["IC0418 warning"],
    fix: ["ic: ovn-icctl gateway drain gw1 ?", "ic: ovn-icctl gateway undrain gw1 ?"],
    nearMiss: drainWithPriority(20, "gw3"),
  },
  {
    code: "IC0415",
    mutate: setGateway("lr1-ts1", "gw9"),
    findings: ["IC0415 error"],
    fix: [
      "az1: ovn-nbctl lrp-set-gateway-chassis lr1-ts1 gw1 1 ?",
      `az1: ovn-nbctl remove Logical_Router_Port lr1-ts1 gateway_chassis ${nbUuid("Gateway_Chassis", "lr1-ts1-gw9")} ?`,
    ],
    nearMiss: setGateway("lr1-ls1", "gw9"),
    nearMissFindings: ["IC0209 error"],
  },
  {
    code: "IC0415",
    mutate: setGroup("gw2"),
    findings: ["IC0415 error"],
    fix: [
      "az1: ovn-nbctl ha-chassis-group-add-chassis group1 gw1 1 ?",
      "az1: ovn-nbctl ha-chassis-group-remove-chassis group1 gw2 ?",
    ],
    nearMiss: setGroup("gw1"),
  },
  {
    code: "IC0415",
    mutate: addHypervisor,
    findings: ["IC0415 error"],
    fix: [
      "az1: ovn-nbctl lrp-set-gateway-chassis lr1-ts1 gw1 1 ?",
      `az1: ovn-nbctl remove Logical_Router_Port lr1-ts1 gateway_chassis ${nbUuid("Gateway_Chassis", "lr1-ts1-hv")} ?`,
    ],
    // IC0405 reports the active chassis.
    nearMiss: (fixture) =>
      addHypervisor(fixture).set("az1.sb", "Port_Binding", "cr-lr1-ts1", { chassis: "hv" }),
    nearMissFindings: ["IC0206 warning", "IC0405 error"],
  },
  {
    code: "IC0623",
    mutate: addSnat({}),
    findings: ["IC0209 error", "IC0623 warning"],
    fix: [`az1: ovn-nbctl list NAT ${nbUuid("NAT", "snat")}`, "ic: ovn-icctl trace SOURCE DESTINATION ?"],
    nearMiss: addSnat({ external_ip: "10.0.1.9" }),
    nearMissFindings: ["IC0209 error"],
  },
  {
    code: "IC0624",
    mutate: addLoadBalancer("23.03.1"),
    findings: ["IC0209 error", "IC0624 warning"],
    fix: [],
    nearMiss: addLoadBalancer("26.03.1"),
    nearMissFindings: ["IC0209 error"],
  },
  {
    code: "IC0660",
    mutate: addVlanNetwork("public:br-ex"),
    findings: ["IC0209 error", "IC0660 warning"],
    fix: [],
    nearMiss: addVlanNetwork("public:br-ex,tenants:br-vlan"),
    nearMissFindings: ["IC0209 error"],
  },
  {
    code: "IC0428",
    mutate: addLocalRouter("gw3"),
    findings: ["IC0206 warning", "IC0428 warning"],
    fix: ["az1: ovn-nbctl list Logical_Router_Port lr1-ts1"],
    nearMiss: addLocalRouter("gw1"),
    nearMissFindings: ["IC0206 warning"],
  },
];
