/** A scheduler with a scripted reconciler and empty databases. */
import type { ZoneSources } from "#core/model/zone/zone-view";
import type { Reconciler } from "#core/sync/plan/reconciler";
import type { CommitOutcome, PlannedTransaction } from "#core/sync/plan/work-item";
import { Scheduler } from "#core/sync/scheduler/scheduler";
import { MemoryZone } from "#test/harness/memory/memory-zone";

/** A scheduler only reads its sources, so all tests share these. */
const EMPTY_SOURCES: ZoneSources = new MemoryZone({}).databases;

/** A test reconciler. Each work item plans the same write repeatedly until that write is committed. */
export class ScriptedReconciler {
  /** Keys of the items with a pending IC-SB write. */
  readonly wanted = new Set<string>();
  readonly planned: string[] = [];
  /** Keys of the items whose write needs the IC-SB lock. */
  readonly leader = new Set<string>();
  /** Changing the version changes the desired state of all work items. */
  version = 0;
  readonly reconciler: Reconciler = {
    name: "script",
    writes: ["icSb"],
    dependsOnLeader: true,
    watches: { icSb: { Gateway: (change) => [change.new?.name ?? change.old?.name ?? ""] } },
    keys: () => this.wanted,
    plan: (key, _view, plan) => {
      this.planned.push(key);
      if (!this.wanted.has(key)) return;
      const name = this.version === 0 ? key : `${key} ${this.version}`;
      plan.insert("icSb", "Availability_Zone", { name }, { why: key, leader: this.leader.has(key) });
    },
  };
}

export function listKeys(transactions: readonly PlannedTransaction[]): string[][] {
  return transactions.map(({ parts }) => parts.map(({ item }) => item.key));
}

export let script: ScriptedReconciler;
export let scheduler: Scheduler;
export let reported: string[];
export let sent: PlannedTransaction[];

/** Resets the scheduler and the scripted reconciler. Must be called before each test. */
export function resetScheduler(): void {
  script = new ScriptedReconciler();
  useScheduler([script.reconciler]);
}

/** Replaces the scheduler with one that runs variants of the scripted reconciler. */
export function useScheduler(reconcilers: readonly Reconciler[], sources = EMPTY_SOURCES): void {
  reported = [];
  sent = [];
  scheduler = new Scheduler({
    sources,
    getWallTime: () => 0,
    reconcilers,
    onProblem: ({ item, text }) => reported.push(`${item.key}: ${text}`),
  });
}

/** Plans the next transactions. */
export function planNext(now: number): PlannedTransaction[] {
  const transactions = scheduler.planNext(now);
  sent.push(...transactions);
  return transactions;
}

/** Completes the oldest transaction in flight. */
export function completeOldest(outcome: CommitOutcome, now: number): void {
  const transaction = sent.shift();
  if (transaction === undefined) throw new Error("nothing was sent");
  scheduler.handleOutcome(transaction, outcome, now);
}

/**
 * Reports a change to the IC-SB Gateway row called `name`. The change enqueues the work item that has the
 * same name.
 */
export function emitGatewayChange(name: string): void {
  const change = { table: "Gateway", uuid: name, old: null, new: { _uuid: name, name } };
  const changes = Object.assign([change], { initial: false });
  scheduler.handleChanges("icSb", changes as never, 0);
}

export function start(...wanted: string[]): void {
  for (const key of wanted) script.wanted.add(key);
  scheduler.enqueueAll();
  scheduler.setEnabled(true);
}

/**
 * Completes transactions until the scheduler is idle, and returns the keys of the committed work items. A
 * transaction is rejected if it contains a work item whose key is listed in `bad`.
 */
export function runUntilIdle(bad: ReadonlySet<string>, now = 0): string[] {
  const committed: string[] = [];
  for (let turns = 0; ; turns++) {
    if (turns > 1000) throw new Error("the scheduler does not become idle");
    const transactions = scheduler.planNext(now);
    if (transactions.length === 0 && !scheduler.interrupted) return committed;
    for (const transaction of transactions) {
      const names = transaction.parts.map(({ item }) => item.key);
      if (names.some((name) => bad.has(name))) {
        scheduler.handleOutcome(transaction, { status: "error", text: "constraint violation" }, now);
        continue;
      }
      for (const name of names) script.wanted.delete(name);
      committed.push(...names);
      scheduler.handleOutcome(transaction, { status: "committed" }, now);
    }
  }
}
