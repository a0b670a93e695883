import { CHANGE_TABLES } from "#core/events/index";
import type { FleetState } from "#core/state/fleet-state";
import { toPrintable } from "#core/util/printable";
import { ClientPool } from "../databases/client-pool.ts";
import type { EndpointOptions } from "../databases/endpoints.ts";
import { resolveFleetEndpoints } from "../databases/endpoints.ts";
import { FleetWatcher } from "../databases/fleet-watcher.ts";
import { writeEscaped } from "../index.ts";
import { EXIT_STATUS, print } from "../output.ts";
import { toTimeoutMs } from "../seconds.ts";
import { TerminationSignals } from "../termination-signals.ts";
import type { ConfirmAndApplyOptions } from "./confirm-and-apply.ts";

/** The final message and the exit status of a wait. */
export interface ConvergenceResult {
  readonly message: string;
  readonly status: number;
}

export function converged(message: string): ConvergenceResult {
  return { message, status: EXIT_STATUS.ok };
}

/**
 * Waits until `evaluate` returns a result, and prints the pending reason whenever it changes.
 *
 * @param evaluate returns the reason to keep waiting, or the result
 * @returns the exit status
 */
export async function waitForConvergence(
  name: string,
  options: EndpointOptions & ConfirmAndApplyOptions,
  evaluate: (fleet: FleetState) => string | ConvergenceResult,
): Promise<number> {
  const { timeout, json = false } = options;
  const signals = new TerminationSignals();
  const clients = new ClientPool(options);
  const end = Date.now() + toTimeoutMs(timeout);
  let lastPending: string | null = null;
  try {
    const watcher = new FleetWatcher(
      clients.openAll(resolveFleetEndpoints(options, process.env)),
      CHANGE_TABLES,
    );
    await watcher.ready(signals.abortSignal);
    while (signals.firstSignal === undefined) {
      const fleet = watcher.follower.fleet();
      const result = fleet.isAvailable("icSb") ? evaluate(fleet) : "cannot read OVN_IC_Southbound";
      if (typeof result !== "string") {
        if (!json) print(`${result.message}\n`);
        return result.status;
      }
      if (Date.now() >= end) {
        writeEscaped(2, `ovn-icctl ${name}: timed out after ${timeout} s: ${toPrintable(result)}\n`);
        return EXIT_STATUS.timeout;
      }
      if (result !== lastPending) writeEscaped(2, `ovn-icctl ${name}: waiting: ${toPrintable(result)}\n`);
      lastPending = result;
      await watcher.next(end, signals.abortSignal);
    }
    return signals.exitStatus;
  } finally {
    signals.release();
    await clients.close();
  }
}
