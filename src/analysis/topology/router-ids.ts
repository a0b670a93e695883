/** Distinguishes the routers of a zone that have the same name. */

import type { ZoneView } from "#core/model/index";
import type { LogicalRouter } from "#core/schema/nb";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { PathNetwork } from "../paths/paths.ts";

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
