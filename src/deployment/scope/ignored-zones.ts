/** Finds the configured zones whose loss does not affect the result of a command. */

import type { ZoneView } from "#core/model/index";
import { hasRemoteChassis } from "#core/model/index";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { RoutingDomain } from "../domains/routing-domains.ts";
import { listRoutingDomains } from "../domains/routing-domains.ts";
import { isDatabaseDump } from "../state/database-dump.ts";
import type { ConfiguredZone, IgnoredZoneReason, ZoneDumps } from "../state/deployment-state.ts";
import { DeploymentState, isLoaded, isPeer } from "../state/deployment-state.ts";

/** Why a zone is ignored, as a clause. */
export const IGNORED_ZONE_REASONS = {
  decommissioned: "it is not registered in IC-SB",
  unselected: "it cannot be read, but has no port in the selected routing domains",
} as const;

/**
 * Marks the zones that were decommissioned, and the unreadable zones that have no part in the selected routing domains.
 *
 * @param selected the domains of interest; default: those of the state's scope
 */
export function markIgnoredZones(
  deployment: DeploymentState,
  selected?: readonly RoutingDomain[],
): DeploymentState {
  // An IC-SB without zones has been lost, or is new.
  if (!deployment.isAvailable("icNb") || deployment.ic.icSb.Availability_Zone.size === 0) return deployment;
  const reasons = new Map<ZoneDumps, IgnoredZoneReason>();
  for (const zone of deployment.zones.values()) {
    if (isPeer(zone)) continue;
    if (isDecommissioned(deployment, zone)) reasons.set(zone.dumps, "decommissioned");
    else if (zone.row !== undefined && !isLoaded(zone)) {
      const domains = selected ?? (deployment.scope && listRoutingDomains(deployment));
      if (domains?.every(({ unreadZones }) => !unreadZones.includes(zone.name)))
        reasons.set(zone.dumps, "unselected");
    }
  }
  if (reasons.size === 0) return deployment;
  const zones = deployment.dumps.zones.map((dumps) => ({ ...dumps, ignored: reasons.get(dumps) }));
  return new DeploymentState({ ...deployment.dumps, zones }, deployment.rows);
}

function isDecommissioned({ zones }: DeploymentState, zone: ConfiguredZone): boolean {
  const { row, dumps, liveness } = zone;
  if (row !== undefined || dumps.name === null) return false;
  if (dumps.ignored === "decommissioned") return true;
  // If IC-SB has a peer, this zone may still be registered under that peer's name.
  if ([...zones.values()].some(isPeer)) return false;
  if (!isLoaded(zone)) return !isDatabaseDump(dumps.nb);
  const { controller } = liveness;
  return controller.state === "not-working" && controller.cause === "stopped" && wasRegistered(zone.view);
}

/** Only a controller creates remote chassis and transit switches, so they show an earlier registration. */
export function wasRegistered(view: ZoneView): boolean {
  return hasRemoteChassis(view) || [...view.nb.Logical_Switch].some((row) => TRANSIT_SWITCH_KEY.has(row));
}
