/** One line: the only one of a process. */
import type { ExecutionHost, OutputWriter, ParsedCommandLine } from "../run/index.ts";
import { connectToDatabase, createReplicaLease, executeCommandLine, loadHandlers } from "../run/index.ts";

/**
 * Runs the only line of a process. What it prints is handed to `print` once it is committed, and before any
 * wait for the southbound database.
 *
 * @throws CommandError with the text for the user.
 */
export async function runOneShot(parsed: ParsedCommandLine, print: OutputWriter): Promise<void> {
  const line = await loadHandlers(parsed);
  const client = await connectToDatabase(line);
  const host: ExecutionHost = {
    client,
    retry: false,
    isExclusive: true,
    acquireReplica: (requests) => createReplicaLease(client, requests),
    pause: (event) => event(),
  };
  try {
    await executeCommandLine(host, line, print);
  } finally {
    void client.close();
  }
}
