/** Recognizes the local paths that worked only while a drain or a failover kept two ports on one gateway. */

import type { PathCause, PathCrossing } from "#analysis/paths/paths";
import { findRedirectChassis } from "#core/model/gateways/chassis";
import { listAssignedGateways, listConfiguredOrder } from "#core/model/gateways/gateways";
import { findConnectedRouterPort } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";

/**
 * Checks whether differing gateways are the only cause of a loss, and the ports were on one gateway although they
 * preferred different ones. The end of such paths is the return to the configured state.
 *
 * @param crossings the crossings that the paths used in `before`
 */
export function workedByChance(
  before: DeploymentState,
  crossings: readonly PathCrossing[],
  causes: readonly PathCause[],
): boolean {
  if (causes.length === 0 || causes.some(({ cause }) => cause !== "gateways-differ")) return false;
  const locate = ({ zone, port }: PathCrossing["from"]) => {
    const view = before.loadedZones.get(zone)?.view;
    const routerPort = view && findConnectedRouterPort(view, port);
    if (view === undefined || routerPort === undefined) return {};
    const [preferred] = listConfiguredOrder(
      listAssignedGateways(view, routerPort).filter(({ canClaim }) => canClaim),
    );
    return { preferred, active: findRedirectChassis(view, routerPort.name) };
  };
  return crossings.some(({ from, to }) => {
    const [first, second] = [locate(from), locate(to)];
    // Paths between different gateways work while the switch redirects them, so they do not depend on colocation.
    return from.zone === to.zone && first.active === second.active && first.preferred !== second.preferred;
  });
}
