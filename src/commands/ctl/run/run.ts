/**
 * Runs all commands of a command line in one transaction, and prints their output after the commit.
 *
 * The commands run again if a verified column changed, if a concurrent write caused a constraint violation,
 * or if a command is waiting for a change. A retry happens only after the database has changed, so the
 * commands cannot loop forever.
 */
import type { OvsdbClient, OvsSchema, Replica } from "ovsdb-client-ts";
import { ConnectionError, OvsdbError, ProtocolError } from "ovsdb-client-ts";
import { CommandError } from "#commands/shared/index";
import type { ParsedCommandLine } from "./command-line.ts";
import { mayWriteManyRows } from "./command-line.ts";
import { handleCommitResult } from "./commit-result.ts";
import { connectionFailedError } from "./connect.ts";
import type { Prerequisites } from "./prerequisites.ts";
import { collectPrerequisites } from "./prerequisites.ts";
import { TransactionAttempt } from "./transaction-attempt.ts";
import { waitForReplicaChange, waitForSouthbound } from "./wait.ts";

/** Provides the connection and the replicas for a command line. */
export interface ExecutionHost {
  readonly client: OvsdbClient;
  /** True if this command line has exclusive use of the replicas. */
  readonly isExclusive?: boolean;
  /** Returns a replica that contains at least the requested data. */
  acquireReplica(requests: Prerequisites): Replica<OvsSchema>;
}

/** Receives a command line's output after the commit. */
export type OutputWriter = (text: string) => void;

/**
 * Runs a command line.
 *
 * @throws CommandError with a user-facing message.
 */
export async function executeCommandLine(
  host: ExecutionHost,
  line: ParsedCommandLine,
  print: OutputWriter,
): Promise<void> {
  try {
    const requests = collectPrerequisites(line, host.client.serverSchema);
    // Closing the replica at the commit avoids the cost of receiving updates for the transaction's own changes.
    const last = host.isExclusive === true && mayWriteManyRows(line) && !line.settings.wait;
    if ((await executeWithReplica(host.acquireReplica(requests), host, line, print, last)) === "retry")
      await executeWithReplica(host.acquireReplica(requests), host, line, print, false);
  } catch (error) {
    if (error instanceof ConnectionError || error instanceof ProtocolError) {
      throw connectionFailedError(line, error);
    }
    if (error instanceof OvsdbError) throw new CommandError(error.message, { cause: error });
    throw error;
  }
}

/**
 * Runs a command line on one replica.
 *
 * @param last whether to close the replica on the first attempt to commit the transaction. If true, the
 * caller must create a new replica in order to retry.
 */
async function executeWithReplica(
  replica: Replica<OvsSchema>,
  { client }: ExecutionHost,
  line: ParsedCommandLine,
  print: OutputWriter,
  last: boolean,
): Promise<"done" | "retry"> {
  let changes = 0;
  const unsubscribe = replica.subscribe(() => {
    changes += 1;
  });
  try {
    for (;;) {
      await replica.synced();
      const seen = changes;
      const attempt = new TransactionAttempt(
        line,
        client.serverSchema,
        replica.transaction({ closeReplica: last, allowMissingReferences: true }),
      );
      if (attempt.execute() === "wait") {
        await waitForReplicaChange(replica);
        continue;
      }
      // Always allow the client to reconnect during the commit. If the connection drops, the client must
      // reconnect to determine whether the transaction succeeded.
      client.session.setRetry(true);
      const result = await attempt.txn.commit({ dryRun: line.settings.dryRun });
      const next = await handleCommitResult(line, result, attempt, last || changes !== seen);
      client.session.setRetry(false);
      if (next === "retry" && last) return next;
      if (next === "retry") continue;
      print(attempt.formatOutput(result.status === "committed" ? result.uuids : new Map()));
      if (!line.settings.dryRun && result.status === "committed" && result.newValue !== undefined)
        await waitForSouthbound(replica, line.program.globalTable, result.newValue);
      return next;
    }
  } finally {
    client.session.setRetry(false);
    unsubscribe();
  }
}
