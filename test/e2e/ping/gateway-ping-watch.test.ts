/**
 * `gateway ping --watch` on az1-gw1, with real packets on dummy devices. Two tenants, ts1 and ts2, share the
 * tunnel to az2-gw1. `npm run test:long` runs every scenario on both OVN releases.
 */
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { startProxy } from "#client/test/fixtures/proxy";
import { PING_METRICS } from "#commands/icctl/subcommands/gateway/ping-metrics";
import { parseTunnelRecord, TUNNEL_RECORD_KEY } from "#core/model/gateways/tunnel-record";
import type { DummyChassis } from "#test/harness/packets/dummy-chassis";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { transitCommands, twoZoneDeployment } from "#test/harness/packets/topology";
import { PingWatcher } from "#test/harness/ping/ping-watcher";
import { ProbeUnderlay } from "#test/harness/ping/probe-underlay";
import { OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { runOrThrow } from "#test/harness/programs/process";
import { expectEventually, waitUntil } from "#test/harness/wait";
import { WriteRecorder } from "#test/harness/write-recorder";

const RUNS_ALL_SCENARIOS = process.env.OVSDB_TEST_ALL_PINGS !== undefined;
const RELEASES: readonly OvnRelease[] = ["23.03.1", "sid"];

describe.each(RELEASES)("gateway ping --watch on OVN %s", (release) => {
  let oracle: PacketOracle;
  let underlay: ProbeUnderlay;
  let gateway: DummyChassis;
  let watcher: PingWatcher;

  /** Defines a scenario. `npm run test:all` runs the scenario only on `quickRelease`. */
  function scenario(title: string, quickRelease: OvnRelease | null, run: () => Promise<void>): void {
    if (RUNS_ALL_SCENARIOS || quickRelease === release) it(title, run);
  }

  const waitForTunnel = (state: string, pingWatcher = watcher) =>
    pingWatcher.waitForStates("probing", { "az2-gw1": state });
  const ofctl = (...args: string[]) => runOrThrow(["ovs-ofctl", "-OOpenFlow15", ...args], gateway.env);
  const listFlows = async (): Promise<string[]> =>
    (await ofctl("dump-flows", "br-int", "table=0")).match(/hard_timeout.*/g) ?? [];
  const moveCommands = (n: number, k: number, from: number, to: number) => [
    `az${n} lrp-del-gateway-chassis lr${n}-ts${k} az${n}-gw${from}`,
    `az${n} lrp-set-gateway-chassis lr${n}-ts${k} az${n}-gw${to}`,
  ];

  /** Returns the recorded state of each tunnel of az1-gw1, or null if there is no record. */
  async function readRecord(): Promise<string[] | null> {
    const args = ["--if-exists", "get", "Chassis_Private", "az1-gw1", `external_ids:${TUNNEL_RECORD_KEY}`];
    const quoted = (await oracle.lab.sandbox.run("ovn-sbctl", args, "az1")).trim();
    if (quoted === "") return null;
    const tunnels = parseTunnelRecord(JSON.parse(quoted))?.tunnels ?? [];
    return tunnels.map(({ gateway, state, cause }) => `${gateway} ${state}${cause ? " with a cause" : ""}`);
  }

  async function startWatcher(chassis: DummyChassis, icSb = oracle.lab.sandbox.icSb): Promise<PingWatcher> {
    const started = await PingWatcher.start(chassis, icSb);
    onTestFinished(() => started.stop());
    return started;
  }

  async function changeUntilTestEnds(change: readonly string[], undo: readonly string[]): Promise<void> {
    await oracle.change(change);
    onTestFinished(() => oracle.change(undo));
  }

  /** Waits for further replies, and checks that the tunnel has never been reported as down. */
  async function expectNoAlarm(replies = 3): Promise<void> {
    const wanted = (await watcher.countProbes("received")) + replies;
    await waitUntil(async () => (await watcher.countProbes("received")) >= wanted, "more replies arrive");
    // An overloaded machine can stall the simulated underlay, and the alarm is then correct. The quick run
    // therefore leaves this check to the unit test of the state machine.
    if (RUNS_ALL_SCENARIOS) expect(watcher.log).not.toContain("is down");
  }

  beforeAll(async () => {
    oracle = await PacketOracle.start(release, ["az1", "az2"]);
    const deployment = twoZoneDeployment(["ic ts-add ts2"]);
    const secondTenant = [1, 2].flatMap((n) => [
      ...transitCommands(n, 2),
      `az${n} lrp-set-gateway-chassis lr${n}-ts2 az${n}-gw1`,
    ]);
    await oracle.deploy({ ...deployment, steps: [...deployment.steps, secondTenant] });
    underlay = new ProbeUnderlay(oracle);
    gateway = oracle.getChassis("az1-gw1");
  }, INSTALL_TIMEOUT_MS);

  afterAll(async () => {
    underlay?.stop();
    await oracle?.stop();
  });

  beforeEach(async () => {
    watcher = await PingWatcher.start(gateway, oracle.lab.sandbox.icSb);
    await waitForTunnel("up");
  });

  afterEach(() => watcher.stop());

  it("exports its metrics, and removes only its own flows on SIGTERM", async () => {
    const metrics = await watcher.scrape();
    for (const name of Object.keys(PING_METRICS)) expect(metrics).toContain(`\n${name}{gateway="az1-gw1",`);
    expect(metrics).toContain('remote_az="az2",remote_gateway="az2-gw1",state="down"} 0');
    expect((await listFlows()).join("\n")).toMatch(
      /hard_timeout=10,.*nw_src=169.254.1.2,nw_dst=169.254.1.1,nw_tos=12,icmp_type=0 actions=controller\(.*\),set_field:0xffffffff->reg0,resubmit\(,0\)/,
    );
    await watcher.stop();
    expect(watcher.child.exitCode).toBe(0);
    expect(await listFlows()).toEqual([]);
    expect(await oracle.send({ from: "vm1-1", to: "10.2.1.10", protocol: "icmp" })).toMatchObject({
      works: true,
    });
  });

  for (const [from, to, quickRelease] of [
    ["az1", "az2", "23.03.1"],
    ["az2", "az1", "sid"],
  ] as const)
    scenario(`reports a cut from ${from} to ${to}, and the recovery`, quickRelease, async () => {
      const repair = underlay.cut(from, to);
      onTestFinished(repair);
      await waitForTunnel("down");
      await watcher.waitForLog("tunnel to az2-gw1 in zone az2 is down: no reply");
      await watcher.waitForLog("UDP port 6081 is open in both directions between 10.255.0.1 and 10.255.0.3");
      expect(await watcher.countProbes("received")).toBeLessThan(await watcher.countProbes("sent"));
      repair();
      await waitForTunnel("up");
    });

  scenario("records a cut and the recovery in SB, and removes the record on exit", "23.03.1", async () => {
    await expectEventually(readRecord, ["az2-gw1 up"]);
    const repair = underlay.cut("az1", "az2");
    onTestFinished(repair);
    await expectEventually(readRecord, ["az2-gw1 down with a cause"]);
    repair();
    await expectEventually(readRecord, ["az2-gw1 up"]);
    await watcher.stop();
    expect(await readRecord()).toBeNull();
    expect(watcher.log).not.toContain("cannot update the record");
  });

  scenario("writes only its record to SB, and nothing to IC-SB", "sid", async () => {
    const recorder = new WriteRecorder();
    await watcher.stop();
    // ovn-controller follows ovn-remote too, and would write through the proxy. Its flows stay installed.
    await gateway.killController();
    onTestFinished(async () => {
      await gateway.setExternalId("ovn-remote", gateway.zone.sb);
      await gateway.startController();
      await oracle.change([]);
    });
    await gateway.setExternalId("ovn-remote", await recorder.intercept(gateway.zone.sb));
    watcher = await PingWatcher.start(gateway, await recorder.intercept(oracle.lab.sandbox.icSb));
    await waitForTunnel("up");
    await waitUntil(async () => (await watcher.scrape()).includes('remote_az="az2"'), "IC-SB is loaded");
    await expectEventually(readRecord, ["az2-gw1 up"]);
    await watcher.stop();
    recorder.expectNoWrites(TUNNEL_RECORD_KEY);
  });

  scenario("stays up when only IPv6 of the second tenant works", "sid", async () => {
    await changeUntilTestEnds(
      ["az2 lrp-set-enabled lr2-ts1 disabled", "az2 acl-add ts2 to-lport 100 ip4 drop"],
      ["az2 lrp-set-enabled lr2-ts1 enabled", "az2 acl-del ts2"],
    );
    await expectNoAlarm();
    expect((await listFlows()).join("\n")).toContain("ipv6_src=fd99:2::2");
  });

  scenario("reports unknown when local ACLs drop all probes", null, async () => {
    await changeUntilTestEnds(
      [1, 2].map((k) => `az1 acl-add ts${k} from-lport 100 ip drop`),
      [1, 2].map((k) => `az1 acl-del ts${k}`),
    );
    await waitForTunnel("unknown");
    await watcher.waitForLog("would not leave through tunnel port");
    expect(watcher.log).not.toContain("is down");
  });

  scenario("follows local and remote ports to other gateways", "23.03.1", async () => {
    const standby = await startWatcher(oracle.getChassis("az1-gw2"));
    await standby.waitForStates("standby");
    await standby.waitForLog("az1-gw2 is on standby and not probing");
    await changeUntilTestEnds(moveCommands(2, 1, 1, 2), moveCommands(2, 1, 2, 1));
    await watcher.waitForStates("probing", { "az2-gw1": "up", "az2-gw2": "up" });
    await changeUntilTestEnds(
      [1, 2].flatMap((k) => moveCommands(1, k, 1, 2)),
      [1, 2].flatMap((k) => moveCommands(1, k, 2, 1)),
    );
    await standby.waitForStates("probing", { "az2-gw1": "up", "az2-gw2": "up" });
    await watcher.waitForStates("standby");
    await expectEventually(readRecord, null);
    await watcher.waitForLog("tunnel to az2-gw1 in zone az2 is no longer probed");
  });

  scenario("reports unknown while a failover has not reached IC-SB", null, async () => {
    const standby = await startWatcher(oracle.getChassis("az1-gw2"));
    await oracle.lab.stopControllers();
    onTestFinished(async () => {
      await oracle.lab.startControllers(() => "ovn-ic-tools");
      await oracle.change(moveCommands(1, 1, 2, 1));
    });
    await oracle.lab.run(moveCommands(1, 1, 1, 2));
    await standby.waitForLog("bound to az1-gw2 in SB, but to az1-gw1 in IC-SB");
    await waitForTunnel("unknown", standby);
    await expectNoAlarm();
  });

  scenario("reports unknown during a restart of ovs-vswitchd, and resumes", "sid", async () => {
    // Without ovn-controller, the restarted bridge has no flows.
    await gateway.killController();
    await gateway.killSwitch();
    await watcher.waitForStates("unknown", { "az2-gw1": "unknown" });
    expect((await fetch(`http://${watcher.address}/readyz`)).status).toBe(503);
    await gateway.startSwitch();
    await gateway.setNeighbors([oracle.getChassis("az2-gw1")]);
    await watcher.waitForLog("would not leave through");
    await gateway.startController();
    await oracle.change([]);
    await expectNoAlarm(1);
  });

  scenario("reports unknown while ovs-vswitchd is frozen", null, async () => {
    gateway.signalSwitch("SIGSTOP");
    await watcher
      .waitForStates("unknown", { "az2-gw1": "unknown" })
      .finally(() => gateway.signalSwitch("SIGCONT"));
    await expectNoAlarm(1);
  });

  scenario("reports unknown while an SB on a Unix socket is frozen", "23.03.1", async () => {
    const pid = oracle.lab.sandbox.processes.get("az1/sb")?.pid;
    if (pid == null) throw new Error("the SB of az1 is not running");
    process.kill(pid, "SIGSTOP");
    onTestFinished(() => void process.kill(pid, "SIGCONT"));
    await watcher.waitForStates("unknown", { "az2-gw1": "unknown" });
    await watcher.waitForLog("cannot probe: cannot read the zone's SB");
    process.kill(pid, "SIGCONT");
    await waitForTunnel("up");
  });

  scenario("reports unknown while ovn-remote is unusable", null, async () => {
    for (const remote of ["unix:/nonexistent", "invalid"]) {
      await gateway.setExternalId("ovn-remote", remote);
      await watcher.waitForStates("unknown", { "az2-gw1": "unknown" });
      await watcher.waitForLog("cannot probe: cannot read the zone's SB");
      await gateway.setExternalId("ovn-remote", gateway.zone.sb);
      await waitForTunnel("up");
    }
    await oracle.change([]);
  });

  scenario("keeps the zone name when a cut also disconnects IC-SB", null, async () => {
    const proxy = await startProxy({ target: oracle.lab.sandbox.icSb });
    const second = await startWatcher(gateway, proxy.remote);
    await waitUntil(async () => (await second.scrape()).includes('remote_az="az2"'), "IC-SB is loaded");
    await proxy.stop();
    onTestFinished(underlay.cut("az1", "az2"));
    await waitForTunnel("down", second);
    await second.waitForLog(/IC-SB is unreadable.*in zone az2 is down/s);
  });

  scenario("restores a removed flow", null, async () => {
    await ofctl("del-flows", "br-int", "table=0,icmp,ip_dscp=3");
    await expectNoAlarm();
  });

  scenario("keeps its flow when a second watcher exits", null, async () => {
    const second = await startWatcher(gateway);
    await waitForTunnel("up", second);
    await second.stop();
    expect(await listFlows()).not.toEqual([]);
    await expectNoAlarm(6);
  });

  scenario("raises no alarm after a pause in which its flows expire", null, async () => {
    watcher.signal("SIGSTOP");
    await expectEventually(listFlows, []);
    watcher.signal("SIGCONT");
    await expectNoAlarm();
  });

  scenario("leaves no flow after SIGKILL", null, async () => {
    expect(await listFlows()).not.toEqual([]);
    await watcher.kill();
    await expectEventually(listFlows, []);
  });
});

it.each([
  [["--watch", "--zone=az2"], "cannot be used with option '--zone"],
  [["--watch", "--mtu"], "cannot be used with"],
  [["--metrics-listen=0"], "require --watch"],
  [["--watch"], "cannot connect to Open vSwitch"],
])("rejects gateway ping %j on a host without Open vSwitch", async (args, message) => {
  const result = await runProgram([...OVN_ICCTL_COMMAND, "gateway", "ping", ...args], {
    ...process.env,
    OVS_RUNDIR: "/nonexistent",
  });
  expect(result).toMatchObject({ status: 1, stderr: expect.stringContaining(message) });
});
