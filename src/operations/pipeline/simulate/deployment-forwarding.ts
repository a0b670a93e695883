import type { ForwardingState } from "#core/sync/impact/forwarding-state";
import { summarizeViews } from "#core/sync/impact/forwarding-state";
import type { DeploymentState } from "#deployment/state/deployment-state";

/** Lists the entries of the IC databases and of all zones that were read. */
export function summarizeForwarding(deployment: DeploymentState): ForwardingState {
  const zones = [...deployment.loadedZones.values()].map(({ name, view }) => ({
    name,
    id: deployment.getConfigIndex(name),
    view,
  }));
  return summarizeViews(deployment.ic, zones);
}
