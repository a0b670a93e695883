/** Computes which networks can reach each other across zones. */

export {
  describeCause,
  describePathSet,
  summarizeReachabilityChanges,
} from "./descriptions.ts";
export type { FailoverLoss, PortFailover } from "./failover.ts";
export { findFailoverLosses } from "./failover.ts";
export type {
  PathCrossing,
  PathGroup,
  PathNetwork,
  PathSet,
  PathVerdict,
  ReachabilityChange,
} from "./paths.ts";
export { countPaths, isBroken, PATH_VERDICTS, splitByRouter } from "./paths.ts";
export {
  analyzeReachability,
  compareReachability,
  predictReachability,
} from "./reachability.ts";
export type { CausePaths, PathCounts, ReachabilitySummary, ZonePairPaths } from "./summary.ts";
export { countAllPaths, sortPathSets, summarizeReachability } from "./summary.ts";
