import { requireKnownNames } from "#core/util/known-names";
import type { DeploymentState } from "../state/deployment-state.ts";
import { resolveRouterName } from "./neutron-names.ts";

/** Selects a zone, or one router in it. */
export interface RouterSelector {
  readonly zone: string;
  readonly router: string | null;
}

export function matchesSelector(
  selector: RouterSelector | null,
  zone: string,
  router: string | null,
): boolean {
  if (selector === null) return true;
  return (
    selector.zone === zone && (selector.router === null || router === null || selector.router === router)
  );
}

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
