import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import type { PathGroup, PathNetwork } from "../reachability/index.ts";
import { describeCause, sortPathSets, splitByRouter } from "../reachability/index.ts";
import type { TopologyDestination, TopologySource } from "./model.ts";

/** Arranges the routed paths by destination, so that a large class of networks is listed only once. */
export function buildDestinations(paths: readonly PathGroup[]): TopologyDestination[] {
  const routed = paths.filter(
    ({ sources, destinations }) => (sources[0]?.switch ?? destinations[0]?.switch) === undefined,
  );
  const groups = sortPathSets(routed).flatMap((group) =>
    splitByRouter(group).map((part, i) => ({
      ...part,
      example: i === 0 ? undefined : group.destinations[0],
    })),
  );
  const byNetworks = groupByKeys(groups, ({ destinations }) => [getListKey(destinations)]);
  return [...byNetworks.values()].flatMap((own) => {
    const networks = own[0]?.destinations ?? [];
    const [first] = networks;
    if (first === undefined) return [];
    const prefixes = networks.map(({ prefix }) => prefix);
    return { zone: first.zone, router: first.router, prefixes, sources: own.flatMap(buildSource) };
  });
}

function getListKey(networks: readonly PathNetwork[]): string {
  const { zone, router } = networks[0] ?? {};
  return JSON.stringify([zone, router, networks.map(({ prefix }) => prefix)]);
}

/** @param example the network that the cause names, if it belongs to another router with the same result */
function buildSource({
  sources,
  verdict,
  causes: [cause],
  crossings,
  example,
}: PathGroup & { readonly example: PathNetwork | undefined }): TopologySource[] {
  const comparison = example ? `as for ${example.zone}/${example.router ?? example.prefix}: ` : "";
  const listPorts = (end: "from" | "to") =>
    [...new Set(crossings.map((crossing) => crossing[end].port))].sort(compareNatural);
  return sources.slice(0, 1).map((first) => ({
    ...first,
    networkCount: sources.length,
    verdict,
    cause: cause === undefined ? null : comparison + describeCause(cause),
    sendingPorts: listPorts("from"),
    receivingPorts: listPorts("to"),
  }));
}
