/**
 * A line on its way through a connection: what it needs, its commands in a transaction, the outcome. What
 * others may use of it.
 */

export { applyCommands } from "./apply-commands.ts";
export { buildClientOptions, connectionFailedError, connectToDatabase } from "./connect.ts";
export { type LoadedCommandLine, loadHandlers, type ParsedCommandLine } from "./load-handlers.ts";
export { createReplicaLease, ReplicaCache } from "./replicas.ts";
export { type ExecutionHost, executeCommandLine, type OutputWriter } from "./run.ts";
