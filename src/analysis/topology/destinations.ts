import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import { describeCause } from "../paths/descriptions.ts";
import type { PathGroup, PathNetwork } from "../paths/paths.ts";
import { splitByRouter } from "../paths/paths.ts";
import { sortPathSets } from "../paths/summary.ts";
import type { TopologyDestination, TopologySource } from "./model.ts";

/** The paths to one router, with the description of their most severe cause. */
interface DescribedPaths extends PathGroup {
  readonly cause: string | null;
}

/** Arranges the paths by destination, so that a large class of networks is listed only once. */
export function buildDestinations(paths: readonly PathGroup[]): TopologyDestination[] {
  const groups = sortPathSets(paths).flatMap(splitWithCause);
  const byNetworks = groupByKeys(groups, ({ destinations }) => [getListKey(destinations)]);
  return [...byNetworks.values()].flatMap((own) => {
    const networks = own[0]?.destinations ?? [];
    const [first] = networks;
    if (first === undefined) return [];
    const prefixes = networks.map(({ prefix }) => prefix);
    const { prefix: _prefix, ...owner } = first;
    return { ...owner, prefixes, sources: own.flatMap(buildSource) };
  });
}

/**
 * Divides a sorted group by destination router, and describes the cause for each part. The cause was traced
 * for the first router and can mention its addresses, so the other parts refer to that router.
 */
function splitWithCause(group: PathGroup): DescribedPaths[] {
  const [cause] = group.causes;
  const [traced] = group.destinations;
  const reference = `same cause as for the paths to ${traced?.zone}/${traced?.router}: `;
  return splitByRouter(group).map((part, i) => ({
    ...part,
    cause: cause === undefined ? null : (i === 0 ? "" : reference) + describeCause(cause),
  }));
}

function getListKey(networks: readonly PathNetwork[]): string {
  const { zone, router, switch: vmSwitch } = networks[0] ?? {};
  return JSON.stringify([zone, router, vmSwitch, networks.map(({ prefix }) => prefix)]);
}

function buildSource({ sources, transits, verdict, cause, crossings }: DescribedPaths): TopologySource[] {
  const listPorts = (end: "from" | "to") =>
    [...new Set(crossings.map((crossing) => crossing[end].port))].sort(compareNatural);
  return sources.slice(0, 1).map((first) => ({
    ...first,
    networkCount: sources.length,
    transits,
    verdict,
    cause,
    sendingPorts: listPorts("from"),
    receivingPorts: listPorts("to"),
  }));
}
