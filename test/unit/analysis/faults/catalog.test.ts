/** The subject and the suggested fixes of a fault in az1. */
import { expect, test } from "vitest";
import { suggestFaultFixes } from "#analysis/faults/catalog";
import { getFaultSubject } from "#analysis/faults/fault-subject";
import type { Fault, FaultKind } from "#core/model/diagnostics/faults";
import {
  addIc,
  addLoadBalancers,
  addNat,
  addNb,
  addRoutes,
  addSwitchPorts,
  combine,
  nat,
  route,
  setIcSb,
  setNb,
  setRouter,
  setSb,
} from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import type { Setup } from "../trace/scenarios.ts";
import { addHypervisor, addNeighborRouter, deploy, pinRouter } from "../trace/scenarios.ts";

/** @param subject `TABLE NAME` of an NB row, or empty */
function createFault(cause: FaultKind, subject: string): Fault {
  const [table = "", name = ""] = subject.split(" ");
  const row = { database: "nb", table, name, uuid: labelToUuid("nb", table, name) } as const;
  return { cause, zone: "az1", text: "", ...(subject !== "" && { row }) };
}

test.each([
  ["Logical_Switch ts1", "interconnection"],
  ["Logical_Switch ls1", "tenant"],
  ["Logical_Switch_Port ts1-az1", "interconnection"],
  ["Logical_Switch_Port ls1-lr1", "tenant"],
  ["Logical_Switch_Port vm9", "tenant"],
  ["Logical_Router_Port lr1-ts1", "interconnection"],
  ["Logical_Router_Port lr1-ls1", "tenant"],
  ["Logical_Router lr1", "interconnection"],
  ["Logical_Router lr3", "tenant"],
  ["Logical_Router_Static_Route 10.0.2.1/24", "interconnection"],
  ["Logical_Router_Static_Route lr1-static_routes0", "tenant"],
  ["NAT rule", "tenant"],
  ["", "tenant"],
])("the subject of a fault at %j is the %s", (row, subject) => {
  const deployment = deploy([
    addNeighborRouter(),
    addSwitchPorts(1, "ts1", { name: "vm9" }),
    addRoutes(1, route("10.9.0.0/24", "10.0.1.10")),
  ]);
  expect(getFaultSubject(deployment, createFault("port-disabled", row))).toBe(subject);
});

const [TRANSIT_PORT, LINK] = ["Logical_Router_Port lr1-ts1", "Logical_Switch_Port ts1-az1"];
const DANGLING = combine(
  setNb(1, "Logical_Switch_Port", "ts1-az1", { options: { "router-port": "gone" } }),
  setNb(1, "Logical_Router_Port", "lr1-ts1", { networks: ["192.0.2.1/24"], mac: "aa:aa:aa:aa:aa:77" }),
);
const DECLARED = addIc("ic.nb", "Transit_Switch_Port", { name: "ts1-az1" });
const FORCED_SNAT = setRouter(1, { options: { lb_force_snat_ip: "10.0.1.1" } });
const LOAD_BALANCER = addLoadBalancers(1, "lr1", {});
const natAt = (address: string) => addNat(1, nat("dnat", address, "10.0.1.10"));
const addStandby = (chassis: string) =>
  combine(
    addNb(1, "Gateway_Chassis", { name: "standby", chassis_name: chassis }),
    setNb(1, "Logical_Router_Port", "lr1-ts1", { gateway_chassis: ["lr1-gw", "standby"] }),
  );
/** Adds an unconnected router port whose name refers to ts1. */
const addFreePort = (router: string, peer: string | null = null) =>
  combine(
    addNb(1, "Logical_Router_Port", { name: `${router}-ts1`, networks: ["169.254.100.9/24"], peer }),
    addNb(1, "Logical_Router", { name: router, ports: [`${router}-ts1`] }),
  );
const NAT_RULE = "NAT lr1-nat0";
const SHOW_NAT = [/^ovn-nbctl list NAT /];

test.each<[string, FaultKind, string, Setup, RegExp[]]>([
  ["a deliberate drop", "acl", "ACL rule", [], []],
  ["a fault without a row", "no-route", "", [], [/ reachability$/]],
  [
    "a disabled router",
    "router-disabled",
    "Logical_Router lr1",
    [],
    [/ set Logical_Router lr1 enabled=true$/],
  ],
  ["a disabled router port", "router-port-disabled", TRANSIT_PORT, [], [/ lrp-set-enabled lr1-ts1 enabled$/]],
  ["a disabled switch port", "port-disabled", LINK, [], [/ lsp-set-enabled ts1-az1 enabled$/]],
  [
    "a deleted router port",
    "gateway-not-bound",
    "Logical_Router_Port gone",
    [],
    [/ list Logical_Router_Port gone$/],
  ],
  [
    "a port whose chassis does not exist",
    "gateway-not-bound",
    TRANSIT_PORT,
    [setNb(1, "Gateway_Chassis", "lr1-gw", { chassis_name: "gone" })],
    [/ lrp-set-gateway-chassis lr1-ts1 gw1 1$/],
  ],
  [
    "a port whose only gateway has not claimed it",
    "gateway-not-bound",
    TRANSIT_PORT,
    [],
    [/^grep /, / start_controller$/],
  ],
  [
    "a port with a standby of another zone",
    "gateway-not-bound",
    TRANSIT_PORT,
    [addStandby("gw2")],
    [/^grep /, / start_controller$/],
  ],
  [
    "a port with a standby",
    "gateway-not-bound",
    TRANSIT_PORT,
    [addHypervisor(1), addStandby("hv1")],
    [/^grep /, / start_controller$/, / bfd\/show$/],
  ],
  [
    "a port on no chassis",
    "gateway-not-interconn",
    "Logical_Router_Port lr1-ls1",
    [],
    [/ list Logical_Router_Port lr1-ls1$/],
  ],
  [
    "a port on a chassis that is not assigned to it",
    "gateway-not-interconn",
    TRANSIT_PORT,
    [addHypervisor(1), setSb(1, "Port_Binding", "cr-lr1-ts1", { chassis: "hv1" })],
    [/ovn-is-interconn=true$/],
  ],
  [
    "a gateway router",
    "gateway-router",
    TRANSIT_PORT,
    [pinRouter(1)],
    [/ remove Logical_Router lr1 options chassis$/, / lrp-set-gateway-chassis lr1-ts1 gw1 20$/],
  ],
  [
    "a gateway router whose port has a gateway",
    "gateway-router",
    TRANSIT_PORT,
    [setRouter(1, { options: { chassis: "gw1" } })],
    [/ remove Logical_Router lr1 options chassis$/],
  ],
  [
    "a gateway router with NAT",
    "gateway-router",
    TRANSIT_PORT,
    [pinRouter(1), natAt("192.0.2.1")],
    [/ list Logical_Router_Port lr1-ts1$/],
  ],
  ["a VM without a router", "no-router", "Logical_Switch_Port vm1", [], [/ list Logical_Switch_Port vm1$/]],
  [
    "a router port of an ordinary switch",
    "no-router",
    "Logical_Switch_Port ls1-lr1",
    [],
    [/router-port=ROUTER_PORT$/, / lsp-del ls1-lr1$/],
  ],
  [
    "a transit port and one free router port",
    "no-router",
    LINK,
    [addFreePort("lr3"), addFreePort("lr4", "other")],
    [/router-port=lr3-ts1$/],
  ],
  [
    "a transit port and two free router ports",
    "no-router",
    LINK,
    [addFreePort("lr3"), addFreePort("lr4")],
    [/ attach /, / lsp-del ts1-az1$/],
  ],
  [
    "a declared transit port without its router port",
    "no-router",
    LINK,
    [DANGLING, DECLARED, (fixture) => fixture.set("ic.nb", "Transit_Switch", "ts1", { ports: ["ts1-az1"] })],
    [/router-port=/, /^ovn-ic-nbctl tsp-del ts1-az1$/],
  ],
  [
    "forced SNAT on the router of a load balancer",
    "reply-mismatch",
    "Load_Balancer lb0",
    [LOAD_BALANCER, FORCED_SNAT],
    [/ remove Logical_Router \S+ options lb_force_snat_ip$/],
  ],
  [
    "forced SNAT on another router",
    "reply-mismatch",
    "Load_Balancer lb0",
    [addLoadBalancers(1, "ls1", {}), FORCED_SNAT],
    [/ list Load_Balancer /],
  ],
  [
    "forced SNAT on a gateway router",
    "reply-mismatch",
    "Load_Balancer lb0",
    [LOAD_BALANCER, FORCED_SNAT, pinRouter(1)],
    [/ list Load_Balancer /],
  ],
  [
    "a NAT address in an advertised network",
    "reply-mismatch",
    NAT_RULE,
    [natAt("10.0.1.200")],
    [/ic-route-.*10\.0\.1\./],
  ],
  ["a NAT address in no advertised network", "reply-mismatch", NAT_RULE, [natAt("192.0.2.1")], SHOW_NAT],
  [
    "a NAT address in an advertised static route",
    "reply-mismatch",
    NAT_RULE,
    [natAt("10.0.1.200"), setIcSb("Route", "az1", { origin: "static" })],
    SHOW_NAT,
  ],
  [
    "a NAT address in a network on another transit switch",
    "reply-mismatch",
    NAT_RULE,
    [natAt("10.0.1.200"), setIcSb("Route", "az1", { transit_switch: "ts2" })],
    SHOW_NAT,
  ],
])("%s (%s) gets the commands for its rows", (_, cause, row, setup, patterns) => {
  const commands = suggestFaultFixes(deploy(setup), createFault(cause, row)).map(({ argv }) =>
    argv.join(" "),
  );
  expect(commands).toEqual(patterns.map((pattern) => expect.stringMatching(pattern)));
});
