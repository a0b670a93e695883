/** Where zones and transit switches meet: the cells of the matrix. */
import type { TopologyChangeKind, TopologyPort, TransitDatapath } from "#core/topology/model";
import type { ViewLocation } from "./location.ts";
import type { TopologyIndex } from "./topology-index.ts";
import { getPortLocation, getTransitLocation, isPresent } from "./topology-index.ts";

/** `unbound`: none of its ports is bound to a gateway, so no packets get through. */
export type MatrixCellState = "advertising" | "bound" | "unbound";

export interface MatrixCell {
  readonly transit: TransitDatapath;
  /** That of its zone, among all. */
  readonly column: number;
  readonly zone: string;
  readonly ports: readonly TopologyPort[];
  readonly state: MatrixCellState;
  readonly routes: number;
  /** Whether doctor has found something that is wrong with one of the ports. */
  readonly hasFindings: boolean;
  readonly change: TopologyChangeKind | undefined;
}

/** The zones that are on a transit switch or router, in the order of the columns. */
export function buildMatrixRow(index: TopologyIndex, transit: TransitDatapath): MatrixCell[] {
  const byZone = new Map<string, TopologyPort[]>();
  for (const port of transit.ports) {
    const known = byZone.get(port.zone);
    if (known === undefined) byZone.set(port.zone, [port]);
    else known.push(port);
  }
  return index.topology.zones.flatMap(({ name: zone }, column): MatrixCell[] => {
    const ports = byZone.get(zone);
    if (ports === undefined) return [];
    const routes = ports.reduce((sum, { name }) => sum + index.countAdvertisedRoutes(name), 0);
    const isBound = ports.some(({ gateway }) => gateway !== null);
    return [
      {
        transit,
        column,
        zone,
        ports,
        state: !isBound ? "unbound" : routes > 0 ? "advertising" : "bound",
        routes,
        hasFindings: index.getErrorsAndWarnings(...ports).length > 0,
        // Of several ports that are there, one may have come; gone it is when all are.
        change: ports.some(isPresent) ? ports.find(isPresent)?.change : "removed",
      },
    ];
  });
}

/** Where more is told of it. */
export function getCellLocation({ transit, ports }: MatrixCell): ViewLocation {
  const [port] = ports;
  return ports.length === 1 && port !== undefined
    ? getPortLocation({ port, transit })
    : getTransitLocation(transit);
}
