/**
 * Maps rows to user-level resources such as gateways and learned routes. Resources are identified by name,
 * because a restored database has different UUIDs.
 */

import type { AnyRow, OvsSchema, ReplicaTable, Uuid } from "ovsdb-client-ts";
import type { DatabaseName, RowOf, TableOf, ZoneOwnedTable, ZoneOwnerColumn } from "#core/model/index";
import {
  findRoutersByStaticRoute,
  isAggregateRoute,
  isLearnedRoute,
  listDeclaredSubnets,
  SCHEMAS,
  ZONE_OWNED_TABLES,
} from "#core/model/index";
import { OWNER_COLUMN } from "#core/model/rbac/index";
import { formatPrefix } from "#core/net/prefix";
import { findPortByAddress } from "#deployment/domains/peer-networks";
import type { RouterMember } from "#deployment/domains/routing-domains";
import { listMemberTenantPorts } from "#deployment/domains/tenant-domains";
import { isProviderOf } from "#deployment/domains/tenant-intent";
import type { TenantPort, TenantShare } from "#deployment/domains/tenants";
import { findRouteTenant, findTransitTenants, getTagShare } from "#deployment/domains/tenants";
import type { AnyRowSource, DeploymentState, ZoneDumps, ZoneState } from "#deployment/state/deployment-state";
import { getTable, isPeer } from "#deployment/state/deployment-state";
import type { TableSelection } from "#deployment/state/table-selection";

/** An object that is reported when it is added, removed or changed. */
export interface Resource {
  /** The owning zone; null for a global resource. */
  readonly zone: string | null;
  /** Identifies the resource within its zone and kind. */
  readonly name: string;
  /** The part of the resource that can change without affecting the resource's name. */
  readonly value: string;
  readonly transitSwitch?: string;
  /** The tenant of a port, an advertised route or a service's learned route, if its switch is shared. */
  readonly tenant?: string;
  /** The tag of that tenant, if route tags define tenants on the switch. */
  readonly tag?: string;
  readonly prefix?: string;
  readonly router?: string;
}

/** Converts a table name to lower-case words. For example, `Address_Set` becomes `address set`. */
type ToWords<T extends string> = T extends `${infer First}_${infer Rest}`
  ? `${Lowercase<First>} ${ToWords<Rest>}`
  : Lowercase<T>;

/**
 * The `kind` of a difference or event. The value "database" means that a database became reachable or
 * unreachable, and "finding" that a finding of `doctor` appeared or cleared.
 */
export type ResourceKindName =
  | "zone"
  | "transit switch"
  | "transit router"
  | "port"
  | "advertised route"
  | ToWords<Exclude<ZoneOwnedTable, "Port_Binding" | "Route">>
  | "option"
  | "router option"
  | "port option"
  | "learned route"
  | "database"
  | "finding";

/** The tables that are read to report changes and to explain withdrawn routes. */
export const CHANGE_TABLES: TableSelection = {
  // The tenants of a hub depend on its `shared` mark, its owner and its assertions.
  icNb: { Transit_Switch: true, Transit_Router: true },
  icSb: {
    Availability_Zone: true,
    Encap: true,
    ...Object.fromEntries(ZONE_OWNED_TABLES.map((table) => [table, true])),
  },
  nb: {
    NB_Global: true,
    Logical_Router: true,
    Logical_Router_Port: true,
    Logical_Router_Static_Route: true,
    Logical_Router_Policy: true,
    BFD: ["dst_ip", "status"],
    Load_Balancer: true,
    Load_Balancer_Group: true,
    Logical_Switch: true,
    Logical_Switch_Port: [
      "name",
      "type",
      "options",
      "peer",
      "addresses",
      "dynamic_addresses",
      "enabled",
      "external_ids",
    ],
  },
  sb: {
    Chassis: true,
    Encap: true,
    Datapath_Binding: true,
    Port_Binding: ["logical_port"],
    Learned_Route: true,
    Address_Set: ["name", "addresses"],
  },
};

export interface ResourceKind {
  readonly name: ResourceKindName;
  /** The source database. Resources in NB and SB are known only for zones whose databases were read. */
  readonly database: DatabaseName;
  readonly table: string;
  /** Extracts the resources of a row. `zone` is null for a row of an IC database. */
  readonly toResources: (
    row: AnyRow,
    deployment: DeploymentState,
    zone: ZoneState | null,
  ) => readonly Resource[];
  /**
   * A child table that also affects these resources, and a function that finds the parent rows of each child
   * row.
   */
  readonly children?: {
    readonly table: string;
    readonly findParents: (part: Uuid, deployment: DeploymentState) => Iterable<Uuid>;
  };
}

function defineKind<D extends DatabaseName, T extends TableOf<D>>(
  name: ResourceKindName,
  database: D,
  table: T,
  extract: (
    row: RowOf<D, T>,
    deployment: DeploymentState,
    zone: string | null,
  ) => readonly Omit<Resource, "zone">[],
): ResourceKind {
  return {
    name,
    database,
    table,
    toResources: (row, deployment, zone) => {
      // The cast is safe because the caller passes only rows of `table`.
      const found = extract(row as unknown as RowOf<D, T>, deployment, zone?.name ?? null);
      return found.map((resource) => ({ zone: zone?.name ?? null, ...resource }));
    },
  };
}

const toNamedResource = ({ name }: { readonly name: string }) => [{ name, value: "" }];

const toOptionResources = (options: ReadonlyMap<string, string>, prefix = "") =>
  [...options].map(([name, value]) => ({ name: `${prefix}${name}`, value }));

/** Defines the resource kind for a table whose rows belong to zones. Each row is one resource. */
function defineOwnedKind<T extends ZoneOwnedTable>(
  name: ResourceKindName,
  table: T,
  describe: (row: RowOf<"icSb", T>, deployment: DeploymentState) => Omit<Resource, "zone">,
): ResourceKind {
  return defineKind(name, "icSb", table, (row, deployment) => {
    const owned: object = row;
    // Every `ZoneOwnedTable` has an owner column, but TypeScript cannot infer that for the generic type `T`.
    return [{ zone: getOwnerName(deployment, owned as ZoneOwnerColumn), ...describe(row, deployment) }];
  });
}

function describeTenant(owner: TenantShare | null | undefined): Pick<Resource, "tenant" | "tag"> {
  const isKnown = owner && owner.tenantName !== getTagShare(owner.transit, null).tenantName;
  return isKnown ? { tenant: owner.tenantName, ...(owner.tag && { tag: owner.tag }) } : {};
}

/** Returns the port at a next hop if the router serves that port's tenant. The route then concerns only that tenant. */
function findClientPort(
  deployment: DeploymentState,
  router: RouterMember,
  nexthop: string,
): TenantPort | undefined {
  return listMemberTenantPorts(deployment, router).flatMap(({ transit, tenant }) => {
    const name = findPortByAddress(deployment, transit, nexthop, undefined)?.logical_port;
    const port = findTransitTenants(deployment, transit)?.ports.get(name ?? "");
    return port && isProviderOf(deployment, tenant, port.tenant) ? port : [];
  })[0];
}

function getOwnerName({ ic }: DeploymentState, row: ZoneOwnerColumn): string {
  if ("source_availability_zone" in row) return row.source_availability_zone;
  return ic.icSb.Availability_Zone.follow(row.availability_zone)?.name ?? "?";
}

/**
 * The manually defined resource kinds. They are used for some zone-owned tables, because `defineDefaultKind`
 * would produce hard-to-read output for those tables.
 */
const CUSTOM_OWNED_KINDS: readonly ResourceKind[] = [
  {
    ...defineOwnedKind("gateway", "Gateway", ({ name, encaps }, deployment) => {
      const endpoints = encaps.flatMap((uuid) => {
        const encap = deployment.ic.icSb.Encap.get(uuid);
        return encap === undefined ? [] : [`${encap.type} ${encap.ip}`];
      });
      return { name, value: endpoints.sort().join(", ") };
    }),
    children: {
      table: "Encap",
      findParents: (encap, { ic }) => ic.icSbIndexes.gatewayByEncap.find(encap).map(({ _uuid }) => _uuid),
    },
  },
  defineOwnedKind(
    "port",
    "Port_Binding",
    ({ logical_port, transit_switch: transitSwitch, gateway }, deployment) => ({
      name: `${logical_port} on ${transitSwitch}`,
      value: gateway === "" ? "no gateway" : gateway,
      transitSwitch,
      ...describeTenant(findTransitTenants(deployment, transitSwitch)?.ports.get(logical_port)),
    }),
  ),
  defineOwnedKind("advertised route", "Route", (route, deployment) => {
    const { ip_prefix: prefix, nexthop, transit_switch: transitSwitch, route_table } = route;
    const table = route_table === "" ? "" : ` (table ${route_table})`;
    const value = isAggregateRoute(route) ? "aggregate" : "";
    return {
      name: `${prefix} via ${nexthop} on ${transitSwitch}${table}`,
      value,
      prefix,
      transitSwitch,
      ...describeTenant(findRouteTenant(deployment, route)),
    };
  }),
  defineOwnedKind("service monitor", "Service_Monitor", (monitor) => {
    const { protocol, ip, port, logical_port, target_availability_zone: target, status } = monitor;
    return {
      name: `${ip} ${protocol ?? "tcp"}/${port} on ${logical_port} in ${target}`,
      value: status ?? "unknown",
    };
  }),
];

/**
 * Derives a resource kind from a table's schema. The columns of the unique index form the resource's name,
 * and the other columns form its value. Map columns are omitted. References are omitted too, because a
 * restored database has different UUIDs.
 */
function defineDefaultKind(table: ZoneOwnedTable): ResourceKind {
  const { columns, indexes }: OvsSchema["tables"][string] = SCHEMAS.icSb.tables[table];
  const shown = Object.entries(columns).flatMap(([column, { type }]) =>
    ["source_availability_zone", OWNER_COLUMN].includes(column) || /"uuid"|"value"/.test(JSON.stringify(type))
      ? []
      : [column],
  );
  const isKey = (column: string) => indexes?.[0]?.includes(column) ?? true;
  const keyColumns = shown.filter(isKey);
  const valueColumns = shown.filter((column) => !isKey(column));
  const name = table.toLowerCase().replaceAll("_", " ") as ResourceKindName;
  return defineOwnedKind(name, table, (row: Readonly<Record<string, unknown>>) => ({
    name: keyColumns.flatMap((column) => row[column] ?? []).join(" "),
    value: valueColumns.flatMap((column) => row[column] ?? []).join(", "),
  }));
}

const ZONE_OWNED_KINDS = ZONE_OWNED_TABLES.map(
  (table) => CUSTOM_OWNED_KINDS.find((kind) => kind.table === table) ?? defineDefaultKind(table),
);

/** All resource kinds, ordered so that causes are reported before their effects. */
export const RESOURCE_KINDS: readonly ResourceKind[] = [
  defineKind("option", "nb", "NB_Global", ({ options, ipsec }) => [
    ...toOptionResources(options),
    ...(ipsec ? [{ name: "ipsec", value: "true" }] : []),
  ]),
  defineKind("router option", "nb", "Logical_Router", ({ name: router, options }) =>
    toOptionResources(options, `${router} `).map((resource) => ({ ...resource, router })),
  ),
  // Route options apply only to transit ports. Selecting by name keeps the result independent of other rows.
  defineKind("port option", "nb", "Logical_Router_Port", ({ _uuid, name, options }, deployment, zone) => {
    const routeOptions = new Map([...options].filter(([key]) => key.startsWith("ic-route-")));
    const router = deployment.loadedZones.get(zone)?.view.nbIndexes.routerByPort.get(_uuid)?.name;
    return toOptionResources(routeOptions, `${name} `).map((resource) => ({
      ...resource,
      ...(router !== undefined && { router }),
    }));
  }),
  defineKind("zone", "icSb", "Availability_Zone", toNamedResource),
  defineKind("transit switch", "icNb", "Transit_Switch", (row) => [
    {
      name: row.name,
      value: listDeclaredSubnets(row).map(formatPrefix).sort().join(", "),
      transitSwitch: row.name,
    },
  ]),
  defineKind("transit router", "icNb", "Transit_Router", toNamedResource),
  ...ZONE_OWNED_KINDS,
  defineKind("learned route", "nb", "Logical_Router_Static_Route", (route, deployment, zone) => {
    const view = deployment.loadedZones.get(zone)?.view;
    if (zone === null || !view || !isLearnedRoute(route)) return [];
    const { ip_prefix: prefix, nexthop } = route;
    return findRoutersByStaticRoute(view, route).map(({ _uuid: uuid, name: router }) => {
      const client = findClientPort(deployment, { kind: "router", zone, uuid }, nexthop);
      return {
        name: `${prefix} via ${nexthop} in ${router}`,
        value: "",
        prefix,
        router,
        ...(client && { transitSwitch: client.transit, ...describeTenant(client) }),
      };
    });
  }),
];

/** Returns the next hop in the name of a `learned route` resource. */
export function getLearnedRouteNexthop({ name }: { readonly name: string }): string {
  return name.split(" ")[2] ?? "";
}

/** All values of `ResourceKindName`. */
export const RESOURCE_KIND_NAMES: readonly ResourceKindName[] = [
  ...RESOURCE_KINDS.map(({ name }) => name),
  "database",
  "finding",
];

/** A table that contains resources of one kind. */
export interface ResourceTable {
  readonly rows: ReplicaTable;
  /** null for an IC database. */
  readonly zone: ZoneState | null;
  /** Index into `DeploymentDumps.zones`; null for an IC database. */
  readonly index: number | null;
}

export function findResourceTables(
  { database, table }: Pick<ResourceKind, "database" | "table">,
  deployment: DeploymentState,
): ResourceTable[] {
  const { dumps, rows, zones } = deployment;
  const find = (source: AnyRowSource) => getTable(source, table);
  if (database === "icNb" || database === "icSb")
    return [{ rows: find(rows[database]), zone: null, index: null }];
  const zonesByDumps = new Map<ZoneDumps | undefined, ZoneState>(
    [...zones.values()].flatMap((zone) => (isPeer(zone) ? [] : [[zone.dumps, zone]])),
  );
  return rows.zones.flatMap((own, index) => {
    const zone = zonesByDumps.get(dumps.zones[index]);
    return zone === undefined ? [] : [{ rows: find(own[database]), zone, index }];
  });
}
