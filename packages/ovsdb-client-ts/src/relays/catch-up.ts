/**
 * Waiting until a relay has come as far as its source: what ZooKeeper calls `sync`.
 *
 * A relay of a cluster knows transactions by the same ids as the members do, whichever of these feeds it. So
 * the source is asked for its last one, and the relay whether it has that, until it does. Servers that stand
 * alone number nothing. Their relays pass on transactions that could write, one that writes nothing too, and
 * give the answer after the changes that came before it.
 */
import type { Connection } from "../jsonrpc/connection.ts";
import { stringifyJson } from "../jsonrpc/json.ts";
import { lookAt } from "../replica/rowless.ts";
import { ZERO_UUID } from "../schema/atom.ts";
import type { DatabaseSchema } from "../schema/schema.ts";
import type { Session } from "../session/session.ts";
import { now } from "../support/clock.ts";
import type { WaitOptions } from "../support/wait.ts";
import { rest } from "../support/wait.ts";

/** Milliseconds between two questions whether the relay has a transaction, at first and at most. */
const PAUSE = { first: 1, most: 50 };

/** Connections to servers that number no transactions. */
const ALONE = new WeakSet<Connection>();

/**
 * Questions after one transaction, at first: when a hundred others have followed, a server may have forgotten
 * it. Each time twice as many, for a relay that is always some time behind has the later ones later, too.
 */
const QUESTIONS = 8;

/**
 * Resolves once a relay has all that its source had committed before.
 *
 * @param schema of the database, which both have
 * @throws TimeoutError; ConnectionError when one of the connections is lost; `signal.reason`.
 */
export async function caughtUp(
  source: Session,
  relay: Session,
  schema: DatabaseSchema,
  options: WaitOptions,
): Promise<void> {
  const began = now();
  const left = () => rest(options, began);
  for (let questions = QUESTIONS; ; questions *= 2) {
    const { connection } = source;
    const isAlone = connection !== null && ALONE.has(connection);
    const last = isAlone ? ZERO_UUID : (await lookAt(source, schema, ZERO_UUID, left())).last;
    if (last === ZERO_UUID) {
      if (connection !== null) ALONE.add(connection);
      await relay.request("transact", [schema.name, { op: "commit", durable: false }], left());
      return;
    }
    let pause = PAUSE.first;
    for (let question = 0; question < questions; question++) {
      if ((await lookAt(relay, schema, last, left())).found) return;
      // Whether the time is up, or a signal says to stop, the next question finds out.
      await new Promise((resolve) => setTimeout(resolve, pause));
      pause = Math.min(2 * pause, PAUSE.most);
    }
  }
}

/**
 * Whether two servers have the same database, as far as it shows in the rows of tables that have one row.
 * Clusters tell by their transactions, which others don't have.
 *
 * @throws ConnectionError when one of the connections is lost; `signal.reason`.
 */
export async function areSame(
  source: Session,
  relay: Session,
  schema: DatabaseSchema,
  options: WaitOptions,
): Promise<boolean> {
  const tables = [...schema.tables].filter(([, { maxRows }]) => maxRows === 1);
  const select = (table: string) => ({ op: "select", table, where: [], columns: ["_uuid"] });
  const params = [schema.name, ...tables.map(([name]) => select(name))];
  const [ours, theirs] = await Promise.all(
    [source, relay].map((session) => session.request("transact", params, options)),
  );
  return stringifyJson(ours ?? null) === stringifyJson(theirs ?? null);
}
