/**
 * The engine: what changed, in; transactions, out. It decides which units are planned when and together, and
 * plans nothing itself. It knows no client, no clock and no logger: changes, outcomes and the time are handed
 * in.
 *
 * What a unit goes through is in `work-item-state.ts`. Besides, it is contested when somebody keeps changing
 * back what it wrote: it waits then, longer each time, whatever feeds it (`write-conflict-damper.ts`).
 *
 * States of the engine: closed (nothing is planned, changes are noted) ↔ open. Whoever knows that all
 * replicas are complete and the lock is held opens it. It is settled when it is open, no table lacks rows,
 * and every unit is clean.
 *
 * Invariants: nothing is planned while the engine is closed, held (`isBlocked`), or a table that the planner
 * reads lacks rows, hence nothing deleted from what is not known whole; a planner that can do with a part of
 * a table says which units have to wait (`Plan.wait`). The last planner's units are planned only when all
 * others' are clean, or given up for the time being. At most one transaction per database is in flight, and
 * no unit that writes to that database is planned meanwhile: every plan rests on all that was committed
 * before. For planners that are independent see `InFlightTransactions`.
 */
import type { ChangeSet, OvsSchema, Uuid } from "ovsdb-client-ts";
import type { DatabaseName, Diagnostic, ReconcileContext, TableKey, ZoneSources } from "../model/index.ts";
import { DATABASE_NAMES, findOrphans, isSameIdentity, ZoneView } from "../model/index.ts";
import type {
  CommitOutcome,
  PlannedOperation,
  PlannedTransaction,
  PlanObserver,
  Reconciler,
  WorkItemProblem,
} from "../reconcile/index.ts";
import {
  ALL_KEYS,
  ChangeBatch,
  collectAffectedKeys,
  getWatchedTables,
  isUpdateApplied,
  runWithObservers,
} from "../reconcile/index.ts";
import { BackoffQueue } from "./backoff-queue.ts";
import type { SchedulerCounters } from "./commit-outcomes.ts";
import { CommitOutcomeHandler } from "./commit-outcomes.ts";
import { DatabaseResetGuard } from "./database-reset-guard.ts";
import { DuplicateZoneDetector } from "./duplicate-zone-detector.ts";
import { KeyEnumerator } from "./key-enumerator.ts";
import { freesTunnelKeys, ParkedItems } from "./parked-items.ts";
import { InFlightTransactions, PlanningRound } from "./planning-round.ts";
import { ProblemReporter } from "./problem-reporter.ts";
import type { WorkItemState } from "./work-item-state.ts";
import { isDue, markPlanning, setPersistent } from "./work-item-state.ts";
import { WorkQueue } from "./work-queue.ts";
import { WriteConflictDamper } from "./write-conflict-damper.ts";

export interface SchedulerOptions {
  readonly sources: ZoneSources;
  /** In the order in which they are planned. */
  readonly reconcilers: readonly Reconciler[];
  readonly warn?: (diagnostic: Diagnostic) => void;
  readonly explain?: (diagnostic: Diagnostic) => void;
  readonly finding?: (diagnostic: Diagnostic) => void;
  readonly observers?: readonly PlanObserver[];
  /** Called when a unit begins to have a problem. */
  readonly onProblem?: (problem: WorkItemProblem) => void;
}

/**
 * Operations in one transaction, after which what is left waits for the next. So many are planned, encoded
 * and sent in one turn of the event loop, and keep a server busy for as long.
 */
const MAX_OPERATIONS = 1000;

/**
 * The same of planners that may have several transactions under way. The text of one has to fit into the
 * buffer of a socket (208 KiB, where nobody has changed it), so that the server can take the next one in
 * while this process is busy with something else. An operation has 320 bytes, with long prefixes 380.
 */
const MAX_INDEPENDENT_OPERATIONS = 500;

/** The same while the server has nothing to do: it begins with these, while the next ones are planned. */
const MAX_INITIAL_OPERATIONS = 100;

/** Units that are named, or planned, in one turn. */
const MAX_ITEMS_PER_TICK = 3000;

type TableNames = { readonly [D in DatabaseName]?: readonly string[] };

/**
 * The tables that say who we are. While we have no row of our name, what our gateways and ports are in says
 * it, too.
 */
const IDENTITY_TABLES: TableNames = { nb: ["NB_Global"], icSb: ["Availability_Zone"] };
const AMBIGUOUS_IDENTITY_TABLES: TableNames = {
  nb: ["NB_Global"],
  sb: ["Chassis"],
  icSb: ["Availability_Zone", "Gateway", "Port_Binding"],
};

export class Scheduler {
  readonly counters: SchedulerCounters = {
    enqueued: 0,
    fullPasses: 0,
    planned: 0,
    rowsRead: 0,
    committed: 0,
    refused: 0,
  };
  readonly #options: SchedulerOptions;
  readonly #observers: readonly PlanObserver[];
  /** What counts besides rows: the view shows it to planners. */
  readonly #context: { -readonly [C in keyof ReconcileContext]: ReconcileContext[C] } = {
    leader: false,
    confirmedNbIcCfg: null,
    incompleteTables: new Set(),
  };
  readonly #view: ZoneView;
  readonly #queue: WorkQueue;
  readonly #inFlight = new InFlightTransactions();
  readonly #enumerator: KeyEnumerator;
  readonly #backoff = new BackoffQueue();
  /** Units that found no free tunnel key. */
  readonly #parkedForTunnelKey = new ParkedItems();
  /**
   * Units that asked to wait until all tables are known whole of which their planner can do with a part
   * (`Reconciler.partialTables`), or for the rows of a port.
   */
  readonly #parkedForRows = new ParkedItems();
  readonly #damper = new WriteConflictDamper();
  readonly #duplicateZoneDetector: DuplicateZoneDetector;
  readonly #resetGuard: DatabaseResetGuard;
  readonly #problems: ProblemReporter;
  readonly #outcomeHandler: CommitOutcomeHandler;
  #enabled = false;
  #interrupted = false;
  /** Whether our name changed while our row, under the former one, was on its way to the server. */
  #identityRefreshPending = false;

  constructor(options: SchedulerOptions) {
    this.#options = options;
    this.#observers = options.observers ?? [];
    this.#view = new ZoneView(options.sources, this.#context);
    this.#queue = new WorkQueue(options.reconcilers);
    this.#enumerator = new KeyEnumerator(this.#view, (reconciler, key, isUrgent) =>
      this.#enqueue(reconciler, key, isUrgent),
    );
    this.#duplicateZoneDetector = new DuplicateZoneDetector(this.#view);
    this.#resetGuard = new DatabaseResetGuard(this.#view, options.warn);
    this.#problems = new ProblemReporter(
      this.#view,
      this.#duplicateZoneDetector,
      this.#damper,
      options.onProblem,
    );
    this.#outcomeHandler = new CommitOutcomeHandler({
      view: this.#view,
      queue: this.#queue,
      backoff: this.#backoff,
      damper: this.#damper,
      counters: this.counters,
      problems: this.#problems,
    });
  }

  /** What planners know. */
  get view(): ZoneView {
    return this.#view;
  }

  /** Lets it work, or holds it. What is in flight stays so. */
  setEnabled(enabled: boolean): void {
    this.#enabled = enabled;
  }

  /**
   * Says which tables may lack rows that planners need. Who reads one of them is not planned meanwhile,
   * unless a part of it will do. For the rows of ports that are `pendingPorts` only their own units wait.
   */
  setIncomplete(tables: ReadonlySet<TableKey>, pendingPorts: ReadonlySet<string> = new Set()): void {
    const hasNewRows =
      [...this.#view.incompleteTables].some((table) => !tables.has(table)) ||
      [...this.#view.pendingPorts].some((port) => !pendingPorts.has(port));
    this.#context.incompleteTables = tables;
    this.#context.pendingPorts = pendingPorts;
    if (!hasNewRows) return;
    const waited = this.#parkedForRows.take((reconciler) => !this.#hasIncompleteTables(reconciler));
    for (const [reconciler, keys] of waited) this.#enqueueKeys(reconciler, keys);
  }

  /** Whether work can begin before a table is known whole. */
  acceptsPartialTable(table: TableKey): boolean {
    return [...this.#queue.reconcilers].some(({ partialTables }) => partialTables?.includes(table) === true);
  }

  /**
   * Says that all that was there before IC_NB_Global.nb_ic_cfg got this value is known. Before it is
   * answered, everything is tried once more.
   */
  setConfirmed(nbIcCfg: number | bigint | null): void {
    this.#context.confirmedNbIcCfg = nbIcCfg;
    for (const item of this.#queue) if (item.problem !== null) this.#backoff.cancelDelay(item);
    for (const reconciler of this.#queue.reconcilers)
      if (reconciler.runsLast === true) this.#enqueueKeys(reconciler, ALL_KEYS);
  }

  /** Says whether we hold the global lock. */
  setLeader(leader: boolean): void {
    if (this.#context.leader === leader) return;
    this.#context.leader = leader;
    for (const reconciler of this.#queue.reconcilers)
      if (reconciler.dependsOnLeader) this.#enqueueKeys(reconciler, ALL_KEYS);
  }

  /** Asks for a full pass: every unit is planned. */
  enqueueAll(): void {
    this.counters.fullPasses++;
    this.#identityRefreshPending = false;
    this.#view.refreshIdentity();
    for (const reconciler of this.#queue.reconcilers) this.#enqueueKeys(reconciler, ALL_KEYS);
  }

  /** Takes in what a replica announced. `now` is as for `planNext`. */
  handleChanges<S extends OvsSchema>(database: DatabaseName, changes: ChangeSet<S>, now: number): void {
    this.#duplicateZoneDetector.handleChanges(database, changes, now);
    this.#view.reassignedRows.handleChanges(database, changes, this.#view.zone);
    if (this.#identityChanged(database, changes, now)) {
      this.enqueueAll();
      return;
    }
    if (database === "icSb" && this.#zonesChanged(changes)) this.#resetDamping();
    const batch = new ChangeBatch(database, changes);
    this.#view.passCache.run(() => {
      const affected: [Reconciler, Iterable<string>][] = [];
      for (const reconciler of this.#queue.reconcilers) {
        const keys = collectAffectedKeys(reconciler, this.#view, batch);
        if (keys === ALL_KEYS) this.#enumerator.startFullPass(reconciler);
        else affected.push([reconciler, keys]);
      }
      this.#enumerator.add(affected, MAX_ITEMS_PER_TICK);
    });
    if (!this.#parkedForTunnelKey.isEmpty && freesTunnelKeys(database, changes))
      for (const [reconciler, keys] of this.#parkedForTunnelKey.take(() => true))
        this.#enqueueKeys(reconciler, keys);
  }

  /** The transactions to be sent now. `now` is in milliseconds of any clock that never goes back. */
  planNext(now: number): PlannedTransaction[] {
    this.#interrupted = false;
    if (!this.#enabled) return [];
    return this.#view.passCache.run(() => (this.#resetGuard.mayWrite(now) ? this.#planRounds(now) : []));
  }

  /**
   * Whether nothing may be written, whoever leads: the northbound interconnection database is another one
   * than before, and lacks what the zone has.
   */
  get isBlocked(): boolean {
    return findOrphans(this.#view) !== null;
  }

  /**
   * Whether `planNext` has ended before it was through, so that others have their turn: it is to be called
   * again.
   */
  get interrupted(): boolean {
    return this.#interrupted;
  }

  #planRounds(now: number): PlannedTransaction[] {
    this.#enumerator.take(MAX_ITEMS_PER_TICK);
    this.#interrupted = this.#enumerator.pending;
    if (this.#interrupted) return [];
    this.#backoff.expire(now);
    for (;;) {
      const round = new PlanningRound(this.#view, this.#options);
      this.#planGroups(round, now);
      this.#planDue(round, now);
      const transactions = this.#send(round);
      if (transactions.length > 0 || round.planned === 0 || this.#interrupted) return transactions;
    }
  }

  /** Takes in how a transaction ended. */
  handleOutcome(transaction: PlannedTransaction, outcome: CommitOutcome, now: number): void {
    const parts = this.#inFlight.take(transaction);
    if (transaction.database === "icSb" && this.#identityRefreshPending) this.#resolveIdentity(outcome);
    this.#outcomeHandler.handle(transaction, parts, outcome, now);
  }

  /** When something that waits is due; null if nothing waits, or may not be done anyhow. */
  get deadline(): number | null {
    return this.#enabled && !this.#resetGuard.isBlocked ? this.#backoff.deadline : null;
  }

  /** Whether nothing is left to be done: no row is missing and every unit is clean. */
  get settled(): boolean {
    return this.#hasAllRows && !this.#enumerator.pending && this.#queue.size === 0;
  }

  /** Whether nothing is left but what the servers refuse again and again, or what can't be planned. */
  get stuck(): boolean {
    const isUnwritable = (reconciler: Reconciler) => this.#backoff.getOutage(reconciler)?.persistent === true;
    return (
      this.#hasAllRows && (this.isBlocked || (!this.#enumerator.pending && this.#queue.isStuck(isUnwritable)))
    );
  }

  get #hasAllRows(): boolean {
    return this.#enabled && this.#view.incompleteTables.size + this.#view.pendingPorts.size === 0;
  }

  /** How many units are not clean. */
  get queueLength(): number {
    return this.#queue.size;
  }

  /** The units that can't be brought into order. */
  get problems(): WorkItemProblem[] {
    return [...this.#queue].flatMap((item) => item.problem ?? []);
  }

  #identityChanged<S extends OvsSchema>(database: DatabaseName, changes: ChangeSet<S>, now: number): boolean {
    const tables =
      (this.#view.isIdentityAmbiguous ? AMBIGUOUS_IDENTITY_TABLES : IDENTITY_TABLES)[database] ?? [];
    if (!changes.some(({ table }) => tables.includes(table))) return false;
    // Before there is our row, nothing else is written there.
    if (database === "nb")
      this.#identityRefreshPending = this.#view.zone === null && this.#inFlight.has("icSb");
    if (this.#identityRefreshPending) return false;
    // With a new name, a row that others keep is left to them: they would rename it back.
    if (this.#view.nb.NB_Global.first()?.name !== this.#view.identity.name) {
      if (this.#damper.isDamping(now) && this.#duplicateZoneDetector.describe(now) !== null)
        this.#view.resetIdentity();
      this.#resetDamping();
      this.#problems.resetDuplicateZoneRateLimit();
    }
    return !isSameIdentity(this.#view.identity, this.#view.refreshIdentity());
  }

  /**
   * Whether another zone's row came or went: a quarrel about a name is over then, as a rule, and if it isn't
   * it begins anew.
   */
  #zonesChanged<S extends OvsSchema>(changes: ChangeSet<S>): boolean {
    return changes.some(
      ({ table, uuid, old, new: now }) =>
        table === "Availability_Zone" && (old === null || now === null) && uuid !== this.#view.zone,
    );
  }

  /** Lets everything go on at once that waits because somebody has changed it back. */
  #resetDamping(): void {
    if (this.#damper.reset())
      for (const item of this.#queue) if (item.persistent) this.#backoff.cancelDelay(item);
  }

  /**
   * Our row under the former name is, or isn't, in the database now. If that is not known, the next change of
   * these tables tells.
   */
  #resolveIdentity({ status }: CommitOutcome): void {
    this.#identityRefreshPending = false;
    if (status === "unknown") return;
    if (status !== "committed" && status !== "unchanged") this.#view.resetIdentity();
    this.enqueueAll();
  }

  /** Makes units due. What they waited for may just have come, so their delay is over. */
  #enqueueKeys(reconciler: Reconciler, keys: Iterable<string> | typeof ALL_KEYS): void {
    if (keys === ALL_KEYS) this.#enumerator.startFullPass(reconciler);
    else for (const key of keys) this.#enqueue(reconciler, key);
  }

  #enqueue(reconciler: Reconciler, key: string, isUrgent = false): void {
    const item = this.#queue.getOrAdd(reconciler, key);
    if (isUrgent) this.#queue.expedite(item);
    this.#backoff.cancelDelay(item);
    this.#parkedForRows.remove(item);
    this.counters.enqueued++;
  }

  #planGroups(round: PlanningRound, now: number): void {
    const isFree = (database: DatabaseName) => !this.#inFlight.has(database);
    const isBlocked = (reconciler: Reconciler) => this.#isReconcilerBlocked(reconciler);
    for (const item of this.#backoff.takeGroups(isFree, round.reserved, isBlocked))
      this.#plan(round, item, now);
  }

  #planDue(round: PlanningRound, now: number): void {
    this.#reserve(round, now);
    for (const reconciler of this.#queue.reconcilers) {
      if (!this.#mayPlan(round, reconciler)) continue;
      const limit = this.#getOperationLimit(reconciler);
      // Routes are learned while others are advertised.
      const counted = reconciler.independent === true ? reconciler.writes : DATABASE_NAMES;
      for (const item of this.#queue.itemsFor(reconciler)) {
        // Who comes after an independent planner may have more, and must not wait until that one is done.
        if (round.countOperations(counted) >= limit) break;
        this.#interrupted = round.planned >= MAX_ITEMS_PER_TICK;
        if (this.#interrupted) return;
        if (isDue(item, now)) this.#plan(round, item, now);
      }
    }
  }

  #getOperationLimit({ independent, writes }: Reconciler): number {
    if (independent !== true) return MAX_OPERATIONS;
    const isBusy = writes.some((database) => this.#inFlight.has(database));
    return isBusy ? MAX_INDEPENDENT_OPERATIONS : MAX_INITIAL_OPERATIONS;
  }

  /**
   * Keeps independent planners, which could have one transaction after the other under way for long, from
   * overtaking everybody else.
   */
  #reserve(round: PlanningRound, now: number): void {
    for (const reconciler of this.#queue.reconcilers) {
      if (
        reconciler.independent === true ||
        this.#mayPlan(round, reconciler) ||
        this.#isReconcilerBlocked(reconciler)
      )
        continue;
      if (!this.#queue.some(reconciler, (item) => isDue(item, now))) continue;
      for (const database of reconciler.writes) round.reserved.add(database);
    }
  }

  #mayPlan(round: PlanningRound, reconciler: Reconciler): boolean {
    const isBusy = (database: DatabaseName) =>
      round.reserved.has(database) || !this.#inFlight.canPlan(reconciler, database);
    return !reconciler.writes.some(isBusy) && !this.#isReconcilerBlocked(reconciler);
  }

  /** Whether a planner has to wait: for its server, for rows, or, being the last one, for all others. */
  #isReconcilerBlocked(reconciler: Reconciler): boolean {
    if (this.#backoff.getOutage(reconciler) !== undefined) return true;
    if (reconciler.runsLast !== true) return this.#hasIncompleteTables(reconciler, reconciler.partialTables);
    return !this.#hasAllRows || !this.#queue.isDrained;
  }

  /** Whether tables that a planner reads may lack rows, besides some that don't matter. */
  #hasIncompleteTables(reconciler: Reconciler, ignored: readonly TableKey[] = []): boolean {
    const { incompleteTables } = this.#view;
    if (incompleteTables.size === 0) return false;
    return getWatchedTables(reconciler).some(
      (table) => incompleteTables.has(table) && !ignored.includes(table),
    );
  }

  #plan(round: PlanningRound, item: WorkItemState, now: number): void {
    const plan = round.acquirePlan();
    const rowsBefore = this.#view.reads.rows;
    const { failedAllocations } = round.tunnelKeys;
    markPlanning(item);
    round.planned++;
    this.counters.planned++;
    try {
      runWithObservers(this.#observers, item, () => item.reconciler.plan(item.key, this.#view, plan));
    } catch (error) {
      this.#handlePlanError(item, error);
      return;
    }
    this.counters.rowsRead += this.#view.reads.rows - rowsBefore;
    if (round.tunnelKeys.failedAllocations > failedAllocations) this.#parkedForTunnelKey.add(item);
    if (plan.waitsForRows) this.#parkedForRows.add(item);
    else
      for (const database of item.reconciler.writes)
        if (plan.operations[database].length === 0)
          this.#damper.recordNoChange(item, database, (operation) => this.#isApplied(database, operation));
    if (plan.isEmpty) {
      if (!plan.waitsForRows) round.releasePlan(plan);
      this.#queue.remove(item);
      return;
    }
    let wait = 0;
    let isConflict = false;
    for (const database of DATABASE_NAMES) {
      const operations = plan.operations[database];
      if (operations.length === 0) continue;
      const pause =
        this.#resetGuard.getDelay(database, operations, now) ??
        this.#damper.getDelay(item, database, operations);
      if (pause === null || pause.until <= now) round.addOperations(item, database, operations);
      else {
        wait = Math.max(wait, pause.until);
        isConflict ||= pause.isConflict;
      }
    }
    if (isConflict) this.#delayConflictingItem(item, wait, now);
    else if (wait > 0) this.#backoff.add(item, wait);
  }

  /** Whether what was written to a row is still so. Of rows that were made, or deleted, nothing is said. */
  #isApplied(database: DatabaseName, operation: PlannedOperation): boolean {
    if (operation.kind !== "update") return true;
    const tables: { readonly [table: string]: { get(uuid: Uuid): object | undefined } } =
      this.#view[database];
    const row = tables[operation.table]?.get(operation.old._uuid);
    return row !== undefined && isUpdateApplied(row, operation);
  }

  /** Somebody has changed back what a unit wrote: it waits, and counts as given up meanwhile. */
  #delayConflictingItem(item: WorkItemState, until: number, now: number): void {
    setPersistent(item, true);
    this.#backoff.add(item, until);
    this.#problems.markWriteConflict(item, now);
    // Another deployment has given our row its own name, again: the row is left to it, and we get one of our
    // own.
    if (item.reconciler.ownsZoneRow !== true || this.#duplicateZoneDetector.describe(now) === null) return;
    this.#view.resetIdentity();
    this.#damper.reset();
    this.enqueueAll();
  }

  /**
   * A mistake in a planner must not stop all others. The unit is planned again when something that feeds it
   * changes.
   */
  #handlePlanError(item: WorkItemState, error: unknown): void {
    this.#backoff.add(item, Number.POSITIVE_INFINITY);
    this.#problems.report(
      [item],
      `reconciler failed: ${error instanceof Error ? error.message : String(error)}`,
    );
  }

  #send({ transactions }: PlanningRound): PlannedTransaction[] {
    for (const transaction of transactions) this.#inFlight.add(transaction);
    return transactions;
  }
}
