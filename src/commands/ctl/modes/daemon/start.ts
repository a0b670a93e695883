import { CommandError } from "#commands/shared/index";
import { daemonize } from "#daemon/daemonize";
import type { Logger } from "#daemon/logger";
import { DaemonError } from "#daemon/startup";
import { writeStdio } from "#daemon/stdio";
import type { CtlDaemonContext } from "./request-handler.ts";

/**
 * In the parent process, starts the `--detach` daemon and prints the path of its control socket. In the
 * detached child process, runs the daemon itself.
 *
 * @returns the exit status.
 * @throws CommandError with the daemon's startup error.
 */
export async function startCtlDaemon(
  context: Omit<CtlDaemonContext, "log">,
  openLog: () => Logger,
): Promise<number> {
  const outcome = await daemonize({
    detach: true,
    monitor: context.daemon.monitor,
    serve: async (ready) => {
      const { runCtlDaemon } = await import("./serve.ts");
      try {
        await runCtlDaemon({ ...context, log: openLog() }, ready);
      } catch (error) {
        throw error instanceof CommandError ? new DaemonError(error.message) : error;
      }
    },
    onCrash: (text) => openLog().write("ERR", "daemon_unix", text),
  });
  if ("failed" in outcome) throw new CommandError(outcome.failed);
  if ("status" in outcome) return outcome.status;
  writeStdio(1, `${outcome.ready}\n`);
  return 0;
}
