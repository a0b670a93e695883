// Waits until the routes of a newly attached router have reached the other zones.

import type { RouteExplanation, RouteSummary } from "#analysis/explain/index";
import { explainRoute, isPropagationPending, summarizeRoutes } from "#analysis/explain/index";
import type { RouterSelector } from "#deployment/names/router-selector";
import type { ChangeSession } from "../pipeline/index.ts";

/** The final state of a router's routes on a transit switch. */
export interface SettledRoutes {
  readonly state: "settled";
  /** The number of routes that the zone advertises. If it advertises none, all of the router's routes count. */
  readonly count: number;
  readonly hasRejected: boolean;
  readonly hasUnknown: boolean;
  /** The explanations of the first routes. Rejected routes come first. */
  readonly explanations: readonly RouteExplanation[];
}

export type RouteWaitResult =
  | SettledRoutes
  | { readonly state: "timeout"; readonly pending: RouteExplanation }
  | { readonly state: "aborted" };

export interface RouteWaitOptions {
  /** The maximum number of routes to explain in the result. */
  readonly maxExplanations: number;
  readonly signal: AbortSignal;
  /** Called with the first pending route, before each wait for a change. */
  readonly onPending: (route: RouteExplanation) => void;
}

/** Waits until no route of the router is still propagating, or until the session's timeout expires. */
export async function waitForRoutes(
  session: ChangeSession,
  from: RouterSelector,
  transitSwitch: string,
  { maxExplanations, signal, onPending }: RouteWaitOptions,
): Promise<RouteWaitResult> {
  const deadline = performance.now() + session.timeout;
  while (!signal.aborted) {
    const deployment = await session.refresh();
    const routes = summarizeRoutes(deployment, from, transitSwitch);
    const explain = ({ query: text }: RouteSummary) =>
      explainRoute(deployment, { text, from, to: null, over: transitSwitch });
    const pending = routes.find(isPropagationPending);
    if (pending === undefined) {
      const reported = selectReportedRoutes(routes);
      return {
        state: "settled",
        count: reported.length,
        hasRejected: reported.some(({ verdict }) => verdict === "rejected"),
        hasUnknown: reported.some(({ verdict }) => verdict === "unknown"),
        explanations: reported.slice(0, maxExplanations).map(explain),
      };
    }
    if (performance.now() >= deadline) return { state: "timeout", pending: explain(pending) };
    onPending(explain(pending));
    await session.live.watcher.next(deadline, signal);
  }
  return { state: "aborted" };
}

/**
 * Selects the routes that the zone advertises, with the rejected routes first. For example, default routes are
 * left out. If the zone advertises none of the routes, selects all of them.
 */
function selectReportedRoutes(routes: readonly RouteSummary[]): RouteSummary[] {
  const offered = routes.filter(({ paths }) => paths.some(({ advertised }) => advertised !== null));
  const reported = offered.length > 0 ? offered : routes;
  return [
    ...reported.filter(({ verdict }) => verdict === "rejected"),
    ...reported.filter(({ verdict }) => verdict !== "rejected"),
  ];
}
