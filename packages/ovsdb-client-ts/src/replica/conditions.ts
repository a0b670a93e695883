/**
 * Tracks the desired and acknowledged monitor conditions of each table.
 *
 * A condition is *new* until it is sent, *requested* until the server replies, and *acknowledged* after that.
 * Once a condition is acknowledged, the replica contains every matching row. Only one `monitor_cond_change`
 * is in flight at a time; later changes are sent in the next request.
 *
 * Invariant: if a table has a condition in `#acknowledged`, the server is known to be using exactly that
 * condition.
 */

import type { JsonValue } from "../jsonrpc/json.ts";
import type { Atom } from "../schema/atom.ts";
import type { DatumInput } from "../schema/infer.ts";
import type { TableSchema } from "../schema/schema.ts";
import type { Deferred } from "../support/deferred.ts";
import { deferred } from "../support/deferred.ts";
import { SchemaError } from "../support/errors.ts";
import type { Condition } from "../wire/condition.ts";
import { encodeCondition, findConditionColumn } from "../wire/condition.ts";

/**
 * A monitor condition. A list of clauses selects the rows that match at least one clause. `true` selects all
 * rows, and `false` selects no rows. If the server lacks a clause's column, the clause matches no rows, as in
 * the Open vSwitch 4.0 C library.
 */
export type Where<C extends string = string> = readonly Condition<C>[] | boolean;

interface Waiter extends Deferred<void> {
  readonly version: number;
}

/**
 * The monitor conditions that have been sent to the server but not yet answered. Includes the state needed to
 * acknowledge or roll back the conditions.
 */
export interface SentConditions {
  readonly conditions: readonly (readonly [string, Where])[];
  /**
   * The sequence number of the latest `ConditionSet.request` call whose changes are included in these
   * conditions.
   */
  readonly version: number;
  /** The previously acknowledged conditions. */
  readonly previous: ReadonlyMap<string, Where>;
}

export class ConditionSet {
  readonly #desired = new Map<string, Where>();
  readonly #acknowledged = new Map<string, Where>();
  /** The monitor conditions that applied to the cached rows when the connection was lost. */
  #cachedConditions: ReadonlyMap<string, Where> = new Map();
  #waiters: Waiter[] = [];
  #version = 0;

  constructor(initial: Iterable<readonly [string, Where]>) {
    for (const [table, where] of initial) this.#desired.set(table, where);
  }

  /** Sets the desired conditions. Resolves when the server acknowledges the conditions. */
  request(changes: Iterable<readonly [string, Where]>): Promise<void> {
    for (const [table, where] of changes) {
      // If the condition is unchanged, keep the existing object, because other methods compare conditions by
      // object identity.
      if (!isSameWhere(this.#desired.get(table), where)) this.#desired.set(table, where);
    }
    const version = ++this.#version;
    const waiter = { version, ...deferred<void>() };
    this.#waiters.push(waiter);
    // Avoid an unhandled rejection if the caller ignores the promise and the replica closes.
    waiter.promise.catch(() => {});
    return waiter.promise;
  }

  desired(table: string): Where {
    return this.#desired.get(table) ?? true;
  }

  /** Marks every table's condition as sent, because a new monitor request includes all conditions. */
  sendAll(): SentConditions {
    return this.#send([...this.#desired]);
  }

  /** Marks the unacknowledged conditions as sent. */
  sendOutstanding(): SentConditions {
    return this.#send([...this.#desired].filter(([table, where]) => this.#acknowledged.get(table) !== where));
  }

  isAcknowledged(table: string): boolean {
    return this.#acknowledged.has(table) && this.#acknowledged.get(table) === this.#desired.get(table);
  }

  acknowledge({ conditions, version }: SentConditions): void {
    for (const [table, where] of conditions) this.#acknowledged.set(table, where);
    for (const waiter of this.#takeWaiters(version)) waiter.resolve();
  }

  /**
   * Rolls back a change that the server rejected. The desired condition is also reverted, unless the caller
   * has set a newer condition in the meantime.
   */
  reject({ conditions, version, previous: before }: SentConditions, error: unknown): void {
    for (const [table, where] of conditions) {
      const old = before.get(table);
      if (old === undefined) continue;
      this.#acknowledged.set(table, old);
      if (this.#desired.get(table) === where) this.#desired.set(table, old);
    }
    for (const waiter of this.#takeWaiters(version)) waiter.reject(error);
  }

  /**
   * Marks all conditions as unacknowledged after a disconnect.
   *
   * @param wasInSync whether the cached rows matched the acknowledged conditions when the connection was lost
   */
  resetAcknowledged(wasInSync: boolean): void {
    if (wasInSync) this.#cachedConditions = new Map(this.#acknowledged);
    this.#acknowledged.clear();
  }

  /** Whether the cache from the previous connection was built with the currently desired conditions. */
  get matchesCache(): boolean {
    return [...this.#desired].every(([table, where]) => this.#cachedConditions.get(table) === where);
  }

  /** Rejects all pending requests when the replica closes. */
  rejectAll(error: unknown): void {
    for (const waiter of this.#takeWaiters(this.#version)) waiter.reject(error);
  }

  #send(conditions: [string, Where][]): SentConditions {
    const before = new Map(this.#acknowledged);
    for (const [table] of conditions) this.#acknowledged.delete(table);
    return { conditions, version: this.#version, previous: before };
  }

  #takeWaiters(version: number): Waiter[] {
    const done = this.#waiters.filter((waiter) => waiter.version <= version);
    this.#waiters = this.#waiters.filter((waiter) => waiter.version > version);
    return done;
  }
}

/**
 * Encodes a table's condition for `monitor_cond` (ovsdb-server(7) §4.1.12). If the server lacks a clause's
 * column, the clause is omitted and matches no rows. Omitting a clause never selects the whole table. If a
 * column has a different type on the server, the encoded condition selects all rows, so that no requested row
 * is missing.
 *
 * @throws SchemaError if the condition is invalid for the client schema, or for the server's schema if there
 * is no client schema.
 */
export function encodeWhere(
  where: Where,
  server: TableSchema,
  described: TableSchema | undefined,
): JsonValue {
  if (typeof where === "boolean") return [where];
  if (described !== undefined) checkWhere(where, described);
  const known = where.filter(([column]) => findConditionColumn(column, server.columns) !== undefined);
  if (known.length === 0) return [false];
  try {
    return known.map((condition) => encodeCondition(condition, server.name, server.columns));
  } catch (error) {
    if (described === undefined || !(error instanceof SchemaError)) throw error;
    return [true];
  }
}

/** Returns the columns that appear in a condition and exist on the server. */
export function getConditionColumns(where: Where, server: TableSchema): string[] {
  if (typeof where === "boolean") return [];
  const names = [...new Set<string>(where.map(([column]) => column))];
  return names.filter((name) => findConditionColumn(name, server.columns) !== undefined);
}

function isSameWhere(a: Where | undefined, b: Where): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a.length !== b.length) return false;
  return a.every(([column, func, value], i) => {
    const other = b[i];
    return other !== undefined && column === other[0] && func === other[1] && isSameInput(value, other[2]);
  });
}

function isSameInput(a: DatumInput, b: DatumInput): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  const [x, y] = [flattenDatumInput(a), flattenDatumInput(b)];
  return x.length === y.length && x.every((part, i) => part === y[i]);
}

/** Returns a set's elements, or a map's alternating keys and values. */
function flattenDatumInput(value: Exclude<DatumInput, Atom | null>): unknown[] {
  if (Array.isArray(value) || value instanceof Set) return [...value];
  return (value instanceof Map ? [...value] : Object.entries(value)).flat();
}

/** Validates a condition against a table schema. @throws SchemaError */
export function checkWhere(where: Where, schema: TableSchema): void {
  if (typeof where === "boolean") return;
  for (const condition of where) encodeCondition(condition, schema.name, schema.columns);
}
