/** Formats a count and its noun: `1 route`, `2 routes`. */
export function formatCountedNoun(count: number, singular: string, plural = `${singular}s`): string {
  return `${count} ${count === 1 ? singular : plural}`;
}
