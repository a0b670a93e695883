/**
 * Runs a command line on a connection. This module is loaded on demand, because it imports the OVSDB client.
 */

export { buildClientOptions, connectionFailedError, connectToDatabase } from "./connect.ts";
export { type LoadedCommandLine, loadHandlers, type ParsedCommandLine } from "./load-handlers.ts";
export { createReplicaLease, ReplicaCache } from "./replicas.ts";
export { type ExecutionHost, executeCommandLine, type OutputWriter } from "./run.ts";
