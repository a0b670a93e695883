/** Runs a command line on a connection. */

export type { ParsedCommandLine } from "./command-line.ts";
export { connectToDatabase } from "./connect.ts";
export { createReplica, ReplicaCache } from "./replicas.ts";
export { type ExecutionHost, executeCommandLine, type OutputWriter } from "./run.ts";
