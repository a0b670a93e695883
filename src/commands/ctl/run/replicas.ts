import type { OvsdbClient, OvsSchema, Replica } from "ovsdb-client-ts";
import type { Prerequisites } from "./prerequisites.ts";

/** Creates a replica for a single command line. The replica contains only the requested data. */
export function createReplica(client: OvsdbClient, requests: Prerequisites): Replica<OvsSchema> {
  const tables = [...requests].map(
    ([table, { columns, where }]) => [table, { columns: [...columns], where }] as const,
  );
  return client.replica(Object.fromEntries(tables));
}

/**
 * Caches a replica so that successive command lines can share it. The replica contains all rows of the
 * monitored tables. When a command line needs more tables or columns, the cache replaces the replica with a
 * larger one.
 */
export class ReplicaCache {
  readonly #client: OvsdbClient;
  readonly #columns = new Map<string, Set<string>>();
  #replica: Replica<OvsSchema> | null = null;

  constructor(client: OvsdbClient) {
    this.#client = client;
  }

  /** Returns a replica that contains at least the requested data. */
  readonly acquire = (requests: Prerequisites): Replica<OvsSchema> => {
    if (this.#addColumns(requests) || this.#replica === null) {
      const tables = [...this.#columns].map(
        ([table, columns]) => [table, { columns: [...columns] }] as const,
      );
      const replica = this.#client.replica(Object.fromEntries(tables));
      this.#replica?.close();
      this.#replica = replica;
    }
    return this.#replica;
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
