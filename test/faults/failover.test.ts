/**
 * Two instances of one zone. When the active one is killed, stopped or cut off, the other one takes its
 * place, and one that comes back writes nothing before it is active again.
 */
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { DATABASE_NAMES } from "#core/model/databases";
import { IS_UPSTREAM } from "../harness/faults/controller-under-test.ts";
import { DaemonInstance } from "../harness/faults/daemon-instance.ts";
import { DesiredState } from "../harness/faults/desired-state.ts";
import { FakeCms } from "../harness/faults/fake-cms.ts";
import type { FaultDatabaseId } from "../harness/faults/fault-deployment.ts";
import { FaultDeployment, ZONES } from "../harness/faults/fault-deployment.ts";
import { IS_FULL_RUN, reportRecoveryTimes, scaleRounds } from "../harness/faults/rounds.ts";
import type { ZoneProxies } from "../harness/faults/zone-proxies.ts";
import { startZoneProxies } from "../harness/faults/zone-proxies.ts";
import { createRandom, SEED } from "../harness/random.ts";
import { HOUR_MS } from "../harness/wait.ts";
import { addProbedRemote, DEFAULT_PROBE_MS, setProbeInterval } from "./inactivity-probes.ts";

/** The databases with the locks: their servers have to notice who is gone. */
const LOCK_DATABASES = ["az1.sb", "ic.sb"] as const;
/** How often these servers ask; so long as they do when nothing is said to them only in the long run. */
const PROBE_INTERVALS_MS = IS_FULL_RUN ? [1000, DEFAULT_PROBE_MS] : [1000];

/** An instance, and what is seen of what it sends. */
class FailoverInstance {
  readonly zoneProxies: ZoneProxies;
  readonly #command: readonly string[] | undefined;
  process: DaemonInstance;
  /** Transactions that it sent. */
  sent = 0;

  constructor(zoneProxies: ZoneProxies, command?: readonly string[]) {
    this.zoneProxies = zoneProxies;
    this.#command = command;
    this.process = new DaemonInstance(zoneProxies.remotes, deployment.sandbox.dir, { command });
    zoneProxies.onMessage((_, { from, text }) => {
      if (from === "client" && text.includes('"transact"')) this.sent++;
    });
  }

  /** Starts another process; resolves when it stands by. */
  async restart(): Promise<void> {
    this.process = new DaemonInstance(this.zoneProxies.remotes, deployment.sandbox.dir, {
      command: this.#command,
    });
    await this.process.waitForState("standby");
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
  const probing = new Map<FaultDatabaseId, string>();
  for (const database of LOCK_DATABASES) probing.set(database, await addProbedRemote(deployment, database));
  model = new DesiredState(ZONES);
  cms = new FakeCms(model, (database) => deployment.remote(database));
  const zoneProxies = () =>
    startZoneProxies("az1", (database) => probing.get(database) ?? deployment.remote(database), true);
  active = new FailoverInstance(await zoneProxies());
  await active.process.active;
  standby = new FailoverInstance(await zoneProxies());
  await standby.process.waitForState("standby");
});
afterAll(async () => {
  await cms?.close();
  for (const one of [active, standby]) {
    await one?.process.stop();
    await one?.zoneProxies.stop();
  }
  await deployment?.stop();
});
beforeEach(async () => {
  standbyWrites = [];
  await measureTimeToServe();
});

/**
 * Adds a route and a transit switch, and waits until IC-SB has what follows from them: whoever is active has
 * caught up then.
 *
 * @param leading false: only the route, for which nobody needs the global lock.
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

/** What wrote something when it wasn't active: nobody, but the C program's are counted. */
let standbyWrites: string[] = [];

/** The one that was active has sent nothing more. */
function expectNoWritesSince(before: number): void {
  if (!IS_UPSTREAM) expect(active.sent).toBe(before);
  else if (active.sent > before) standbyWrites.push(`wrote while not active: ${active.sent - before} times`);
}

/** The other one is the active one now. */
function swapRoles(): void {
  [active, standby] = [standby, active];
}

it("of two instances the active one is killed", { timeout: HOUR_MS }, async () => {
  const durations: number[] = [];
  for (let round = 0; round < scaleRounds(2, 50); round++) {
    await active.process.kill();
    durations.push(await measureTimeToServe());
    await active.restart();
    swapRoles();
  }
  reportRecoveryTimes("active instance killed, standby has caught up", durations, standbyWrites);
});

it("of two instances the active one ends regularly", { timeout: HOUR_MS }, async () => {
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

it("of two instances the active one is paused, and writes nothing until it is resumed and active", {
  timeout: HOUR_MS,
}, async () => {
  const durations: number[] = [];
  for (let round = 0; round < scaleRounds(2, 50); round++) {
    await active.process.pause();
    durations.push(await measureTimeToServe());
    // What it sent before may have been on its way.
    const before = active.sent;
    await active.process.resume();
    await active.process.waitForState("standby");
    await measureTimeToServe();
    expectNoWritesSince(before);
    swapRoles();
  }
  reportRecoveryTimes("active instance paused, standby has caught up", durations, standbyWrites);
});

it.each(PROBE_INTERVALS_MS)(
  "of two instances the active one is stopped for a while, and writes nothing when it goes on (%i ms)",
  {
    timeout: HOUR_MS,
  },
  async (probe) => {
    const durations: number[] = [];
    await setProbeInterval(deployment, LOCK_DATABASES, probe);
    for (let round = 0; round < scaleRounds(2, 20); round++) {
      active.process.signal("SIGSTOP");
      durations.push(await measureTimeToServe());
      const before = active.sent;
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
  "of two instances the active one is cut off from its lock, or from everything, and writes nothing from then on (%i ms)",
  {
    timeout: HOUR_MS,
  },
  async (probe) => {
    const durations: number[] = [];
    await setProbeInterval(deployment, LOCK_DATABASES, probe);
    for (let round = 0; round < scaleRounds(2, 20); round++) {
      const { proxies } = active.zoneProxies;
      const taken = standby.process.waitForState("active");
      const began = performance.now();
      // Whoever is only cut off from SB has the global lock until it notices that itself.
      const everything = round % 2 === 1;
      for (const name of everything ? DATABASE_NAMES : (["sb"] as const)) proxies[name].stall();
      await taken;
      // What it sent before lies in stalled connections, and may yet arrive.
      let before = active.sent;
      await measureTimeToServe(everything);
      durations.push(performance.now() - began);
      expectNoWritesSince(before);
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

it("of two instances the standby that has the global lock gives it back", { timeout: HOUR_MS }, async () => {
  // Both ask for both locks when they start; after many changes of roles the active one has both of them.
  for (let round = 0; round < scaleRounds(3, 20); round++) {
    await standby.process.stop();
    await standby.restart();
    for (const name of DATABASE_NAMES) standby.zoneProxies.proxies[name].cut();
    await standby.process.waitForState("standby");
    await measureTimeToServe();
  }
});

it.skipIf(IS_UPSTREAM)(
  "the C program takes over from ours, and ours from it",
  { timeout: HOUR_MS },
  async () => {
    await standby.process.stop();
    const ours = active;
    const c = new FailoverInstance(standby.zoneProxies, ["ovn-ic"]);
    await c.process.waitForState("standby");
    standby = c;
    const durations: number[] = [];
    for (let round = 0; round < scaleRounds(2, 20); round++) {
      if (active === ours) await active.process.kill();
      else await active.process.pause();
      const took = await measureTimeToServe();
      if (standby === ours) durations.push(took);
      if (active === ours) await active.restart();
      else await active.process.resume();
      await active.process.waitForState("standby");
      swapRoles();
    }
    reportRecoveryTimes("active C program paused, ours has caught up", durations);
  },
);
