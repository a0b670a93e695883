/**
 * The cause of a `ProblemError`. Codes are stable across releases, unlike messages.
 *
 * The request is wrong:
 * - `invalid-argument`: an argument or a manifest is malformed, incomplete or ambiguous
 * - `invalid-config`: the remotes or TLS settings are missing or invalid, or belong to the wrong database
 * - `invalid-snapshot`: a snapshot or a set of database files is corrupt, ambiguous or in an unsupported format
 * - `unknown-zone`: the zone does not exist, or its databases are not configured
 * - `unknown-router`, `unknown-transit-switch`, `unknown-gateway`: no such object has the name. A transit router
 *   counts as a transit switch.
 * - `not-found`: another object, such as a port, does not exist
 *
 * The state of the deployment does not allow the request:
 * - `already-exists`: a name or an address is in use
 * - `resource-exhausted`: no address is free
 * - `failed-precondition`: the databases must be changed first
 * - `refused`: validation found that the change is unsafe
 * - `permission-denied`: the server's access control rejected the transaction
 *
 * The same request can succeed later:
 * - `conflict`: a concurrent change has invalidated the plan or holds the writer lock
 * - `unreachable`: a database cannot be reached or read
 * - `timeout`: a database did not respond in time
 * - `outcome-unknown`: the connection failed during a transaction, which the server may still commit
 *
 * Other causes:
 * - `closed`: the session or controller has been closed
 * - `failed`: any other failure, such as a transaction that the server rejected
 *
 * @example if (error instanceof ProblemError && error.code === "unknown-router") response.statusCode = 404;
 */
export type ErrorCode =
  | "invalid-argument"
  | "invalid-config"
  | "invalid-snapshot"
  | "unknown-zone"
  | "unknown-router"
  | "unknown-transit-switch"
  | "unknown-gateway"
  | "not-found"
  | "already-exists"
  | "resource-exhausted"
  | "failed-precondition"
  | "refused"
  | "permission-denied"
  | "conflict"
  | "unreachable"
  | "timeout"
  | "outcome-unknown"
  | "closed"
  | "failed";
