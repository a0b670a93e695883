/** Computes which networks can reach each other across zones. */

export type {
  PathCause,
  PathGroup,
  PathNetwork,
  PathVerdict,
  Reachability,
  ReachabilityChange,
} from "./paths.ts";
export { countPaths, isBroken } from "./paths.ts";
export { analyzeReachability, compareReachability } from "./reachability.ts";
