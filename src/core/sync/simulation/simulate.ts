/** Simulates a controller on in-memory databases: plans and applies changes until none remain. */
import type { ZoneSources } from "#core/model/index";
import type { ControllerView } from "../plan/controller-view.ts";
import type {
  FullPassOptions,
  PlannedTransaction,
  Reconciler,
  RowDescription,
  WorkItem,
  WorkItemOperations,
  WorkItemProblem,
} from "../plan/index.ts";
import { describeSimulatedRows, formatWorkItemName, omitHeldDeletions, planFullPass } from "../plan/index.ts";
import { applyRequestedKeys } from "./simulated-keys.ts";
import { bindRemotePorts } from "./simulated-northd.ts";
import { copyDatabases, SimulatedZone } from "./simulated-zone.ts";

/**
 * The maximum number of times that the simulation plans and applies changes. A new zone converges after six
 * iterations.
 */
const MAX_ROUNDS = 50;

/** The result of a dry run. */
export interface Simulation {
  /** The transactions that would be committed, in order. */
  readonly transactions: readonly PlannedTransaction[];
  /** The rows that these transactions change. */
  readonly rows: readonly RowDescription[];
  /** The work items that the servers would reject. */
  readonly problems: readonly WorkItemProblem[];
  /** @internal The databases after the last transaction. */
  readonly view: ControllerView;
  /** An error message if the simulation did not converge; otherwise null. */
  readonly unfinished: string | null;
}

type SimulationOptions = Omit<FullPassOptions, "leader">;

/**
 * Simulates reconciliation on copies of the databases. Performs no I/O. The result includes the changes that a
 * controller would make after its grace timers have expired.
 *
 * @param sources must not change during the simulation
 */
export async function simulate(
  sources: ZoneSources,
  reconcilers: readonly Reconciler[],
  options: SimulationOptions = {},
): Promise<Simulation> {
  const zone = new SimulatedZone(copyDatabases(sources));
  const run = new SimulationRun(zone, async () => (await bindRemotePorts(zone)) || applyRequestedKeys(zone));
  const { view } = zone;
  // The timers expire last, because the controller's own changes can end a fault.
  const simulation = await converge(run, reconcilers, options);
  const subjects = reconcilers.flatMap(({ gracePeriod }) => gracePeriod?.listSubjects(view) ?? []);
  if (simulation.unfinished !== null || !subjects.some(({ isFaulty }) => isFaulty)) return simulation;
  view.graceTimers.assumeExpired();
  return converge(run, reconcilers, options);
}

/**
 * Like `simulate`, but modifies the caller's simulated zone, and leaves its grace timers as they are. The plans then
 * depend only on rows, so a work item without changes is planned again only after a watch has returned its key.
 */
export function simulateInPlace(
  zone: SimulatedZone,
  reconcilers: readonly Reconciler[],
): Promise<Simulation> {
  return converge(new SimulationRun(zone, () => bindRemotePorts(zone)), reconcilers, {
    settledKeys: zone.settledKeys,
  });
}

/** Plans and applies changes until none remain. The result includes the earlier changes of `run`. */
async function converge(
  run: SimulationRun,
  reconcilers: readonly Reconciler[],
  options: SimulationOptions,
): Promise<Simulation> {
  const { zone, transactions, rows, problems } = run;
  const { view } = zone;
  const plan = () => run.omitRejected(planFullPass(view, reconcilers, { ...options, leader: true }));
  let planned = plan();
  for (let round = 0; round < MAX_ROUNDS; round++) {
    for (const { database, parts } of planned) await run.write(database, parts);
    if (planned.length === 0 && !(await run.runNorthd()))
      return { transactions, rows, problems, view, unfinished: null };
    planned = plan();
  }
  return { transactions, rows, problems, view, unfinished: describeNonConvergence(planned, view) };
}

function describeNonConvergence(planned: readonly PlannedTransaction[], view: ControllerView): string {
  const items = planned.flatMap(({ parts }) => parts.map(({ item }) => formatItem(item, view)));
  const examples = items.slice(0, 5).join("; ");
  return `the plan does not converge: changes remain after ${MAX_ROUNDS} rounds for ${examples}`;
}

function formatItem(item: WorkItem, view: ControllerView): string {
  return `${item.reconciler.name}: ${formatWorkItemName(item, view)}`;
}

class SimulationRun {
  readonly zone: SimulatedZone;
  /** Makes the next changes of ovn-northd, and returns whether there were any. */
  readonly runNorthd: () => Promise<boolean>;
  readonly transactions: PlannedTransaction[] = [];
  readonly rows: RowDescription[] = [];
  readonly problems: WorkItemProblem[] = [];
  readonly #rejectedItems = new Set<string>();

  constructor(zone: SimulatedZone, runNorthd: () => Promise<boolean>) {
    this.zone = zone;
    this.runNorthd = runNorthd;
  }

  omitRejected(planned: readonly PlannedTransaction[]): PlannedTransaction[] {
    if (this.#rejectedItems.size === 0) return [...planned];
    return planned.flatMap(({ database, parts }) => {
      const left = omitHeldDeletions(
        this.zone.view,
        parts.filter(({ item }) => !this.#rejectedItems.has(`${item.reconciler.name} ${item.key}`)),
      );
      return left.length === 0 ? [] : [{ database, parts: left }];
    });
  }

  /**
   * Applies the operations of work items. If a batch is rejected, it is split in half until the failing items
   * are found. Those items are skipped for the rest of the simulation.
   */
  async write(database: PlannedTransaction["database"], parts: readonly WorkItemOperations[]): Promise<void> {
    const result = await this.zone.write(database, parts);
    if (result.status === "committed") this.#record({ database, parts });
    if (result.status !== "error") return;
    const [first] = parts;
    if (parts.length === 1 && first !== undefined) {
      const { item } = first;
      this.#rejectedItems.add(`${item.reconciler.name} ${item.key}`);
      this.problems.push({
        item,
        name: formatWorkItemName(item, this.zone.view),
        text: result.error.message,
      });
      return;
    }
    const half = parts.length >> 1;
    // A deletion that is omitted here is planned again in the next round.
    for (const batch of [parts.slice(0, half), parts.slice(half)])
      await this.write(database, omitHeldDeletions(this.zone.view, batch));
  }

  #record(transaction: PlannedTransaction): void {
    this.transactions.push(transaction);
    for (const row of describeSimulatedRows([transaction], this.zone.newRows)) this.rows.push(row);
  }
}
