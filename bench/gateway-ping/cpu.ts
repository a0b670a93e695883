// One real gateway with 50 Geneve tunnels. The remote zones are IC-SB rows, and this process sends their replies.

import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { ECHO_REQUEST_BYTES } from "#ping/prober";
import type { CleanUp } from "#test/e2e/zones";
import { joinCtlCommands } from "#test/harness/command-line";
import { UNDERLAY_PORT } from "#test/harness/packets/dummy-chassis";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { transitCommands } from "#test/harness/packets/topology";
import { PingWatcher } from "#test/harness/ping/ping-watcher";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { printRow } from "../markdown.ts";
import { reportMiss } from "../misses.ts";

const ZONES = Array.from({ length: 50 }, (_, i) => i + 10);
const SWITCHES = Array.from({ length: 9 }, (_, i) => i + 1);
const SCRAPE_INTERVAL_SECONDS = 5;
const MAX_CPU_PERCENT = 5;
/** The offset of the inner frame, after Ethernet, IPv4, UDP, and Geneve with OVN's option. */
const INNER_OFFSET = 58;
const ETHERNET_HEADER_BYTES = 14;

/** Measures the CPU use of a watcher with working and with cut tunnels. */
export async function measureCpu(
  sampleSeconds: number,
  release: OvnRelease,
  cleanUp: CleanUp,
): Promise<void> {
  const oracle = await PacketOracle.start(release, ["az1"]);
  cleanUp(() => oracle.stop());
  const { sandbox } = oracle.lab;
  const ports = SWITCHES.flatMap((k) => [
    ...transitCommands(1, k),
    `az1 lrp-set-gateway-chassis lr1-ts${k} az1-gw1`,
  ]);
  await oracle.deploy({
    zones: ["az1"],
    hosts: [],
    steps: [SWITCHES.map((k) => `ic ts-add ts${k}`), ["az1 lr-add lr1", ...ports]],
  });
  const gateway = oracle.getChassis("az1-gw1");
  await gateway.setNeighbors(ZONES.map((n) => ({ address: `10.255.0.${n}`, mac: `02:ff:00:00:00:${n}` })));
  let isCut = false;
  gateway.interceptUnderlayFrame = (frame) => {
    if (!isCut && frame.length === INNER_OFFSET + ETHERNET_HEADER_BYTES + ECHO_REQUEST_BYTES)
      gateway.inject(UNDERLAY_PORT, createReply(frame)).catch(() => {});
    return true;
  };
  const timer = setInterval(() => gateway.pollUnderlay(), 10);
  cleanUp(() => clearInterval(timer));
  const watcher = await PingWatcher.start(gateway, sandbox.icSb);
  cleanUp(() => watcher.stop());
  const waitForAll = (state: string) =>
    watcher.waitForStates("probing", Object.fromEntries(ZONES.map((n) => [`gw${n}`, state])));
  await watcher.waitForStates("probing");
  await sandbox.run("ovn-ic-sbctl", joinCtlCommands(...ZONES.flatMap(listZoneCommands)));
  await waitForAll("up");
  printRow(`Alarms when ${ZONES.length} zones join`, `${watcher.log.split("is down").length - 1} down`);

  await sampleCpu(watcher, sampleSeconds, "all up");
  const changeSb = (i: number) => sandbox.run("ovn-nbctl", ["ls-add", `ls${i}`], "az1");
  await sampleCpu(watcher, sampleSeconds, "all up, one SB change per second", changeSb);
  isCut = true;
  const start = performance.now();
  await waitForAll("down");
  printRow("Time to detect that all tunnels are cut", `${Math.round(performance.now() - start)} ms`);
  await sampleCpu(watcher, sampleSeconds, "all down");
}

function listZoneCommands(n: number): string[] {
  return [
    `--id=@z${n} create Availability_Zone name=az${n}`,
    `--id=@e${n} create Encap type=geneve ip=10.255.0.${n} gateway_name=gw${n}`,
    `create Gateway name=gw${n} availability_zone=@z${n} encaps=@e${n}`,
    ...SWITCHES.map(
      (k) =>
        `create Port_Binding logical_port=ts${k}-lr${n} transit_switch=ts${k} availability_zone=@z${n} gateway=gw${n} tunnel_key=${n} address='"02:00:01:${n}:0${k}:01 169.254.${k}.${n}/24"'`,
    ),
  ];
}

async function sampleCpu(
  watcher: PingWatcher,
  sampleSeconds: number,
  title: string,
  eachSecond?: (i: number) => Promise<unknown>,
): Promise<void> {
  // The sum of utime, stime, cutime and cstime (proc(5)) includes child processes. A tick is 1 % of a second.
  const readTicks = () =>
    readFileSync(`/proc/${watcher.pid}/stat`, "utf8")
      .replace(/.*\) /, "")
      .split(" ")
      .slice(11, 15)
      .reduce((sum, field) => sum + Number(field), 0);
  const [sent, ticks, start] = [await watcher.countProbes("sent"), readTicks(), performance.now()];
  for (let i = 0; i < sampleSeconds; i++)
    await Promise.all([delay(1000), eachSecond?.(i), i % SCRAPE_INTERVAL_SECONDS === 0 && watcher.scrape()]);
  const seconds = (performance.now() - start) / 1000;
  const percent = (readTicks() - ticks) / seconds;
  const rate = ((await watcher.countProbes("sent")) - sent) / seconds;
  printRow(`CPU use, ${title}`, `${percent.toFixed(1)}% of a core, ${rate.toFixed(0)} probes/s`);
  if (percent > MAX_CPU_PERCENT) reportMiss(`the CPU use (${title}) exceeds ${MAX_CPU_PERCENT}% of a core`);
}

/** Converts an encapsulated IPv4 echo request to its reply. Swapping fields leaves the checksums valid. */
function createReply(request: Buffer): Buffer {
  const reply = Buffer.from(request);
  const swap = (offset: number, bytes: number) => {
    request.copy(reply, offset, offset + bytes, offset + 2 * bytes);
    request.copy(reply, offset + bytes, offset, offset + bytes);
  };
  for (const frame of [0, INNER_OFFSET]) {
    swap(frame, 6);
    swap(frame + ETHERNET_HEADER_BYTES + 12, 4);
  }
  const [portKeys, icmp] = [INNER_OFFSET - 4, INNER_OFFSET + ETHERNET_HEADER_BYTES + 20];
  swap(portKeys, 2);
  reply.writeUInt32BE((request.readUInt16BE(icmp + 2) + request.readUInt16BE(icmp)) % 0xffff, icmp);
  return reply;
}
