/** Divides requests into the classes that a list of ACLs or policies treats alike. */

import { evaluateNode, listComparedPrefixes, listOperands } from "#analysis/routing/match-expression";
import type { MatchNode, MatchTerm } from "#analysis/routing/match-parser";
import type { MatchRule } from "#analysis/routing/match-rules";
import type { LogicalPorts, TracePacket } from "#analysis/routing/packet";
import { buildMatchContext } from "#analysis/routing/packet";
import { PROTOCOL_FIELDS } from "#analysis/routing/router-decision";
import { listCandidateRules } from "#analysis/routing/rule-index";
import type { ZoneView } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { decodeService, divideServices, encodePrefix } from "./encoding.ts";
import type { PacketSet, PacketSpace, PacketValues } from "./packet-space.ts";
import { ALL_PACKETS, NO_PACKETS } from "./packet-space.ts";
import { SetTree } from "./set-tree.ts";

/** The requests for which a match is true, and those for which it is true or unknown. */
interface MatchedPackets {
  readonly certain: PacketSet;
  readonly possible: PacketSet;
}

/** A lookup in a list of rules. Only the direction, the address family and `header` of `packet` matter. */
interface RuleLookup {
  readonly view: ZoneView;
  readonly packet: TracePacket;
  readonly ports: LogicalPorts;
}

/** The requests that match, or may match, the rules with one priority and one effect. */
interface Outcome {
  readonly effect: string;
  readonly isCertain: boolean;
  readonly packets: PacketSet;
}

/** The rules of one priority. */
interface Level {
  readonly outcomes: SetTree<Outcome>;
  readonly byEffect: ReadonlyMap<string, readonly Outcome[]>;
  readonly matched: PacketSet;
  /** The requests that an earlier level matches. */
  readonly decided: PacketSet;
}

const getOutcomeKey = ({ effect, isCertain }: Outcome) => `${effect} ${isCertain}`;

/**
 * The classes of one list of rules. Two requests are in one class if the rules that they reach have the same outcomes.
 * Sets are built on demand, because an early rule often decides all traffic between zones.
 */
export class RuleClasses {
  readonly #space: PacketSpace;
  readonly #lookup: RuleLookup;
  readonly #rules: readonly MatchRule[];
  readonly #rulesByEffect: ReadonlyMap<string, readonly MatchRule[]>;
  readonly #rulesByPlace: ReadonlyMap<number, readonly MatchRule[]>;
  /** The values of `MatchRule.place` for which no `Level` was built yet, in reverse order of evaluation. */
  readonly #pending: number[];
  readonly #levels = new Map<number, Level>();
  #decided = NO_PACKETS;
  readonly #classes = new Map<string, PacketSet>();

  constructor(space: PacketSpace, rules: readonly MatchRule[], lookup: RuleLookup) {
    this.#space = space;
    this.#lookup = lookup;
    this.#rules = rules;
    this.#rulesByEffect = groupByKeys(rules, ({ effect }) => [effect]);
    this.#rulesByPlace = groupByKeys(rules, ({ place }) => [place]);
    this.#pending = [...this.#rulesByPlace.keys()].reverse();
  }

  /** Returns the class of a packet, which `values` encodes. */
  find(packet: TracePacket, values: PacketValues): PacketSet {
    const context = buildMatchContext(this.#lookup.view, packet, this.#lookup.ports);
    const own = new Map<string, Outcome>();
    for (const place of listPlaces(listCandidateRules(this.#rules, context))) {
      const found = this.#getLevel(place).outcomes.filter((set) => this.#space.contains(set, values));
      for (const outcome of found) own.set(getOutcomeKey(outcome), outcome);
      if (found.some(({ isCertain }) => isCertain)) break;
    }
    return getOrCreate(this.#classes, [...own.keys()].join(), () => this.#buildClass(own));
  }

  #buildClass(own: ReadonlyMap<string, Outcome>): PacketSet {
    const space = this.#space;
    let members = [...own.values()].reduce(
      (set, outcome) => space.intersect(set, this.#collect(outcome)),
      ALL_PACKETS,
    );
    let undecided = members;
    for (const place of this.#rulesByPlace.keys()) {
      if (undecided === NO_PACKETS) break;
      const { outcomes, matched } = this.#getLevel(place);
      for (const other of outcomes.filter((set) => space.intersect(undecided, set) !== NO_PACKETS))
        if (!own.has(getOutcomeKey(other)))
          members = space.subtract(members, space.intersect(undecided, other.packets));
      undecided = space.subtract(undecided, matched);
    }
    return members;
  }

  /** Returns the requests that have an outcome at any level that they reach. */
  #collect({ effect, isCertain }: Outcome): PacketSet {
    return listPlaces(this.#rulesByEffect.get(effect) ?? []).reduce((sum, place) => {
      const { byEffect, decided } = this.#getLevel(place);
      const outcome = byEffect.get(effect)?.find((candidate) => candidate.isCertain === isCertain);
      return this.#space.unite(sum, this.#space.subtract(outcome?.packets ?? NO_PACKETS, decided));
    }, NO_PACKETS);
  }

  /**
   * Returns the level for a `MatchRule.place`. Builds the earlier levels first, because it depends on them.
   */
  #getLevel(place: number): Level {
    for (;;) {
      const known = this.#levels.get(place);
      if (known !== undefined) return known;
      const next = this.#pending.pop() ?? place;
      const all = listOutcomes(this.#space, this.#rulesByPlace.get(next) ?? [], this.#lookup);
      const outcomes = new SetTree(this.#space, all);
      const certain = all.filter(({ isCertain }) => isCertain);
      const matched = (certain.length === all.length ? outcomes : new SetTree(this.#space, certain)).union;
      const byEffect = groupByKeys(all, ({ effect }) => [effect]);
      this.#levels.set(next, { outcomes, byEffect, matched, decided: this.#decided });
      this.#decided = this.#space.unite(this.#decided, matched);
    }
  }
}

function listPlaces(rules: readonly MatchRule[]): number[] {
  return [...new Set(rules.map(({ place }) => place))];
}

function listOutcomes(space: PacketSpace, rules: readonly MatchRule[], lookup: RuleLookup): Outcome[] {
  return [...groupByKeys(rules, ({ effect }) => [effect])].flatMap(([effect, own]) => {
    const matchAny = (some: readonly MatchRule[]) =>
      matchNode(space, { kind: "or", operands: some.map(({ parsed }) => parsed.root) }, lookup);
    const installed = own.filter(({ parsed }) => parsed.error === null);
    const all = matchAny(own);
    const { certain } = installed.length === own.length ? all : matchAny(installed);
    return [
      { effect, isCertain: true, packets: certain },
      { effect, isCertain: false, packets: space.subtract(all.possible, certain) },
    ].filter(({ packets }) => packets !== NO_PACKETS);
  });
}

function matchNode(space: PacketSpace, node: MatchNode, lookup: RuleLookup): MatchedPackets {
  if (node.kind === "term") return matchTerm(space, node, node, lookup);
  if (node.kind === "not") return matchTerm(space, node, node.operand, lookup);
  const operation = node.kind === "and" ? "intersect" : "unite";
  let certain = node.kind === "and" ? ALL_PACKETS : NO_PACKETS;
  let possible = certain;
  for (const operand of node.operands) {
    const next = matchNode(space, operand, lookup);
    certain = space[operation](certain, next.certain);
    possible = space[operation](possible, next.possible);
    // Most ACLs start with a test for other ports.
    if (node.kind === "and" && possible === NO_PACKETS) break;
  }
  return { certain, possible };
}

function negate(space: PacketSpace, { certain, possible }: MatchedPackets): MatchedPackets {
  return { certain: space.subtract(ALL_PACKETS, possible), possible: space.subtract(ALL_PACKETS, certain) };
}

/** @param node the term or its negation */
function matchTerm(
  space: PacketSpace,
  node: MatchNode,
  term: MatchTerm,
  { view, packet, ports }: RuleLookup,
): MatchedPackets {
  const { field, relation } = term;
  const { family } = packet.source;
  const context = buildMatchContext(view, packet, ports);
  const isSource = field === `ip${family}.src`;
  if ((isSource || field === `ip${family}.dst`) && (relation === "==" || relation === "!=")) {
    const prefixes = listComparedPrefixes(term, context);
    const intervals = prefixes.flatMap((prefix) => (prefix?.family === family ? encodePrefix(prefix) : []));
    const certain = space.fromIntervals(isSource === packet.isReply ? "server" : "client", intervals);
    const equal = { certain, possible: prefixes.includes(null) ? ALL_PACKETS : certain };
    return (relation === "==") === (node === term) ? equal : negate(space, equal);
  }
  if (!PROTOCOL_FIELDS.test(field)) {
    const truth = evaluateNode(node, context);
    return {
      certain: truth === true ? ALL_PACKETS : NO_PACKETS,
      possible: truth === false ? NO_PACKETS : ALL_PACKETS,
    };
  }
  // The result can change only at the constants, so one packet stands for each interval between them.
  const byTruth = groupByKeys(divideServices(listOperands(term, context).flat().map(Number)), ({ first }) => [
    evaluateNode(node, buildMatchContext(view, { ...packet, service: decodeService(first) }, ports)),
  ]);
  const certain = space.fromIntervals("service", byTruth.get(true) ?? []);
  return { certain, possible: space.unite(certain, space.fromIntervals("service", byTruth.get(null) ?? [])) };
}
