/** Indexes ACLs and policies by the addresses that they require. A router can have several policies for each node. */

import type { Address, Prefix } from "#core/net/prefix";
import { groupByKeys } from "#core/util/group-by";
import type { MatchContext } from "./match-expression.ts";
import { listComparedPrefixes } from "./match-expression.ts";
import type { MatchNode, ParsedMatch } from "./match-parser.ts";
import { indexPrefixGroups } from "./traffic-sources.ts";

interface ParsedRule {
  readonly parsed: ParsedMatch;
}

/** The rules that require an address in one field. The field is empty for the rules that require none. */
interface FieldIndex {
  readonly field: string;
  readonly positions: readonly number[];
  readonly find: (address: Address) => number[];
}

const indexes = new WeakMap<readonly ParsedRule[], readonly FieldIndex[]>();

/**
 * Omits rules that are false for the addresses of a packet, and keeps the order of the others.
 * @param rules must be a new list whenever an address set has changed
 */
export function listCandidateRules<R extends ParsedRule>(rules: readonly R[], context: MatchContext): R[] {
  const index = indexes.get(rules) ?? buildIndex(rules, context);
  indexes.set(rules, index);
  const found = index.flatMap(({ field, positions, find }) => {
    const [protocol = ""] = field.split(".");
    if (context.fields.get(protocol) === false) return [];
    const value = context.fields.get(field);
    return typeof value === "object" && "words" in value ? find(value) : positions;
  });
  return [...new Set(found)].sort((left, right) => left - right).flatMap((position) => rules[position] ?? []);
}

function buildIndex(rules: readonly ParsedRule[], context: MatchContext): FieldIndex[] {
  const required = rules.map(({ parsed }) => listRequirements(parsed.root, context)[0]);
  return [...groupByKeys(required.keys(), (i) => [required[i]?.field ?? ""])].map(([field, positions]) => ({
    field,
    positions,
    find: indexPrefixGroups(
      required.map((requirement) => (requirement?.field === field ? requirement.prefixes : [])),
    ),
  }));
}

/** Lists the fields that must be within known prefixes. */
function listRequirements(node: MatchNode, context: MatchContext): { field: string; prefixes: Prefix[] }[] {
  if (node.kind === "and") return node.operands.flatMap((operand) => listRequirements(operand, context));
  if (node.kind !== "term" || node.relation !== "==" || !/^ip[46]\.(?:src|dst)$/.test(node.field)) return [];
  const prefixes = listComparedPrefixes(node, context);
  return prefixes.every((prefix) => prefix !== null) ? [{ field: node.field, prefixes }] : [];
}
