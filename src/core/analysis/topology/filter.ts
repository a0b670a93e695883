import type { Topology } from "./model.ts";

export interface TopologyFilter {
  /** Keeps only the transit datapaths that are attached to at least one of these zones. */
  readonly zones?: readonly string[];
  /** Keeps only the transit switches and routers with these names. */
  readonly transits?: readonly string[];
}

export function filterTopology(topology: Topology, { zones, transits }: TopologyFilter): Topology {
  // Without a filter, also keep zones that have no ports.
  if (zones === undefined && transits === undefined) return topology;
  const kept = topology.transits.filter(
    ({ name, ports }) =>
      (transits === undefined || transits.includes(name)) &&
      (zones === undefined || ports.some(({ zone }) => zones.includes(zone))),
  );
  const switches = new Set(kept.flatMap(({ kind, name }) => (kind === "switch" ? [name] : [])));
  const seen = new Set([...(zones ?? []), ...kept.flatMap(({ ports }) => ports.map(({ zone }) => zone))]);
  const isKept = ({ zone }: { readonly zone: string }) => seen.has(zone);
  return {
    ...topology,
    zones: topology.zones.filter(({ name }) => seen.has(name)),
    transits: kept,
    routes: topology.routes.filter(({ transitSwitch }) => switches.has(transitSwitch)),
    destinations: topology.destinations.flatMap((destination) => {
      const sources = destination.sources.filter(isKept);
      return isKept(destination) && sources.length > 0 ? { ...destination, sources } : [];
    }),
  };
}
