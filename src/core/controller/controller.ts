/**
 * A controller: the engine, joined to four servers and two locks.
 *
 * States, and what leaves each:
 * - connecting: some replica isn't complete, or lacks rows that turned out to be needed. All there, or as
 *   much as work can begin with, and the zone's lock → active; all there, without the lock → standby.
 * - standby: another instance has the zone's lock. The lock → active; a connection lost → connecting.
 * - active: the engine is open. The lock or a connection lost → standby or connecting: the engine is closed
 *   at once.
 * - paused, from any of these by `pause`: both locks are given up, replicas stay current, nothing is written.
 *   `resume` → what is the case then.
 *
 * Gateway moves do not depend on these states: see `failover-queue.ts`.
 *
 * The zone's lock is `ovn_ic` at SB; the global one, `ovn_ic_sb` at ISB, gives the right to write rows that
 * belong to no zone. Both are asked for at once, so that the answers are known before the first dump is. Who
 * doesn't get the zone's lock gives the global one back: a standby that keeps it would leave these rows to
 * nobody.
 */

import type { Lock } from "ovsdb-client-ts";
import { onAbort } from "ovsdb-client-ts";
import type { DatabaseName, Diagnostic, TableKey, ZoneSources, ZoneView } from "../model/index.ts";
import {
  DATABASE_NAMES,
  describeOrphans,
  findMissingFeatures,
  SEQUENCE_NUMBERS_FEATURE,
} from "../model/index.ts";
import type {
  CommitOutcome,
  ControllerRules,
  FailoverReconciler,
  PlannedTransaction,
  WorkItemProblem,
} from "../reconcile/index.ts";
import { IC_SB_LOCK } from "../reconcile/index.ts";
import type { SchedulerOptions } from "../scheduler/index.ts";
import { Scheduler } from "../scheduler/index.ts";
import { commitPlanned, ZONE_LOCK } from "./commit.ts";
import { ConditionManager } from "./condition-manager.ts";
import type { ControllerConnectOptions, DatabaseConnections } from "./connections.ts";
import { createConnections, syncRelays } from "./connections.ts";
import type { FailoverRole } from "./failover-queue.ts";
import { FailoverQueue } from "./failover-queue.ts";
import { ProbeIntervalUpdater } from "./probe-intervals.ts";
import { SequenceBarrier } from "./sequence-barrier.ts";
import { ZoneLockLease } from "./zone-lock-lease.ts";

/**
 * Milliseconds for which an instance that can't write may keep the global lock: a server that is restarted is
 * back by then.
 */
const IC_LOCK_GRACE_MS = 3000;

/**
 * Time after the start until the controller requests the rows for failover without NB or IC-NB. Requesting
 * them earlier would cost every normal start an additional scan of the server's Port_Binding table.
 */
const NORTHBOUND_WAIT_MS = 1000;

export type ControllerState = "connecting" | "standby" | "active" | "paused";

export interface ControllerOptions
  extends ControllerConnectOptions,
    Pick<SchedulerOptions, "warn" | "explain" | "finding" | "problem" | "observers"> {
  readonly rules: ControllerRules;
  /** Called for each transaction that was committed. */
  readonly onCommitted?: (transaction: PlannedTransaction) => void;
  /** Called for each transaction that was not. */
  readonly onRejected?: (transaction: PlannedTransaction, outcome: CommitOutcome) => void;
  /** Called for each transaction, with the milliseconds from sending it to its answer. */
  readonly onOutcome?: (
    transaction: PlannedTransaction,
    outcome: CommitOutcome,
    milliseconds: number,
  ) => void;
  /** Called after each turn in which units were planned, with the milliseconds that it took. */
  readonly onPlanned?: (milliseconds: number) => void;
  readonly onStateChange?: (state: ControllerState) => void;
  /** Called when one of the two locks was got or lost. */
  readonly onLockChange?: (lock: typeof ZONE_LOCK | typeof IC_SB_LOCK, held: boolean) => void;
  /**
   * Called when it is known what the servers lack: once, and again when that is something else. For people,
   * one feature a line.
   */
  readonly onFeaturesDisabled?: (features: readonly string[]) => void;
  /**
   * Asked before each transaction: a text is why it must not be. Then rows that are written to must also be
   * as they were when they were looked at.
   */
  readonly forbid?: (transaction: PlannedTransaction) => string | null;
}

/** What a controller is and has to do, at one moment. */
export interface ControllerStatus {
  readonly state: ControllerState;
  /** NB_Global.name; "" while the zone has none. */
  readonly zone: string;
  /** Whether the zone's lock is ours, whatever else is missing: who has it lets nobody else be active. */
  readonly locked: boolean;
  /** How many units are not in order. */
  readonly left: number;
  /** Those that can't be brought into order. */
  readonly problems: readonly WorkItemProblem[];
}

export class Controller {
  readonly connections: DatabaseConnections;
  /** The rows that it knows. */
  readonly sources: ZoneSources;
  readonly view: ZoneView;
  readonly scheduler: Scheduler;
  readonly #options: ControllerOptions;
  readonly #sequenceBarrier: SequenceBarrier;
  readonly #probes: ProbeIntervalUpdater;
  readonly #conditions: ConditionManager;
  readonly #lease: ZoneLockLease;
  readonly #failoverQueues: readonly FailoverQueue[];
  readonly #listeners = new Set<() => void>();
  #state: ControllerState = "connecting";
  #initialPassDone = false;
  /** Whether all is known that the zone's lock was used for by others, before it was ours. */
  #takeoverComplete = false;
  /** Features that are off, as said last. */
  #disabledFeatures = "";
  #tickScheduled = false;
  #timer: NodeJS.Timeout | null = null;
  /** Runs from when the global lock is of no use to us. */
  #graceTimer: NodeJS.Timeout | null = null;
  #northboundWaitOver = false;
  #paused = false;
  #closed = false;

  constructor(options: ControllerOptions) {
    this.#options = options;
    this.connections = createConnections(options, options.rules.conditions);
    const { nb, sb, icNb, icSb } = this.connections;
    this.sources = { nb: nb.source, sb: sb.source, icNb: icNb.source, icSb: icSb.source };
    this.scheduler = new Scheduler({
      ...options,
      sources: this.sources,
      reconcilers: options.rules.reconcilers,
    });
    this.view = this.scheduler.view;
    this.#sequenceBarrier = new SequenceBarrier(this.connections, (value) => {
      this.scheduler.setConfirmed(value);
      this.#scheduleTick();
    });
    this.#probes = new ProbeIntervalUpdater(this.connections);
    this.#conditions = new ConditionManager(this.connections, options.rules.conditions, this.view, () =>
      this.#updateState(),
    );
    this.#lease = new ZoneLockLease(sb.client.session, this.#zoneLock);
    const failover = options.readOnly === true ? undefined : options.rules.failover;
    this.#failoverQueues =
      failover === undefined
        ? []
        : [
            this.#createFailoverQueue(failover.gateways, () =>
              this.#state === "connecting" && this.#failoverRole() === "active" && !this.#areRowsComplete()
                ? "active"
                : "off",
            ),
            this.#createFailoverQueue(failover.moves, () => this.#failoverRole()),
          ];
    this.#watchDatabase("nb");
    this.#watchDatabase("sb");
    this.#watchDatabase("icNb");
    this.#watchDatabase("icSb");
    this.#zoneLock.onChange((held) => {
      options.onLockChange?.(ZONE_LOCK, held);
      void this.#completeTakeover(this.#zoneLock, (acquired) => {
        this.#takeoverComplete = acquired;
        this.#locksChanged();
      });
    });
    this.#icLock.onChange((held) => {
      options.onLockChange?.(IC_SB_LOCK, held);
      void this.#completeTakeover(this.#icLock, (acquired) => {
        this.scheduler.setLeader(acquired);
        this.#scheduleTick();
      });
    });
  }

  get status(): ControllerStatus {
    const { scheduler } = this;
    return {
      state: this.#state,
      zone: this.view.identity.name,
      locked: this.#zoneLock.held,
      left: scheduler.queueLength,
      // To find these takes a look at every unit, and most who ask for the status want something else.
      get problems() {
        return scheduler.problems;
      },
    };
  }

  get state(): ControllerState {
    return this.#state;
  }

  /** Why it writes nothing though it is active; null if that isn't so. */
  get blockedReason(): Diagnostic | null {
    return this.#state === "active" ? describeOrphans(this.view) : null;
  }

  /** Whether it is active and nothing is left to be done. */
  get settled(): boolean {
    return this.#state === "active" && !this.#tickScheduled && this.caughtUp && this.scheduler.settled;
  }

  /** Whether it is active and nothing is left but what the servers refuse again and again. */
  get stuck(): boolean {
    return this.#state === "active" && !this.#tickScheduled && this.scheduler.stuck;
  }

  /** Whether all is known that was written before the latest sequence number was. */
  get caughtUp(): boolean {
    return this.#sequenceNumber === this.view.confirmedNbIcCfg;
  }

  get #sequenceNumber(): number | bigint | null {
    if (!this.view.supports(SEQUENCE_NUMBERS_FEATURE)) return null;
    return this.view.icNb.IC_NB_Global.first()?.nb_ic_cfg ?? null;
  }

  /** Begins to connect. */
  start(): void {
    this.#requestLocks();
    for (const name of DATABASE_NAMES) this.connections[name].client.start();
    setTimeout(() => {
      this.#northboundWaitOver = true;
      this.#scheduleTick();
    }, NORTHBOUND_WAIT_MS).unref();
  }

  /** Gives up both locks and writes nothing more. What is in flight is committed whole or not at all. */
  pause(): void {
    if (this.#paused) return;
    this.#paused = true;
    // The state first: a lock that is given up is not lost.
    this.#refreshState();
    this.#stopGrace();
    void this.#zoneLock.release();
    void this.#icLock.release();
    this.#scheduleTick();
  }

  /** Asks for the locks again. */
  resume(): void {
    if (!this.#paused) return;
    this.#paused = false;
    this.#requestLocks();
    this.#updateState();
  }

  get paused(): boolean {
    return this.#paused;
  }

  /** Plans everything anew. */
  recompute(): void {
    if (this.#initialPassDone) this.scheduler.enqueueAll();
    this.#scheduleTick();
  }

  /**
   * Resolves when a condition holds, looked at now and after everything that happens. @throws `signal.reason`
   */
  async waitUntil(condition: () => boolean, signal?: AbortSignal): Promise<void> {
    signal?.throwIfAborted();
    if (condition()) return;
    await new Promise<void>((resolve, reject) => {
      const check = () => {
        if (!condition()) return;
        end();
        resolve();
      };
      const abort = () => {
        end();
        reject(signal?.reason);
      };
      const end = () => {
        this.#listeners.delete(check);
        leave();
      };
      this.#listeners.add(check);
      const leave = onAbort(signal, abort);
    });
  }

  /** Ends the connections, and with them the locks. What is in flight is committed whole or not at all. */
  async close(): Promise<void> {
    this.#closed = true;
    this.scheduler.setEnabled(false);
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#stopGrace();
    await Promise.all(DATABASE_NAMES.map((name) => this.connections[name].client.close()));
  }

  #requestLocks(): void {
    if (this.#options.readOnly === true || this.#paused) return;
    this.#zoneLock.request();
    this.#icLock.request();
  }

  get #zoneLock() {
    return this.connections.sb.client.lock(ZONE_LOCK);
  }

  get #icLock() {
    return this.connections.icSb.client.lock(IC_SB_LOCK);
  }

  #watchDatabase<D extends DatabaseName>(name: D): void {
    const { replica, client } = this.connections[name];
    this.connections[name].onChanges((changes) => {
      if (this.#initialPassDone) this.scheduler.handleChanges(name, changes, performance.now());
      for (const queue of this.#failoverQueues) queue.handleChanges(name, changes);
      this.#conditions.handleChanges(name, changes);
      if (changes.some(({ table }) => table === "NB_Global" || table === "IC_NB_Global"))
        this.#probes.update(this.view);
      this.#scheduleTick();
    });
    replica.onStateChange((complete) => {
      this.#conditions.invalidateAll();
      if (complete && this.connections[name].schemaChanged()) this.#initialPassDone = false;
      this.#updateState();
    });
    void client.session.closed.then(() => this.#notify());
  }

  /**
   * Says whether a lock is ours, once all is known here that others have written while it was theirs: relays
   * may be behind.
   */
  async #completeTakeover(lock: Lock, report: (acquired: boolean) => void): Promise<void> {
    const known = lock.held ? syncRelays(this.connections) : null;
    if (known === null) return report(lock.held);
    let changed = false;
    const stop = lock.onChange(() => {
      changed = true;
    });
    await known;
    stop();
    if (!changed) report(true);
  }

  #locksChanged(): void {
    this.#updateIcLockRequest();
    this.#updateState();
  }

  /**
   * Only who may write for the zone, and can, may stand in line for the global lock: all zones wait for its
   * holder. Who can't give the answer yet, or has lost a database a moment ago, has some seconds. A zone that
   * takes no part does nothing for others either.
   */
  #updateIcLockRequest(): void {
    if (this.#options.readOnly === true || this.#closed || this.#paused) return;
    const isRegistered = this.view.zone !== null && !this.scheduler.isBlocked;
    const canWrite = isRegistered && this.#areRowsComplete();
    if (this.#zoneLock.held && canWrite) {
      this.#stopGrace();
      this.#icLock.request();
      return;
    }
    const contended = this.connections.sb.replica.complete && !this.#zoneLock.held;
    if (contended || (!this.#zoneLock.held && this.#state === "active")) {
      this.#stopGrace();
      void this.#icLock.release();
    } else this.#graceTimer ??= setTimeout(() => void this.#icLock.release(), IC_LOCK_GRACE_MS).unref();
  }

  #stopGrace(): void {
    if (this.#graceTimer !== null) clearTimeout(this.#graceTimer);
    this.#graceTimer = null;
  }

  #updateState(): void {
    if (this.#closed) return;
    this.#refreshState();
    this.#scheduleTick();
  }

  #refreshState(): void {
    const complete = this.#areRowsComplete() && this.#requestRows();
    this.#updateIcLockRequest();
    const state = this.#computeState(complete);
    const before = this.#state;
    this.#state = state;
    // Until the first full pass changes need no notice. What another instance did while it was active needs a
    // full pass too, as does another schema.
    if (this.#paused || !this.#zoneLock.held) this.#initialPassDone = false;
    if (state === "active" && !this.#initialPassDone) {
      this.#initialPassDone = true;
      this.scheduler.enqueueAll();
    }
    this.scheduler.setEnabled(state === "active");
    if (state === before) return;
    this.#options.onStateChange?.(state);
    if (before === "connecting") this.#reportDisabledFeatures();
  }

  #computeState(complete: boolean): ControllerState {
    if (this.#paused) return "paused";
    if (!complete) return "connecting";
    return this.#zoneLock.held && this.#takeoverComplete ? "active" : "standby";
  }

  #reportDisabledFeatures(): void {
    const disabled = findMissingFeatures(this.view.schemas, this.#options.rules.reconcilers).map(
      ({ text }) => text,
    );
    if (disabled.join() === this.#disabledFeatures) return;
    this.#disabledFeatures = disabled.join();
    if (disabled.length > 0) this.#options.onFeaturesDisabled?.(disabled);
  }

  /** Whether all is there that was asked for at first. */
  #areRowsComplete(): boolean {
    return DATABASE_NAMES.every((name) => this.connections[name].replica.complete);
  }

  /**
   * Asks for further rows that are needed. Once work has begun they keep only those waiting who read them.
   * Returns whether it can begin.
   */
  #requestRows(): boolean {
    if (!this.#initialPassDone) this.view.refreshIdentity();
    this.#conditions.update();
    const { incompleteTables, pendingPorts } = this.#conditions;
    this.#setIncomplete(incompleteTables, pendingPorts);
    const began = this.#state !== "connecting" && this.#state !== "paused";
    // Who may write begins with a part. Who only looks gets to see everything.
    if (!this.#zoneLock.held) return began || incompleteTables.size + pendingPorts.size === 0;
    return began || [...incompleteTables].every((table) => this.scheduler.acceptsPartialTable(table));
  }

  /** The scheduler also waits for the ports that a failover queue is working on. */
  #setIncomplete(tables: ReadonlySet<TableKey>, ports: ReadonlySet<string>): void {
    const busy = this.#failoverQueues.flatMap((queue) => [...queue.busy]);
    this.scheduler.setIncomplete(tables, busy.length === 0 ? ports : new Set([...ports, ...busy]));
  }

  #createFailoverQueue(reconciler: FailoverReconciler, role: () => FailoverRole): FailoverQueue {
    return new FailoverQueue(reconciler, {
      view: this.view,
      role,
      sync: (database) => this.connections[database].client.sync(),
      commit: (planned, role) => this.#commit(planned, role === "active" ? this.#lease : null, true),
      wake: () => this.#scheduleTick(),
    });
  }

  #failoverRole(): FailoverRole {
    const { sb, icSb } = this.connections;
    if (this.#closed || this.#paused || !sb.replica.complete || !icSb.replica.complete) return "off";
    return this.#zoneLock.held && this.#takeoverComplete ? "active" : "standby";
  }

  #runFailover(): void {
    if (this.#failoverQueues.length === 0) return;
    if (this.#northboundWaitOver && this.#failoverRole() !== "off" && !this.#areRowsComplete())
      this.#requestRows();
    for (const queue of this.#failoverQueues) queue.run();
    this.#setIncomplete(this.view.incompleteTables, this.view.pendingPorts);
  }

  /** Everything that came in one turn of the event loop is planned together. */
  #scheduleTick(): void {
    if (this.#tickScheduled || this.#closed) return;
    this.#tickScheduled = true;
    setImmediate(() => {
      this.#tickScheduled = false;
      if (this.#closed) return;
      this.#refreshState();
      this.#runFailover();
      this.#confirmSequenceNumber();
      this.#plan();
      this.#setTimer();
      this.#notify();
    });
  }

  #plan(): void {
    const began = performance.now();
    const { planned } = this.scheduler.counters;
    const transactions = this.scheduler.planNext(began);
    if (this.scheduler.counters.planned > planned) this.#options.onPlanned?.(performance.now() - began);
    for (const transaction of transactions) void this.#commitScheduled(transaction);
    // There may be more that needn't wait for these to be answered. What has arrived meanwhile comes first.
    if (transactions.length > 0 || this.scheduler.interrupted) this.#scheduleTick();
  }

  #confirmSequenceNumber(): void {
    const wanted = this.#sequenceNumber;
    if (this.#state !== "connecting" && wanted !== null && wanted !== this.view.confirmedNbIcCfg)
      void this.#sequenceBarrier.confirm(wanted);
  }

  #setTimer(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    const { deadline } = this.scheduler;
    this.#timer =
      deadline === null
        ? null
        : setTimeout(() => this.#scheduleTick(), Math.max(1, deadline - performance.now()));
  }

  #notify(): void {
    for (const listener of [...this.#listeners]) listener();
  }

  async #commitScheduled(planned: PlannedTransaction): Promise<void> {
    const outcome = await this.#commit(planned, this.#lease, this.#options.forbid !== undefined);
    this.scheduler.handleOutcome(planned, outcome, performance.now());
    this.#scheduleTick();
  }

  /** Commits a transaction and reports its outcome. The parameters are those of `commitPlanned`. */
  async #commit(
    planned: PlannedTransaction,
    lease: ZoneLockLease | null,
    verifyRows: boolean,
  ): Promise<CommitOutcome> {
    const began = performance.now();
    const text = this.#options.forbid?.(planned) ?? null;
    const outcome: CommitOutcome =
      text === null
        ? await commitPlanned(this.connections, lease, planned, verifyRows)
        : { status: "error", text };
    this.#options.onOutcome?.(planned, outcome, performance.now() - began);
    if (outcome.status === "committed") this.#options.onCommitted?.(planned);
    else if (outcome.status !== "unchanged") this.#options.onRejected?.(planned, outcome);
    return outcome;
  }
}
