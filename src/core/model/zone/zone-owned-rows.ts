/**
 * The IC-SB rows that belong to a zone. The list of tables is derived from the schema, so new tables are
 * included automatically.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { RowOf, TableOf } from "../tables/databases.ts";
import { SCHEMAS } from "../tables/databases.ts";

/**
 * The column that identifies a row's zone. For service monitors, the column contains the zone's name. In
 * other tables, it contains a reference.
 */
export type ZoneOwnerColumn =
  { readonly availability_zone: Uuid<"Availability_Zone"> } | { readonly source_availability_zone: string };

/** An IC-SB table in which each row belongs to one zone. */
export type ZoneOwnedTable = {
  [T in TableOf<"icSb">]: RowOf<"icSb", T> extends ZoneOwnerColumn ? T : never;
}[TableOf<"icSb">];

/** A row of any table in which each row belongs to one zone. */
export type ZoneTableRow = { [T in ZoneOwnedTable]: RowOf<"icSb", T> }[ZoneOwnedTable];

/**
 * All tables whose rows belong to a zone, in schema order. Encap is not listed, because the server deletes an
 * Encap row when the row's gateway is deleted.
 */
export const ZONE_OWNED_TABLES: readonly ZoneOwnedTable[] = Object.entries(SCHEMAS.icSb.tables).flatMap(
  ([table, { columns }]) =>
    "availability_zone" in columns || "source_availability_zone" in columns ? [table as ZoneOwnedTable] : [],
);

/** Checks whether a row belongs to the given zone. */
export function isOwnedByZone(row: object, zone: { readonly _uuid: Uuid; readonly name: string }): boolean {
  if ("availability_zone" in row) return row.availability_zone === zone._uuid;
  return "source_availability_zone" in row && row.source_availability_zone === zone.name;
}
