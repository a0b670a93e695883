/**
 * HTML tables that list the zones and transit switches. Screen readers need these tables when the overview
 * matrix is drawn on a canvas.
 */

import type { TopologyZone, TransitDatapath } from "#analysis/topology/model";
import { isPortBound } from "#analysis/topology/port-gateways";
import type { TopologyIndex } from "../model/topology-index.ts";
import { getTransitLocation } from "../model/topology-index.ts";
import { h, icon } from "../util/dom.ts";
import { describeGatewayRole } from "./gateways.ts";
import { renderFindingsBadge, renderLink } from "./link.ts";
import { renderHtmlTable } from "./table.ts";
import { HEALTH_ICONS } from "./zone-checks.ts";

export function renderTransitTable(index: TopologyIndex): HTMLElement {
  const { transits } = index.topology;
  const advertised = ({ ports }: TransitDatapath) =>
    ports.reduce((sum, port) => sum + index.countAdvertisedRoutes(port.name), 0);
  return renderHtmlTable("Transit switches", transits, [
    {
      title: "Name",
      cell: (transit) => [
        renderLink(getTransitLocation(transit), transit.name),
        transit.kind === "router" ? " (router)" : "",
        renderFindingsBadge(index, transit),
      ],
    },
    { title: "State", cell: (transit) => renderState(index.getTransitState(transit)) },
    { title: "Zones", kind: "number", cell: ({ ports }) => new Set(ports.map(({ zone }) => zone)).size },
    {
      title: "Unbound",
      kind: "number",
      cell: ({ ports }) => ports.filter((port) => !isPortBound(port)).length,
    },
    { title: "Routes", kind: "number", cell: advertised },
  ]);
}

/** Omits the cause, which the summary has. */
function renderState(state: TopologyZone["state"]) {
  return [icon(HEALTH_ICONS[state]), ` ${state}`];
}

export function renderZoneTable(index: TopologyIndex): HTMLElement {
  return renderHtmlTable("Zones", index.topology.zones, [
    {
      title: "Name",
      cell: (zone) => [
        renderLink({ view: "zone", zone: zone.name }, zone.name),
        renderFindingsBadge(index, zone),
      ],
    },
    { title: "Ports", kind: "number", cell: ({ name }) => index.getPorts(name).length },
    { title: "State", cell: ({ state }) => renderState(state) },
    {
      title: "Gateways",
      cell: (zone) =>
        zone.gateways.length === 0
          ? "none"
          : zone.gateways.map((gateway) =>
              h("div", {}, `${gateway.name}: ${describeGatewayRole(index, zone, gateway)}`),
            ),
    },
  ]);
}
