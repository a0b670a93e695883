/** The presentation of path verdicts, which the command line and the web UI share. */

import type { PathVerdict } from "./model.ts";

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
