import { isJsonObject, Session } from "ovsdb-client-ts/internal";
import { SCHEMAS } from "#core/model/index";
import { WAIT_TIMEOUT_MS } from "../wait.ts";

/** Checks on a new connection whether a process holds a lock in an SB. */
export async function isSbLockHeld(remotes: string, lock: string): Promise<boolean> {
  const session = new Session({ remotes, database: SCHEMAS.sb.name, retry: false });
  try {
    session.start();
    const limits = { timeout: WAIT_TIMEOUT_MS };
    const connection = await session.whenUp(limits);
    // One write requests and releases the lock, so that the check does not keep it from another client.
    const [reply] = await connection.sendBatch(() =>
      Promise.all(["lock", "unlock"].map((method) => connection.request(method, [lock], limits))),
    );
    return isJsonObject(reply) && reply.locked === false;
  } finally {
    await session.close();
  }
}
