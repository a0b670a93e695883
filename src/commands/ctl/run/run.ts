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
import { CommandError } from "../../cli/index.ts";
import { Attempt } from "./attempt.ts";
import { connectionFailed } from "./connect.ts";
import type { Line } from "./line.ts";
import type { Requests } from "./needs.ts";
import { collectNeeds } from "./needs.ts";
import { verdict } from "./outcome.ts";
import { caughtUp, nextChange } from "./wait.ts";

/** Where lines run: the connection to the database, and copies of what they need. */
export interface LineHost {
  readonly client: OvsdbClient;
  /** Whether a lost connection is waited for, rather than the end of the line. */
  readonly retry: boolean;
  /** Whether no other line uses its copies. */
  readonly isOnly?: boolean;
  /** A copy of at least what is requested, until the line is done with it. */
  use(requests: Requests): ReplicaInUse;
  /** Waits for something while other lines may run. */
  pause<T>(event: () => Promise<T>): Promise<T>;
  /** Aborted when nobody wants the line any more. */
  readonly signal?: AbortSignal;
}

/** A copy as a line uses it. */
export interface ReplicaInUse {
  readonly replica: Replica<OvsSchema>;
  done(): void;
}

/** Prints what a line prints, as soon as it is committed. */
export type Print = (text: string) => void;

/** Commands from which on it pays not to be told what they have written. */
const MANY = 100;

/** Runs a line. @throws CommandError with the text for the user. */
export async function runOn(host: LineHost, line: Line, print: Print): Promise<void> {
  try {
    const requests = collectNeeds(line, host.client.serverSchema);
    const last = host.isOnly === true && line.commands.length >= MANY && !line.settings.wait;
    if ((await runWith(host.use(requests), host, line, print, last)) === "again")
      await runWith(host.use(requests), host, line, print, false);
  } catch (error) {
    if (error instanceof ConnectionError || error instanceof ProtocolError) {
      throw connectionFailed(line, error);
    }
    if (error instanceof OvsdbError) throw new CommandError(error.message, { cause: error });
    throw error;
  }
}

/** @param last whether the copy ends with the first commit: to go "again" then takes a new one */
async function runWith(
  { replica, done }: ReplicaInUse,
  host: LineHost,
  line: Line,
  print: Print,
  last: boolean,
): Promise<"done" | "again"> {
  const { client, signal } = host;
  let changes = 0;
  const unsubscribe = replica.subscribe(() => {
    changes += 1;
  });
  const change = () => host.pause(() => nextChange(replica, signal));
  try {
    for (;;) {
      await replica.synced({ signal });
      const seen = changes;
      const attempt = new Attempt(line, client.serverSchema, replica.transaction({ last }));
      if (attempt.execute() === "wait") {
        await change();
        continue;
      }
      // What was sent has an outcome: it is asked for also where a lost connection otherwise ends the line.
      client.session.setRetry(true);
      const result = await attempt.txn.commit({ dryRun: line.settings.dryRun });
      const next = await verdict(line, result, attempt, last || changes !== seen);
      client.session.setRetry(host.retry);
      if (next === "again" && last) return next;
      if (next === "again") continue;
      print(attempt.output(result.status === "committed" ? result.uuids : new Map()));
      if (!line.settings.dryRun && result.status === "committed" && result.newValue !== undefined)
        await caughtUp(replica, line.program.globalTable, result.newValue, change);
      return next;
    }
  } finally {
    client.session.setRetry(host.retry);
    unsubscribe();
    done();
  }
}
