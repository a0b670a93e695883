/** Drains and undrains a zone. The planner also simulates an undrain, to find the paths that a drain hides. */

import type { Transaction } from "ovsdb-client-ts";
import type { Schemas } from "#core/model/index";
import { isDrained } from "#core/model/index";
import { ADVERTISE_OPTION, DRAINED_OPTION } from "#core/schema/keys/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listDrainedZones } from "#deployment/state/deployment-state";
import { SimulatedDeployment } from "./simulated-deployment.ts";

/**
 * Disables advertising, so that the controller withdraws all routes. `undo` restores the previous setting,
 * unless another client has enabled advertising in the meantime.
 */
export function setZoneDrained(txn: Transaction<Schemas["nb"]>, undo = false): void {
  for (const global of txn.rows("NB_Global")) {
    const [now, before] = [ADVERTISE_OPTION.getText(global), DRAINED_OPTION.get(global)];
    if (undo && before !== undefined) {
      txn.removeKey("NB_Global", global._uuid, "options", DRAINED_OPTION.name);
      if (!isDrained(global)) continue;
      if (before === "") txn.removeKey("NB_Global", global._uuid, "options", ADVERTISE_OPTION.name);
      else txn.setKey("NB_Global", global._uuid, "options", ADVERTISE_OPTION.name, before);
    } else if (!undo && !isDrained(global)) {
      txn.setKey("NB_Global", global._uuid, "options", DRAINED_OPTION.name, now ?? "");
      txn.setKey("NB_Global", global._uuid, "options", ADVERTISE_OPTION.name, "false");
    }
  }
}

/** Predicts the state after the undrain of all zones. */
export async function simulateUndrain(deployment: DeploymentState): Promise<DeploymentState> {
  const zones = listDrainedZones(deployment);
  if (zones.length === 0) return deployment;
  const simulation = new SimulatedDeployment(deployment);
  for (const zone of zones)
    await simulation.apply<"nb">({ database: "nb", zone, fill: (txn) => setZoneDrained(txn, true) });
  await simulation.converge();
  return simulation.getState();
}
