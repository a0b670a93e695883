/**
 * `--detach`: a daemon that runs lines for others, over its control socket, on one connection and with one
 * copy of what they need (ovn-nbctl(8) "Daemon Mode").
 *
 * Lines run one at a time. One that waits (wait-until, --wait=sb) lets the others run meanwhile, since what
 * it waits for may have to come through this daemon; one whose caller is gone or whose time is up ends. While
 * the server is away, lines wait for it.
 */
import { resolve } from "node:path";
import { formatProgramInfo } from "#commands/ctl/command-line/index";
import { formatInternalError } from "#commands/shared/index";
import { getRunDirectory } from "#core/util/default-remotes";
import type { Logger } from "#daemon/logger";
import { createExitCommand, createPidfile, openControlSocket } from "#daemon/startup";
import { closeInspector } from "#platform/inspector";
import type { CtlDaemonContext } from "./request-handler.ts";
import { DaemonRequestHandler } from "./request-handler.ts";

/**
 * Runs the daemon until it is told to end, by `exit` or a signal.
 *
 * @param ready called with the path of the control socket once it listens.
 * @throws DaemonError if it can't start.
 */
export async function runCtlDaemon(context: CtlDaemonContext, ready: (path: string) => void): Promise<void> {
  closeInspector();
  const { program, environment, log } = context;
  const { chdir, socket, pidfile: file, overwritePidfile } = context.daemon;
  const directory = getRunDirectory(environment);
  const warn = (text: string) => log.warn("daemon_unix", text);
  const pidfile =
    file === null
      ? null
      : await createPidfile(resolve(directory, file || `${program.name}.pid`), overwritePidfile, warn);
  const requestHandler = new DaemonRequestHandler(context);
  let end: () => void = () => undefined;
  const ended = new Promise<void>((resolve) => {
    end = resolve;
  });
  try {
    const server = await openControlSocket({
      path: resolve(directory, socket ?? `${program.name}.${process.pid}.ctl`),
      version: formatProgramInfo(program, "version", environment),
      commands: [requestHandler.command, createExitCommand(end)],
    });
    for (const signal of ["SIGTERM", "SIGINT", "SIGHUP"] as const) process.on(signal, end);
    abortOnUncaughtException(log);
    requestHandler.start();
    if (chdir) process.chdir("/");
    pidfile?.commit();
    ready(server.path);
    await ended;
    await server.close();
  } finally {
    pidfile?.remove();
    await requestHandler.close();
  }
}

/**
 * The last net of a daemon: nobody reads its stderr, and a monitor starts it again when it dies as C programs
 * die of mistakes.
 */
function abortOnUncaughtException(log: Logger): void {
  process.removeAllListeners("uncaughtException");
  process.on("uncaughtException", (error) => {
    log.write("EMER", "daemon_unix", formatInternalError(error));
    process.kill(process.pid, "SIGABRT");
  });
}
