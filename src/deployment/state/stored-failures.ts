/** Reads the kind of a failure from a snapshot or from the results of a monitor. */

import type { ReadFailureKind } from "#core/util/connection-failures";
import { READ_FAILURE_KINDS } from "#core/util/connection-failures";

/**
 * Returns the kind of a stored failure. The member `kind` is optional in version 1 of both formats. Without it, the
 * kind follows from `reason`. The patterns match the texts in such data, and must not follow changes to the messages.
 * A kind of a later release counts as `unreachable`.
 */
export function decodeReadFailureKind(kind: unknown, reason: string): ReadFailureKind {
  if (kind !== undefined) return READ_FAILURE_KINDS.find((known) => known === kind) ?? "unreachable";
  if (reason === "not in these files") return "absent";
  if (/unix:[^:]+: Permission denied/.test(reason)) return "socket-denied";
  const hasOtherDatabases = (part: string) => /server has no database \S+ \(available: (?!none\))/.test(part);
  return reason.split("; ").every(hasOtherDatabases) ? "wrong-database" : "unreachable";
}
