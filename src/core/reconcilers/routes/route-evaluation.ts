/**
 * What each rule says of routes, for who asks why. Planning stops at the first rule that holds; here all are
 * asked, so that it can be told what comes next once that is mended.
 */

import type { TransitPort, ZoneView } from "#core/model/index";
import { findIcRoutesOnSwitch, joinKey, networkKey, prefixKey } from "#core/model/index";
import { parsePrefix } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import type { LogicalRouter } from "#core/schema/nb";
import type { Rejection } from "../shared/rejection.ts";
import { DISCARD_WARNINGS } from "../shared/rejection.ts";
import type { RuleEvaluation } from "../shared/rules.ts";
import { evaluateRules } from "../shared/rules.ts";
import type { RouteCandidate } from "./advertising-rules.ts";
import { ADVERTISING_RULES, selectNexthop } from "./advertising-rules.ts";
import { findStaticRoutesTo, listLearningPorts } from "./learned-routes.ts";
import { evaluateOffer } from "./learning-rules.ts";
import { buildAdvertisement, getIcRouteKey, listRouteCandidates } from "./route-candidates.ts";

/** Something that could be advertised on a transit switch. */
export interface EvaluatedCandidate {
  readonly candidate: RouteCandidate;
  readonly evaluations: readonly RuleEvaluation[];
  /** What stands for it in the global database, or would if no rule held; null if nothing can. */
  readonly route: Route | null;
  /** Whether that row is there. */
  readonly written: boolean;
}

/** A router's port by which a route could be learned. */
export interface EvaluatedOffer {
  readonly port: TransitPort;
  readonly evaluations: readonly RuleEvaluation[];
}

/** Judges all that a zone could advertise under a prefix (canonical text) on a transit switch. */
export function evaluateCandidates(
  view: ZoneView,
  transitSwitch: string,
  text: string,
): EvaluatedCandidate[] {
  const prefix = parsePrefix(text);
  const earlier: CompetingCandidate[] = [];
  return deduplicateCandidates(listRouteCandidates(view, transitSwitch, text)).map((candidate) => {
    const { port, kind } = candidate;
    const evaluations = evaluateRules(ADVERTISING_RULES[kind], {
      view,
      plan: DISCARD_WARNINGS,
      port,
      candidate,
      text,
      prefix,
    });
    const nexthop = prefix === null ? null : selectNexthop(port, prefix);
    if (nexthop === null) return { candidate, evaluations, route: null, written: false };
    const competitor = {
      candidate,
      icRouteKey: getIcRouteKey(candidate, nexthop),
      rejectionKeys: collectRejectionKeys(evaluations),
    };
    const winner = earlier.find((one) => takesPrecedence(one, competitor));
    earlier.push(competitor);
    const rejection: Rejection | null =
      winner === undefined ? null : { reason: "duplicate-route", decidedBy: winner.candidate.source };
    const route = findOrBuildIcRoute(view, candidate, text, nexthop);
    return { candidate, evaluations: [...evaluations, { rule: "place", rejection }], ...route };
  });
}

/** What northd has learned from several neighbours is one thing that its router could advertise. */
function deduplicateCandidates(all: readonly RouteCandidate[]): RouteCandidate[] {
  const getKey = ({ source, kind, port, routeTable }: RouteCandidate) =>
    joinKey(source.uuid, kind, port.binding._uuid, routeTable);
  return [...new Map(all.map((candidate) => [getKey(candidate), candidate])).values()];
}

interface CompetingCandidate {
  readonly candidate: RouteCandidate;
  readonly icRouteKey: string;
  readonly rejectionKeys: ReadonlySet<string>;
}

/** What has to be mended for a candidate to pass. */
function collectRejectionKeys(evaluations: readonly RuleEvaluation[]): ReadonlySet<string> {
  const rejections = evaluations.flatMap(({ rejection }) => rejection ?? []);
  return new Set(
    rejections.map(({ reason, decidedBy }) =>
      joinKey(reason, decidedBy?.uuid ?? "", decidedBy?.option ?? ""),
    ),
  );
}

/**
 * Whether an earlier candidate has the place of a later one, or will have it once all is mended that keeps
 * the later one back.
 */
function takesPrecedence(earlier: CompetingCandidate, later: CompetingCandidate): boolean {
  const isFree = [...earlier.rejectionKeys].every((rejectionKey) => later.rejectionKeys.has(rejectionKey));
  return earlier.icRouteKey === later.icRouteKey && isFree;
}

function findOrBuildIcRoute(view: ZoneView, candidate: RouteCandidate, text: string, nexthop: string) {
  const { columns, mapKeys } = buildAdvertisement(view, candidate, text, nexthop);
  const known = findIcRoutesOnSwitch(view, columns.transit_switch, networkKey(text)).find(
    (route) =>
      prefixKey(route.ip_prefix) === text &&
      route.availability_zone === columns.availability_zone &&
      route.route_table === columns.route_table &&
      route.nexthop === nexthop &&
      // Another one may have the place.
      route.origin === columns.origin &&
      (route.external_ids.get("nb-id") ?? candidate.source.uuid) === candidate.source.uuid,
  );
  if (known !== undefined) return { route: known, written: true };
  const { options, external_ids } = mapKeys;
  const route: Route = {
    _uuid: "",
    ...columns,
    options: toMapWithoutNulls(options),
    external_ids: toMapWithoutNulls(external_ids),
  };
  return { route, written: false };
}

function toMapWithoutNulls(keys: Readonly<Record<string, string | null>>): ReadonlyMap<string, string> {
  return new Map(Object.entries(keys).flatMap(([key, value]) => (value === null ? [] : [[key, value]])));
}

/** Judges a route for each port by which a router could learn it. */
export function evaluateOffers(view: ZoneView, router: LogicalRouter, route: Route): EvaluatedOffer[] {
  const { own } = findStaticRoutesTo(view, router, networkKey(route.ip_prefix));
  return listLearningPorts(view, router, route).map((port) => ({
    port,
    evaluations: evaluateOffer({ view, plan: DISCARD_WARNINGS, port, route, own }),
  }));
}
