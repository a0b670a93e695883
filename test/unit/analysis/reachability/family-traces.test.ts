import { expect, test } from "vitest";
import { traceTraffic } from "#analysis/reachability/index";
import type { TraceQuery } from "#analysis/trace/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { SimulatedDeployment } from "#operations/pipeline/index";
import type { FixtureMutation, Zone } from "#test/harness/analysis/fixture-mutations";
import {
  acl,
  addAcls,
  addIc,
  addRoutes,
  addSb,
  addSwitchPorts,
  combine,
  route,
  setRouterPort,
} from "#test/harness/analysis/fixture-mutations";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { setVm } from "../trace/scenarios.ts";

const inBothZones = (build: (n: Zone) => FixtureMutation) => combine(build(1), build(2));
const VMS = inBothZones((n) =>
  setVm(n, { addresses: [`aa:aa:aa:aa:0${n}:10 10.0.${n}.10 fe80::${n} fd00:${n}::10`] }),
);
const NETWORKS = inBothZones((n) =>
  setRouterPort(n, `lr${n}-ls1`, { networks: [`10.0.${n}.1/24`, `fd00:${n}::1/64`] }),
);
const TRANSIT = inBothZones((n) =>
  setRouterPort(n, `lr${n}-ts1`, { networks: [`169.254.100.${n}/24`, `fd00:100::${n}/64`] }),
);
const DUAL_STACK = combine(VMS, NETWORKS, TRANSIT);
const drop = (match: string) => addAcls(2, "ls2", acl("to", match, "drop"));

async function trace(mutation: FixtureMutation, query: Partial<TraceQuery> = {}) {
  const fixture = createDeploymentWithVms();
  mutation(fixture);
  const simulation = new SimulatedDeployment(new DeploymentState(fixture.dumps));
  await simulation.converge();
  const { verdict, forward, otherFamily } = traceTraffic(simulation.getState(), {
    source: "vm1",
    target: "vm2",
    ...query,
  });
  const other = otherFamily && (otherFamily.isNotConnected ? "not-connected" : otherFamily.verdict);
  return [forward.source, verdict, other];
}

const [V4, V6] = ["10.0.1.10", "fd00:1::10"];

test.each<[string, FixtureMutation, (string | null)[]]>([
  ["only IPv4", combine(), [V4, "reachable", null]],
  ["both families", DUAL_STACK, [V4, "reachable", "reachable"]],
  ["an ACL that drops IPv6", combine(DUAL_STACK, drop("ip6")), [V6, "unreachable", "reachable"]],
  ["an ACL that drops IPv4", combine(DUAL_STACK, drop("ip4")), [V4, "unreachable", "reachable"]],
  ["an ACL that drops both", combine(DUAL_STACK, drop("ip")), [V4, "unreachable", "unreachable"]],
  [
    "a discard route for IPv6",
    combine(DUAL_STACK, addRoutes(1, route("fd00:2::/80", "discard"))),
    [V6, "unreachable", "reachable"],
  ],
  ["a transit switch without IPv6", combine(VMS, NETWORKS), [V4, "reachable", "not-connected"]],
  ["routers without IPv6", VMS, [V4, "reachable", "not-connected"]],
  [
    "no route for IPv6 and an ACL that drops IPv4",
    combine(VMS, NETWORKS, drop("ip4")),
    [V4, "unreachable", "unreachable"],
  ],
])("VMs with %s have the listed results", async (_, mutation, expected) => {
  expect(await trace(mutation)).toEqual(expected);
});

test("a family of VMs on one switch counts even without a router", async () => {
  const neighbor = combine(
    addSwitchPorts(1, "ls1", { name: "vm3", addresses: ["aa:aa:aa:aa:01:11 10.0.1.11 fd00:1::11"] }),
    addSb(1, "Port_Binding", { logical_port: "vm3", datapath: "ls1", tunnel_key: 3, chassis: "gw1" }),
    addAcls(1, "ls1", acl("to", "ip6", "drop")),
  );
  expect(await trace(combine(VMS, neighbor), { target: "vm3" })).toEqual([V6, "unreachable", "reachable"]);
});

test("a family of VMs on one transit switch counts, although each zone has its own copy of the switch", async () => {
  const hosts = inBothZones((n) => {
    const other = n === 1 ? 2 : 1;
    const port = { name: `host${n}`, addresses: [`aa:aa:aa:aa:0${n}:20 172.16.0.${n} fd00:16::${n}`] };
    const binding = { logical_port: port.name, datapath: "ts1", tunnel_key: 20 + n, chassis: `gw${n}` };
    return combine(
      addSwitchPorts(n, "ts1", port),
      addSb(n, "Port_Binding", binding),
      addSwitchPorts(other, "ts1", { ...port, type: "remote" }),
      addSb(other, "Port_Binding", { ...binding, type: "remote" }),
      addIc("ic.sb", "Port_Binding", {
        logical_port: port.name,
        transit_switch: "ts1",
        availability_zone: `az${n}`,
        tunnel_key: binding.tunnel_key,
        address: port.addresses[0],
        gateway: binding.chassis,
      }),
    );
  });
  const fixture = combine(hosts, addAcls(2, "ts1", acl("to", "ip6", "drop")))(createDeploymentWithVms());
  const result = traceTraffic(new DeploymentState(fixture.dumps), {
    source: "az1/host1",
    target: "az2/host2",
  });
  expect(result).toMatchObject({ verdict: "unreachable", otherFamily: { family: 4, verdict: "reachable" } });
});

test("a family or an address selects one trace", async () => {
  const mutation = combine(DUAL_STACK, drop("ip6"));
  expect(await trace(mutation, { family: 4 })).toEqual([V4, "reachable", null]);
  expect(await trace(mutation, { family: 6 })).toEqual([V6, "unreachable", null]);
  expect(await trace(mutation, { target: "10.0.2.10" })).toEqual([V4, "reachable", null]);
  await expect(trace(combine(), { family: 6 })).rejects.toMatchObject({ code: "failed-precondition" });
});
