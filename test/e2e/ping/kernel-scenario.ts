/**
 * The part of `kernel.long.test.ts` that runs in the guest. It prints its observations as one JSON object.
 *
 *     vm1 -- gw1 ==(ts1)== gw2 -- vm2
 *
 * The argument is an IPsec key. The guest is discarded afterwards, so nothing is cleaned up.
 */
import { spawnSync } from "node:child_process";
import { programCommand } from "#test/harness/programs/built-programs";
import { waitUntil } from "#test/harness/wait";
import type { Chassis } from "../chassis.ts";
import { addTopology, isReachable, startControllers, startDataplaneZones, waitForFlows } from "../zones.ts";

/** The outcome of one step. */
export interface KernelObservation {
  /** Whether vm1 reaches vm2. */
  readonly hasTraffic: boolean;
  /** The exit status of `gateway ping --json` on gw1. */
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

const OUTBOUND = "src 192.168.100.1 dst 192.168.100.2";
const INBOUND = "src 192.168.100.2 dst 192.168.100.1";
const PING = [...programCommand("ovn-icctl"), "gateway", "ping", "--json"];
const PLACES = [
  ["gw1", "az1", true],
  ["gw2", "az2", true],
] as const;

const { sandbox, underlay, chassis } = await startDataplaneZones(PLACES, () => {}, {}, "system");
const [gw1, gw2] = [...chassis.values()] as [Chassis, Chassis];
await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
for (const n of [1, 2]) await addTopology(sandbox, n, [`gw${n}`]);
const vm1 = await gw1.addVm("vm1", "aa:aa:aa:aa:01:10", "10.0.1.10", "10.0.1.1");
await gw2.addVm("vm2", "aa:aa:aa:aa:02:10", "10.0.2.10", "10.0.2.1");
await startControllers(sandbox);
await waitForFlows(sandbox, [gw1, gw2]);

const observations: Record<string, KernelObservation> = {};
const waitForTraffic = () => waitUntil(() => isReachable(vm1, "10.0.2.10"), "vm1 reaches vm2");

async function observe(step: string, command = PING): Promise<void> {
  const [file = "", ...args] = gw1.namespace.inside(command);
  const env = { ...gw1.env, OVN_IC_SB_DB: sandbox.icSb };
  const { status, stdout, stderr } = spawnSync(file, args, { env, encoding: "utf8" });
  observations[step] = { hasTraffic: await isReachable(vm1, "10.0.2.10"), status, stdout, stderr };
  console.error(`${step}: exit status ${status}`);
}

await waitForTraffic();
await observe("working");

await underlay.ip("link set gw2 nomaster");
await observe("cut");
await underlay.ip("link set gw2 master underlay");
await waitForTraffic();

await gw1.namespace.ip("route add unreachable 192.168.100.2");
await observe("no route");

await gw1.namespace.ip(
  "addr add 192.168.100.101/24 dev br-phys",
  "route replace 192.168.100.2 dev br-phys src 192.168.100.101",
);
await observe("wrong source");
await gw1.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-set-local-ip=true");
await waitForTraffic();

// Static policies and keys replace ovs-monitor-ipsec and the IKE daemon, which are slow in an emulator.
for (const [zone, gateway, direction] of [
  ["az1", gw1, OUTBOUND],
  ["az2", gw2, INBOUND],
] as const) {
  await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "ipsec=true"], zone);
  await waitUntil(async () => (await gateway.vsctl("show")).includes("remote_name"), "the tunnel has IPsec");
  await gateway.namespace.ip(`xfrm policy add ${direction} proto udp dport 6081 dir out tmpl proto esp`);
}
await waitForFlows(sandbox, [gw1, gw2]);

async function addAssociation(direction: string, spi: number): Promise<void> {
  const cipher = `aead rfc4106(gcm(aes)) 0x${process.argv[2]} 128`;
  for (const { namespace } of [gw1, gw2])
    await namespace.ip(`xfrm state add ${direction} proto esp spi ${spi} ${cipher}`);
}

await addAssociation(OUTBOUND, 1001);
// An IKE daemon reserves an SPI like this before the negotiation completes.
await gw1.namespace.ip(`xfrm state allocspi ${INBOUND} proto esp`);
await observe("IPsec incomplete");

await addAssociation(INBOUND, 1002);
await waitForTraffic();
await observe("IPsec working", [...PING, "--mtu"]);

await underlay.ip("link set gw2 nomaster");
await observe("IPsec cut");
await observe("no capability", ["setpriv", "--bounding-set=-net_admin", ...PING]);
await observe("other namespace", ["unshare", "--net", ...PING]);

process.stdout.write(JSON.stringify(observations), () => process.exit(0));
