/**
 * Partitions addresses into classes that all rules treat alike. This is the equivalence class method of network
 * verification (Yang and Lam, "Real-time Verification of Network Properties using Atomic Predicates", 2013).
 */

import { groupByKeys, networkKey } from "#core/model/index";
import type { Address, Prefix } from "#core/net/prefix";
import { compareAddresses, formatPrefix, parseNetwork, prefixContains } from "#core/net/prefix";

/** The addresses of a prefix that are in no more specific prefix. */
export interface AddressRange {
  /** The canonical prefix of the most specific network that contains the range; null if there is none. */
  readonly network: string | null;
  /** Equal for the ranges that match the same rules. */
  readonly signature: number;
  readonly prefix: Prefix;
  /** The more specific prefixes, which are disjoint and in address order. */
  readonly subnets: Prefix[];
  readonly role: PrefixRole;
}

/** All values of `PrefixRole`, in ascending precedence. */
const ROLES = ["rule", "local", "reserved", "shadowed", "network"] as const;

/**
 * - `rule`: the prefix is part of the network that contains it.
 * - `local`: a zone routes the prefix for itself, so it is not part of a default route.
 * - `reserved`: the prefix has no hosts, so it is not part of any network.
 * - `shadowed`: another zone uses the address as a VIP, but it remains part of the network that contains it.
 * - `network`: the prefix is an end of paths.
 */
type PrefixRole = (typeof ROLES)[number];

interface PrefixNode {
  /** The canonical text of `prefix`. */
  readonly key: string;
  readonly prefix: Prefix;
  /** The rules that name this prefix, as numbers from `AddressSpace.intern`. */
  readonly rules: number[];
  role: PrefixRole;
}

/** The first addresses to try in a default route. They are reserved for tests (RFC 2544, RFC 3849). */
const TEST_ADDRESSES = { 4: 0xc6120002n, 6: (0x20010db8ffffn << 80n) + 2n } as const;

/** The prefixes that the rules of one routing domain name. */
export class AddressSpace {
  readonly #nodes = new Map<string, PrefixNode>();
  readonly #numbers = new Map<string, number>();
  /** Whether any rule depends on the length of a route's prefix. */
  #isLengthRelevant = false;

  /** Returns a number that is equal for equal texts. */
  intern(text: string): number {
    const known = this.#numbers.get(text);
    if (known !== undefined) return known;
    return this.#numbers.set(text, this.#numbers.size).size - 1;
  }

  /**
   * Records that a rule applies to a prefix. An invalid prefix is ignored.
   * @param rule the number of a description of the rule's effect, without the prefix
   */
  addRule(prefix: string | Prefix, rule: number): void {
    this.#getNode(prefix)?.rules.push(rule);
  }

  /** Makes prefixes of different lengths distinct, as they are for route filters and next to src-ip routes. */
  distinguishLengths(): void {
    this.#isLengthRelevant = true;
  }

  /** Sets the role of a prefix, unless it has a role of higher precedence. */
  setRole(prefix: string | Prefix, role: PrefixRole): void {
    const node = this.#getNode(prefix);
    if (node !== undefined && ROLES.indexOf(role) > ROLES.indexOf(node.role)) node.role = role;
  }

  /** Returns the ranges of each network that have an address, in address order. */
  groupRanges(): Map<string, AddressRange[]> {
    const sorted = [...this.#nodes.values()].sort(
      (a, b) => compareAddresses(a.prefix, b.prefix) || a.prefix.length - b.prefix.length,
    );
    const ancestors: AddressRange[] = [];
    const ranges = sorted.map(({ key, prefix, rules, role }): AddressRange => {
      let parent = ancestors.at(-1);
      for (; parent !== undefined && !prefixContains(parent.prefix, prefix); parent = ancestors.at(-1))
        ancestors.pop();
      parent?.subnets.push(prefix);
      const length = this.#isLengthRelevant ? prefix.length : "";
      const inherited = parent?.signature ?? -prefix.family;
      const own = rules.sort((a, b) => a - b).join();
      const signature = own === "" ? inherited : this.intern(`${inherited}/${length}/${own}`);
      const outer = parent?.network ?? null;
      const isExcluded = role === "reserved" || (role === "local" && outer?.endsWith("/0") === true);
      const network = role === "network" ? key : isExcluded ? null : outer;
      const range = { network, signature, prefix, subnets: [], role };
      ancestors.push(range);
      return range;
    });
    return groupByKeys(ranges, (range) =>
      range.network === null || (range.subnets.length > 0 && findAddress(range) === null)
        ? []
        : [range.network],
    );
  }

  #getNode(value: string | Prefix): PrefixNode | undefined {
    const text = typeof value === "string" ? value : formatPrefix(value);
    // Most rules have the canonical text.
    const known = this.#nodes.get(text);
    if (known !== undefined) return known;
    const prefix = parseNetwork(text);
    if (prefix === null) return undefined;
    const key = networkKey(text);
    const node = this.#nodes.get(key) ?? { key, prefix, rules: [], role: "rule" };
    this.#nodes.set(key, node);
    return node;
  }
}

/** Returns an address of a range, or null if its subnets leave none. */
export function findAddress({ prefix, subnets, role }: AddressRange): Address | null {
  const [first, last] = getBounds(prefix);
  // The first and the last address of a network do not belong to hosts. The first address of any other prefix may
  // be that of its network, so it is the last choice.
  const margin = role === "network" && last - first > 1n ? 1n : 0n;
  const starts = [
    ...(prefix.length === 0 ? [TEST_ADDRESSES[prefix.family]] : []),
    first + 1n,
    first + margin,
  ];
  for (let candidate of starts) {
    for (const [from, to] of subnets.map(getBounds))
      if (from <= candidate && candidate <= to) candidate = to + 1n;
    if (candidate > last - margin) continue;
    const words = prefix.words.map((_, i, all) =>
      Number(BigInt.asUintN(32, candidate >> BigInt(32 * (all.length - 1 - i)))),
    );
    return { family: prefix.family, words };
  }
  return null;
}

function getBounds({ words, length }: Prefix): [bigint, bigint] {
  const first = words.reduce((value, word) => (value << 32n) | BigInt(word), 0n);
  return [first, first + (1n << BigInt(words.length * 32 - length)) - 1n];
}
