/** Names that are said one by one; of more only how many there are. */
const MAX_LISTED_NAMES = 3;

/**
 * What things are called, for a sentence: one text, or none if there is nothing.
 *
 * @example summarizeNames("port", ["a", "b"]) // ["ports a, b"]
 */
export function summarizeNames(noun: string, names: readonly string[], plural = `${noun}s`): string[] {
  if (names.length === 0) return [];
  const more = names.length > MAX_LISTED_NAMES ? ` and ${names.length - MAX_LISTED_NAMES} more` : "";
  return [`${names.length === 1 ? noun : plural} ${names.slice(0, MAX_LISTED_NAMES).join(", ")}${more}`];
}
