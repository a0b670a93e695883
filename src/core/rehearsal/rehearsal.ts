/**
 * Plays what a controller would do to its end, on copies in memory: plans, writes there, and plans again,
 * until nothing is left.
 */
import type { Sources, View } from "../model/index.ts";
import type {
  FullPassOptions,
  PlannedTransaction,
  Planner,
  Problem,
  RowDescription,
  Unit,
  UnitOperations,
} from "../planning/index.ts";
import { describeRows, planFullPass, unitName } from "../planning/index.ts";
import { Copy, copyAll } from "./copy.ts";
import { bindRemotePorts } from "./northd.ts";

/** From a new zone to its end it takes six. */
const MOST_ROUNDS = 50;

export interface Rehearsal {
  /** What would be committed, in this order. */
  readonly transactions: readonly PlannedTransaction[];
  readonly rows: readonly RowDescription[];
  /** What servers would refuse. */
  readonly problems: readonly Problem[];
  /** All as it would be in the end. */
  readonly view: View;
  /** Why this is not all: one thing undoes another, and so on. As a rule null. */
  readonly unfinished: string | null;
}

type RehearsalOptions = Omit<FullPassOptions, "leader">;

/** @param sources must not change meanwhile: nothing but memory is waited for */
export function rehearse(
  sources: Sources,
  planners: readonly Planner[],
  options: RehearsalOptions = {},
): Promise<Rehearsal> {
  return play(new Copy(copyAll(sources)), planners, options);
}

/** Does it on copies that somebody has made, and goes on to use. */
export async function play(
  copy: Copy,
  planners: readonly Planner[],
  options: RehearsalOptions = {},
): Promise<Rehearsal> {
  const run = new Run(copy);
  const { transactions, rows, problems } = run;
  const { view } = copy;
  const plan = () => run.withoutRefused(planFullPass(view, planners, { ...options, leader: true }));
  let planned = plan();
  for (let round = 0; round < MOST_ROUNDS; round++) {
    for (const { database, parts } of planned) await run.write(database, parts);
    if (planned.length === 0 && !(await bindRemotePorts(copy)))
      return { transactions, rows, problems, view, unfinished: null };
    planned = plan();
  }
  return { transactions, rows, problems, view, unfinished: describeRest(planned, view) };
}

function describeRest(planned: readonly PlannedTransaction[], view: View): string {
  const units = planned.flatMap(({ parts }) => parts.map(({ unit }) => unitOf(unit, view)));
  const most = units.slice(0, 5).join("; ");
  return `the plan has no end: after ${MOST_ROUNDS} rounds there is still something to do for ${most}`;
}

function unitOf(unit: Unit, view: View): string {
  return `${unit.planner.name}: ${unitName(unit, view)}`;
}

class Run {
  readonly copy: Copy;
  readonly transactions: PlannedTransaction[] = [];
  readonly rows: RowDescription[] = [];
  readonly problems: Problem[] = [];
  readonly #refused = new Set<string>();

  constructor(copy: Copy) {
    this.copy = copy;
  }

  withoutRefused(planned: readonly PlannedTransaction[]): PlannedTransaction[] {
    if (this.#refused.size === 0) return [...planned];
    return planned.flatMap(({ database, parts }) => {
      const left = parts.filter(({ unit }) => !this.#refused.has(`${unit.planner.name} ${unit.key}`));
      return left.length === 0 ? [] : [{ database, parts: left }];
    });
  }

  /** Writes what some units ask for; what a server would refuse is left out, for good. */
  async write(database: PlannedTransaction["database"], parts: readonly UnitOperations[]): Promise<void> {
    const result = await this.copy.write(database, parts);
    if (result.status === "committed") this.#note({ database, parts });
    if (result.status !== "error") return;
    const [first] = parts;
    if (parts.length === 1 && first !== undefined) {
      const { unit } = first;
      this.#refused.add(`${unit.planner.name} ${unit.key}`);
      this.problems.push({ unit, name: unitName(unit, this.copy.view), text: result.error.message });
      return;
    }
    const half = parts.length >> 1;
    await this.write(database, parts.slice(0, half));
    await this.write(database, parts.slice(half));
  }

  #note(transaction: PlannedTransaction): void {
    this.transactions.push(transaction);
    for (const row of describeRows([transaction], this.copy.made)) this.rows.push(row);
  }
}
