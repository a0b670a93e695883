/**
 * Tests failover between two controller instances in one zone. The standby takes over when the active
 * instance is killed, suspended or disconnected. After the failed instance recovers, it must not write to the
 * databases until it becomes active again.
 */
import { afterAll, beforeAll, beforeEach, expect, it, onTestFailed } from "vitest";
import { DATABASE_NAMES } from "#core/model/tables/databases";
import { IS_UPSTREAM } from "../harness/faults/controller-under-test.ts";
import type { DaemonState } from "../harness/faults/daemon-instance.ts";
import { DaemonInstance } from "../harness/faults/daemon-instance.ts";
import { DesiredState } from "../harness/faults/desired-state.ts";
import { FakeCms } from "../harness/faults/fake-cms.ts";
import type { FaultDatabaseId } from "../harness/faults/fault-deployment.ts";
import { FaultDeployment, ZONES } from "../harness/faults/fault-deployment.ts";
import { IS_FULL_RUN, reportRecoveryTimes, scaleRounds } from "../harness/faults/rounds.ts";
import type { ZoneProxies } from "../harness/faults/zone-proxies.ts";
import { startZoneProxies } from "../harness/faults/zone-proxies.ts";
import { createRandom, SEED } from "../harness/random.ts";
import { testIf } from "../harness/test-if.ts";
import { SLOW_TEST_TIMEOUT_MS } from "../harness/wait.ts";
import { addTcpRemotes, DEFAULT_PROBE_MS, setProbeInterval } from "./inactivity-probes.ts";

/** The databases in which controllers hold locks. The servers of these databases must detect dead clients. */
const LOCK_DATABASES = ["az1.sb", "ic.sb"] as const;
/**
 * The inactivity probe intervals to test. The intervals apply to the servers that manage locks. Testing the
 * default interval takes longer, so it is tested only in a full run.
 */
const PROBE_INTERVALS_MS = IS_FULL_RUN ? [1000, DEFAULT_PROBE_MS] : [1000];

/** Each instance connects to its own listeners, so that the servers can probe one instance alone. */
const SERVER_ADDRESSES = ["127.0.0.1", "127.0.0.2"] as const;

/** A controller instance whose transactions are counted. */
class FailoverInstance {
  readonly serverAddress: string;
  readonly zoneProxies: ZoneProxies;
  readonly #command: readonly string[] | undefined;
  process: DaemonInstance;
  /** The number of transactions sent. */
  sent = 0;
  /** The request of the last transaction, for the message of a failure. */
  lastSent = "";

  constructor(serverAddress: string, zoneProxies: ZoneProxies, command?: readonly string[]) {
    this.serverAddress = serverAddress;
    this.zoneProxies = zoneProxies;
    this.#command = command;
    this.process = new DaemonInstance(zoneProxies.remotes, deployment.sandbox.dir, { command });
    zoneProxies.onMessage((_, { from, text }) => {
      if (from !== "client" || !text.includes('"transact"')) return;
      this.sent++;
      this.lastSent = text;
    });
  }

  /** Starts a new process and waits until it has the given state. */
  async restart(state: DaemonState = "standby"): Promise<void> {
    this.process = new DaemonInstance(this.zoneProxies.remotes, deployment.sandbox.dir, {
      command: this.#command,
    });
    await this.process.waitForState(state);
  }
}

let deployment: FaultDeployment;
let model: DesiredState;
let cms: FakeCms;
let active: FailoverInstance;
let standby: FailoverInstance;
const random = createRandom(SEED);

beforeAll(async () => {
  deployment = await FaultDeployment.start();
  const listen = async (database: FaultDatabaseId) =>
    [database, await addTcpRemotes(deployment, database, SERVER_ADDRESSES)] as const;
  const listeners = new Map(await Promise.all(LOCK_DATABASES.map(listen)));
  model = new DesiredState(ZONES);
  cms = new FakeCms(model, (database) => deployment.remote(database));
  const startInstance = async (address: string) => {
    const getRemote = (id: FaultDatabaseId) => listeners.get(id)?.get(address) ?? deployment.remote(id);
    return new FailoverInstance(address, await startZoneProxies("az1", getRemote, true));
  };
  active = await startInstance(SERVER_ADDRESSES[0]);
  await active.process.active;
  standby = await startInstance(SERVER_ADDRESSES[1]);
  await standby.process.waitForState("standby");
});
afterAll(async () => {
  await cms?.close();
  for (const instance of [active, standby]) {
    await instance?.process.stop();
    await instance?.zoneProxies.stop();
  }
  await deployment?.stop();
});
beforeEach(async () => {
  onTestFailed(resetInstances);
  standbyWrites = [];
  await measureTimeToServe();
});

/** Removes all faults and restarts both instances, so that a failed test does not also fail the next one. */
async function resetInstances(): Promise<void> {
  for (const { process, zoneProxies, serverAddress } of [active, standby]) {
    await process.kill();
    for (const name of DATABASE_NAMES) zoneProxies.proxies[name].resume();
    await setProbeInterval(deployment, LOCK_DATABASES, serverAddress, 0);
  }
  await active.restart("active");
  await standby.restart();
}

/**
 * Adds a route and a transit switch, and waits until the active controller has written them to IC-SB.
 * @param leading if false, only the route is added. The controller can advertise a route without holding the
 * IC-SB lock.
 */
async function measureTimeToServe(leading = true): Promise<number> {
  const began = performance.now();
  const number = 10 + Math.floor(random() * 100_000);
  const prefix = `172.${30 + (number >> 16)}.${(number >> 8) & 255}.${number & 255}/32`;
  model.zone("az1").routes.add(prefix);
  if (leading) model.switches.add(number);
  cms.reconcile();
  const appears = async (table: string, column: string, value: string) => {
    const rows = [{ [column]: value }];
    const where = [[column, "==", value]];
    await deployment.transact("ic.sb", [
      { op: "wait", table, where, columns: [column], until: "==", rows, timeout: 30_000 },
    ]);
  };
  await appears("Route", "ip_prefix", prefix);
  if (leading) await appears("Datapath_Binding", "transit_switch", `ts${number}`);
  const took = performance.now() - began;
  model.zone("az1").routes.delete(prefix);
  model.switches.delete(number);
  cms.reconcile();
  return took;
}

/**
 * The writes that a controller made while it was not active. Such writes normally fail the test. For OVN's
 * ovn-ic, they are only recorded.
 */
let standbyWrites: string[] = [];

/** Asserts that the previously active instance has sent no further transactions. */
function expectNoWritesSince(before: number): void {
  if (!IS_UPSTREAM) expect(active.sent, active.lastSent).toBe(before);
  else if (active.sent > before) standbyWrites.push(`wrote while not active: ${active.sent - before} times`);
}

/** Sets the probe interval for the faulty instance. A healthy instance would miss short probes on a busy machine. */
function probeActiveInstance(intervalMs: number): Promise<void> {
  return setProbeInterval(deployment, LOCK_DATABASES, active.serverAddress, intervalMs);
}

function swapRoles(): void {
  [active, standby] = [standby, active];
}

it("the standby takes over when the active instance is killed", {
  timeout: SLOW_TEST_TIMEOUT_MS,
}, async () => {
  const durations: number[] = [];
  for (let round = 0; round < scaleRounds(1, 50); round++) {
    await active.process.kill();
    durations.push(await measureTimeToServe());
    await active.restart();
    swapRoles();
  }
  reportRecoveryTimes("active instance killed, standby has caught up", durations, standbyWrites);
});

it("the standby takes over when the active instance exits", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
  const durations: number[] = [];
  for (let round = 0; round < scaleRounds(1, 20); round++) {
    const ended = active.process.stop();
    durations.push(await measureTimeToServe());
    await ended;
    await active.restart();
    swapRoles();
  }
  reportRecoveryTimes("active instance ended, standby has caught up", durations, standbyWrites);
});

testIf(!IS_UPSTREAM)(
  "a paused instance writes nothing until it is resumed and active",
  {
    timeout: SLOW_TEST_TIMEOUT_MS,
  },
  async () => {
    const durations: number[] = [];
    for (let round = 0; round < scaleRounds(1, 50); round++) {
      await active.process.pause();
      durations.push(await measureTimeToServe());
      // Do not start counting transactions until this point, because some transactions may have been in flight
      // when the controller was paused.
      const before = active.sent;
      await active.process.resume();
      await active.process.waitForState("standby");
      await measureTimeToServe();
      expectNoWritesSince(before);
      swapRoles();
    }
    reportRecoveryTimes("active instance paused, standby has caught up", durations, standbyWrites);
  },
);

it.each(PROBE_INTERVALS_MS)(
  "a suspended instance loses its role and writes nothing when it continues (probe %i ms)",
  {
    timeout: SLOW_TEST_TIMEOUT_MS,
  },
  async (probe) => {
    const durations: number[] = [];
    for (let round = 0; round < scaleRounds(1, 20); round++) {
      // The lease cannot stop a transaction that has already passed its check, so none may be in progress.
      await expect.poll(() => cms.isBusy).toBe(false);
      await deployment.waitForIdle("az1");
      active.process.signal("SIGSTOP");
      await probeActiveInstance(probe);
      durations.push(await measureTimeToServe());
      const before = active.sent;
      await probeActiveInstance(0);
      active.process.signal("SIGCONT");
      await active.process.waitForState("standby");
      await measureTimeToServe();
      expectNoWritesSince(before);
      swapRoles();
    }
    reportRecoveryTimes(
      `active instance stopped (probe interval ${probe} ms), standby has caught up`,
      durations,
      standbyWrites,
    );
  },
);

it.each(PROBE_INTERVALS_MS)(
  "an instance that is disconnected from its lock or from all databases stops writing (probe %i ms)",
  {
    timeout: SLOW_TEST_TIMEOUT_MS,
  },
  async (probe) => {
    const durations: number[] = [];
    for (let round = 0; round < scaleRounds(2, 20); round++) {
      const { proxies } = active.zoneProxies;
      const began = performance.now();
      // If an instance loses only its SB connection, it keeps the IC-SB lock until it detects the connection
      // failure.
      const everything = round % 2 === 1;
      for (const name of everything ? DATABASE_NAMES : (["sb"] as const)) proxies[name].stall();
      await probeActiveInstance(probe);
      await standby.process.waitForState("active");
      // Do not start counting transactions until this point, because transactions sent before the failover
      // may still arrive through the stalled connections.
      let before = active.sent;
      await measureTimeToServe(everything);
      durations.push(performance.now() - began);
      expectNoWritesSince(before);
      await probeActiveInstance(0);
      for (const name of DATABASE_NAMES) proxies[name].resume();
      await active.process.waitForState("standby");
      before = active.sent;
      await measureTimeToServe();
      expectNoWritesSince(before);
      swapRoles();
    }
    reportRecoveryTimes(
      `active instance cut off (probe interval ${probe} ms), standby has caught up`,
      durations,
      standbyWrites,
    );
  },
);

it("a standby releases the IC-SB lock", { timeout: SLOW_TEST_TIMEOUT_MS }, async () => {
  // At startup, both controllers request the zone's SB lock and the IC-SB lock. The active controller must
  // end up holding both locks.
  for (let round = 0; round < scaleRounds(2, 20); round++) {
    await standby.process.stop();
    await standby.restart();
    for (const name of DATABASE_NAMES) standby.zoneProxies.proxies[name].cut();
    await standby.process.waitForState("standby");
    await measureTimeToServe();
  }
});

testIf(!IS_UPSTREAM)(
  "fails over between this controller and OVN's ovn-ic in both directions",
  { timeout: SLOW_TEST_TIMEOUT_MS },
  async () => {
    await standby.process.stop();
    const ownInstance = active;
    const c = new FailoverInstance(standby.serverAddress, standby.zoneProxies, ["ovn-ic"]);
    await c.process.waitForState("standby");
    standby = c;
    const durations: number[] = [];
    for (let round = 0; round < scaleRounds(2, 20); round++) {
      await active.process.kill();
      const took = await measureTimeToServe();
      if (standby === ownInstance) durations.push(took);
      await active.restart();
      await active.process.waitForState("standby");
      swapRoles();
    }
    reportRecoveryTimes("OVN's ovn-ic killed, this controller has caught up", durations);
  },
);
