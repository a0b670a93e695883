/** Whatever has happened, and whatever stays wrong: all is written that can be, and the engine rests. */
import { expect, it } from "vitest";
import type { DatabaseName, TableKey } from "../../../../../src/core/model/index.ts";
import type { Outcome, PlannedTransaction, Planner } from "../../../../../src/core/planning/index.ts";
import { pick, random } from "../../../../harness/random.ts";
import { engine, feed, useEngine } from "./scripted-engine.ts";

const WORLDS = 250;
const WRITES = [["nb"], ["icSb"], ["nb", "icSb"]] as const;
const MISHAPS = ["tryAgain", "tryAgain", "error", "unknown", "unavailable", "notLocked"] as const;

/** A row that a unit wants. Each has a name of its own, or it would count as contested. */
interface Wish {
  readonly planner: Planner;
  readonly key: string;
  readonly database: DatabaseName;
}

/** What does not get better. */
type Fault = "none" | "units are refused" | "nb is read-only" | "routes don't come";

class Play {
  readonly #chance: () => number;
  readonly #fault: Fault;
  readonly #planners: Planner[];
  readonly #wishes = new Map<string, Wish>();
  readonly #sent: PlannedTransaction[] = [];
  #names = 0;
  #now = 1;

  constructor(seed: number, fault: Fault) {
    this.#chance = random(seed);
    this.#fault = fault;
    this.#planners = ["a", "b", "c", "last"].map((name) => this.#planner(name));
    useEngine(this.#planners);
    engine.setOpen(true);
  }

  /** Anything happens. */
  storm(): void {
    const chance = this.#chance;
    const events = [
      () => this.#wish(),
      () => this.#plan(),
      () => this.#plan(),
      () => this.#answer(),
      () => this.#answer({ status: pick(chance, MISHAPS), text: "no" }),
      () => this.#answer({ status: "tryAgain" }),
      () => this.#lackRoutes(chance() < 0.3),
    ];
    for (let left = 150 * chance(); left > 0; left--) {
      this.#now += 100 * chance();
      pick(chance, events)();
    }
  }

  /** Two minutes in which only the fault is left. The engine is asked only when a controller would. */
  calm(): void {
    this.#lackRoutes(this.#fault === "routes don't come");
    const end = this.#now + 120_000;
    for (let turns = 0; this.#now < end; turns++) {
      if (turns > 5000) throw new Error("the engine does not rest");
      this.#plan();
      if (this.#sent.length > 0) this.#answer();
      else if (!engine.interrupted) this.#now = engine.deadline ?? end;
    }
  }

  /** What is not written, though the fault is no reason for that. */
  get neglected(): string[] {
    const isExcused = ({ planner, key, database }: Wish) =>
      ({
        none: false,
        "units are refused": isBad(key),
        "nb is read-only": planner.last === true || database === "nb",
        "routes don't come": planner.last === true || planner.feeds.icSb?.Route !== undefined,
      })[this.#fault];
    return [...this.#wishes.values()].filter((wish) => !isExcused(wish)).map(({ key }) => key);
  }

  #planner(name: string): Planner {
    const writes = pick(this.#chance, WRITES);
    const last = name === "last";
    const routes = this.#chance() < 0.5 ? { Route: () => [] } : {};
    return {
      name,
      writes,
      last,
      leads: false,
      independent: !last && writes.length === 1 && this.#chance() < 0.5,
      feeds: {
        icSb: { ...routes, Gateway: ({ new: row }) => (row?.name.startsWith(name) ? [row.name] : []) },
      },
      units: () => [],
      plan: (key, _view, plan) => {
        for (const [why, wish] of this.#wishes) {
          if (wish.key !== key) continue;
          if (wish.database === "nb") plan.insert("nb", "Logical_Switch", { name: why }, { why });
          else plan.insert("icSb", "Availability_Zone", { name: why }, { why });
        }
      },
    };
  }

  #wish(): void {
    const planner = pick(this.#chance, this.#planners);
    const key = `${planner.name}${pick(this.#chance, [0, 1, 2, 3])}`;
    for (const database of planner.writes)
      if (this.#chance() < 0.8) this.#wishes.set(`row${this.#names++}`, { planner, key, database });
    feed(key);
  }

  #lackRoutes(lack: boolean): void {
    engine.setIncomplete(new Set<TableKey>(lack ? ["icSb.Route"] : []));
  }

  #plan(): void {
    for (const transaction of engine.next(this.#now)) this.#sent.push(transaction);
  }

  #answer(mishap?: Outcome): void {
    const [transaction] = this.#sent.splice(Math.floor(this.#chance() * this.#sent.length), 1);
    if (transaction === undefined) return;
    engine.finished(transaction, mishap ?? this.#commit(transaction), this.#now);
  }

  #commit({ database, parts }: PlannedTransaction): Outcome {
    if (this.#fault === "nb is read-only" && database === "nb")
      return { status: "unavailable", lasting: true };
    if (this.#fault === "units are refused" && parts.some(({ unit }) => isBad(unit.key)))
      return { status: "error" };
    for (const { why } of parts.flatMap(({ operations }) => operations)) this.#wishes.delete(why);
    return { status: "committed" };
  }
}

function isBad(key: string): boolean {
  return key.endsWith("0");
}

it.each<Fault>(["none", "units are refused", "nb is read-only", "routes don't come"])(
  "fault: %s",
  (fault) => {
    for (let seed = 0; seed < WORLDS; seed++) {
      const play = new Play(seed, fault);
      play.storm();
      play.calm();
      expect(play.neglected, `seed ${seed}`).toEqual([]);
      // By one of these `ovn-ic sync` ends.
      if (fault !== "routes don't come") expect(engine.settled || engine.stuck, `seed ${seed}`).toBe(true);
    }
  },
);
