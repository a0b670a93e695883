import { OvsdbClient } from "../client.ts";
import type { OvsSchema } from "../schema/schema.ts";
import type { Transaction } from "../txn/transaction.ts";

/**
 * A function that adds a test database's initial rows to a transaction. The transaction is committed after
 * the function returns.
 * @example
 *   const seed: Seed = (txn) => {
 *     const encap = txn.insert("Encap", { type: "geneve", ip: "10.0.0.1" });
 *     txn.insert("Gateway", { name: "gw1", encaps: [encap] });
 *   };
 */
export type Seed<S extends OvsSchema = OvsSchema> = (txn: Transaction<S>) => unknown;

const WAIT_OPTIONS = { timeout: 60_000 };

/**
 * Commits the transaction that inserts the initial rows. Returns false if the cluster leader changed and the
 * transaction must be retried.
 */
async function commitSeed<S extends OvsSchema>(client: OvsdbClient<S>, seed: Seed<S>): Promise<boolean> {
  await client.ready(WAIT_OPTIONS);
  const txn = client.transaction();
  seed(txn);
  const result = await txn.commit(WAIT_OPTIONS);
  if (result.status === "error") throw result.error;
  if (result.status === "unknown") return (await result.resolve(WAIT_OPTIONS)) === "applied";
  return result.status === "committed" || result.status === "unchanged";
}

/**
 * Inserts the initial rows into a running server or cluster, and returns that server or cluster. If the rows
 * cannot be inserted, the server or cluster is stopped.
 */
export async function seedDatabase<S extends OvsSchema, T extends { stop(): Promise<void> }>(
  started: T,
  { remote, database }: { readonly remote: string; readonly database: string },
  seed: Seed<S> | undefined,
): Promise<T> {
  if (seed === undefined) return started;
  try {
    const client = await OvsdbClient.connect<S>({ remotes: remote, database, ...WAIT_OPTIONS });
    try {
      while (!(await commitSeed(client, seed)));
    } finally {
      await client.close();
    }
  } catch (error) {
    await started.stop();
    throw error;
  }
  return started;
}
