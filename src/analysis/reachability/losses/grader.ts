/** Grades the paths that deliver less than before. Every comparison of two states uses these rules. */

import type {
  LossGrade,
  PathCause,
  PathNetwork,
  PathVerdict,
  ReachabilityChange,
} from "#analysis/paths/paths";
import { getCauseKey, isLocalPath, listEndZones } from "#analysis/paths/paths";
import { joinKey, memoizeByIdentity } from "#core/model/index";
import { REQUESTED_CHASSIS_OPTION } from "#core/schema/keys/index";
import { groupByKeys, selectDistinct } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import type { EndGroup } from "../ends/end-groups.ts";
import { findLostUplink } from "../ends/lost-uplinks.ts";
import type { PathEnd } from "../ends/networks.ts";
import { isStoppedVip } from "../ends/stopped-vips.ts";
import { mayDropMore } from "../probes/compare-probes.ts";
import type { ProbedPair, ProbedPaths } from "../probes/pair-results.ts";
import { isUnknown } from "../probes/probes.ts";
import type { UsedAttachment } from "./attachments.ts";
import { findDeletedTransit, listMissingPorts, listUsedAttachments } from "./attachments.ts";
import { workedByChance } from "./chance-colocation.ts";
import type { ComparedStates } from "./compared-states.ts";
import type { EndState, Removal } from "./ends.ts";
import { assessEnd } from "./ends.ts";
import { divideByExtent, mayRemain } from "./extent.ts";

/** The facts about some lost paths that decide their grade. */
interface LossFacts {
  /** The source or the destination is out of service, or the paths worked only during a drain or a failover. */
  readonly isEndRetired: boolean;
  /** Both ends still exist, but a connection between them was deleted. */
  readonly isConnectionRemoved: boolean;
  /** The lost traffic, or the state of an end, cannot be evaluated. */
  readonly isUnknown: boolean;
  /** Some hosts have lost all of their TCP traffic, or all of their UDP traffic. */
  readonly losesProtocol: boolean;
  /** The only causes are next hops or backends whose VMs are not running. */
  readonly lacksRunningVm: boolean;
  /** Some of the traffic that is not known to be lost cannot be evaluated. */
  readonly isRemainderUnknown: boolean;
}

/** The first row that applies gives the grade. The list in ovn-icctl-status(8) has the same rows. */
export const LOSS_RULES: readonly (readonly [applies: (facts: LossFacts) => boolean, grade: LossGrade])[] = [
  [(facts) => facts.isEndRetired, "retired"],
  [(facts) => facts.isConnectionRemoved, "removed"],
  [(facts) => facts.isUnknown, "unknown"],
  [(facts) => facts.losesProtocol && facts.lacksRunningVm, "removed"],
  [(facts) => facts.losesProtocol, "closed"],
  [(facts) => facts.isRemainderUnknown, "unknown"],
  [() => true, "narrowed"],
];

/** Applies `LOSS_RULES`. */
export function selectGrade(facts: LossFacts): LossGrade {
  return LOSS_RULES.find(([applies]) => applies(facts))?.[1] ?? "unknown";
}

/** Grades the changes of one comparison, and assesses each end only once. */
export class LossGrader {
  readonly #states: ComparedStates;
  readonly #endStates = new Map<PathEnd, EndState>();

  constructor(states: ComparedStates) {
    this.#states = states;
  }

  /** Divides a change into parts with one grade each. A change that loses no traffic is returned as it is. */
  grade(pair: ProbedPair, paths: ProbedPaths, change: ReachabilityChange): ReachabilityChange[] {
    if (!mayDeliverLess(change, paths)) return [change];
    const [before, after] = paths.results;
    const remaining = after?.filter((now, i) => mayRemain([before?.[i] ?? null, now])) ?? [];
    const isTotal = remaining.length === 0;
    const { removal, isDamaged } = this.#assessAttachments(change, isTotal);
    const closingCauses = selectClosingCauses(pair, paths, change);
    const lacksRunningVm = endsAtStoppedVms(this.#states, closingCauses);
    const wasChance = workedByChance(this.#states[0], change.removedCrossings, change.causes);
    const gradeEnds = (sources: PathEnd[], destinations: PathEnd[], states: readonly EndState[]) => {
      const removed = removal ?? states.find((state) => typeof state === "object");
      const facts = {
        isEndRetired: states.includes("retired") || wasChance,
        isConnectionRemoved: removed !== undefined,
        // If a needed attachment has lost a port, the loss is certain even if an end in a peer is unknown.
        isUnknown: change.effect === "unknown" || (states.includes("unknown") && !isDamaged),
        lacksRunningVm,
        isRemainderUnknown: remaining.some(isUnknown),
      };
      const gradeExtent = (losesProtocol: boolean) => selectGrade({ ...facts, losesProtocol });
      const parts =
        isTotal || pair.partialLoss === undefined || gradeExtent(true) === gradeExtent(false)
          ? [{ sources, destinations, isClosed: isTotal }]
          : divideByExtent(pair.partialLoss, sources, destinations);
      return parts.map((part): ReachabilityChange => {
        const graded = {
          ...restrictChange(change, part.sources, part.destinations),
          grade: gradeExtent(part.isClosed),
        };
        if (graded.grade !== "closed" && graded.grade !== "removed") return graded;
        if (removed) return { ...graded, causes: [describeRemoval(removed)] };
        // The paths of a network that has disappeared have no trace that could show the cause.
        const uplinks = change.after === null ? this.#listLostUplinks(part.destinations) : [];
        return { ...graded, causes: uplinks.length > 0 ? uplinks : closingCauses };
      });
    };
    const hasLostOnlyVips = change.causes.every(({ cause }) => cause === "no-service");
    const byDestination = this.#groupByState(pair.to, change.destinations, hasLostOnlyVips);
    return this.#groupByState(pair.from, change.sources, false).flatMap(([from, sources]) =>
      byDestination.flatMap(([to, destinations]) => gradeEnds(sources, destinations, [from, to])),
    );
  }

  #listLostUplinks(ends: readonly PathEnd[]): PathCause[] {
    const causes = ends.flatMap(({ network, states: [earlier] }) => {
      const view = this.#states[1].loadedZones.get(network.zone)?.view;
      return (earlier && view && findLostUplink(earlier, view)) ?? [];
    });
    return selectDistinct(causes, getCauseKey);
  }

  #groupByState(group: EndGroup, networks: readonly PathNetwork[], hasLostOnlyVips: boolean) {
    const assess = ({ states: [earlier] }: PathEnd): EndState =>
      earlier ? assessEnd(this.#states[1], earlier, hasLostOnlyVips) : "unknown";
    const getState = (end: PathEnd) =>
      hasLostOnlyVips ? assess(end) : getOrCreate(this.#endStates, end, () => assess(end));
    const ends = networks.flatMap((network) => indexEnds(group).get(network) ?? []);
    return [...groupByKeys(ends, (end) => [getState(end)])];
  }

  /**
   * Checks the attachments that the lost traffic needed. `removal` is set if such an attachment has lost all
   * of its ports or its transit, and `isDamaged` if it has lost at least one.
   *
   * @param isTotal whether all traffic is lost; if not, no attachment is reported
   */
  #assessAttachments(change: ReachabilityChange, isTotal: boolean) {
    const [before, after] = this.#states;
    const used = isTotal ? listUsedAttachments(before, change.removedCrossings) : [];
    const getEndKey = ({ zone, router = "" }: UsedAttachment) =>
      isLocalPath(change) ? joinKey(zone, router) : zone;
    // The zone of the source or destination needs only one of its attachments, because they back each other
    // up. A zone that forwards the traffic between them needs every attachment that was used.
    const alternatives = groupByKeys<UsedAttachment, string | UsedAttachment>(used, (attachment) => [
      listEndZones(change).includes(attachment.zone) ? getEndKey(attachment) : attachment,
    ]);
    const findLost = (isLost: (attachment: UsedAttachment) => boolean) =>
      [...alternatives.values()].find((attachments) => attachments.every(isLost))?.[0];
    const countMissing = (attachment: UsedAttachment) => listMissingPorts(after, attachment).length;
    const findRemoval = (attachment: UsedAttachment): Removal | undefined => {
      const { zone, ports } = attachment;
      const missing = countMissing(attachment);
      // The controllers delete the switch ports with a transit switch, and leave the router ports behind.
      const transit = missing > 0 ? findDeletedTransit(this.#states, attachment) : undefined;
      if (transit !== undefined) return { zone: null, row: transit };
      const row = missing === ports.length ? ports.at(-1) : undefined;
      return row && { zone, row };
    };
    const removed = findLost((attachment) => findRemoval(attachment) !== undefined);
    return {
      removal: removed && findRemoval(removed),
      isDamaged: findLost((attachment) => countMissing(attachment) > 0) !== undefined,
    };
  }
}

const indexEnds = memoizeByIdentity(({ ends }: EndGroup) => new Map(ends.map((end) => [end.network, end])));

/**
 * Checks whether traffic is lost only because its next hops or its backends are VMs that are not running. Stopping
 * such a VM must not be more severe than deleting its route. A port that was renamed or pinned to another chassis has
 * lost its binding through that change.
 */
export function endsAtStoppedVms(states: ComparedStates, causes: readonly PathCause[]): boolean {
  const isStoppedNexthop = ({ cause, zone, row }: PathCause) => {
    const [earlier, port] = states.map(({ loadedZones }) =>
      loadedZones.get(zone)?.view.nb.Logical_Switch_Port.get(row?.uuid),
    );
    if (cause !== "port-not-bound" || port?.type !== "") return false;
    const old = earlier ?? port;
    const requested = REQUESTED_CHASSIS_OPTION.get(port);
    return port.name === old.name && (!requested || requested === REQUESTED_CHASSIS_OPTION.get(old));
  };
  return causes.length > 0 && causes.every((cause) => isStoppedNexthop(cause) || isStoppedVip(cause));
}

/**
 * Selects the causes to report for a closed path. A rule for a single port is omitted if a broader rule stops
 * traffic too.
 */
function selectClosingCauses(
  { narrowResults }: ProbedPair,
  { results: [before, after] }: ProbedPaths,
  { causes }: ReachabilityChange,
): readonly PathCause[] {
  const broad = (after ?? []).filter((now, i) => before?.[i]?.works && !narrowResults?.has(now));
  const keys = new Set(broad.flatMap((result) => result.causes).map(getCauseKey));
  const isBroad = (cause: PathCause) => keys.has(getCauseKey(cause));
  return causes.some(isBroad)
    ? causes.filter((cause) => cause.verdict !== "blocked" || isBroad(cause))
    : causes;
}

function restrictChange(
  change: ReachabilityChange,
  sources: readonly PathEnd[],
  destinations: readonly PathEnd[],
): ReachabilityChange {
  const getNetwork = ({ network }: PathEnd) => network;
  return { ...change, sources: sources.map(getNetwork), destinations: destinations.map(getNetwork) };
}

function describeRemoval({ zone, row }: Removal): PathCause {
  const text = `${row.table} ${row.name} was removed${row.table === "Load_Balancer" ? " from its router" : ""}`;
  return { verdict: "not-connected", cause: "no-path", zone, row, text, trace: null };
}

/**
 * Checks whether a change loses traffic, or may lose it. A path with the same verdict in both states may lose traffic
 * only through a further possible drop, and one that is known to work now is not lost.
 */
function mayDeliverLess(
  { effect, before, after, removedCrossings }: ReachabilityChange,
  { results: [old, now] }: ProbedPaths,
): boolean {
  if (effect !== "unknown") return effect === "lost";
  if (before === after) return now?.some((result, i) => old?.[i] && mayDropMore(old[i], result)) ?? false;
  const works = (verdict: PathVerdict | null) => verdict === "reachable" || verdict === "peer";
  // A blocked path can also have had working traffic, which then had crossings.
  const wasUsed = works(before) || before === "partly-broken" || removedCrossings.length > 0;
  return !works(after) && (wasUsed || before === "unknown");
}
