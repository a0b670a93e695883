/** Refuses the move of a port if the gateways' records show that it would break working paths. */

import { identifyObservedFault } from "#analysis/doctor/index";
import type { PathCrossing, ReachabilityChange } from "#analysis/paths/paths";
import { countPaths } from "#analysis/paths/paths";
import { listObservedFaults } from "#analysis/trace/index";
import { joinKey } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import type { Problem } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import { judgeTunnelChange } from "#deployment/gateways/move-faults";
import { findCurrentRecords } from "#deployment/gateways/tunnel-observations";
import { DeploymentState } from "#deployment/state/deployment-state";

/**
 * Returns an error for each recorded fault onto which a change moves working paths.
 *
 * @param current the whole interconnection before the change, so that each fault has the identity that `status` reports
 * @param muted the identities of the muted findings
 */
export function findRecordedFaultErrors(
  current: DeploymentState,
  changes: readonly ReachabilityChange[],
  muted: readonly string[],
): Problem[] {
  const moved = changes
    .map((change) => ({ count: countPaths(change), tunnels: listReplacedTunnels(change) }))
    .filter(({ tunnels }) => tunnels.length > 0);
  if (moved.length === 0 || findCurrentRecords(current).size === 0) return [];
  // The states of a session hide the recorded faults, so that the simulation follows from the configuration alone.
  const recorded = new DeploymentState({ ...current.dumps, observedFaults: undefined }, current.rows);
  const faults = listObservedFaults(recorded).filter(
    (fault) => !muted.includes(identifyObservedFault(fault).id),
  );
  const judged = moved.map(({ count, tunnels }) => {
    const results = tunnels.map(([before, after]) => judgeTunnelChange(faults, before, after));
    const breaking = new Set(results.flatMap(({ breaking }) => breaking));
    return { count, breaking, isRepaired: breaking.size === 0 && results.some(({ repairs }) => repairs) };
  });
  const formatPaths = (sets: typeof judged) =>
    formatCountedNoun(
      sets.reduce((sum, { count }) => sum + count, 0),
      "path",
    );
  const repaired = formatPaths(judged.filter(({ isRepaired }) => isRepaired));
  return Array.from(
    groupByKeys(judged, ({ breaking }) => [...breaking]),
    ([fault, broken]) => {
      const { code, id } = identifyObservedFault(fault);
      return {
        zone: fault.zone,
        text: `the move would repair ${repaired} and break ${formatPaths(broken)}: ${fault.text}`,
        code,
        waiver: id,
        hints: [{ text: "fix that fault first; for details", argv: suggestArgv("doctor", "--check", code) }],
      };
    },
  );
}

/** Lists the previous and the new gateways of each crossing that keeps its ports. */
function listReplacedTunnels({ removedCrossings, addedCrossings }: ReachabilityChange) {
  const getKey = ({ transit, from, to }: PathCrossing) => joinKey(transit, from.port, to.port);
  const getEnds = ({ from, to }: PathCrossing) => [from.gateway ?? "", to.gateway ?? ""] as const;
  const removed = groupByKeys(removedCrossings, (crossing) => [getKey(crossing)]);
  return addedCrossings.flatMap((added) =>
    (removed.get(getKey(added)) ?? []).map((old) => [getEnds(old), getEnds(added)] as const),
  );
}
