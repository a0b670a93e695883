/**
 * What people see in rows: a zone has a gateway, a router has learned a route. Things are known by names,
 * never by uuids: a restored database has all others.
 */
import type { AnyRow, ReplicaTable, Uuid } from "ovsdb-client-ts";
import type { DatabaseName, RowOf, TableOf } from "../../model/index.ts";
import { isLearned, routersOfRoute } from "../../model/index.ts";
import type { Needs } from "../capture.ts";
import { ROUTE_NEEDS } from "../routes/index.ts";
import type { AnyRows, World, Zone } from "../world.ts";
import { tableOf } from "../world.ts";

/** Something that can come, go or change. */
export interface Thing {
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
export const KIND_NAMES = [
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
export type KindName = (typeof KIND_NAMES)[number];

/** What is read to tell of changes, and of what keeps routes back. */
export const CHANGE_NEEDS: Needs = {
  ...ROUTE_NEEDS,
  icNb: { Transit_Switch: ["name"], Transit_Router: ["name"] },
};

export interface Kind {
  readonly name: KindName;
  /** Where they are: what is in a zone's own databases is known of some zones only. */
  readonly database: DatabaseName;
  readonly table: string;
  /** The things that a row of that table makes. @param zone whose database it is in; null: the global one */
  readonly things: (row: AnyRow, world: World, zone: Zone | null) => readonly Thing[];
  /** A table whose rows say something of these things, too, and which rows of theirs refer to one of it. */
  readonly parts?: { readonly table: string; readonly holders: (part: Uuid, world: World) => Iterable<Uuid> };
}

function kind<D extends DatabaseName, T extends TableOf<D>>(
  name: KindName,
  database: D,
  table: T,
  things: (row: RowOf<D, T>, world: World, zone: string | null) => readonly Omit<Thing, "zone">[],
): Kind {
  return {
    name,
    database,
    table,
    things: (row, world, zone) => {
      // Rows are typed by the table that they are in.
      const found = things(row as unknown as RowOf<D, T>, world, zone?.name ?? null);
      return found.map((thing) => ({ zone: zone?.name ?? null, ...thing }));
    },
  };
}

const named = ({ name }: { readonly name: string }) => [{ name, value: "" }];

const entries = (options: ReadonlyMap<string, string>, prefix = "") =>
  [...options].map(([name, value]) => ({ name: `${prefix}${name}`, value }));

/** Causes come before what they lead to. */
export const KINDS: readonly Kind[] = [
  kind("option", "nb", "NB_Global", ({ options }) => entries(options)),
  kind("router option", "nb", "Logical_Router", ({ name: router, options }) =>
    entries(options, `${router} `).map((thing) => ({ ...thing, router })),
  ),
  kind("zone", "icSb", "Availability_Zone", named),
  kind("transit switch", "icNb", "Transit_Switch", ({ name }) => [{ name, value: "", transitSwitch: name }]),
  kind("transit router", "icNb", "Transit_Router", named),
  {
    ...kind("gateway", "icSb", "Gateway", ({ name, availability_zone, encaps }, world) => {
      const ends = encaps.flatMap((uuid) => {
        const encap = world.global.icSb.Encap.get(uuid);
        return encap === undefined ? [] : [`${encap.type} ${encap.ip}`];
      });
      return [{ zone: zoneName(world, availability_zone), name, value: ends.sort().join(", ") }];
    }),
    parts: {
      table: "Encap",
      holders: function* (encap, { global }) {
        for (const { _uuid, encaps } of global.icSb.Gateway)
          if (encaps.some((one) => one === encap)) yield _uuid;
      },
    },
  },
  kind(
    "port",
    "icSb",
    "Port_Binding",
    ({ logical_port, transit_switch: transitSwitch, availability_zone, gateway }, world) => [
      {
        zone: zoneName(world, availability_zone),
        name: `${logical_port} on ${transitSwitch}`,
        value: gateway === "" ? "no gateway" : gateway,
        transitSwitch,
      },
    ],
  ),
  kind(
    "advertised route",
    "icSb",
    "Route",
    (
      { availability_zone, ip_prefix: prefix, nexthop, transit_switch: transitSwitch, route_table },
      world,
    ) => {
      const table = route_table === "" ? "" : ` (table ${route_table})`;
      const name = `${prefix} via ${nexthop} on ${transitSwitch}${table}`;
      return [{ zone: zoneName(world, availability_zone), name, value: "", prefix, transitSwitch }];
    },
  ),
  kind("learned route", "nb", "Logical_Router_Static_Route", (route, world, zone) => {
    const view = zone === null ? null : world.zones.get(zone)?.view;
    if (!view || !isLearned(route)) return [];
    const { ip_prefix: prefix, nexthop } = route;
    return routersOfRoute(view, route).map(({ name: router }) => ({
      name: `${prefix} via ${nexthop} in ${router}`,
      value: "",
      prefix,
      router,
    }));
  }),
];

function zoneName({ global }: World, uuid: Uuid): string {
  return global.icSb.Availability_Zone.get(uuid)?.name ?? "?";
}

/** A table in which there are things of a kind. */
export interface Place {
  readonly rows: ReplicaTable;
  /** Whose database it is in; null: a global one. */
  readonly zone: Zone | null;
  /** Which of the zones that were read that is. */
  readonly index: number | null;
}

export function placesOf({ database, table }: Pick<Kind, "database" | "table">, world: World): Place[] {
  const { readings, rows, zones } = world;
  const find = (source: AnyRows) => tableOf(source, table);
  if (database === "icNb" || database === "icSb")
    return [{ rows: find(rows[database]), zone: null, index: null }];
  const byReadings = new Map([...zones.values()].map((zone) => [zone.readings, zone]));
  return rows.zones.flatMap((own, index) => {
    const zone = byReadings.get(readings.zones[index] ?? null);
    return zone === undefined ? [] : [{ rows: find(own[database]), zone, index }];
  });
}
