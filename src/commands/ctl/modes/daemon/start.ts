/** `--detach`: starts the daemon in the background; in the background, is the daemon. */
import { daemonize } from "../../../../daemon/daemonize.ts";
import type { Logger } from "../../../../daemon/log.ts";
import { DaemonError } from "../../../../daemon/start.ts";
import { writeStdio } from "../../../../daemon/write.ts";
import { CommandError } from "../../../cli/index.ts";
import type { CtlDaemonContext } from "./lines.ts";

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
