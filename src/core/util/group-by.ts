/**
 * Groups items by key, preserving their order. An item with several keys is in several groups.
 * @example groupByKeys(["ab", "b"], (word) => [...word]); // Map { "a" => ["ab"], "b" => ["ab", "b"] }
 */
export function groupByKeys<T, K>(items: Iterable<T>, getKeys: (item: T) => readonly K[]): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    for (const key of getKeys(item)) {
      const group = groups.get(key);
      if (group === undefined) groups.set(key, [item]);
      else group.push(item);
    }
  }
  return groups;
}

/** Moves the first item of each kind to the front, so that a repeated item does not displace the other kinds. */
export function putDistinctFirst<T>(items: readonly T[], getKind: (item: T) => string): T[] {
  const groups = [...groupByKeys(items, (item) => [getKind(item)]).values()];
  return [...groups.flatMap((group) => group.slice(0, 1)), ...groups.flatMap((group) => group.slice(1))];
}

/** Keeps the item with the lowest rank for each key, in the order of the keys. The first item wins a tie. */
export function selectDistinct<T>(
  items: Iterable<T>,
  getKey: (item: T) => string,
  getRank: (item: T) => number = () => 0,
): T[] {
  const selected = new Map<string, T>();
  for (const item of items) {
    const key = getKey(item);
    const known = selected.get(key);
    if (known === undefined || getRank(item) < getRank(known)) selected.set(key, item);
  }
  return [...selected.values()];
}

/** Groups the items that share a key, directly or through other items. An item without a key is omitted. */
export function groupLinked<T, K>(items: readonly T[], getKeys: (item: T) => readonly K[]): T[][] {
  const groups = new Map<K, { items: T[]; keys: Set<K> }>();
  for (const item of items) {
    const own = getKeys(item);
    const related = [...new Set(own.flatMap((key) => groups.get(key) ?? []))];
    const keys = new Set([...related.flatMap((relatedGroup) => [...relatedGroup.keys]), ...own]);
    const group = { items: [...related.flatMap((relatedGroup) => relatedGroup.items), item], keys };
    for (const key of keys) groups.set(key, group);
  }
  return Array.from(new Set(groups.values()), (group) => group.items);
}
