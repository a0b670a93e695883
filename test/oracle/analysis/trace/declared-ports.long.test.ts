/** Compares `doctor` with real packets for the transit switch ports that IC-NB declares, which need OVN 26.09. */

import { beforeAll, expect, it } from "vitest";
import { analyzeReachability } from "#analysis/reachability/index";
import { readLabState } from "#test/harness/deployment/lab-state";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { createHost } from "#test/harness/packets/topology";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { compareDeployedFlows, listFindings } from "./compare-packets.ts";

let oracle: PacketOracle;
beforeAll(async () => {
  oracle = await PacketOracle.start("experimental");
  return () => oracle.stop();
}, INSTALL_TIMEOUT_MS);

it.each([
  ["a gateway", "az2-gw1", 1, []],
  ["a hypervisor", "az2-gw2", 2, ["IC0413 error in az2"]],
  ["a misspelled name", "az2-gw9", 1, ["IC0413 error in null"]],
  ["two gateways", "az2-gw1,az1-gw2", 1, ["IC0413 error in null"]],
] as const)("a port on %s is reported only if it loses packets", async (_, chassis, host, findings) => {
  const hosts = [createHost(1, 1, 1), createHost(2, 1, host)].map((vm, i) => ({
    ...vm,
    addresses: [`10.1.1.${i + 1}0`],
    gatewayMac: "02:00:00:01:01:01",
  }));
  const ports = ["ic tsp-add ts1 vm1-1 chassis=az1-gw1", `ic tsp-add ts1 vm2-1 chassis='"${chassis}"'`];
  const addresses = hosts.map((vm) => `ic tsp-set-addr ${vm.name} '${vm.mac} ${vm.addresses[0]}'`);
  await oracle.deploy({
    zones: ["az1", "az2"],
    chassisSettings: { "az2-gw2": { "ovn-is-interconn": "false" } },
    steps: [["ic ts-add ts1"], ports, addresses],
    hosts,
  });
  const { works } = await oracle.send({ from: "vm1-1", to: "10.1.1.20", protocol: "icmp" });
  expect([works, await listFindings(oracle, "IC0413")]).toEqual([findings.length === 0, findings]);
});

it("routes between transit switches through transit router ports without a chassis", async () => {
  const hosts = [createHost(1, 1, 1), createHost(2, 1, 1)];
  const commands = hosts.flatMap(({ name, zone, chassis, mac, addresses, gatewayMac }, i) => [
    `ic trp-add tr1 tr1-${zone} ${gatewayMac} 10.${i + 1}.1.1/24 'chassis=""'`,
    `ic ts-add ${zone}`,
    `ic tsp-add ${zone} ${zone}-tr1 type=router peer=tr1-${zone}`,
    `ic tsp-set-addr ${zone}-tr1 router`,
    `ic tsp-add ${zone} ${name} chassis=${chassis}`,
    `ic tsp-set-addr ${name} '${mac} ${addresses[0]}'`,
  ]);
  await oracle.deploy({
    zones: ["az1", "az2"],
    steps: [["ic tr-add tr1"], ...commands.map((c) => [c])],
    hosts,
  });
  const flows = await compareDeployedFlows(oracle, [{ from: "vm1-1", to: "10.2.1.10", protocol: "icmp" }]);
  expect(flows).toMatchObject([{ result: "agreement", packets: { works: true } }]);
  const { groups } = analyzeReachability(await readLabState(oracle.lab));
  expect(groups.map(({ verdict }) => verdict)).toEqual(["reachable", "reachable"]);
  expect(await listFindings(oracle)).toEqual([]);
});
