/** Divides the values of one field into the classes that a table treats alike. */

import { networkKey } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { formatPrefix, parseRoutePrefix } from "#core/net/prefix";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { encodePrefix } from "./encoding.ts";
import type { Interval } from "./packet-space.ts";

interface LabeledInterval<L> extends Interval {
  readonly label: L;
}

/** A division of all values from 0 up. Values are in one class if their labels are identical. */
export class Partition<L = unknown> {
  readonly #intervals: readonly LabeledInterval<L>[];
  #classes: ReadonlyMap<L, readonly Interval[]> | undefined;

  /**
   * @param entries intervals of which any two are nested or disjoint, as prefixes are
   * @param outside the label of the values that are in no interval
   * @param nest combines the label of an interval with that of the enclosing one; by default, the inner label applies
   */
  constructor(entries: readonly LabeledInterval<L>[], outside: L, nest = (_outer: L, inner: L) => inner) {
    this.#intervals = flattenIntervals(entries, outside, nest);
  }

  /** Returns the interval that contains a value. */
  find(value: bigint): LabeledInterval<L> {
    let low = 0;
    let high = this.#intervals.length - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#intervals[middle]?.last ?? 0n) < value) low = middle + 1;
      else high = middle;
    }
    // The cast is safe because the intervals cover all values.
    return this.#intervals[low] as LabeledInterval<L>;
  }

  /** Divides an interval into parts that each have one label, in ascending order. */
  divide({ first, last }: Interval): LabeledInterval<L>[] {
    const parts: LabeledInterval<L>[] = [];
    for (let next = first; next <= last; ) {
      const found = this.find(next);
      parts.push({ first: next, last: found.last > last ? last : found.last, label: found.label });
      next = found.last + 1n;
    }
    return parts;
  }

  /** Returns the values that have a label, in ascending order. The list is the same object in each call. */
  getClass(label: L): readonly Interval[] {
    this.#classes ??= groupByKeys(this.#intervals, (interval) => [interval.label]);
    return this.#classes.get(label) ?? [];
  }
}

const MAX_VALUE = (1n << 128n) - 1n;

/** Converts nested intervals to disjoint intervals that cover all values, in ascending order. */
function flattenIntervals<L>(
  entries: readonly LabeledInterval<L>[],
  outside: L,
  nest: (outer: L, inner: L) => L,
): LabeledInterval<L>[] {
  const intervals: LabeledInterval<L>[] = [];
  // A stack of the intervals that contain the value `next`, with the innermost interval on top.
  const open: LabeledInterval<L>[] = [{ first: 0n, last: MAX_VALUE, label: outside }];
  let next = 0n;
  const advanceTo = (position: bigint) => {
    for (let top = open.at(-1); top !== undefined; top = open.at(-1)) {
      const end = top.last < position ? top.last + 1n : position;
      if (next < end) intervals.push({ first: next, last: end - 1n, label: top.label });
      next = end;
      if (top.last >= position) return;
      open.pop();
    }
  };
  for (const { first, last, label } of entries.toSorted((left, right) =>
    Number(left.first - right.first || right.last - left.last),
  )) {
    advanceTo(first);
    open.push({ first, last, label: nest(open.at(-1)?.label ?? outside, label) });
  }
  advanceTo(MAX_VALUE + 1n);
  return intervals;
}

/** The classes of addresses of a table whose rules each apply to a prefix. */
export type AddressTable = (family: 4 | 6) => Partition;

/**
 * Puts two addresses in one class if rules with the same descriptions apply to them, in the same order of precedence.
 * A description must omit the prefix, and any detail that cannot affect a path. Invalid prefixes are ignored.
 */
export function buildAddressTable(
  rules: readonly (readonly [prefix: string | Prefix, description: string])[],
): AddressTable {
  const partitions = new Map<number, Partition<string>>();
  const labels = new Map<string, string>();
  const nest = (outer: string, inner: string) =>
    getOrCreate(labels, `${outer} ${inner}`, () => String(labels.size));
  const build = (family: number) => {
    const byPrefix = groupByKeys(rules, ([prefix]) => [
      typeof prefix === "string" ? networkKey(prefix) : formatPrefix(prefix),
    ]);
    const entries = [...byPrefix].flatMap(([text, own]) => {
      const prefix = parseRoutePrefix(text);
      if (prefix?.family !== family) return [];
      const { first, last } = encodePrefix(prefix);
      return {
        first,
        last,
        label: own
          .map(([, description]) => description)
          .sort()
          .join(),
      };
    });
    return new Partition(entries, "", nest);
  };
  return (family) => getOrCreate(partitions, family, () => build(family));
}
