/**
 * Tracks the transactions in flight and the transactions of the current planning round. A planning round is
 * one call to `Scheduler.planNext`.
 */
import type { DatabaseName } from "#core/model/index";
import { DATABASE_NAMES } from "#core/model/index";
import type { ControllerView } from "../plan/controller-view.ts";
import type { PlannedOperation, PlannedTransaction, PlanOptions, Reconciler } from "../plan/index.ts";
import { Plan, TunnelKeyAllocator } from "../plan/index.ts";
import type { ItemWrites } from "./staged-writes.ts";
import type { WorkItemState } from "./work-item-state.ts";
import { markSent } from "./work-item-state.ts";

/** The operations that one work item contributes to a transaction. */
export interface TransactionPart {
  readonly item: WorkItemState;
  readonly operations: readonly PlannedOperation[];
}

/** A transaction in which each part references the scheduler's state for the corresponding work item. */
interface RoundTransaction extends PlannedTransaction {
  readonly parts: TransactionPart[];
}

export class PlanningRound {
  readonly tunnelKeys: TunnelKeyAllocator;
  /**
   * The databases that are reserved for higher-priority work items. Other items are not planned for these
   * databases.
   */
  readonly reserved = new Set<DatabaseName>();
  planned = 0;
  /** The number of operations in all transactions of this round. */
  operationCount = 0;

  readonly #view: ControllerView;
  readonly #isIcSbReset: boolean;
  readonly #options: Partial<Pick<PlanOptions, "warn" | "explain" | "finding">>;
  readonly #transactions = new Map<DatabaseName, RoundTransaction>();
  /** An empty plan that is kept for reuse, because most work items need no changes. */
  #sparePlan: Plan | null = null;

  constructor(view: ControllerView, options: Partial<Pick<PlanOptions, "warn" | "explain" | "finding">>) {
    this.#isIcSbReset = view.icSbReset.record !== undefined;
    this.tunnelKeys = new TunnelKeyAllocator(view, this.#isIcSbReset);
    this.#view = view;
    this.#options = options;
  }

  /** Returns an empty plan. */
  acquirePlan(): Plan {
    const { warn = () => {}, explain = null, finding = null } = this.#options;
    const { columnOf } = this.#view.schemas;
    const plan =
      this.#sparePlan ??
      new Plan({
        warn,
        explain,
        finding,
        columnOf,
        tunnelKeys: this.tunnelKeys,
        owner: this.#view.rowOwner,
        isIcSbReset: this.#isIcSbReset,
      });
    this.#sparePlan = null;
    return plan;
  }

  /** Keeps a plan for reuse. The plan must still be empty. */
  releasePlan(plan: Plan): void {
    this.#sparePlan = plan;
  }

  /** Adds a work item's operations to the transactions that are being built. */
  addWrites(item: WorkItemState, writes: ItemWrites): void {
    for (const [database, operations] of writes) {
      const transaction = this.#transactions.get(database) ?? { database, parts: [] };
      this.#transactions.set(database, transaction);
      transaction.parts.push({ item, operations });
      markSent(item, transaction);
      this.operationCount += operations.length;
    }
  }

  get transactions(): RoundTransaction[] {
    return DATABASE_NAMES.flatMap((database) => this.#transactions.get(database) ?? []);
  }
}

/** A transaction in flight, with the facts about its parts that each planning round needs. */
interface SentTransaction extends RoundTransaction {
  /** The reconciler of all parts, or null if there are several. */
  readonly reconciler: Reconciler | null;
  readonly onlyInserts: boolean;
}

/**
 * The transactions that are waiting for a reply. There is at most one per database, so that each plan reflects
 * all earlier commits. A reconciler that is marked `independent` is exempt: it plans its next transaction while
 * the server commits the previous one, and may send it too (`canPipeline`).
 */
export class InFlightTransactions {
  readonly #transactions = new Map<PlannedTransaction, SentTransaction>();

  add(transaction: RoundTransaction): void {
    const { parts } = transaction;
    const first = parts[0]?.item.reconciler ?? null;
    this.#transactions.set(transaction, {
      ...transaction,
      reconciler: parts.every(({ item }) => item.reconciler === first) ? first : null,
      onlyInserts: parts.every(({ operations }) => operations.every(({ kind }) => kind === "insert")),
    });
  }

  /** Removes a completed transaction and returns its parts. */
  take(transaction: PlannedTransaction): readonly TransactionPart[] {
    const parts = this.#transactions.get(transaction)?.parts ?? [];
    this.#transactions.delete(transaction);
    return parts;
  }

  has(database: DatabaseName): boolean {
    return this.#listForDatabase(database).length > 0;
  }

  /**
   * Checks whether a full transaction of an independent reconciler can be sent now. It may follow one other
   * transaction, so that the server is not idle while the controller reads the reply. That transaction must only
   * insert rows, because make-before-break relies on the rows in the replica (`replacements.ts`).
   */
  canPipeline(database: DatabaseName): boolean {
    const [first, second] = this.#listForDatabase(database);
    return first === undefined || (second === undefined && first.onlyInserts);
  }

  /**
   * Checks whether a reconciler can be planned now, given the transactions that are in flight for a database.
   */
  canPlan(reconciler: Reconciler, database: DatabaseName): boolean {
    const transactions = this.#listForDatabase(database);
    if (transactions.length === 0) return true;
    if (reconciler.independent !== true) return false;
    return transactions.every((sent) => sent.reconciler === reconciler);
  }

  #listForDatabase(database: DatabaseName): SentTransaction[] {
    return [...this.#transactions.values()].filter((transaction) => transaction.database === database);
  }
}
