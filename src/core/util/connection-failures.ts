// Classifies a connection failure by its text, because a snapshot stores nothing else.

import { isWrongDatabase } from "ovsdb-client-ts/internal";
import type { ErrorCode } from "./error-code.ts";

export const SOCKET_OWNER_HINT = "run the command as the owner of the socket, for example with sudo";

/** Checks whether a connection has failed because of the permissions of a Unix socket or its directory. */
export function isSocketAccessDenied(reason: string): boolean {
  return /unix:[^:]+: Permission denied/.test(reason);
}

/** Returns the code for a database that cannot be read. A retry does not help if the remotes lead to other databases. */
export function getConnectionErrorCode(reason: string): ErrorCode {
  return isWrongDatabase(reason) ? "invalid-config" : "unreachable";
}
