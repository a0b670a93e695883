/** What a test's database holds at first, written as programs write. */
import { OvsdbClient } from "../client.ts";
import type { OvsSchema } from "../schema/schema.ts";
import type { Transaction } from "../txn/transaction.ts";

/**
 * Writes the first rows: one transaction, which is committed when the function returns.
 *
 * @example
 * const seed: Seed = (txn) => {
 *   const encap = txn.insert("Encap", { type: "geneve", ip: "10.0.0.1" });
 *   txn.insert("Gateway", { name: "gw1", encaps: [encap] });
 * };
 */
export type Seed<S extends OvsSchema = OvsSchema> = (txn: Transaction<S>) => unknown;

const WAIT_OPTIONS = { timeout: 60_000 };

/** Whether the rows are there now; if not, a cluster was changing its leader. */
async function commitSeed<S extends OvsSchema>(client: OvsdbClient<S>, seed: Seed<S>): Promise<boolean> {
  await client.ready(WAIT_OPTIONS);
  const txn = client.transaction();
  seed(txn);
  const result = await txn.commit(WAIT_OPTIONS);
  if (result.status === "error") throw result.error;
  if (result.status === "unknown") return (await result.resolve(WAIT_OPTIONS)) === "applied";
  return result.status === "committed" || result.status === "unchanged";
}

/** Gives the server or cluster, with the rows in it; stops it if they can't be written. */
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
