/** Judges the move of a port by the gateways' records. Plans, suggested fixes and `gateway list` share this test. */

import type { ObservedFault } from "#core/model/gateways/observed-fault";
import type { DeploymentState } from "../state/deployment-state.ts";
import { listActiveGateways } from "./tunnel-observations.ts";

/** The gateways at the two ends of a tunnel, in any order. */
type TunnelEnds = readonly [string, string];

/**
 * Compares the unmuted faults that stop the traffic of a tunnel with those of the tunnel that replaces it.
 *
 * @returns the faults that break traffic that works now, and whether the move repairs traffic that is lost now
 */
export function judgeTunnelChange<Fault extends ObservedFault>(
  faults: readonly Fault[],
  current: TunnelEnds,
  next: TunnelEnds,
): { readonly breaking: readonly Fault[]; readonly repairs: boolean } {
  const [before, after] = [listOutages(faults, current), listOutages(faults, next)];
  return { breaking: before.length === 0 ? after : [], repairs: before.length > 0 && after.length === 0 };
}

function listOutages<Fault extends ObservedFault>(faults: readonly Fault[], ends: TunnelEnds): Fault[] {
  return faults.filter(({ kind, isMuted, gateways, tunnels }) => {
    if (isMuted) return false;
    if (kind === "hypervisors-unreachable") return ends.some((end) => gateways.includes(end));
    return kind === "tunnel-down" && tunnels.some((pair) => ends.every((end) => pair.includes(end)));
  });
}

/** The move of a zone's port on a transit switch from one gateway to another. */
interface PortReassignment {
  readonly zone: string;
  readonly transit: string;
  readonly from: string;
  readonly to: string;
}

/** Lists the faults that would break a port's working traffic to the other zones on its transit switch. */
export function listMoveFaults(
  deployment: DeploymentState,
  faults: readonly ObservedFault[],
  { zone, transit, from, to }: PortReassignment,
): ObservedFault[] {
  if (faults.length === 0) return [];
  return listActiveGateways(deployment)
    .filter((far) => far.zone.name !== zone && far.transits.has(transit))
    .flatMap(({ name }) => judgeTunnelChange(faults, [from, name], [to, name]).breaking);
}
