/**
 * What a controller tells, as lines of the daemon's log: those that operators look for are the C program's,
 * word for word.
 */
import { subscribe } from "node:diagnostics_channel";
import type { Log as ClientLog, TransactMessage } from "ovsdb-client-ts";
import { stringifyJson } from "ovsdb-client-ts";
import { RULES } from "../../../core/planners/index.ts";
import type { PlannedTransaction } from "../../../core/planning/index.ts";
import { describeProblem, GLOBAL_LOCK } from "../../../core/planning/index.ts";
import { printable } from "../../../core/printable.ts";
import type { Controller, ControllerOptions } from "../../../core/sync/run/index.ts";
import { ZONE_LOCK } from "../../../core/sync/run/index.ts";
import type { Log } from "../../../daemon/log.ts";
import { RateLimit } from "../../../daemon/rate-limit.ts";

/** Warnings about bad rows, and messages about servers, per minute and at once. */
const WARNINGS = [20, 20] as const;

const LEVELS = { debug: "DBG", info: "INFO", warn: "WARN" } as const;

/** What is said when a lock is got or lost. */
const LOCK_LINES = {
  [ZONE_LOCK]: {
    got: "ovn-ic lock acquired. This ovn-ic instance is now active.",
    lost: "ovn-ic lock lost. This ovn-ic instance is now on standby.",
  },
  [GLOBAL_LOCK]: {
    got: "OVN ISB lock acquired. This ovn-ic instance is now active.",
    lost: "OVN ISB lock lost.",
  },
} as const;

export type LoggedEvents = Required<
  Pick<
    ControllerOptions,
    "warn" | "problem" | "committed" | "refused" | "lockChanged" | "featuresOff" | "log"
  >
>;

/** @param controller the controller, once there is one. @param ending whether it is being closed. */
export function logEvents(log: Log, controller: () => Controller, ending: () => boolean): LoggedEvents {
  const notes = new RateLimit(...WARNINGS);
  const problems = new RateLimit(...WARNINGS);
  const client = new RateLimit(...WARNINGS);
  const say = (level: keyof typeof LEVELS, module: string, text: string) => {
    // Attempts to connect grow rarer, and are passed over in silence, by the client's own rule.
    if (module === "reconnect") log.line(LEVELS[level], module, printable(text));
    // Who asks for the messages themselves wants all of them, whole.
    else if (module === "jsonrpc") log.line(LEVELS[level], module, text);
    else log.limited(client, LEVELS[level], module, text);
  };
  const sayOfClient: ClientLog = Object.assign(say, {
    wants: (level: keyof typeof LEVELS, module: string) => log.shows(LEVELS[level], module),
  });
  return {
    warn: ({ text }) => log.limited(notes, "WARN", "ovn_ic", text),
    problem: (problem) => log.limited(problems, "WARN", "ovn_ic", describeProblem(problem)),
    committed: (transaction) => sayCommitted(log, controller(), transaction),
    refused: ({ database }, { status, text }) =>
      log.debug("ovn_ic", () => `${database}: transaction not committed: ${printable(text ?? status)}`),
    lockChanged: (lock, held) => {
      // What is given up on purpose is not lost.
      if (!held && (ending() || controller().paused)) return;
      log.info("ovn_ic", held ? LOCK_LINES[lock].got : LOCK_LINES[lock].lost);
    },
    featuresOff: (features) => {
      for (const feature of features) log.info("ovn_ic", feature);
    },
    log: sayOfClient,
  };
}

/** Calls a function for each transaction that was sent to a database, when it has ended. */
export function onTransaction(listener: (transaction: TransactMessage) => void): void {
  // What this channel of the client says.
  subscribe("ovsdb:transact", (message) => listener(message as TransactMessage));
}

/** Has each transaction logged, with its operations and what became of it: `-vtxn:dbg`. */
export function logTransactions(log: Log): void {
  onTransaction(({ database, remote, id, operations, status, milliseconds }) => {
    log.debug("txn", () => {
      const ended = `${status} after ${milliseconds.toFixed(1)} ms`;
      return `${remote}: ${database}: transaction ${id}, ${ended}: ${stringifyJson(operations)}`;
    });
  });
}

function sayCommitted(log: Log, controller: Controller, { database, parts }: PlannedTransaction): void {
  const operations = parts.flatMap((part) => part.operations);
  const registers = operations.some(({ kind, table }) => kind === "insert" && table === "Availability_Zone");
  const zone = printable(controller.status.zone);
  if (registers) log.info("ovn_ic", `Register AZ ${zone} to interconnection DB.`);
  if (!controller.status.locked && parts[0]?.unit.planner === RULES.failover?.moves) {
    const moves = printable(operations.map(({ why }) => why).join("; "));
    log.warn(
      "ovn_ic",
      `the active instance did not write a gateway move, so this standby wrote it: ${moves}`,
    );
  }
  log.debug(
    "ovn_ic",
    () => `${database}: committed ${operations.length} operations of ${parts.length} objects`,
  );
}
