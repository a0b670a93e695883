/** Recognizes the closed paths that were leaks between tenants, whose end needs no waiver. */

import type { ClosedPaths, ComparedStates } from "#analysis/reachability/index";
import type { RouterMember } from "#deployment/domains/routing-domains";
import { findSharedTransit, isHub } from "#deployment/domains/shared-transits";
import { isDeclaredPair, listRouterOwners, toRouter } from "#deployment/domains/tenant-intent";
import { findTenant } from "#deployment/domains/tenants";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { areDisjoint } from "./domain-joins.ts";

/**
 * Checks whether paths cross a shared transit between different tenants or owners, and are not declared.
 *
 * The tenants are those before the change, because a typo in a tag divides a tenant, and must not excuse itself. Two
 * changes divide a tenant on purpose: marking its transit as shared, and moving a router to another tenant, which the
 * join guard judges.
 */
export function isLeak(states: ComparedStates, paths: ClosedPaths): boolean {
  const [before, after] = states;
  const { from, to, sources, destinations, removedCrossings } = paths;
  const wasShared = removedCrossings.some(({ transit }) => findSharedTransit(before, transit) !== null);
  const isOnHub = removedCrossings.some(({ transit }) => isHub(after, transit));
  if (from === null || to === null || !(wasShared || isOnHub)) return false;
  const ends = [from, to] as const;
  // The owner of a peer's router is unknown, so it can be the hub's service.
  if (isOnHub && ends.some(({ zone }) => !after.loadedZones.has(zone))) return false;
  const isDividedOnPurpose = !wasShared || ends.some((end) => entersOtherTenant(states, end));
  return (
    areSeparate(isDividedOnPurpose ? after : before, ends) &&
    !isDeclaredPair(after, ends, () => [...sources, ...destinations])
  );
}

function areSeparate(state: DeploymentState, [a, b]: readonly [RouterMember, RouterMember]): boolean {
  return (
    findTenant(state, a) !== findTenant(state, b) ||
    areDisjoint(listRouterOwners(state, a), listRouterOwners(state, b))
  );
}

/** Checks whether the new tenant of a router has a router that used to be in another tenant. */
function entersOtherTenant([before, after]: ComparedStates, router: RouterMember): boolean {
  const former = findTenant(before, router);
  return (findTenant(after, router)?.ports ?? []).some(
    (port) => (findTenant(before, toRouter(port)) ?? former) !== former,
  );
}
