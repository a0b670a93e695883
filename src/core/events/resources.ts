/**
 * What people see in rows: a zone has a gateway, a router has learned a route. Things are known by names,
 * never by uuids: a restored database has all others.
 */
import type { AnyRow, ReplicaTable, Uuid } from "ovsdb-client-ts";
import { ROUTE_TABLES } from "../explain/index.ts";
import type { DatabaseName, RowOf, TableOf } from "../model/index.ts";
import { findRoutersByStaticRoute, isLearnedRoute } from "../model/index.ts";
import type { AnyRowSource, FleetState, ZoneState } from "../state/fleet-state.ts";
import { getTable } from "../state/fleet-state.ts";
import type { TableSelection } from "../state/table-selection.ts";

/** Something that can come, go or change. */
export interface Resource {
  /** The zone that it is of; null: it is of all. */
  readonly zone: string | null;
  /** What it is known by, within its zone and among its kind. */
  readonly name: string;
  /** What of it can change. */
  readonly value: string;
  readonly transitSwitch?: string;
  readonly prefix?: string;
  readonly router?: string;
}

/** Whether a database can be read is told by who follows it. */
export const RESOURCE_KIND_NAMES = [
  "zone",
  "transit switch",
  "transit router",
  "gateway",
  "port",
  "advertised route",
  "option",
  "router option",
  "learned route",
  "database",
] as const;
export type ResourceKindName = (typeof RESOURCE_KIND_NAMES)[number];

/** What is read to tell of changes, and of what keeps routes back. */
export const CHANGE_TABLES: TableSelection = {
  ...ROUTE_TABLES,
  icNb: { Transit_Switch: ["name"], Transit_Router: ["name"] },
};

export interface ResourceKind {
  readonly name: ResourceKindName;
  /** Where they are: what is in a zone's own databases is known of some zones only. */
  readonly database: DatabaseName;
  readonly table: string;
  /** The things that a row of that table makes. @param zone whose database it is in; null: the global one */
  readonly toResources: (row: AnyRow, fleet: FleetState, zone: ZoneState | null) => readonly Resource[];
  /** A table whose rows say something of these things, too, and which rows of theirs refer to one of it. */
  readonly children?: {
    readonly table: string;
    readonly findParents: (part: Uuid, fleet: FleetState) => Iterable<Uuid>;
  };
}

function defineKind<D extends DatabaseName, T extends TableOf<D>>(
  name: ResourceKindName,
  database: D,
  table: T,
  extract: (row: RowOf<D, T>, fleet: FleetState, zone: string | null) => readonly Omit<Resource, "zone">[],
): ResourceKind {
  return {
    name,
    database,
    table,
    toResources: (row, fleet, zone) => {
      // Rows are typed by the table that they are in.
      const found = extract(row as unknown as RowOf<D, T>, fleet, zone?.name ?? null);
      return found.map((resource) => ({ zone: zone?.name ?? null, ...resource }));
    },
  };
}

const toNamedResource = ({ name }: { readonly name: string }) => [{ name, value: "" }];

const toOptionResources = (options: ReadonlyMap<string, string>, prefix = "") =>
  [...options].map(([name, value]) => ({ name: `${prefix}${name}`, value }));

/** Causes come before what they lead to. */
export const RESOURCE_KINDS: readonly ResourceKind[] = [
  defineKind("option", "nb", "NB_Global", ({ options }) => toOptionResources(options)),
  defineKind("router option", "nb", "Logical_Router", ({ name: router, options }) =>
    toOptionResources(options, `${router} `).map((resource) => ({ ...resource, router })),
  ),
  defineKind("zone", "icSb", "Availability_Zone", toNamedResource),
  defineKind("transit switch", "icNb", "Transit_Switch", ({ name }) => [
    { name, value: "", transitSwitch: name },
  ]),
  defineKind("transit router", "icNb", "Transit_Router", toNamedResource),
  {
    ...defineKind("gateway", "icSb", "Gateway", ({ name, availability_zone, encaps }, fleet) => {
      const ends = encaps.flatMap((uuid) => {
        const encap = fleet.ic.icSb.Encap.get(uuid);
        return encap === undefined ? [] : [`${encap.type} ${encap.ip}`];
      });
      return [{ zone: getZoneName(fleet, availability_zone), name, value: ends.sort().join(", ") }];
    }),
    children: {
      table: "Encap",
      findParents: function* (encap, { ic }) {
        for (const { _uuid, encaps } of ic.icSb.Gateway) if (encaps.some((one) => one === encap)) yield _uuid;
      },
    },
  },
  defineKind(
    "port",
    "icSb",
    "Port_Binding",
    ({ logical_port, transit_switch: transitSwitch, availability_zone, gateway }, fleet) => [
      {
        zone: getZoneName(fleet, availability_zone),
        name: `${logical_port} on ${transitSwitch}`,
        value: gateway === "" ? "no gateway" : gateway,
        transitSwitch,
      },
    ],
  ),
  defineKind(
    "advertised route",
    "icSb",
    "Route",
    (
      { availability_zone, ip_prefix: prefix, nexthop, transit_switch: transitSwitch, route_table },
      fleet,
    ) => {
      const table = route_table === "" ? "" : ` (table ${route_table})`;
      const name = `${prefix} via ${nexthop} on ${transitSwitch}${table}`;
      return [{ zone: getZoneName(fleet, availability_zone), name, value: "", prefix, transitSwitch }];
    },
  ),
  defineKind("learned route", "nb", "Logical_Router_Static_Route", (route, fleet, zone) => {
    const view = zone === null ? null : fleet.zones.get(zone)?.view;
    if (!view || !isLearnedRoute(route)) return [];
    const { ip_prefix: prefix, nexthop } = route;
    return findRoutersByStaticRoute(view, route).map(({ name: router }) => ({
      name: `${prefix} via ${nexthop} in ${router}`,
      value: "",
      prefix,
      router,
    }));
  }),
];

function getZoneName({ ic }: FleetState, uuid: Uuid): string {
  return ic.icSb.Availability_Zone.get(uuid)?.name ?? "?";
}

/** A table in which there are things of a kind. */
export interface ResourceTable {
  readonly rows: ReplicaTable;
  /** Whose database it is in; null: a global one. */
  readonly zone: ZoneState | null;
  /** Which of the zones that were read that is. */
  readonly index: number | null;
}

export function findResourceTables(
  { database, table }: Pick<ResourceKind, "database" | "table">,
  fleet: FleetState,
): ResourceTable[] {
  const { dumps, rows, zones } = fleet;
  const find = (source: AnyRowSource) => getTable(source, table);
  if (database === "icNb" || database === "icSb")
    return [{ rows: find(rows[database]), zone: null, index: null }];
  const zonesByDumps = new Map([...zones.values()].map((zone) => [zone.dumps, zone]));
  return rows.zones.flatMap((own, index) => {
    const zone = zonesByDumps.get(dumps.zones[index] ?? null);
    return zone === undefined ? [] : [{ rows: find(own[database]), zone, index }];
  });
}
