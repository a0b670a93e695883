/** What stands between a route and a router, rule by rule, in the order in which it counts. */
import type { DecidingRow, ReasonCode, ZoneView } from "../model/index.ts";
import { nbGlobalRef } from "../model/index.ts";
import { formatPrefix, parsePrefix, prefixContains } from "../net/prefix.ts";
import { parsePrefixList } from "../net/prefix-list.ts";
import type { RuleEvaluation } from "../reconcilers/index.ts";
import type { RejectedRoute, RouteFix } from "./route-fixes.ts";
import { suggestRouteFix } from "./route-fixes.ts";

/** The result of one advertising or learning rule. */
export interface RuleResult {
  /** The rule: unique in its ladder. */
  readonly rule: string;
  readonly state: "passed" | "stopped" | "not-reached";
  /**
   * Why it stops here, for programs; of a rule that is not reached, why it would if nothing before it did.
   */
  readonly reason?: ReasonCode;
  /** The row that decides, and its option if that does. */
  readonly decidedBy?: DecidingRow;
  /** Entries of a list that allows only a part of the prefix: they are longer than somebody meant. */
  readonly near?: readonly string[];
  /** What would let it pass, if one value does. */
  readonly mend?: RouteFix;
}

const internedResults = {
  passed: new Map<string, RuleResult>(),
  "not-reached": new Map<string, RuleResult>(),
};

/** Of a rule that stops nothing. All such rungs are one: there are millions where there are many routes. */
function internRuleResult(rule: string, state: keyof typeof internedResults): RuleResult {
  const known = internedResults[state].get(rule);
  if (known !== undefined) return known;
  const result: RuleResult = { rule, state };
  internedResults[state].set(rule, result);
  return result;
}

/** @param reached whether the first rule is reached at all */
export function buildRuleResults(
  view: ZoneView,
  evaluations: readonly RuleEvaluation[],
  route: RejectedRoute,
  reached = true,
): RuleResult[] {
  let isReached = reached;
  return evaluations.map(({ rule, rejection }): RuleResult => {
    if (rejection === null) return internRuleResult(rule, isReached ? "passed" : "not-reached");
    const state = isReached ? "stopped" : "not-reached";
    isReached = false;
    const { reason, decidedBy } = rejection;
    const mend = suggestRouteFix(view, rejection, route);
    const near = reason === "allow-list" ? findMoreSpecificEntries(route.prefix, decidedBy?.value) : [];
    return {
      rule,
      state,
      reason,
      ...(decidedBy === undefined ? {} : { decidedBy }),
      ...(near.length === 0 ? {} : { near }),
      ...(mend === null ? {} : { mend }),
    };
  });
}

/** The last rung: that the zone's controller does what nothing else keeps it from. */
export function evaluateControllerRule(
  evaluations: readonly RuleEvaluation[],
  done: boolean,
  reason: ReasonCode,
  view: ZoneView,
): RuleEvaluation {
  const isPending = !done && evaluations.every(({ rejection }) => rejection === null);
  return { rule: "controller", rejection: isPending ? { reason, decidedBy: nbGlobalRef(view) } : null };
}

export type FailedRule = RuleResult & { readonly reason: ReasonCode };

function isFailedRule(result: RuleResult): result is FailedRule {
  return result.reason !== undefined;
}

/** The rungs that stop a route, or would: the first one does. */
export function listFailedRules(checks: readonly RuleResult[]): FailedRule[] {
  return checks.filter(isFailedRule);
}

/** What stops a route once its first stop is mended: one value may mend several. */
export function findNextFailedRule(checks: readonly RuleResult[], first: FailedRule): FailedRule | undefined {
  const { mend } = first;
  const isFixed = (stop: FailedRule) =>
    stop === first ||
    (mend !== undefined &&
      stop.reason === first.reason &&
      stop.mend?.uuid === mend.uuid &&
      stop.mend.key === mend.key);
  return listFailedRules(checks).find((stop) => !isFixed(stop));
}

function findMoreSpecificEntries(text: string, list: string | undefined): string[] {
  const prefix = parsePrefix(text);
  if (prefix === null) return [];
  const { prefixes } = parsePrefixList(list);
  return prefixes.filter((entry) => prefixContains(prefix, entry)).map(formatPrefix);
}
