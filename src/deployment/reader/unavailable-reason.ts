import type { Replica, Session } from "ovsdb-client-ts";

/** Returns the reason why a replicated database is unavailable, or null if its replica is in sync. */
export function getUnavailableReason(
  replica: Pick<Replica, "complete">,
  session: Pick<Session, "lastError">,
): string | null {
  return replica.complete ? null : (session.lastError?.message ?? "no response yet");
}
