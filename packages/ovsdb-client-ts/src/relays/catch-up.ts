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
import { queryTransactionHistory } from "../replica/empty-monitor.ts";
import { ZERO_UUID } from "../schema/atom.ts";
import type { DatabaseSchema } from "../schema/schema.ts";
import type { Session } from "../session/session.ts";
import { monotonicNow } from "../support/clock.ts";
import type { WaitOptions } from "../support/wait.ts";
import { withRemainingTimeout } from "../support/wait.ts";

/** Milliseconds between two questions whether the relay has a transaction, at first and at most. */
const POLL_INTERVAL_MS = { min: 1, max: 50 };

/** Connections to servers that number no transactions. */
const standaloneConnections = new WeakSet<Connection>();

/**
 * Questions after one transaction, at first: when a hundred others have followed, a server may have forgotten
 * it. Each time twice as many, for a relay that is always some time behind has the later ones later, too.
 */
const INITIAL_MAX_POLLS = 8;

/**
 * Resolves once a relay has all that its source had committed before.
 *
 * @param schema of the database, which both have
 * @throws TimeoutError; ConnectionError when one of the connections is lost; `signal.reason`.
 */
export async function waitForRelayCatchUp(
  source: Session,
  relay: Session,
  schema: DatabaseSchema,
  options: WaitOptions,
): Promise<void> {
  const startedAt = monotonicNow();
  const remaining = () => withRemainingTimeout(options, startedAt);
  for (let maxPolls = INITIAL_MAX_POLLS; ; maxPolls *= 2) {
    const { connection } = source;
    const isStandalone = connection !== null && standaloneConnections.has(connection);
    const last = isStandalone
      ? ZERO_UUID
      : (await queryTransactionHistory(source, schema, ZERO_UUID, remaining())).last;
    if (last === ZERO_UUID) {
      if (connection !== null) standaloneConnections.add(connection);
      await relay.request("transact", [schema.name, { op: "commit", durable: false }], remaining());
      return;
    }
    let pause = POLL_INTERVAL_MS.min;
    for (let poll = 0; poll < maxPolls; poll++) {
      if ((await queryTransactionHistory(relay, schema, last, remaining())).found) return;
      // Whether the time is up, or a signal says to stop, the next question finds out.
      await new Promise((resolve) => setTimeout(resolve, pause));
      pause = Math.min(2 * pause, POLL_INTERVAL_MS.max);
    }
  }
}

/**
 * Whether two servers have the same database, as far as it shows in the rows of tables that have one row.
 * Clusters tell by their transactions, which others don't have.
 *
 * @throws ConnectionError when one of the connections is lost; `signal.reason`.
 */
export async function hasSameDatabase(
  source: Session,
  relay: Session,
  schema: DatabaseSchema,
  options: WaitOptions,
): Promise<boolean> {
  const tables = [...schema.tables].filter(([, { maxRows }]) => maxRows === 1);
  const select = (table: string) => ({ op: "select", table, where: [], columns: ["_uuid"] });
  const params = [schema.name, ...tables.map(([name]) => select(name))];
  const [sourceRows, relayRows] = await Promise.all(
    [source, relay].map((session) => session.request("transact", params, options)),
  );
  return stringifyJson(sourceRows ?? null) === stringifyJson(relayRows ?? null);
}
