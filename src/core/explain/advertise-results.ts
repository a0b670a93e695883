/** How far a prefix gets on its way out of a zone: to the global database, on each transit switch. */
import type { RowRef, ZoneView } from "../model/index.ts";
import {
  icRouteRef,
  isTransitPort,
  nbGlobalRef,
  networkKey,
  prefixKey,
  routerPortRef,
} from "../model/index.ts";
import type { EvaluatedCandidate, Rejection, RuleEvaluation } from "../reconcilers/index.ts";
import { evaluateCandidates, listAdvertisablePrefixes } from "../reconcilers/index.ts";
import type { Route } from "../schema/ic-sb.ts";
import type { LogicalRouter } from "../schema/nb.ts";
import type { FleetState, ZoneState } from "../state/fleet-state.ts";
import type { RuleResult } from "./rule-results.ts";
import { buildRuleResults, evaluateControllerRule } from "./rule-results.ts";
import { listTransitLinks } from "./transit-links.ts";

/** The evaluation of the advertising rules for one route of one router. */
export interface AdvertiseResult {
  readonly zone: string;
  /** null if it isn't known: the zone's own databases were not read, or it is gone. */
  readonly router: string | null;
  /** As the row says it, host bits and all. */
  readonly prefix: string;
  /** `static`, `connected`, `loadbalancer` or `connected-dynamic`; null if no rule was asked. */
  readonly origin: string | null;
  /** The row that it comes from. */
  readonly source: RowRef;
  readonly transitSwitch: string | null;
  /** Empty if the zone's own databases were not read. */
  readonly checks: readonly RuleResult[];
  /** Its row in the global southbound database; null if there is none. */
  readonly advertised: RowRef | null;
}

/** With what other zones are, or would be, offered; null if there can be nothing. */
export interface AdvertisedCandidate {
  readonly advertisement: AdvertiseResult;
  readonly route: Route | null;
}

/**
 * All that a zone has of a network, and all that the global database has of it there.
 *
 * @param network null: of every network
 */
export function evaluateAdvertising(
  fleet: FleetState,
  zone: ZoneState,
  network: string | null,
): AdvertisedCandidate[] {
  const { routeByNetwork, routeByZone } = fleet.ic.icSbIndexes;
  const { view, row } = zone;
  // A zone whose name was changed, or is another one's too, has its routes under another row.
  const owners = [...new Set([view?.zone, row?._uuid])].flatMap((owner) => owner ?? []);
  const rows =
    network === null
      ? owners.flatMap((owner) => routeByZone.find(owner))
      : routeByNetwork.find(network).filter((route) => owners.includes(route.availability_zone));
  if (view === null) return rows.map((route) => createSourcelessResult(zone, route, []));
  const found = [...view.nb.Logical_Router].flatMap((router) => {
    const all = [...new Set(listAdvertisablePrefixes(view, router))];
    const texts = network === null ? all : all.filter((text) => networkKey(text) === network);
    return texts.length === 0 && network !== null
      ? evaluateTransitNetwork(zone, view, router, network)
      : evaluateRouterAdvertising(zone, view, router, texts);
  });
  return [...found, ...listSourcelessRoutes(zone, view, rows, found)];
}

/** Those rows in the global database that nothing in the zone stands behind, or that are not its own. */
function listSourcelessRoutes(
  zone: ZoneState,
  view: ZoneView,
  rows: readonly Route[],
  found: readonly AdvertisedCandidate[],
): AdvertisedCandidate[] {
  const known = new Set(found.flatMap(({ advertisement }) => advertisement.advertised?.uuid ?? []));
  const left = rows.filter(({ _uuid }) => !known.has(_uuid));
  const nothing: RuleEvaluation[] = [{ rule: "source", rejection: { reason: "no-source" } }];
  return left.map((route) => {
    const evaluations = route.availability_zone === view.zone ? nothing : [];
    return createSourcelessResult(
      zone,
      route,
      buildRuleResults(view, evaluations, { prefix: route.ip_prefix }),
    );
  });
}

/** A row of the global database of which it is not known, or can't be told, what it comes from. */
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
  };
  return { advertisement, route };
}

/** What a router has of some prefixes (canonical texts), on each transit switch that it should be on. */
function evaluateRouterAdvertising(
  zone: ZoneState,
  view: ZoneView,
  router: LogicalRouter,
  texts: readonly string[],
): AdvertisedCandidate[] {
  if (texts.length === 0) return [];
  return listTransitLinks(view, router).flatMap(({ transitSwitch, drop: rejection }) => {
    if (rejection !== null)
      return texts.map((text) => createRejectedResult(zone, view, router, text, transitSwitch, rejection));
    if (transitSwitch === null) return [];
    return texts.flatMap((text) =>
      evaluateCandidates(view, transitSwitch, text)
        .filter(({ candidate }) => candidate.port.router === router)
        .map((evaluated) => createCandidateResult(zone, view, router, text, evaluated)),
    );
  });
}

function createCandidateResult(
  { name }: ZoneState,
  view: ZoneView,
  router: LogicalRouter,
  prefix: string,
  { candidate, evaluations, route, written }: EvaluatedCandidate,
): AdvertisedCandidate {
  const { source, origin, port } = candidate;
  const all = [evaluateRegistration(view), { rule: "transit-port", rejection: null }, ...evaluations];
  const last = evaluateControllerRule(all, written, "not-advertised-yet", view);
  const checks = buildRuleResults(view, [...all, last], { prefix });
  const advertisement: AdvertiseResult = {
    zone: name,
    router: router.name,
    prefix,
    origin,
    source,
    transitSwitch: port.transitSwitch,
    checks,
    advertised: written && route !== null ? icRouteRef(route) : null,
  };
  return { advertisement, route };
}

function createRejectedResult(
  { name }: ZoneState,
  view: ZoneView,
  router: LogicalRouter,
  prefix: string,
  transitSwitch: string | null,
  rejection: Rejection,
): AdvertisedCandidate {
  const checks = buildRuleResults(view, [evaluateRegistration(view), { rule: "transit-port", rejection }], {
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

/** The networks of transit switches are everybody's there: nobody advertises them. */
function evaluateTransitNetwork(
  zone: ZoneState,
  view: ZoneView,
  router: LogicalRouter,
  network: string,
): AdvertisedCandidate[] {
  const port = router.ports
    .flatMap((uuid) => view.nb.Logical_Router_Port.get(uuid) ?? [])
    .find((one) => one.networks.some((text) => networkKey(text) === network));
  if (port === undefined || !isTransitPort(view, router, port)) return [];
  const text = port.networks.find((one) => networkKey(one) === network) ?? network;
  const rejection: Rejection = { reason: "transit-network", decidedBy: routerPortRef(port) };
  const { advertisement } = createRejectedResult(zone, view, router, prefixKey(text), null, rejection);
  return [{ advertisement: { ...advertisement, source: routerPortRef(port) }, route: null }];
}

/** Whether a zone takes part at all. */
export function evaluateRegistration(view: ZoneView): RuleEvaluation {
  const rejection: Rejection | null =
    view.zone === null ? { reason: "zone-not-registered", decidedBy: nbGlobalRef(view) } : null;
  return { rule: "registered", rejection };
}
