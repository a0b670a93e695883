/** Copies of what lines need: one for a line alone, or one that many share. */
import type { OvsdbClient, OvsSchema, Replica } from "ovsdb-client-ts";
import type { Prerequisites } from "./prerequisites.ts";
import type { ReplicaLease } from "./run.ts";

/** A copy of exactly what is requested, for the only line of a connection. */
export function createReplicaLease(client: OvsdbClient, requests: Prerequisites): ReplicaLease {
  const tables = [...requests].map(
    ([table, { columns, where }]) => [table, { columns: [...columns], where }] as const,
  );
  return { replica: client.replica(Object.fromEntries(tables)), release: () => undefined };
}

interface RefCountedReplica {
  readonly replica: Replica<OvsSchema>;
  /** How many lines use it, and one more while it is the newest. */
  refCount: number;
}

/**
 * A copy of what lines have needed so far, kept for the lines to come.
 *
 * Invariants: it only ever grows, in tables and columns, and holds whole tables; a line keeps the copy that
 * it was given until it says that it is done, also when meanwhile another line has needed more and a larger
 * one has taken its place.
 */
export class ReplicaCache {
  readonly #client: OvsdbClient;
  readonly #columns = new Map<string, Set<string>>();
  #newest: RefCountedReplica | null = null;

  constructor(client: OvsdbClient) {
    this.#client = client;
  }

  /** A copy of what is requested, and of more. */
  readonly acquire = (requests: Prerequisites): ReplicaLease => {
    if (this.#addColumns(requests) || this.#newest === null) {
      const tables = [...this.#columns].map(
        ([table, columns]) => [table, { columns: [...columns] }] as const,
      );
      const replica = this.#client.replica(Object.fromEntries(tables));
      if (this.#newest !== null) release(this.#newest);
      this.#newest = { replica, refCount: 1 };
    }
    const cached = this.#newest;
    cached.refCount += 1;
    return { replica: cached.replica, release: () => release(cached) };
  };

  /** Whether something is requested that the copy lacks. */
  #addColumns(requests: Prerequisites): boolean {
    let grown = false;
    for (const [table, { columns }] of requests) {
      const known = this.#columns.get(table) ?? new Set();
      const before = this.#columns.has(table) ? known.size : -1;
      for (const column of columns) known.add(column);
      this.#columns.set(table, known);
      grown ||= known.size !== before;
    }
    return grown;
  }
}

function release(cached: RefCountedReplica): void {
  cached.refCount -= 1;
  if (cached.refCount === 0) cached.replica.close();
}
