/**
 * Checks whether an exact aggregate (one that covers only advertised addresses) would change forwarding on a
 * router that learns the aggregate.
 */

import type { FleetState } from "#core/deployment/state/fleet-state";
import type { TransitPort, ZoneView } from "#core/model/index";
import {
  getLearnedRouteSource,
  isTrue,
  listAttachedRouters,
  listDynamicRoutes,
  listRouterPorts,
  listStaticRoutes,
  memoizePerPass,
} from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { formatPrefix, parseNetwork } from "#core/net/prefix";
import { selectWithin, sortByNetwork } from "#core/net/prefix-ranges";
import type { Route } from "#core/schema/ic-sb";
import type { LogicalRouter } from "#core/schema/nb";
import { evaluateOffers } from "#core/sync/reconcilers/index";
import { isRejectionEnforced } from "./controller-rules.ts";
import { getRedistributionByOrigin } from "./redistribution.ts";

/** An IC-SB route and its parsed network. */
export interface NetworkRoute {
  readonly route: Route;
  readonly network: Prefix;
}

/**
 * Describes how an aggregate would change forwarding, or returns null if forwarding stays the same.
 *
 * @param tables the routes within the aggregate, grouped by route table and sorted by network
 */
type ConflictFinder = (aggregate: Prefix, tables: readonly (readonly NetworkRoute[])[]) => string | null;

/** Creates a function that checks a port's aggregates against the other routers on the transit switch. */
export function createConflictFinder(fleet: FleetState, port: TransitPort): ConflictFinder {
  let learners: LearningRouter[] | undefined;
  return (aggregate, tables) => {
    learners ??= listLearningRouters(fleet, port);
    for (const learner of learners) {
      const conflict = learner.findConflict(aggregate, tables);
      if (conflict !== null) return conflict;
    }
    return null;
  };
}

function listLearningRouters(fleet: FleetState, port: TransitPort): LearningRouter[] {
  return [...fleet.zones.values()].flatMap(({ name, view }) =>
    view === null || !isTrue(view.options.get("ic-route-learn"))
      ? []
      : listAttachedRouters(view, port.transitSwitch)
          .flatMap((uuid) => view.nb.Logical_Router.get(uuid) ?? [])
          .filter(({ _uuid }) => _uuid !== port.router._uuid)
          .map((router) => new LearningRouter(`${name}/${router.name}`, view, router, port.router)),
  );
}

/** A router that can learn routes from one advertising router. */
class LearningRouter {
  readonly #name: string;
  readonly #view: ZoneView;
  readonly #router: LogicalRouter;
  readonly #advertiser: LogicalRouter;
  readonly #rejections = new WeakMap<Route, string | null>();

  constructor(name: string, view: ZoneView, router: LogicalRouter, advertiser: LogicalRouter) {
    this.#name = name;
    this.#view = view;
    this.#router = router;
    this.#advertiser = advertiser;
  }

  /** @param tables the routes within the aggregate, grouped by route table and sorted by network */
  findConflict(aggregate: Prefix, tables: readonly (readonly NetworkRoute[])[]): string | null {
    const learnedTables = new Map<string, readonly NetworkRoute[]>();
    for (const routes of tables) {
      const template = routes[0]?.route;
      if (template === undefined) continue;
      const rejection = this.#findRejection({
        ...template,
        ip_prefix: formatPrefix(aggregate),
        origin: "static",
      });
      const isLearned = ({ route }: NetworkRoute) => this.#findRejection(route) === null;
      if (rejection !== null) {
        if (!routes.some(isLearned)) continue;
        return `${this.#name} learns the specific routes, but would reject the aggregate (${rejection})`;
      }
      const rejected = routes.find((route) => !isLearned(route));
      if (rejected !== undefined)
        return `${this.#name} rejects ${formatPrefix(rejected.network)} (${this.#findRejection(rejected.route)}), but would learn the aggregate`;
      const conflict =
        this.#findPreferredRoute(aggregate, routes) ??
        this.#findPreferredSourceRoute(aggregate, routes) ??
        this.#findRedistributionChange(routes);
      if (conflict !== null) return conflict;
      learnedTables.set(template.route_table, routes);
    }
    return this.#findUnreachedTable(learnedTables);
  }

  /** Returns the reason code for rejecting a route, or null if the router accepts the route on any port. */
  #findRejection(route: Route): string | null {
    const known = this.#rejections.get(route);
    if (known !== undefined) return known;
    const reasons = evaluateOffers(this.#view, this.#router, route).map(
      ({ evaluations }) =>
        evaluations.find(
          // The route limit is ignored, because aggregation can only reduce the number of routes.
          ({ rule, rejection }) =>
            rejection !== null && rule !== "route-limit" && isRejectionEnforced(this.#view, rejection.reason),
        )?.rejection?.reason ?? null,
    );
    const reason = reasons.includes(null) ? null : (reasons[0] ?? "no-transit-port");
    this.#rejections.set(route, reason);
    return reason;
  }

  /** A learned connected route in the main table applies to all route tables, but an aggregate does not. */
  #findUnreachedTable(learnedTables: ReadonlyMap<string, readonly NetworkRoute[]>): string | null {
    const table = listPortRouteTables(this.#view, this.#router).find((name) => !learnedTables.has(name));
    if (table === undefined || !learnedTables.get("")?.some(({ route }) => route.origin === "connected"))
      return null;
    return `${this.#name} uses the connected routes in route table ${table}, where the aggregate would not apply`;
  }

  /** Finds a route from another source that would win the longest prefix match against the aggregate. */
  #findPreferredRoute(aggregate: Prefix, routes: readonly NetworkRoute[]): string | null {
    const preferred = selectWithin(listRouterNetworks(this.#view, this.#router), aggregate).find(
      ({ network, advertiser }) =>
        advertiser !== this.#advertiser._uuid && selectWithin(routes, network).length > 0,
    );
    if (preferred === undefined) return null;
    return `${this.#name} has another route to ${formatPrefix(preferred.network)}, which would take precedence over the aggregate`;
  }

  /**
   * Finds a src-ip route that has lower precedence than one of the specific routes, but a longer prefix than
   * the aggregate.
   */
  #findPreferredSourceRoute(aggregate: Prefix, routes: readonly NetworkRoute[]): string | null {
    const longest = routes.reduce((most, { network }) => Math.max(most, network.length), 0);
    const preferred = listSourceNetworks(this.#view, this.#router).find(
      ({ family, length }) => family === aggregate.family && length > aggregate.length && length <= longest,
    );
    if (preferred === undefined) return null;
    return `${this.#name} has a src-ip route for ${formatPrefix(preferred)}, which would take precedence over the aggregate`;
  }

  /** An aggregate is a static route, so a router may redistribute it differently from a connected route. */
  #findRedistributionChange(routes: readonly NetworkRoute[]): string | null {
    if (!isTrue(this.#router.options.get("dynamic-routing"))) return null;
    if (!routes.some(({ route }) => route.origin === "connected")) return null;
    const listPorts = (origin: string) =>
      getRedistributionByOrigin(this.#view, this.#router, origin).ports.join();
    if (listPorts("connected") === listPorts("static")) return null;
    return `${this.#name} redistributes connected and static routes differently, and the aggregate would be static`;
  }
}

const listSourceNetworks = memoizePerPass((view: ZoneView, router: LogicalRouter): Prefix[] =>
  listStaticRoutes(view, router).flatMap(({ policy, ip_prefix: text }) =>
    policy === "src-ip" ? (parseNetwork(text) ?? []) : [],
  ),
);

const listPortRouteTables = memoizePerPass((view: ZoneView, router: LogicalRouter): string[] =>
  listRouterPorts(view, router).flatMap(({ options }) => options.get("route_table") || []),
);

/** Lists the networks of a router's ports and routes. A learned route has the UUID of its advertising router. */
const listRouterNetworks = memoizePerPass((view: ZoneView, router: LogicalRouter) => {
  const parse = (text: string, advertiser?: string) => {
    const network = parseNetwork(text);
    return network === null ? [] : { network, advertiser };
  };
  return sortByNetwork([
    ...listRouterPorts(view, router).flatMap(({ networks }) => networks.flatMap((text) => parse(text))),
    ...listDynamicRoutes(view, router).flatMap(({ ip_prefix: text }) => parse(text)),
    ...router.static_routes.flatMap((uuid) => {
      const route = view.nb.Logical_Router_Static_Route.get(uuid);
      if (route === undefined || route.policy === "src-ip") return [];
      const source = view.icSb.Route.get(getLearnedRouteSource(route) ?? "");
      return parse(route.ip_prefix, source?.external_ids.get("lr-id"));
    }),
  ]);
});
