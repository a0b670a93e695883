/** An engine with one scripted planner, and databases without a row: it does what it is told. */
import type { ZoneSources } from "#core/model/zone-view";
import type { Reconciler } from "#core/reconcile/reconciler";
import type { CommitOutcome, PlannedTransaction } from "#core/reconcile/work-item";
import { Scheduler } from "#core/scheduler/scheduler";
import { MemoryZone } from "#test/harness/memory/memory-zone";

/** A planner whose units want one thing each until they have it. */
export class ScriptedReconciler {
  /** Keys of units that have something to write to ISB. */
  readonly wanted = new Set<string>();
  readonly planned: string[] = [];
  /** Keys of units that write what belongs to no zone. */
  readonly leader = new Set<string>();
  /** What units want is another thing when this changes. */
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

/** To be called before each test. */
export function resetScheduler(): void {
  script = new ScriptedReconciler();
  useScheduler([script.reconciler]);
}

/** Takes another engine, with planners that are like the scripted one. */
export function useScheduler(
  reconcilers: readonly Reconciler[],
  sources: ZoneSources = new MemoryZone({}).databases,
): void {
  reported = [];
  sent = [];
  scheduler = new Scheduler({
    sources,
    reconcilers,
    onProblem: ({ item, text }) => reported.push(`${item.key}: ${text}`),
  });
}

/** What the engine wants to be sent now. */
export function planNext(now: number): PlannedTransaction[] {
  const transactions = scheduler.planNext(now);
  sent.push(...transactions);
  return transactions;
}

/** Answers the transaction that was sent first of those that have no answer. */
export function completeOldest(outcome: CommitOutcome, now: number): void {
  const transaction = sent.shift();
  if (transaction === undefined) throw new Error("nothing was sent");
  scheduler.handleOutcome(transaction, outcome, now);
}

/** A change of an ISB Gateway, which feeds the unit of that name. */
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
 * Answers transactions as a server that refuses some units, until the engine has nothing to send. Returns
 * what was committed.
 */
export function runUntilIdle(bad: ReadonlySet<string>, now = 0): string[] {
  const committed: string[] = [];
  for (let turns = 0; ; turns++) {
    if (turns > 1000) throw new Error("the engine does not come to an end");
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
