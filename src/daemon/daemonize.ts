/** Selects the role of this process: the `--detach` parent, the `--monitor` process, or the daemon itself. */
import type { DetachResult } from "./detach.ts";
import { startDetached, takeReadinessPipe } from "./detach.ts";
import { isMonitored, runProcessMonitor } from "./process-monitor.ts";
import { DaemonError } from "./startup.ts";

export interface DaemonizeOptions {
  readonly detach: boolean;
  readonly monitor: boolean;
  /**
   * Runs the daemon until it exits. The daemon calls `ready` after startup, which allows the `--detach`
   * parent to exit.
   *
   * @throws DaemonError if startup fails.
   */
  readonly serve: (ready: (text: string) => void) => Promise<void>;
  /** Called in the `--monitor` process when the daemon crashes. */
  readonly onCrash: (text: string) => Promise<void> | void;
}

/**
 * Runs a daemon in this process, or starts it in a child process.
 *
 * @returns in the `--detach` parent, the startup result that the child reported. In the daemon and in the
 * `--monitor` process, the exit status.
 * @throws DaemonError if startup fails and there is no parent to report to.
 */
export async function daemonize(
  options: DaemonizeOptions,
): Promise<DetachResult | { readonly status: number }> {
  const readiness = takeReadinessPipe();
  const monitored = isMonitored();
  if (options.detach && readiness === null && !monitored) return startDetached();
  if (options.monitor && !monitored)
    return { status: await runProcessMonitor(readiness?.pass ?? null, options.onCrash) };
  try {
    await options.serve((text) => readiness?.ready(text));
    return { status: 0 };
  } catch (error) {
    if (readiness === null) throw error;
    readiness.failed(error instanceof DaemonError ? error.message : String(error));
    return { status: 1 };
  }
}
