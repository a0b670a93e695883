/** The public function that runs the built-in reconcilers. The reconcilers themselves are not part of the public API. */
import { requireValidControllerRemotes } from "#core/connection/remotes";
import { EndpointResolver } from "#core/connection/resolve-endpoints";
import { requireArguments } from "#core/util/arguments";
import type { ControllerOptions } from "./controller/index.ts";
import { Controller } from "./controller/index.ts";
import { CONTROLLER_OPTIONS } from "./controller/options.ts";
import { CONTROLLER_RULES } from "./reconcilers/index.ts";

/**
 * Creates the controller that the `ovn-ic` daemon runs. It does not connect until `start()` is called, and runs
 * until it is closed. Like the daemon, it takes the zone's name from NB, and does not compare it with the option
 * `zone`. To reconcile a zone once, call `syncZone` instead.
 *
 * @throws ProblemError if the options or the config file do not lead to the databases of one zone
 * @see ovn-ic(8)
 * @example
 * const controller = createController({ zone: "az1", onStateChange: console.log });
 * controller.start();
 */
export function createController(options: ControllerOptions = {}): Controller {
  requireArguments(arguments, { options: CONTROLLER_OPTIONS });
  const endpoints = new EndpointResolver(options).resolveController();
  const config = { ...options, ...endpoints, rules: CONTROLLER_RULES };
  requireValidControllerRemotes(config);
  return new Controller(config);
}
