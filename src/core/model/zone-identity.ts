/**
 * Determines which IC-SB Availability_Zone row belongs to this zone.
 *
 * Initially it is the row named NB_Global.name. The zone then keeps that row as long as it exists, so a
 * rename preserves the gateways, ports and routes that refer to it, and never adopts the row of another zone.
 * If the name is cleared, the row is retired and deleted.
 *
 * The identity is not persisted. After a restart, a row is considered foreign if it owns none of this zone's
 * resources while this zone's gateways belong to another row. If the row with this zone's name is foreign,
 * the zone stays unregistered.
 */
import type { Uuid } from "ovsdb-client-ts";
import type { AvailabilityZone } from "../schema/ic-sb.ts";

export interface ZoneIdentity {
  /** NB_Global.name; "" disables interconnection. */
  readonly name: string;
  /** The zone's row; null if it does not exist or the zone has no name. */
  readonly zone: Uuid<"Availability_Zone"> | null;
  /** The zone's row from before the name was cleared. */
  readonly retired: Uuid<"Availability_Zone"> | null;
  /** Whether the row has the zone's name, or had it until another client renamed the row. */
  readonly nameConfirmed: boolean;
}

export const NO_IDENTITY: ZoneIdentity = { name: "", zone: null, retired: null, nameConfirmed: false };

interface ZoneLookup {
  get(uuid: Uuid<"Availability_Zone">): AvailabilityZone | undefined;
  findByName(name: string): AvailabilityZone | undefined;
  /** Checks whether a row certainly belongs to another zone. */
  isForeign(row: AvailabilityZone): boolean;
  /** Checks whether a row owns gateways of this zone. */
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
  // The insertion of the row with the previous name may have been in flight when the name changed.
  const row = remembered === null ? find(previous.name) : known;
  if (name === "") return { name, zone: null, retired: row?._uuid ?? null, nameConfirmed: false };
  const named = find(name);
  // If NB_Global.name is unchanged, any rename of the row was made by another client, which may also have
  // given this zone's name and gateways to a different row.
  const isUnchanged = previous.nameConfirmed && previous.name === name;
  // Switch to the row with this zone's name if only that row owns the zone's gateways, for example because
  // another instance has registered them there.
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
