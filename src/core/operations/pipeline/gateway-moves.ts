// Validates gateway moves against the live controllers. The simulation assumes that every controller is running.

import { findBoundChassis } from "#core/deployment/chassis";
import type { FleetState } from "#core/deployment/state/fleet-state";
import { listAttachedZones } from "#core/deployment/transit-ports";
import type { Problem } from "#core/util/problem";
import type { ChangePlan } from "./change.ts";
import type { ChangeSession } from "./session.ts";

/**
 * Reports the zones that would not switch to a transit port's new gateway because their controllers are
 * stopped. A zone that already binds the port to the new gateway is not reported, so a port can always be
 * moved back.
 */
export async function findGatewayMoveErrors(
  session: ChangeSession,
  fleet: FleetState,
  { outcome }: ChangePlan,
): Promise<Problem[]> {
  if (outcome === null) return [];
  const texts = new Map<string, string>();
  for (const { kind, name, location } of outcome.diff.added.values()) {
    const binding = kind === "gateway" ? fleet.ic.icSbIndexes.portByName.get(name) : undefined;
    if (binding === undefined) continue;
    for (const { name: zone, row, view } of listAttachedZones(fleet, binding.transit_switch)) {
      const isOwner = row?._uuid === binding.availability_zone;
      const current = isOwner ? binding.gateway : view && findBoundChassis(view, name)?.name;
      if (!current || current === location || outcome.retiredZones.includes(zone)) continue;
      const subject = isOwner ? ", so other zones" : " and";
      texts.set(
        zone,
        `zone ${zone} has no running controller${subject} would keep sending traffic to ${current}`,
      );
    }
  }
  const running = await Promise.all([...texts.keys()].map((zone) => session.isControllerRunning(zone)));
  return [...texts]
    .filter((_, i) => running[i] === false)
    .map(([zone, text]) => ({
      zone: null,
      text,
      hints: [
        `start ovn-ic in ${zone}; if the zone relies on ovn-icctl sync, use --force and then run sync there`,
      ],
    }));
}
