import type { DeploymentState } from "#core/deployment/state/deployment-state";
import type { ForwardingState } from "./forwarding-state.ts";
import { summarizeViews } from "./forwarding-state.ts";

/** Lists the entries of the IC databases and of all zones that were read. */
export function summarizeForwarding(deployment: DeploymentState): ForwardingState {
  const zones = [...deployment.zones.values()].flatMap(({ name, view }) =>
    view === null ? [] : { name, id: deployment.getConfigIndex(name), view },
  );
  return summarizeViews(deployment.ic, zones);
}
