import type { RejectedRoute, RouteFix } from "#analysis/fixes/route-fixes";
import { suggestRouteFix } from "#analysis/fixes/route-fixes";
import type { DecidingRow, RouteReason, ZoneView } from "#core/model/index";
import { isDrained, nbGlobalRef } from "#core/model/index";
import { formatPrefix, parsePrefix, prefixContains } from "#core/net/prefix";
import { parsePrefixList } from "#core/net/prefix-list";
import type { RouteRejection, RuleEvaluation } from "#core/sync/reconcilers/index";
import { detectController, supportsOption } from "#deployment/state/controller-release";
import type { LoadedZone } from "#deployment/state/deployment-state";

/** The result of one advertising or learning rule. */
export interface RuleResult {
  /** Rule name, unique within one evaluation. */
  readonly rule: string;
  readonly state: "passed" | "rejected" | "not-reached";
  /**
   * The reason why the rule rejects the route. If the rule was not reached, this is the reason why it would
   * have rejected the route.
   */
  readonly reason?: RouteReason;
  /** The row, and possibly the option, that caused the rejection. */
  readonly decidedBy?: DecidingRow;
  /**
   * The allow list entries that cover only part of the prefix. Such an entry usually has the wrong prefix
   * length.
   */
  readonly moreSpecific?: readonly string[];
  /** A single change that would satisfy the rule. */
  readonly fix?: RouteFix;
  /**
   * Why a filter has no `fix`:
   * - `intended`: the routers are not meant to reach each other, or the filter keeps a private network off a hub.
   * - `opens-tenant`: the change would admit a route between routers that are not meant to reach each other.
   * - `violates-assertion`: the change would admit a route for traffic that an `unreachable` assertion forbids.
   */
  readonly fixWithheld?: "intended" | "opens-tenant" | "violates-assertion";
}

const internedResults = {
  passed: new Map<string, RuleResult>(),
  "not-reached": new Map<string, RuleResult>(),
};

/**
 * Returns a shared result object for a rule that does not reject the route. Sharing saves memory, because a
 * large route table produces millions of identical results.
 */
function internRuleResult(rule: string, state: keyof typeof internedResults): RuleResult {
  const known = internedResults[state].get(rule);
  if (known !== undefined) return known;
  const result: RuleResult = { rule, state };
  internedResults[state].set(rule, result);
  return result;
}

/**
 * Converts rule evaluations to results. The rules that follow the first rejection are marked as not reached.
 * @param reached false to mark all rules as not reached
 */
export function buildRuleResults(
  zone: LoadedZone,
  evaluations: readonly RuleEvaluation[],
  route: RejectedRoute,
  reached = true,
): RuleResult[] {
  let isReached = reached;
  return evaluations.map(({ rule, rejection }): RuleResult => {
    if (rejection === null) return internRuleResult(rule, isReached ? "passed" : "not-reached");
    const state = isReached ? "rejected" : "not-reached";
    isReached = false;
    const tag = rejection.reason === "tag" && { routeTag: route.tag ?? null };
    const decidedBy = rejection.decidedBy && { ...rejection.decidedBy, ...tag };
    const reason = refineReason(zone, rejection);
    const fix = reason === "option-unsupported" ? null : suggestRouteFix(zone.view, rejection, route);
    const moreSpecific =
      reason === "allow-list" ? findMoreSpecificEntries(route.prefix, decidedBy?.value) : [];
    return {
      rule,
      state,
      reason,
      ...(decidedBy === undefined ? {} : { decidedBy }),
      ...(moreSpecific.length === 0 ? {} : { moreSpecific }),
      ...(fix === null ? {} : { fix }),
    };
  });
}

/**
 * Returns a more specific reason when a route is rejected because an option is disabled, but enabling the
 * option would be the wrong fix.
 */
export function refineReason(zone: LoadedZone, { reason, decidedBy }: RouteRejection): RouteReason {
  if (reason === "advertising-off" && isDrained(zone.view)) return "zone-drained";
  if (decidedBy?.option === undefined) return reason;
  const isSupported = supportsOption(detectController(zone), decidedBy.option, decidedBy.table);
  return isSupported === false ? "option-unsupported" : reason;
}

/**
 * Evaluates the final rule, `controller`. This rule fails if a route passes all other rules but the zone's
 * controller has not written it yet.
 */
export function evaluateControllerRule(
  evaluations: readonly RuleEvaluation[],
  done: boolean,
  reason: RouteReason,
  view: ZoneView,
): RuleEvaluation {
  const isPending = !done && evaluations.every(({ rejection }) => rejection === null);
  return { rule: "controller", rejection: isPending ? { reason, decidedBy: nbGlobalRef(view) } : null };
}

export type FailedRule = RuleResult & { readonly reason: RouteReason };

function isFailedRule(result: RuleResult): result is FailedRule {
  return result.reason !== undefined;
}

/** Lists the failed rules in order. The first one rejects the route. */
export function listFailedRules(checks: readonly RuleResult[]): FailedRule[] {
  return checks.filter(isFailedRule);
}

/**
 * Finds the next rule that would still fail after the first failure is fixed. Skips failures that the same
 * fix would resolve. Suppression by an aggregate is not a failure.
 */
export function findNextFailedRule(checks: readonly RuleResult[], first: FailedRule): FailedRule | undefined {
  const { fix } = first;
  const isFixed = (stop: FailedRule) =>
    stop === first ||
    stop.reason === "aggregated" ||
    (fix !== undefined &&
      stop.reason === first.reason &&
      stop.fix?.uuid === fix.uuid &&
      stop.fix.key === fix.key);
  return listFailedRules(checks).find((stop) => !isFixed(stop));
}

function findMoreSpecificEntries(text: string, list: string | undefined): string[] {
  const prefix = parsePrefix(text);
  if (prefix === null) return [];
  const { prefixes } = parsePrefixList(list);
  return prefixes.filter((entry) => prefixContains(prefix, entry)).map(formatPrefix);
}
