/** Finds the directions between two routers in which no traffic can work. */

import { joinKey } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import type { PathCause, PathGroup, PathNetwork } from "./paths.ts";

/**
 * Returns the broken paths that are part of a total loss: in one direction between two routers that route to each
 * other, some path is broken, and none works, is unknown or ends at a peer. The routers of a peer count as one.
 */
export function findTotalLosses(groups: readonly PathGroup[]): Set<PathGroup> {
  const byDirection = groupByKeys(groups, ({ sources: [from], destinations: [to] }) =>
    isOfRouter(from) && isOfRouter(to) ? [getDirectionKey(from, to)] : [],
  );
  const routesBack = ({ sources: [from], destinations: [to] }: PathGroup) =>
    // A router without a source network has no paths, and only the replies test its routes.
    byDirection.get(getDirectionKey(to, from))?.some(isRouted) ?? true;
  return new Set(
    [...byDirection.values()]
      .filter((own) => !own.some(mayWork))
      .flatMap((own) => own.filter((group) => group.verdict === "broken" && routesBack(group))),
  );
}

function isOfRouter(network: PathNetwork | undefined): boolean {
  return network !== undefined && network.switch === undefined;
}

function getDirectionKey(from: PathNetwork | undefined, to: PathNetwork | undefined): string {
  return joinKey(from?.zone ?? "", from?.router ?? "", to?.zone ?? "", to?.router ?? "");
}

/** A verdict describes the worst traffic of a path, so a blocked or broken path can carry other traffic. */
function mayWork({ verdict, causes, crossings }: PathGroup): boolean {
  const works = verdict === "reachable" || verdict === "peer" || verdict === "partly-broken";
  return works || crossings.length > 0 || causes.some((cause) => cause.verdict === "unknown");
}

function isRouted(group: PathGroup): boolean {
  return mayWork(group) || !group.causes.every(isIntendedLackOfRoute);
}

function isIntendedLackOfRoute({ verdict, cause }: PathCause): boolean {
  return verdict === "not-connected" || (verdict === "blocked" && ROUTE_CAUSES.has(cause));
}

const ROUTE_CAUSES: ReadonlySet<PathCause["cause"]> = new Set([
  "no-route",
  "not-advertised",
  "discard-route",
]);
