/**
 * Determines which IC-SB Availability_Zone row belongs to this zone.
 *
 * Initially, the zone uses the row whose name equals NB_Global.name. The zone then keeps that row for as long
 * as the row exists. As a result, renaming the zone preserves its gateways, ports and routes, and never makes
 * the zone adopt another zone's row. If NB_Global.name is cleared, the row is marked as retired and is then
 * deleted.
 *
 * The choice of row is not persisted. After a restart, a row is considered to belong to another zone if two
 * conditions hold: the row owns none of this zone's resources, and this zone's gateways belong to a different
 * row. If the row with this zone's name meets both conditions, this zone stays unregistered.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { AvailabilityZone } from "../../schema/ic-sb.ts";

export interface ZoneIdentity {
  /** NB_Global.name; "" disables interconnection. */
  readonly name: string;
  /** The zone's row; null if it does not exist or the zone has no name. */
  readonly zone: Uuid<"Availability_Zone"> | null;
  /** The Availability_Zone row that the zone used before NB_Global.name was cleared. */
  readonly retired: Uuid<"Availability_Zone"> | null;
  /**
   * Whether the row has the zone's name. This is also true if the row had that name until another client
   * renamed the row.
   */
  readonly nameConfirmed: boolean;
}

export const NO_IDENTITY: ZoneIdentity = { name: "", zone: null, retired: null, nameConfirmed: false };

interface ZoneLookup {
  get(uuid: Uuid<"Availability_Zone">): AvailabilityZone | undefined;
  findByName(name: string): AvailabilityZone | undefined;
  /** Checks whether a row definitely belongs to another zone. */
  isForeign(row: AvailabilityZone): boolean;
  /** Checks whether an Availability_Zone row owns any of this zone's gateways. */
  hasOwnGateways(row: AvailabilityZone): boolean;
}

/** Computes the current identity from the previous identity and NB_Global.name. */
export function resolveIdentity(previous: ZoneIdentity, name: string, zones: ZoneLookup): ZoneIdentity {
  const remembered = previous.zone ?? previous.retired;
  const known = remembered === null ? undefined : zones.get(remembered);
  if (known?.name === name && name !== "")
    return { name, zone: known._uuid, retired: null, nameConfirmed: true };
  const find = (wanted: string) => {
    const found = wanted === "" ? undefined : zones.findByName(wanted);
    return found === undefined || zones.isForeign(found) ? undefined : found;
  };
  // If the zone's row is not known yet, look for a row with the zone's previous name. The zone may have been
  // renamed while that row was being inserted.
  const row = remembered === null ? find(previous.name) : known;
  if (name === "") return { name, zone: null, retired: row?._uuid ?? null, nameConfirmed: false };
  const named = find(name);
  // If NB_Global.name is unchanged but the zone's Availability_Zone row has a different name, another client
  // renamed the row. That client may also have given this zone's name and gateways to a different row.
  const isUnchanged = previous.nameConfirmed && previous.name === name;
  // Switch to the row with this zone's name if that row owns the zone's gateways and the current row does
  // not. This happens, for example, when another controller of this zone has registered the gateways under
  // that row.
  const hasMoved =
    !isUnchanged &&
    row !== undefined &&
    named !== undefined &&
    row !== named &&
    zones.hasOwnGateways(named) &&
    !zones.hasOwnGateways(row);
  const ownRow = hasMoved ? named : (row ?? named);
  const isNamed = ownRow?.name === name || (isUnchanged && ownRow === known);
  return { name, zone: ownRow?._uuid ?? null, retired: null, nameConfirmed: ownRow !== undefined && isNamed };
}

export function isSameIdentity(a: ZoneIdentity, b: ZoneIdentity): boolean {
  return a.name === b.name && a.zone === b.zone && a.retired === b.retired;
}
