/** Checks with real packets that a router does not stay on a switch that only has the name of its deleted switch. */
import { beforeAll, expect, it } from "vitest";
import { syncZone } from "#core/sync/pass/sync-zone";
import type { PacketHost } from "#test/harness/packets/packet-oracle";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { BIN_DIRECTORY } from "#test/harness/programs/built-programs";
import { runProgram } from "#test/harness/programs/ic-daemon";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";

const ZONES = ["az1", "az2"];

let oracle: PacketOracle;
beforeAll(async () => {
  oracle = await PacketOracle.start("23.03.1");
  return () => oracle.stop();
}, INSTALL_TIMEOUT_MS);

/** Returns the VM of a router in zone `n`. Its network is 10.0.`id`.0/24. */
function createVm(router: string, n: number, id: number): PacketHost {
  return {
    name: router,
    zone: `az${n}`,
    chassis: `az${n}-gw1`,
    mac: `02:00:00:00:0${id}:10`,
    addresses: [`10.0.${id}.10`],
    gatewayMac: `02:00:00:00:0${id}:01`,
  };
}

/** Adds a VM with its router, and attaches the router to ts1 with the address 169.254.1.`id`. */
function attachCommands(
  { name, zone, chassis, mac, addresses, gatewayMac }: PacketHost,
  id: number,
): string[] {
  const connect = (logicalSwitch: string, macAndNetwork: string) => {
    const port = `${logicalSwitch}-${name}`;
    return [
      `lrp-add lr-${name} lrp-${port} ${macAndNetwork}`,
      `lsp-add ${logicalSwitch} ${port}`,
      `set Logical_Switch_Port ${port} type=router addresses=router options:router-port=lrp-${port}`,
    ];
  };
  return [
    `lr-add lr-${name}`,
    `ls-add ls-${name}`,
    ...connect(`ls-${name}`, `${gatewayMac} 10.0.${id}.1/24`),
    `lsp-add ls-${name} ${name}`,
    `lsp-set-addresses ${name} '${mac} ${addresses.join(" ")}'`,
    ...connect("ts1", `02:00:01:00:00:0${id} 169.254.1.${id}/24`),
    `lrp-set-gateway-chassis lrp-ts1-${name} ${chassis}`,
  ].map((command) => `${zone} ${command}`);
}

it("a cron zone that misses the deletion of a switch exchanges no packets with the new tenant until it is attached again", async () => {
  const { lab } = oracle;
  const [old, remote, local] = [createVm("old", 2, 1), createVm("remote", 1, 2), createVm("local", 2, 3)];
  await oracle.deploy({ zones: ZONES, steps: [], hosts: [old, remote, local] });
  await lab.stopControllers();
  const runJobs = async (...zones: string[]) => {
    for (const zone of zones) {
      await oracle.waitForFlows(ZONES);
      await syncZone({ environment: lab.sandbox.env, zone, mode: "cron", cronInterval: 60 });
    }
    await oracle.waitForFlows(ZONES);
  };
  const findReceiver = async (from: PacketHost, { addresses: [to = ""] }: PacketHost) =>
    (await oracle.send({ from: from.name, to, protocol: "icmp" })).request?.host;
  /** Sends a packet in each direction between the old router and each router of the new tenant. */
  const listReceivers = async () => [
    await findReceiver(old, remote),
    await findReceiver(remote, old),
    await findReceiver(old, local),
    await findReceiver(local, old),
  ];
  const runShell = (script: string) =>
    runProgram(["sh", "-c", script], {
      ...process.env,
      ...lab.sandbox.env,
      PATH: `${BIN_DIRECTORY}:${lab.sandbox.env["PATH"]}`,
    });

  await lab.run(["ic ts-add ts1"]);
  await runJobs(...ZONES);
  await lab.run(attachCommands(old, 1));
  await runJobs(...ZONES, ...ZONES);

  await lab.run(["ic ts-del ts1", "ic ts-add ts1"]);
  await runJobs("az1");
  await lab.run([...attachCommands(remote, 2), ...attachCommands(local, 3)]);
  await runJobs(...ZONES, ...ZONES);
  expect(await findReceiver(remote, local)).toBe("local");
  expect(await listReceivers()).toEqual([undefined, undefined, undefined, undefined]);

  await lab.run([
    "az2 lr-route-add lr-old 10.0.2.0/24 169.254.1.2",
    "az2 lr-route-add lr-old 10.0.3.0/24 169.254.1.3",
    "az1 lr-route-add lr-remote 10.0.1.0/24 169.254.1.1",
    "az2 lr-route-add lr-local 10.0.1.0/24 169.254.1.1",
  ]);
  await oracle.waitForFlows(ZONES);
  expect(await listReceivers()).toEqual([undefined, undefined, undefined, undefined]);

  const { stdout } = await runShell("ovn-icctl doctor");
  const [keep = ""] = /ovn-icctl attach .*/.exec(stdout) ?? [];
  expect(keep, stdout).not.toBe("");
  const attached = await runShell(keep);
  expect(attached.status, attached.stdout + attached.stderr).not.toBe(1);
  await runJobs("az2", ...ZONES);
  expect(await listReceivers()).toEqual(["remote", "old", "local", "old"]);
});
