/** Identifies the routers at the ends of paths, which have only their names. */

import { listNearestTransits } from "#deployment/domains/local-parts";
import type { RouterMember } from "#deployment/domains/routing-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { getEdgeNetworks } from "../routing/edge-networks.ts";
import type { PathNetwork } from "./paths.ts";

/**
 * Returns the router at one end of a path. Routers with the same name are distinguished by the network and by the
 * path's transit datapaths. Returns undefined if several routers match, or if the zone was not read.
 */
export function findPathRouter(
  deployment: DeploymentState,
  { zone, router: name, prefix }: PathNetwork,
  transits: readonly string[],
): RouterMember | undefined {
  const view = deployment.loadedZones.get(zone)?.view;
  if (view === undefined || name === null) return undefined;
  const named = view.nb.Logical_Router.index("name").find(name);
  const isAttached = ({ _uuid: uuid }: (typeof named)[number]) =>
    listNearestTransits(deployment, { kind: "router", zone, uuid }).some((own) => transits.includes(own));
  const attached = named.length === 1 ? named : named.filter(isAttached);
  const [owner, ...others] =
    attached.length === 1 ? attached : attached.filter((router) => getEdgeNetworks(view, router).has(prefix));
  return owner && others.length === 0 ? { kind: "router", zone, uuid: owner._uuid } : undefined;
}
