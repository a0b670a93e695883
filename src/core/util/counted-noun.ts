/** Formats a count and its noun: `1 route`, `2 routes`. */
export function formatCountedNoun(count: number, singular: string, plural = `${singular}s`): string {
  return `${count} ${count === 1 ? singular : plural}`;
}

/** Formats the subject for all of several items, at the start of a sentence: `Both zones`, `All 3 zones`. */
export function formatAllOf(count: number, plural: string): string {
  return count === 2 ? `Both ${plural}` : `All ${count} ${plural}`;
}
