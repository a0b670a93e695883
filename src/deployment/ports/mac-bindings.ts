/** Looks up the MAC bindings with which a router resolves the addresses that ovn-northd does not resolve. */

import type { RowRef, RowSource, Schemas, ZoneView } from "#core/model/index";
import { memoizePerPass } from "#core/model/index";
import { hostKey } from "#core/net/port-addresses";
import type { Address } from "#core/net/prefix";
import { formatAddress } from "#core/net/prefix";
import { DATAPATH_ROUTER_KEY, PEER_OPTION } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import type { DatapathBinding, PortBinding } from "#core/schema/sb";

/** The SB tables of which only the rows of some router ports are read; see `listMacBindingPorts`. */
export const MAC_BINDING_TABLES = ["MAC_Binding", "Static_MAC_Binding"] as const;

/** Checks whether a table is one of `MAC_BINDING_TABLES`. */
export function isMacBindingTable(table: string): boolean {
  return MAC_BINDING_TABLES.some((name) => name === table);
}

/** The types of the ports that connect a switch to a physical network. */
const PHYSICAL_PORT_TYPES = ["localnet", "l2gateway", "vtep"];

/** The types of the port bindings that show what a switch is adjacent to. `listMacBindingPorts` depends on them. */
export const ADJACENCY_BINDING_TYPES = ["remote", "patch", "l3gateway", ...PHYSICAL_PORT_TYPES];

/**
 * Lists the sorted names of the router ports whose MAC bindings are read. They are in another zone, or their switch
 * leads to another zone or connects several routers. A switch that may lead to a provider network does not count as a
 * link between routers, because a router can have thousands of bindings there.
 */
export function listMacBindingPorts(sb: Pick<RowSource<Schemas["sb"]>, "table">): string[] {
  const index = sb.table("Port_Binding").indexBy("datapath of a non-VM port", getNonVmDatapath);
  const groups = [...index.keys()].map((uuid) => index.find(uuid));
  const datapathByPort = new Map(groups.flat().map((port) => [port.logical_port, port.datapath]));
  const isRouter = (uuid: DatapathBinding["_uuid"]) =>
    DATAPATH_ROUTER_KEY.has(sb.table("Datapath_Binding").get(uuid));
  return groups
    .flatMap((ports) => {
      const peers = ports.flatMap((port) => PEER_OPTION.get(port) ?? []);
      const remote = ports.filter(({ type }) => type === "remote");
      if (remote.some(({ datapath }) => isRouter(datapath))) return remote.map((port) => port.logical_port);
      if (remote.length > 0) return peers;
      if (ports.some(({ type }) => PHYSICAL_PORT_TYPES.includes(type))) return [];
      const neighbors = new Set(peers.flatMap((name) => datapathByPort.get(name) ?? []));
      return neighbors.size > 1 && [...neighbors].every(isRouter) ? peers : [];
    })
    .sort();
}

/** Returns undefined for a VM port, which keeps most rows out of the index. */
function getNonVmDatapath({ type, datapath }: PortBinding) {
  return type === "" ? undefined : datapath;
}

/**
 * Finds the binding that a router port uses for an address. A learned binding takes precedence over a static one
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
