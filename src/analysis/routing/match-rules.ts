/**
 * Evaluates ACLs and router policies by applying the first rule that matches. If several rules of the same
 * priority match, it is undefined which one applies (ovn-nb(5), `priority` of ACL and Logical_Router_Policy).
 */
import type { DecidingRow } from "#core/model/index";
import type { MatchContext } from "./match-expression.ts";
import { evaluateMatch } from "./match-expression.ts";
import type { ParsedMatch } from "./match-parser.ts";
import { parseMatch } from "./match-parser.ts";
import { listCandidateRules } from "./rule-index.ts";
import { omitAddressOperands } from "./traffic-sources.ts";

/** The effect of a rule on the packets that it matches. `unknown` stands for every action that is not simulated. */
export type RuleVerdict = "allow" | "pass" | "drop" | "reroute" | "redirect" | "unknown";

export interface MatchRule {
  readonly match: string;
  readonly parsed: ParsedMatch;
  /** The action as the row has it, for display. Decisions use `verdict`. */
  readonly action: string;
  readonly verdict: RuleVerdict;
  /** Equal for the rules that do the same to the packets that they match. */
  readonly effect: string;
  /** The rule's position in the evaluation order. Rules with lower values are evaluated first. */
  readonly place: number;
  /** The row that defines the rule. */
  readonly row: DecidingRow;
  /** Set if no release of OVN installs the rule. It decides no packet, and `parsed.error` has the reason. */
  readonly isIgnored?: boolean;
}

export interface MatchRuleOutcome<R extends MatchRule> {
  /** The first matching rule; null if none matches. */
  readonly matched: R | null;
  /** The rules that may take precedence over `matched`, but cannot be fully evaluated. */
  readonly uncertain: readonly R[];
  /** The rule that blocks, or may block, the packet. */
  readonly blocker: BlockingRule<R> | null;
}

/** A rule that stops a packet, or may stop it. */
export interface BlockingRule<R extends MatchRule = MatchRule> {
  readonly rule: R;
  readonly certain: boolean;
  /** The rules that make the result uncertain. */
  readonly undecided?: readonly R[];
  /** An ignored rule that may have been meant to exempt the packet from a drop. */
  readonly ignored?: R | undefined;
}

const isDropRule = ({ verdict }: MatchRule) => verdict === "drop";
const isAllowRule = ({ verdict }: MatchRule) => verdict === "allow" || verdict === "pass";

/**
 * Returns the members of a `MatchRule` that follow from a row's match and from the columns that define its effect.
 * @param isEnclosed see `parseMatch`
 */
export function compileRule(
  match: string,
  action: string,
  verdict: RuleVerdict,
  settings: readonly unknown[] = [],
  isEnclosed = false,
) {
  // Rules with the same `effect` share a trace, which names only one of them. Drop rules therefore have the
  // same effect only if their matches differ in nothing but addresses and numbers, such as `tcp.dst == 22`
  // and `tcp.dst == 23`.
  const shape = verdict === "drop" ? omitAddressOperands(match).replace(/\d+/g, "") : "";
  return {
    match,
    parsed: parseMatch(match, isEnclosed),
    action,
    verdict,
    effect: JSON.stringify([action, shape, settings]),
  };
}

/** Sorts rules into the order of evaluation. */
export function sortRules<R extends MatchRule>(rules: readonly R[]): readonly R[] {
  return rules.toSorted((left, right) => left.place - right.place);
}

/** @param rules the result of `sortRules` */
export function evaluateMatchRules<R extends MatchRule>(
  rules: readonly R[],
  context: MatchContext,
): MatchRuleOutcome<R> {
  const uncertain: R[] = [];
  let matched: R | null = null;
  let ignored: R | undefined;
  for (const rule of listCandidateRules(rules, context)) {
    if (matched !== null && rule.place > matched.place) break;
    // A tie between rules with the same effect has a defined result.
    if (rule.effect === matched?.effect) continue;
    const truth = evaluateMatch(rule.parsed, context);
    if (truth === false) continue;
    if (rule.isIgnored) ignored ??= isDropRule(rule) ? undefined : rule;
    else if (truth === true && matched === null) matched = rule;
    else uncertain.push(rule);
  }
  // A change of the route is uncertain if an allow rule may take precedence over it.
  if ((matched?.verdict === "reroute" || matched?.verdict === "redirect") && uncertain.some(isAllowRule))
    return { matched, uncertain, blocker: { rule: matched, certain: false, undecided: uncertain } };
  if (matched?.verdict === "unknown")
    return { matched, uncertain, blocker: findPossibleBlocker([...uncertain, matched]) };
  if (matched === null || !isDropRule(matched))
    return { matched, uncertain, blocker: findPossibleBlocker(uncertain) };
  const undecided = uncertain.filter((rule) => !isDropRule(rule));
  return {
    matched,
    uncertain,
    blocker: { rule: matched, certain: undecided.length === 0, undecided, ignored },
  };
}

function findPossibleBlocker<R extends MatchRule>(uncertain: readonly R[]): BlockingRule<R> | null {
  const rule = uncertain.find((candidate) => !isAllowRule(candidate));
  return rule === undefined ? null : { rule, certain: false };
}
