/** Finds the settings that keep a transit port from failing over. `gateway list` and `gateway drain` both use them. */

import { findRequestedChassis, getPinnedChassis } from "#core/model/gateways/chassis";
import { routerRef } from "#core/model/index";
import { ROUTER_CHASSIS_OPTION } from "#core/schema/keys/index";
import type { Fix } from "#core/util/problem";
import type { ResolvedTransitPort } from "#deployment/ports/resolved-ports";
import { isUnusedTransitSwitch } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import { setOptionFix } from "./fixes.ts";
import { declareChassisFix, requestChassisFix } from "./gateway-fixes.ts";

/** A setting that binds a transit port to one chassis, regardless of gateway priorities. */
interface PortPin {
  readonly chassis: string;
  readonly text: string;
  /** Changes the setting to the placeholder `CHASSIS`. */
  readonly fix: Fix;
}

/** Lists the pins of a port in IC-NB, in its own zone, and in the other zones on its transit switch. */
export function* listPortPins(deployment: DeploymentState, port: ResolvedTransitPort): Iterable<PortPin> {
  const { name, kind, transit, zone: owner, router, declaration } = port;
  const routerChassis = router && getPinnedChassis(router);
  if (routerChassis && isLoaded(owner)) {
    const text = `router ${router.name} is pinned to ${routerChassis} by options:chassis`;
    const fix = setOptionFix(owner, routerRef(router), ROUTER_CHASSIS_OPTION.name, "CHASSIS");
    yield { chassis: routerChassis, text, fix };
  }
  if (declaration?.chassis) {
    const text = `${kind} ${name} is bound to ${declaration.chassis} in IC-NB`;
    yield { chassis: declaration.chassis, text, fix: declareChassisFix(kind, name) };
    // The controllers copy this chassis to options:requested-chassis.
    return;
  }
  for (const { name: zone, view } of deployment.loadedZones.values()) {
    const chassis = findRequestedChassis(view, name);
    if (chassis === null || (zone !== owner?.name && isUnusedTransitSwitch(deployment, zone, transit)))
      continue;
    const text = `port ${name} is pinned to ${chassis} by options:requested-chassis in ${zone}`;
    yield { chassis, text, fix: requestChassisFix(zone, name) };
  }
}
