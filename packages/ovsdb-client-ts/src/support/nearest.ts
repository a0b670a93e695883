/**
 * Returns the known name that is closest to `name`, for use in "did you mean" hints. The edit distance must
 * be at most 2, and the limit is lower for short names.
 */
export function findClosestMatch(name: string, known: Iterable<string>): string | undefined {
  let best: string | undefined;
  let minDistance = Math.min(2, Math.floor(name.length / 3)) + 1;
  for (const candidate of known) {
    // The distance is at least the difference in length.
    if (Math.abs(name.length - candidate.length) >= minDistance) continue;
    const distance = editDistance(name, candidate);
    if (distance < minDistance) [best, minDistance] = [candidate, distance];
  }
  return best;
}

/** Returns the Levenshtein distance, except that a swap of two adjacent characters counts as one edit. */
function editDistance(a: string, b: string): number {
  let beforePrevious: number[] = [];
  let previous = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const current = [i];
    for (let j = 1; j <= b.length; j++) {
      const replaced = (previous[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const isSwap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const swapped = isSwap ? (beforePrevious[j - 2] ?? 0) + 1 : replaced;
      current.push(Math.min(replaced, swapped, (previous[j] ?? 0) + 1, (current[j - 1] ?? 0) + 1));
    }
    [beforePrevious, previous] = [previous, current];
  }
  return previous[b.length] ?? 0;
}
