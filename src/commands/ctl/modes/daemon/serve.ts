/**
 * The `--detach` daemon. It runs the command lines that it receives on its control socket. All command lines
 * share one connection and one replica (ovn-nbctl(8), "Daemon Mode").
 *
 * Requests run one at a time. However, while a request is waiting for a change (wait-until, --wait=sb), other
 * requests may run, because one of them may make that change. A request is cancelled when its client
 * disconnects or its timeout expires. While the server is unreachable, requests wait for the daemon to
 * reconnect.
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
 * Runs the daemon until an `exit` command or a signal arrives.
 *
 * @param ready called with the path of the control socket once the socket is listening.
 * @throws DaemonError if startup fails.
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
 * Installs a handler that writes uncaught exceptions to the log, because the daemon's stderr is closed. The
 * handler then aborts the daemon, so that the `--monitor` process restarts the daemon.
 */
function abortOnUncaughtException(log: Logger): void {
  process.removeAllListeners("uncaughtException");
  process.on("uncaughtException", (error) => {
    log.write("EMER", "daemon_unix", formatInternalError(error));
    process.kill(process.pid, "SIGABRT");
  });
}
