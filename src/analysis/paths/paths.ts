/** The results of the reachability analysis. */

import type { Fault, FaultId, FaultKind } from "#core/model/diagnostics/faults";
import { getFaultId } from "#core/model/diagnostics/faults";
import { joinKey } from "#core/model/index";
import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import type { Fix } from "#core/util/problem";
import type { TraceObstacle } from "../trace/index.ts";

/** All values of `PathVerdict`, from the most to the least severe. */
export const PATH_VERDICTS = [
  "broken",
  "partly-broken",
  "unknown",
  "blocked",
  "not-connected",
  "peer",
  "reachable",
] as const;

/**
 * The result for the traffic from one network to another, including the replies.
 *
 * - `reachable`: every branch works.
 * - `peer`: every branch works in the configured zones. The rest of the path is in a peer, and is not evaluated.
 * - `blocked`: all or some traffic is stopped by something whose purpose is to block: a route filter, a drop
 *   policy, an ACL, a discard route or a drain.
 * - `not-connected`: one side is not configured to route to the other, or several zones use the network locally.
 * - `broken`, `partly-broken`: the traffic is stopped by anything else, on all or on some branches.
 * - `unknown`: the result depends on a setting that is not simulated, or on a database that was not read.
 */
export type PathVerdict = (typeof PATH_VERDICTS)[number];

/** One end of a path. */
export interface PathNetwork {
  readonly zone: string;
  /** null for a layer 2 path, or if the zone was not read, so that only its advertised route is known. */
  readonly router: string | null;
  /** The switch of the VM at the end of a layer 2 path; absent for a routed path. */
  readonly switch?: string;
  /** The network without host bits, such as `10.0.1.0/24`. For a layer 2 path, one address of a VM. */
  readonly prefix: string;
}

/** The reason why some traffic of a path is not known to arrive. */
export interface PathCause extends Pick<TraceObstacle, "zone" | "text" | "row" | "causedBy"> {
  readonly verdict: Exclude<PathVerdict, "reachable" | "peer" | "partly-broken">;
  /** The obstacle that `trace` reports, or a reason why no packet was traced. */
  readonly cause: FaultKind | "shared-network" | "no-path";
  readonly fix?: Fix;
  /** The arguments of the `ovn-icctl trace` command that reproduces the obstacle; null if nothing was traced. */
  readonly trace: readonly string[] | null;
}

/**
 * Networks that the routers treat alike. Each source and each destination form one path. The sources belong to one
 * router or switch, and the destinations to one zone. They belong to several routers only if the configuration stops
 * all requests in the source's zone, so that the verdict is `blocked` or `not-connected`, or if the paths are inferred.
 *
 * In that case, the causes describe only the first destination. Call `splitByRouter` if the router of each
 * destination matters.
 */
export interface PathSet {
  readonly sources: readonly PathNetwork[];
  readonly destinations: readonly PathNetwork[];
}

/** The protocols whose loss closes a path. */
export type TransportProtocol = "tcp" | "udp";

/** @internal A symbol, so that JSON output omits the member. */
export const PROTOCOLS = Symbol("protocols");

/** The verdict of a set of paths. */
export interface PathGroup extends PathSet {
  /**
   * The transit switches and routers to which the paths are attributed. These are the ones that both ends are
   * attached to. If the ends have none in common, those of either end are listed.
   *
   * A switch or router that is marked as shared is omitted if the ends also have a private one in common.
   */
  readonly transits: readonly string[];
  readonly verdict: PathVerdict;
  /**
   * The causes of the verdict, followed by the less severe causes. Empty if the paths are reachable. Their texts and
   * `trace` arguments are those of one of the paths.
   */
  readonly causes: readonly PathCause[];
  /** The gateways and transit switches that the working traffic uses. */
  readonly crossings: readonly PathCrossing[];
  /**
   * Set if some requests arrive, but get no reply. The verdict and the causes then describe the reply. Never set for
   * the paths from a peer, because its routes are not visible.
   */
  readonly isOneWay?: true;
  /**
   * Set if no packet could be traced, because a configured zone at one end was not read. The verdict is `unknown`. The
   * zone's networks are those that it advertises, and those to which other zones route through its ports.
   */
  readonly isInferred?: true;
  /** @internal The result without unknown columns, if it depends on one. See `ignoreUnknownColumns`. */
  readonly simulated?: Pick<PathGroup, "verdict" | "causes"> | undefined;
  /** @internal If only some traffic works, the protocols of which some requests work. */
  readonly [PROTOCOLS]?: readonly TransportProtocol[];
}

/** The passage of a request or a reply from one zone to another, or between the two routers of a local path. */
export interface PathCrossing {
  /** The name of the transit switch or transit router. */
  readonly transit: string;
  readonly from: CrossingEnd;
  readonly to: CrossingEnd;
}

/** One end of a `PathCrossing`. */
export interface CrossingEnd {
  readonly zone: string;
  /** The port on the transit switch or transit router. */
  readonly port: string;
  /** null if the chassis is not known, or if both ends are in one zone. */
  readonly gateway: string | null;
}

/** The result of `analyzeReachability`. */
export interface Reachability {
  readonly groups: readonly PathGroup[];
  /** The zones that are connected but were not read, except for peers. Their known paths count as `unknown`. */
  readonly unreadZones: readonly string[];
}

/**
 * The effect of a change on a set of paths.
 *
 * - `lost`, `gained`: some traffic has stopped or started working.
 * - `isolated`: traffic that an `unreachable` assertion forbids has stopped working. This is not a loss.
 * - `redundancy-lost`: all traffic still works, but over fewer gateways or transit switches.
 * - `moved`: all traffic still works, and uses another gateway or transit switch.
 * - `unknown`: traffic may have been lost. The verdict is unknown before or after the change, or the routes of a
 *   path with a failing branch have changed.
 */
export type ReachabilityEffect = "lost" | "unknown" | "redundancy-lost" | "isolated" | "moved" | "gained";

/** All values of `ReachabilityEffect`, from the most to the least severe. */
export const EFFECTS_BY_SEVERITY: readonly ReachabilityEffect[] = [
  "lost",
  "unknown",
  "isolated",
  "redundancy-lost",
  "moved",
  "gained",
];

/** All values of `LossGrade`, from the most to the least severe. */
export const LOSS_GRADES = ["closed", "removed", "unknown", "narrowed", "retired"] as const;

/**
 * The extent of a loss. `ovn-icctl doctor --explain IC0655` has the exact rules.
 *
 * - `retired`: a zone at one end is drained or decommissioned, or the switch, VIP or VM at one end was deleted.
 *   A local path that worked only during a drain or a failover has this grade too.
 * - `removed`: a connection between the ends, such as their transit switch, was deleted, or a next hop or the last backend of a VIP is not running.
 * - `closed`: all TCP traffic or all UDP traffic is lost, for the network or for one of its VMs.
 * - `unknown`: some traffic can no longer be evaluated, or a peer has withdrawn the network.
 * - `narrowed`: any smaller loss.
 */
export type LossGrade = (typeof LOSS_GRADES)[number];

/** A difference between two states. */
export interface ReachabilityChange extends PathSet {
  readonly effect: ReachabilityEffect;
  /** Set if the effect is `lost`, or if it is `unknown` and the paths may deliver less than before. */
  readonly grade?: LossGrade;
  /** null if a network does not exist in that state, or if the networks are in different routing domains. */
  readonly before: PathVerdict | null;
  readonly after: PathVerdict | null;
  /** For `lost` and `unknown`, the causes that stop the affected traffic, or that may stop it. */
  readonly causes: readonly PathCause[];
  /** The crossings that the working traffic no longer uses, and those that it has started to use. */
  readonly removedCrossings: readonly PathCrossing[];
  readonly addedCrossings: readonly PathCrossing[];
}

/** Returns the number of paths in a set. */
export function countPaths({ sources, destinations }: PathSet): number {
  return sources.length * destinations.length;
}

/** Returns the first source and the first destination of a set. Each has the zone of all networks at its end. */
export function listEnds({ sources, destinations }: PathSet): PathNetwork[] {
  return [...sources.slice(0, 1), ...destinations.slice(0, 1)];
}

/** Returns the zone of the sources and the zone of the destinations. */
export function listEndZones(set: PathSet): string[] {
  return listEnds(set).map(({ zone }) => zone);
}

/** Checks whether the verdict of some paths rests on more than the absence of a zone's rows. */
export function isTraced({ isInferred }: PathGroup): boolean {
  return isInferred !== true;
}

/** Checks whether a set joins two routers of one zone. */
export function isLocalPath({ sources, destinations }: PathSet): boolean {
  return sources[0]?.zone === destinations[0]?.zone;
}

/** Returns a key that identifies an end of paths in any state. */
export function getNetworkKey({ zone, router, switch: name, prefix }: PathNetwork): string {
  return joinKey(zone, router ?? "", name ?? "", prefix);
}

/** Orders networks by zone, router and prefix. */
export function compareNetworks(left: PathNetwork | undefined, right: PathNetwork | undefined): number {
  const compare = (field: "zone" | "router" | "prefix") =>
    left?.[field] === right?.[field] ? 0 : compareNatural(left?.[field] ?? "", right?.[field] ?? "");
  return compare("zone") || compare("router") || compare("prefix");
}

/** Divides a set into one set for each router among its destinations. */
export function splitByRouter<T extends PathSet>(set: T): T[] {
  const lists = [...groupByKeys(set.destinations, ({ router }) => [router]).values()];
  return lists.length === 1 ? [set] : lists.map((destinations) => ({ ...set, destinations }));
}

/** Checks whether a verdict means that traffic is lost because of a fault. */
export function isBroken(verdict: PathVerdict | null): boolean {
  return verdict === "broken" || verdict === "partly-broken";
}

/** Checks whether a cause is an obstacle of a trace, and not a reason why no packet was traced. */
export function isFaultCause(cause: PathCause): cause is PathCause & Fault {
  return cause.cause !== "shared-network" && cause.cause !== "no-path";
}

/** Lists the fault of a cause, followed by the faults that have led to it. The list is empty if no packet was traced. */
export function listFaultIds(cause: PathCause): FaultId[] {
  return isFaultCause(cause) ? [getFaultId(cause), ...(cause.causedBy ?? [])] : [];
}

/** Returns a key that is equal for the causes that one row produces, even if their texts name different addresses. */
export function getCauseKey({ verdict, cause, zone, row, text, causedBy = [] }: PathCause): string {
  return joinKey(verdict, cause, zone ?? "", row?.uuid ?? text, ...causedBy);
}
