/** Distinguishes the routers of a zone that have the same name. */

import type { ZoneView } from "#core/model/index";
import type { LogicalRouter } from "#core/schema/nb";
import { listNearestTransits } from "#deployment/domains/local-parts";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { PathNetwork } from "../paths/paths.ts";
import { getEdgeNetworks } from "../routing/edge-networks.ts";

function listRoutersNamed({ nb }: ZoneView, name: string): readonly LogicalRouter[] {
  return nb.Logical_Router.index("name").find(name);
}

/** Returns the UUID of a router if another router of the zone has the same name. */
export function getRouterId(view: ZoneView, router: LogicalRouter): string | undefined {
  return listRoutersNamed(view, router.name).length > 1 ? router._uuid : undefined;
}

/** Checks whether several routers have the name of the router at one end of a path. */
export function hasAmbiguousRouter({ loadedZones }: DeploymentState, { zone, router }: PathNetwork): boolean {
  const view = loadedZones.get(zone)?.view;
  return view !== undefined && router !== null && listRoutersNamed(view, router).length > 1;
}

/**
 * Returns the UUID of the router at one end of a path. A path has only the name, so the router
 * is identified by the network and by the path's transit datapaths. Returns undefined if several routers match.
 */
export function findPathRouterId(
  deployment: DeploymentState,
  { zone, router: name, prefix }: PathNetwork,
  transits: readonly string[],
): string | undefined {
  const view = deployment.loadedZones.get(zone)?.view;
  if (view === undefined || name === null) return undefined;
  const attached = listRoutersNamed(view, name).filter(({ _uuid: uuid }) =>
    listNearestTransits(deployment, { kind: "router", zone, uuid }).some((own) => transits.includes(own)),
  );
  const [owner, ...others] =
    attached.length === 1 ? attached : attached.filter((router) => getEdgeNetworks(view, router).has(prefix));
  return others.length === 0 ? owner?._uuid : undefined;
}
