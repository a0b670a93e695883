/**
 * Shares the traces of one state with the other, if a change removes a zone or gives it the rows of a former name. Such
 * a change concerns almost every routing domain, although no traffic enters a drained zone.
 *
 * Before an adoption, a stopped path of the zone can have another cause than afterwards. It gets the later cause,
 * because a plan reports only the paths that work, or are broken afterwards, or are unknown.
 */

import { groupByKeys } from "#core/util/group-by";
import { runSteps } from "#core/util/steps";
import type { PathCause } from "../paths/paths.ts";
import type { DomainState } from "./ends/domains.ts";
import { listEndGroups } from "./ends/end-groups.ts";
import type { PathEnd } from "./ends/networks.ts";
import { isConnected } from "./ends/networks.ts";
import type { ComparedStates } from "./losses/compared-states.ts";
import type { DomainFilter } from "./probed-paths.ts";
import { getDomainGroups, getGroupPairs } from "./probed-paths.ts";
import type { ProbedPair } from "./probes/pair-results.ts";
import type { ProbeResult } from "./probes/probes.ts";
import { isIntended, isUnknown } from "./probes/probes.ts";

/** A change that removes zones from IC-SB, or renames them there. */
export interface ZoneChange {
  /** The names of the zones in both states. */
  readonly zones: readonly string[];
  /** The state in which the zones are loaded and have their ports: 0 for a removal, and 1 for an adoption. */
  readonly index: 0 | 1;
  /** Selects the domains in which the states differ by more than the existence or the owner of the zones' ports. */
  readonly isChanged: DomainFilter;
}

/** The pairs of a routing domain in each state. All were evaluated in one state alone, so their results have index 0. */
export type SharedPairs = readonly (readonly ProbedPair[])[];

/**
 * Returns a function that finds the pairs of a group of domains in both states, if no traffic in it enters the zones,
 * no path is unknown, and no remaining path has a fault that concerns the zones. The function returns null if the
 * group must be traced in both states.
 */
export function sharePairsOfIdleZones(
  states: ComparedStates,
  { zones, index, isChanged }: ZoneChange,
): (domains: readonly DomainState[]) => SharedPairs | null {
  const groups = groupByKeys(getDomainGroups(states[index]), ({ domains }) =>
    domains.map(({ domain }) => domain),
  );
  const isIdle = (zone: string | null) => zone !== null && zones.includes(zone);
  const hasEnds = (zone: string, i: number) => !isIdle(zone) || states[i]?.loadedZones.has(zone) === true;
  const isElsewhere = (cause: PathCause) =>
    !isIdle(cause.zone) && (isIntended(cause) || (cause.verdict === "broken" && cause.zone !== null));
  const staysOutside = ({ isStoppedAtSource, causes, crossings }: ProbeResult) =>
    causes.every((cause) => isElsewhere(cause) || (isStoppedAtSource && isIntended(cause))) &&
    ![...crossings.values()].some(({ from, to }) => isIdle(from.zone) || isIdle(to.zone));
  // A broken path ends with a removed zone. An adoption can reveal one, which the plan must then report.
  const isUnused = (result: ProbeResult) =>
    !result.works && (index === 0 ? !isUnknown(result) : result.causes.every(isIntended));
  const isUnaffected = ({ from, to, paths }: ProbedPair) => {
    const test = isIdle(from.zone) || isIdle(to.zone) ? isUnused : staysOutside;
    return paths.every(({ results: [results] }) => results?.every(test));
  };
  // A network of the zones can hide a network of another zone, or be the reason why that network has no paths.
  const keepsRole = ({ network, states: [old, now] }: PathEnd) => {
    if (![old, now].every((end, i) => (end !== undefined) === hasEnds(network.zone, i))) return false;
    if (old === undefined || now === undefined) return true;
    const isShared = [old, now].map((end) => isConnected(end) && end.localZones.length > 0);
    const others = [old, now].map(({ localZones }) => localZones.filter((zone) => !isIdle(zone)).join());
    return isShared[0] === isShared[1] && others[0] === others[1];
  };
  return (domains) => {
    if (domains.length !== 2 || domains.some((state, i) => state.index !== i || isChanged(state)))
      return null;
    // IC-NB keeps the ports that a transit router has in the zones.
    if (domains.some(({ domain }) => domain.transitRouters.length > 0)) return null;
    const [group] = domains.flatMap(({ domain }) => groups.get(domain) ?? []);
    const pairs = group && runSteps(getGroupPairs(group));
    if (!pairs?.every(isUnaffected) || !listEndGroups(domains).every(({ ends }) => ends.every(keepsRole)))
      return null;
    return states.map((_, i) => pairs.filter(({ from, to }) => hasEnds(from.zone, i) && hasEnds(to.zone, i)));
  };
}
