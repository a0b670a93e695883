/**
 * Waits for a relay to catch up with its source server, like ZooKeeper's `sync`.
 *
 * The members and relays of a cluster share transaction IDs. The client therefore fetches the source's last
 * transaction ID and polls the relay until the relay has that transaction. A standalone source has no
 * transaction IDs, so the client sends a no-op write to the relay instead. The relay forwards the write to
 * the source, and replies only after receiving all earlier updates from the source.
 */
import type { Connection } from "../jsonrpc/connection.ts";
import { queryTransactionHistory } from "../replica/empty-monitor.ts";
import { ZERO_UUID } from "../schema/atom.ts";
import type { DatabaseSchema } from "../schema/schema.ts";
import type { Session } from "../session/session.ts";
import { monotonicNow } from "../support/clock.ts";
import type { WaitOptions } from "../support/wait.ts";
import { withRemainingTimeout } from "../support/wait.ts";

/** Initial and maximum interval between polls of the relay. */
const POLL_INTERVAL_MS = { min: 1, max: 50 };

/** The set of connections whose server does not provide transaction IDs. */
const standaloneConnections = new WeakSet<Connection>();

/**
 * The initial limit on how many times the client polls the relay for one transaction ID. When the limit is
 * reached, the client fetches a newer ID from the source server, because a server may drop an ID from its
 * history after 100 more transactions. The limit doubles with each new ID, so that the wait eventually
 * succeeds even if the relay always lags behind the source.
 */
const INITIAL_MAX_POLLS = 8;

/**
 * Waits until a relay has every transaction that its source committed before this call.
 *
 * @param schema the database schema, common to both servers
 * @throws TimeoutError; ConnectionError if either connection is lost; `signal.reason`.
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
      // This short sleep ignores the timeout and the abort signal, because the next request checks both.
      await new Promise((resolve) => setTimeout(resolve, pause));
      pause = Math.min(2 * pause, POLL_INTERVAL_MS.max);
    }
  }
}
