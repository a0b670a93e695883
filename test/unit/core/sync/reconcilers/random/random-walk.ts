/** A random walk: alternates random row changes with the changes that the reconcilers plan. */
import type { DatabaseName } from "#core/model/index";
import { DATABASE_NAMES } from "#core/model/index";
import type { ControllerView } from "#core/sync/plan/controller-view";
import type { Reconciler } from "#core/sync/plan/index";
import type { AnyEdit } from "#test/harness/memory/fixture-database";
import { FixtureError } from "#test/harness/memory/fixture-database";
import type { AppliedChanges } from "#test/harness/memory/memory-zone";
import { MemoryZone } from "#test/harness/memory/memory-zone";
import type { MissedItem } from "../support/dependency-tracker.ts";
import { DependencyTracker } from "../support/dependency-tracker.ts";
import { planItem } from "../support/plan-summary.ts";
import { ReadRecorder } from "../support/read-recorder.ts";
import type { RandomChange } from "./change-generator.ts";
import { ChangeGenerator, describeChange } from "./change-generator.ts";
import { generateInitialRows } from "./initial-state.ts";
import { OperationConverter } from "./operation-converter.ts";
import { RandomSource } from "./random-source.ts";
import type { ValueGenerators } from "./value-generators.ts";

/** A missed change: the change affected a work item, but no watch enqueued that item. */
export interface MissedUpdate extends MissedItem {
  readonly seed: number;
  readonly change: string;
}

export interface WalkResult {
  readonly missedUpdates: readonly MissedUpdate[];
  readonly steps: number;
  readonly tracker: DependencyTracker;
  readonly view: ControllerView;
}

/** The maximum number of reconciliation passes before the first change. */
const MAX_SETTLE_ROUNDS = 6;

/** Runs a random walk. The changes in `setup` are applied to the initial state first. */
export function runRandomWalk(
  seed: number,
  steps: number,
  reconcilers: readonly Reconciler[],
  setup: readonly RandomChange[] = [],
  generators?: ValueGenerators,
): WalkResult {
  const walker = new RandomWalker(seed, reconcilers, generators);
  for (const change of setup) walker.apply(change);
  walker.settle();
  for (let i = 0; i < steps; i++) walker.step();
  return walker;
}

/**
 * Generates the initial state from a seed and applies predefined changes to that state. The reconcilers
 * converge before each change.
 */
export function runDirectedWalk(
  seed: number,
  changes: readonly RandomChange[],
  reconcilers: readonly Reconciler[],
): WalkResult {
  const walker = new RandomWalker(seed, reconcilers);
  for (const change of changes) {
    walker.settle();
    if (!walker.apply(change)) throw new Error(`invalid change: ${describeChange(change)}`);
  }
  return walker;
}

class RandomWalker implements WalkResult {
  readonly missedUpdates: MissedUpdate[] = [];
  readonly tracker: DependencyTracker;
  readonly view: ControllerView;
  steps = 0;
  readonly #seed: number;
  readonly #rng: RandomSource;
  readonly #memoryZone: MemoryZone;
  readonly #changes: ChangeGenerator;
  readonly #writer: OperationConverter;

  constructor(seed: number, reconcilers: readonly Reconciler[], generators?: ValueGenerators) {
    this.#seed = seed;
    this.#rng = new RandomSource(seed);
    const recorder = new ReadRecorder();
    const given = generateInitialRows(this.#rng);
    this.#memoryZone = new MemoryZone(
      given,
      { leader: this.#rng.withProbability(0.7), confirmed: this.#rng.below(3) },
      recorder.wrapSources,
    );
    this.#rng.memoryZone = this.#memoryZone;
    this.#writer = new OperationConverter(this.#memoryZone.databases);
    this.view = this.#memoryZone.view;
    this.#changes = new ChangeGenerator(this.#rng, this.#memoryZone, generators);
    this.tracker = new DependencyTracker(this.#memoryZone.view, recorder, reconcilers);
  }

  /** Applies planned operations until none remain. */
  settle(): void {
    for (let i = 0; i < MAX_SETTLE_ROUNDS; i++) {
      const pending = [...this.tracker.items].filter(({ hasOperations }) => hasOperations);
      if (pending.length === 0) return;
      for (const { reconciler, key } of pending) this.#applyPlan(reconciler, key);
    }
  }

  step(): void {
    const pending = [...this.tracker.items].filter(({ hasOperations }) => hasOperations);
    if (pending.length > 0 && this.#rng.withProbability(0.5)) {
      const { reconciler, key } = this.#rng.pickOne(pending);
      this.#applyPlan(reconciler, key);
      return;
    }
    this.apply(this.#changes.next());
  }

  /** Returns false if a server would reject the change. */
  apply(change: RandomChange): boolean {
    return this.#change(change.database, change.edits, describeChange(change));
  }

  #change(database: DatabaseName, edits: readonly AnyEdit[], description: string): boolean {
    const update = this.#edit(database, edits);
    if (update === null || update.changes.length === 0) return update !== null;
    this.steps++;
    for (const missed of this.tracker.handleChanges(update))
      this.missedUpdates.push({
        ...missed,
        seed: this.#seed,
        change: description,
      });
    return true;
  }

  /** Returns null if a server would reject the change. */
  #edit(database: DatabaseName, edits: readonly AnyEdit[]): AppliedChanges | null {
    try {
      return this.#memoryZone.edit(database, edits);
    } catch (error) {
      if (error instanceof FixtureError) return null;
      throw error;
    }
  }

  #applyPlan(reconciler: Reconciler, key: string): void {
    const { plan } = planItem(reconciler, key, this.#memoryZone.view, false);
    for (const database of DATABASE_NAMES) {
      const edits = this.#writer.toEdits(database, plan.operations[database]);
      if (edits.length > 0) this.#change(database, edits, `what ${reconciler.name} asks for`);
    }
  }
}
