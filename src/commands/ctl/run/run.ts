/**
 * Runs a line: all its commands in one transaction, and what they print only after it is committed.
 *
 * States: connecting → loading (a copy of what the commands need) → running → committing → done. Back to
 * running leads a lost race: what was verified has changed, or the server refused a row that somebody else's
 * has come before; and a command that waits. Each way back needs a change of the database, so a line that
 * can't succeed ends.
 */
import type { OvsdbClient, OvsSchema, Replica } from "ovsdb-client-ts";
import { ConnectionError, OvsdbError, ProtocolError } from "ovsdb-client-ts";
import { CommandError } from "#commands/shared/index";
import { handleCommitResult } from "./commit-result.ts";
import { connectionFailedError } from "./connect.ts";
import type { LoadedCommandLine } from "./load-handlers.ts";
import type { Prerequisites } from "./prerequisites.ts";
import { collectPrerequisites } from "./prerequisites.ts";
import { TransactionAttempt } from "./transaction-attempt.ts";
import { waitForReplicaChange, waitForSouthbound } from "./wait.ts";

/** Where lines run: the connection to the database, and copies of what they need. */
export interface ExecutionHost {
  readonly client: OvsdbClient;
  /** Whether a lost connection is waited for, rather than the end of the line. */
  readonly retry: boolean;
  /** Whether no other line uses its copies. */
  readonly isExclusive?: boolean;
  /** A copy of at least what is requested, until the line is done with it. */
  acquireReplica(requests: Prerequisites): ReplicaLease;
  /** Waits for something while other lines may run. */
  pause<T>(event: () => Promise<T>): Promise<T>;
  /** Aborted when nobody wants the line any more. */
  readonly signal?: AbortSignal;
}

/** A copy as a line uses it. */
export interface ReplicaLease {
  readonly replica: Replica<OvsSchema>;
  release(): void;
}

/** Prints what a line prints, as soon as it is committed. */
export type OutputWriter = (text: string) => void;

/** Commands from which on it pays not to be told what they have written. */
const BULK_COMMAND_THRESHOLD = 100;

/** Runs a line. @throws CommandError with the text for the user. */
export async function executeCommandLine(
  host: ExecutionHost,
  line: LoadedCommandLine,
  print: OutputWriter,
): Promise<void> {
  try {
    const requests = collectPrerequisites(line, host.client.serverSchema);
    const last =
      host.isExclusive === true && line.commands.length >= BULK_COMMAND_THRESHOLD && !line.settings.wait;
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

/** @param last whether the first commit closes the replica, so that a retry needs a new one */
async function executeWithReplica(
  { replica, release }: ReplicaLease,
  host: ExecutionHost,
  line: LoadedCommandLine,
  print: OutputWriter,
  last: boolean,
): Promise<"done" | "retry"> {
  const { client, signal } = host;
  let changes = 0;
  const unsubscribe = replica.subscribe(() => {
    changes += 1;
  });
  const change = () => host.pause(() => waitForReplicaChange(replica, signal));
  try {
    for (;;) {
      await replica.synced({ signal });
      const seen = changes;
      const attempt = new TransactionAttempt(
        line,
        client.serverSchema,
        replica.transaction({ closeReplica: last }),
      );
      if (attempt.execute() === "wait") {
        await change();
        continue;
      }
      // What was sent has an outcome: it is asked for also where a lost connection otherwise ends the line.
      client.session.setRetry(true);
      const result = await attempt.txn.commit({ dryRun: line.settings.dryRun });
      const next = await handleCommitResult(line, result, attempt, last || changes !== seen);
      client.session.setRetry(host.retry);
      if (next === "retry" && last) return next;
      if (next === "retry") continue;
      print(attempt.formatOutput(result.status === "committed" ? result.uuids : new Map()));
      if (!line.settings.dryRun && result.status === "committed" && result.newValue !== undefined)
        await waitForSouthbound(replica, line.program.globalTable, result.newValue, change);
      return next;
    }
  } finally {
    client.session.setRetry(host.retry);
    unsubscribe();
    release();
  }
}
