import type { OvsdbClient, OvsSchema, Replica } from "ovsdb-client-ts";
import type { Prerequisites } from "./prerequisites.ts";
import type { ReplicaLease } from "./run.ts";

/** Creates a replica for a single command line. The replica contains only the requested data. */
export function createReplicaLease(client: OvsdbClient, requests: Prerequisites): ReplicaLease {
  const tables = [...requests].map(
    ([table, { columns, where }]) => [table, { columns: [...columns], where }] as const,
  );
  return { replica: client.replica(Object.fromEntries(tables)), release: () => undefined };
}

interface RefCountedReplica {
  readonly replica: Replica<OvsSchema>;
  /**
   * The reference count. Each lease on the replica counts as one reference. If this is the newest replica,
   * the cache also holds a reference.
   */
  refCount: number;
}

/**
 * Caches a replica so that successive command lines can share it. The replica contains all rows of the
 * monitored tables. When a command line needs more tables or columns, the cache creates a larger replica. The
 * old replica stays open until all its leases are released.
 */
export class ReplicaCache {
  readonly #client: OvsdbClient;
  readonly #columns = new Map<string, Set<string>>();
  #newest: RefCountedReplica | null = null;

  constructor(client: OvsdbClient) {
    this.#client = client;
  }

  /** Leases a replica that contains at least the requested data. */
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

  /** Adds the requested tables and columns, and returns whether any were new. */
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
