import type { Topology } from "./model.ts";

/** Keeps only the transit switches and routers that are attached to at least one of `zones`. */
export function filterTopology(topology: Topology, zones: readonly string[]): Topology {
  const kept = topology.transits.filter(({ ports }) => ports.some(({ zone }) => zones.includes(zone)));
  const switches = new Set(kept.flatMap(({ kind, name }) => (kind === "switch" ? [name] : [])));
  const seen = new Set([...zones, ...kept.flatMap(({ ports }) => ports.map(({ zone }) => zone))]);
  const isKept = ({ zone }: { readonly zone: string }) => seen.has(zone);
  return {
    ...topology,
    zones: topology.zones.filter(({ name }) => seen.has(name)),
    transits: kept,
    tenants: topology.tenants.filter(({ transit }) => kept.some(({ name }) => name === transit)),
    routes: topology.routes.filter(({ transitSwitch }) => switches.has(transitSwitch)),
    destinations: topology.destinations.flatMap((destination) => {
      const sources = destination.sources.filter(isKept);
      return isKept(destination) && sources.length > 0 ? { ...destination, sources } : [];
    }),
  };
}
