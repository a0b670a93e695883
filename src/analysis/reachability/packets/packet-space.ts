/**
 * Sets of requests as binary decision diagrams (Bryant, "Graph-Based Algorithms for Boolean Function Manipulation",
 * 1986). The cost of an operation follows the parts in which two sets differ, not the number of their elements.
 */
import { getOrCreate } from "#core/util/maps";

/** The fields of a request, in the order of their bits. See `encodeService` for the last one. */
export const PACKET_FIELDS = ["client", "server", "service"] as const;

export type PacketField = (typeof PACKET_FIELDS)[number];

/** One request. */
export type PacketValues = Readonly<Record<PacketField, bigint>>;

/** A range of values of one field. Both bounds are inclusive. */
export interface Interval {
  readonly first: bigint;
  readonly last: bigint;
}

/** A set of requests. Equal sets of one `PacketSpace` are the same object. */
export class PacketSet {
  readonly id: number;
  /** The position of the first bit that the set depends on. */
  readonly bit: number;
  /** The sets for the two values of that bit. */
  readonly low: PacketSet;
  readonly high: PacketSet;

  constructor(id: number, bit = MAX_BITS, low?: PacketSet, high?: PacketSet) {
    this.id = id;
    this.bit = bit;
    this.low = low ?? this;
    this.high = high ?? this;
  }
}

const SERVICE_BITS = 18;
const MAX_BITS = 2 * 128 + SERVICE_BITS;
/** The initial size of the hash tables, a power of two. Most spaces stay almost empty. */
const INITIAL_SLOTS = 16;

export const NO_PACKETS = new PacketSet(0);
export const ALL_PACKETS = new PacketSet(1);

const OPERATION_CODES = { intersect: 1, unite: 2, subtract: 3 } as const;
/** A cached result consists of the code of the operation, and the IDs of both operands and of the result. */
const WORDS_PER_RESULT = 4;

/** Mixes three integers with odd multipliers. A `Map` with a combined key is several times slower. */
function hash(a: number, b: number, c: number): number {
  const sum = (Math.imul(a, 0x9e3779b1) + Math.imul(b, 0x85ebca6b) + Math.imul(c, 0xc2b2ae35)) | 0;
  return sum ^ (sum >>> 15);
}

/** The sets of requests of one address family. */
export class PacketSpace {
  readonly #fields: Readonly<Record<PacketField, { readonly start: number; readonly end: number }>>;
  /** All sets, by ID. */
  readonly #sets = [NO_PACKETS, ALL_PACKETS];
  /** A hash table of IDs with linear probing, which is at most half full. 0 marks a free slot. */
  #slots = new Int32Array(INITIAL_SLOTS);
  /** A direct-mapped cache of the results of operations. */
  #results = new Int32Array(INITIAL_SLOTS);

  constructor(family: 4 | 6) {
    const bits = family === 4 ? 32 : 128;
    this.#fields = {
      client: { start: 0, end: bits },
      server: { start: bits, end: 2 * bits },
      service: { start: 2 * bits, end: 2 * bits + SERVICE_BITS },
    };
  }

  /** The number of sets that were created. They are released only together with the space. */
  get size(): number {
    return this.#sets.length;
  }

  /** Returns the requests whose field is in one of the intervals. */
  fromIntervals(field: PacketField, intervals: readonly Interval[]): PacketSet {
    const { start, end } = this.#fields[field];
    const sorted = intervals.toSorted((left, right) => Number(left.first - right.first));
    let next = 0;
    const build = (bit: number, first: bigint, last: bigint): PacketSet => {
      while ((sorted[next]?.last ?? first) < first) next++;
      const interval = sorted[next];
      if (interval === undefined || interval.first > last) return NO_PACKETS;
      if (interval.first <= first && last <= interval.last) return ALL_PACKETS;
      const middle = (first + last) >> 1n;
      return this.#create(bit, build(bit + 1, first, middle), build(bit + 1, middle + 1n, last));
    };
    return build(start, 0n, (1n << BigInt(end - start)) - 1n);
  }

  intersect(a: PacketSet, b: PacketSet): PacketSet {
    if (a === b || a === NO_PACKETS || b === ALL_PACKETS) return a;
    return b === NO_PACKETS || a === ALL_PACKETS ? b : this.#apply("intersect", a, b);
  }

  unite(a: PacketSet, b: PacketSet): PacketSet {
    if (a === b || a === ALL_PACKETS || b === NO_PACKETS) return a;
    return b === ALL_PACKETS || a === NO_PACKETS ? b : this.#apply("unite", a, b);
  }

  subtract(a: PacketSet, b: PacketSet): PacketSet {
    if (a === b || a === NO_PACKETS || b === ALL_PACKETS) return NO_PACKETS;
    return b === NO_PACKETS ? a : this.#apply("subtract", a, b);
  }

  /**
   * Checks whether a set has a request in `range`, which must be a result of `fromIntervals`. It follows the prefixes
   * of the range, so it needs neither new sets nor the cache of results.
   */
  overlapsRange(set: PacketSet, range: PacketSet): boolean {
    if (set === NO_PACKETS || range === NO_PACKETS) return false;
    if (set === ALL_PACKETS || range === ALL_PACKETS) return true;
    const bit = Math.min(set.bit, range.bit);
    return (
      this.overlapsRange(set.bit === bit ? set.low : set, range.bit === bit ? range.low : range) ||
      this.overlapsRange(set.bit === bit ? set.high : set, range.bit === bit ? range.high : range)
    );
  }

  contains(set: PacketSet, values: PacketValues): boolean {
    return (
      PACKET_FIELDS.reduce((rest, field) => this.substitute(rest, field, values[field]), set) === ALL_PACKETS
    );
  }

  /** Returns the requests that would be in a set if a field were replaced with a value. */
  substitute(set: PacketSet, field: PacketField, value: bigint): PacketSet {
    const { start, end } = this.#fields[field];
    const known = new Map<PacketSet, PacketSet>();
    const visit = (node: PacketSet): PacketSet => {
      const { bit, low, high } = node;
      if (bit >= end) return node;
      if (bit >= start) return visit((value >> BigInt(end - 1 - bit)) & 1n ? high : low);
      return getOrCreate(known, node, () => this.#create(bit, visit(low), visit(high)));
    };
    return visit(set);
  }

  /**
   * Restricts a field of a set to the intervals, and then removes the field (existential quantification). For
   * `client`, the result has each server and service that the set contains for at least one client in the
   * intervals.
   *
   * The set must not depend on the fields that precede `field` in `PACKET_FIELDS`.
   */
  project(set: PacketSet, field: PacketField, intervals: readonly Interval[]): PacketSet {
    const { start, end } = this.#fields[field];
    const known = new Map<PacketSet, PacketSet>();
    const visitAll = (node: PacketSet): PacketSet =>
      node.bit >= end
        ? node
        : getOrCreate(known, node, () => this.unite(visitAll(node.low), visitAll(node.high)));
    const visit = (
      node: PacketSet,
      bit: number,
      first: bigint,
      last: bigint,
      within: Interval,
    ): PacketSet => {
      if (within.last < first || within.first > last) return NO_PACKETS;
      if (node.bit >= end || (within.first <= first && last <= within.last)) return visitAll(node);
      const middle = (first + last) >> 1n;
      return this.unite(
        visit(node.bit === bit ? node.low : node, bit + 1, first, middle, within),
        visit(node.bit === bit ? node.high : node, bit + 1, middle + 1n, last, within),
      );
    };
    const last = (1n << BigInt(end - start)) - 1n;
    return intervals.reduce(
      (sum, interval) => this.unite(sum, visit(set, start, 0n, last, interval)),
      NO_PACKETS,
    );
  }

  /**
   * Picks one request from a set, which must not be empty. Each field in turn gets the first of its
   * `preferred` values that the set allows, or else the lowest allowed value.
   */
  pick(set: PacketSet, preferred: Readonly<Record<PacketField, readonly bigint[]>>): PacketValues {
    const values = { client: 0n, server: 0n, service: 0n };
    let rest = set;
    for (const field of PACKET_FIELDS) {
      const { end } = this.#fields[field];
      let lowest = 0n;
      for (let node = rest; node.bit < end; node = node.low === NO_PACKETS ? node.high : node.low)
        if (node.low === NO_PACKETS) lowest |= 1n << BigInt(end - 1 - node.bit);
      values[field] =
        preferred[field].find((candidate) => this.substitute(rest, field, candidate) !== NO_PACKETS) ??
        lowest;
      rest = this.substitute(rest, field, values[field]);
    }
    return values;
  }

  #apply(operation: keyof typeof OPERATION_CODES, a: PacketSet, b: PacketSet): PacketSet {
    const results = this.#results;
    const code = OPERATION_CODES[operation];
    const at = (hash(code, a.id, b.id) * WORDS_PER_RESULT) & (results.length - 1);
    if (results[at] === code && results[at + 1] === a.id && results[at + 2] === b.id)
      return this.#getSet(results[at + 3]);
    const bit = Math.min(a.bit, b.bit);
    const low = this[operation](a.bit === bit ? a.low : a, b.bit === bit ? b.low : b);
    const high = this[operation](a.bit === bit ? a.high : a, b.bit === bit ? b.high : b);
    const result = this.#create(bit, low, high);
    results[at] = code;
    results[at + 1] = a.id;
    results[at + 2] = b.id;
    results[at + 3] = result.id;
    return result;
  }

  #create(bit: number, low: PacketSet, high: PacketSet): PacketSet {
    if (low === high) return low;
    const slot = this.#findSlot(bit, low, high);
    if (this.#slots[slot] !== 0) return this.#getSet(this.#slots[slot]);
    const set = new PacketSet(this.size, bit, low, high);
    this.#sets.push(set);
    this.#slots[slot] = set.id;
    if (2 * this.size > this.#slots.length) this.#growTables();
    return set;
  }

  /** Returns the slot of a set, or the free slot in which it belongs. */
  #findSlot(bit: number, low: PacketSet, high: PacketSet): number {
    const mask = this.#slots.length - 1;
    for (let slot = hash(bit, low.id, high.id) & mask; ; slot = (slot + 1) & mask) {
      const set = this.#getSet(this.#slots[slot]);
      if (set === NO_PACKETS || (set.bit === bit && set.low === low && set.high === high)) return slot;
    }
  }

  #growTables(): void {
    this.#slots = new Int32Array(4 * this.#slots.length);
    this.#results = new Int32Array(this.#slots.length);
    for (const { id, bit, low, high } of this.#sets.slice(2))
      this.#slots[this.#findSlot(bit, low, high)] = id;
  }

  #getSet(id = 0): PacketSet {
    return this.#sets[id] ?? NO_PACKETS;
  }
}
