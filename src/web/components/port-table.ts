import {
  describeActiveGateway,
  describeStandbyGateways,
  formatPortGateway,
} from "#analysis/topology/port-gateways";
import type { AttachedPort, TopologyIndex } from "../model/topology-index.ts";
import { formatRouterName, getPortLocation, getTransitLocation } from "../model/topology-index.ts";
import { h } from "../util/dom.ts";
import { renderFindingsBadge, renderLink } from "./link.ts";
import type { HtmlTableColumn } from "./table.ts";
import { renderHtmlTable } from "./table.ts";

const ZONE_COLUMN: HtmlTableColumn<AttachedPort> = {
  title: "Zone",
  cell: ({ port: { zone } }) => renderLink({ view: "zone", zone }, zone),
};

const TRANSIT_COLUMN: HtmlTableColumn<AttachedPort> = {
  title: "Attached to",
  cell: ({ transit }) => renderLink(getTransitLocation(transit), transit.name),
};

/**
 * Renders a table of transit ports. `common` is the name of a property that has the same value in all rows.
 * The column for that property is omitted. With null, the table has both columns.
 */
export function renderPortTable(
  index: TopologyIndex,
  ports: readonly AttachedPort[],
  common: "transit" | "zone" | null,
): HTMLElement {
  const columns: HtmlTableColumn<AttachedPort>[] = [
    ...(common === "zone" ? [] : [ZONE_COLUMN]),
    ...(common === "transit" ? [] : [TRANSIT_COLUMN]),
    {
      title: "Router",
      cell: (attached) => [
        attached.port.router === null
          ? attached.port.name
          : renderLink(getPortLocation(attached), formatRouterName(attached)),
        renderFindingsBadge(index, attached.port),
      ],
    },
    { title: "Addresses", cell: ({ port }) => port.addresses.join(", ") },
    {
      title: "Active gateway",
      cell: ({ port }) => {
        if (port.inEveryZone) return describeActiveGateway(port);
        return port.active === null
          ? h("span", { class: "none" }, "not bound")
          : formatPortGateway(port.active);
      },
    },
    {
      title: "Other gateways",
      cell: ({ port }) => describeStandbyGateways(port),
    },
    { title: "Routes", kind: "number", cell: ({ port }) => index.countAdvertisedRoutes(port.name) },
  ];
  return renderHtmlTable("Ports", ports, columns);
}
