/** Runs the controller as a daemon. The daemon is a drop-in replacement for OVN's ovn-ic. */

import { resolve } from "node:path";
import { formatError } from "#commands/shared/hints";
import type { Environment } from "#core/util/default-remotes";
import { ProblemError } from "#core/util/problem";
import { DaemonError } from "#daemon/daemon-error";
import { daemonize } from "#daemon/daemonize";
import { Logger } from "#daemon/logger";
import { writeStdio } from "#daemon/stdio";
import { openSyslog } from "#daemon/syslog";
import { applyLogLevelSpec, getDefaultLogFile } from "../shared/index.ts";
import { formatOvnIcVersion, PROGRAM_NAME } from "../shared/version.ts";
import { formatDaemonHelp, formatDaemonOptionList } from "./help.ts";
import type { DaemonSettings } from "./options.ts";
import { createDefaultLogLevels, parseDaemonOptions } from "./options.ts";

/**
 * Runs the daemon, or starts it in the background.
 *
 * @returns the exit status.
 */
export async function runDaemonCommand(args: readonly string[], environment: Environment): Promise<number> {
  try {
    const settings = parseDaemonOptions(args, environment);
    if (settings.action !== "run") {
      writeStdio(1, await formatDaemonInfo(settings, environment));
      return 0;
    }
    return await startDaemon(settings, environment);
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    return reportFailure(formatError(error));
  }
}

/** Prints a startup failure and returns the exit status. An empty text means that the error was already logged. */
function reportFailure(text: string): number {
  if (text !== "") writeStdio(2, `${PROGRAM_NAME}: ${text}\n`);
  return 1;
}

async function formatDaemonInfo(
  { action, graph }: DaemonSettings,
  environment: Environment,
): Promise<string> {
  if (action === "help") return formatDaemonHelp(environment);
  if (action === "options") return formatDaemonOptionList();
  if (action === "version") return formatOvnIcVersion();
  const { RECONCILERS } = await import("#core/sync/reconcilers/index");
  const { formatReconcilerGraph } = await import("./reconciler-graph.ts");
  return formatReconcilerGraph(RECONCILERS, graph);
}

async function startDaemon(settings: DaemonSettings, environment: Environment): Promise<number> {
  const outcome = await daemonize({
    detach: settings.detach,
    monitor: settings.monitor,
    user: settings.user,
    formatError,
    serve: async (ready, isUnprivileged) => {
      const { runControllerDaemon } = await import("./serve.ts");
      const log = await openLog(settings, environment, isUnprivileged);
      await runControllerDaemon(
        isUnprivileged ? { ...settings, user: null } : settings,
        environment,
        log,
        ready,
      );
    },
    onCrash: async (text) => (await openLog(settings, environment, true)).write("ERR", "daemon_unix", text),
  });
  return "failed" in outcome ? reportFailure(outcome.failed) : outcome.status;
}

/**
 * Creates the logger. `-v` and `--log-file` are applied in command-line order, so a `-v` option can suppress
 * the "opened log file" message only if it precedes `--log-file`.
 *
 * @param isRestart whether to continue without a log file, which perhaps only root can open.
 * @throws DaemonError with an empty message if the error was already logged.
 */
async function openLog(
  settings: DaemonSettings,
  environment: Environment,
  isRestart: boolean,
): Promise<Logger> {
  const { logSteps, logJson, syslogMethod, syslogTarget } = settings;
  const { targets, startupMessages } = await openSyslog(
    syslogMethod ?? environment.OVS_SYSLOG_METHOD ?? null,
    syslogTarget,
  );
  const log = new Logger({
    program: PROGRAM_NAME,
    levels: createDefaultLogLevels(),
    json: logJson,
    syslog: targets,
    willDropPrivileges: settings.user !== null,
  });
  for (const { what, value } of logSteps) {
    if (what === "levels") applyLogLevelSpec(log, value);
    else if (value !== "" && !log.openFile(resolve(value)) && !isRestart) throw new DaemonError("");
    // As in OVN's ovn-ic, failing to open the default log file is not fatal.
    else if (value === "") log.openFile(resolve(getDefaultLogFile(PROGRAM_NAME, environment)));
  }
  for (const { level, module, text } of startupMessages) log.write(level, module, text);
  return log;
}
