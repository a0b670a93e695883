/**
 * Runs a command line on a connection. This module is loaded on demand, because it imports the OVSDB client.
 */

export { connectToDatabase } from "./connect.ts";
export { type LoadedCommandLine, loadHandlers, type ParsedCommandLine } from "./load-handlers.ts";
export { createReplica, ReplicaCache } from "./replicas.ts";
export { type ExecutionHost, executeCommandLine, type OutputWriter } from "./run.ts";
