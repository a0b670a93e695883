import type { ExecutionHost, OutputWriter, ParsedCommandLine } from "../run/index.ts";
import { connectToDatabase, createReplica, executeCommandLine } from "../run/index.ts";

/**
 * Runs one command line on its own connection. Output is printed right after the commit, before `--wait=sb`
 * starts waiting.
 *
 * @throws CommandError with a user-facing message.
 */
export async function runOneShot(line: ParsedCommandLine, print: OutputWriter): Promise<void> {
  const client = await connectToDatabase(line);
  const host: ExecutionHost = {
    client,
    isExclusive: true,
    acquireReplica: (requests) => createReplica(client, requests),
  };
  try {
    await executeCommandLine(host, line, print);
  } finally {
    await client.close();
  }
}
