/** Waits until a replica contains the transactions that other clients have committed. */

import type { OvsdbClient, Replica } from "ovsdb-client-ts";
import { OvsdbError, TimeoutError } from "ovsdb-client-ts";
import type { DatabaseServers } from "#core/connection/database-servers";
import { isFollower, isLeader } from "#core/connection/server-connection";

const POLL_INTERVAL_MS = 20;

/**
 * Waits until a replica contains every transaction that was committed before this call. A cluster member is
 * compared with its leader. A relay, or a member whose leader is not among the remotes, can still lag behind.
 *
 * @param timeout the time limit, in milliseconds
 * @throws OvsdbError if the replica is not up to date in time
 */
export async function catchUp(
  client: OvsdbClient,
  replica: Replica,
  servers: DatabaseServers,
  timeout: number,
): Promise<void> {
  const deadline = performance.now() + timeout;
  const remaining = () => ({ timeout: Math.max(1, deadline - performance.now()) });
  let leaderIndex: Promise<number> | undefined;
  for (;;) {
    try {
      await replica.synced(remaining());
      const index = Number(client.session.status?.index ?? 0);
      if (isFollower(client.session.status)) leaderIndex ??= readLeaderIndex(servers, timeout / 2);
      await client.sync(remaining());
      // Check the server's role again. A leader that has stepped down reports that before it replies to
      // `sync`, so the status is now current.
      if (leaderIndex === undefined ? !isFollower(client.session.status) : index >= (await leaderIndex))
        return;
    } catch (error) {
      // The client reconnects after a leader change or a restart of the server.
      const isFinal = error instanceof TimeoutError || client.session.state === "closed";
      if (!(error instanceof OvsdbError) || isFinal || performance.now() >= deadline) throw error;
    }
    if (performance.now() >= deadline) throw new TimeoutError("the server lags behind the cluster's leader");
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
  }
}

/** Returns the index of the leader's last applied log entry, or 0 if the leader cannot be reached. */
async function readLeaderIndex(servers: DatabaseServers, timeout: number): Promise<number> {
  try {
    const leader = await servers.findClient(isLeader, { timeout });
    await leader?.sync({ timeout });
    return Number(leader?.session.status?.index ?? 0);
  } catch (error) {
    if (error instanceof OvsdbError) return 0;
    throw error;
  }
}
