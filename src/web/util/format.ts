/** Formats a count with its noun, such as `1 route`, `2 routes` or `12,000 routes`. */
export function formatQuantity(number: number, singular: string, plural = `${singular}s`): string {
  return `${number.toLocaleString("en")} ${number === 1 ? singular : plural}`;
}
