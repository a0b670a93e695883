/**
 * Compares strings in natural order: `ts2` before `ts10`, and 24.09 before 24.10. Does not use
 * `Intl.Collator`, because the first call to it takes 10 ms.
 */
export function compareNatural(a: string, b: string): number {
  let index = 0;
  while (index < a.length && a[index] === b[index]) index++;
  // Go back to the start of the number that contains the first difference.
  while (isDigitAt(a, index - 1)) index--;
  const difference = parseNumberAt(a, index) - parseNumberAt(b, index);
  if (difference !== 0 && !Number.isNaN(difference)) return difference;
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/** Returns NaN if there is no digit at `index`. */
function parseNumberAt(text: string, index: number): number {
  return isDigitAt(text, index) ? Number.parseInt(text.slice(index), 10) : Number.NaN;
}

function isDigitAt(text: string, index: number): boolean {
  const character = text.charAt(index);
  return character >= "0" && character <= "9";
}
