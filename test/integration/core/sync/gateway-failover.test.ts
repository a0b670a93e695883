/**
 * When a port moves to another gateway, the change must reach the other zone. This must work even during
 * database outages, under load, and when the active controller dies.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { DATABASE_NAMES } from "#core/model/tables/databases";
import type { Sandbox, SandboxProcess } from "#sandbox/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { getSandboxRemotes } from "#test/harness/databases/names";
import { DaemonInstance } from "#test/harness/faults/daemon-instance";
import { startZoneProxies } from "#test/harness/faults/zone-proxies";
import { programCommand } from "#test/harness/programs/built-programs";
import { expectEventually, WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import type { TestController } from "#test/harness/zones/zones";
import {
  createTestController,
  listAdvertisedRoutes,
  selectRows,
  settle,
  startTwoZones,
} from "#test/harness/zones/zones";

/** The transit port of az1. */
const PORT = "ts1-az1";

const deadline = () => AbortSignal.timeout(WAIT_TIMEOUT_MS);

function addGateway(sandbox: Sandbox, name: string, ip: string): Promise<string> {
  const words = joinCtlCommands(
    `chassis-add ${name} geneve ${ip}`,
    `set Chassis ${name} other_config:is-interconn=true`,
  );
  return sandbox.run("ovn-sbctl", words, "az1");
}

/** Binds the port to a gateway in az1's SB, as ovn-controller does when it claims the port. */
function moveGatewayPort(sandbox: Sandbox, gateway: string): Promise<string> {
  const words = joinCtlCommands(`--id=@c get Chassis ${gateway}`, "set Port_Binding cr-lr1-ts1 chassis=@c");
  return sandbox.run("ovn-sbctl", words, "az1");
}

/** Waits until az2's SB binds the port to a gateway. */
async function waitForGatewayInAz2(sandbox: Sandbox, gateway: string): Promise<void> {
  const sbctl = (...words: string[]) => sandbox.run("ovn-sbctl", ["--timeout=60", ...words], "az2");
  const uuid = await sbctl("wait-until", "Chassis", gateway, "--", "get", "Chassis", gateway, "_uuid");
  await sbctl("wait-until", "Port_Binding", PORT, `chassis=${uuid.trim()}`);
}

async function publishedGateway(sandbox: Sandbox) {
  const ports = await selectRows(sandbox, "ic.sb", "Port_Binding", "logical_port,gateway");
  return ports.find(([name]) => name === PORT)?.[1];
}

function getProcess(sandbox: Sandbox, name: string): SandboxProcess {
  const found = sandbox.processes.get(name);
  if (found === undefined) throw new Error(`the sandbox has no process ${name}`);
  return found;
}

/** Returns the path of the IC-SB server's database file or control socket. */
function icSbPath(sandbox: Sandbox, extension: "db" | "ctl"): string {
  const remote = getSandboxRemotes(sandbox).get("ic.sb") ?? "";
  return remote.replace(/^unix:(.*)\.sock$/, `$1.${extension}`);
}

/** Returns the reconciler name for each work item that a controller has committed. */
function listWritingReconcilers({ written }: TestController): string[] {
  return written.flatMap(({ parts }) => parts.map(({ item: unit }) => unit.reconciler.name));
}

/** Starts two zones that are in sync. The transit port of az1 is bound to gw1 and can move to gw1b. */
async function startZonesWithBackupGateways() {
  const problems: string[] = [];
  const options = { onProblem: ({ text }: { text: string }) => problems.push(text) };
  const zones = await startTwoZones(options, {}, options);
  const { sandbox, az1, az2, nbctl, settled } = zones;
  await addGateway(sandbox, "gw1b", "10.255.0.11");
  const gateways = ["gw1", "gw1b"].map((name) => `lrp-set-gateway-chassis lr1-ts1 ${name}`);
  await nbctl("az1", "--wait=sb", ...joinCtlCommands(...gateways));
  await moveGatewayPort(sandbox, "gw1");
  await settled();
  await waitForGatewayInAz2(sandbox, "gw1");
  az1.written.length = 0;
  az2.written.length = 0;
  return { ...zones, problems };
}

/** Opens a proxy to each database of a zone, so that a test can stall single connections. */
async function startProxies(sandbox: Sandbox, zone: "az1" | "az2") {
  const zoneProxies = await startZoneProxies(
    zone,
    (database) => getSandboxRemotes(sandbox).get(database) ?? "",
  );
  onTestFinished(() => zoneProxies.stop());
  return zoneProxies;
}

/** Starts a controller that connects through proxies, and waits until it reaches `state`. */
async function startInstance(
  sandbox: Sandbox,
  zone: "az1" | "az2",
  state: "active" | "standby",
  options: Parameters<typeof createTestController>[2] = {},
) {
  const zoneProxies = await startProxies(sandbox, zone);
  const instance = createTestController(sandbox, zone, { ...options, remotes: zoneProxies.remotes });
  instance.start();
  await instance.waitUntil(
    () => (state === "active" ? instance.settled : instance.state === state),
    deadline(),
  );
  instance.written.length = 0;
  return { instance, proxies: zoneProxies.proxies };
}

/** Starts a daemon for az1 that connects through proxies, and waits until it reaches the given state. */
async function startDaemon(
  sandbox: Sandbox,
  command: string | readonly string[],
  state: "active" | "standby",
) {
  const { remotes, proxies } = await startProxies(sandbox, "az1");
  const daemon = new DaemonInstance(remotes, sandbox.dir, { command: [command].flat() });
  onTestFinished(() => daemon.kill());
  await daemon.waitForState(state);
  return { daemon, proxies };
}

describe("while a northbound database is down", () => {
  const outages = [[["ic-nb"]], [["az1/nb", "az2/nb"]], [["ic-nb", "az1/nb", "az2/nb"]]];

  it.each(outages)("%s stopped: a move reaches the other zone", async (servers) => {
    const { sandbox, az1, az2 } = await startZonesWithBackupGateways();
    for (const name of servers) await getProcess(sandbox, name).stop();
    for (const zone of [az1, az2]) await zone.waitUntil(() => zone.state === "connecting", deadline());
    await moveGatewayPort(sandbox, "gw1b");
    await waitForGatewayInAz2(sandbox, "gw1b");
  });

  it.each(outages)(
    "%s stopped before the controllers start: a move reaches the other zone",
    async (servers) => {
      const { sandbox, az1, az2 } = await startZonesWithBackupGateways();
      await Promise.all([az1.close(), az2.close()]);
      for (const name of servers) await getProcess(sandbox, name).stop();
      await moveGatewayPort(sandbox, "gw1b");
      const restarted = ["az1", "az2"].map((zone) => createTestController(sandbox, zone));
      for (const zone of restarted) zone.start();
      await waitForGatewayInAz2(sandbox, "gw1b");

      for (const name of servers) await getProcess(sandbox, name).start();
      await settle(sandbox, ...restarted);
      expect(restarted.map(listWritingReconcilers)).toEqual([["gateway-moves"], ["gateway-moves"]]);
    },
  );

  it("a move to a new gateway reaches the other zone, and a removed gateway stays until IC-NB is back", async () => {
    const { sandbox, az1, az2, sbctl, settled } = await startZonesWithBackupGateways();
    const icNb = getProcess(sandbox, "ic-nb");
    await icNb.stop();
    for (const zone of [az1, az2]) await zone.waitUntil(() => zone.state === "connecting", deadline());
    await sbctl("az1", "chassis-del", "gw1");
    await addGateway(sandbox, "gw1d", "10.255.0.13");
    await moveGatewayPort(sandbox, "gw1d");
    await waitForGatewayInAz2(sandbox, "gw1d");
    expect(await selectRows(sandbox, "ic.sb", "Gateway", "name")).toContainEqual(["gw1"]);

    await icNb.start();
    await settled();
    expect(await selectRows(sandbox, "az2.sb", "Chassis", "name")).not.toContainEqual(["gw1"]);
  });

  it("a move is published again if IC-SB restarts without it", async () => {
    const { sandbox, az1 } = await startZonesWithBackupGateways();
    await getProcess(sandbox, "ic-nb").stop();
    await az1.waitUntil(() => az1.state === "connecting", deadline());
    const beforeMove = readFileSync(icSbPath(sandbox, "db"));
    await moveGatewayPort(sandbox, "gw1b");
    await waitForGatewayInAz2(sandbox, "gw1b");

    await getProcess(sandbox, "ic-sb").stop();
    writeFileSync(icSbPath(sandbox, "db"), beforeMove);
    await getProcess(sandbox, "ic-sb").start();
    await expectEventually(() => publishedGateway(sandbox), "gw1b");
    await waitForGatewayInAz2(sandbox, "gw1b");
  });

  it("a move that a read-only IC-SB refuses is retried steadily until IC-SB accepts it", async () => {
    const { sandbox, az1 } = await startZonesWithBackupGateways();
    await az1.close();
    await getProcess(sandbox, "ic-nb").stop();
    const appctl = (...words: string[]) =>
      sandbox.run("ovs-appctl", ["-t", icSbPath(sandbox, "ctl"), ...words]);
    await appctl("ovsdb-server/set-active-ovsdb-server", "unix:missing");
    await appctl("ovsdb-server/connect-active-ovsdb-server");
    await moveGatewayPort(sandbox, "gw1b");
    let refusals = 0;
    const instance = createTestController(sandbox, "az1", { onRejected: () => refusals++ });
    instance.start();
    // If the retries used the scheduler's normal backoff, 11 attempts would not fit before the deadline.
    await instance.waitUntil(() => refusals >= 11, deadline());
    await appctl("ovsdb-server/disconnect-active-ovsdb-server");
    await waitForGatewayInAz2(sandbox, "gw1b");
  });

  it("a remote port with requested-chassis keeps its chassis", async () => {
    const { sandbox, az2, nbctl, settled } = await startZonesWithBackupGateways();
    await nbctl("az2", "set", "Logical_Switch_Port", PORT, "options:requested-chassis=gw1");
    await settled();
    await getProcess(sandbox, "az2/nb").stop();
    await moveGatewayPort(sandbox, "gw1b");
    await az2.waitUntil(() => az2.view.icSbIndexes.portByName.get(PORT)?.gateway === "gw1b", deadline());
    await getProcess(sandbox, "az2/nb").start();
    await settled();
    expect(listWritingReconcilers(az2)).toEqual([]);
  });
});

it("a move made while IC-SB is down reaches the other zone when IC-SB returns", async () => {
  const { sandbox } = await startZonesWithBackupGateways();
  await getProcess(sandbox, "ic-sb").stop();
  await moveGatewayPort(sandbox, "gw1b");
  await getProcess(sandbox, "ic-sb").start();
  await waitForGatewayInAz2(sandbox, "gw1b");
});

it("50 moves in a row take one write each per zone and bypass the scheduler's dampening", async () => {
  const { sandbox, az1, az2, settled, problems } = await startZonesWithBackupGateways();
  for (let move = 0; move < 50; move++) {
    const gateway = move % 2 === 0 ? "gw1b" : "gw1";
    await moveGatewayPort(sandbox, gateway);
    await waitForGatewayInAz2(sandbox, gateway);
  }
  await settled();
  const expected = Array(50).fill("gateway-moves");
  expect([listWritingReconcilers(az1), listWritingReconcilers(az2), problems]).toEqual([
    expected,
    expected,
    [],
  ]);
});

it("each of 1100 moves is written once, and a port that the server has skipped is planned again", async () => {
  const { sandbox, az1, az2 } = await startZonesWithBackupGateways();
  // The controller of az1 would delete the ports.
  await az1.close();
  const { icSb } = az2.connections;
  const zone = az2.view.icSbIndexes.portByName.get(PORT)?.availability_zone ?? "";
  const names = Array.from({ length: 1100 }, (_, i) => `p${i}`);
  await icSb.replica.transact((txn) => {
    for (const [i, logical_port] of names.entries())
      txn.insert("Port_Binding", {
        logical_port,
        transit_switch: "ts1",
        availability_zone: zone,
        tunnel_key: 100 + i,
        gateway: "gw1",
      });
  });
  await az2.waitUntil(
    () => names.every((name) => az2.view.sbIndexes.portByName.get(name)?.chassis),
    deadline(),
  );
  await az2.close();
  const rejected: string[] = [];
  const { instance, proxies } = await startInstance(sandbox, "az2", "active", {
    onRejected: ({ parts }, { status }) => rejected.push(...parts.map(({ item }) => `${status} ${item.key}`)),
  });

  // The controller plans the moves without the change to p7.
  const transactions = vi.spyOn(instance.connections.sb, "transaction").mock.calls;
  proxies.sb.stall();
  await sandbox.run("ovn-sbctl", ["clear", "Port_Binding", "p7", "chassis"], "az2");
  await instance.connections.icSb.replica.transact((txn) => {
    for (const { _uuid, logical_port } of [...txn.rows("Port_Binding")])
      if (names.includes(logical_port)) txn.update("Port_Binding", _uuid, { gateway: "gw1b" });
  });
  await instance.waitUntil(() => transactions.length >= 2, deadline());
  expect(instance.settled).toBe(false);
  proxies.sb.resume();
  await instance.waitUntil(() => instance.settled, deadline());
  const written = instance.written.flatMap(({ parts }) =>
    parts.map(({ item }) => `${item.reconciler.name} ${item.key}`),
  );
  expect(written.sort()).toEqual(names.map((name) => `gateway-moves ${name}`).sort());
  expect(rejected).toEqual(["tryAgain p7"]);
  const chassis = instance.view.sbIndexes.chassisByName.get("gw1b")?._uuid;
  expect(instance.view.sbIndexes.portByChassis.find(chassis)).toHaveLength(names.length);
});

it("a move is applied while a transaction that learns routes is unanswered", async () => {
  const { sandbox, az2, nbctl } = await startZonesWithBackupGateways();
  await az2.close();
  const { instance, proxies } = await startInstance(sandbox, "az2", "active");
  proxies.nb.stall();
  await nbctl("az1", "lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.9");
  await instance.waitUntil(() => instance.status.queueLength > 0, deadline());
  await moveGatewayPort(sandbox, "gw1b");
  await waitForGatewayInAz2(sandbox, "gw1b");
  expect(listWritingReconcilers(instance)).not.toContain("learned-routes");
});

describe("a standby", () => {
  it("publishes and applies a move while the active instances hang and keep their locks", async () => {
    const { sandbox, az1, az2 } = await startZonesWithBackupGateways();
    await Promise.all([az1.close(), az2.close()]);
    const standbys = [];
    for (const zone of ["az1", "az2"] as const) {
      const { proxies } = await startInstance(sandbox, zone, "active");
      standbys.push((await startInstance(sandbox, zone, "standby")).instance);
      for (const name of DATABASE_NAMES) proxies[name].stall();
    }
    for (const gateway of ["gw1b", "gw1"]) {
      await moveGatewayPort(sandbox, gateway);
      await waitForGatewayInAz2(sandbox, gateway);
    }
    expect(standbys.map(({ state }) => state)).toEqual(["standby", "standby"]);
  });

  it("is not overwritten by an active instance whose SB connection is stalled", async () => {
    const { sandbox, az1, az2 } = await startZonesWithBackupGateways();
    await az1.close();
    const { instance: active, proxies } = await startInstance(sandbox, "az1", "active");
    const { instance: standby } = await startInstance(sandbox, "az1", "standby");
    proxies.sb.stall();
    await moveGatewayPort(sandbox, "gw1b");
    await active.waitUntil(
      () => active.view.icSbIndexes.portByName.get(PORT)?.gateway === "gw1b",
      deadline(),
    );
    proxies.sb.resume();
    await settle(sandbox, active, az2);
    expect([listWritingReconcilers(active), listWritingReconcilers(standby)]).toEqual([
      [],
      ["gateway-moves"],
    ]);
  });

  it("with a stalled SB connection does not overwrite a newer move", async () => {
    const { sandbox, settled } = await startZonesWithBackupGateways();
    const { instance: stale, proxies } = await startInstance(sandbox, "az1", "standby");
    const sync = vi.spyOn(stale.connections.sb.client, "sync");
    proxies.sb.stall();
    await moveGatewayPort(sandbox, "gw1b");
    await waitUntil(() => sync.mock.calls.length > 0, "the standby checks SB before it writes gw1");
    proxies.sb.resume();
    await sync.mock.results[0]?.value;
    await settled();
    expect([await publishedGateway(sandbox), listWritingReconcilers(stale)]).toEqual(["gw1b", []]);
  });

  it("writes nothing while it is paused", async () => {
    const { sandbox, az1 } = await startZonesWithBackupGateways();
    await az1.close();
    const { proxies } = await startInstance(sandbox, "az1", "active");
    const { instance: paused } = await startInstance(sandbox, "az1", "standby");
    paused.pause();
    for (const name of DATABASE_NAMES) proxies[name].stall();
    await moveGatewayPort(sandbox, "gw1b");
    // Start a second standby controller later. If the paused controller could still write gateway changes, it
    // would write this change before the second standby controller.
    await startInstance(sandbox, "az1", "standby");
    await waitForGatewayInAz2(sandbox, "gw1b");
    expect(listWritingReconcilers(paused)).toEqual([]);
  });

  it.each([
    ["OVN's controller", "ovn-ic"],
    ["this controller", programCommand("ovn-ic")],
  ])("publishes a move while %s is stopped, and the move stays when it continues", async (_name, command) => {
    const { sandbox, az1, nbctl } = await startZonesWithBackupGateways();
    await az1.close();
    const { daemon: active } = await startDaemon(sandbox, command, "active");
    const { daemon: standby } = await startDaemon(sandbox, programCommand("ovn-ic"), "standby");
    active.signal("SIGSTOP");
    await moveGatewayPort(sandbox, "gw1b");
    await waitForGatewayInAz2(sandbox, "gw1b");
    await waitUntil(
      () => readFileSync(standby.logFile, "utf8").includes(`port ${PORT} moved to gateway "gw1b"`),
      "the standby logs it",
    );

    active.signal("SIGCONT");
    await nbctl("az1", "lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.9");
    await waitUntil(
      async () => (await listAdvertisedRoutes(sandbox)).some((route) => route.startsWith("172.16.0.0/16")),
      "the active instance has caught up",
    );
    expect(await publishedGateway(sandbox)).toBe("gw1b");
  });

  it("writes a move only once if OVN's controller has a stalled SB connection and reverts it", async () => {
    const { sandbox, az1 } = await startZonesWithBackupGateways();
    await az1.close();
    const { proxies } = await startDaemon(sandbox, "ovn-ic", "active");
    await sandbox.run("ovn-nbctl", ["lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.9"], "az1");
    await waitUntil(
      async () => (await listAdvertisedRoutes(sandbox, "az1")).length === 2,
      "OVN's controller works",
    );
    proxies.sb.stall();
    await moveGatewayPort(sandbox, "gw1b");
    // Start two standby controllers, one after the other. The first controller detects that its write was
    // reverted while the second controller is still waiting for its delay to expire.
    const standbys = [];
    for (let count = 0; count < 2; count++) {
      const standby = createTestController(sandbox, "az1");
      standby.start();
      standbys.push(standby);
      await standby.waitUntil(() => standby.written.length > 0, deadline());
      await expectEventually(() => publishedGateway(sandbox), "gw1");
    }
    proxies.sb.resume();
    await waitForGatewayInAz2(sandbox, "gw1b");
    expect(standbys.map(listWritingReconcilers)).toEqual([["gateway-moves"], ["gateway-moves"]]);
  });
});
