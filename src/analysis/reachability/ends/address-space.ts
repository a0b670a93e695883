/** Determines which addresses of a network can belong to its hosts. */

import { networkKey } from "#core/model/index";
import type { Address, Prefix } from "#core/net/prefix";
import { formatPrefix, parseNetwork, toHostPrefix } from "#core/net/prefix";
import { getOrCreate } from "#core/util/maps";
import { encodeAddress, encodePrefix } from "../packets/encoding.ts";
import type { Interval } from "../packets/packet-space.ts";
import { Partition } from "../packets/partition.ts";

/**
 * The roles of a prefix, in ascending precedence.
 *
 * - `local`: a zone routes the prefix for itself, so it is not part of a default route.
 * - `reserved`: the prefix has no hosts, so it is not part of any network.
 * - `network`: the prefix is an end of paths, so it is not part of a less specific network.
 */
const ROLES = ["local", "reserved", "network"] as const;

interface PrefixNode {
  readonly prefix: Prefix;
  readonly role: (typeof ROLES)[number];
}

export const ALL_ADDRESSES = ["0.0.0.0/0", "::/0"].flatMap((text) => parseNetwork(text) ?? []);

/** The ranges that a default route covers, but that no router forwards to (RFC 6890). */
export const UNROUTABLE_PREFIXES = [
  "0.0.0.0/8",
  "127.0.0.0/8",
  "169.254.0.0/16",
  "224.0.0.0/4",
  "255.255.255.255",
  "::/16",
  "fe80::/10",
  "ff00::/8",
];

/** The prefixes of one group of routing domains. */
export class AddressSpace {
  readonly #nodes = new Map<string, PrefixNode>();
  readonly #partitions = new Map<number, Partition<PrefixNode | null>>();
  #reassigned: readonly { readonly address: Address; readonly network: string }[] = [];

  /** Sets the role of a prefix, unless it has a role of higher precedence. An invalid prefix is ignored. */
  setRole(text: string, role: PrefixNode["role"]): void {
    const key = this.#nodes.has(text) ? text : networkKey(text);
    const known = this.#nodes.get(key);
    const prefix = known?.prefix ?? parseNetwork(key);
    if (prefix === null || (known !== undefined && ROLES.indexOf(known.role) >= ROLES.indexOf(role))) return;
    this.#nodes.set(key, { prefix, role });
    if (prefix.length === 0 && role === "network")
      for (const unroutable of UNROUTABLE_PREFIXES) this.setRole(unroutable, "reserved");
  }

  /** Returns the canonical text of the prefix to which an address belongs, or "". All roles must have been set. */
  findPrefix(address: Address): string {
    const node = this.#getPartition(address.family).find(encodeAddress(address)).label;
    return node === null ? "" : formatPrefix(node.prefix);
  }

  /** Moves single addresses to the networks with the given canonical texts. All roles must have been set. */
  reassign(hosts: readonly { readonly address: Address; readonly network: string }[]): void {
    this.#reassigned = hosts;
    if (hosts.length > 0) this.#partitions.clear();
  }

  /** Lists the addresses of a network, given its canonical text. All roles must have been set. */
  listHostAddresses(key: string): Interval[] {
    const node = this.#nodes.get(key);
    if (node === undefined) return [];
    const { family } = node.prefix;
    const bounds = encodePrefix(node.prefix);
    // The first and the last address of a network do not belong to hosts.
    const margin = bounds.last - bounds.first > 1n ? 1n : 0n;
    return this.#getPartition(family)
      .getClass(node)
      .map(({ first, last }) => ({
        first: first === bounds.first ? first + margin : first,
        last: last === bounds.last ? last - margin : last,
      }))
      .filter(({ first, last }) => first <= last);
  }

  #getPartition(family: number): Partition<PrefixNode | null> {
    return getOrCreate(this.#partitions, family, () => this.#partition(family));
  }

  #partition(family: number): Partition<PrefixNode | null> {
    const nodes = [...this.#nodes.values()].filter(({ prefix }) => prefix.family === family);
    const hosts = this.#reassigned
      .filter(({ address }) => address.family === family)
      .map(({ address, network }) =>
        Object.assign(encodePrefix(toHostPrefix(address)), { label: this.#nodes.get(network) ?? null }),
      );
    return new Partition<PrefixNode | null>(
      [...nodes.map((node) => Object.assign(encodePrefix(node.prefix), { label: node })), ...hosts],
      null,
      (outer, inner) => (inner?.role === "local" && outer?.prefix.length !== 0 ? outer : inner),
    );
  }
}
