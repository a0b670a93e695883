import { listObservedFaults } from "#analysis/trace/index";
import { memoizeByIdentity } from "#core/model/index";
import { getOrCreate } from "#core/util/maps";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { hypervisorsUnreachable } from "../checks/gateways/hypervisors-unreachable.ts";
import { tunnelDown } from "../checks/gateways/tunnel-down.ts";
import { tunnelDropsLargePackets } from "../checks/gateways/tunnel-drops-large-packets.ts";
import { formatIdentity } from "../identity/identity.ts";
import type { Mute } from "./mutes.ts";
import { omitExpiredMutes } from "./mutes.ts";

const CHECKS = {
  "tunnel-down": tunnelDown,
  "large-packets-lost": tunnelDropsLargePackets,
  "hypervisors-unreachable": hypervisorsUnreachable,
};

/**
 * Returns a state in which the muted tunnels break no path, because a peer's policy can make a working tunnel look
 * failed. The states that are derived from the result keep its faults, even if they have only some routing domains.
 */
export function applyTunnelMutes(deployment: DeploymentState, mutes: readonly Mute[]): DeploymentState {
  const muted = new Set(omitExpiredMutes(mutes, new Date()).flatMap(({ ids }) => ids));
  const faults = listObservedFaults(deployment).map((fault) =>
    muted.has(formatIdentity(CHECKS[fault.kind].code, fault.gateways))
      ? { ...fault, isMuted: true as const }
      : fault,
  );
  const key = faults.map(({ isMuted }) => isMuted).join();
  return getOrCreate(getMutedStates(deployment), key, () => deployment.withObservedFaults(faults));
}

/** The results of `applyTunnelMutes`. A repeated call returns the same state, which keeps its memoized analyses. */
const getMutedStates = memoizeByIdentity((_: DeploymentState) => new Map<string, DeploymentState>());
