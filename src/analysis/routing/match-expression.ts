/**
 * Evaluates OVN match expressions (ovn-sb(5), Logical_Flow.match) for a partially known packet, with
 * three-valued logic: true, false, or null for unknown.
 */

import { memoizeByIdentity } from "#core/model/index";
import type { Address, Prefix } from "#core/net/prefix";
import { parsePrefix, prefixContains } from "#core/net/prefix";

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
  /** Checks whether `$SET` or `@GROUP` certainly does not exist. No chassis installs a rule that names such a set. */
  readonly isMissingSet?: (name: string) => boolean;
}

type Tristate = boolean | null;

/** A comparison of a field with constants. `relation` is empty for a bare field such as `ip4`, and for a constant. */
export interface MatchTerm {
  readonly kind: "term";
  readonly field: string;
  readonly relation: string;
  readonly constants: readonly string[];
}

export type MatchNode =
  | MatchTerm
  | { readonly kind: "not"; readonly operand: MatchNode }
  | { readonly kind: "and" | "or"; readonly operands: readonly MatchNode[] };

/** A parsed match expression. */
export interface ParsedMatch {
  readonly root: MatchNode;
  /** The address sets and port groups that the expression names. */
  readonly sets: readonly string[];
}

const UNKNOWN_TERM: MatchTerm = { kind: "term", field: "", relation: "", constants: [] };
const FALSE_TERM: MatchTerm = { ...UNKNOWN_TERM, field: "0" };

/** Parses an expression. Unsupported syntax is unknown for every packet, and an expression that OVN rejects is false. */
export function parseMatch(match: string): ParsedMatch {
  const text = match.replace(STRING_OR_COMMENT_PATTERN, (found) => (found.startsWith('"') ? found : " "));
  const tokens = text.match(TOKEN_PATTERN) ?? [];
  const parser = new MatchParser(tokens);
  const root = parser.parseOr();
  // Any text between tokens, other than whitespace, is unsupported syntax.
  if (!parser.isAtEnd || text.replace(TOKEN_PATTERN, "").trim() !== "")
    return { root: UNKNOWN_TERM, sets: [] };
  return { root: parser.isInvalid ? FALSE_TERM : root, sets: tokens.filter(isSetName) };
}

/** @example evaluateMatch("ip4.dst == 10.0.0.0/8 && tcp", context) */
export function evaluateMatch(match: string | ParsedMatch, context: MatchContext): Tristate {
  const parsed = typeof match === "string" ? parseMatch(match) : match;
  const truth = evaluateNode(parsed.root, context);
  return truth === false || namesMissingSet(parsed, context) ? false : truth;
}

export function namesMissingSet({ sets }: ParsedMatch, { isMissingSet }: MatchContext): boolean {
  return isMissingSet !== undefined && sets.some(isMissingSet);
}

function isSetName(token: string): boolean {
  return token.startsWith("$") || token.startsWith("@");
}

/**
 * The pattern matches quoted strings as well as comments, because comment markers have no effect inside a
 * string. A comment cannot span lines.
 */
const STRING_OR_COMMENT_PATTERN = /"(?:[^"\\]|\\.)*"|\/\/.*|\/\*.*?\*\//g;
const TOKEN_PATTERN = /"(?:[^"\\]|\\.)*"|&&|\|\||[=!<>]=|[!<>(){},]|[$@]?[\w.:/[\]-]+/g;
const RELATION_PATTERN = /^(?:[=!<>]=|[<>])$/;

/**
 * The fields that OVN can test only for equality (ovn-sb(5), "Level of Measurement"). Any other test, such as
 * `!icmp4`, makes the match invalid, so no chassis installs the rule.
 */
const NOMINAL_FIELDS = new Set([
  ...["eth.type", "ip.proto", "ip.ttl", "ip.dscp", "ip.ecn", "arp.op", "inport", "outport"],
  ...["icmp4.type", "icmp4.code", "icmp6.type", "icmp6.code"],
]);
const NOMINAL_PREDICATES = new Set([
  ...["ip", "ip4", "ip6", "arp", "rarp", "tcp", "udp", "sctp", "icmp", "icmp4", "icmp6"],
  ...["igmp", "mldv1", "mldv2", "nd", "nd_na", "nd_ns", "nd_ra", "nd_rs"],
]);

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

class MatchParser {
  readonly #tokens: readonly string[];
  #position = 0;
  /** Whether the current term is inside an odd number of `!` operators. */
  #isNegated = false;
  #isInvalid = false;

  constructor(tokens: readonly string[]) {
    this.#tokens = tokens;
  }

  get isAtEnd(): boolean {
    return this.#position === this.#tokens.length;
  }

  /** Whether OVN would reject the expression. */
  get isInvalid(): boolean {
    return this.#isInvalid;
  }

  parseOr(): MatchNode {
    return this.#parseList("or", "||", () => this.#parseList("and", "&&", () => this.#parseTerm()));
  }

  #parseList(kind: "and" | "or", operator: string, parse: () => MatchNode): MatchNode {
    const first = parse();
    const operands = [first];
    while (this.#accept(operator)) operands.push(parse());
    return operands.length === 1 ? first : { kind, operands };
  }

  #parseTerm(): MatchNode {
    if (this.#accept("!")) {
      this.#isNegated = !this.#isNegated;
      const operand = this.#parseTerm();
      this.#isNegated = !this.#isNegated;
      return { kind: "not", operand };
    }
    if (this.#accept("(")) {
      const node = this.parseOr();
      // If the closing parenthesis is missing, move past the end of the input. `isAtEnd` then stays false, so
      // the expression evaluates to unknown.
      if (!this.#accept(")")) this.#position = Number.POSITIVE_INFINITY;
      return node;
    }
    const [left = "", ...others] = this.#parseOperand();
    const relation = this.#tokens[this.#position] ?? "";
    if (!RELATION_PATTERN.test(relation)) {
      if (NOMINAL_PREDICATES.has(left) && this.#isNegated) this.#isInvalid = true;
      return others.length > 0 ? UNKNOWN_TERM : { ...UNKNOWN_TERM, field: left };
    }
    this.#position++;
    const right = this.#parseOperand();
    if (!this.#isValidRelation(left, relation, right)) this.#isInvalid = true;
    // Rare forms such as `0 < ip.ttl < 9` and `{1, 2} == ip.ttl` evaluate to unknown.
    if (!RELATION_PATTERN.test(this.#tokens[this.#position] ?? "") && others.length === 0)
      return { kind: "term", field: left, relation, constants: right };
    while (RELATION_PATTERN.test(this.#tokens[this.#position] ?? "")) {
      this.#position++;
      this.#parseOperand();
    }
    return UNKNOWN_TERM;
  }

  #isValidRelation(left: string, relation: string, [constant]: readonly string[]): boolean {
    const isPositive = (relation === "==") !== this.#isNegated;
    if (NOMINAL_PREDICATES.has(left)) return isPositive === (constant !== "0");
    return !NOMINAL_FIELDS.has(left) || (isPositive && /^[!=]=$/.test(relation));
  }

  /** Parses one token, or a set of tokens in braces. */
  #parseOperand(): string[] {
    if (!this.#accept("{")) return [this.#tokens[this.#position++] ?? ""];
    const tokens: string[] = [];
    while (this.#position < this.#tokens.length && !this.#accept("}")) {
      const token = this.#tokens[this.#position++] ?? "";
      if (token !== ",") tokens.push(token);
    }
    return tokens;
  }

  #accept(token: string): boolean {
    if (this.#tokens[this.#position] !== token) return false;
    this.#position++;
    return true;
  }
}

export function evaluateNode(node: MatchNode, context: MatchContext): Tristate {
  switch (node.kind) {
    case "term":
      return evaluateTerm(node, context);
    case "not":
      return not(evaluateNode(node.operand, context));
    case "or":
      return anyTrue(node.operands, (operand) => evaluateNode(operand, context));
    case "and":
      return not(anyTrue(node.operands, (operand) => not(evaluateNode(operand, context))));
  }
}

function evaluateTerm(term: MatchTerm, context: MatchContext): Tristate {
  const { field, relation } = term;
  if (relation === "" && (field === "1" || field === "0")) return field === "1";
  const value = context.fields.get(field);
  // The field can belong to a protocol that the packet does not use.
  if (context.fields.get(field.split(".", 1)[0] ?? "") === false) return false;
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
  return [listLiterals(constants), ...constants.filter(isSetName).map(context.resolveSet)];
}

/** Lists the prefixes with which a term compares an address. An unknown set or an invalid constant is null. */
export function listComparedPrefixes(term: MatchTerm, context: MatchContext): (Prefix | null)[] {
  return listOperands(term, context).flatMap((one) =>
    one === undefined ? null : parseAddressConstants(one),
  );
}

const listLiterals = memoizeByIdentity((constants: readonly string[]) =>
  constants.filter((one) => !isSetName(one)),
);

/** Parses the constants with which an address is compared. A constant that is not a prefix is null. */
const parseAddressConstants = memoizeByIdentity((constants: readonly string[]) => constants.map(parsePrefix));

function compare(value: FieldValue, relation: string, constants: readonly string[]): Tristate {
  if (typeof value === "number")
    return anyTrue(constants, (one) => compareNumbers(value, relation, Number(one)));
  if (typeof value === "object" && "min" in value)
    return anyTrue(constants.map(Number), (number) =>
      number < value.min || number > value.max ? compareNumbers(value.min, relation, number) : null,
    );
  if (relation !== "==" || typeof value === "boolean") return anyTrue(constants, () => null);
  if (typeof value === "string") return parseStringConstants(constants).has(value);
  return anyTrue(parseAddressConstants(constants), (prefix) => prefix && prefixContains(prefix, value));
}

const parseStringConstants = memoizeByIdentity(
  (constants: readonly string[]) =>
    new Set(constants.map((one) => one.replace(/^"(.*)"$/, "$1").replace(/\\(.)/g, "$1"))),
);

function compareNumbers(value: number, relation: string, constant: number): Tristate {
  if (Number.isNaN(constant)) return null;
  return relation.includes(value === constant ? "=" : value < constant ? "<" : ">");
}
