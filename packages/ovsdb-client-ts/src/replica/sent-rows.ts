/**
 * Lets the rows that a replica inserts share their strings with the caller. The server sends each inserted row
 * back, and parsing that update creates another copy of every string. Callers often copy values from one
 * database to another, so the first copy usually stays in memory too.
 *
 * Invariant: a received value is only ever replaced with an equal value.
 */
import type { JsonObject } from "../jsonrpc/json.ts";
import type { Atom, Datum, Uuid } from "../schema/atom.ts";

/** A row of a transaction that is in flight. */
export interface SentRow {
  readonly uuid: Uuid;
  /** The columns of an inserted row in wire format; null if they are not available. */
  readonly encoded: JsonObject | null;
}

/** The rows of a replica's transactions that are in flight. */
export class SentRows {
  readonly #rows = new Map<Atom, SentRow>();

  /** Keeps the rows until `commit` has settled, and returns its result. */
  async keepDuring<R>(rows: readonly SentRow[], commit: () => Promise<R>): Promise<R> {
    for (const row of rows) this.#rows.set(row.uuid, row);
    try {
      return await commit();
    } finally {
      for (const { uuid } of rows) this.#rows.delete(uuid);
    }
  }

  get(uuid: Uuid): SentRow | undefined {
    return this.#rows.get(uuid);
  }

  /** Replaces the elements of a set that are the UUIDs of sent rows. Returns other values as they are. */
  shareUuids(datum: Datum): Datum {
    if (this.#rows.size === 0 || !Array.isArray(datum) || datum.length === 0) return datum;
    return datum.map((atom: Atom) => this.#rows.get(atom)?.uuid ?? atom);
  }
}

/** Returns `sent` if it equals `received`, and otherwise `received`. Both are column values in wire format. */
export function preferSentValue(received: unknown, sent: unknown): unknown {
  return isSameValue(received, sent) ? sent : received;
}

function isSameValue(a: unknown, b: unknown): boolean {
  if (!Array.isArray(a) || !Array.isArray(b)) return Object.is(a, b);
  return a.length === b.length && a.every((element, i) => isSameValue(element, b[i]));
}
