/** Explains why two routers of one zone cannot exchange packets over a transit switch. */

import { findRedirectChassis } from "#core/model/gateways/chassis";
import type { ZoneView } from "#core/model/index";
import { routerPortRef } from "#core/model/index";
import { isSharedTransit } from "#core/model/transit/shared-transits";
import { findPeerRouterPort } from "#core/model/workloads/switch-ports";
import { CREATOR_KEY, TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { compareNatural } from "#core/util/natural-order";
import type { TraceObstacle } from "../state/steps.ts";

/**
 * Returns an obstacle if two ports of a transit switch lead to router ports that are active on different gateways. It
 * is the same in both directions. Its row is the port that should move: the one that the manifest of the hub has not
 * attached, or else the later one by name.
 */
export function findDifferingGateways(
  view: ZoneView,
  ls: LogicalSwitch,
  ports: readonly [LogicalSwitchPort, LogicalSwitchPort],
): Pick<TraceObstacle, "cause" | "text" | "row"> | null {
  const transit = TRANSIT_SWITCH_KEY.get(ls);
  if (transit === undefined) return null;
  const row = view.icNbIndexes.transitSwitchByName.get(transit);
  const owner = row && isSharedTransit(row) ? CREATOR_KEY.get(row) : undefined;
  const [fixed, moving] = ports
    .flatMap((link) => {
      const port = findPeerRouterPort(view, link);
      const gateway = port && findRedirectChassis(view, port.name)?.name;
      const rank = owner !== undefined && CREATOR_KEY.get(link) === owner ? 0 : 1;
      return port && gateway !== undefined ? { port, gateway, rank } : [];
    })
    .sort((a, b) => a.rank - b.rank || compareNatural(a.port.name, b.port.name));
  if (fixed === undefined || moving === undefined || fixed.gateway === moving.gateway) return null;
  const text =
    `port ${moving.port.name} is active on gateway ${moving.gateway}, but port ${fixed.port.name} is active on ` +
    `${fixed.gateway}, so their routers cannot reach each other over ${transit}`;
  return { cause: "gateways-differ", text, row: routerPortRef(moving.port) };
}
