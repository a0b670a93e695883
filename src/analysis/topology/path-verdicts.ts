/** The presentation of path verdicts, which the command line and the web UI share. */

import type { PathVerdict, TenantLink } from "./model.ts";

/** The verdicts, in the order in which they represent a pair of zones. */
export const VERDICT_ORDER: readonly PathVerdict[] = [
  "broken",
  "partly-broken",
  "unknown",
  "reachable",
  "peer",
  "blocked",
  "not-connected",
];

export function formatVerdict(verdict: PathVerdict): string {
  return verdict.replace("-", " ");
}

/** Returns the remarks on a link, such as `no reply; not intended`. An intended link that works has none. */
export function describeLinkNotes({ state, isIntended }: TenantLink): string {
  const notes = state === "reachable" ? [] : [state === "one-way" ? "no reply" : state];
  return [...notes, ...(isIntended ? [] : ["not intended"])].join("; ");
}
