/**
 * Row ownership under RBAC. A row whose owner and zone differ is called misowned. `ZoneView` hides misowned
 * rows.
 */
import type { Change, ChangeSet, OvsSchema, Uuid } from "ovsdb-client-ts";
import type { Encap, Gateway } from "../../schema/ic-sb.ts";
import { OWNER_COLUMN } from "../rbac/index.ts";
import type { CountedTables, RowFilter, RowFilters, RowSource } from "../tables/counted-tables.ts";
import type { Schemas } from "../tables/databases.ts";
import type { ZoneOwnedTable, ZoneOwnerColumn, ZoneTableRow } from "./zone-owned-rows.ts";
import { ZONE_OWNED_TABLES } from "./zone-owned-rows.ts";

type IcSbRows = RowSource<Schemas["icSb"]>;

/** The members of `ZoneView` that this module reads. */
interface OwnerView {
  readonly hasRbac: boolean;
  readonly sources: { readonly icSb: IcSbRows };
  readonly unfilteredIcSb: CountedTables<Schemas["icSb"]>;
}

/** A row that controllers ignore because of its owner. */
export interface MisownedRow {
  readonly table: ZoneOwnedTable;
  readonly row: ZoneTableRow;
  /** The value of the owner column, which is the certificate name of the client that wrote the row. */
  readonly owner: string;
  /** The name of the zone that the row refers to. Equals `owner` if a gateway uses another zone's Encap. */
  readonly zone: string;
}

/** Returns the IC-SB rows that controllers ignore. The Encap rows of an ignored gateway are not listed. */
export function listMisownedRows({ unfilteredIcSb, sources }: OwnerView): MisownedRow[] {
  const found: MisownedRow[] = [];
  for (const table of ZONE_OWNED_TABLES) {
    if (!unfilteredIcSb[table].has(OWNER_COLUMN)) continue;
    for (const row of unfilteredIcSb[table])
      if (isMisowned(sources.icSb, row))
        found.push({ table, row, owner: row[OWNER_COLUMN], zone: getRowZoneName(sources.icSb, row) });
  }
  return found;
}

/**
 * Checks whether a row contradicts its RBAC owner. For example, a route is misowned if its owner is az1 but
 * its `availability_zone` is az2. A gateway is also misowned if it uses another zone's Encap. A row without
 * an owner is never misowned.
 */
export function isMisowned(icSb: IcSbRows, row: ZoneTableRow): boolean {
  const owner = row[OWNER_COLUMN];
  if (owner === "") return false;
  if (owner !== getRowZoneName(icSb, row)) return true;
  return "encaps" in row && row.encaps.some((uuid) => isForeignEncap(icSb, row, uuid));
}

/**
 * Checks whether a batch of IC-SB changes may hide or reveal existing rows. Only an unrestricted client can
 * make such a change, by renaming a zone or changing an owner.
 */
export function changesMisownedRows<S extends OvsSchema>(view: OwnerView, changes: ChangeSet<S>): boolean {
  if (!view.hasRbac) return false;
  // The cast is safe, because the caller passes changes to IC-SB.
  return (changes as unknown as readonly Change<Schemas["icSb"]>[]).some(({ old, new: now }) => {
    if (old === null || now === null) return false;
    if (!(OWNER_COLUMN in old && OWNER_COLUMN in now))
      return "name" in old && "name" in now && old.name !== now.name;
    if (old[OWNER_COLUMN] === now[OWNER_COLUMN]) return false;
    return old[OWNER_COLUMN] !== "" || (!("gateway_name" in now) && isMisowned(view.sources.icSb, now));
  });
}

/** Completes the sentence "OWNER has published a row ..." for the `owner` and `zone` of a `MisownedRow`. */
export function describeMisownership(owner: string, zone: string): string {
  return owner === zone ? "with another zone's Encap row" : `in the name of zone ${zone}`;
}

/** Returns the name of the zone that a row refers to. */
export function getRowZoneName(icSb: IcSbRows, row: ZoneOwnerColumn): string {
  if ("source_availability_zone" in row) return row.source_availability_zone;
  return icSb.table("Availability_Zone").get(row.availability_zone)?.name ?? "";
}

function isForeignEncap(icSb: IcSbRows, gateway: Gateway, uuid: Uuid): boolean {
  const encap = icSb.table("Encap").get(uuid);
  if (encap === undefined) return false;
  // OVN's controller replaces the Encap rows of its gateways, and the new rows have no owner.
  if (encap[OWNER_COLUMN] === "") return encap.gateway_name !== gateway.name;
  return encap[OWNER_COLUMN] !== gateway[OWNER_COLUMN];
}

/** Creates the filters that hide misowned rows, and the Encap rows that only misowned gateways refer to. */
export function createOwnerFilters(icSb: IcSbRows): RowFilters<Schemas["icSb"]> {
  const createFilter = <R>(table: ZoneOwnedTable | "Encap", hides: (row: R) => boolean): RowFilter<R> => {
    const rows = icSb.table(table);
    return { isActive: () => rows.has(OWNER_COLUMN), hides };
  };
  const hides = (row: ZoneTableRow) => isMisowned(icSb, row);
  return {
    ...Object.fromEntries(ZONE_OWNED_TABLES.map((table) => [table, createFilter(table, hides)])),
    Encap: createFilter(
      "Encap",
      (encap: Encap) =>
        encap[OWNER_COLUMN] !== "" && icSb.table("Gateway").index(["encaps"]).find(encap._uuid).every(hides),
    ),
  };
}
