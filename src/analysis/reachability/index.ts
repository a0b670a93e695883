/**
 * Determines which networks can reach each other through transits, how two states differ in that, and whether the
 * stored assertions hold. `../paths` has the types of the results, and the functions that count and describe them.
 *
 * | Directory    | Contents                                                                     |
 * |--------------|------------------------------------------------------------------------------|
 * | `packets`    | Sets of packets, and their division into classes                             |
 * | `ends`       | The networks, VIPs and VMs between which paths exist                         |
 * | `probes`     | One trace for each class of traffic, and the causes of its result            |
 * | `sharing`    | The reuse of a result for other destinations, or after a gateway has moved   |
 * | `losses`     | The grades of the paths that deliver less than before                        |
 * | `assertions` | The decision of the stored assertions, with the same ends and classes        |
 *
 * Invariants:
 *
 * - Sharing never changes a result. The number of paths grows with the square of the number of networks, so one
 *   trace stands for many; `reachability.ts` lists the mechanisms, and `../trace/index.ts` the rules on which
 *   they rely. The tests compare the results with `test/harness/analysis/every-pair.ts`, which traces every pair
 *   of networks separately.
 * - Only `compareReachability` and `predictReachability` grade the paths of two states, so that all commands
 *   judge a lost path alike. Both use the rules in `losses`, and `doctor` adds the row that has changed.
 *   `monitor` has no rules of its own: it keeps the earlier rows, and makes the same comparison.
 *   If it lacks these rows, `gradeListedPaths` applies the rules to a list of the paths that worked.
 *   `findFailoverLosses` assigns no grades: it reports only the paths that become broken or unknown.
 *   `findRouterLosses` compares the traffic that needs no transit, and so has no paths.
 */

// The paths of one state.

export { findBackendLosses } from "./backends.ts";
export { findDeclaredChassisFault } from "./ends/lost-attachments.ts";
export type { OtherFamilyTrace, TrafficResult } from "./family-traces.ts";
export { traceTraffic } from "./family-traces.ts";
export { getProbedPairs } from "./probed-paths.ts";
export { formatTraceArguments } from "./probes/probes.ts";
export { analyzeReachability, analyzeReachabilityInSteps, listTracedPaths } from "./reachability.ts";
export type { TenantNetwork } from "./tenant-networks.ts";
export { listTenantNetworks } from "./tenant-networks.ts";

// The comparison with an earlier state.

export { findInterface } from "./ends/network-lookup.ts";
export type { ListedPaths } from "./listed-paths.ts";
export { gradeListedPaths, listWorkingPaths } from "./listed-paths.ts";
export type { UsedAttachment } from "./losses/attachments.ts";
export { findDeletedTransit, findPort, listMissingPorts, listUsedAttachments } from "./losses/attachments.ts";
export type { ComparedStates } from "./losses/compared-states.ts";
export { withMemoizationInBoth } from "./losses/compared-states.ts";
export { compareReachability, compareReachabilityInSteps } from "./reachability.ts";

// The effects of a planned change or of a failover.

export { selectChangedDomains } from "./changed-domains.ts";
export { listChangedColumns } from "./changed-rows.ts";
export type { FailoverLoss, PortFailover } from "./failover.ts";
export { findFailoverLosses } from "./failover.ts";
export type { ZoneChange } from "./idle-zones.ts";
export type { RouterLoss } from "./losses/router-losses.ts";
export { findRouterLosses } from "./losses/router-losses.ts";
export type { DomainFilter } from "./probed-paths.ts";
export type { ClosedPaths, NewlyBrokenPaths, PathPrediction } from "./reachability.ts";
export { predictReachability, predictZoneChange } from "./reachability.ts";
export type { RouterPair } from "./router-pairs.ts";
export { dependsOnMovedPort } from "./sharing/gateway-moves.ts";

// Assertions.

export type { AssertionState } from "./assertions/assertion-outcome.ts";
export { ASSERTION_STATES, isProved } from "./assertions/assertion-outcome.ts";
export type { AssertionCounts, AssertionResult } from "./assertions/assertions.ts";
export {
  countAssertions,
  describeAssertionResult,
  evaluateAssertions,
  evaluateAssertionsInSteps,
  listAssertedZones,
} from "./assertions/assertions.ts";
