/**
 * Logs controller events. Messages that operators commonly search for have exactly the same text as in OVN's
 * ovn-ic.
 */
import { subscribe } from "node:diagnostics_channel";
import type { Log as ClientLog, TransactMessage } from "ovsdb-client-ts";
import { stringifyJson } from "ovsdb-client-ts";
import { ZONE_LOCK } from "#core/model/index";
import type { Controller, ControllerOptions } from "#core/sync/controller/index";
import type { PlannedTransaction } from "#core/sync/plan/index";
import { describeProblem, IC_SB_LOCK } from "#core/sync/plan/index";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/index";
import { toPrintable } from "#core/util/printable";
import { LogRateLimiter } from "#daemon/log-rate-limiter";
import type { Logger } from "#daemon/logger";

/** The rate limit (messages per minute) and the burst size for warnings about invalid rows and servers. */
const WARNING_RATE_LIMIT = [20, 20] as const;

const LEVELS = { debug: "DBG", info: "INFO", warn: "WARN" } as const;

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
    | "warn"
    | "onProblem"
    | "onCommitted"
    | "onRejected"
    | "onLockChange"
    | "onHandover"
    | "onFeaturesDisabled"
    | "onRbacError"
    | "onStatusError"
    | "log"
  >
>;

/**
 * Creates the controller callbacks that write to `log`.
 *
 * @param controller a function that returns the controller. A function is needed because the callbacks are
 * created before the controller.
 */
export function createLoggingCallbacks(
  log: Logger,
  controller: () => Controller,
  isShuttingDown: () => boolean,
): LoggingCallbacks {
  const notes = new LogRateLimiter(...WARNING_RATE_LIMIT);
  const problems = new LogRateLimiter(...WARNING_RATE_LIMIT);
  const client = new LogRateLimiter(...WARNING_RATE_LIMIT);
  const logClientMessage = (level: keyof typeof LEVELS, module: string, text: string) => {
    // Connection messages need no rate limit here, because the OVSDB client already backs off and suppresses
    // repeated messages.
    if (module === "reconnect") log.write(LEVELS[level], module, toPrintable(text));
    // Protocol traces are neither rate limited nor truncated, because they are logged only if the user
    // explicitly enables them.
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
      // Do not report a deliberately released lock as lost.
      if (!held && (isShuttingDown() || controller().paused)) return;
      log.info("ovn_ic", held ? LOCK_MESSAGES[lock].got : LOCK_MESSAGES[lock].lost);
    },
    onHandover: (message) => log.warn("ovn_ic", toPrintable(message)),
    onFeaturesDisabled: (features) => {
      for (const feature of features) log.info("ovn_ic", feature);
    },
    onRbacError: (text) => log.write("ERR", "ovn_ic", toPrintable(text)),
    onStatusError: (text) => log.warn("ovn_ic", toPrintable(text)),
    log: clientLog,
  };
}

/** Calls `listener` each time a database transaction completes. */
export function onTransaction(listener: (transaction: TransactMessage) => void): void {
  // The OVSDB client publishes only TransactMessages on this channel.
  subscribe("ovsdb:transact", (message) => listener(message as TransactMessage));
}

/** Logs each transaction with its operations and outcome (`-vtxn:dbg`). */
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
      `the active controller did not record a gateway failover, so the standby controller recorded it: ${moves}`,
    );
  }
  log.debug(
    "ovn_ic",
    () => `${database}: committed ${operations.length} operations for ${parts.length} work items`,
  );
}
