/** Computes which networks can reach each other across zones. */

export {
  describeCause,
  describePathSet,
  summarizeReachabilityChanges,
} from "../paths/descriptions.ts";
export type {
  PathCrossing,
  PathGroup,
  PathNetwork,
  PathSet,
  PathVerdict,
  ReachabilityChange,
} from "../paths/paths.ts";
export { countPaths, isBroken, PATH_VERDICTS, splitByRouter } from "../paths/paths.ts";
export type { CausePaths, PathCounts, ReachabilitySummary, ZonePairPaths } from "../paths/summary.ts";
export { countAllPaths, sortPathSets, summarizeReachability } from "../paths/summary.ts";
export type { FailoverLoss, PortFailover } from "./failover.ts";
export { findFailoverLosses } from "./failover.ts";
export {
  analyzeReachability,
  compareReachability,
  predictReachability,
} from "./reachability.ts";
