/**
 * The scheduler must commit every write that can succeed, and must then become idle. This must hold after any
 * sequence of events and under any persistent fault.
 */
import { expect, it } from "vitest";
import type { DatabaseName, TableKey } from "#core/model/index";
import type { CommitOutcome, PlannedTransaction, Reconciler } from "#core/sync/plan/index";
import { createRandom, pickRandom } from "#test/harness/random";
import { emitGatewayChange, scheduler, useScheduler } from "./scripted-scheduler.ts";

const SCENARIO_COUNT = 250;
const WRITES = [["nb"], ["icSb"], ["nb", "icSb"]] as const;
const FAILURE_STATUSES = ["tryAgain", "tryAgain", "error", "unknown", "unavailable", "notLocked"] as const;

/** A row that should be written. Names are unique, so that the writes are not mistaken for conflicts. */
interface DesiredWrite {
  readonly reconciler: Reconciler;
  readonly key: string;
  readonly database: DatabaseName;
}

/** A persistent fault. */
type Fault = "none" | "items are rejected" | "nb is read-only" | "routes never arrive";

class Scenario {
  readonly #rng: () => number;
  readonly #fault: Fault;
  readonly #reconcilers: Reconciler[];
  readonly #wishes = new Map<string, DesiredWrite>();
  readonly #sent: PlannedTransaction[] = [];
  #names = 0;
  #now = 1;

  constructor(seed: number, fault: Fault) {
    this.#rng = createRandom(seed);
    this.#fault = fault;
    this.#reconcilers = ["a", "b", "c", "last"].map((name) => this.#reconciler(name));
    useScheduler(this.#reconcilers);
    scheduler.setEnabled(true);
  }

  /** Applies random events. */
  storm(): void {
    const rng = this.#rng;
    const events = [
      () => this.#wish(),
      () => this.#plan(),
      () => this.#plan(),
      () => this.#answer(),
      () => this.#answer({ status: pickRandom(rng, FAILURE_STATUSES), text: "no" }),
      () => this.#answer({ status: "tryAgain" }),
      () => this.#lackRoutes(rng() < 0.3),
    ];
    for (let left = 150 * rng(); left > 0; left--) {
      this.#now += 100 * rng();
      pickRandom(rng, events)();
    }
  }

  /**
   * Simulates two minutes with no events other than the persistent fault. Calls the scheduler only at the
   * times when a controller would call it.
   */
  calm(): void {
    this.#lackRoutes(this.#fault === "routes never arrive");
    const end = this.#now + 120_000;
    for (let turns = 0; this.#now < end; turns++) {
      if (turns > 5000) throw new Error("the scheduler does not become idle");
      this.#plan();
      if (this.#sent.length > 0) this.#answer();
      else if (!scheduler.interrupted) this.#now = scheduler.deadline ?? end;
    }
  }

  /** Returns the uncommitted writes, excluding the writes that are blocked by the fault. */
  get neglected(): string[] {
    const isExcused = ({ reconciler, key, database }: DesiredWrite) =>
      ({
        none: false,
        "items are rejected": isBad(key),
        "nb is read-only": reconciler.runsLast === true || database === "nb",
        "routes never arrive": reconciler.runsLast === true || reconciler.watches.icSb?.Route !== undefined,
      })[this.#fault];
    return [...this.#wishes.values()].filter((desired) => !isExcused(desired)).map(({ key }) => key);
  }

  #reconciler(name: string): Reconciler {
    const writes = pickRandom(this.#rng, WRITES);
    const last = name === "last";
    const routes = this.#rng() < 0.5 ? { Route: () => [] } : {};
    return {
      name,
      writes,
      runsLast: last,
      dependsOnLeader: false,
      independent: !last && writes.length === 1 && this.#rng() < 0.5,
      watches: {
        icSb: { ...routes, Gateway: ({ new: row }) => (row?.name.startsWith(name) ? [row.name] : []) },
      },
      keys: () => [],
      plan: (key, _view, plan) => {
        for (const [why, desired] of this.#wishes) {
          if (desired.key !== key) continue;
          if (desired.database === "nb") plan.insert("nb", "Logical_Switch", { name: why }, { why });
          else plan.insert("icSb", "Availability_Zone", { name: why }, { why });
        }
      },
    };
  }

  #wish(): void {
    const reconciler = pickRandom(this.#rng, this.#reconcilers);
    const key = `${reconciler.name}${pickRandom(this.#rng, [0, 1, 2, 3])}`;
    for (const database of reconciler.writes)
      if (this.#rng() < 0.8) this.#wishes.set(`row${this.#names++}`, { reconciler, key, database });
    emitGatewayChange(key);
  }

  #lackRoutes(lack: boolean): void {
    scheduler.setIncomplete(new Set<TableKey>(lack ? ["icSb.Route"] : []));
  }

  #plan(): void {
    for (const transaction of scheduler.planNext(this.#now)) this.#sent.push(transaction);
  }

  #answer(mishap?: CommitOutcome): void {
    const [transaction] = this.#sent.splice(Math.floor(this.#rng() * this.#sent.length), 1);
    if (transaction === undefined) return;
    scheduler.handleOutcome(transaction, mishap ?? this.#commit(transaction), this.#now);
  }

  #commit({ database, parts }: PlannedTransaction): CommitOutcome {
    if (this.#fault === "nb is read-only" && database === "nb")
      return { status: "unavailable", persistent: true };
    if (this.#fault === "items are rejected" && parts.some(({ item }) => isBad(item.key)))
      return { status: "error" };
    for (const { why } of parts.flatMap(({ operations }) => operations)) this.#wishes.delete(why);
    return { status: "committed" };
  }
}

function isBad(key: string): boolean {
  return key.endsWith("0");
}

it.each<Fault>(["none", "items are rejected", "nb is read-only", "routes never arrive"])(
  "fault: %s",
  (fault) => {
    for (let seed = 0; seed < SCENARIO_COUNT; seed++) {
      const play = new Scenario(seed, fault);
      play.storm();
      play.calm();
      expect(play.neglected, `seed ${seed}`).toEqual([]);
      // `ovn-icctl sync` exits when the scheduler is either settled or stuck.
      if (fault !== "routes never arrive")
        expect(scheduler.settled || scheduler.stuck, `seed ${seed}`).toBe(true);
    }
  },
);
