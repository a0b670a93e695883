import { listObservedFaults } from "#deployment/gateways/observed-faults";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { tunnelDown } from "./checks/gateways/tunnel-down.ts";
import { formatIdentity } from "./framework/identity.ts";
import type { Mute } from "./mutes.ts";
import { omitExpiredMutes } from "./mutes.ts";

/**
 * Returns a state in which the muted tunnels break no path, because a policy for ICMP can make a working tunnel look
 * failed. The states that are derived from the result keep its faults, even if they have only some routing domains.
 */
export function applyTunnelMutes(deployment: DeploymentState, mutes: readonly Mute[]): DeploymentState {
  const { code } = tunnelDown;
  const own = omitExpiredMutes(mutes, new Date()).filter((mute) => mute.code === code);
  const muted = new Set(own.flatMap(({ ids }) => ids));
  return deployment.withObservedFaults(
    listObservedFaults(deployment).map((fault) =>
      muted.has(formatIdentity(code, fault.gateways)) ? { ...fault, isMuted: true } : fault,
    ),
  );
}
