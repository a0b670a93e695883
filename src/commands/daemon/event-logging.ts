/**
 * What a controller tells, as lines of the daemon's log: those that operators look for are the C program's,
 * word for word.
 */
import { subscribe } from "node:diagnostics_channel";
import type { Log as ClientLog, TransactMessage } from "ovsdb-client-ts";
import { stringifyJson } from "ovsdb-client-ts";
import type { Controller, ControllerOptions } from "#core/controller/index";
import { ZONE_LOCK } from "#core/controller/index";
import type { PlannedTransaction } from "#core/reconcile/index";
import { describeProblem, IC_SB_LOCK } from "#core/reconcile/index";
import { CONTROLLER_RULES } from "#core/reconcilers/index";
import { toPrintable } from "#core/util/printable";
import { LogRateLimiter } from "#daemon/log-rate-limiter";
import type { Logger } from "#daemon/logger";

/** Warnings about bad rows, and messages about servers, per minute and at once. */
const WARNING_RATE_LIMIT = [20, 20] as const;

const LEVELS = { debug: "DBG", info: "INFO", warn: "WARN" } as const;

/** What is said when a lock is got or lost. */
const LOCK_MESSAGES = {
  [ZONE_LOCK]: {
    got: "ovn-ic lock acquired. This ovn-ic instance is now active.",
    lost: "ovn-ic lock lost. This ovn-ic instance is now on standby.",
  },
  [IC_SB_LOCK]: {
    got: "OVN ISB lock acquired. This ovn-ic instance is now active.",
    lost: "OVN ISB lock lost.",
  },
} as const;

export type LoggingCallbacks = Required<
  Pick<
    ControllerOptions,
    "warn" | "onProblem" | "onCommitted" | "onRejected" | "onLockChange" | "onFeaturesDisabled" | "log"
  >
>;

/** @param controller the controller, once there is one. @param isShuttingDown whether it is being closed. */
export function createLoggingCallbacks(
  log: Logger,
  controller: () => Controller,
  isShuttingDown: () => boolean,
): LoggingCallbacks {
  const notes = new LogRateLimiter(...WARNING_RATE_LIMIT);
  const problems = new LogRateLimiter(...WARNING_RATE_LIMIT);
  const client = new LogRateLimiter(...WARNING_RATE_LIMIT);
  const logClientMessage = (level: keyof typeof LEVELS, module: string, text: string) => {
    // Attempts to connect grow rarer, and are passed over in silence, by the client's own rule.
    if (module === "reconnect") log.write(LEVELS[level], module, toPrintable(text));
    // Who asks for the messages themselves wants all of them, whole.
    else if (module === "jsonrpc") log.write(LEVELS[level], module, text);
    else log.writeRateLimited(client, LEVELS[level], module, text);
  };
  const clientLog: ClientLog = Object.assign(logClientMessage, {
    isEnabled: (level: keyof typeof LEVELS, module: string) => log.isEnabled(LEVELS[level], module),
  });
  return {
    warn: ({ text }) => log.writeRateLimited(notes, "WARN", "ovn_ic", text),
    onProblem: (problem) => log.writeRateLimited(problems, "WARN", "ovn_ic", describeProblem(problem)),
    onCommitted: (transaction) => logCommit(log, controller(), transaction),
    onRejected: ({ database }, { status, text }) =>
      log.debug("ovn_ic", () => `${database}: transaction not committed: ${toPrintable(text ?? status)}`),
    onLockChange: (lock, held) => {
      // What is given up on purpose is not lost.
      if (!held && (isShuttingDown() || controller().paused)) return;
      log.info("ovn_ic", held ? LOCK_MESSAGES[lock].got : LOCK_MESSAGES[lock].lost);
    },
    onFeaturesDisabled: (features) => {
      for (const feature of features) log.info("ovn_ic", feature);
    },
    log: clientLog,
  };
}

/** Calls a function for each transaction that was sent to a database, when it has ended. */
export function onTransaction(listener: (transaction: TransactMessage) => void): void {
  // What this channel of the client says.
  subscribe("ovsdb:transact", (message) => listener(message as TransactMessage));
}

/** Has each transaction logged, with its operations and what became of it: `-vtxn:dbg`. */
export function logTransactions(log: Logger): void {
  onTransaction(({ database, remote, id, operations, status, milliseconds }) => {
    log.debug("txn", () => {
      const ended = `${status} after ${milliseconds.toFixed(1)} ms`;
      return `${remote}: ${database}: transaction ${id}, ${ended}: ${stringifyJson(operations)}`;
    });
  });
}

function logCommit(log: Logger, controller: Controller, { database, parts }: PlannedTransaction): void {
  const operations = parts.flatMap((part) => part.operations);
  const registers = operations.some(({ kind, table }) => kind === "insert" && table === "Availability_Zone");
  const zone = toPrintable(controller.status.zone);
  if (registers) log.info("ovn_ic", `Register AZ ${zone} to interconnection DB.`);
  if (!controller.status.locked && parts[0]?.item.reconciler === CONTROLLER_RULES.failover?.moves) {
    const moves = toPrintable(operations.map(({ why }) => why).join("; "));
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
