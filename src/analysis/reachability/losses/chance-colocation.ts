/** Recognizes the local paths that worked only while a drain or a failover kept two ports on one gateway. */

import type { PathCause, PathCrossing } from "#analysis/paths/paths";
import { compareGateways, getConfiguredPriority, listAssignedGateways } from "#core/model/gateways/gateways";
import { findConnectedRouterPort } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";

/**
 * Checks whether differing gateways are the only cause of a loss, and the ports already preferred different gateways
 * while the paths worked. The end of such paths is the return to the configured state.
 *
 * @param crossings the crossings that the paths used in `before`
 */
export function workedByChance(
  before: DeploymentState,
  crossings: readonly PathCrossing[],
  causes: readonly PathCause[],
): boolean {
  if (causes.length === 0 || causes.some(({ cause }) => cause !== "gateways-differ")) return false;
  const findPreferred = ({ zone, port }: PathCrossing["from"]) => {
    const view = before.loadedZones.get(zone)?.view;
    const routerPort = view && findConnectedRouterPort(view, port);
    return (view && routerPort ? listAssignedGateways(view, routerPort) : [])
      .filter(({ canClaim }) => canClaim)
      .map(({ chassis, row }) => ({ chassis, priority: getConfiguredPriority(row) }))
      .sort(compareGateways)[0]?.chassis;
  };
  return crossings.some(({ from, to }) => from.zone === to.zone && findPreferred(from) !== findPreferred(to));
}
