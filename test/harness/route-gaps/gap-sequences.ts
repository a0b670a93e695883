/** Random sequences of route changes and faults. A sequence depends only on the seed and on its number. */
import { setTimeout as delay } from "node:timers/promises";
import { MAX_BULK_ITEMS } from "#core/sync/scheduler/staged-writes";
import { createRandom, pickRandom, SEED } from "../random.ts";
import type { TestPort } from "./gap-testbed.ts";
import { GapTestbed, ZONES } from "./gap-testbed.ts";
import type { PortConfig } from "./route-model.ts";
import { changeConfig, createConfig, listAdvertised, pickBelow, pickWindow } from "./route-model.ts";

/** The intervals between the slow kinds of sequence. The first sequences of a run are of these kinds. */
const BULK_INTERVAL = 100;
const DAMPENING_INTERVAL = 50;

/** The number of times that a route must come and go until its next write is dampened. */
const FLAPS_UNTIL_DAMPENED = 12;
const MAX_FAULT_MS = 30;

type Change = readonly [TestPort, PortConfig];

/**
 * Runs sequences on one testbed, and fails at the first gap.
 *
 * @returns the number of sequences, faults and checked database states
 */
export async function runGapSequences(count: number): Promise<Record<string, number>> {
  const testbed = await GapTestbed.start();
  const totals: Record<string, number> = {};
  for (let number = 0; number < count; number++) {
    const sequence = new Sequence(testbed, createRandom(SEED * 1_000_003 + number), totals);
    try {
      if (number % BULK_INTERVAL === 0) await sequence.runBulk();
      else if (number % DAMPENING_INTERVAL === 1) await sequence.runDampened();
      else await sequence.runSmall();
    } catch (error) {
      if (error instanceof Error) error.message = `sequence ${number} of seed ${SEED}: ${error.message}`;
      throw error;
    }
  }
  return { sequences: count, ...totals, states: testbed.checkedStates };
}

class Sequence {
  readonly #testbed: GapTestbed;
  readonly #random: () => number;
  readonly #totals: Record<string, number>;

  constructor(testbed: GapTestbed, random: () => number, totals: Record<string, number>) {
    this.#testbed = testbed;
    this.#random = random;
    this.#totals = totals;
  }

  /** Changes both ports of a zone, whose prefixes overlap, several times without waiting. */
  async runSmall(): Promise<void> {
    const random = this.#random;
    const zone = pickRandom(random, ZONES);
    const ports = this.#testbed.ports.filter((port) => port.zone === zone);
    const window = pickWindow(random);
    const history = ports.map((port): Change => [port, createConfig(random, window)]);
    await this.#apply(history);
    for (let left = 1 + pickBelow(random, 6); left > 0; left--) {
      const port = pickRandom(random, ports);
      const configs = history.filter(([changedPort]) => changedPort === port).map(([, config]) => config);
      // Returning to an earlier configuration makes routes flap.
      const next =
        random() < 0.25 ? pickRandom(random, configs) : changeConfig(random, configs.at(-1) ?? port.config);
      history.push([port, next]);
    }
    await this.#applyWithFaults(history.slice(ports.length), 0.08);
  }

  /** Replaces an aggregate with more routes than fit in a transaction, and the reverse. */
  async runBulk(): Promise<void> {
    const port = pickRandom(this.#random, this.#testbed.ports);
    const aggregate = 4 + pickBelow(this.#random, 4);
    const length = MAX_BULK_ITEMS + 1 + pickBelow(this.#random, 1000);
    const routes = new Set(Array.from({ length }, (_, n) => (aggregate << 13) + n));
    const last = pickRandom(this.#random, [
      [aggregate],
      [aggregate >> 1],
      [2 * aggregate, 2 * aggregate + 1],
    ]);
    this.#count("bulk");
    await this.#apply([[port, { routes, aggregates: [aggregate] }]]);
    await this.#applyWithFaults([[port, { routes, aggregates: [] }]], 0.5);
    await this.#applyWithFaults([[port, { routes, aggregates: last }]], 0.5);
    await this.#apply([[port, { routes: new Set(), aggregates: [] }]]);
  }

  /** Makes a prefix flap until it is dampened, and then uses it to replace other routes. */
  async runDampened(): Promise<void> {
    const port = pickRandom(this.#random, this.#testbed.ports);
    const window = pickWindow(this.#random);
    const specific = { routes: createConfig(this.#random, window).routes, aggregates: [] };
    const aggregated = { ...specific, aggregates: [window] };
    const [flapping, other] = this.#random() < 0.5 ? [aggregated, specific] : [specific, aggregated];
    this.#count("dampened");
    for (let flap = 0; flap < FLAPS_UNTIL_DAMPENED; flap++)
      for (const config of [flapping, { routes: new Set<number>(), aggregates: [] }]) {
        await this.#testbed.configure(port, config);
        await this.#testbed.waitForAcknowledgement();
      }
    await this.#apply([[port, other]]);
    await this.#apply([[port, flapping]]);
  }

  async #apply(changes: readonly Change[]): Promise<void> {
    for (const [port, config] of changes) await this.#testbed.configure(port, config);
    await this.#testbed.settle();
  }

  /** @param killProbability the probability that a controller is killed after one of the changes */
  async #applyWithFaults(changes: readonly Change[], killProbability: number): Promise<void> {
    const [testbed, random] = [this.#testbed, this.#random];
    const accept = random() < 0.5 ? await this.#rejectNewRoute(pickRandom(random, changes)) : null;
    const killAfter = random() < killProbability ? pickBelow(random, changes.length) : null;
    for (const [index, [port, config]] of changes.entries()) {
      const resume = random() < 0.3 ? this.#pauseProcess() : null;
      await testbed.configure(port, config);
      await delay(random() ** 3 * MAX_FAULT_MS);
      resume?.();
      if (index !== killAfter) continue;
      const zone = pickRandom(random, ZONES);
      // A bulk change takes a while, and the kill should be able to interrupt any stage of it.
      await delay((random() * config.routes.size) / 10);
      await testbed.killController(zone);
      testbed.startController(zone);
      this.#count("kills");
    }
    if (accept !== null) {
      // A zone acknowledges a rejected route only after several retries, so most rejections end sooner.
      await (random() < 0.1 || killAfter !== null ? testbed.expectNoGap() : delay(MAX_FAULT_MS));
      await accept();
    }
    await testbed.settle();
  }

  /** Makes a server reject one of the routes that a change adds. Returns null if the change adds none. */
  async #rejectNewRoute([port, config]: Change): Promise<(() => Promise<unknown>) | null> {
    const existing = listAdvertised(port.config);
    const added = [...listAdvertised(config)].filter((node) => !existing.has(node));
    if (added.length === 0) return null;
    this.#count("rejections");
    const side = pickRandom(this.#random, ["advertised", "learned"] as const);
    return this.#testbed.rejectRoute(port, pickRandom(this.#random, added), side);
  }

  /** Pauses a controller or the IC-SB server, and returns the function that resumes it. */
  #pauseProcess(): () => void {
    const target = pickRandom(this.#random, [...ZONES, "ic-sb"] as const);
    const signal = (name: "SIGSTOP" | "SIGCONT") =>
      target === "ic-sb"
        ? this.#testbed.sandbox.processes.get(target)?.kill(name)
        : this.#testbed.signalController(target, name);
    this.#count("pauses");
    signal("SIGSTOP");
    return () => signal("SIGCONT");
  }

  #count(name: string): void {
    this.#totals[name] = (this.#totals[name] ?? 0) + 1;
  }
}
