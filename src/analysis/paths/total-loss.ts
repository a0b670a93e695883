/** Finds the directions between two routers in which no traffic can work. */

import { isInCategory } from "#core/model/diagnostics/fault-kinds";
import { joinKey } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import type { PathCause, PathGroup, PathNetwork } from "./paths.ts";
import { isFaultCause, isTraced, splitByRouter } from "./paths.ts";
import { ignoreUnknownColumns } from "./simulated-result.ts";

/**
 * Returns a test for whether a broken group of paths is part of a total loss. The paths from router A to
 * router B are a total loss if both conditions hold:
 *
 * - No path from A to B delivers traffic, or may do so (see `mayWork`).
 * - The paths from B to A do not all lack a route on purpose.
 *
 * The routers of a peer count as one router.
 */
export function createTotalLossTest(groups: readonly PathGroup[]): (group: PathGroup) => boolean {
  const byDirection = groupByKeys(
    groups.filter(isTraced).flatMap(splitByRouter),
    ({ sources: [from], destinations: [to] }) =>
      isOfRouter(from) && isOfRouter(to) ? [getDirectionKey(from, to)] : [],
  );
  const selectDirections = (isSelected: (own: readonly PathGroup[]) => boolean) =>
    new Set([...byDirection].flatMap(([key, own]) => (isSelected(own) ? key : [])));
  const stopped = selectDirections((own) => !own.some(mayWork));
  const unrouted = selectDirections((own) => !own.some(isRouted));
  return ({ verdict, sources: [from], destinations: [to] }) =>
    verdict === "broken" &&
    isOfRouter(from) &&
    isOfRouter(to) &&
    stopped.has(getDirectionKey(from, to)) &&
    !unrouted.has(getDirectionKey(to, from));
}

function isOfRouter(network: PathNetwork | undefined): boolean {
  return network !== undefined && network.switch === undefined;
}

export function getDirectionKey(from: PathNetwork | undefined, to: PathNetwork | undefined): string {
  return joinKey(from?.zone ?? "", from?.router ?? "", to?.zone ?? "", to?.router ?? "");
}

/**
 * Checks whether a group of paths delivers any traffic. A verdict describes the worst traffic of a path, so a
 * blocked or broken path can carry other traffic. Unknown columns are ignored.
 */
export function deliversAny(group: PathGroup): boolean {
  const { verdict, crossings } = ignoreUnknownColumns(group);
  return verdict === "reachable" || verdict === "peer" || verdict === "partly-broken" || crossings.length > 0;
}

/** Like `deliversAny`, but checks whether all traffic arrives. */
export function deliversAll(group: PathGroup): boolean {
  const { verdict } = ignoreUnknownColumns(group);
  return verdict === "reachable" || verdict === "peer";
}

/** Like `deliversAny`, but a path whose tunnel is down counts too, because a comparison ignores the gateways' records. */
export function mayDeliver(group: PathGroup): boolean {
  return deliversAny(group) || group.causes.some(({ cause }) => cause === "tunnel-down");
}

/** Like `deliversAny`, but traffic with an unknown result counts too. */
export function mayWork(group: PathGroup): boolean {
  return deliversAny(group) || group.causes.some((cause) => cause.verdict === "unknown");
}

function isRouted(group: PathGroup): boolean {
  return mayWork(group) || !group.causes.every(isIntendedLackOfRoute);
}

function isIntendedLackOfRoute(cause: PathCause): boolean {
  return cause.verdict === "not-connected" || (cause.verdict === "blocked" && isMissingRoute(cause));
}

/** Checks whether a path with the given verdict is stopped because a router has no route. */
export function lacksRoute({ causes }: PathGroup, verdict: PathCause["verdict"]): boolean {
  return causes.some((cause) => cause.verdict === verdict && isMissingRoute(cause));
}

function isMissingRoute(cause: PathCause): boolean {
  return isFaultCause(cause) && isInCategory(cause.cause, "missing-route");
}
