/**
 * A line on its way through a connection: what it needs, its commands in a transaction, the outcome. What
 * others may use of it.
 */
export { buildClientOptions, connectionFailedError, connectToDatabase } from "./connect.ts";
export { createReplicaLease, ReplicaCache } from "./copies.ts";
export { applyCommands } from "./fill.ts";
export { type LoadedCommandLine, loadHandlers, type ParsedCommandLine } from "./line.ts";
export { type ExecutionHost, executeCommandLine, type OutputWriter } from "./run.ts";
