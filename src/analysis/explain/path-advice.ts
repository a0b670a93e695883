/** Limits the fixes of a route explanation to the routers that carry the traffic. */

import type { RowRef } from "#core/model/index";
import { findRoutersByStaticRoute, joinKey } from "#core/model/index";
import { findOutputPort } from "#core/model/routing/next-hops";
import { isOnTransitSwitch } from "#core/model/transit/transit-ports";
import { findPortSwitch } from "#core/model/workloads/switch-ports";
import { LEARN_OPTION } from "#core/schema/keys/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { hasStaticTransitRoute } from "../routing/static-routing.ts";
import type { AdvertiseResult } from "./rules/advertise-results.ts";
import type { LearnResult } from "./rules/learn-results.ts";
import type { RuleResult } from "./rules/rule-results.ts";

type Path = AdvertiseResult & { readonly learnResults: readonly LearnResult[] };

/** Checks whether a path starts at a static route that leads to another zone. */
export function isTransitRoute({ loadedZones }: DeploymentState, { zone, source }: AdvertiseResult): boolean {
  const view = loadedZones.get(zone)?.view;
  const route = view?.nb.Logical_Router_Static_Route.get(source.uuid);
  if (view === undefined || route === undefined) return false;
  return findRoutersByStaticRoute(view, route).some((router) =>
    isOnTransitSwitch(view, findOutputPort(view, router, route)),
  );
}

/**
 * Removes the suggested fixes that would not help the traffic to the destination. These are the fixes that
 * would advertise or learn the prefix from:
 *
 * - a router that has the same prefix, but not the destination
 * - a router that only forwards to the destination's router, if the learning router has a direct link to the
 *   latter
 *
 * @param destination the port that has the address, if it is known
 */
export function omitUnrelatedFixes(
  deployment: DeploymentState,
  paths: readonly Path[],
  destination: RowRef | null,
): Path[] {
  const origins = paths.filter((path) => !isTransitRoute(deployment, path));
  const owners = selectOwnerPaths(deployment, origins, destination);
  const direct = new Set(owners.flatMap((path) => [path, ...listAttachedLearners(path)]).map(getRouterKey));
  return paths.map((path) => {
    const isNeeded = (learner: LearnResult) =>
      origins.includes(path) ? owners.includes(path) : !direct.has(getRouterKey(learner));
    const learners = path.learnResults.filter(isNeeded);
    const isOnPath = owners.includes(path) || owners.length === 0 || learners.length > 0;
    const isUnwanted =
      learners.length > 0 && learners.every(({ zone }) => usesOnlyStaticRoutes(deployment, zone));
    return {
      ...path,
      checks: isOnPath && !isUnwanted ? path.checks : path.checks.map(omitFix),
      learnResults: path.learnResults.map((result) =>
        isNeeded(result) ? result : { ...result, checks: result.checks.map(omitFix) },
      ),
    };
  });
}

/**
 * Selects the route paths that originate at the network of the destination port. If there are none, selects
 * those from the port's zone. If there are none either, returns all paths.
 */
function selectOwnerPaths(
  { loadedZones }: DeploymentState,
  paths: readonly Path[],
  destination: RowRef | null,
): readonly Path[] {
  if (destination === null) return paths;
  const { uuid } = destination;
  const inZone = paths.filter(({ zone }) => {
    const nb = loadedZones.get(zone)?.view.nb;
    return (nb?.Logical_Switch_Port.get(uuid) ?? nb?.Logical_Router_Port.get(uuid)) !== undefined;
  });
  const onNetwork = inZone.filter(({ zone, source }) => {
    const view = loadedZones.get(zone)?.view;
    const link = view?.nbIndexes.switchPortByRouterPort.get(source.name);
    return (
      source.uuid === uuid ||
      (view && link && findPortSwitch(view, link))?.ports.some((port) => port === uuid)
    );
  });
  return [onNetwork, inZone].find(({ length }) => length > 0) ?? paths;
}

function usesOnlyStaticRoutes({ loadedZones }: DeploymentState, zone: string): boolean {
  const view = loadedZones.get(zone)?.view;
  return view !== undefined && !LEARN_OPTION.get(view) && hasStaticTransitRoute(view);
}

function listAttachedLearners({ learnResults }: Path): LearnResult[] {
  return learnResults.filter(({ port }) => port !== null);
}

function getRouterKey({ zone, router }: Pick<LearnResult, "zone" | "router">): string {
  return joinKey(zone, router ?? "");
}

function omitFix({ fix: _fix, ...result }: RuleResult): RuleResult {
  return result;
}
