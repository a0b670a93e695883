/** Combines the results of all paths of a route into one outcome for each router, and one verdict. */

import { isLearnedRoute, joinKey, networkKey, STATIC_ROUTES_BY_NETWORK } from "#core/model/index";
import { selectDistinct } from "#core/util/group-by";
import type { DomainRows } from "#deployment/domains/domain-rows";
import type { RouterSelector } from "#deployment/names/router-selector";
import { matchesSelector } from "#deployment/names/router-selector";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { BestRouteSelection } from "../routing/best-route.ts";
import { selectBestRoute } from "../routing/best-route.ts";
import type { Redistribution } from "../routing/redistribution.ts";
import { findRedistribution } from "../routing/redistribution.ts";
import type { RouteOverride } from "./route-overrides.ts";
import { findRouteOverrides } from "./route-overrides.ts";
import type { LearnResult, LearnState } from "./rules/learn-results.ts";
import { prefersDynamicRoute } from "./rules/learn-results.ts";
import type { RoutePath } from "./rules/route-path.ts";

/**
 * The overall result of explaining a route.
 *
 * - `learned`: every eligible router in the available zones learned the route, or uses the aggregate that
 *   suppresses the route.
 * - `static`: the route is not exchanged, but every router that lacks it has a static route instead.
 * - `connected`: the network is on a port of a transit router, so every zone has the route without an exchange.
 * - `advertised`: the route is advertised, but no other router is eligible to learn it.
 * - `not-found`: no zone has the route, or only the discard route of an aggregate matches.
 * - `unknown`: a required database is unavailable.
 *
 * A router that has the prefix from a routing protocol is not eligible.
 */
export type RouteVerdict =
  "learned" | "static" | "connected" | "advertised" | "rejected" | "not-found" | "unknown";

/** Whether a router learns a prefix, and which route the router uses for that prefix. */
export interface RouterOutcome {
  readonly zone: string;
  readonly router: string | null;
  readonly state: LearnState;
  /** The router's route selection for the network; null if the zone's databases are unavailable. */
  readonly bestRoute: BestRouteSelection | null;
  /** The routes and policies that divert traffic from the learned route. */
  readonly overrides: readonly RouteOverride[];
  /** null if the router does not use dynamic routing. */
  readonly redistribution: Redistribution | null;
}

const LEARN_STATE_ORDER: readonly LearnState[] = ["learned", "unknown", "rejected", "not-reached"];

/** Selects one result for each router: that of the path on which the route gets furthest. */
export function selectBestLearnResults(paths: readonly RoutePath[]): LearnResult[] {
  return selectDistinct(
    paths.flatMap(({ learnResults }) => learnResults),
    ({ zone, router }) => joinKey(zone, router ?? ""),
    ({ state }) => LEARN_STATE_ORDER.indexOf(state),
  );
}

type RouterState = Pick<LearnResult, "zone" | "router" | "state" | "learned">;

/**
 * Lists the routers that still have a learned route to a network even though no zone advertises the network.
 */
export function listLeftoverLearners(
  domain: DomainRows,
  network: string,
  to: RouterSelector | null,
): RouterState[] {
  return domain
    .listRouters()
    .filter(({ zone, router }) => matchesSelector(to, zone, router.name))
    .filter(({ view, router }) => STATIC_ROUTES_BY_NETWORK.find(view, router, network).some(isLearnedRoute))
    .map(({ zone, router }) => ({ zone, router: router.name, state: "not-reached", learned: null }));
}

/** Adds to each router's result the route that the router uses, the overriding routes, and the redistribution. */
export function buildRouterOutcomes(
  { loadedZones }: DeploymentState,
  network: string,
  results: readonly RouterState[],
  parts: ReadonlySet<string>,
): RouterOutcome[] {
  return results.map(({ zone, router: name, state, learned }): RouterOutcome => {
    // If the router learned an aggregate, the route's prefix is less specific than the network.
    const routed = learned === null ? network : networkKey(learned.name);
    const view = loadedZones.get(zone)?.view;
    const router = name === null ? undefined : view?.nb.Logical_Router.index("name").find(name)[0];
    const isKnown = view !== undefined && router !== undefined;
    return {
      zone,
      router: name,
      state,
      bestRoute: isKnown ? selectBestRoute(view, router, routed) : null,
      overrides:
        isKnown && state === "learned" ? findRouteOverrides(view, router, network, parts, routed) : [],
      redistribution: isKnown ? findRedistribution(view, router, routed) : null,
    };
  });
}

/** Summarizes the paths of a route in one verdict. Peers and routers that prefer a dynamic route do not count. */
export function computeVerdict(
  paths: readonly RoutePath[],
  peers: readonly string[],
  isPartlyUnavailable: boolean,
): RouteVerdict {
  if (paths.length === 0) return isPartlyUnavailable ? "unknown" : "not-found";
  const results = selectBestLearnResults(paths).filter(
    (result) => !prefersDynamicRoute(result) && !peers.includes(result.zone),
  );
  const states = new Set(results.map(({ state }) => state));
  if (states.has("rejected") || states.has("not-reached")) return "rejected";
  if (states.has("learned")) return "learned";
  if (states.has("unknown")) return "unknown";
  return paths.some(({ advertised }) => advertised !== null) ? "advertised" : "rejected";
}
