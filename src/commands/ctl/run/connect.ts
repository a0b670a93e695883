import type { Log as ClientLog } from "ovsdb-client-ts";
import {
  ConnectionError,
  OvsdbClient,
  OvsdbError,
  ProtocolError,
  parseSchema,
  SchemaError,
  UnsuitableServerError,
} from "ovsdb-client-ts";
import { CommandError } from "#commands/shared/index";
import { toPrintable } from "#core/util/printable";
import type { Logger } from "#daemon/logger";
import type { ParsedCommandLine } from "./command-line.ts";
import { collectPrerequisites } from "./prerequisites.ts";

/** The backoff between reconnection attempts. A leader election in a cluster takes about one second. */
const RECONNECT_BACKOFF_MS = { min: 100, max: 1000 };

/** Long enough for a nearby server to reply, and short enough that distant servers are tried together. */
const ATTEMPT_DELAY_MS = 25;

/** The inactivity probe interval of OVN's utilities since 23.06. A busy server can be silent for minutes. */
const PROBE_INTERVAL_MS = 120_000;

/**
 * Connects to the database, trying each remote once.
 *
 * @throws CommandError if the connection fails.
 */
export async function connectToDatabase(line: ParsedCommandLine): Promise<OvsdbClient> {
  const { program, settings, log } = line;
  try {
    return await OvsdbClient.connect({
      remotes: settings.resolvedRemote,
      database: program.databaseName,
      leaderOnly: settings.leaderOnly,
      backoff: RECONNECT_BACKOFF_MS,
      attemptDelay: ATTEMPT_DELAY_MS,
      probeInterval: PROBE_INTERVAL_MS,
      connectTimeout: settings.timeout > 0 ? settings.timeout * 1000 : undefined,
      tls: settings.tls,
      commands: settings.remoteCommands,
      log: createClientLog(log),
      retry: false,
    });
  } catch (error) {
    if (!(error instanceof OvsdbError)) throw error;
    // The connection failed, but check the table and column names before reporting the failure. OVN's
    // utilities check those names before connecting, so an invalid name is reported instead of the connection
    // failure.
    collectPrerequisites(line, parseSchema(await program.loadSchema()));
    throw connectionFailedError(line, error);
  }
}

/** Forwards the OVSDB client's messages to the program's log. */
function createClientLog(log: Logger): ClientLog {
  const logMessage = (level: keyof typeof LOG_LEVELS, module: string, text: string) => {
    // Hide the OVSDB client's warnings unless verbose logging is enabled. If a failure is fatal, the command
    // reports it as an error anyway.
    if (level !== "warn" || log.isEnabled("INFO", module)) log.write(LOG_LEVELS[level], module, text);
  };
  const isEnabled = (level: keyof typeof LOG_LEVELS, module: string) =>
    log.isEnabled(LOG_LEVELS[level], module);
  return Object.assign(logMessage, { isEnabled });
}

const LOG_LEVELS = { debug: "DBG", info: "INFO", warn: "WARN" } as const;

export function connectionFailedError(
  { settings }: Pick<ParsedCommandLine, "settings">,
  error: OvsdbError,
): CommandError {
  return new CommandError(
    `${settings.remote}: database connection failed (${describeConnectionError(error, settings.resolvedRemote)})`,
    {
      cause: error,
    },
  );
}

/** Describes a connection error in one line. Any text that came from the peer is escaped. */
function describeConnectionError(error: OvsdbError, remote: string): string {
  // As in OVN's utilities, the reason for rejecting a server appears only in the log, and only with -v.
  if (error instanceof UnsuitableServerError || error.cause instanceof UnsuitableServerError) return "";
  if (error instanceof ConnectionError) return error.reason;
  const isProtocol = error instanceof ProtocolError || error instanceof SchemaError;
  const text = error.message.startsWith(`${remote}: `)
    ? error.message.slice(remote.length + 2)
    : error.message;
  return toPrintable(`${isProtocol ? "Protocol error: " : ""}${text}`);
}
