/** Looks up the MAC bindings with which a router resolves the addresses that ovn-northd does not resolve. */

import type { RowRef, RowSource, Schemas, ZoneView } from "#core/model/index";
import { memoizePerPass } from "#core/model/index";
import { hostKey } from "#core/net/port-addresses";
import type { Address } from "#core/net/prefix";
import { formatAddress } from "#core/net/prefix";
import { PEER_OPTION } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import type { PortBinding } from "#core/schema/sb";

/** The SB tables of which only the rows of transit ports are read. */
export const MAC_BINDING_TABLES = ["MAC_Binding", "Static_MAC_Binding"] as const;

/** Checks whether a table is one of `MAC_BINDING_TABLES`. */
export function isMacBindingTable(table: string): boolean {
  return MAC_BINDING_TABLES.some((name) => name === table);
}

/** Lists the names of the router ports on a switch, given its port bindings, if the switch leads to another zone. */
export function listTransitRouterPorts(ports: readonly PortBinding[]): string[] {
  return ports.some(({ type }) => type === "remote")
    ? ports.flatMap((port) => PEER_OPTION.get(port) ?? [])
    : [];
}

/** Applies `listTransitRouterPorts` to all switches of an SB, and sorts the names. */
export function listZoneTransitRouterPorts(sb: Pick<RowSource<Schemas["sb"]>, "table">): string[] {
  const links = sb.table("Port_Binding").indexBy("datapath of a link", getLinkDatapath);
  return [...links.keys()].flatMap((uuid) => listTransitRouterPorts(links.find(uuid))).sort();
}

/** Returns undefined for a VM port, which keeps most rows out of the index. */
function getLinkDatapath({ type, datapath }: PortBinding) {
  return type === "" ? undefined : datapath;
}

/**
 * Finds the binding that a transit port uses for an address. A learned binding takes precedence over a static one
 * without `override_dynamic_mac` (ovn-nb(5), Static_MAC_Binding).
 */
export function findMacBinding(
  view: ZoneView,
  port: LogicalRouterPort,
  address: Address,
): { readonly row: RowRef; readonly mac: string } | undefined {
  const hasAddress = ({ ip }: { readonly ip: string }) => hostKey(ip) === formatAddress(address);
  const bindings = listBindings(view, port);
  const [learned, fixed] = [bindings.learned.find(hasAddress), bindings.fixed.find(hasAddress)];
  const used = fixed?.override_dynamic_mac ? fixed : (learned ?? fixed);
  if (used === undefined) return undefined;
  const table = used === fixed ? "Static_MAC_Binding" : "MAC_Binding";
  const row = { database: "sb", table, uuid: used._uuid, name: `${port.name} ${used.ip}` } as const;
  return { row, mac: hostKey(used.mac) ?? used.mac };
}

const listBindings = memoizePerPass(({ sb }: ZoneView, { name }: LogicalRouterPort) => ({
  learned: sb.MAC_Binding.index("logical_port").find(name),
  fixed: sb.Static_MAC_Binding.index("logical_port").find(name),
}));
