/**
 * HTML tables for screen readers. They list the zones and transit switches when the overview matrix is drawn
 * on a canvas.
 */
import type { TopologyZone, TransitDatapath } from "#core/topology/model";
import type { TopologyIndex } from "../model/topology-index.ts";
import { getTransitLocation } from "../model/topology-index.ts";
import { icon } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";
import { renderChangeBadge, renderFindingsBadge, renderLink } from "./link.ts";
import { renderHtmlTable } from "./table.ts";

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
        renderChangeBadge(transit.change),
      ],
    },
    { title: "Zones", kind: "number", cell: ({ ports }) => new Set(ports.map(({ zone }) => zone)).size },
    { title: "Unbound", kind: "number", cell: ({ ports }) => ports.filter((one) => !one.gateway).length },
    { title: "Routes", kind: "number", cell: advertised },
  ]);
}

export function renderZoneTable(index: TopologyIndex): HTMLElement {
  const renderState = ({ loaded: read, state, steps }: TopologyZone) => {
    if (state === "failed")
      return [icon("failed"), ` ${steps.find((step) => step.state === "failed")?.text ?? "failed"}`];
    return read ? [icon("ok"), " healthy"] : [icon("unknown"), " databases unavailable"];
  };
  return renderHtmlTable("Zones", index.topology.zones, [
    {
      title: "Name",
      cell: (zone) => [
        renderLink({ view: "zone", zone: zone.name }, zone.name),
        renderFindingsBadge(index, zone),
        renderChangeBadge(zone.change),
      ],
    },
    { title: "Ports", kind: "number", cell: ({ name }) => index.getPorts(name).length },
    { title: "State", cell: renderState },
    {
      title: "Gateways",
      cell: ({ gateways }) => gateways.map(({ name }) => name).join(", ") || formatQuantity(0, "gateway"),
    },
  ]);
}
