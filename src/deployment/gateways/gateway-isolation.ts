/** Decides whether an isolated standby (see `predictFailover`) deserves a warning. */

import { findBoundChassis } from "#core/model/gateways/chassis";
import type { GatewayCandidate } from "#core/model/gateways/gateways";
import { omitBypassed, predictFailover, resolvePortGateways } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import { listRouterPorts } from "#core/model/index";
import { findPortSwitch, hasLocalnetPort, listSwitchPorts } from "#core/model/workloads/switch-ports";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { listUnresponsiveChassis } from "../liveness/liveness.ts";
import type { LoadedZone } from "../state/deployment-state.ts";

/** The types of the switch ports that carry traffic although no chassis binds them. */
const DISTRIBUTED_PORT_TYPES = new Set(["localnet", "router", "switch"]);

export const ISOLATION_ADVICE = "add a third gateway, or run a VM of the router on a third chassis";

/**
 * Whether a standby has no BFD session left for a port, and therefore releases it.
 *
 * - `none`: the standby keeps a session, or there is no standby.
 * - `unused`: the standby may have no session, but the router carries no traffic.
 * - `unknown`: the port's HA chassis group in SB is missing or was not read.
 * - `isolated`: the port's traffic stops.
 */
export type StandbyIsolation = "none" | "unused" | "unknown" | "isolated";

/**
 * Predicts which standby takes over a port of `router` after the loss of a gateway, and whether it is isolated. A
 * bypassed gateway is unreachable, so it neither takes over nor provides a BFD session. Nor does a chassis that
 * is known not to respond provide one.
 *
 * @param lost default: the active gateway
 */
export function assessGatewayLoss(
  { view, liveness }: LoadedZone,
  router: LogicalRouter,
  port: LogicalRouterPort,
  lost?: string,
): { standby: GatewayCandidate | undefined; isolation: StandbyIsolation } {
  const gateways = resolvePortGateways(view, port, listUnresponsiveChassis(liveness));
  const { standby, isIsolated } = predictFailover(omitBypassed(gateways), lost);
  if (isIsolated === false) return { standby, isolation: "none" };
  if (!isRouterInUse(view, router)) return { standby, isolation: "unused" };
  return { standby, isolation: isIsolated ? "isolated" : "unknown" };
}

/** Checks whether a router leads to a running VM, a physical network or another router, other than through a transit switch. */
function isRouterInUse(view: ZoneView, router: LogicalRouter): boolean {
  return listRouterPorts(view, router).some(({ name, peer }) => {
    const link = view.nbIndexes.switchPortByRouterPort.get(name);
    const ls = link && findPortSwitch(view, link);
    if (ls === undefined || TRANSIT_SWITCH_KEY.has(ls)) return peer !== null;
    // Do not list the ports of a provider switch, which has one for each tenant.
    if (hasLocalnetPort(view, ls)) return true;
    return listSwitchPorts(view, ls).some(
      (port) =>
        port !== link &&
        (DISTRIBUTED_PORT_TYPES.has(port.type) || findBoundChassis(view, port.name) !== undefined),
    );
  });
}
