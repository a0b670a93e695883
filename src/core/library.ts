/**
 * Public library functions that run the built-in reconcilers. The reconcilers themselves are not part of the public
 * API.
 */
import type { ControllerConnectOptions, ControllerOptions } from "./sync/controller/index.ts";
import { Controller } from "./sync/controller/index.ts";
import { CONTROLLER_RULES, SIMULATION_RULES } from "./sync/reconcilers/index.ts";
import type { Simulation } from "./sync/simulation/index.ts";
import { simulate } from "./sync/simulation/index.ts";

/**
 * Creates the controller that the `ovn-ic` daemon runs. It does not connect until `start()` is called.
 *
 * @throws OvsdbError if a remote is invalid.
 * @example
 * const controller = createController({ remotes: { nb, sb, icNb, icSb }, onStateChange: console.log });
 * controller.start();
 */
export function createController(options: ControllerOptions): Controller {
  return new Controller({ ...options, rules: CONTROLLER_RULES });
}

/**
 * Computes the changes that a zone's controller would make, like `ovn-icctl sync --dry-run`. Reads the four
 * databases and reconciles copies of them in memory. Does not request a lock or write to any database.
 *
 * @param signal cancels waiting for the databases. Without a signal, the function waits indefinitely.
 * @throws `signal.reason` if the signal is aborted, and OvsdbError if a remote is invalid.
 * @example const { rows } = await simulateZone({ remotes: { nb, sb, icNb, icSb } }, AbortSignal.timeout(10_000));
 */
export async function simulateZone(
  options: Omit<ControllerConnectOptions, "readOnly" | "retry">,
  signal?: AbortSignal,
): Promise<Simulation> {
  const controller = new Controller({ ...options, rules: SIMULATION_RULES, readOnly: true });
  try {
    controller.start();
    await controller.waitUntil(() => controller.state !== "connecting" && controller.caughtUp, signal);
    return await simulate(controller.sources, SIMULATION_RULES.reconcilers);
  } finally {
    await controller.close();
  }
}
