/**
 * Compares names and versions as people do, for `sort`: `ts2` comes before `ts10`, and 24.09 before 24.10.
 * `Intl.Collator` does that, too, but its first use takes Node.js 10 ms.
 */
export function compareNatural(a: string, b: string): number {
  let index = 0;
  while (index < a.length && a[index] === b[index]) index++;
  // The numbers that differ may have begun alike.
  while (/\d/.test(a[index - 1] ?? "")) index--;
  return parseNumberAt(a, index) - parseNumberAt(b, index) || (a < b ? -1 : Number(a > b));
}

/** NaN if there is none. */
function parseNumberAt(text: string, index: number): number {
  return Number(/^\d+/.exec(text.slice(index))?.[0]);
}
