/**
 * Things by their keys, each group in the order in which they came. One with several keys is in several.
 *
 * @example grouped(["ab", "b"], (word) => [...word]); // Map { "a" => ["ab"], "b" => ["ab", "b"] }
 */
export function grouped<T, K>(all: Iterable<T>, keysOf: (one: T) => readonly K[]): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const one of all) {
    for (const key of keysOf(one)) {
      const group = groups.get(key);
      if (group === undefined) groups.set(key, [one]);
      else group.push(one);
    }
  }
  return groups;
}
