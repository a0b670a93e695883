/** The default names of the ports that attach a router. */
import { isNeutronRouter } from "#core/model/index";
import type { LogicalRouter } from "#core/schema/nb";

export interface DefaultPortNames {
  readonly routerPort: string;
  readonly switchPort: string;
}

/**
 * Returns the default names of a router's ports on a transit switch or transit router.
 * The switch port name contains the zone name, because the port name must be unique in IC-SB and several
 * zones can have a router with the same name. Port names for a Neutron router do not start with `lrp-`,
 * because Neutron 21's db-sync tool deletes unknown ports with that prefix.
 */
export function getDefaultPortNames(
  zone: string,
  router: Pick<LogicalRouter, "name" | "external_ids">,
  transit: string,
): DefaultPortNames {
  return {
    routerPort: `${isNeutronRouter(router) ? "ic" : "lrp"}-${router.name}-${transit}`,
    switchPort: `lsp-${transit}-${zone}-${router.name}`,
  };
}

/**
 * Returns the default name of the transit router port for a router or switch. The name does not identify the zone:
 * it is the same for eu/west-r1 and eu-west/r1.
 */
export function getDefaultTransitRouterPortName(zone: string, router: string, transit: string): string {
  return `trp-${transit}-${zone}-${router}`;
}
