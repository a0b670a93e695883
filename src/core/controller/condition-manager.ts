/**
 * Keeps the replicas' conditions as the planners' needs are.
 *
 * States of a need: known (its condition is what the rows now known ask for); in doubt (a row changed that
 * may ask for another one). `update` makes all known, and asks the servers for what has changed. A table is
 * incomplete while the server has not acknowledged its condition whole; what comes meanwhile may put further
 * needs in doubt. For needs of single rows see `row-selector-tracker.ts`.
 *
 * Long conditions that bring many rows grow in portions: what a server sends for one is taken in in one turn
 * of the event loop.
 */
import type { ChangeSet, Condition, OvsSchema, Where, WhereRequests } from "ovsdb-client-ts";
import type { DatabaseName, RowChange, TableKey, ZoneView } from "../model/index.ts";
import type { MonitorCondition, RowSelector } from "../reconcile/index.ts";
import { getTableKey } from "../reconcile/index.ts";
import type { DatabaseConnections } from "./connections.ts";
import { RowSelectorTracker } from "./row-selector-tracker.ts";

/**
 * Conditions that are added at once, or a part of all if there are very many: a server looks at all its rows
 * each time. Each may bring 1000 routes.
 */
const MIN_CLAUSES_PER_STEP = 32;
const MAX_STEPS = 5;

/** What one need asks for. */
interface ConditionRequest {
  readonly condition: MonitorCondition;
  readonly where: Where;
  /** To be called when a server has sent it, also if something else was asked for since. */
  readonly onAcknowledged?: () => void;
  /**
   * On the way there: what a server has sent already, then also a first portion of what is new, and so on.
   */
  readonly steps: readonly Where[];
}

type AnyWatch = (change: RowChange<unknown>, view: ZoneView) => boolean;

export class ConditionManager {
  readonly #connections: DatabaseConnections;
  readonly #conditions: readonly MonitorCondition[];
  readonly #view: ZoneView;
  readonly #onAcknowledged: () => void;
  readonly #stale: Set<MonitorCondition>;
  readonly #requested = new Map<MonitorCondition, ConditionRequest>();
  /** What a server has acknowledged: the last portion, and what it belongs to if that was all of it. */
  readonly #acknowledgedWhere = new Map<MonitorCondition, Where>();
  readonly #completed = new Map<MonitorCondition, ConditionRequest>();
  readonly #selectorTrackers = new Map<MonitorCondition, RowSelectorTracker>();

  /** @param onAcknowledged called whenever a server has sent what was asked for */
  constructor(
    connections: DatabaseConnections,
    conditions: readonly MonitorCondition[],
    view: ZoneView,
    onAcknowledged: () => void,
  ) {
    this.#connections = connections;
    this.#conditions = conditions;
    this.#stale = new Set(conditions);
    this.#view = view;
    this.#onAcknowledged = onAcknowledged;
  }

  /** Puts in doubt what changed rows may concern. */
  handleChanges<S extends OvsSchema>(database: DatabaseName, changes: ChangeSet<S>): void {
    for (const condition of this.#conditions) {
      const watches = condition.watches[database] as
        | Readonly<Record<string, AnyWatch | undefined>>
        | undefined;
      if (watches === undefined || this.#stale.has(condition)) continue;
      if (changes.some((change) => watches[change.table]?.(change, this.#view) === true))
        this.#stale.add(condition);
    }
  }

  /** Puts everything in doubt: the servers' schemas may be others. */
  invalidateAll(): void {
    for (const condition of this.#conditions) this.#stale.add(condition);
  }

  /** Asks for the rows that are needed now. */
  update(): void {
    if (this.#stale.size === 0) return;
    const requests = this.#view.passCache.run(() => this.#changedRequests());
    this.#stale.clear();
    for (const [database, requested] of requests) {
      const { syncLock } = this.#connections[database];
      // Only for its first rows: a zone that is at work must not wait for others.
      const needsLock = ({ condition, where }: ConditionRequest) =>
        syncLock !== null &&
        condition.needsSyncLock === true &&
        where !== false &&
        !this.#acknowledgedWhere.get(condition);
      const [now, later] = [requested.filter((one) => !needsLock(one)), requested.filter(needsLock)];
      if (now.length > 0) void this.#sendRequests(database, now);
      if (later.length > 0) void syncLock?.runExclusive(() => this.#sendRequests(database, later));
    }
  }

  /** What is asked for now and wasn't before. */
  #changedRequests(): Map<DatabaseName, ConditionRequest[]> {
    const requests = new Map<DatabaseName, ConditionRequest[]>();
    for (const condition of this.#stale) {
      const requested =
        "rows" in condition
          ? this.#buildSelectorRequest(condition, condition.rows(this.#view))
          : this.#buildRequest(condition, condition.where(this.#view));
      if (requested === null) continue;
      this.#requested.set(condition, requested);
      requests.set(condition.database, [...(requests.get(condition.database) ?? []), requested]);
    }
    return requests;
  }

  /** null: as before. */
  #buildRequest(condition: MonitorCondition, where: Where): ConditionRequest | null {
    if (JSON.stringify(this.#requested.get(condition)?.where) === JSON.stringify(where)) return null;
    return {
      condition,
      where,
      steps: splitIntoSteps(where, this.#acknowledgedWhere.get(condition) ?? false),
    };
  }

  #buildSelectorRequest(condition: MonitorCondition, rows: readonly RowSelector[]): ConditionRequest | null {
    const tracker = this.#selectorTrackers.get(condition) ?? new RowSelectorTracker();
    this.#selectorTrackers.set(condition, tracker);
    const request = tracker.update(rows);
    if (request === null) return null;
    const { where, number } = request;
    return { condition, where, steps: [where], onAcknowledged: () => tracker.acknowledge(number) };
  }

  /** Tables that may lack rows which are needed, besides those of `pendingPorts`. */
  get incompleteTables(): Set<TableKey> {
    const isMissingRows = (condition: MonitorCondition) =>
      this.#selectorTrackers.get(condition)?.isIncomplete ?? !this.#isComplete(condition);
    return new Set(
      this.#conditions
        .filter((condition) => this.#stale.has(condition) || isMissingRows(condition))
        .map(getTableKey),
    );
  }

  /** The names of ports of which rows may be missing that no other one needs. */
  get pendingPorts(): Set<string> {
    return new Set([...this.#selectorTrackers.values()].flatMap(({ pendingPorts }) => pendingPorts));
  }

  #isComplete(condition: MonitorCondition): boolean {
    const { replica } = this.#connections[condition.database];
    return (
      this.#completed.get(condition) === this.#requested.get(condition) &&
      replica.conditionsAcknowledged(condition.table as never)
    );
  }

  async #sendRequests(database: DatabaseName, all: readonly ConditionRequest[]): Promise<void> {
    // Others may be asked for since.
    const current = () => all.filter((one) => this.#requested.get(one.condition) === one);
    const remaining = () => current().filter((one) => this.#completed.get(one.condition) !== one);
    try {
      for (let step = 0; remaining().length > 0; step++)
        await this.#setConditions(database, current(), (one) => one.steps[step] ?? one.where);
    } catch {
      // When the replica is closed nobody waits any more. A server that can't take the conditions has to send
      // everything.
      if (this.#connections[database].replica.ended !== null) return;
      try {
        await this.#setConditions(database, current(), () => true);
      } catch {
        for (const { condition } of current()) {
          this.#requested.delete(condition);
          this.#selectorTrackers.get(condition)?.reset();
          this.#stale.add(condition);
        }
        return;
      }
    }
    this.#onAcknowledged();
  }

  /** Has a server send some rows. @throws if it doesn't. */
  async #setConditions(
    database: DatabaseName,
    requested: readonly ConditionRequest[],
    where: (one: ConditionRequest) => Where,
  ): Promise<void> {
    const wheres = requested.map((one) => [one, where(one)] as const);
    const request = Object.fromEntries(wheres.map(([{ condition }, rows]) => [condition.table, rows]));
    // A need names a table of its database, and columns of that table.
    await this.#connections[database].replica.setConditions(request as WhereRequests<never>);
    for (const [one, rows] of wheres) {
      one.onAcknowledged?.();
      if (this.#requested.get(one.condition) !== one) continue;
      this.#acknowledgedWhere.set(one.condition, rows);
      if (rows === one.where || rows === true) this.#completed.set(one.condition, one);
    }
  }
}

/** From what is known to what is wanted. What is known and still wanted stays all the time. */
function splitIntoSteps(where: Where, known: Where): Where[] {
  if (typeof where === "boolean" || known === true) return [where];
  const texts = new Set((known || []).map((one) => JSON.stringify(one)));
  const isKnown = (one: Condition) => texts.has(JSON.stringify(one));
  const [kept, fresh] = [where.filter(isKnown), where.filter((one) => !isKnown(one))];
  const size = Math.max(MIN_CLAUSES_PER_STEP, Math.ceil(fresh.length / MAX_STEPS));
  const steps: Where[] = [];
  for (let end = size; end < fresh.length; end += size) steps.push([...kept, ...fresh.slice(0, end)]);
  return [...steps, where];
}
