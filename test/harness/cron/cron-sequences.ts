/**
 * Random sequences of changes and faults for two zones that run from cron.
 *
 * Daemons write lost rows again within their grace period, so they delete only what was removed from the
 * configuration. The jobs must do the same, provided that each completes a run within two intervals of a fault.
 */
import { expect } from "vitest";
import type { IcDatabase } from "../databases/reset.ts";
import { backUpDatabase, backUpOnline, resetDatabase, whileStopped } from "../databases/reset.ts";
import { createRandom, pickRandom } from "../random.ts";
import { selectRows } from "../zones/zones.ts";
import type { Zone } from "./cron-testbed.ts";
import { CronTestbed, INTERVAL_SECONDS, ZONES } from "./cron-testbed.ts";

const ROUNDS = 8;
const MAX_EVENTS_PER_ROUND = 5;
/** The events of a round take at most one interval. */
const MAX_EVENT_SECONDS = INTERVAL_SECONDS / MAX_EVENTS_PER_ROUND;
const MAX_TRANSACTIONS_BEFORE_FAULT = 4;
/** Longer than any grace period of these zones. */
const LONG_PAUSE_SECONDS = 660;

/** Runs one sequence. A failure lists the seed and the steps. */
export async function runCronSequence(seed: number): Promise<void> {
  const sequence = new CronSequence(await CronTestbed.start(), seed);
  for (let round = 0; round < ROUNDS; round++) await sequence.runRound();
  await sequence.expectConvergence();
}

class CronSequence {
  readonly #testbed: CronTestbed;
  readonly #random: () => number;
  readonly #steps: string[];
  /** The functions that restore the backups of each database. */
  readonly #backups: Record<IcDatabase, (() => Promise<void>)[]> = { nb: [], sb: [] };

  constructor(testbed: CronTestbed, seed: number) {
    this.#testbed = testbed;
    this.#random = createRandom(seed);
    this.#steps = [`seed ${seed}`];
  }

  /** Changes the configuration, injects faults, and then lets both jobs complete a run. */
  async runRound(): Promise<void> {
    const testbed = this.#testbed;
    // A controller of any kind deletes the transit switches that a restored IC-NB lacks, so each backup has them.
    this.#backups.nb.push(backUpDatabase(testbed.sandbox, "nb"));
    // A copied file of IC-SB keeps its identity, so its missing rows look like withdrawn ones.
    this.#backups.sb.push(await backUpOnline(testbed.sandbox, "sb"));
    for (const zone of ZONES) await this.#changeConfiguration(zone);
    for (let left = this.#pickCount(MAX_EVENTS_PER_ROUND); left > 0; left--) {
      await this.#runEvent();
      testbed.advanceClock(this.#random() * MAX_EVENT_SECONDS);
    }
    await testbed.addTransitSwitches();
    for (const zone of this.#pick([ZONES, ZONES.toReversed()])) {
      await this.#run(zone);
      testbed.advanceClock(this.#random() * INTERVAL_SECONDS);
    }
    const pause = this.#pick([0, 0, LONG_PAUSE_SECONDS, -LONG_PAUSE_SECONDS]);
    this.#steps.push(`move the clock by ${pause} s`);
    testbed.advanceClock(pause);
  }

  /** Asserts that the stale rows and the record of the grace period are deleted in the end. */
  async expectConvergence(): Promise<void> {
    const testbed = this.#testbed;
    // Run each job three times. The first runs may restart the grace period, because the clock was set back.
    for (const pause of [LONG_PAUSE_SECONDS, INTERVAL_SECONDS, INTERVAL_SECONDS]) {
      for (const zone of ZONES) await this.#run(zone);
      testbed.advanceClock(pause);
    }
    await testbed.expectConverged(this.#history);
    for (const zone of ZONES) {
      const ids = await selectRows(testbed.sandbox, `${zone}.nb`, "NB_Global", "external_ids");
      expect(JSON.stringify(ids), this.#history).not.toContain("interconn-sb-grace");
    }
  }

  async #changeConfiguration(zone: Zone): Promise<void> {
    const testbed = this.#testbed;
    const [routes, ports] = [testbed.routes[zone], testbed.ports[zone]];
    const change = this.#pick(["add route", "add route", "add port", "remove route", "remove port"] as const);
    if (change === "add route") await testbed.addRoute(zone);
    else if (change === "add port") await testbed.addPort(zone);
    else if (change === "remove route" && routes.length > 0)
      await testbed.removeRoute(zone, this.#pick(routes));
    else if (change === "remove port" && ports.length > 0) await testbed.removePort(zone, this.#pick(ports));
    else return;
    this.#steps.push(`${change} in ${zone}`);
  }

  async #runEvent(): Promise<void> {
    const testbed = this.#testbed;
    const zone = this.#pick(ZONES);
    const transactions = this.#pickCount(MAX_TRANSACTIONS_BEFORE_FAULT);
    const event = this.#pick([
      "run",
      "kill",
      "kill",
      "fault",
      "fault",
      "fault during run",
      "change",
    ] as const);
    if (event === "run") await this.#run(zone);
    else if (event === "change") await this.#changeConfiguration(zone);
    else if (event === "fault") await this.#pickFault()();
    else {
      this.#steps.push(`interrupt ${zone} after ${transactions} transactions`);
      const fault = this.#pickFault();
      await testbed.interruptRun(zone, transactions, (run) => (event === "kill" ? run.close() : fault()));
    }
    this.#judge();
  }

  /** Makes all random choices at once, so that the timing of a run does not affect later steps. */
  #pickFault(): () => Promise<void> {
    const { sandbox } = this.#testbed;
    const which = this.#pick(["nb", "sb", "sb", "sb"] as const);
    const backups = this.#backups[which];
    const backup = this.#pickCount(backups.length) - 1;
    const zone = this.#pick(ZONES);
    const [name, inject] = this.#pick<readonly [string, (() => Promise<void>) | undefined]>([
      ["recreate", () => resetDatabase(sandbox, which)],
      ["recreate without a global row", () => resetDatabase(sandbox, which, false)],
      [`restore backup ${backup}`, backups[backup]],
      ["restore the last backup", backups.at(-1)],
      [`outage during a run of ${zone}`, () => whileStopped(sandbox, which, () => this.#runInOutage(zone))],
    ]);
    return async () => {
      this.#steps.push(`ic-${which}: ${name}`);
      await inject?.();
    };
  }

  /** Ends the run when it has read the zone's databases, as its timeout would. */
  async #runInOutage(zone: Zone): Promise<void> {
    const run = this.#testbed.startRun(zone);
    await Promise.all([run.connections.nb.replica.synced(), run.connections.sb.replica.synced()]);
    await run.close();
  }

  async #run(zone: Zone): Promise<void> {
    this.#steps.push(`run ${zone}`);
    await this.#testbed.run(zone);
    this.#judge();
  }

  #judge(): void {
    expect(this.#testbed.listWrongDeletions(), this.#history).toEqual([]);
  }

  get #history(): string {
    return this.#steps.join("\n");
  }

  #pick<T>(values: readonly T[]): T {
    return pickRandom(this.#random, values);
  }

  /** Returns a number from 1 to `max`. */
  #pickCount(max: number): number {
    return 1 + Math.floor(this.#random() * max);
  }
}
