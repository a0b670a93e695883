/** The results of the traffic between two groups of ends, in each state of a deployment. */

import type { PathGroup, TransportProtocol } from "#analysis/paths/paths";
import type { ChassisDependency } from "#analysis/trace/index";
import type { EndGroup } from "../ends/end-groups.ts";
import type { PacketSet, PacketSpace } from "../packets/packet-space.ts";
import type { ProbeResult } from "./probes.ts";
import type { TrafficClass } from "./traffic-classes.ts";

/** A set of paths. Each state has a result for each class of their traffic, or null if it lacks the paths. */
export interface ProbedPaths extends Pick<PathGroup, "sources" | "destinations" | "transits"> {
  readonly results: readonly (readonly ProbeResult[] | null)[];
  /** See `listWorkingProtocols`. Absent if the paths were evaluated in several states. */
  readonly protocols?: readonly TransportProtocol[] | undefined;
}

/** The paths between two groups of ends. */
export interface ProbedPair {
  readonly transits: readonly string[];
  readonly from: EndGroup;
  readonly to: EndGroup;
  /** Further groups for which the results of `to` hold. Their networks are among the destinations of `paths`. */
  readonly otherDestinations?: readonly EndGroup[];
  readonly paths: readonly ProbedPaths[];
  /** The requests that were traced, with their result in each state. */
  readonly classes: readonly Omit<TrafficClass<StateResults>, "packets">[];
  /** The chassis dependencies of these requests. Empty if the pair was evaluated in several states. */
  readonly dependencies: readonly ChassisDependency[];
  /** Set if the pair was evaluated before and after a change, and has lost only a part of its traffic. */
  readonly partialLoss?: PartialLoss | undefined;
  /** See `findNarrowResults`. Set if the pair has several classes, and was evaluated before and after a change. */
  readonly narrowResults?: ReadonlySet<ProbeResult>;
}

/** The requests between two groups of ends that have lost a part of their traffic. */
export interface PartialLoss {
  readonly space: PacketSpace;
  /** The requests that worked in the earlier state. */
  readonly arrived: PacketSet;
  /** The part of `arrived` that still works, or may still work. */
  readonly remaining: PacketSet;
}

/** The result of a request in each state; null if the state lacks its path. */
export type StateResults = readonly (ProbeResult | null)[];
