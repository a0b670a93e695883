/** What is planned together, to be sent together; and what is on its way. */
import type { DatabaseName, ZoneView } from "../model/index.ts";
import { DATABASE_NAMES } from "../model/index.ts";
import type { PlannedOperation, PlannedTransaction, PlanOptions, Reconciler } from "../reconcile/index.ts";
import { Plan, TunnelKeyAllocator } from "../reconcile/index.ts";
import type { WorkItemState } from "./work-item-state.ts";
import { markSent } from "./work-item-state.ts";

/** A unit of a transaction, and what it writes. */
export interface TransactionPart {
  readonly item: WorkItemState;
  readonly operations: readonly PlannedOperation[];
}

/** One whose units are known to the engine. */
interface RoundTransaction extends PlannedTransaction {
  readonly parts: TransactionPart[];
}

export class PlanningRound {
  readonly tunnelKeys: TunnelKeyAllocator;
  /** Databases that somebody waits for who comes first: for these nothing more may be planned. */
  readonly reserved = new Set<DatabaseName>();
  planned = 0;

  readonly #view: ZoneView;
  readonly #options: Partial<Pick<PlanOptions, "warn" | "explain" | "finding">>;
  readonly #transactions = new Map<DatabaseName, RoundTransaction>();
  readonly #operations = { nb: 0, sb: 0, icNb: 0, icSb: 0 };
  /** One that nothing was put into: of many units few have anything to be done. */
  #sparePlan: Plan | null = null;

  constructor(view: ZoneView, options: Partial<Pick<PlanOptions, "warn" | "explain" | "finding">>) {
    this.tunnelKeys = new TunnelKeyAllocator(view);
    this.#view = view;
    this.#options = options;
  }

  /** A plan with nothing in it. */
  acquirePlan(): Plan {
    const { warn = () => {}, explain = null, finding = null } = this.#options;
    const { columnOf } = this.#view.schemas;
    const plan =
      this.#sparePlan ?? new Plan({ warn, explain, finding, columnOf, tunnelKeys: this.tunnelKeys });
    this.#sparePlan = null;
    return plan;
  }

  /** Takes back one that is empty still. */
  releasePlan(plan: Plan): void {
    this.#sparePlan = plan;
  }

  /** Sends a unit's operations with all others for that database. */
  addOperations(item: WorkItemState, database: DatabaseName, operations: readonly PlannedOperation[]): void {
    const transaction = this.#transactions.get(database) ?? { database, parts: [] };
    this.#transactions.set(database, transaction);
    transaction.parts.push({ item, operations });
    markSent(item, transaction);
    this.#operations[database] += operations.length;
  }

  /** How many there are so far for some databases. */
  countOperations(databases: readonly DatabaseName[]): number {
    let sum = 0;
    for (const database of databases) sum += this.#operations[database];
    return sum;
  }

  get transactions(): RoundTransaction[] {
    return DATABASE_NAMES.flatMap((database) => this.#transactions.get(database) ?? []);
  }
}

/** Transactions of one database that independent planners may have without an answer. */
const MAX_PIPELINED_TRANSACTIONS = 2;

/**
 * Transactions without an answer.
 *
 * One per database, as a rule: every plan then rests on all that was committed before. A planner whose units
 * have nothing to do with one another may have several: while the server writes one, the next is made. Both
 * cost about the same, so more than two would gain nothing (bench/NOTES.md).
 */
export class InFlightTransactions {
  readonly #transactions = new Map<PlannedTransaction, readonly TransactionPart[]>();

  add(transaction: RoundTransaction): void {
    this.#transactions.set(transaction, transaction.parts);
  }

  /** A transaction has been answered. Returns what was in it. */
  take(transaction: PlannedTransaction): readonly TransactionPart[] {
    const parts = this.#transactions.get(transaction) ?? [];
    this.#transactions.delete(transaction);
    return parts;
  }

  has(database: DatabaseName): boolean {
    return this.#listForDatabase(database).length > 0;
  }

  /**
   * Whether units of a planner may be planned now, as far as one of the databases that it writes to is
   * concerned.
   */
  canPlan(reconciler: Reconciler, database: DatabaseName): boolean {
    const transactions = this.#listForDatabase(database);
    if (transactions.length === 0) return true;
    if (reconciler.independent !== true || transactions.length >= MAX_PIPELINED_TRANSACTIONS) return false;
    return transactions.every(({ parts }) => parts.every(({ item }) => item.reconciler === reconciler));
  }

  #listForDatabase(database: DatabaseName): PlannedTransaction[] {
    return [...this.#transactions.keys()].filter((transaction) => transaction.database === database);
  }
}
