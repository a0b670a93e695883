/** Ordered lists of rules that can reject a route. */
import { memoizeByIdentity } from "#core/model/index";
import type { RouteRejection } from "./rejection.ts";

export interface RejectionRule<C> {
  /** A machine-readable name, unique within its list. */
  readonly name: string;
  /** Returns a rejection, or null if the rule passes. */
  readonly check: (context: C) => RouteRejection | null;
  /** Returns all rejections in order. This is used by rules that can fail for several independent reasons. */
  readonly checkAll?: (context: C) => readonly RouteRejection[];
}

/** Returns the first rejection, or null if all rules pass. Later rules are not evaluated. */
export function findFirstRejection<C>(rules: readonly RejectionRule<C>[], context: C): RouteRejection | null {
  for (const rule of rules) {
    const rejection = rule.check(context);
    if (rejection !== null) return rejection;
  }
  return null;
}

/** The result of one rule. */
export interface RuleEvaluation {
  readonly rule: string;
  /** Null if the rule passes. */
  readonly rejection: RouteRejection | null;
}

/** Rules usually pass, so one passing result is cached for each rule. */
const getPassingEvaluation = memoizeByIdentity(
  (rule: Pick<RejectionRule<never>, "name">): RuleEvaluation => ({ rule: rule.name, rejection: null }),
);

/** Evaluates every rule, so that the caller can show all rejections that need a fix. */
export function evaluateRules<C>(rules: readonly RejectionRule<C>[], context: C): RuleEvaluation[] {
  const evaluations: RuleEvaluation[] = [];
  for (const rule of rules) {
    const all = rule.checkAll?.(context) ?? [];
    const rejections = all.length === 0 ? [rule.check(context)] : all;
    for (const rejection of rejections)
      evaluations.push(rejection === null ? getPassingEvaluation(rule) : { rule: rule.name, rejection });
  }
  return evaluations;
}
