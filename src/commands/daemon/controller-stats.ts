/**
 * What a controller does, counted: for the control socket and for metrics.
 *
 * The stages of a pass are the planners. One turn plans some units of some stages; if a full pass was asked
 * for since the turn before, it counts as a recomputation of these stages, else as an incremental run. A
 * stage that waits for rows has its recomputation later.
 */

import type { Controller, ControllerOptions } from "#core/controller/index";
import type { CommitOutcome, PlanObserver, Reconciler, WorkItem } from "#core/reconcile/index";

/** One planner's part of what was done. */
export interface ReconcilerStats {
  readonly name: string;
  items: number;
  recomputed: number;
  computed: number;
  /** Of the present turn. */
  iteration: { items: number; milliseconds: number };
}

export type TransactionCounts = Record<CommitOutcome["status"], number>;

/** What one turn took, by stage; whether it belonged to a full pass. */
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
  /** The stages that have not had their part of the last full pass. */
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

  /** To be called for every transaction that was answered. */
  readonly recordTransaction: NonNullable<ControllerOptions["onOutcome"]> = (_, { status }) => {
    this.transactions[status]++;
  };

  /**
   * To be called after every turn in which units were planned. Those that go on with what was interrupted
   * count as one.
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
