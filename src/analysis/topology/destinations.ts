import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import type { PathGroup } from "../reachability/index.ts";
import { describeCause, sortPathSets } from "../reachability/index.ts";
import type { TopologyDestination, TopologySource } from "./model.ts";

/** Arranges the routed paths by destination, so that a large class of networks is listed only once. */
export function buildDestinations(paths: readonly PathGroup[]): TopologyDestination[] {
  const routed = paths.filter(
    ({ sources, destinations }) => (sources[0]?.switch ?? destinations[0]?.switch) === undefined,
  );
  const groups = sortPathSets(routed);
  return [...groupByKeys(groups, ({ destinations }) => [destinations])].flatMap(([networks, own]) => {
    const [first] = networks;
    if (first === undefined) return [];
    const prefixes = networks.map(({ prefix }) => prefix);
    return { zone: first.zone, router: first.router, prefixes, sources: own.flatMap(buildSource) };
  });
}

function buildSource({ sources, verdict, causes: [cause], crossings }: PathGroup): TopologySource[] {
  const listPorts = (end: "from" | "to") =>
    [...new Set(crossings.map((crossing) => crossing[end].port))].sort(compareNatural);
  return sources.slice(0, 1).map((first) => ({
    ...first,
    networkCount: sources.length,
    verdict,
    cause: cause === undefined ? null : describeCause(cause),
    sendingPorts: listPorts("from"),
    receivingPorts: listPorts("to"),
  }));
}
