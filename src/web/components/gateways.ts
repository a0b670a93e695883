/** Shows the role of each gateway in a zone. */
import type { TopologyGateway, TopologyZone } from "#analysis/topology/model";
import type { TopologyIndex } from "../model/topology-index.ts";
import { h } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";
import { renderHtmlTable } from "./table.ts";

/** Returns a text such as `active for 2 ports, standby for 1 port`. */
export function describeGatewayRole(
  index: TopologyIndex,
  zone: TopologyZone,
  { name, drained }: TopologyGateway,
): string {
  const ports = index.getPorts(zone.name).map(({ port }) => port);
  const active = ports.filter((port) => port.active?.name === name).length;
  const standby = ports.filter((port) =>
    port.standby?.some((gateway) => gateway.name === name && !gateway.failed),
  ).length;
  const isFailed = ports.some((port) =>
    [port.active, ...(port.standby ?? [])].some((gateway) => gateway?.name === name && gateway.failed),
  );
  const roles = [
    ...(isFailed ? ["not working"] : []),
    ...(drained === true ? ["drained"] : []),
    ...(active === 0 ? [] : [`active for ${formatQuantity(active, "port")}`]),
    ...(standby === 0 ? [] : [`standby for ${formatQuantity(standby, "port")}`]),
  ];
  return roles.join(", ") || (zone.loaded ? "unused" : "not active");
}

/** Renders a table of a zone's gateways. Returns null if the zone has no gateways. */
export function renderGatewayTable(index: TopologyIndex, zone: TopologyZone): HTMLElement | null {
  if (zone.gateways.length === 0) return null;
  return renderHtmlTable("Gateways", zone.gateways, [
    { title: "Chassis", cell: ({ name }) => name },
    { title: "Role", cell: (gateway) => describeGatewayRole(index, zone, gateway) },
    { title: "Host", cell: ({ hostname }) => hostname },
    { title: "Tunnels", cell: ({ tunnels }) => tunnels.join(", ") || h("span", { class: "none" }, "none") },
  ]);
}
