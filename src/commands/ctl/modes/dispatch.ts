/** Dispatches to the selected mode. */

import {
  CommandError,
  getDefaultLogFile,
  logKeyPairWarnings,
  warnIfPeerValidationDisabled,
  writeEscaped,
} from "#commands/shared/index";
import type { Environment } from "#core/util/default-remotes";
import { Logger } from "#daemon/logger";
import type { Command, Program } from "../command/index.ts";
import type { CtlSettings, ParsedGlobalOptions } from "../command-line/index.ts";
import { formatProgramInfo, parseCommands } from "../command-line/index.ts";
import { runBatch } from "./batch.ts";
import { FatalSignalHandler, setAlarm } from "./fatal-signals.ts";
import { runOneShot } from "./one-shot.ts";

/** A program with its arguments and environment. */
export interface CtlInvocation {
  readonly program: Program;
  /** The program's commands, keyed by name. */
  readonly commands: ReadonlyMap<string, Command>;
  /** Arguments, excluding the program name. */
  readonly words: readonly string[];
  readonly environment: Environment;
  /** Called before the first connection. It can refuse the command line by throwing a `ProblemError`. */
  readonly checkEndpoint?: ((settings: CtlSettings, writes: boolean) => Promise<void>) | undefined;
}

/**
 * Runs the mode that the options select.
 *
 * @returns the exit status.
 * @throws CommandError if the command line fails.
 */
export async function dispatchMode(invocation: CtlInvocation, global: ParsedGlobalOptions): Promise<number> {
  const { program, commands, words, environment } = invocation;
  const { settings, first, rest } = global;
  const { mode } = settings;
  if (mode.kind === "info") {
    writeEscaped(1, formatProgramInfo(program, mode.topic, environment));
    return 0;
  }
  const log = openLog(invocation, settings);
  if (mode.kind === "batch") {
    return await runInForeground(invocation, settings, log, true, (print) =>
      runBatch({ program, settings, words, log }, mode, commands, print),
    );
  }
  const line = parseCommands(rest, commands, first);
  const mayWrite = line.some(({ command }) => command.readOnly !== true);
  return await runInForeground(invocation, settings, log, mayWrite, async (print) => {
    await runOneShot({ program, settings, commands: line, words, log }, print);
    return 0;
  });
}

/** Runs `work`, and handles signals and timeouts in the same way as OVN's utilities. */
async function runInForeground(
  { program, words, checkEndpoint }: CtlInvocation,
  settings: CtlSettings,
  log: Logger,
  mayWrite: boolean,
  work: (print: (text: string) => void) => Promise<number>,
): Promise<number> {
  const signals = new FatalSignalHandler(log);
  log.write(mayWrite ? "INFO" : "DBG", program.logModule, `Called as ${[program.name, ...words].join(" ")}`);
  const alarm = setAlarm(settings.timeout, signals);
  try {
    await checkEndpoint?.(settings, mayWrite && !settings.dryRun);
    return await work((text) => signals.runBlocking(() => writeEscaped(1, text)));
  } finally {
    clearTimeout(alarm);
    signals.stop();
  }
}

function openLog(
  { program: { name }, environment }: CtlInvocation,
  { logLevels, logFiles, tls }: CtlSettings,
): Logger {
  const log = new Logger({ program: name, levels: logLevels });
  for (const file of logFiles) {
    const path = file ?? getDefaultLogFile(name, environment);
    // As in OVN's utilities, a failure to open a log file is fatal, unless the file is the default log file.
    // The error has no message because `openFile` has already logged a warning.
    if (!log.openFile(path) && file !== null) throw new CommandError("");
  }
  logKeyPairWarnings(log);
  warnIfPeerValidationDisabled(log, tls.caCert, tls.bootstrapCaCert);
  return log;
}
