const MAX_LISTED_NAMES = 3;

/**
 * Formats a phrase that consists of a noun, up to three names and the number of omitted names. Returns the
 * phrase as a one-element list, or an empty list if there are no names.
 * @example summarizeNames("port", ["a", "b"]) // ["ports a, b"]
 */
export function summarizeNames(noun: string, names: readonly string[], plural = `${noun}s`): string[] {
  if (names.length === 0) return [];
  const more = names.length > MAX_LISTED_NAMES ? ` and ${names.length - MAX_LISTED_NAMES} more` : "";
  return [`${names.length === 1 ? noun : plural} ${names.slice(0, MAX_LISTED_NAMES).join(", ")}${more}`];
}
