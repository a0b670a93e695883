/**
 * Evaluates OVN match expressions (ovn-sb(5), Logical_Flow.match) for a partially known packet, with
 * three-valued logic: true, false, or null for unknown.
 */

import { memoizeByIdentity } from "#core/model/index";
import type { Address, Prefix } from "#core/net/prefix";
import { parsePrefix, prefixContains } from "#core/net/prefix";
import type { MatchNode, MatchTerm, ParsedMatch } from "./match-parser.ts";
import { isSetName, parseMatch } from "./match-parser.ts";

/** A number that is known only to lie within a range. Both bounds are inclusive. */
interface NumberRange {
  readonly min: number;
  readonly max: number;
}

export type FieldValue = boolean | number | string | Address | NumberRange;

export interface MatchContext {
  /** The packet's field values, keyed by field name. A missing field has an unknown value. */
  readonly fields: { readonly get: (name: string) => FieldValue | undefined };
  /** Returns the elements of `$SET` or `@GROUP`. */
  readonly resolveSet: (name: string) => readonly string[] | undefined;
}

type Tristate = boolean | null;

/**
 * Evaluates a match expression for a packet. If OVN would reject the expression, a result of true becomes
 * null (unknown), so that a trace can name the rule that was meant to match.
 * @example evaluateMatch("ip4.dst == 10.0.0.0/8 && tcp", context)
 */
export function evaluateMatch(match: string | ParsedMatch, context: MatchContext): Tristate {
  const { root, error } = typeof match === "string" ? parseMatch(match) : match;
  const truth = evaluateNode(root, context);
  return truth === true && error !== null ? null : truth;
}

function not(truth: Tristate): Tristate {
  return truth === null ? null : !truth;
}

/** Three-valued OR. */
function anyTrue<T>(items: readonly T[], test: (item: T) => Tristate): Tristate {
  let result: Tristate = false;
  for (const item of items) {
    const truth = test(item);
    if (truth === true) return true;
    if (truth === null) result = null;
  }
  return result;
}

export function evaluateNode(node: MatchNode, context: MatchContext): Tristate {
  switch (node.kind) {
    case "term":
      return evaluateTerm(node, context);
    case "not":
      // `!(tcp.dst == 22)` matches only TCP.
      return !lacksPrerequisite(node.operand, context) && not(evaluateTerm(node.operand, context));
    case "or":
      return anyTrue(node.operands, (operand) => evaluateNode(operand, context));
    case "and":
      return not(anyTrue(node.operands, (operand) => not(evaluateNode(operand, context))));
  }
}

/**
 * Checks whether the field of a term belongs to a protocol that the packet does not use. A predicate such as
 * `ip4.mcast` is false instead, because OVN negates its whole expansion, including the prerequisites.
 */
function lacksPrerequisite({ field }: MatchTerm, { fields }: MatchContext): boolean {
  const dot = field.indexOf(".");
  return dot > 0 && fields.get(field.slice(0, dot)) === false && fields.get(field) !== false;
}

function evaluateTerm(term: MatchTerm, context: MatchContext): Tristate {
  const { field, relation } = term;
  if (relation === "" && (field === "1" || field === "0")) return field === "1";
  const value = context.fields.get(field);
  if (lacksPrerequisite(term, context)) return false;
  if (relation === "") return typeof value === "boolean" ? value : null;
  if (value === undefined) return null;
  // A comparison such as `field != {a, b}` is true only if the field differs from every element of the set.
  const test = relation === "!=" ? "==" : relation;
  const truth = anyTrue(listOperands(term, context), (constants) =>
    constants === undefined ? null : compare(value, test, constants),
  );
  return relation === "!=" ? not(truth) : truth;
}

/** Lists the literal constants of a term, and the elements of each set. A set that is not known is undefined. */
export function listOperands(
  { constants }: MatchTerm,
  context: MatchContext,
): (readonly string[] | undefined)[] {
  const sets = constants.filter(isSetName).map(context.resolveSet);
  return sets.length === constants.length ? sets : [listLiterals(constants), ...sets];
}

/** Lists the prefixes with which a term compares an address. An unknown set or an invalid constant is null. */
export function listComparedPrefixes(term: MatchTerm, context: MatchContext): (Prefix | null)[] {
  return listOperands(term, context).flatMap((operand) =>
    operand === undefined ? null : parseAddressConstants(operand),
  );
}

const listLiterals = memoizeByIdentity((constants: readonly string[]) =>
  constants.filter((constant) => !isSetName(constant)),
);

/** Parses the constants with which an address is compared. A constant that is not a prefix is null. */
const parseAddressConstants = memoizeByIdentity((constants: readonly string[]) => constants.map(parsePrefix));

function compare(value: FieldValue, relation: string, constants: readonly string[]): Tristate {
  if (typeof value === "number" || typeof value === "boolean")
    return anyTrue(constants, (constant) => compareNumbers(Number(value), relation, Number(constant)));
  if (typeof value === "object" && "min" in value)
    return anyTrue(constants.map(Number), (number) =>
      number < value.min || number > value.max ? compareNumbers(value.min, relation, number) : null,
    );
  if (relation !== "==") return anyTrue(constants, () => null);
  if (typeof value === "string") return parseStringConstants(constants).has(value);
  return anyTrue(parseAddressConstants(constants), (prefix) => prefix && prefixContains(prefix, value));
}

const parseStringConstants = memoizeByIdentity(
  (constants: readonly string[]) =>
    new Set(constants.map((constant) => constant.replace(/^"(.*)"$/, "$1").replace(/\\(.)/g, "$1"))),
);

function compareNumbers(value: number, relation: string, constant: number): Tristate {
  if (Number.isNaN(constant)) return null;
  if (value === constant) return relation.includes("=");
  return relation.includes(value < constant ? "<" : ">");
}
