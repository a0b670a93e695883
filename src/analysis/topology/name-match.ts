/** The ranking of names in a search, which the web UI and the monitor share. */

/** The rank of a name that equals the query. Higher ranks are worse matches. */
export const EXACT_RANK = 0;

/**
 * Ranks the best of some names, ignoring case: an exact match, then a name that starts with the query, then one that
 * contains it. Returns null if no name matches. With a zone, the query can also be ZONE/NAME.
 *
 * @param query in lower case
 */
export function rankNames(query: string, names: readonly string[], zone?: string): number | null {
  const qualifier = `${zone?.toLowerCase()}/`;
  const isQualified = zone !== undefined && query.startsWith(qualifier);
  const texts = isQualified ? [query, query.slice(qualifier.length)] : [query];
  const ranks = names.flatMap((name) => texts.flatMap((text) => rankName(text, name.toLowerCase()) ?? []));
  return ranks.length === 0 ? null : ranks.reduce((best, rank) => Math.min(best, rank));
}

function rankName(query: string, name: string): number | null {
  if (name === query) return EXACT_RANK;
  if (name.startsWith(query)) return EXACT_RANK + 1;
  return name.includes(query) ? EXACT_RANK + 2 : null;
}
