/** Tests the natural keys from which the identities of findings are built. */
import { expect, test } from "vitest";
import { getRowKey } from "#analysis/doctor/identity/row-keys";
import type { RowRef } from "#core/model/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { addAcl, addPolicy } from "../reachability/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";

const fixture = addAcl(addPolicy(createDeploymentWithVms(), { match: "tcp", action: "drop" }), "udp")
  .add("az1.nb", "Logical_Router", { _uuid: "twin1", name: "twin" }, { _uuid: "twin2", name: "twin" })
  .add("az1.nb", "Logical_Switch", { _uuid: "unnamed", name: "" })
  .add("az1.nb", "Load_Balancer", { name: "web" })
  .add("az1.nb", "NAT", { _uuid: "nat", type: "snat", external_ip: "192.0.2.1", logical_ip: "10.0.1.0/24" })
  .set("az1.nb", "Logical_Router", "lr1", { nat: ["nat"] })
  .add("az1.nb", "QoS", { _uuid: "qos", direction: "to-lport", match: "ip4" })
  .set("az1.nb", "Logical_Switch", "ls1", { qos_rules: ["qos"] })
  .add("az1.sb", "Service_Monitor", { _uuid: "monitor", logical_port: "vm1", ip: "10.0.1.10", port: 80 })
  .add("az1.sb", "MAC_Binding", {
    _uuid: "neighbor",
    logical_port: "lr1-ts1",
    ip: "169.254.100.9",
    mac: "aa:aa:aa:aa:aa:09",
  })
  .add("az1.sb", "Learned_Route", {
    _uuid: "bgp",
    datapath: "lr1",
    logical_port: "lr1-ts1",
    ip_prefix: "10.8.0.0/16",
    nexthop: "169.254.100.9",
  });
const deployment = new DeploymentState(fixture.dumps);

const createRef = (database: RowRef["database"], table: string, name: string): RowRef => ({
  database,
  table,
  name,
  uuid: labelToUuid(database, table, name),
});

test.each([
  ["icSb", "Route", "az2", ["az2", "ts1", "10.0.2.1/24", "169.254.100.2", "connected"]],
  ["icNb", "Transit_Switch", "ts1", ["ts1"]],
  ["nb", "NB_Global", "az1", ["az1"]],
  ["nb", "Logical_Router", "lr2", ["az2", "lr2"]],
  ["nb", "Logical_Router", "twin1", ["az1", labelToUuid("nb", "Logical_Router", "twin1")]],
  ["nb", "Logical_Router", "deleted", ["deleted"]],
  ["nb", "Logical_Switch", "unnamed", ["az1", `switch=${labelToUuid("nb", "Logical_Switch", "unnamed")}`]],
  ["nb", "Load_Balancer", "web", ["az1", "lb=web"]],
  ["nb", "Logical_Switch_Port", "vm1", ["az1", "port=vm1"]],
  ["nb", "Logical_Router_Port", "lr1-ts1", ["az1", "lr1", "lr1-ts1"]],
  ["nb", "Logical_Router_Static_Route", "10.0.2.1/24", ["az1", "lr1", "10.0.2.1/24", "169.254.100.2"]],
  ["nb", "Logical_Router_Policy", "policy", ["az1", "lr1", "policy=1", "tcp", "drop"]],
  ["nb", "NAT", "nat", ["az1", "lr1", "snat", "192.0.2.1", "10.0.1.0/24"]],
  ["nb", "ACL", "acl", ["az2", "switch=ls2", "acl=1", "to-lport", "ip4.dst == 10.0.2.0/24 && udp", "drop"]],
  ["nb", "QoS", "qos", ["az1", "switch=ls1", "qos", "to-lport", "ip4"]],
  ["sb", "Service_Monitor", "monitor", ["az1", "vm1", "10.0.1.10", "tcp=80"]],
  ["sb", "MAC_Binding", "neighbor", ["az1", "lr1-ts1", "169.254.100.9", "aa:aa:aa:aa:aa:09"]],
  ["sb", "Learned_Route", "bgp", ["az1", "lr1-ts1", "10.8.0.0/16", "169.254.100.9"]],
] as const)("the %s row %s %s has the key %j", (database, table, name, key) => {
  expect(getRowKey(deployment, null, createRef(database, table, name))).toEqual(key);
});

test.each(["az1", "az2"])("a UUID that both zones have is found in the given zone %s", (zone) => {
  expect(getRowKey(deployment, zone, createRef("nb", "Logical_Switch", "ts1"))).toEqual([zone, "switch=ts1"]);
});

test.each([
  ["nb", "Logical_Switch"],
  ["nb", "Load_Balancer"],
  ["nb", "Logical_Switch_Port"],
  ["nb", "Logical_Router_Port"],
  ["nb", "Logical_Router_Policy"],
  ["nb", "NAT"],
  ["nb", "QoS"],
  ["sb", "Learned_Route"],
  ["sb", "Service_Monitor"],
  ["sb", "MAC_Binding"],
] as const)("a deleted %s row of %s has only its name as its key", (database, table) => {
  expect(getRowKey(deployment, "az1", createRef(database, table, "deleted"))).toEqual(["deleted"]);
});
