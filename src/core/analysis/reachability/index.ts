/** Computes which networks can reach each other across zones. */

export type { ReachabilityChangeSummary } from "./descriptions.ts";
export { describeCause, describePathSet, summarizeReachabilityChanges } from "./descriptions.ts";
export type {
  PathCause,
  PathCrossing,
  PathGroup,
  PathNetwork,
  PathVerdict,
  Reachability,
  ReachabilityChange,
} from "./paths.ts";
export { countPaths, isBroken } from "./paths.ts";
export { analyzeReachability, compareReachability } from "./reachability.ts";
export type { CausePaths, PathCounts, ReachabilitySummary } from "./summary.ts";
export { countAllPaths, summarizeReachability } from "./summary.ts";
