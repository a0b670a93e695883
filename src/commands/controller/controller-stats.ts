/**
 * Controller statistics for the control socket and metrics.
 *
 * In these statistics, a reconciler is called a stage. Each run of a stage is counted as either a "recompute"
 * or an incremental run. A recompute is the first run in which the stage plans work items after a request for
 * a full reconciliation pass. All other runs are incremental. If a stage is still waiting for rows from the
 * server, its recompute is counted in a later iteration.
 */

import type { Controller, ControllerOptions } from "#core/sync/controller/index";
import type { CommitOutcome, PlanObserver, Reconciler, WorkItem } from "#core/sync/plan/index";

/** Statistics for one reconciler. */
export interface ReconcilerStats {
  readonly name: string;
  items: number;
  recomputed: number;
  computed: number;
  /** Totals for the current iteration. */
  iteration: { items: number; milliseconds: number };
}

export type TransactionCounts = Record<CommitOutcome["status"], number>;

/**
 * A callback that receives a reconciler's run time for one iteration. It also receives a flag that is true if
 * the iteration was part of a full reconciliation pass.
 */
export type IterationListener = (stage: ReconcilerStats, milliseconds: number, full: boolean) => void;

export class ControllerStats implements PlanObserver {
  readonly transactions: TransactionCounts = {
    committed: 0,
    unchanged: 0,
    tryAgain: 0,
    notLocked: 0,
    unknown: 0,
    unavailable: 0,
    error: 0,
  };
  readonly stages: readonly ReconcilerStats[];
  readonly #statsByReconciler = new Map<Reconciler, ReconcilerStats>();
  readonly #listeners: IterationListener[] = [];
  #startedAt = 0;
  #fullPassCount = 0;
  /** The reconcilers that have not run since the last full reconciliation pass was requested. */
  #pendingRecompute = new Set<ReconcilerStats>();

  constructor(reconcilers: readonly Reconciler[]) {
    this.stages = reconcilers.map(({ name }) => ({
      name,
      items: 0,
      recomputed: 0,
      computed: 0,
      iteration: { items: 0, milliseconds: 0 },
    }));
    for (const [index, reconciler] of reconcilers.entries()) {
      const stage = this.stages[index];
      if (stage !== undefined) this.#statsByReconciler.set(reconciler, stage);
    }
  }

  readonly beforePlan = (): void => {
    this.#startedAt = performance.now();
  };

  readonly afterPlan = ({ reconciler }: WorkItem): void => {
    const stage = this.#statsByReconciler.get(reconciler);
    if (stage === undefined) return;
    stage.iteration.items++;
    stage.iteration.milliseconds += performance.now() - this.#startedAt;
  };

  onIteration(listener: IterationListener): void {
    this.#listeners.push(listener);
  }

  /** Counts a completed transaction. */
  readonly recordTransaction: NonNullable<ControllerOptions["onOutcome"]> = (_, { status }) => {
    this.transactions[status]++;
  };

  /**
   * Updates the statistics after an iteration in which work items were planned. An iteration that is
   * interrupted and later resumed is counted only once.
   */
  recordIteration({ scheduler }: Controller): void {
    if (scheduler.interrupted) return;
    if (scheduler.counters.fullPasses > this.#fullPassCount) this.#pendingRecompute = new Set(this.stages);
    this.#fullPassCount = scheduler.counters.fullPasses;
    for (const stage of this.stages) {
      const { items, milliseconds } = stage.iteration;
      if (items === 0) continue;
      stage.iteration = { items: 0, milliseconds: 0 };
      stage.items += items;
      const full = this.#pendingRecompute.delete(stage);
      if (full) stage.recomputed++;
      else stage.computed++;
      for (const listener of this.#listeners) listener(stage, milliseconds, full);
    }
    if (scheduler.view.incompleteTables.size === 0) this.#pendingRecompute.clear();
  }

  clearReconcilerStats(): void {
    for (const stage of this.stages) Object.assign(stage, { recomputed: 0, computed: 0 });
  }
}
