/** The maximum number of names shown in a list. The remaining names are summarized as "and N more". */
export const MAX_LISTED_NAMES = 3;

/**
 * Formats a phrase that consists of a noun, up to three names and the number of omitted names. Returns the
 * phrase as a one-element list, or an empty list if there are no names.
 * @example summarizeNames("port", ["a", "b"]) // ["ports a, b"]
 */
export function summarizeNames(noun: string, names: readonly string[], plural = `${noun}s`): string[] {
  if (names.length === 0) return [];
  return [`${names.length === 1 ? noun : plural} ${formatNameList(names)}`];
}

/** Formats a list such as "a, b, c and 2 more". The text is not escaped. */
export function formatNameList(names: readonly string[]): string {
  const more = names.length > MAX_LISTED_NAMES ? ` and ${names.length - MAX_LISTED_NAMES} more` : "";
  return `${names.slice(0, MAX_LISTED_NAMES).join(", ")}${more}`;
}
