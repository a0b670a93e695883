/**
 * Evaluates OVN match expressions (ovn-sb(5), Logical_Flow.match) for a partially known packet, with
 * three-valued logic: true, false, or null for unknown.
 */
import type { Address } from "#core/net/prefix";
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

/** @example evaluateMatch("ip4.dst == 10.0.0.0/8 && tcp", context) */
export function evaluateMatch(match: string, context: MatchContext): Tristate {
  const text = match.replace(STRING_OR_COMMENT_PATTERN, (found) => (found.startsWith('"') ? found : " "));
  const tokens = text.match(TOKEN_PATTERN) ?? [];
  // Any text between tokens, other than whitespace, is unsupported syntax.
  if (text.replace(TOKEN_PATTERN, "").trim() !== "") return null;
  const evaluator = new MatchEvaluator(tokens, context);
  const truth = evaluator.parseOr();
  if (!evaluator.isAtEnd) return null;
  return evaluator.isInvalid ? false : truth;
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
function anyTrue(truths: readonly Tristate[]): Tristate {
  return truths.includes(true) ? true : truths.includes(null) ? null : false;
}

class MatchEvaluator {
  readonly #tokens: readonly string[];
  readonly #context: MatchContext;
  #position = 0;
  /** Whether the current term is inside an odd number of `!` operators. */
  #isNegated = false;
  #isInvalid = false;

  constructor(tokens: readonly string[], context: MatchContext) {
    this.#tokens = tokens;
    this.#context = context;
  }

  get isAtEnd(): boolean {
    return this.#position === this.#tokens.length;
  }

  /** Whether OVN would reject the expression. */
  get isInvalid(): boolean {
    return this.#isInvalid;
  }

  parseOr(): Tristate {
    const truths = [this.#parseAnd()];
    while (this.#accept("||")) truths.push(this.#parseAnd());
    return anyTrue(truths);
  }

  #parseAnd(): Tristate {
    const truths = [this.#parseTerm()];
    while (this.#accept("&&")) truths.push(this.#parseTerm());
    return not(anyTrue(truths.map(not)));
  }

  #parseTerm(): Tristate {
    if (this.#accept("!")) {
      this.#isNegated = !this.#isNegated;
      const truth = not(this.#parseTerm());
      this.#isNegated = !this.#isNegated;
      return truth;
    }
    if (this.#accept("(")) {
      const truth = this.parseOr();
      // If the closing parenthesis is missing, move past the end of the input. `isAtEnd` then stays false, so
      // the expression evaluates to unknown.
      if (!this.#accept(")")) this.#position = Number.POSITIVE_INFINITY;
      return truth;
    }
    const [left = "", ...others] = this.#parseOperand();
    const relation = this.#tokens[this.#position] ?? "";
    if (!RELATION_PATTERN.test(relation)) {
      if (NOMINAL_PREDICATES.has(left) && this.#isNegated) this.#isInvalid = true;
      return others.length > 0 ? null : this.#evaluatePredicate(left);
    }
    this.#position++;
    const right = this.#parseOperand();
    if (!this.#isValidRelation(left, relation, right)) this.#isInvalid = true;
    if (right.some((one) => /^[$@]/.test(one) && this.#context.isMissingSet?.(one))) this.#isInvalid = true;
    // Rare forms such as `0 < ip.ttl < 9` and `{1, 2} == ip.ttl` evaluate to unknown.
    if (!RELATION_PATTERN.test(this.#tokens[this.#position] ?? "") && others.length === 0)
      return this.#compare(left, relation, right);
    while (RELATION_PATTERN.test(this.#tokens[this.#position] ?? "")) {
      this.#position++;
      this.#parseOperand();
    }
    return null;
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
    while (!this.isAtEnd && !this.#accept("}")) {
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

  /** Evaluates a bare field such as `ip4`, or a constant. */
  #evaluatePredicate(token: string): Tristate {
    if (token === "1" || token === "0") return token === "1";
    const value = this.#context.fields.get(token);
    return typeof value === "boolean" ? value : this.#lacksField(token) ? false : null;
  }

  /** Whether the field belongs to a protocol that the packet does not use. */
  #lacksField(field: string): boolean {
    return this.#context.fields.get(field.split(".")[0] ?? "") === false;
  }

  #compare(field: string, relation: string, constants: readonly string[]): Tristate {
    if (this.#lacksField(field)) return false;
    const value = this.#context.fields.get(field);
    if (value === undefined) return null;
    const truths = constants.flatMap((constant): Tristate[] => {
      if (!/^[$@]/.test(constant)) return [this.#compareConstant(value, relation, constant)];
      return (
        this.#context.resolveSet(constant)?.map((one) => this.#compareConstant(value, relation, one)) ?? [
          null,
        ]
      );
    });
    // A comparison such as `field != {a, b}` is true only if the field differs from every element of the set.
    return relation === "!=" ? not(anyTrue(truths.map(not))) : anyTrue(truths);
  }

  #compareConstant(value: FieldValue, relation: string, constant: string): Tristate {
    if (relation === "!=") return not(this.#compareConstant(value, "==", constant));
    if (typeof value === "number") {
      const number = Number(constant);
      if (Number.isNaN(number)) return null;
      const order = Math.sign(value - number);
      return (
        { "==": [0], "<": [-1], ">": [1], "<=": [-1, 0], ">=": [0, 1] }[relation]?.includes(order) ?? null
      );
    }
    if (typeof value === "object" && "min" in value) {
      const number = Number(constant);
      const isOutside = number < value.min || number > value.max;
      return isOutside ? this.#compareConstant(value.min, relation, constant) : null;
    }
    if (relation !== "==") return null;
    if (typeof value === "string")
      return value === constant.replace(/^"(.*)"$/, "$1").replace(/\\(.)/g, "$1");
    if (typeof value === "boolean") return null;
    const prefix = parsePrefix(constant);
    return prefix === null ? null : prefixContains(prefix, value);
  }
}
