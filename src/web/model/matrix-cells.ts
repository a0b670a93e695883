/** The cells of the overview matrix, which shows zones and transit switches. */

import type { TopologyPort, TransitDatapath } from "#analysis/topology/model";
import { isPortBound } from "#analysis/topology/port-gateways";
import { groupByKeys } from "#core/util/group-by";
import type { MarkedSeverity, TopologyIndex } from "./topology-index.ts";
import { getPortLocation, getTransitLocation } from "./topology-index.ts";
import type { ViewLocation } from "./view-location.ts";

/**
 * The state of a matrix cell. `unbound` means that none of the cell's ports is bound to a gateway, so the
 * ports cannot carry traffic.
 */
export type MatrixCellState = "advertising" | "bound" | "unbound";

export interface MatrixCell {
  readonly transit: TransitDatapath;
  /** Index into `Topology.zones`. */
  readonly column: number;
  readonly ports: readonly TopologyPort[];
  readonly state: MatrixCellState;
  readonly routes: number;
  /** The highest severity of the ports' findings. */
  readonly severity: MarkedSeverity;
}

/**
 * Builds the matrix cells for a transit datapath, in column order. There is one cell for each attached zone.
 */
export function buildMatrixRow(index: TopologyIndex, transit: TransitDatapath): MatrixCell[] {
  const byZone = groupByKeys(transit.ports, ({ zone }) => [zone]);
  return index.topology.zones.flatMap(({ name: zone }, column): MatrixCell[] => {
    const ports = byZone.get(zone);
    if (ports === undefined) return [];
    const routes = ports.reduce((sum, { name }) => sum + index.countAdvertisedRoutes(name), 0);
    const isBound = ports.some(isPortBound);
    return [
      {
        transit,
        column,
        ports,
        state: !isBound ? "unbound" : routes > 0 ? "advertising" : "bound",
        routes,
        severity: index.getSeverity(...ports),
      },
    ];
  });
}

/** Returns the view that opens when a cell is clicked. */
export function getCellLocation({ transit, ports }: MatrixCell): ViewLocation {
  const [port] = ports;
  return ports.length === 1 && port !== undefined
    ? getPortLocation({ port, transit })
    : getTransitLocation(transit);
}
