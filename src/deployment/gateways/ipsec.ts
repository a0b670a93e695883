/** Compares the IPsec settings of the zones that send traffic to each other. */

import type { DeploymentState, LoadedZone, ZoneState } from "../state/deployment-state.ts";
import { isLoaded } from "../state/deployment-state.ts";
import { usesIpsec } from "./tunnels.ts";

/** A peer whose IPsec setting differs from that of a zone. */
interface IpsecMismatch {
  readonly peer: LoadedZone;
  readonly text: string;
}

/**
 * Lists the mismatches that count against a zone. A zone that was not read has no known setting, and no mismatch.
 *
 * A mismatch counts only against the zone with the less common setting, so that one misconfigured zone does not make
 * all others fail. In a tie, it counts against the zone without IPsec. All zones that were read are counted, so the
 * result is the same for any selection of routing domains.
 *
 * @param peers the zones that share a transit switch or transit router with `zone`
 */
export function listIpsecMismatches(
  deployment: DeploymentState,
  zone: ZoneState,
  peers: readonly ZoneState[],
): IpsecMismatch[] {
  if (!isLoaded(zone)) return [];
  const ipsec = usesIpsec(zone.view);
  const different = peers.filter(isLoaded).filter(({ view }) => usesIpsec(view) !== ipsec);
  if (different.length === 0 || ipsec === isIpsecPrevalent(deployment)) return [];
  return different.map((peer) => {
    const [enabled, disabled] = ipsec ? [zone, peer] : [peer, zone];
    return { peer, text: `zone ${enabled.name} uses IPsec, but zone ${disabled.name} does not` };
  });
}

function isIpsecPrevalent({ zones }: DeploymentState): boolean {
  const loaded = [...zones.values()].filter(isLoaded);
  return 2 * loaded.filter(({ view }) => usesIpsec(view)).length >= loaded.length;
}
