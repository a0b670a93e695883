import { Session } from "ovsdb-client-ts";
import { SCHEMAS } from "#core/model/index";
import { isLockHeld } from "#deployment/probes/lock-probes";
import { WAIT_TIMEOUT_MS } from "../wait.ts";

/** Checks on a new connection whether a process holds a lock in an SB. */
export async function isSbLockHeld(remotes: string, lock: string): Promise<boolean> {
  const session = new Session({ remotes, database: SCHEMAS.sb.name, retry: false });
  try {
    session.start();
    await session.whenUp({ timeout: WAIT_TIMEOUT_MS });
    return await isLockHeld(session, lock, { timeout: WAIT_TIMEOUT_MS });
  } finally {
    await session.close();
  }
}
