/**
 * Ordered rules that keep something from being done.
 */
import { memoizeByRow } from "#core/model/index";
import type { Rejection } from "./rejection.ts";

export interface RejectionRule<C> {
  /** For programs; unique in its list. */
  readonly name: string;
  /** Why something is left out by this rule; null if it passes. */
  readonly check: (context: C) => Rejection | null;
  /** All reasons, the first one first, where each would have to be mended. */
  readonly checkAll?: (context: C) => readonly Rejection[];
}

/** What the first rule says that holds; null if none does. The rules behind it are not looked at. */
export function findFirstRejection<C>(rules: readonly RejectionRule<C>[], context: C): Rejection | null {
  for (const rule of rules) {
    const rejection = rule.check(context);
    if (rejection !== null) return rejection;
  }
  return null;
}

/** What a rule says, for who asks why. */
export interface RuleEvaluation {
  readonly rule: string;
  /** null: it passes. */
  readonly rejection: Rejection | null;
}

/** One for all that pass a rule: there are many. */
const getPassingEvaluation = memoizeByRow(
  (rule: Pick<RejectionRule<never>, "name">): RuleEvaluation => ({ rule: rule.name, rejection: null }),
);

/** What every rule says, those behind the first that holds too: they are what is next once that is mended. */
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
