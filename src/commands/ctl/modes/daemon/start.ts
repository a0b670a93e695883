/** `--detach`: starts the daemon in the background; in the background, is the daemon. */

import { CommandError } from "#commands/shared/index";
import { daemonize } from "#daemon/daemonize";
import type { Logger } from "#daemon/logger";
import { DaemonError } from "#daemon/startup";
import { writeStdio } from "#daemon/stdio";
import type { CtlDaemonContext } from "./request-handler.ts";

/**
 * Prints the path of the daemon's control socket once it listens.
 *
 * @param openLog opens the daemon's log.
 * @returns the exit status.
 * @throws CommandError with what the daemon had to say.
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
