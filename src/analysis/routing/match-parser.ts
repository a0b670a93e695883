/** Parses OVN match expressions (ovn-sb(5), Logical_Flow.match), and detects those that OVN rejects. */

import { findMatchField, measureConstant } from "./match-fields.ts";
import { tokenizeMatch } from "./match-tokens.ts";

/** A comparison of a field with constants. `relation` is empty for a bare field such as `ip4`, and for a constant. */
export interface MatchTerm {
  readonly kind: "term";
  readonly field: string;
  readonly relation: string;
  readonly constants: readonly string[];
}

/** As in OVN, a negation applies to single terms, so that it does not affect their prerequisites. */
export type MatchNode =
  | MatchTerm
  | { readonly kind: "not"; readonly operand: MatchTerm }
  | { readonly kind: "and" | "or"; readonly operands: readonly MatchNode[] };

/** A parsed match expression. */
export interface ParsedMatch {
  readonly root: MatchNode;
  /** The address sets (`$NAME`) and port groups (`@NAME`), with the fields that are compared with them. */
  readonly sets: readonly { readonly name: string; readonly field: string }[];
  /** The reason why OVN rejects the expression; null if none is known. */
  readonly error: string | null;
}

export const UNKNOWN_TERM: MatchTerm = { kind: "term", field: "", relation: "", constants: [] };

/** OVN's limit. It also bounds the recursion of the parser, and of every function that walks a `MatchNode`. */
const MAX_PARENTHESES_DEPTH = 100;
const DEPTH_MESSAGE = `parentheses are nested more than ${MAX_PARENTHESES_DEPTH} levels deep`;

/**
 * Parses an expression. A valid term that cannot be evaluated, such as a function, is unknown for every packet.
 * An expression that is nested too deeply matches no packet, because no release of OVN installs it.
 * @param isEnclosed whether ovn-northd puts the expression in parentheses, as it does for ACLs and NAT rules
 */
export function parseMatch(match: string, isEnclosed = false): ParsedMatch {
  const tokens = tokenizeMatch(match);
  // Each chassis replaces a template variable with its own text before it parses the expression.
  if (tokens.includes("^")) return { root: UNKNOWN_TERM, sets: [], error: null };
  try {
    return new MatchParser(tokens, isEnclosed).parse();
  } catch (error) {
    if (!(error instanceof MatchSyntaxError)) throw error;
    const root = error instanceof MatchDepthError ? { ...UNKNOWN_TERM, field: "0" } : UNKNOWN_TERM;
    return { root, sets: [], error: error.message };
  }
}

export function listTerms(node: MatchNode): MatchTerm[] {
  if (node.kind === "term") return [node];
  return node.kind === "not" ? [node.operand] : node.operands.flatMap(listTerms);
}

function combine(kind: "and" | "or", operands: readonly MatchNode[]): MatchNode {
  const [first] = operands;
  return first !== undefined && operands.length === 1 ? first : { kind, operands };
}

function negate(node: MatchNode): MatchNode {
  if (node.kind === "term") return { kind: "not", operand: node };
  if (node.kind === "not") return node.operand;
  return { kind: node.kind === "and" ? "or" : "and", operands: node.operands.map(negate) };
}

export function isSetName(token: string): boolean {
  return /^[$@]./.test(token);
}

const RELATION_PATTERN = /^(?:[=!<>]=|[<>])$/;
const IDENTIFIER_PATTERN = /^[a-z_][\w.]*$/i;

class MatchSyntaxError extends Error {
  override readonly name: string = "MatchSyntaxError";
}

class MatchDepthError extends MatchSyntaxError {
  override readonly name = "MatchDepthError";
}

class MatchParser {
  readonly #tokens: readonly string[];
  readonly #isEnclosed: boolean;
  readonly #sets: ParsedMatch["sets"][number][] = [];
  #position = 0;
  /** The number of open parentheses. */
  #depth = 0;
  /** Whether the current term is inside an odd number of `!` operators. */
  #isNegated = false;
  /** The first error after which the structure of the expression is still clear. */
  #error: string | null = null;

  constructor(tokens: readonly string[], isEnclosed: boolean) {
    this.#tokens = tokens;
    this.#isEnclosed = isEnclosed;
  }

  parse(): ParsedMatch {
    const root = this.#parseList();
    if (this.#next !== "") this.#fail("&& or ||");
    return { root, sets: this.#sets, error: this.#error };
  }

  /** The next token; empty at the end. */
  get #next(): string {
    return this.#tokens[this.#position] ?? "";
  }

  /** A list with both operators is invalid. It is parsed as alternatives, so that its length adds no depth. */
  #parseList(): MatchNode {
    const alternatives: MatchNode[] = [];
    let hasConjunction = false;
    do {
      const operands = [this.#parseNegation()];
      while (this.#accept("&&")) operands.push(this.#parseNegation());
      hasConjunction ||= operands.length > 1;
      alternatives.push(combine("and", operands));
      if (hasConjunction && alternatives.length > 1)
        this.#error ??= "&& and || need parentheses when they are used together";
    } while (this.#accept("||"));
    return combine("or", alternatives);
  }

  #parseParentheses(): MatchNode {
    if (++this.#depth > MAX_PARENTHESES_DEPTH) throw new MatchDepthError(DEPTH_MESSAGE);
    // Such a rule is only uncertain, because OVN 23.03 adds no parentheses to some ACLs.
    if (this.#isEnclosed && this.#depth === MAX_PARENTHESES_DEPTH)
      this.#error ??= `${DEPTH_MESSAGE}, including the level that ovn-northd adds`;
    const node = this.#parseList();
    if (!this.#accept(")")) this.#fail(")");
    this.#depth--;
    return node;
  }

  #parseNegation(): MatchNode {
    if (!this.#accept("!")) return this.#parseTerm();
    const hasParentheses = this.#next === "(";
    this.#isNegated = !this.#isNegated;
    const operand = this.#parseTerm();
    this.#isNegated = !this.#isNegated;
    if (!hasParentheses && operand.kind === "term" && operand.relation !== "")
      this.#error ??= "a comparison after ! needs parentheses";
    return negate(operand);
  }

  #parseTerm(): MatchNode {
    if (this.#accept("(")) return this.#parseParentheses();
    if (!IDENTIFIER_PATTERN.test(this.#next)) return this.#parseLeadingConstant();
    const field = this.#parseField();
    if (this.#accept("(")) {
      this.#parseConstant();
      if (!this.#accept(")")) this.#fail(")");
      return UNKNOWN_TERM;
    }
    const relation = RELATION_PATTERN.test(this.#next) ? this.#take() : "";
    return this.#check({ kind: "term", field, relation, constants: relation ? this.#parseConstants() : [] });
  }

  /** Parses `0`, `1`, and comparisons that start with a constant, such as `80 == tcp.dst` and `0 < tcp.dst < 9`. */
  #parseLeadingConstant(): MatchNode {
    const constants = this.#parseConstants();
    if (!RELATION_PATTERN.test(this.#next)) {
      const field = constants.join();
      return field === "0" || field === "1" ? { ...UNKNOWN_TERM, field } : this.#fail("a comparison");
    }
    const relation = this.#take();
    const mirrored = relation.replace(/[<>]/, (sign) => (sign === "<" ? ">" : "<"));
    const term = this.#check({ kind: "term", field: this.#parseField(), relation: mirrored, constants });
    if (!RELATION_PATTERN.test(this.#next)) return term;
    const upper = this.#check({ ...term, relation: this.#take(), constants: this.#parseConstants() });
    if (!/^[<>]/.test(relation) || relation[0] !== upper.relation[0])
      this.#error ??= "a range must have the form x < field < y or x > field > y";
    return { kind: "and", operands: [term, upper] };
  }

  /** Parses a name, with its bit range if it has one. */
  #parseField(): string {
    const name = IDENTIFIER_PATTERN.test(this.#next) ? this.#take() : this.#fail("a field name");
    return this.#next.startsWith("[") ? name + this.#take() : name;
  }

  /** Parses one constant, or a set of constants in braces. */
  #parseConstants(): string[] {
    if (!this.#accept("{")) return [this.#parseConstant()];
    const constants: string[] = [];
    do {
      constants.push(this.#parseConstant());
      this.#accept(",");
    } while (!this.#accept("}"));
    return constants;
  }

  #parseConstant(): string {
    const token = this.#next;
    const isValid = /^".*"$/s.test(token) || isSetName(token) || measureConstant(token) !== null;
    return isValid ? this.#take() : this.#fail("a number, an address or a quoted string");
  }

  #check(term: MatchTerm): MatchTerm {
    for (const name of term.constants.filter(isSetName)) this.#sets.push({ name, field: term.field });
    this.#error ??= findTermError(term, this.#isNegated);
    return term;
  }

  #take(): string {
    return this.#tokens[this.#position++] ?? "";
  }

  #accept(token: string): boolean {
    if (this.#next !== token) return false;
    this.#position++;
    return true;
  }

  #fail(expected: string): never {
    throw new MatchSyntaxError(
      `expected ${expected} at ${this.#next === "" ? "the end" : `"${this.#next}"`}`,
    );
  }
}

function findTermError({ field, relation, constants }: MatchTerm, isNegated: boolean): string | null {
  const [name = "", bitRange] = field.split("[");
  const definition = findMatchField(name);
  if (definition === undefined) return `${name} is not a field`;
  const { bits, isNominal } = definition;
  const misfit = constants.find((constant) => !fitsField(constant, bits));
  if (misfit !== undefined) return `${field} cannot be compared with ${misfit}`;
  if (relation === "" && bits !== 1 && bits !== Number.POSITIVE_INFINITY && bitRange === undefined)
    return `${field} needs a comparison`;
  const isOrdering = /^[<>]/.test(relation);
  if (isOrdering && (constants.length > 1 || constants.some((constant) => constant.includes("/"))))
    return `${relation} needs one constant without a mask`;
  if (!isNominal) return null;
  const isEquality = (relation !== "!=") !== isNegated;
  const isPositive = bits === 1 && constants.includes("0") ? !isEquality : isEquality;
  if (isPositive && !isOrdering) return null;
  return bits === 1 ? `${field} cannot be negated` : `${field} can be tested only for equality`;
}

function fitsField(constant: string, bits: number | null): boolean {
  if (bits === Number.POSITIVE_INFINITY) return true;
  if (constant.startsWith('"') || constant.startsWith("@")) return bits === null;
  return bits !== null && (measureConstant(constant) ?? 0) <= bits;
}
