import type { Route } from "#core/schema/ic-sb";
import { findRouteTenant } from "#deployment/domains/tenants";
import { getTenantSelection } from "#deployment/scope/selected-tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import type { AdvertiseResult } from "./advertise-results.ts";
import { evaluateAdvertising } from "./advertise-results.ts";
import { adviseOnFilters } from "./filter-advice.ts";
import type { LearnResult } from "./learn-results.ts";
import { evaluateLearning } from "./learn-results.ts";

/** A router's route on one transit switch, and the result at each router that could learn it. */
export interface RoutePropagation {
  readonly advertisement: AdvertiseResult;
  readonly transitSwitch: string;
  /**
   * The route's IC-SB row. If the route is not advertised, this is the row that advertising would create, or
   * null if no such row can be built.
   */
  readonly route: Route | null;
  /** The result at each router, in the zones whose databases are available. */
  readonly learnResults: readonly LearnResult[];
}

/**
 * Yields the propagation of every route of the selected tenants. The caller should iterate inside `withMemoization`, because many
 * routes share the same intermediate results.
 */
export function* listRoutePropagations(deployment: DeploymentState): Generator<RoutePropagation> {
  const zones = [...deployment.zones.values()];
  const read = zones.filter(isLoaded);
  const selection = getTenantSelection(deployment);
  for (const owner of zones) {
    for (const { advertisement, route } of evaluateAdvertising(deployment, owner, null)) {
      const { transitSwitch, advertised } = advertisement;
      // Skip routers that are not attached to any transit switch.
      if (transitSwitch === null) continue;
      const tenant = selection && route && findRouteTenant(deployment, route);
      if (
        tenant
          ? selection?.excludesTenant(tenant)
          : selection?.excludesRouter(owner.name, advertisement.router)
      )
        continue;
      const isOffered = advertised !== null && route !== null;
      const learnResults = isOffered
        ? read
            .flatMap((zone) => evaluateLearning(deployment, zone, route, true, null))
            .filter(({ zone, router }) => !selection?.excludesRouter(zone, router))
        : [];
      yield adviseOnFilters(deployment, { advertisement, transitSwitch, route, learnResults });
    }
  }
}
