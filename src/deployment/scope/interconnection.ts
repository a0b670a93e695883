/** Finds the rows with which the search for the whole interconnection starts. */

import { getPinnedChassis } from "#core/model/gateways/chassis";
import { getDatapathNbUuid, hasGatewayChassis, isLearnedRoute } from "#core/model/index";
import {
  IS_REMOTE_KEY,
  LEARNED_ADDRESS_SET_KEY,
  ROUTER_PORT_OPTION,
  TRANSIT_SWITCH_KEY,
} from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort, LogicalSwitch } from "#core/schema/nb";
import type { ScopedDatabase } from "./scoped-database.ts";
import type { ScopedZone } from "./scoped-zone.ts";
import { isDisconnected, listPorts } from "./scoped-zone.ts";

/** Matches the map keys that suggest that a row belongs to the interconnection, including misspelled keys. */
const KEY_PATTERN = /^(?:(?:ovn-)?ic[-_]|interconn)/i;

/** The types of the switch ports through which packets reach another datapath or network. */
const ALWAYS_REPLICATED_PORT_TYPES = ["router", "switch", "remote", "localnet", "l2gateway"];

/** Lists the transit switches and routers, including the remains of deleted ones in IC-SB. */
export function listTransitNames(icNb: ScopedDatabase<"icNb">, icSb: ScopedDatabase<"icSb">): string[] {
  const declared = (["Transit_Switch", "Transit_Router"] as const).flatMap((table) => icNb.listAll(table));
  const registered = (["Datapath_Binding", "Port_Binding", "Route"] as const).flatMap((table) =>
    icSb.listAll(table),
  );
  return [...new Set([...declared.map(({ name }) => name), ...registered.map((row) => row.transit_switch)])];
}

/**
 * Lists the rows of a zone that belong to the interconnection or appear to, such as a router with an `ic-`
 * option but no transit port. Omits the switches, routers and service monitors that an earlier search has
 * selected.
 */
export function listAttachedRows(zone: ScopedZone) {
  const { nb, sb } = zone;
  const datapaths = new Set(listPendingDatapaths(zone));
  // Replicate all ports that lead to other datapaths or networks. `isWorkloadChange` can then treat any port
  // that is missing from the replica as a VM port.
  for (const type of ALWAYS_REPLICATED_PORT_TYPES)
    nb.request("Logical_Switch_Port", { column: "type", value: type });
  nb.request("Logical_Switch", { column: "other_config" });
  nb.request("Logical_Router_Static_Route", { column: "external_ids" });
  const switches = [
    ...nb.filterFetched("Logical_Switch", "has an interconnection key", hasSwitchKey),
    ...[...datapaths].flatMap((uuid) => nb.list("Logical_Switch", "_uuid", uuid)),
  ];
  // A CMS can schedule any router on another zone's gateway by mistake.
  const remoteChassis = sb.listAll("Chassis").filter((row) => IS_REMOTE_KEY.get(row));
  const listRemote = (table: "Gateway_Chassis" | "HA_Chassis") =>
    remoteChassis.flatMap(({ name }) => nb.list(table, "chassis_name", name)).map(({ _uuid }) => _uuid);
  const misplacedGroups = listRemote("HA_Chassis").flatMap((uuid) =>
    nb.list("HA_Chassis_Group", "ha_chassis", uuid),
  );
  const transitPorts = switches
    .flatMap((row) => (TRANSIT_SWITCH_KEY.has(row) ? listPorts(zone, row) : []))
    .flatMap((link) => nb.list("Logical_Router_Port", "name", ROUTER_PORT_OPTION.get(link) ?? ""));
  const gatewayRows = new Set<string>([
    ...listRemote("Gateway_Chassis"),
    ...misplacedGroups.map(({ _uuid }) => _uuid),
    // A change of a transit port's gateways also moves the ports that share those rows.
    ...transitPorts.flatMap(listGatewayRows),
  ]);
  const isAttachedPort = (port: LogicalRouterPort) =>
    hasKey(port.options, port.external_ids) ||
    listGatewayRows(port).some((uuid) => gatewayRows.has(uuid)) ||
    (hasGatewayChassis(port) && isDisconnected(zone, port));
  const ports = nb
    .listAll("Logical_Router_Port")
    .filter(isNew(nb, "Logical_Router_Port"))
    .filter(isAttachedPort);
  const routes = nb.filterFetched("Logical_Router_Static_Route", "is a learned route", isLearnedRoute);
  const children = new Set<string>([...ports, ...routes].map(({ _uuid }) => _uuid));
  const isAttached = (router: LogicalRouter) =>
    datapaths.has(router._uuid) ||
    hasKey(router.options, router.external_ids) ||
    remoteChassis.some(({ name }) => name === getPinnedChassis(router)) ||
    [router.ports, router.static_routes].some((uuids) => uuids.some((uuid) => children.has(uuid)));
  return {
    switches: switches.filter(isNew(nb, "Logical_Switch")),
    routers: nb.listAll("Logical_Router").filter(isNew(nb, "Logical_Router")).filter(isAttached),
    monitors: ["remote", "ic_learned"]
      .flatMap((column) => sb.list("Service_Monitor", column, true))
      .filter(isNew(sb, "Service_Monitor")),
    bindings: remoteChassis.flatMap(({ _uuid }) => sb.list("Port_Binding", "chassis", _uuid)),
  };
}

function isNew(source: ScopedZone["nb" | "sb"], table: string) {
  return ({ _uuid }: { readonly _uuid: string }) => !source.wasSelected(table, _uuid);
}

function listGatewayRows({ gateway_chassis, ha_chassis_group }: LogicalRouterPort): readonly string[] {
  return ha_chassis_group === null ? gateway_chassis : [...gateway_chassis, ha_chassis_group];
}

/** Lists the switches and routers without an SB datapath, because they can be the only sign of a hung ovn-northd. */
function listPendingDatapaths({ nb, sb }: ScopedZone): readonly string[] {
  const routers = nb.listAll("Logical_Router").filter(({ enabled }) => enabled !== false);
  const uuids = [...nb.listSwitchUuids(), ...routers.map(({ _uuid }) => _uuid)];
  const made = new Set(sb.listAll("Datapath_Binding").map(getDatapathNbUuid));
  const pending = uuids.filter((uuid) => !made.has(uuid));
  // SB has yet to be read, is empty or belongs to another zone. The attached rows are enough to show such a fault.
  return pending.length === uuids.length ? [] : nb.keepPendingDatapaths(pending);
}

/** Lists the address sets that a zone can advertise or learn. They belong to every routing domain. */
export function listExchangedSetNames(icSb: ScopedDatabase<"icSb">, { nb, sb }: ScopedZone): string[] {
  const learned = nb.list("Address_Set", "external_ids", "true", LEARNED_ADDRESS_SET_KEY.name);
  const withOptions = sb.find("Address_Set", { column: "options" }) ?? [];
  return [...icSb.listAll("Address_Set"), ...learned, ...withOptions].map(({ name }) => name);
}

function hasSwitchKey({ other_config }: LogicalSwitch): boolean {
  return hasKey(other_config);
}

function hasKey(...maps: readonly ReadonlyMap<string, string>[]): boolean {
  return maps.some((map) => [...map.keys()].some((key) => KEY_PATTERN.test(key)));
}
