/** A part of a topology: the whole of a large one says little. */
import type { Topology } from "./model.ts";

export interface TopologyFilter {
  /** Only transits that one of these zones is on; default: any. */
  readonly zones?: readonly string[];
  /** Only transit switches and routers of these names; default: any. */
  readonly transits?: readonly string[];
}

export function filterTopology(topology: Topology, { zones, transits }: TopologyFilter): Topology {
  // All of it: zones, too, that have no port anywhere.
  if (zones === undefined && transits === undefined) return topology;
  const kept = topology.transits.filter(
    ({ name, ports }) =>
      (transits === undefined || transits.includes(name)) &&
      (zones === undefined || ports.some(({ zone }) => zones.includes(zone))),
  );
  const switches = new Set(kept.flatMap(({ kind, name }) => (kind === "switch" ? [name] : [])));
  const seen = new Set([...(zones ?? []), ...kept.flatMap(({ ports }) => ports.map(({ zone }) => zone))]);
  return {
    ...topology,
    zones: topology.zones.filter(({ name }) => seen.has(name)),
    transits: kept,
    routes: topology.routes.filter(({ transitSwitch }) => switches.has(transitSwitch)),
  };
}
