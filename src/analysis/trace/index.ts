/**
 * Determines what happens to one packet and its reply, in all zones. `traceFamily` takes the names that a
 * user enters, and `tracePacket` takes resolved endpoints. No packets are sent.
 *
 * | Directory   | Contents                                                                             |
 * |-------------|--------------------------------------------------------------------------------------|
 * | `state`     | The immutable state of a packet, its steps, and the record of what it depended on    |
 * | `endpoints` | The ports, routers and networks at which a trace starts and ends                     |
 * | `stages`    | The stages of the switch and router pipelines, such as ACLs, NAT and load balancers  |
 *
 * `reachability` lets one trace stand for many packets. That is correct only if every stage keeps these
 * invariants:
 *
 * - A stage that depends on an address, a protocol or a port calls `recordLookup`. Two packets between the same
 *   routers share a trace if they have the same results in all recorded lookups. If an ACL for TCP port 22 were
 *   not recorded, port 22 could get the result of port 80.
 * - A stage that reads a chassis records a dependency from `state/chassis-dependencies.ts`. After a gateway
 *   failover, a path is traced again only if the move affects one of its dependencies.
 *   `possible-dependencies.ts` predicts the dependencies without a trace, so it needs a condition that holds
 *   wherever the stage records one.
 * - A stage covers every request of a set. A packet with a `header` stands for a set of requests, in which each
 *   omitted field can have any value. The stage must return a branch for each way in which it can forward any
 *   of them, or call `reportUnsupported`. Such a trace is the only proof of an `unreachable` assertion, so a
 *   missing branch could report two connected networks as isolated.
 *
 * A column that no known OVN release has changes no stage. A trace only records the first one that it uses, and the
 * caller that publishes a result applies it: `applyUnknownColumns` for a trace, or the verdict of a path or assertion.
 */

// Traces and their results.

export { findOutdatedFlows } from "./failed-components.ts";
export type { TraceLeak } from "./leaks.ts";
export { findLeak } from "./leaks.ts";
export type { RouterStep } from "./stages/missed-routes.ts";
export { explainMissingRoute, isOnPhysicalNetwork } from "./stages/missed-routes.ts";
export type { TraceObstacle, TraceStep, TraceStepDetails, TraceStepKind, TunnelEnd } from "./state/steps.ts";
export type { TraceState } from "./state/trace-state.ts";
export type { ZoneSegment } from "./state/zone-segments.ts";
export type { PacketPath, TraceDirection, TraceResult, TraceVerdict } from "./trace.ts";
export { applyUnknownColumns, tracePacket, traceRequest } from "./trace.ts";
export type { TraceQuery } from "./trace-traffic.ts";
export { TRACE_QUERY, traceFamily } from "./trace-traffic.ts";

// The gateways' records, without the entries whose probes the configuration drops.

export {
  inheritTunnelResults,
  listObservedFaults,
  listObservedTunnels,
  omitObservedFaults,
} from "./tunnel-records.ts";

// Endpoints.

export type { TraceEndpoint } from "./endpoints/endpoints.ts";
export { findTraceEndpoints } from "./endpoints/endpoints.ts";
export {
  ANY_HOST_PORT,
  createNetworkEndpoint,
  getChassisClass,
  listHostChassis,
} from "./endpoints/network-endpoints.ts";

// The lookups of a trace, and the tables in which the stages make them.

export { listUnprobedBackends, listUsedMonitors } from "./stages/health-checks.ts";
export { classifyHostPorts } from "./stages/host-ports.ts";
export { affectsBackendTraffic, indexLoadBalancers } from "./stages/load-balancers.ts";
export type { NatRule } from "./stages/nat-rules.ts";
export { listNatRules } from "./stages/nat-rules.ts";
export { listQosMarks } from "./stages/qos-marks.ts";
export type { Lookup } from "./state/lookups.ts";
export { isPacketIndependent } from "./state/lookups.ts";

// The dependencies of a trace on chassis.

export type { DomainLayout } from "./possible-dependencies.ts";
export { getDomainLayout, predictChassisDependencies } from "./possible-dependencies.ts";
export { listChassisDependencies } from "./state/chassis-dependencies.ts";
export type { ChassisDependency, ChassisLocation, TunnelDependency } from "./state/dependency-kinds.ts";
