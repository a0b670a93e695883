import { requireKnownNames } from "#core/util/known-names";
import { resolveRouterName } from "#deployment/names/neutron-names";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { RouterSelector } from "./rules/learn-results.ts";

/**
 * Translates a Neutron router name to its NB name. An unknown name is returned unchanged.
 *
 * @throws ProblemError if the name is ambiguous
 */
export function resolveRouterSelector(
  { loadedZones }: DeploymentState,
  { zone, router }: RouterSelector,
): RouterSelector {
  const routers = loadedZones.get(zone)?.view.nb.Logical_Router ?? [];
  return { zone, router: router && resolveRouterName(routers, router) };
}

/**
 * Like `resolveRouterSelector`, but rejects unknown names.
 *
 * @throws ProblemError if the readable databases show that the zone or router does not exist
 */
export function requireRouterSelector(deployment: DeploymentState, selector: RouterSelector): RouterSelector {
  if (deployment.isAvailable("icSb")) requireKnownNames("zone", [selector.zone], deployment.zones.keys());
  const { zone, router } = resolveRouterSelector(deployment, selector);
  const routers = deployment.loadedZones.get(zone)?.view.nb.Logical_Router;
  if (router !== null && routers !== undefined)
    requireKnownNames(
      "router",
      [router],
      Array.from(routers, ({ name }) => name),
    );
  return { zone, router };
}
