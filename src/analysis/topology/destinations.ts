import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { compareNatural } from "#core/util/natural-order";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { describeCause } from "../paths/descriptions.ts";
import { findPathRouter } from "../paths/path-routers.ts";
import type { PathGroup, PathNetwork } from "../paths/paths.ts";
import { splitByRouter } from "../paths/paths.ts";
import { sortPathSets } from "../paths/summary.ts";
import type { RouterIdentity, Topology, TopologySource } from "./model.ts";
import { hasAmbiguousRouter } from "./router-ids.ts";
import type { PathTenants } from "./tenant-names.ts";
import { listEndTenants, namePathTenants } from "./tenant-names.ts";

type IdentifiedNetwork = PathNetwork & RouterIdentity;

/** The paths to one router, with the description of their most severe cause. */
interface DescribedPaths extends PathGroup {
  readonly sources: readonly IdentifiedNetwork[];
  readonly destinations: readonly IdentifiedNetwork[];
  readonly cause: string | null;
}

/** Paths with the names of the tenants that have them, and of the tenant at each end. */
interface LabeledPaths extends DescribedPaths {
  readonly labels: PathTenants;
  readonly sourceTenants: readonly string[];
  readonly destinationTenants: readonly string[];
}

/**
 * Arranges the paths by destination, so that a large class of networks is listed only once.
 *
 * @param isShown selects tenants by their names. A leak to another tenant is omitted, because it has that tenant's networks.
 */
export function buildDestinations(
  deployment: DeploymentState,
  paths: readonly PathGroup[],
  isShown: (names: readonly string[]) => boolean = () => true,
): Pick<Topology, "destinations" | "prefixLists"> {
  const groups = sortPathSets(paths)
    .flatMap(splitWithCause)
    .flatMap((group) => splitByRouterId(deployment, group))
    .map((group) => addTenants(deployment, group))
    .filter(
      ({ labels, sourceTenants, destinationTenants }) =>
        !labels.isUnintended || (isShown(sourceTenants) && isShown(destinationTenants)),
    );
  const byNetworks = groupByKeys(groups, ({ destinations, destinationTenants }) => [
    getListKey(destinations, destinationTenants),
  ]);
  const prefixLists: string[][] = [];
  const positions = new Map<string, number>();
  const intern = (prefixes: string[]) =>
    getOrCreate(positions, prefixes.join(), () => prefixLists.push(prefixes) - 1);
  const destinations = [...byNetworks.values()].flatMap((own) => {
    const { destinations: networks = [], destinationTenants: tenants = [] } = own[0] ?? {};
    const [first] = networks;
    if (first === undefined) return [];
    const prefixes = networks.map(({ prefix }) => prefix);
    const { prefix: _prefix, ...owner } = first;
    const sources = own.flatMap((group) => buildSource(group, intern));
    return { ...owner, prefixes, ...(tenants.length > 0 && { tenants }), sources };
  });
  return { destinations, prefixLists };
}

function addTenants(deployment: DeploymentState, group: DescribedPaths): LabeledPaths {
  const listTenants = ([first]: readonly IdentifiedNetwork[]) =>
    first === undefined ? [] : listEndTenants(deployment, first, group.transits);
  const [from, to] = [listTenants(group.sources), listTenants(group.destinations)];
  return {
    ...group,
    labels: namePathTenants(deployment, group.transits, [from, to]),
    sourceTenants: from.flatMap(({ names }) => names),
    destinationTenants: [...new Set(to.flatMap(({ names }) => names))],
  };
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

/** Divides the paths further if several routers at one end have the same name. */
function splitByRouterId(deployment: DeploymentState, group: DescribedPaths): DescribedPaths[] {
  const split = (networks: readonly PathNetwork[]) => {
    if (!networks.slice(0, 1).some((first) => hasAmbiguousRouter(deployment, first))) return [networks];
    const identified = networks.map((network): IdentifiedNetwork => {
      const routerId = findPathRouter(deployment, network, group.transits)?.uuid;
      return { ...network, ...(routerId && { routerId }) };
    });
    return [...groupByKeys(identified, ({ routerId }) => [routerId ?? ""]).values()];
  };
  const parts = split(group.destinations);
  return split(group.sources).flatMap((sources) =>
    parts.map((destinations) => ({ ...group, sources, destinations })),
  );
}

function getListKey(networks: readonly IdentifiedNetwork[], tenants: readonly string[]): string {
  const { zone, router, routerId, switch: vmSwitch } = networks[0] ?? {};
  return JSON.stringify([zone, router, routerId, vmSwitch, tenants, networks.map(({ prefix }) => prefix)]);
}

/** @param intern returns the index of a list in `Topology.prefixLists` */
function buildSource(
  { sources, transits, labels, verdict, isOneWay, cause, crossings }: LabeledPaths,
  intern: (prefixes: string[]) => number,
): TopologySource[] {
  const listPorts = (end: "from" | "to") =>
    [...new Set(crossings.map((crossing) => crossing[end].port))].sort(compareNatural);
  return sources.slice(0, 1).map((first) => ({
    ...first,
    networkCount: sources.length,
    ...(sources.length > 1 && { prefixList: intern(sources.map(({ prefix }) => prefix)) }),
    transits,
    ...labels,
    verdict,
    ...(isOneWay && { isOneWay }),
    cause,
    sendingPorts: listPorts("from"),
    receivingPorts: listPorts("to"),
  }));
}
