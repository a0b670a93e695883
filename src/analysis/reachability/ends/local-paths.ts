/** Decides which ends within one zone form paths, and which of their networks need no route. */

import { getEdgeNetworks } from "#analysis/routing/edge-networks";
import { meetOnTransit } from "#deployment/domains/local-parts";
import type { EndGroup } from "./end-groups.ts";
import type { LocatedNetwork } from "./networks.ts";

/** Checks whether two groups are in different zones, or belong to routers that meet on a transit in one state. */
export function usesInterconnection(from: EndGroup, to: EndGroup, index: number): boolean {
  if (from.zone !== to.zone) return true;
  const [source, target] = [from.states[index], to.states[index]];
  if (!source?.owner || !target?.owner || source.domain !== target.domain) return false;
  return meetOnTransit(source.domain.deployment, source.owner, target.owner);
}

/** Checks whether the router of another end is connected to a network's prefix too, as to a common uplink. */
export function isCommonNetwork(
  network: LocatedNetwork | undefined,
  other: LocatedNetwork | undefined,
): boolean {
  if (network === undefined || !other?.owner) return false;
  return getEdgeNetworks(other.owner.view, other.owner.router).get(network.key)?.kind === "connected";
}
