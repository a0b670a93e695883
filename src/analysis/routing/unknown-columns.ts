/**
 * Finds the unknown columns on which a packet depends; see `isUnknownColumn`. The simulation ignores them, so that it finds
 * the same faults. Only a result that claims a delivery or an isolation becomes unknown.
 */

import type { AnyRow } from "ovsdb-client-ts";
import type { Fault } from "#core/model/diagnostics/faults";
import { formatRedirectPortName } from "#core/model/gateways/gateway-ports";
import type { RowRef, ZoneView } from "#core/model/index";
import { listDynamicRoutes, memoizePerPass } from "#core/model/index";
import { listExtendedTables, listUnknownColumns } from "#core/model/tables/unknown-columns";
import { parsePortGroupSetName } from "#core/model/workloads/generated-address-sets";
import { listSwitchPorts } from "#core/model/workloads/switch-ports";
import type { LoadBalancer, LogicalSwitch } from "#core/schema/nb";
import { getTable } from "#deployment/state/deployment-state";
import { listSwitchAcls, toAclRule } from "./switch-acls.ts";

/** A row that sets an unknown column. */
export interface UnknownColumn {
  readonly row: RowRef;
  readonly column: string;
}

type RowId = Pick<RowRef, "database" | "table" | "uuid">;

/** Checks whether the NB or SB schema of a zone has an unknown column. */
export function hasUnknownColumns({ sources: { nb, sb } }: ZoneView): boolean {
  const isExtended = ({ serverSchema }: Pick<typeof nb, "serverSchema">) =>
    serverSchema !== null && listExtendedTables(serverSchema).length > 0;
  return isExtended(nb) || isExtended(sb);
}

/** Returns an unknown column that a row sets, or that is set in a row which applies wherever that row does. */
export function findUnknownColumn(view: ZoneView, { database, table, uuid }: RowId): UnknownColumn | null {
  if (!hasUnknownColumns(view) || (database !== "nb" && database !== "sb")) return null;
  return findInRow(view, `${database}.${table}`, uuid);
}

/** Like `findUnknownColumn`, for all ports of a switch. */
export const findUnknownPortColumn = memoizePerPass((view: ZoneView, ls: LogicalSwitch) =>
  findFirst(view, identify("nb", "Logical_Switch_Port", listSwitchPorts(view, ls))),
);

/** Describes an unknown column as the reason for an unknown result. */
export function describeUnknownColumn(zone: string, { row, column }: UnknownColumn): Fault {
  const text = `trace does not simulate the unknown column ${column} of ${row.table} ${row.name}`;
  return { cause: "unsupported", zone, row, text };
}

/** Returns a reference to a row of any table. */
export function toRowRef(database: RowRef["database"], table: string, row: AnyRow): RowRef {
  const name = NAMING_COLUMNS.map((column) => row[column]).find(
    (value) => typeof value === "string" && value,
  );
  return { database, table, uuid: row._uuid, name: String(name ?? row._uuid) };
}

const NAMING_COLUMNS = ["name", "ip_prefix", "external_ip", "match", "vip", "logical_port", "chassis_name"];

const findInRow = memoizePerPass((view: ZoneView, key: string, uuid: string): UnknownColumn | null => {
  const [database, table] = [key.startsWith("nb") ? "nb" : "sb", key.slice(3)] as const;
  const row = getTable(view.sources[database], table).get(uuid);
  if (row === undefined) return null;
  const [column] = listUnknownColumns(database, table, row);
  if (column !== undefined) return { row: toRowRef(database, table, row), column };
  return findFirst(view, listAppliedRows(view, key, uuid));
});

function findFirst(view: ZoneView, rows: readonly RowId[]): UnknownColumn | null {
  for (const row of rows) {
    const found = findUnknownColumn(view, row);
    if (found !== null) return found;
  }
  return null;
}

type RowOrUuid = { readonly _uuid: string } | string | null | undefined;

function identify(database: "nb" | "sb", table: string, rows: readonly RowOrUuid[]): RowId[] {
  return rows.flatMap((row) =>
    row ? { database, table, uuid: typeof row === "string" ? row : row._uuid } : [],
  );
}

/** Lists the rows that a packet uses with a row, although the stages of a trace do not name them. */
function listAppliedRows(view: ZoneView, table: string, uuid: string): RowId[] {
  const { nb, sb, sbIndexes } = view;
  const listBindings = (...names: string[]) =>
    identify(
      "sb",
      "Port_Binding",
      names.map((name) => sbIndexes.portByName.get(name)),
    );
  switch (table) {
    case "nb.Logical_Switch": {
      const ls = nb.Logical_Switch.get(uuid);
      if (ls === undefined) return [];
      const acls = listSwitchAcls(view, ls);
      return [
        ...identify("nb", "NB_Global", [nb.NB_Global.first()]),
        ...identify("nb", "QoS", ls.qos_rules),
        ...identify("nb", "Load_Balancer_Group", ls.load_balancer_group),
        ...identify(
          "nb",
          "ACL",
          acls.filter((acl) => toAclRule(acl).verdict === "pass"),
        ),
        ...identify(
          "nb",
          "Port_Group",
          acls.flatMap(({ _uuid }) => nb.Port_Group.index("acls").find(_uuid)),
        ),
        ...listNamedSets(view, acls),
      ];
    }
    case "nb.Logical_Router": {
      const router = nb.Logical_Router.get(uuid);
      if (router === undefined) return [];
      const nats = nb.NAT.follow(router.nat);
      return [
        ...identify("nb", "NB_Global", [nb.NB_Global.first()]),
        ...identify("nb", "Load_Balancer_Group", router.load_balancer_group),
        ...identify(
          "nb",
          "Address_Set",
          nats.flatMap((nat) => [nat.allowed_ext_ips, nat.exempted_ext_ips]),
        ),
        ...identify("sb", "Learned_Route", listDynamicRoutes(view, router)),
        ...listNamedSets(view, [...nats, ...nb.Logical_Router_Policy.follow(router.policies)]),
      ];
    }
    case "nb.Logical_Switch_Port":
      return listBindings(nb.Logical_Switch_Port.get(uuid)?.name ?? "");
    case "nb.Logical_Router_Port": {
      const port = nb.Logical_Router_Port.get(uuid);
      if (port === undefined) return [];
      return [
        ...identify("nb", "Gateway_Chassis", port.gateway_chassis),
        ...identify("nb", "HA_Chassis_Group", [port.ha_chassis_group]),
        ...listBindings(port.name, formatRedirectPortName(port.name)),
        ...identify("sb", "MAC_Binding", sb.MAC_Binding.index("logical_port").find(port.name)),
        ...identify("sb", "Static_MAC_Binding", sb.Static_MAC_Binding.index("logical_port").find(port.name)),
      ];
    }
    case "nb.HA_Chassis_Group":
      return identify("nb", "HA_Chassis", nb.HA_Chassis_Group.get(uuid)?.ha_chassis ?? []);
    case "nb.Logical_Router_Static_Route":
      return identify("nb", "BFD", [nb.Logical_Router_Static_Route.get(uuid)?.bfd]);
    case "nb.Load_Balancer": {
      const loadBalancer = nb.Load_Balancer.get(uuid);
      if (loadBalancer === undefined) return [];
      return [
        ...identify("nb", "Load_Balancer_Health_Check", loadBalancer.health_check),
        ...identify("sb", "Service_Monitor", listServiceMonitors(view, loadBalancer)),
      ];
    }
    case "sb.Port_Binding":
      return identify("sb", "Datapath_Binding", [sb.Port_Binding.get(uuid)?.datapath]);
    case "sb.Chassis":
      return identify("sb", "Encap", sb.Chassis.get(uuid)?.encaps ?? []);
    default:
      return [];
  }
}

/** Lists the address sets and port groups that some matches name. They also decide which rules do not apply. */
function listNamedSets(
  { nbIndexes, sbIndexes }: ZoneView,
  rules: readonly { readonly match: string }[],
): RowId[] {
  const names = [...new Set(rules.flatMap(({ match }) => match.match(/(?<=[$@])[\w.]+/g) ?? []))];
  const groups = names.flatMap((name) => [name, parsePortGroupSetName(name) ?? ""]);
  return [
    ...identify(
      "nb",
      "Address_Set",
      names.map((name) => nbIndexes.addressSetByName.get(name)),
    ),
    ...identify(
      "sb",
      "Address_Set",
      names.map((name) => sbIndexes.addressSetByName.get(name)),
    ),
    ...identify(
      "nb",
      "Port_Group",
      groups.map((name) => nbIndexes.portGroupByName.get(name)),
    ),
  ];
}

/** Lists the service monitors of the ports that a load balancer maps to its backends. */
export function listServiceMonitors({ sb }: ZoneView, { ip_port_mappings: mappings }: LoadBalancer) {
  return [...mappings.values()].flatMap((value) =>
    sb.Service_Monitor.index("logical_port").find(value.split(":")[0]),
  );
}
