/** Faults that only the watchers can detect, from the lost packets to `status` and the page. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { Repair } from "#test/harness/icctl/liveness/component-faults";
import { runOvnIc } from "#test/harness/programs/ic-daemon";
import { HOUR_MS } from "#test/harness/wait";
import type { AlertRow } from "./table.ts";
import { checkRow, waitForPanels, waitForRecovery, waitForValue } from "./table.ts";
import type { WatchedZones } from "./watched-zones.ts";
import { startWatchedZones } from "./watched-zones.ts";

interface TunnelRow extends AlertRow<WatchedZones> {
  /** The pairs of zones whose VMs lose their packets. */
  readonly broken: readonly string[];
  readonly state: "failed" | "degraded";
  /** The texts that `status` must print. */
  readonly texts: readonly string[];
}

/** The directions of the tunnels between three active gateways. */
const DIRECTIONS = 6;
/** A watcher probes once a second. This many probes outlast the delays of a record and of a page. */
const OBSERVED_PROBES = 30;

/** Drops the Geneve packets that match an nftables expression, after some other nftables commands. */
async function dropGeneve({ underlay }: WatchedZones, match: string, ...setUp: string[]): Promise<Repair> {
  const commands = [
    "add table bridge cut",
    "add chain bridge cut forward { type filter hook forward priority 0; }",
    ...setUp,
    `add rule bridge cut forward ${match} udp dport 6081 drop`,
  ];
  await underlay.run("nft", commands.join("; "));
  return async () => void (await underlay.run("nft", "delete table bridge cut"));
}

/** Stops all processes of a gateway, as a power failure does. */
async function powerOff(zones: WatchedZones, gateway: string): Promise<Repair> {
  const send = async (signal: NodeJS.Signals) => {
    zones.getChassis(gateway).signal(signal);
    zones.signalWatcher(gateway, signal);
  };
  await send("SIGSTOP");
  return () => send("SIGCONT");
}

async function moveTraffic({ sandbox }: WatchedZones, verb: "drain" | "undrain"): Promise<void> {
  expect(await runOvnIc(sandbox, "gateway", verb, "az1-gw1", "--yes")).toMatchObject({ status: 0 });
}

const ROWS: readonly TunnelRow[] = [
  {
    name: "a firewall on one tunnel",
    alert: "OvnIcFailed az=az2,az3 check=tunnel-down",
    broken: ["az2/az3"],
    state: "failed",
    texts: [
      "The connection between az2 and az3 has failed",
      "the tunnel between gateways az2-gw1 and az3-gw1 is down",
      "firewall",
    ],
    inject: (zones) => dropGeneve(zones, "iifname az2-gw1 oifname az3-gw1"),
  },
  {
    name: "a wrong tunnel address",
    alert: "OvnIcFailed az=az2 check=tunnel-down",
    broken: ["az1/az2", "az2/az3"],
    state: "failed",
    texts: ["the tunnels from gateway az2-gw1 to", "on az2-gw1, ovn-encap-ip is not an address of the host"],
    async inject({ getChassis }) {
      const setAddress = async (address: string) =>
        void (await getChassis("az2-gw1").vsctl(
          "set",
          "Open_vSwitch",
          ".",
          `external_ids:ovn-encap-ip=${address}`,
        ));
      await setAddress("192.168.100.99");
      return () => setAddress("192.168.100.3");
    },
  },
  {
    name: "a dead only gateway",
    alert: "OvnIcFailed az=az3 check=tunnel-down",
    broken: ["az1/az3", "az2/az3"],
    state: "failed",
    texts: ["the tunnels from gateway az3-gw1 to"],
    inject: (zones) => powerOff(zones, "az3-gw1"),
  },
  {
    name: "a drain to a firewalled standby",
    alert: "OvnIcFailed az=az1 check=tunnel-down",
    broken: ["az1/az2", "az1/az3"],
    state: "failed",
    texts: ["the tunnels from gateway az1-gw2 to", "gateway undrain az1-gw1"],
    async inject(zones) {
      const open = await dropGeneve(zones, "iifname { az2-gw1, az3-gw1 } oifname az1-gw2");
      await moveTraffic(zones, "drain");
      return () => moveTraffic(zones, "undrain").finally(open);
    },
  },
  {
    name: "a small underlay MTU",
    alert: "OvnIcDegraded az=az3 check=tunnel-drops-large-packets",
    broken: [],
    state: "degraded",
    texts: ["the tunnels from gateway az3-gw1 to", "drop large packets"],
    async inject({ underlay }) {
      await underlay.ip("link set az3-gw1 mtu 1400");
      return () => underlay.ip("link set az3-gw1 mtu 1500");
    },
  },
];

/** The deployment of the running suite. */
let zones: WatchedZones;

const readNumber = async (query: string) => Number((await zones.prometheus.query(query))[0]?.value[1] ?? 0);

/** Waits until `status` and `status --from URL` report a state and print some texts. */
async function waitForStatus(state: string, texts: readonly string[]): Promise<void> {
  for (const source of [[], ["--from", zones.monitorUrl]]) {
    const read = async (...args: string[]) =>
      (await runOvnIc(zones.sandbox, "status", ...source, ...args)).stdout;
    await waitForValue(async () => JSON.parse(await read("--json")).state, state);
    // Long lines are wrapped.
    const output = (await read()).replace(/\s+/g, " ");
    for (const text of texts) expect(output).toContain(text);
  }
}

async function waitUntilHealthy(): Promise<void> {
  await waitForValue(zones.listBrokenPairs, []);
  await waitForPanels(zones.prometheus, { Tunnels: { down: 0, unknown: 0 } });
  const { size } = zones.sandbox.azs;
  await waitForValue(() => readNumber("count(ovn_ic_tunnel_recorded)"), size * (size - 1));
  await waitForRecovery(zones.prometheus, zones.sandbox);
  await waitForStatus("healthy", [`${size === 2 ? "Both" : `All ${size}`} zones are healthy`]);
}

/** Starts a deployment for the current suite, and adds a test for each row. */
function testRows(zoneCount: 2 | 3, rows: readonly TunnelRow[]): void {
  const cleanUps: (() => unknown)[] = [];

  beforeAll(async () => {
    zones = await startWatchedZones((remove) => cleanUps.unshift(remove), zoneCount);
  }, HOUR_MS);

  beforeEach(waitUntilHealthy, HOUR_MS);

  afterAll(async () => {
    for (const remove of cleanUps) await remove();
  });

  for (const row of rows)
    it(`${row.name}: status is ${row.state} until the repair, ${row.alert} fires, and no other page`, async () => {
      const verify = async () => {
        await waitForValue(zones.listBrokenPairs, row.broken);
        await waitForStatus(row.state, row.texts);
        // Two findings of one check would be two alerts with the same text.
        expect(await readNumber('count(ALERTS{severity="critical"})')).toBe(row.state === "failed" ? 1 : 0);
      };
      await checkRow(zones.prometheus, zones, { ...row, verify });
      await waitUntilHealthy();
    });
}

describe("two zones with watchers", { concurrent: false, timeout: HOUR_MS }, () => {
  testRows(2, [
    {
      name: "a dead only gateway",
      alert: "OvnIcFailed az=az2 check=tunnel-down",
      broken: ["az1/az2"],
      state: "failed",
      texts: ["az2 has failed", "the tunnel from gateway az2-gw1 to az1-gw1 is down"],
      inject: (own) => powerOff(own, "az2-gw1"),
    },
  ]);
});

describe("three zones with watchers", { concurrent: false, timeout: HOUR_MS }, () => {
  testRows(3, ROWS);

  /** Waits until packets pass and the watchers have probed for a while, and checks that `status` blames no tunnel. */
  async function observeTraffic(): Promise<void> {
    await waitForValue(zones.listBrokenPairs, []);
    const count = () =>
      readNumber('sum(ovn_ic_tunnel_probes_received_total{gateway="az3-gw1", remote_gateway="az2-gw1"})');
    const wanted = (await count()) + OBSERVED_PROBES;
    await waitForValue(async () => (await count()) >= wanted, true);
    const { stdout } = await runOvnIc(zones.sandbox, "status");
    expect(stdout).not.toMatch(/tunnels? between|reaches no hypervisor/);
  }

  /** Drops the packets to az2-gw1 until a set element expires, and waits until the probes show the loss. */
  async function losePackets(): Promise<Repair> {
    const count = () =>
      readNumber("sum(ovn_ic_tunnel_probes_sent_total - ovn_ic_tunnel_probes_received_total)");
    const before = await count();
    const repair = await dropGeneve(
      zones,
      "oifname @ports",
      "add set bridge cut ports { type ifname; flags timeout; }",
      "add element bridge cut ports { az2-gw1 timeout 3s }",
    );
    // Each direction can have one probe in flight.
    await waitForValue(async () => (await count()) > before + DIRECTIONS, true);
    return repair;
  }

  it.each<[string, () => Promise<Repair>]>([
    ["a loss of 3 s", losePackets],
    ["a failover", () => powerOff(zones, "az1-gw1")],
    [
      "a drain",
      async () => {
        await moveTraffic(zones, "drain");
        return () => moveTraffic(zones, "undrain");
      },
    ],
    [
      "a killed watcher",
      async () => {
        zones.signalWatcher("az2-gw1", "SIGKILL");
        return () => zones.startWatcher("az2-gw1");
      },
    ],
  ])("%s: no tunnel finding and no page", async (_, inject) => {
    const startedAt = Date.now();
    const repair = await inject();
    await observeTraffic().finally(repair);
    await waitUntilHealthy();
    const listSince = (selector: string) =>
      zones.prometheus.listAlerts(`max_over_time(${selector}[${Date.now() - startedAt}ms])`);
    expect(await listSince('ovn_ic_fault{check=~"tunnel-.*|hypervisors-unreachable"}')).toEqual([]);
    expect(await listSince('ALERTS{severity="critical", alertstate="firing"}')).toEqual([]);
  });
});
