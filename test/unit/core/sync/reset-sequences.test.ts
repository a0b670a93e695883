/**
 * Three zones, with daemons and cron jobs, whose IC databases are recreated while their configuration changes.
 * In the last round of a sequence, any database can be restored, and zones stay stopped or suspended.
 * `OVSDB_TEST_RESET_SEQUENCES` sets the number of random sequences.
 */
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { getInitialPortKey } from "#core/sync/plan/tunnel-keys";
import { createRandom, pickRandom, SEED } from "#test/harness/random";
import type { MemoryBackup } from "#test/harness/recovery/memory-backup";
import type { DeploymentZone, ZoneMode } from "#test/harness/recovery/memory-deployment";
import { formatTenantPortName, MemoryDeployment } from "#test/harness/recovery/memory-deployment";

const COUNT = Number(process.env.OVSDB_TEST_RESET_SEQUENCES ?? 6);
const ROUNDS = 4;
const STEPS_PER_ROUND = 8;
const STEPS_PER_RESTORE_ROUND = 16;
const ZONE_NAMES = ["az1", "az2", "az3"];
const INITIAL_TENANTS = ["red", "blue"];
/** Longer than the grace period of any zone. */
const LONG_PAUSE_SECONDS = 700;
const MOVING_PREFIX = "10.50.0.9/32";

beforeEach(() => void vi.useFakeTimers({ toFake: ["Date"], now: Date.parse("2026-05-04T10:00:00Z") }));
afterEach(() => void vi.useRealTimers());

const advanceClock = (seconds: number) => vi.setSystemTime(Date.now() + seconds * 1000);

function getZone({ zones }: MemoryDeployment, index: number): DeploymentZone {
  const zone = zones[index];
  if (zone === undefined) throw new Error(`no zone has the index ${index}`);
  return zone;
}

async function movePrefix(deployment: MemoryDeployment, tenant: string, target: number): Promise<void> {
  for (const [index, zone] of deployment.zones.entries())
    await zone.setStaticRoute(tenant, MOVING_PREFIX, index === target);
}

async function endGracePeriod(deployment: MemoryDeployment): Promise<void> {
  await deployment.converge();
  advanceClock(LONG_PAUSE_SECONDS);
  await deployment.converge();
}

/** Generates tenant names whose ports all have different hashes, because equal hashes do not isolate tenants. */
function* generateTenantNames(): Generator<string, never> {
  const listKeys = (tenant: string) =>
    ZONE_NAMES.map((zone) => getInitialPortKey(tenant, formatTenantPortName(tenant, zone)));
  let used = INITIAL_TENANTS.flatMap(listKeys);
  for (let number = 0; ; number++) {
    const keys = [...used, ...listKeys(`tenant${number}`)];
    if (new Set(keys).size < new Set(used).size + ZONE_NAMES.length) continue;
    used = keys;
    yield `tenant${number}`;
  }
}

type Step = readonly [name: string, apply: (deployment: MemoryDeployment) => unknown];

/**
 * Applies the same steps to two deployments, but recreates the databases of only one. After every step, the tenants
 * must be isolated.
 */
class ResetSequence {
  readonly history: string[] = [];
  readonly #random: () => number;
  readonly #deployment: MemoryDeployment;
  readonly #reference: MemoryDeployment;
  readonly #tenantNames = generateTenantNames();
  /** The state of the databases before each entry of the history. */
  readonly #backups: ReadonlyMap<string, MemoryBackup>[] = [];

  constructor(random: () => number, deployment: MemoryDeployment, reference: MemoryDeployment) {
    this.#random = random;
    this.#deployment = deployment;
    this.#reference = reference;
  }

  /** Recreates databases, but changes no configuration. Every path must work after every step. */
  async runResetRound(): Promise<void> {
    const deployment = this.#deployment;
    const paths = deployment.listPaths();
    const pause: Step = ["run all zones, and wait", endGracePeriod];
    for (let count = 0; count < STEPS_PER_ROUND; count++) {
      await this.#apply(this.#pick([this.#pickReset(), this.#pickRun(), this.#pickRun(), pause]), deployment);
      expect(deployment.listPaths()).toEqual(paths);
    }
    await this.#recover();
  }

  async runMixedRound(): Promise<void> {
    const { tenants } = this.#deployment;
    // A tenant has no router until its zone has the switch, so only the prefixes of older tenants move.
    const attached = [...tenants];
    for (let count = 0; count < STEPS_PER_ROUND; count++) {
      const kind = this.#pick(["reset", "change", "run"] as const);
      if (kind === "reset") await this.#apply(this.#pickReset(), this.#deployment);
      else {
        const step =
          kind === "run" ? this.#pickRun() : this.#pickChange(attached.filter((name) => tenants.has(name)));
        await this.#apply(step, this.#deployment, this.#reference);
      }
    }
    await this.#recover();
  }

  /**
   * Restores databases while zones are behind, and asserts nothing about paths. A restore loses configuration, so the
   * reference no longer applies, and no other round can follow.
   */
  async runRestoreRound(): Promise<void> {
    const pause: Step = ["run all zones, and wait", endGracePeriod];
    const runAll: Step = ["run all zones", (it) => it.converge()];
    const pickers = [
      () => this.#pickRestore(),
      () => this.#pickRestore(),
      () => this.#pickReplacement(),
      () => this.#pickZoneControl(),
      () => this.#pick([this.#pickReset(), this.#pickChange([...this.#deployment.tenants])]),
      () => this.#pickRun(),
      () => runAll,
      () => this.#pick([runAll, pause]),
    ];
    for (let count = 0; count < STEPS_PER_RESTORE_ROUND; count++)
      await this.#apply(this.#pick(pickers)(), this.#deployment);
  }

  async #recover(): Promise<void> {
    const deployment = this.#deployment;
    this.#record("recover");
    for (const tenant of deployment.tenants) await deployment.addTenant(tenant);
    await deployment.converge();
    // A zone that still has the switch of a deleted tenant waits for the operator.
    for (const zone of deployment.zones) if (zone.isSuspended) await zone.acceptIcNb();
    await endGracePeriod(deployment);
    await endGracePeriod(this.#reference);
    expect(deployment.listPaths()).toEqual(this.#reference.listPaths());
  }

  #pickReset(): Step {
    const tenant = this.#pick([...this.#deployment.tenants]);
    return this.#pick<Step>([
      ["recreate IC-NB", (it) => it.recreateIcNb()],
      ["recreate IC-SB", (it) => it.recreateIcSb()],
      ["recreate both", (it) => Promise.all([it.recreateIcNb(), it.recreateIcSb()])],
      [`add the switch of ${tenant}`, (it) => it.addTenant(tenant)],
    ]);
  }

  /** A zone that has switches that a restored IC-NB lacks is suspended until a step accepts IC-NB. */
  #pickRestore(): Step {
    const [step, backups] = this.#pick([...this.#backups.entries()]);
    const zone = this.#pick(ZONE_NAMES);
    const restore = (...names: string[]): Step => [
      `restore ${names.join(", ")} to the state before step ${step}`,
      () => {
        for (const [name, backup] of backups) if (names.includes(name)) backup.restore();
      },
    ];
    return this.#pick<Step>([
      restore(this.#pick([...backups.keys()])),
      restore(...this.#pick([["IC-NB"], ["IC-SB"], ["IC-NB", "IC-SB"]])),
      restore("IC-NB", "IC-SB", `${zone} NB`),
      [`copy back the file of IC-SB from before step ${step}`, () => backups.get("IC-SB")?.copyBack()],
    ]);
  }

  /** The zones run between the deletion and the addition, so that the new switch can get the old one's key. */
  #pickReplacement(): Step {
    const [tenant, added] = [this.#pick([...this.#deployment.tenants]), this.#tenantNames.next().value];
    return [
      `replace ${tenant} with ${added}`,
      async (it) => {
        await it.deleteTenant(tenant);
        await it.converge();
        await it.addTenant(added);
        await it.converge();
      },
    ];
  }

  #pickZoneControl(): Step {
    const zone = this.#pick(this.#deployment.zones);
    if (zone.isStopped) return [`start ${zone.name}`, () => zone.start()];
    if (zone.isSuspended) return [`accept IC-NB in ${zone.name}`, () => zone.acceptIcNb()];
    return [`stop ${zone.name}`, () => zone.stop()];
  }

  #pickRun(): Step {
    const index = this.#pick([0, 1, 2]);
    return [`run az${index + 1}`, (it) => it.run(getZone(it, index))];
  }

  #pickChange(attached: readonly string[]): Step {
    const [tenant, added] = [this.#pick(attached), this.#tenantNames.next().value];
    const index = this.#pick([0, 1, 2]);
    const filter = this.#pick([MOVING_PREFIX, "10.0.1.0/24", "10.0.2.0/24"]);
    const deletion: Step = [`delete ${tenant}`, (it) => it.deleteTenant(tenant)];
    return this.#pick<Step>([
      [`add ${added}`, (it) => it.addTenant(added)],
      ...(attached.length > 1 ? [deletion] : []),
      [`move the prefix of ${tenant} to az${index + 1}`, (it) => movePrefix(it, tenant, index)],
      [
        `filter ${filter} in az${index + 1}`,
        (it) => getZone(it, index).setOption("ic-route-denylist", filter),
      ],
      [`reinstall the gateway of az${index + 1}`, (it) => getZone(it, index).installGateway()],
    ]);
  }

  async #apply([name, apply]: Step, ...deployments: readonly MemoryDeployment[]): Promise<void> {
    this.#record(name);
    for (const deployment of deployments) {
      await apply(deployment);
      deployment.assertIsolation();
    }
    advanceClock(1);
  }

  #record(name: string): void {
    this.history.push(`${this.history.length}: ${name}`);
    this.#backups.push(this.#deployment.backUp());
  }

  #pick<T>(values: readonly T[]): T {
    return pickRandom(this.#random, values);
  }
}

it.each(Array.from({ length: COUNT }, (_, index) => SEED + index))(
  "resets in sequence %i interrupt no path, duplicate no tunnel key, and leave no trace, and restores join no tenants",
  async (seed) => {
    const random = createRandom(seed);
    const modes = [0, 1, 2].map(() => pickRandom<ZoneMode>(random, ["daemon", "cron"]));
    const start = () => MemoryDeployment.start(modes, INITIAL_TENANTS);
    const deployment = await start();
    expect(deployment.listPaths()).toHaveLength(12);
    const sequence = new ResetSequence(random, deployment, await start());
    try {
      for (let round = 0; round < ROUNDS; round++)
        await (round % 2 === 0 ? sequence.runResetRound() : sequence.runMixedRound());
      await sequence.runRestoreRound();
    } catch (cause) {
      throw new Error(`seed ${seed}, ${modes.join(", ")}:\n${sequence.history.join("\n")}`, { cause });
    }
  },
);

describe.each(["daemon", "cron"] as const)("with az2 in mode %s", (mode) => {
  const start = () => MemoryDeployment.start(["daemon", mode, "cron"], ["red", "blue"]);

  it("a missing switch on which one zone has no port interrupts no path on a recreated switch", async () => {
    const deployment = await start();
    await getZone(deployment, 0).leave("blue");
    await deployment.converge();
    const paths = deployment.listPaths();
    await deployment.recreateIcNb();
    await deployment.recreateIcSb();
    await deployment.addTenant("red");
    await endGracePeriod(deployment);
    expect(deployment.listPaths()).toEqual(paths);
  });

  it("a switch that is deleted during the grace period frees its tunnel key for a new switch", async () => {
    const deployment = await start();
    const [leader, zone] = [getZone(deployment, 0), getZone(deployment, 1)];
    await deployment.recreateIcSb();
    await deployment.run(zone);
    await deployment.deleteTenant("red");
    await deployment.run(leader);
    await deployment.addTenant("green");
    for (const next of [leader, zone, leader, zone]) await deployment.run(next);
    expect(zone.listSwitches()).toEqual(["blue", "green"]);
    expect(deployment.listPaths()).toContain("green az2>az1 10.0.1.1/24");
  });

  it.each<[string, (deployment: MemoryDeployment) => Promise<void>]>([
    ["moves to the zone", (it) => movePrefix(it, "red", 1)],
    ["is filtered", (it) => getZone(it, 1).setOption("ic-route-denylist", MOVING_PREFIX)],
    ["covers a new VIP of the zone", (it) => getZone(it, 1).addLoadBalancer("red", "10.50.0.9")],
  ])("a learned route is not held if its prefix %s", async (_, change) => {
    const deployment = await start();
    const [zone, peer] = [getZone(deployment, 1), getZone(deployment, 2)];
    await movePrefix(deployment, "red", 2);
    await deployment.converge();
    await deployment.recreateIcSb();
    for (const next of [getZone(deployment, 0), zone]) await deployment.run(next);
    expect(zone.listLearnedPrefixes("red", peer)).toContain(MOVING_PREFIX);
    await change(deployment);
    await deployment.run(zone);
    expect(zone.listLearnedPrefixes("red", peer)).toEqual(["10.0.3.1/24"]);
  });
});
