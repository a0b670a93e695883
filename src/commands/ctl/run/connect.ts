/** Connecting to the database that the settings name, and what is said when that fails. */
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
import type { LoadedCommandLine } from "./load-handlers.ts";
import { collectPrerequisites } from "./prerequisites.ts";

/** Milliseconds between tries, where there are several: an election in a cluster takes about a second. */
const RECONNECT_BACKOFF_MS = { min: 100, max: 1000 };

/** Connects for a line; each remote is tried once. @throws CommandError */
export async function connectToDatabase(line: LoadedCommandLine): Promise<OvsdbClient> {
  const { program } = line;
  try {
    const client = await OvsdbClient.connect({ ...buildClientOptions(line), retry: false });
    return client;
  } catch (error) {
    if (!(error instanceof OvsdbError)) throw error;
    // The C programs look at a line's tables and columns before they connect, and so report mistakes there
    // first.
    collectPrerequisites(line, parseSchema(await program.loadSchema()));
    throw connectionFailedError(line, error);
  }
}

/** How to connect to the database that the settings name. */
export function buildClientOptions({
  program,
  settings,
  log,
}: Pick<LoadedCommandLine, "program" | "settings" | "log">) {
  return {
    remotes: settings.remote,
    database: program.databaseName,
    leaderOnly: settings.leaderOnly,
    backoff: RECONNECT_BACKOFF_MS,
    tls: settings.tls,
    log: createClientLog(log),
  };
}

/** What the client has to say, as lines of the program's log. */
function createClientLog(log: Logger): ClientLog {
  const logMessage = (level: keyof typeof LOG_LEVELS, module: string, text: string) => {
    // Whatever goes wrong for good is reported as the error of the line.
    if (level !== "warn" || log.isEnabled("INFO", module)) log.write(LOG_LEVELS[level], module, text);
  };
  const isEnabled = (level: keyof typeof LOG_LEVELS, module: string) =>
    log.isEnabled(LOG_LEVELS[level], module);
  return Object.assign(logMessage, { isEnabled });
}

const LOG_LEVELS = { debug: "DBG", info: "INFO", warn: "WARN" } as const;

export function connectionFailedError(
  { settings }: Pick<LoadedCommandLine, "settings">,
  error: OvsdbError,
): CommandError {
  return new CommandError(
    `${settings.remote}: database connection failed (${describeConnectionError(error, settings.remote)})`,
    {
      cause: error,
    },
  );
}

/** Why, in one line, also where it quotes what a peer has sent: that may be anything. */
function describeConnectionError(error: OvsdbError, remote: string): string {
  // With -v the log says why; the C programs say no more.
  if (error instanceof UnsuitableServerError || error.cause instanceof UnsuitableServerError) return "";
  if (error instanceof ConnectionError) return error.reason;
  const isProtocol = error instanceof ProtocolError || error instanceof SchemaError;
  const text = error.message.startsWith(`${remote}: `)
    ? error.message.slice(remote.length + 2)
    : error.message;
  return toPrintable(`${isProtocol ? "Protocol error: " : ""}${text}`);
}
