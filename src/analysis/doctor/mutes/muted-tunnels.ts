import { listObservedFaults } from "#analysis/trace/index";
import type { ObservedFault } from "#core/model/gateways/observed-fault";
import { memoizeByIdentity } from "#core/model/index";
import { getOrCreate } from "#core/util/maps";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { hypervisorsUnreachable } from "../checks/gateways/hypervisors-unreachable.ts";
import { tunnelDown } from "../checks/gateways/tunnel-down.ts";
import { tunnelDropsLargePackets } from "../checks/gateways/tunnel-drops-large-packets.ts";
import { tunnelProbesDropped } from "../checks/gateways/tunnel-probes-dropped.ts";
import { formatIdentity } from "../identity/identity.ts";
import type { Mute } from "./mutes.ts";
import { omitExpiredMutes } from "./mutes.ts";

const CHECKS = {
  "tunnel-down": tunnelDown,
  "large-packets-lost": tunnelDropsLargePackets,
  "hypervisors-unreachable": hypervisorsUnreachable,
  "probes-dropped": tunnelProbesDropped,
};

type FaultIdentity = Pick<ObservedFault, "kind" | "gateways">;

/** Returns the code and the identity of the finding that reports a recorded fault. */
export function identifyObservedFault({ kind, gateways }: FaultIdentity): { code: string; id: string } {
  const { code } = CHECKS[kind];
  return { code, id: formatIdentity(code, gateways) };
}

/**
 * Returns a state in which the muted tunnels break no path, because a peer's policy can make a working tunnel look
 * failed. The states that are derived from the result keep its faults, even if they have only some routing domains.
 */
export function applyTunnelMutes(deployment: DeploymentState, mutes: readonly Mute[]): DeploymentState {
  const muted = new Set(omitExpiredMutes(mutes, new Date()).flatMap(({ ids }) => ids));
  const isMuted = (fault: FaultIdentity) => muted.has(identifyObservedFault(fault).id);
  const faults = listObservedFaults(deployment).map((fault) => ({
    ...fault,
    moves: fault.moves.map((move) => ({
      ...move,
      blockedBy: move.blockedBy.filter((other) => !isMuted(other)),
    })),
    ...(isMuted(fault) && { isMuted: true as const }),
  }));
  const key = JSON.stringify(faults.map((fault) => [fault.isMuted, fault.moves]));
  return getOrCreate(getMutedStates(deployment), key, () => deployment.withObservedFaults(faults));
}

/** The results of `applyTunnelMutes`. A repeated call returns the same state, which keeps its memoized analyses. */
const getMutedStates = memoizeByIdentity((_: DeploymentState) => new Map<string, DeploymentState>());
