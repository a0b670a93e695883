/** The natural keys of rows. Unlike a UUID, such a key is the same in a simulation and after the row is recreated. */

import type { RowRef, ZoneView } from "#core/model/index";
import { matchesDestination } from "#core/model/tables/enumerations";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { labelColumns } from "./label-columns.ts";

/** Each next hop of a policy can have its own finding, so the key of the policy must not grow with their number. */
const MAX_KEY_NEXTHOPS = 16;

/**
 * Returns the natural key of a row: its zone, the router or switch that contains it, and its own columns. A router,
 * switch or load balancer without a unique name has no natural key, so its UUID is used.
 *
 * @param zone the zone to search first, because the databases of a cloned zone have the same UUIDs
 */
export function getRowKey(deployment: DeploymentState, zone: string | null, row: RowRef): string[] {
  if (row.database === "icNb" || row.database === "icSb")
    return findIcRouteKey(deployment.ic, row) ?? [row.name];
  const { loadedZones } = deployment;
  for (const candidate of [loadedZones.get(zone), ...loadedZones.values()]) {
    const key = candidate && (row.database === "nb" ? findNbKey : findSbKey)(candidate.view, row);
    if (candidate !== undefined && key !== undefined) return [candidate.name, ...key];
  }
  return [row.name];
}

function findIcRouteKey({ icSb }: ZoneView, { uuid }: RowRef): string[] | undefined {
  const route = icSb.Route.get(uuid);
  if (route === undefined) return undefined;
  const { transit_switch, ip_prefix, nexthop, origin, route_table } = route;
  const zone = icSb.Availability_Zone.get(route.availability_zone)?.name ?? "";
  return [zone, transit_switch, ip_prefix, nexthop, origin, ...labelColumns({ route_table })];
}

function findNbKey(view: ZoneView, { table, uuid, name }: RowRef): string[] | undefined {
  const { nb } = view;
  const getRouter = (column: "ports" | "static_routes" | "policies" | "nat") =>
    selectOwner(
      nb.Logical_Router.index(column)
        .find(uuid)
        .map((row) => getUniqueName(row, nb.Logical_Router)),
    );
  switch (table) {
    case "NB_Global":
      return nb.NB_Global.get(uuid) && [];
    case "Logical_Router": {
      const row = nb.Logical_Router.get(uuid);
      return row && [getUniqueName(row, nb.Logical_Router)];
    }
    case "Logical_Switch": {
      const row = nb.Logical_Switch.get(uuid);
      return row && [`switch=${getUniqueName(row, nb.Logical_Switch)}`];
    }
    case "Load_Balancer": {
      const row = nb.Load_Balancer.get(uuid);
      return row && [`lb=${getUniqueName(row, nb.Load_Balancer)}`];
    }
    case "Logical_Switch_Port":
      return nb.Logical_Switch_Port.get(uuid) && [`port=${name}`];
    case "Logical_Router_Port":
      return nb.Logical_Router_Port.get(uuid) && [getRouter("ports"), name];
    case "Logical_Router_Static_Route": {
      const row = nb.Logical_Router_Static_Route.get(uuid);
      if (row === undefined) return undefined;
      const { ip_prefix, nexthop, route_table, output_port } = row;
      const policy = matchesDestination(row.policy) ? null : row.policy;
      return [
        getRouter("static_routes"),
        ip_prefix,
        nexthop,
        ...labelColumns({ route_table, output_port, policy }),
      ];
    }
    case "Logical_Router_Policy": {
      const row = nb.Logical_Router_Policy.get(uuid);
      if (row === undefined) return undefined;
      const { priority, match, action, nexthops, nexthop, chain } = row;
      return [
        getRouter("policies"),
        `policy=${priority}`,
        match,
        action,
        ...nexthops.slice(0, MAX_KEY_NEXTHOPS),
        ...labelColumns({ nexthop, chain }),
      ];
    }
    case "NAT": {
      const row = nb.NAT.get(uuid);
      if (row === undefined) return undefined;
      const { type, external_ip, logical_ip, match } = row;
      const port = nb.Logical_Router_Port.get(row.gateway_port)?.name;
      return [getRouter("nat"), type, external_ip, logical_ip, ...labelColumns({ port, match })];
    }
    case "ACL": {
      const row = nb.ACL.get(uuid);
      if (row === undefined) return undefined;
      const { direction, priority, match, action, tier } = row;
      const groups = nb.Port_Group.index("acls")
        .find(uuid)
        .map((group) => `group=${group.name}`);
      const owner = selectOwner([...groups, ...listSwitches(view, "acls", uuid)]);
      return [owner, `acl=${priority}`, direction, match, action, ...labelColumns({ tier })];
    }
    case "QoS": {
      const row = nb.QoS.get(uuid);
      return row && [selectOwner(listSwitches(view, "qos_rules", uuid)), "qos", row.direction, row.match];
    }
    default:
      return undefined;
  }
}

function findSbKey({ sb }: ZoneView, { table, uuid }: RowRef): string[] | undefined {
  switch (table) {
    case "Learned_Route": {
      const row = sb.Learned_Route.get(uuid);
      return row && [sb.Port_Binding.get(row.logical_port)?.logical_port ?? "", row.ip_prefix, row.nexthop];
    }
    case "Service_Monitor": {
      const row = sb.Service_Monitor.get(uuid);
      return row && [row.logical_port, row.ip, `${row.protocol ?? "tcp"}=${row.port}`];
    }
    case "MAC_Binding":
    case "Static_MAC_Binding": {
      const row = sb[table].get(uuid);
      return row && [row.logical_port, row.ip, row.mac];
    }
    default:
      return undefined;
  }
}

function listSwitches({ nb }: ZoneView, column: "acls" | "qos_rules", uuid: string): string[] {
  return nb.Logical_Switch.index(column)
    .find(uuid)
    .map((row) => `switch=${getUniqueName(row, nb.Logical_Switch)}`);
}

function getUniqueName(
  { _uuid: uuid, name }: { readonly _uuid: string; readonly name: string },
  table: { index(column: "name"): { count(name: string): number } },
): string {
  return name !== "" && table.index("name").count(name) === 1 ? name : uuid;
}

/** Selects one of the rows that share a rule. The result does not depend on their order. */
function selectOwner(names: readonly string[]): string {
  return names.toSorted()[0] ?? "";
}
