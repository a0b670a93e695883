/** Describes paths, their causes and their changes for the operator. The texts are not escaped. */

import { joinKey } from "#core/model/index";
import { is, requireArguments } from "#core/util/arguments";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import { formatNameList } from "#core/util/summarize-names";
import type {
  CrossingEnd,
  LossGrade,
  PathCause,
  PathCrossing,
  PathNetwork,
  PathSet,
  ReachabilityChange,
  ReachabilityEffect,
} from "./paths.ts";
import { EFFECTS_BY_SEVERITY, getCauseKey, LOSS_GRADES } from "./paths.ts";
import { countAllPaths, sortPathSets } from "./summary.ts";

/** The changes that have the same effect for the same reason. */
export interface ReachabilityChangeSummary {
  readonly effect: ReachabilityEffect;
  /** See `ReachabilityChange.grade`. */
  readonly grade?: LossGrade;
  /** The number of paths, the effect and its reason: `2 paths lost (closed): in az1, port lrp1 is disabled`. */
  readonly text: string;
  /** The most severe cause of the first change; null unless the effect is `lost` or `unknown`. */
  readonly cause: PathCause | null;
  readonly pathCount: number;
  readonly changes: readonly ReachabilityChange[];
}

/**
 * Groups the result of `compareReachability` by effect and reason, and describes each group. Losses come first.
 * Each change is in one group.
 *
 * @example
 * for (const { text } of summarizeReachabilityChanges(compareReachability(before, after))) console.log(text);
 */
export function summarizeReachabilityChanges(
  all: readonly ReachabilityChange[],
): ReachabilityChangeSummary[] {
  requireArguments([all], { changes: is.required(is.array(is.having("a ReachabilityChange", "effect"))) });
  const groups = groupByKeys(sortPathSets(all), (change) => [
    joinKey(change.effect, change.grade ?? "", getReasonKey(change)),
  ]);
  return [...groups.values()]
    .flatMap((changes) => {
      const [first] = changes;
      if (first === undefined) return [];
      const pathCount = countAllPaths(changes);
      const text = `${formatCountedNoun(pathCount, "path")} ${describeEffect(first, changes)}`;
      const { effect, grade, causes } = first;
      return { effect, ...(grade && { grade }), text, cause: causes[0] ?? null, pathCount, changes };
    })
    .sort(
      (left, right) =>
        EFFECTS_BY_SEVERITY.indexOf(left.effect) - EFFECTS_BY_SEVERITY.indexOf(right.effect) ||
        LOSS_GRADES.indexOf(left.grade ?? "retired") - LOSS_GRADES.indexOf(right.grade ?? "retired") ||
        right.pathCount - left.pathCount,
    );
}

/** Returns the words that follow a number of paths: `lost (closed)`, or `narrowed since the baseline`. */
export function describeLoss(grade: LossGrade = "unknown", since = ""): string {
  return grade === "narrowed" ? `narrowed${since}` : `lost${since} (${grade})`;
}

/** Describes a cause with its zone: `in az1, port lrp1 is disabled`. */
export function describeCause({ cause, zone, text }: Pick<PathCause, "cause" | "zone" | "text">): string {
  // The text about a failed component already names the zone.
  return zone === null || cause.endsWith("-not-working") ? text : `in ${zone}, ${text}`;
}

/**
 * Describes a set of paths to one router (see `splitByRouter`), with up to three networks at each end.
 * @example describePathSet(set); // "az1/lr1 10.0.1.0/24 to az2/lr2 10.0.2.0/24, 10.0.3.0/24"
 */
export function describePathSet({ sources, destinations }: PathSet): string {
  return `${describeNetworks(sources)} to ${describeNetworks(destinations)}`;
}

/** Describes a number of paths, with the result of `describePathSet` for some of them: `2 paths (EXAMPLE, ...)`. */
export function describePathCount(count: number, example: string): string {
  return `${formatCountedNoun(count, "path")} (${example}${count > 1 ? ", ..." : ""})`;
}

/** Like `describePathSet`, with all networks. */
export function describeAllPaths({ sources, destinations }: PathSet): string {
  return [sources, destinations].map((end) => describeNetworks(end, (all) => all.join(", "))).join(" to ");
}

function describeNetworks(networks: readonly PathNetwork[], format = formatNameList): string {
  const { zone = "", router = null, switch: datapath = router } = networks[0] ?? {};
  const owner = datapath === null ? zone : `${zone}/${datapath}`;
  return `${owner} ${format(networks.map(({ prefix }) => prefix))}`;
}

function getReasonKey(change: ReachabilityChange): string {
  const { effect, causes, removedCrossings } = change;
  if (causes[0] !== undefined) return getCauseKey(causes[0]);
  if (effect === "moved") return describeMove(change);
  return effect === "redundancy-lost"
    ? listDistinct(removedCrossings.map(({ transit }) => transit)).join()
    : "";
}

function describeEffect(first: ReachabilityChange, changes: readonly ReachabilityChange[]): string {
  const reason = first.causes[0] === undefined ? "" : `: ${describeCause(first.causes[0])}`;
  switch (first.effect) {
    case "lost":
      return `${describeLoss(first.grade)}${reason}`;
    case "unknown":
      return `with an unknown result${reason}`;
    case "isolated":
      return "closed, as an assertion requires";
    case "gained":
      return "gained";
    case "moved":
      return describeMove(first);
    case "redundancy-lost": {
      const links = listDistinct(
        changes.flatMap(({ removedCrossings }) => removedCrossings.map(describeLink)),
      );
      return `lost redundancy: traffic no longer uses ${formatNameList(links)}`;
    }
  }
}

/** Names only the ends that differ, so that one failover is one move for all other zones. */
function describeMove({ removedCrossings, addedCrossings }: ReachabilityChange): string {
  const listEnds = (crossings: readonly PathCrossing[]) =>
    listDistinct(
      crossings.flatMap(({ transit, from, to }) =>
        [from, to].map((end) => `${describeEnd(end)} on ${transit}`),
      ),
    );
  const old = listEnds(removedCrossings);
  const now = listEnds(addedCrossings);
  const removed = old.filter((end) => !now.includes(end));
  const added = now.filter((end) => !old.includes(end));
  if (removed.length > 0)
    return `moved from ${formatNameList(removed)} to ${formatNameList(added.length > 0 ? added : now)}`;
  if (added.length === 0) return "moved to other ports of the same gateways";
  const links = addedCrossings.filter((crossing) => listEnds([crossing]).some((end) => added.includes(end)));
  return `moved: traffic also uses ${formatNameList(listDistinct(links.map(describeLink)))}`;
}

/** Returns the same text for both directions. */
function describeLink({ transit, from, to }: PathCrossing): string {
  return `${transit} between ${listDistinct([from, to].map(describeEnd)).join(" and ")}`;
}

function describeEnd({ zone, port, gateway }: CrossingEnd): string {
  return `${zone}/${gateway ?? port}`;
}

function listDistinct(texts: readonly string[]): string[] {
  return [...new Set(texts)].sort(compareNatural);
}
