/**
 * Evaluates all advertising and learning rules for `route explain` and `doctor`. Unlike planning, evaluation
 * continues after the first rejection.
 */

import type { TransitPort, ZoneView } from "#core/model/index";
import { findIcRoutesOnSwitch, joinKey, networkKey, prefixKey } from "#core/model/index";
import { toRouteOrigin } from "#core/model/tables/southbound-enumerations";
import { parsePrefix } from "#core/net/prefix";
import type { Route } from "#core/schema/ic-sb";
import { ROUTE_SOURCE_KEY } from "#core/schema/keys/index";
import type { LogicalRouter } from "#core/schema/nb";
import type { RouteRejection } from "../shared/rejection.ts";
import { DISCARD_WARNINGS } from "../shared/rejection.ts";
import type { RuleEvaluation } from "../shared/rules.ts";
import { evaluateRules } from "../shared/rules.ts";
import type { RouteCandidate } from "./advertising-rules.ts";
import { ADVERTISING_RULES, selectNexthop } from "./advertising-rules.ts";
import { listLearningPorts } from "./learned-routes.ts";
import { evaluateOffer, getStaticRoutesTo } from "./learning-rules.ts";
import { buildAdvertisement, getIcRouteKey, listRouteCandidates } from "./route-candidates.ts";

/** A route that could be advertised on a transit switch, with its rule results. */
export interface EvaluatedCandidate {
  readonly candidate: RouteCandidate;
  readonly evaluations: readonly RuleEvaluation[];
  /** The existing or hypothetical IC-SB row; null if the candidate has no valid prefix or next hop. */
  readonly route: Route | null;
  /** Whether the row exists in IC-SB. */
  readonly written: boolean;
}

/** A port through which a route could be learned, with its rule results. */
export interface EvaluatedOffer {
  readonly port: TransitPort;
  readonly evaluations: readonly RuleEvaluation[];
}

/** Evaluates all candidates for a canonical prefix on a transit switch. */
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
    const winner = earlier.find((other) => takesPrecedence(other, competitor));
    earlier.push(competitor);
    const rejection: RouteRejection | null =
      winner === undefined ? null : { reason: "duplicate-route", decidedBy: winner.candidate.source };
    const route = findOrBuildIcRoute(view, candidate, text, nexthop);
    return { candidate, evaluations: [...evaluations, { rule: "place", rejection }], ...route };
  });
}

/** Merges dynamic routes from several neighbors of a router into a single candidate route. */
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

/** Returns an identifier for each reason why the rules reject a candidate route. */
function collectRejectionKeys(evaluations: readonly RuleEvaluation[]): ReadonlySet<string> {
  const rejections = evaluations.flatMap(({ rejection }) => rejection ?? []);
  return new Set(
    rejections.map(({ reason, decidedBy }) =>
      joinKey(reason, decidedBy?.uuid ?? "", decidedBy?.option ?? ""),
    ),
  );
}

/**
 * Checks whether the candidate route `earlier` takes precedence over `later`. Both routes must map to the
 * same IC-SB row. In addition, `earlier` must either pass all rules or be rejected only for reasons that also
 * apply to `later`.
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
      // Compare the origin and the source too, because the IC-SB row may have been written for a different
      // local route with the same prefix.
      route.origin === toRouteOrigin(columns.origin) &&
      (ROUTE_SOURCE_KEY.get(route) ?? candidate.source.uuid) === candidate.source.uuid,
  );
  if (known !== undefined) return { route: known, written: true };
  const { options, external_ids } = mapKeys;
  const route: Route = {
    rbac_owner: "",
    _uuid: "",
    ...columns,
    origin: toRouteOrigin(columns.origin),
    options: toMapWithoutNulls(options),
    external_ids: toMapWithoutNulls(external_ids),
  };
  return { route, written: false };
}

function toMapWithoutNulls(keys: Readonly<Record<string, string | null>>): ReadonlyMap<string, string> {
  return new Map(Object.entries(keys).flatMap(([key, value]) => (value === null ? [] : [[key, value]])));
}

/** Evaluates a route for each port through which a router could learn it. */
export function evaluateOffers(view: ZoneView, router: LogicalRouter, route: Route): EvaluatedOffer[] {
  const { own } = getStaticRoutesTo(view, router, networkKey(route.ip_prefix));
  return listLearningPorts(view, router, route).map((port) => ({
    port,
    evaluations: evaluateOffer({ view, plan: DISCARD_WARNINGS, port, route, own }),
  }));
}
