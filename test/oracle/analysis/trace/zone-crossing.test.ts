/** Compares `trace` with real packets for tunnels, transit routers and layer 2 across zones. */
import { beforeAll, expect, it } from "vitest";
import { analyzeReachability } from "#analysis/reachability/index";
import { selectInterconnection } from "#test/harness/analysis/interconnection";
import { readLabState } from "#test/harness/deployment/lab-state";
import type { PacketHost } from "#test/harness/packets/packet-oracle";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { createHost, transitCommands, twoZoneDeployment } from "#test/harness/packets/topology";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { compareDeployedFlows, formatComparison, listFindings } from "./compare-packets.ts";

let oracle: PacketOracle;
beforeAll(async () => {
  oracle = await PacketOracle.start("sid");
  return () => oracle.stop();
}, INSTALL_TIMEOUT_MS);

/**
 * Asserts the outcome of a UDP exchange, both for real packets and for `trace`.
 * @param lost the packet that is lost, and the cause that `trace` must report for it
 */
async function expectFlow(from: string, to: string, lost?: readonly ["request" | "reply", string]) {
  for (const comparison of await compareDeployedFlows(oracle, [{ from, to, protocol: "udp", port: 80 }])) {
    const { packets, trace, result } = comparison;
    const direction = lost?.[0] === "request" ? trace.forward : trace.return;
    const cause = direction.paths[0]?.obstacles[0]?.cause;
    expect
      .soft([result, packets.failedAt, cause], formatComparison(comparison))
      .toEqual(["agreement", lost?.[0] ?? null, lost?.[1]]);
  }
}

/** Asserts that packets from `vm1-1` to an address in 10.2.1.0/24 are lost, and that their path has a verdict. */
async function expectLostPath(to: string, verdict: string, row: string) {
  expect
    .soft(await oracle.send({ from: "vm1-1", to, protocol: "udp", port: 80 }))
    .toMatchObject({ works: false });
  const { groups } = analyzeReachability(await readLabState(oracle.lab));
  const path = groups.find(
    ({ sources, destinations }) =>
      sources.some(({ prefix }) => prefix === "10.1.1.0/24") &&
      destinations.some(({ prefix }) => prefix === "10.2.1.0/24"),
  );
  expect.soft([path?.verdict, path?.causes[0]?.row?.name]).toEqual([verdict, row]);
}

/** Runs `check` while a chassis is not an interconnection gateway. */
async function withoutInterconnection(chassis: string, check: () => Promise<void>): Promise<void> {
  await oracle.getChassis(chassis).setExternalId("ovn-is-interconn", "false");
  try {
    await oracle.change([]);
    await check();
  } finally {
    await oracle.getChassis(chassis).setExternalId("ovn-is-interconn", "true");
  }
}

function hostCommands(ls: string, { zone, name, mac, addresses }: PacketHost): string[] {
  return [
    `${zone} lsp-add ${ls} ${name}`,
    `${zone} lsp-set-addresses ${name} '${mac} ${addresses.join(" ")}'`,
  ];
}

it("loses a request if the receiver's SB has another address for the sender", async () => {
  await oracle.deploy(twoZoneDeployment());
  await oracle.lab.stopControllers();
  const encap = (await oracle.lab.query("az2.sb --bare --columns=encaps list Chassis az1-gw1")).trim();
  await oracle.lab.run([`az2.sb set Encap ${encap} ip=10.255.0.99`]);
  await oracle.waitForFlows(["az2"]);
  await expectFlow("vm1-1", "10.2.1.10", ["request", "no-tunnel"]);
});

it.each(["127.0.0.1", "0.0.0.0"])("loses a request to tunnel address %s, and blames its zone", async (ip) => {
  await oracle.deploy({ ...twoZoneDeployment(), chassisSettings: { "az2-gw1": { "ovn-encap-ip": ip } } });
  await expectFlow("vm1-1", "10.2.1.10", ["request", "no-tunnel"]);
  expect(await listFindings(oracle)).toEqual(["IC0102 error in az2", "IC0650 error in az2"]);
});

/** Returns the VM `vmN-K` on gateway K of zone N, with the address 10.SUBNET.1.NK. */
function createVm(n: number, k: 1 | 2, subnet: number): PacketHost {
  return {
    ...createHost(n, k, k),
    addresses: [`10.${subnet}.1.${n}${k}`],
    gatewayMac: `02:00:00:0${subnet}:01:01`,
  };
}

it("crosses a transit router only from an interconnection gateway to a chassis that has flows", async () => {
  const hosts = [createVm(1, 1, 1), createVm(1, 2, 1), createVm(2, 1, 2), createVm(2, 2, 2)];
  const ports = [1, 2].map(
    (n) => `ic trp-add tr1 tr1-az${n} 02:00:00:0${n}:01:01 10.${n}.1.1/24 chassis=az${n}-gw1`,
  );
  const commands = ["az1", "az2"].flatMap((zone) => [
    `${zone} ls-add ls`,
    `${zone} lsp-add-router-port ls ls-tr1 tr1-${zone}`,
    // The sending zone resolves the destination's MAC.
    ...hosts.flatMap((host) =>
      host.zone === zone
        ? hostCommands("ls", host)
        : `${zone} static-mac-binding-add tr1-${host.zone} ${host.addresses[0]} ${host.mac}`,
    ),
  ]);
  await oracle.deploy({ zones: ["az1", "az2"], steps: [["ic tr-add tr1", ...ports], commands], hosts });
  await expectFlow("vm1-2", "10.2.1.22");
  const { groups } = analyzeReachability(await readLabState(oracle.lab));
  expect.soft(groups).toMatchObject([{ verdict: "reachable" }, { verdict: "reachable" }]);
  await withoutInterconnection("az1-gw2", async () => {
    await expectFlow("vm1-2", "10.2.1.22", ["request", "no-tunnel"]);
    await expectFlow("vm2-2", "10.1.1.12", ["reply", "no-tunnel"]);
  });
  await withoutInterconnection("az2-gw1", async () => {
    expect
      .soft(await oracle.send({ from: "vm1-1", to: "10.2.1.22", protocol: "icmp" }))
      .toMatchObject({ works: false });
    expect.soft(await listFindings(oracle)).toEqual(["IC0413 error in az2", "IC0650 error in az2"]);
  });
  await oracle.change(["az2 lsp-del vm2-1"]);
  await expectFlow("vm1-1", "10.2.1.22", ["request", "datapath-not-local"]);
  await oracle.change([
    "az2 lr-add edge",
    "az2 lrp-add edge edge-ls 02:00:00:02:01:02 10.9.0.1/24",
    "az2 lsp-add-router-port ls ls-edge edge-ls",
    "az2 lrp-add edge edge-uplink 02:00:00:02:09:01 10.9.1.1/24",
    "az2 ls-add uplink",
    "az2 lsp-add-router-port uplink uplink-edge edge-uplink",
    "az2 lrp-set-gateway-chassis edge-uplink az2-gw1",
  ]);
  await expectFlow("vm1-1", "10.2.1.22");
  await oracle.change([
    "az2 lr-del edge",
    "az2 lsp-del ls-edge",
    "ic set Transit_Router_Port tr1-az2 chassis=retired",
  ]);
  await expectLostPath("10.2.1.22", "broken", "tr1-az2");
  const state = await readLabState(oracle.lab);
  expect(analyzeReachability(selectInterconnection(state)).groups).toEqual(analyzeReachability(state).groups);
  await oracle.change(["az2 lsp-del ls-tr1", "ic set Transit_Router_Port tr1-az2 chassis=az2-gw1"]);
  await expectLostPath("10.2.1.22", "broken", "tr1-az2");
});

it("resolves a host behind a transit router port only if another zone also has a port with a chassis", async () => {
  const hosts = [createHost(1, 1, 1), createHost(2, 1, 1)];
  const addPort = (n: number) =>
    `ic trp-add tr1 tr1-az${n} 02:00:00:0${n}:01:01 10.${n}.1.1/24 fd00:${n}:1::1/64`;
  const switches = hosts.flatMap((host) => [
    `${host.zone} ls-add ls`,
    `${host.zone} lsp-add-router-port ls ls-tr1 tr1-${host.zone}`,
    ...hostCommands("ls", host),
  ]);
  const ports = ["ic tr-add tr1", `${addPort(1)} 'chassis=""'`, `${addPort(2)} chassis=az2-gw1`];
  await oracle.deploy({ zones: ["az1", "az2"], steps: [ports, switches], hosts });
  const addresses = hosts[1]?.addresses ?? [];
  // The oracle does not wait for ARP and neighbor discovery, so send packets until a zone has the results.
  const waitForBindings = (zone: string) =>
    expect
      .poll(async () => {
        for (const to of addresses) await oracle.send({ from: "vm1-1", to, protocol: "udp", port: 80 });
        return (await oracle.lab.query(`${zone}.sb --bare --columns=ip list MAC_Binding`)).split(/\s+/);
      })
      .toEqual(expect.arrayContaining([...addresses]));
  await waitForBindings("az2");
  for (const to of addresses) await expectFlow("vm1-1", to, ["request", "neighbor-reply-lost"]);
  await expectLostPath("10.2.1.10", "broken", "tr1-az2");
  await oracle.change([`${addPort(3)} chassis=az1-gw1`]);
  await waitForBindings("az1");
  await oracle.waitForFlows(["az1"]);
  // The request now arrives. Zone az2 routes the reply itself, and has no switch on its copy of the port.
  await expectFlow("vm1-1", "10.2.1.10", ["reply", "no-switch-port"]);
});

it("is unknown at an undeclared router port only if a remote chassis has the port", async () => {
  await oracle.deploy(
    twoZoneDeployment([
      "az1 lrp-add lr1 to-node 02:00:00:09:01:01 10.9.1.1/24",
      "az1 set Logical_Router_Port to-node options:requested-chassis=retired",
    ]),
  );
  await expectFlow("vm1-1", "10.9.1.5", ["request", "no-switch-port"]);
  await oracle.change(["az1 set Logical_Router_Port to-node options:requested-chassis=az2-gw1"]);
  const [comparison] = await compareDeployedFlows(oracle, [
    { from: "vm1-1", to: "10.9.1.5", protocol: "udp", port: 80 },
  ]);
  expect(comparison?.trace.forward).toMatchObject({
    verdict: "unknown",
    paths: [{ obstacles: [{ text: expect.stringContaining("remote chassis az2-gw1") }] }],
  });
});

it("loses the path to a VM that a more specific network of the sender's zone hides", async () => {
  await oracle.deploy(
    twoZoneDeployment([
      "az1 ls-add old",
      "az1 lrp-add lr1 lr1-old 02:00:00:09:09:01 10.2.1.1/25",
      "az1 lsp-add-router-port old old-lr1 lr1-old",
    ]),
  );
  await expectLostPath("10.2.1.10", "partly-broken", "old");
});

it("sends all connections over one of two equal routes to a connected network", async () => {
  const second = [1, 2].flatMap((n) => [
    ...transitCommands(n, 2),
    `az${n} lrp-set-gateway-chassis lr${n}-ts2 az${n}-gw1`,
  ]);
  const base = twoZoneDeployment([...second, `az2 lr-policy-add lr2 10 'inport == "lr2-ts2"' drop`]);
  await oracle.deploy({ ...base, steps: [["ic ts-add ts2"], ...base.steps] });
  const flow = { from: "vm1-1", to: "10.2.1.10", protocol: "udp", port: 80 } as const;
  const comparisons = await compareDeployedFlows(
    oracle,
    Array.from({ length: 12 }, () => flow),
  );
  expect(new Set(comparisons.map(({ packets }) => packets.works)).size).toBe(1);
  const routers = comparisons[0]?.trace.forward.paths.map(({ steps }) =>
    steps.find(({ kind }) => kind === "router"),
  );
  expect(routers).toMatchObject([{ route: { tie: "unspecified" } }, { route: { tie: "unspecified" } }]);
});

it("crosses a spine switch only from an interconnection gateway to a registered port with flows", async () => {
  const onLeaves = [createVm(1, 1, 1), createVm(1, 2, 1), createVm(2, 1, 1), createVm(2, 2, 1)];
  const onSpine = {
    ...createVm(2, 2, 1),
    name: "direct",
    mac: "02:00:00:02:03:10",
    addresses: ["10.1.1.23"],
  };
  const links = [1, 2].flatMap((n) => [
    `az${n} ls-add leaf${n}`,
    `az${n} lsp-add spine down${n}`,
    `az${n} lsp-add leaf${n} up${n}`,
    `az${n} lsp-set-type down${n} switch peer=up${n}`,
    `az${n} lsp-set-type up${n} switch peer=down${n}`,
    `az${n} lsp-set-options down${n} requested-chassis=az${n}-gw1`,
    ...onLeaves.flatMap((host) => (host.zone === `az${n}` ? hostCommands(`leaf${n}`, host) : [])),
  ]);
  await oracle.deploy({
    zones: ["az1", "az2"],
    steps: [["ic ts-add spine"], [...links, ...hostCommands("spine", onSpine)]],
    hosts: [...onLeaves, onSpine],
  });
  await expectFlow("vm1-2", "10.1.1.22");
  await expectFlow("vm2-1", "10.1.1.23");
  await expectFlow("vm1-2", "10.1.1.23", ["request", "no-neighbor"]);
  await expectFlow("direct", "10.1.1.12", ["reply", "no-neighbor"]);
  expect.soft(await listFindings(oracle, "IC0421")).toEqual(["IC0421 warning in az2"]);
  await withoutInterconnection("az1-gw2", async () => {
    await expectFlow("vm1-2", "10.1.1.22", ["request", "no-tunnel"]);
    await expectFlow("vm2-2", "10.1.1.12", ["reply", "no-tunnel"]);
  });
  await oracle.change(["az2 lsp-del vm2-1"]);
  await expectFlow("vm1-1", "10.1.1.22", ["request", "switch-port-unusable"]);
  await oracle.change(["az2 remove Logical_Switch_Port down2 options requested-chassis"]);
  await expectFlow("vm1-1", "10.1.1.22", ["request", "switch-port-unusable"]);
});
