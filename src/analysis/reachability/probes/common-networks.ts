/**
 * Gives the verdict `not-connected` to the local paths that start or end in a prefix that both routers have. Such a
 * prefix needs no route, so its failure is not a fault. `runProbe` applies this rule to a prefix that several zones use.
 */

import type { PathNetwork } from "#analysis/paths/paths";
import { groupByKeys } from "#core/util/group-by";
import type { EndGroup } from "../ends/end-groups.ts";
import { isCommonNetwork } from "../ends/local-paths.ts";
import type { ProbedPaths } from "./pair-results.ts";
import type { ProbeResult } from "./probes.ts";
import { createFailure, isIntended } from "./probes.ts";

/** @param indexes the position in `PathEnd.states` of each state in `paths.results` */
export function separateCommonNetworks(
  paths: ProbedPaths,
  from: EndGroup,
  to: EndGroup,
  indexes: readonly number[],
): ProbedPaths[] {
  if (paths.results.flat().every((result) => result === null || isStopped(result))) return [paths];
  const divide = (networks: readonly PathNetwork[], own: EndGroup, other: EndGroup) => {
    const selected = new Set(networks);
    const ends = own.ends
      .filter(({ network }) => selected.has(network))
      .map(({ network, states }) => ({
        network,
        isCommon: indexes.map((i) => isCommonNetwork(states[i], other.states[i])),
      }));
    return Array.from(groupByKeys(ends, ({ isCommon }) => [isCommon.join()]).values(), (alike) => ({
      networks: alike.map(({ network }) => network),
      isCommon: alike[0]?.isCommon ?? [],
    }));
  };
  const text = "both routers use the same network locally";
  const cause = {
    verdict: "not-connected",
    cause: "shared-network",
    zone: from.zone,
    text,
    trace: null,
  } as const;
  const destinations = divide(paths.destinations, to, from);
  return divide(paths.sources, from, to).flatMap((source) =>
    destinations.map((destination) => {
      // The replies to a common prefix return if the request is translated. A request to one never leaves the sender.
      const separate = (result: ProbeResult, i: number): ProbeResult =>
        !isStopped(result) && (destination.isCommon[i] || (source.isCommon[i] && !result.works))
          ? { ...createFailure(cause), delivery: result.delivery }
          : result;
      return {
        ...paths,
        sources: source.networks,
        destinations: destination.networks,
        results: paths.results.map((results, i) => results?.map((result) => separate(result, i)) ?? null),
      };
    }),
  );
}

function isStopped({ works, causes }: ProbeResult): boolean {
  return !works && causes.every(isIntended);
}
