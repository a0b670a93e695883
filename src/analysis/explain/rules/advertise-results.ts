/** Evaluates whether a zone advertises a prefix to IC-SB on each transit switch. */

import type { RowRef, ZoneView } from "#core/model/index";
import {
  findCoveringAggregate,
  findIcRoutesOnSwitch,
  icRouteRef,
  isAggregateRoute,
  isTransitPort,
  memoizePerPass,
  nbGlobalRef,
  networkKey,
  prefixKey,
  routerPortRef,
} from "#core/model/index";
import { parsePrefix } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import { ROUTE_SOURCE_KEY } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import type { EvaluatedCandidate, RouteRejection, RuleEvaluation } from "#core/sync/reconcilers/index";
import { evaluateCandidates, listAdvertisablePrefixes } from "#core/sync/reconcilers/index";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import type { DomainRows } from "#deployment/domains/domain-rows";
import { getAllDomainRows } from "#deployment/domains/domain-rows";
import type { DeploymentState, LoadedZone, ZoneState } from "#deployment/state/deployment-state";
import { findView, isLoaded } from "#deployment/state/deployment-state";
import type { RuleResult } from "./rule-results.ts";
import { buildRuleResults, evaluateControllerRule } from "./rule-results.ts";
import { listTransitLinks } from "./transit-links.ts";

/** The evaluation of the advertising rules for one route of one router. */
export interface AdvertiseResult {
  readonly zone: string;
  /** null if the zone's databases are unavailable or the router no longer exists. */
  readonly router: string | null;
  /** The prefix as stored, including any host bits. */
  readonly prefix: string;
  /** `static`, `connected`, `loadbalancer` or `connected-dynamic`; null if no rule was evaluated. */
  readonly origin: string | null;
  /** The source row of the route. */
  readonly source: RowRef;
  readonly transitSwitch: string | null;
  /** Empty if the zone's databases are unavailable. */
  readonly checks: readonly RuleResult[];
  /** The Route row in IC-SB; null if the route is not advertised. */
  readonly advertised: RowRef | null;
  /** Present if the route is an aggregate. */
  readonly isAggregate?: true;
  /** The aggregate that is advertised instead of the route. Absent unless the route is suppressed. */
  readonly suppressedBy?: string;
}

/**
 * The result of the advertising rules, together with the route's IC-SB row. If the route is not advertised,
 * `route` is the row that advertising would create, or null if no such row can be built.
 */
export interface AdvertisedCandidate {
  readonly advertisement: AdvertiseResult;
  readonly route: Route | null;
}

/**
 * Evaluates the zone's routes to a network. The result includes IC-SB routes whose source row no longer
 * exists.
 *
 * @param network null for all networks
 * @param domain the routers and routes to evaluate; default: all
 */
export function evaluateAdvertising(
  deployment: DeploymentState,
  zone: ZoneState,
  network: string | null,
  domain: DomainRows = getAllDomainRows(deployment),
): AdvertisedCandidate[] {
  // Look up routes under two Availability_Zone rows. One row owns the zone's routes, and the other row has
  // the zone's name. These rows can differ if the zone was renamed or its name is a duplicate.
  const owners = [...new Set([findView(zone)?.zone, zone.row?._uuid])].flatMap((owner) => owner ?? []);
  const rows = [...domain.listRoutes(network ?? undefined)].filter((route) =>
    owners.includes(route.availability_zone),
  );
  if (!isLoaded(zone)) return rows.map((route) => createSourcelessResult(zone, route, []));
  const { view } = zone;
  const found =
    network === null
      ? domain
          .listRouters(zone.name)
          .flatMap(({ router }) => evaluateRouterAdvertising(zone, router, indexPrefixes(view, router).all))
      : domain.listRouters(zone.name).flatMap(({ router }) => {
          const { byNetwork, connected } = indexPrefixes(view, router);
          return byNetwork.has(network) || connected.has(network)
            ? getNetworkEvaluator(view, zone, router)(network)
            : [];
        });
  const matched = found.map((candidate) => attachExistingRoute(view, candidate));
  return [...matched, ...listSourcelessRoutes(zone, rows, matched)];
}

const indexPrefixes = memoizePerPass((view: ZoneView, router: LogicalRouter) => {
  const all = [...new Set(listAdvertisablePrefixes(view, router))];
  const ports = view.nb.Logical_Router_Port.follow(router.ports);
  const connected = new Set(ports.flatMap(({ networks }) => networks.map(networkKey)));
  return { all, byNetwork: groupByKeys(all, (text) => [networkKey(text)]), connected };
});

/** Cached, because each tenant of a hub that lacks a route asks about the same advertiser. */
const getNetworkEvaluator = memoizePerPass((view: ZoneView, zone: LoadedZone, router: LogicalRouter) => {
  const known = new Map<string, readonly AdvertisedCandidate[]>();
  return (network: string) =>
    getOrCreate(known, network, () => {
      const texts = indexPrefixes(view, router).byNetwork.get(network);
      return texts === undefined
        ? evaluateTransitNetwork(zone, router, network)
        : evaluateRouterAdvertising(zone, router, texts);
    });
});

/** Adds the existing IC-SB row, if there is one, to a candidate route that has no valid next hop. */
function attachExistingRoute(view: ZoneView, candidate: AdvertisedCandidate): AdvertisedCandidate {
  const { advertisement } = candidate;
  const { transitSwitch, prefix, source } = advertisement;
  if (candidate.route !== null || transitSwitch === null) return candidate;
  const route = findIcRoutesOnSwitch(view, transitSwitch, networkKey(prefix)).find(
    (icRoute) => view.isOwnRow(icRoute) && ROUTE_SOURCE_KEY.get(icRoute) === source.uuid,
  );
  if (route === undefined) return candidate;
  return { advertisement: { ...advertisement, advertised: icRouteRef(route) }, route };
}

/** Lists the IC-SB routes that have no source row in the zone or belong to another Availability_Zone row. */
function listSourcelessRoutes(
  zone: LoadedZone,
  rows: readonly Route[],
  found: readonly AdvertisedCandidate[],
): AdvertisedCandidate[] {
  const known = new Set(found.flatMap(({ advertisement }) => advertisement.advertised?.uuid ?? []));
  const left = rows.filter(({ _uuid }) => !known.has(_uuid));
  const nothing: RuleEvaluation[] = [{ rule: "source", rejection: { reason: "no-source" } }];
  return left.map((route) => {
    const evaluations = route.availability_zone === zone.view.zone ? nothing : [];
    return createSourcelessResult(
      zone,
      route,
      buildRuleResults(zone, evaluations, { prefix: route.ip_prefix }),
    );
  });
}

/** Creates the result for an IC-SB route whose source is unknown. */
function createSourcelessResult(
  { name }: ZoneState,
  route: Route,
  checks: readonly RuleResult[],
): AdvertisedCandidate {
  const subject = icRouteRef(route);
  const { ip_prefix: prefix, origin, transit_switch: transitSwitch } = route;
  const advertisement: AdvertiseResult = {
    zone: name,
    router: null,
    prefix,
    origin,
    source: subject,
    transitSwitch,
    checks,
    advertised: subject,
    ...(isAggregateRoute(route) ? { isAggregate: true } : {}),
  };
  return { advertisement, route };
}

/**
 * Evaluates the advertising rules for a router's prefixes on each of its transit switches. The prefixes must
 * be in canonical form.
 */
function evaluateRouterAdvertising(
  zone: LoadedZone,
  router: LogicalRouter,
  texts: readonly string[],
): AdvertisedCandidate[] {
  if (texts.length === 0) return [];
  const { view } = zone;
  return listTransitLinks(view, router).flatMap(({ transitSwitch, drop: rejection }) => {
    if (rejection !== null)
      return texts.map((text) => createRejectedResult(zone, router, text, transitSwitch, rejection));
    if (transitSwitch === null) return [];
    return texts.flatMap((text) =>
      evaluateCandidates(view, transitSwitch, text)
        .filter(({ candidate }) => candidate.port.router === router)
        .map((evaluated) => createCandidateResult(zone, router, text, evaluated)),
    );
  });
}

function createCandidateResult(
  zone: LoadedZone,
  router: LogicalRouter,
  prefix: string,
  { candidate, evaluations, route, written }: EvaluatedCandidate,
): AdvertisedCandidate {
  const { name, view } = zone;
  const { source, origin, port } = candidate;
  const all = [evaluateRegistration(view), { rule: "transit-port", rejection: null }, ...evaluations];
  const last = evaluateControllerRule(all, written, "not-advertised-yet", view);
  const checks = buildRuleResults(zone, [...all, last], { prefix });
  const isSuppressed = !written && checks.find(({ state }) => state === "rejected")?.reason === "aggregated";
  const parsed = isSuppressed ? parsePrefix(prefix) : null;
  const suppressedBy = parsed === null ? undefined : findCoveringAggregate(port, parsed)?.text;
  const advertisement: AdvertiseResult = {
    zone: name,
    router: router.name,
    prefix,
    origin,
    source,
    transitSwitch: port.transitSwitch,
    checks,
    advertised: written && route !== null ? icRouteRef(route) : null,
    ...(candidate.kind === "aggregate" ? { isAggregate: true } : {}),
    ...(suppressedBy === undefined ? {} : { suppressedBy }),
  };
  return { advertisement, route };
}

function createRejectedResult(
  zone: LoadedZone,
  router: LogicalRouter,
  prefix: string,
  transitSwitch: string | null,
  rejection: RouteRejection,
): AdvertisedCandidate {
  const { name, view } = zone;
  const checks = buildRuleResults(zone, [evaluateRegistration(view), { rule: "transit-port", rejection }], {
    prefix,
  });
  const source: RowRef = { database: "nb", table: "Logical_Router", uuid: router._uuid, name: router.name };
  const advertisement: AdvertiseResult = {
    zone: name,
    router: router.name,
    prefix,
    origin: null,
    source,
    transitSwitch,
    checks,
    advertised: null,
  };
  return { advertisement, route: null };
}

/**
 * Builds the rejection for the network of a transit port. That network is directly connected in every zone,
 * so it is never advertised.
 */
function evaluateTransitNetwork(
  zone: LoadedZone,
  router: LogicalRouter,
  network: string,
): AdvertisedCandidate[] {
  const { view } = zone;
  const port = view.nb.Logical_Router_Port.follow(router.ports).find((candidate) =>
    candidate.networks.some((text) => networkKey(text) === network),
  );
  if (port === undefined || !isTransitPort(view, router, port)) return [];
  const text = port.networks.find((portNetwork) => networkKey(portNetwork) === network) ?? network;
  const rejection: RouteRejection = { reason: "transit-network", decidedBy: routerPortRef(port) };
  const { advertisement } = createRejectedResult(zone, router, prefixKey(text), null, rejection);
  return [{ advertisement: { ...advertisement, source: routerPortRef(port) }, route: null }];
}

/** Checks that the zone is registered in IC-SB. */
export function evaluateRegistration(view: ZoneView): RuleEvaluation {
  const rejection: RouteRejection | null =
    view.zone === null ? { reason: "zone-not-registered", decidedBy: nbGlobalRef(view) } : null;
  return { rule: "registered", rejection };
}
