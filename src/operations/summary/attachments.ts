/** Describes the rows that make up a router's port or an HA chassis group in a zone's NB. */

import type { AnyRow } from "ovsdb-client-ts";
import { compareGateways, getConfiguredPriority } from "#core/model/gateways/gateways";
import { getMap } from "#core/model/tables/map-column";
import {
  DRAIN_PRIORITY_KEY,
  ROUTER_PORT_OPTION,
  SAVED_PRIORITY_KEY,
  TRANSIT_SWITCH_KEY,
  TUNNEL_KEY_OPTION,
} from "#core/schema/keys/index";
import type { ObjectDetail } from "#core/sync/plan/index";
import { getDefaultPortNames } from "../attach/port-names.ts";
import { deriveMac } from "../ipam/address-pool.ts";
import type { NetChanges, RowVersions } from "./net-changes.ts";
import { getLatest, getName, getSet } from "./net-changes.ts";
import { compareValues } from "./records.ts";

/** The tables of gateway rows, with the table and the column that refer to each. */
export const GATEWAY_LISTS = [
  { table: "Gateway_Chassis", parent: "Logical_Router_Port", column: "gateway_chassis" },
  { table: "HA_Chassis", parent: "HA_Chassis_Group", column: "ha_chassis" },
] as const;

/** The columns and keys of a gateway row that `describeGateways` covers. */
export const GATEWAY_LABELS: readonly string[] = [
  "name",
  "chassis_name",
  "priority",
  `external_ids:${SAVED_PRIORITY_KEY.name}`,
  `external_ids:${DRAIN_PRIORITY_KEY.name}`,
];

/** Compares the gateways of a port or a group, as in `gw1:20, gw2:0 (configured 30)`. Any other row has none. */
export function describeGateways(rows: NetChanges, parent: RowVersions): ObjectDetail[] {
  const list = GATEWAY_LISTS.find((candidate) => candidate.parent === parent.table);
  if (list === undefined) return [];
  const [before, after] = (["old", "new"] as const).map((side) => {
    const gateways = getSet(parent[side], list.column).map((uuid) => {
      const row = rows.get(list.table, uuid)?.[side];
      const priority = Number(row?.["priority"] ?? 0);
      const configured = getConfiguredPriority({ priority, external_ids: getMap(row, "external_ids") });
      const note = configured === priority ? "" : ` (configured ${configured})`;
      return { chassis: String(row?.["chassis_name"] ?? uuid), priority, note };
    });
    const texts = gateways
      .sort(compareGateways)
      .map(({ chassis, priority, note }) => `${chassis}:${priority}${note}`);
    return texts.join(", ") || undefined;
  });
  return compareValues("gateways", before, after);
}

/** A router port, and the rows that connect it. */
export interface PortLinks {
  readonly router: RowVersions | undefined;
  readonly switchPort: RowVersions | undefined;
  /** The name of the transit switch, or else of the logical switch. */
  readonly switchName: string | undefined;
}

/** Finds the router and the switch of a router port. */
export function findPortLinks(rows: NetChanges, port: RowVersions): PortLinks {
  const [router] = rows.find("Logical_Router", "ports", port.uuid);
  const [switchPort] = rows.find("Logical_Switch_Port", "options", getName(port), ROUTER_PORT_OPTION.name);
  const [ls] = rows.find("Logical_Switch", "ports", switchPort?.uuid);
  const transit = TRANSIT_SWITCH_KEY.get({ other_config: getMap(getLatest(ls), "other_config") });
  return { router, switchPort, switchName: transit ?? (ls && getName(ls)) };
}

/** Finds the router port whose line includes a switch port. */
export function findRouterPort(rows: NetChanges, switchPort: RowVersions): RowVersions | undefined {
  const name = ROUTER_PORT_OPTION.get({ options: getMap(getLatest(switchPort), "options") });
  const ports = rows.find("Logical_Router_Port", "name", name);
  return ports.length === 1
    ? ports.find((port) => findPortLinks(rows, port).switchPort?.uuid === switchPort.uuid)
    : undefined;
}

/** Names the switch port of a router port, unless both are added or deleted and it has the default name. */
export function describeSwitchPort(zone: string, port: RowVersions, links: PortLinks): ObjectDetail[] {
  const { router, switchPort, switchName = "" } = links;
  if (switchPort === undefined) return [];
  const name = getName(switchPort);
  const owner = { name: router ? getName(router) : "", external_ids: new Map() };
  const isDefault = name === getDefaultPortNames(zone, owner, switchName).switchPort;
  if (isDefault && (port.old === null || port.new === null)) return [];
  return compareValues("switch port", switchPort.old ? name : undefined, switchPort.new ? name : undefined);
}

/** Lists the columns and keys of an added or deleted row that have the values that `attach` always writes. */
export function listStandardLabels(table: string, row: AnyRow): string[] {
  if (table === "Logical_Router_Port")
    return getSet(row, "networks").some((address) => deriveMac(address) === row["mac"]) ? ["mac"] : [];
  if (table !== "Logical_Switch_Port") return [];
  return [
    ...(row["type"] === "router" ? ["type"] : []),
    ...(getSet(row, "addresses").join() === "router" ? ["addresses"] : []),
    `options:${ROUTER_PORT_OPTION.name}`,
    `options:${TUNNEL_KEY_OPTION.name}`,
  ];
}
