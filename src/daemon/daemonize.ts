/** Selects the role of this process: the `--detach` parent, the `--monitor` process, or the daemon itself. */
import { ProblemError } from "#core/util/problem";
import { startDetached, takeReadinessPipe } from "./detach.ts";
import { lookUpUser } from "./drop-privileges.ts";
import { isMonitored, runProcessMonitor } from "./process-monitor.ts";

export interface DaemonizeOptions {
  readonly detach: boolean;
  readonly monitor: boolean;
  /** The value of `--user`, which also applies to the monitor process. */
  readonly user: string | null;
  /**
   * Runs the daemon until it exits. After startup, the daemon calls `ready` so that the `--detach` parent
   * process exits when `until` resolves.
   *
   * @param isUnprivileged whether a monitor that has already switched to `user` has restarted the daemon.
   * @throws ProblemError if startup fails.
   */
  readonly serve: (ready: (until: Promise<void>) => void, isUnprivileged: boolean) => Promise<void>;
  /** Formats a startup error for the `--detach` parent. */
  readonly formatError: (error: ProblemError) => string;
  /** Called in the `--monitor` process when the daemon crashes. */
  readonly onCrash: (text: string) => Promise<void> | void;
}

/**
 * Runs a daemon in this process, or starts the daemon in a child process.
 *
 * @returns the exit status, or the child's startup error if this process is the `--detach` parent.
 * @throws ProblemError if startup fails and there is no parent process to receive the error.
 */
export async function daemonize(
  options: DaemonizeOptions,
): Promise<{ readonly failed: string } | { readonly status: number }> {
  const readiness = takeReadinessPipe();
  const monitored = isMonitored();
  if (options.detach && readiness === null && !monitored) {
    const failed = await startDetached();
    return failed === null ? { status: 0 } : { failed };
  }
  try {
    if (options.monitor && !monitored) {
      const user = options.user === null ? null : lookUpUser(options.user);
      return { status: await runProcessMonitor(readiness?.pass ?? null, user, options.onCrash) };
    }
    const isUnprivileged = monitored && options.user !== null && process.geteuid?.() !== 0;
    await options.serve((until) => readiness?.ready(until), isUnprivileged);
    return { status: 0 };
  } catch (error) {
    if (readiness === null) throw error;
    readiness.failed(error instanceof ProblemError ? options.formatError(error) : String(error));
    return { status: 1 };
  }
}
