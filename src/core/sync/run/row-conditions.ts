/**
 * Keeps the replicas' conditions as the planners' needs are.
 *
 * States of a need: known (its condition is what the rows now known ask for); in doubt (a row changed that
 * may ask for another one). `update` makes all known, and asks the servers for what has changed. A table is
 * incomplete while the server has not acknowledged its condition whole; what comes meanwhile may put further
 * needs in doubt. For needs of single rows see `single-rows.ts`.
 *
 * Long conditions that bring many rows grow in portions: what a server sends for one is taken in in one turn
 * of the event loop.
 */
import type { ChangeSet, Condition, OvsSchema, Where, WhereRequests } from "ovsdb-client-ts";
import type { DatabaseName, RowChange, TableKey, View } from "../../model/index.ts";
import type { NamedRow, Need } from "../../planning/index.ts";
import { keyOf } from "../../planning/index.ts";
import type { Connections } from "./connections.ts";
import { SingleRows } from "./single-rows.ts";

/**
 * Conditions that are added at once, or a part of all if there are very many: a server looks at all its rows
 * each time. Each may bring 1000 routes.
 */
const PORTION = 32;
const MOST_PORTIONS = 5;

/** What one need asks for. */
interface Asked {
  readonly need: Need;
  readonly where: Where;
  /** To be called when a server has sent it, also if something else was asked for since. */
  readonly acknowledged?: () => void;
  /**
   * On the way there: what a server has sent already, then also a first portion of what is new, and so on.
   */
  readonly portions: readonly Where[];
}

type AnyFeed = (change: RowChange<unknown>, view: View) => boolean;

export class RowConditions {
  readonly #connections: Connections;
  readonly #needs: readonly Need[];
  readonly #view: View;
  readonly #acknowledged: () => void;
  readonly #inDoubt: Set<Need>;
  readonly #asked = new Map<Need, Asked>();
  /** What a server has acknowledged: the last portion, and what it belongs to if that was all of it. */
  readonly #known = new Map<Need, Where>();
  readonly #whole = new Map<Need, Asked>();
  readonly #single = new Map<Need, SingleRows>();

  /** @param acknowledged called whenever a server has sent what was asked for */
  constructor(connections: Connections, needs: readonly Need[], view: View, acknowledged: () => void) {
    this.#connections = connections;
    this.#needs = needs;
    this.#inDoubt = new Set(needs);
    this.#view = view;
    this.#acknowledged = acknowledged;
  }

  /** Puts in doubt what changed rows may concern. */
  changed<S extends OvsSchema>(database: DatabaseName, changes: ChangeSet<S>): void {
    for (const need of this.#needs) {
      const feeds = need.feeds[database] as Readonly<Record<string, AnyFeed | undefined>> | undefined;
      if (feeds === undefined || this.#inDoubt.has(need)) continue;
      if (changes.some((change) => feeds[change.table]?.(change, this.#view) === true))
        this.#inDoubt.add(need);
    }
  }

  /** Puts everything in doubt: the servers' schemas may be others. */
  doubtAll(): void {
    for (const need of this.#needs) this.#inDoubt.add(need);
  }

  /** Asks for the rows that are needed now. */
  update(): void {
    if (this.#inDoubt.size === 0) return;
    const requests = this.#view.facts.during(() => this.#changedRequests());
    this.#inDoubt.clear();
    for (const [database, asked] of requests) {
      const { turns } = this.#connections[database];
      // Only for its first rows: a zone that is at work must not wait for others.
      const waits = ({ need, where }: Asked) =>
        turns !== null && need.inTurn === true && where !== false && !this.#known.get(need);
      const [now, later] = [asked.filter((one) => !waits(one)), asked.filter(waits)];
      if (now.length > 0) void this.#ask(database, now);
      if (later.length > 0) void turns?.take(() => this.#ask(database, later));
    }
  }

  /** What is asked for now and wasn't before. */
  #changedRequests(): Map<DatabaseName, Asked[]> {
    const requests = new Map<DatabaseName, Asked[]>();
    for (const need of this.#inDoubt) {
      const asked =
        "rows" in need
          ? this.#askedOfRows(need, need.rows(this.#view))
          : this.#askedOf(need, need.where(this.#view));
      if (asked === null) continue;
      this.#asked.set(need, asked);
      requests.set(need.database, [...(requests.get(need.database) ?? []), asked]);
    }
    return requests;
  }

  /** null: as before. */
  #askedOf(need: Need, where: Where): Asked | null {
    if (JSON.stringify(this.#asked.get(need)?.where) === JSON.stringify(where)) return null;
    return { need, where, portions: portionsOf(where, this.#known.get(need) ?? false) };
  }

  #askedOfRows(need: Need, rows: readonly NamedRow[]): Asked | null {
    const single = this.#single.get(need) ?? new SingleRows();
    this.#single.set(need, single);
    const request = single.want(rows);
    if (request === null) return null;
    const { where, number } = request;
    return { need, where, portions: [where], acknowledged: () => single.acknowledge(number) };
  }

  /** Tables that may lack rows which are needed, besides those of `awaited`. */
  get incomplete(): Set<TableKey> {
    const lacks = (need: Need) => this.#single.get(need)?.isIncomplete ?? !this.#isWhole(need);
    return new Set(this.#needs.filter((need) => this.#inDoubt.has(need) || lacks(need)).map(keyOf));
  }

  /** The names of ports of which rows may be missing that no other one needs. */
  get awaited(): Set<string> {
    return new Set([...this.#single.values()].flatMap(({ awaited }) => awaited));
  }

  #isWhole(need: Need): boolean {
    const { replica } = this.#connections[need.database];
    return (
      this.#whole.get(need) === this.#asked.get(need) && replica.conditionsAcknowledged(need.table as never)
    );
  }

  async #ask(database: DatabaseName, all: readonly Asked[]): Promise<void> {
    // Others may be asked for since.
    const current = () => all.filter((one) => this.#asked.get(one.need) === one);
    const left = () => current().filter((one) => this.#whole.get(one.need) !== one);
    try {
      for (let step = 0; left().length > 0; step++)
        await this.#set(database, current(), (one) => one.portions[step] ?? one.where);
    } catch {
      // When the replica is closed nobody waits any more. A server that can't take the conditions has to send
      // everything.
      if (this.#connections[database].replica.ended !== null) return;
      try {
        await this.#set(database, current(), () => true);
      } catch {
        for (const { need } of current()) {
          this.#asked.delete(need);
          this.#single.get(need)?.forget();
          this.#inDoubt.add(need);
        }
        return;
      }
    }
    this.#acknowledged();
  }

  /** Has a server send some rows. @throws if it doesn't. */
  async #set(database: DatabaseName, asked: readonly Asked[], where: (one: Asked) => Where): Promise<void> {
    const wheres = asked.map((one) => [one, where(one)] as const);
    const request = Object.fromEntries(wheres.map(([{ need }, rows]) => [need.table, rows]));
    // A need names a table of its database, and columns of that table.
    await this.#connections[database].replica.setConditions(request as WhereRequests<never>);
    for (const [one, rows] of wheres) {
      one.acknowledged?.();
      if (this.#asked.get(one.need) !== one) continue;
      this.#known.set(one.need, rows);
      if (rows === one.where || rows === true) this.#whole.set(one.need, one);
    }
  }
}

/** From what is known to what is wanted. What is known and still wanted stays all the time. */
function portionsOf(where: Where, known: Where): Where[] {
  if (typeof where === "boolean" || known === true) return [where];
  const texts = new Set((known || []).map((one) => JSON.stringify(one)));
  const isKnown = (one: Condition) => texts.has(JSON.stringify(one));
  const [kept, fresh] = [where.filter(isKnown), where.filter((one) => !isKnown(one))];
  const size = Math.max(PORTION, Math.ceil(fresh.length / MOST_PORTIONS));
  const portions: Where[] = [];
  for (let end = size; end < fresh.length; end += size) portions.push([...kept, ...fresh.slice(0, end)]);
  return [...portions, where];
}
