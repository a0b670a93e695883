/** Relates a prefix to the route aggregates that contain it. See ROUTE AGGREGATION in ovn-ic(8). */

import {
  getPortAggregates,
  isAggregateRoute,
  joinKey,
  listRouterPorts,
  listTransitPorts,
  networkKey,
  parseAggregates,
} from "#core/model/index";
import { formatPrefix, formatSupernet, parsePrefix, prefixContains } from "#core/net/prefix";
import { compareNetworks } from "#core/net/prefix-ranges";
import type { Route } from "#core/schema/ic-sb";
import { AGGREGATE_OPTION, ROUTE_ROUTER_KEY } from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import { listContributors } from "#core/sync/reconcilers/index";
import type { DomainRows } from "#deployment/domains/domain-rows";
import { getSwitchDomainRows } from "#deployment/domains/domain-rows";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { isAggregateDiscard } from "../routing/aggregate-discards.ts";
import { leadsToAggregator } from "../routing/aggregate-paths.ts";
import { lookupCoveringRoutes } from "../routing/route-lookup.ts";
import type { AdvertisedCandidate, AdvertiseResult } from "./rules/advertise-results.ts";
import { evaluateAdvertising } from "./rules/advertise-results.ts";
import type { LearnResult } from "./rules/learn-results.ts";
import type { RuleResult } from "./rules/rule-results.ts";
import { listFailedRules } from "./rules/rule-results.ts";

/** The aggregate that affects the queried prefix or address. */
export interface RelatedAggregate {
  /**
   * - `suppressed`: the aggregate is advertised instead of the explained prefix.
   * - `aggregate`: the explained prefix is the aggregate.
   * - `covered`: the explained prefix is not advertised, but the aggregate attracts its traffic.
   * - `unused`: the aggregate's discard route drops the traffic.
   */
  readonly relation: "suppressed" | "aggregate" | "covered" | "unused";
  readonly prefix: string;
  readonly zone: string;
  /** null if the zone's databases are unavailable. */
  readonly router: string | null;
  /** The networks that the aggregate suppresses. Empty unless `relation` is `aggregate`. */
  readonly contributors: readonly string[];
}

/** Checks whether a prefix or address is within an aggregate that is configured in a readable zone. */
export function isWithinConfiguredAggregate(domain: DomainRows, text: string): boolean {
  const asked = parsePrefix(text);
  const covers = (row: LogicalRouter | LogicalRouterPort) =>
    asked !== null &&
    parseAggregates(AGGREGATE_OPTION.get(row) ?? "").prefixes.some((aggregate) =>
      prefixContains(aggregate, asked),
    );
  return domain
    .listRouters()
    .some(({ view, router }) => [router, ...listRouterPorts(view, router)].some(covers));
}

/** Evaluates the aggregates that are advertised in place of the suppressed routes in `results`. */
export function evaluateSuppressingAggregates(
  deployment: DeploymentState,
  results: readonly AdvertiseResult[],
): AdvertisedCandidate[] {
  const found = new Map<string, AdvertisedCandidate[]>();
  for (const { zone: name, router, transitSwitch, suppressedBy } of results) {
    const zone = deployment.zones.get(name);
    const key = joinKey(name, router ?? "", transitSwitch ?? "", suppressedBy ?? "");
    if (zone === undefined || suppressedBy === undefined || found.has(key)) continue;
    const domain = getSwitchDomainRows(deployment, transitSwitch ?? "");
    const candidates = evaluateAdvertising(deployment, zone, suppressedBy, domain).filter(
      ({ advertisement: candidate }) =>
        candidate.router === router && candidate.transitSwitch === transitSwitch,
    );
    // If the router has an ordinary route to the aggregate's prefix, that route is advertised instead.
    const passing = candidates.filter(({ advertisement: { checks } }) =>
      listFailedRules(checks).every(({ rule }) => rule === "controller"),
    );
    found.set(key, passing.length > 0 ? passing : candidates);
  }
  return [...found.values()].flat();
}

/**
 * Adds the `longest-match` rule to an aggregate's learning result. The rule fails if another route takes
 * precedence over the aggregate and sends the traffic for `network` elsewhere.
 */
export function checkLongestMatch(
  deployment: DeploymentState,
  result: LearnResult,
  network: string,
  aggregate: Route,
): LearnResult {
  const view = deployment.loadedZones.get(result.zone)?.view;
  const port = view?.nbIndexes.routerPortByName.get(result.port);
  const router = port && view?.nbIndexes.routerByPort.get(port._uuid);
  const prefix = parsePrefix(network);
  if (result.state !== "learned" || view === undefined || router === undefined || prefix === null)
    return result;
  const winner = lookupCoveringRoutes(view, router, prefix, aggregate.route_table).find(
    (choice) =>
      choice.route?.row.uuid !== result.learned?.uuid &&
      !leadsToAggregator(deployment, view, choice, prefix, aggregate),
  )?.route;
  const rule = "longest-match";
  const check: RuleResult =
    winner == null
      ? { rule, state: "passed" }
      : { rule, state: "rejected", reason: "aggregate-overridden", decidedBy: winner.row };
  return { ...result, state: winner == null ? "learned" : "rejected", checks: [...result.checks, check] };
}

/**
 * Finds the aggregate that affects the result of a query.
 *
 * @param text the queried prefix or address
 * @param results the advertising results for the network that the query resolves to
 * @param hasSubnets whether a known network is more specific than the queried prefix
 */
export function findRelatedAggregate(
  deployment: DeploymentState,
  domain: DomainRows,
  text: string,
  results: readonly AdvertiseResult[],
  hasSubnets: boolean,
): RelatedAggregate | null {
  for (const { zone, router, suppressedBy: prefix } of results)
    if (prefix !== undefined) return { relation: "suppressed", prefix, zone, router, contributors: [] };
  const own = results.find(({ isAggregate }) => isAggregate === true);
  const covering = listCoveringAggregates(deployment, domain, text);
  const isOnlyAggregate = results.every(({ isAggregate }) => isAggregate === true);
  const dropping = covering.every(({ drops }) => drops) ? covering[0]?.about : undefined;
  if (dropping !== undefined && isOnlyAggregate && !hasSubnets)
    if (own === undefined || networkKey(own.prefix) === dropping.prefix)
      return { ...dropping, relation: "unused" };
  if (own !== undefined) {
    const { zone, router } = own;
    const prefix = networkKey(own.prefix);
    return {
      relation: "aggregate",
      prefix,
      zone,
      router,
      contributors: listSuppressedNetworks(deployment, own),
    };
  }
  const isWithheld = results.length > 0 && results.every(({ advertised }) => advertised === null);
  const attracting = covering.find(({ about }) => results.some(({ zone }) => zone === about.zone));
  return isWithheld && attracting !== undefined ? { ...attracting.about, relation: "covered" } : null;
}

interface CoveringAggregate {
  readonly about: Omit<RelatedAggregate, "relation">;
  /** Whether the advertising router is known to select the discard route for the queried prefix. */
  readonly drops: boolean;
}

/** Lists the longest aggregates in IC-SB that are less specific than a prefix or address. */
function listCoveringAggregates(
  { ic, loadedZones }: DeploymentState,
  domain: DomainRows,
  text: string,
): CoveringAggregate[] {
  const asked = parsePrefix(text);
  for (let length = (asked?.length ?? 0) - 1; asked !== null && length >= 0; length--) {
    const prefix = formatSupernet(asked, length);
    const routes = [...domain.listRoutes(prefix)].filter(isAggregateRoute);
    if (routes.length === 0) continue;
    return routes.map((route) => {
      const zone = ic.icSb.Availability_Zone.follow(route.availability_zone)?.name ?? "?";
      const view = loadedZones.get(zone)?.view;
      const router = view?.nb.Logical_Router.get(ROUTE_ROUTER_KEY.get(route));
      const drops =
        view !== undefined &&
        router !== undefined &&
        lookupCoveringRoutes(view, router, asked, route.route_table).some((choice) =>
          isAggregateDiscard(view, choice),
        );
      return { about: { prefix, zone, router: router?.name ?? null, contributors: [] }, drops };
    });
  }
  return [];
}

/** Lists the networks that an aggregate suppresses, in address order. */
function listSuppressedNetworks({ loadedZones }: DeploymentState, result: AdvertiseResult): string[] {
  const view = loadedZones.get(result.zone)?.view;
  const router = view?.nbIndexes.routerByPort.get(result.source.uuid);
  if (view === undefined || router === undefined) return [];
  const texts = listTransitPorts(view, router, result.transitSwitch ?? "").flatMap((port) =>
    getPortAggregates(port)
      .aggregates.filter(({ text }) => text === result.prefix)
      .flatMap((aggregate) => listContributors(view, port, aggregate)),
  );
  return [...new Set(texts.map(({ text }) => networkKey(text)))]
    .flatMap((text) => parsePrefix(text) ?? [])
    .sort(compareNetworks)
    .map(formatPrefix);
}
