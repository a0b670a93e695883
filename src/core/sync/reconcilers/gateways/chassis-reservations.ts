/**
 * Reserves the names and tunnel addresses of local chassis in strict mode. ovn-controller deletes its Chassis
 * row when it stops, and cannot register again if a remote chassis has taken its name or address in the
 * meantime.
 *
 * Each reservation is a key in NB_Global.external_ids, so it also survives a restart or failover of this
 * controller, and the loss of SB. The controller cannot distinguish a stopped chassis from a removed one, so a
 * reservation lasts until another local chassis takes over one of its addresses, or an administrator removes the
 * key or disables strict mode.
 */
import { isRemoteChassis } from "#core/model/gateways/chassis";
import type { DecidingRow, RowChange, ZoneView } from "#core/model/index";
import {
  addressKey,
  isOptionChanged,
  isStrict,
  memoizePerPass,
  nbGlobalRef,
  oldAndNewRows,
} from "#core/model/index";
import { CHASSIS_RESERVATION_KEY_PREFIX, STRICT_OPTION } from "#core/schema/keys/index";
import type { NBGlobal } from "#core/schema/nb";
import type { Chassis } from "#core/schema/sb";
import type { Reconciler } from "#core/sync/plan/index";
import { ALL_KEYS, updateRow } from "#core/sync/plan/index";
import { groupByKeys } from "#core/util/group-by";
import { shellQuote } from "#core/util/printable";
import { findLocalChassisByAddress, getGatewayIndexes } from "./tables.ts";

/** The name of a local chassis, and its tunnel addresses in canonical form. */
export interface ChassisReservation {
  readonly name: string;
  readonly addresses: readonly string[];
}

/** Records the reservations in NB. Work keys are chassis names. */
export const chassisReservationReconciler: Reconciler = {
  name: "chassis-reservations",
  writes: ["nb"],
  dependsOnLeader: false,
  watches: {
    nb: {
      NB_Global: (change) =>
        isOptionChanged(change, STRICT_OPTION) ? ALL_KEYS : listChangedReservations(change).map(getName),
    },
    sb: {
      Chassis: (change, view) =>
        (isStrict(view) ? oldAndNewRows(change) : []).flatMap((chassis) => [
          chassis.name,
          ...listAddresses(view, chassis).flatMap((ip) => listAddressReservations(view, ip)),
        ]),
      Encap: (change, view) =>
        (isStrict(view) ? oldAndNewRows(change) : []).flatMap(({ _uuid, ip }) => [
          ...getGatewayIndexes(view).sbChassisByEncap.find(_uuid).map(getName),
          ...listAddressReservations(view, ip),
        ]),
    },
  },
  keys: (view) =>
    [...listReservations(view.nb.NB_Global.first()), ...(isStrict(view) ? view.sb.Chassis : [])].map(getName),
  plan(name, view, plan) {
    const global = view.nb.NB_Global.first();
    if (global === undefined) return;
    const record = (value: string | null, why: string) =>
      updateRow(view, plan, "nb", "NB_Global", global, {
        columns: {},
        mapKeys: { external_ids: { [CHASSIS_RESERVATION_KEY_PREFIX + name]: value } },
        why: `chassis-reservations: ${why}`,
      });
    if (!isStrict(view)) return record(null, `${STRICT_OPTION.name} is not enabled`);
    const chassis = view.sbIndexes.chassisByName.get(name);
    if (chassis !== undefined && !isRemoteChassis(chassis))
      return record(listAddresses(view, chassis).join(), `Chassis ${name} is local`);
    const reserved = global.external_ids.get(CHASSIS_RESERVATION_KEY_PREFIX + name)?.split(",") ?? [];
    const [successor] = reserved.flatMap((ip) => findLocalChassisByAddress(view, ip) ?? []);
    if (successor !== undefined) record(null, `Chassis ${successor.name} has replaced ${name}`);
  },
};

const getName = ({ name }: { readonly name: string }) => name;

/** Returns the distinct tunnel addresses of a chassis, sorted and in canonical form. */
function listAddresses(view: ZoneView, chassis: Chassis): string[] {
  const encaps = view.sb.Encap.follow(chassis.encaps);
  return [...new Set(encaps.map(({ ip }) => addressKey(ip)))].sort();
}

/** Checks whether a name is reserved for a local chassis. Always false unless strict mode is on. */
export function isChassisNameReserved(view: ZoneView, name: string): boolean {
  return (
    isStrict(view) &&
    view.nb.NB_Global.first()?.external_ids.has(CHASSIS_RESERVATION_KEY_PREFIX + name) === true
  );
}

/** Returns the names of the local chassis for which a tunnel address is reserved, in any notation. */
export function listAddressReservations(view: ZoneView, ip: string): string[] {
  return isStrict(view) ? (indexReservedAddresses(view).get(addressKey(ip)) ?? []).map(getName) : [];
}

const indexReservedAddresses = memoizePerPass((view: ZoneView) =>
  groupByKeys(listReservations(view.nb.NB_Global.first()), ({ addresses }) => addresses),
);

/** Describes a reservation in a rejection. `text` completes the sentence "the name or address ...". */
export function describeReservation(
  view: ZoneView,
  name: string,
): { readonly reason: "chassis-reserved"; readonly text: string; readonly decidedBy: DecidingRow } {
  const command = shellQuote([
    "ovn-nbctl",
    "remove",
    "NB_Global",
    ".",
    "external_ids",
    CHASSIS_RESERVATION_KEY_PREFIX + name,
  ]);
  return {
    reason: "chassis-reserved",
    text: `is reserved for local chassis ${name} (if that chassis has left this zone, run: ${command})`,
    decidedBy: nbGlobalRef(view),
  };
}

/** Returns the old and new versions of the reservations that a change adds, modifies or removes. */
export function listChangedReservations({ old, new: now }: RowChange<NBGlobal>): ChassisReservation[] {
  const isChanged = ({ name }: ChassisReservation) =>
    old?.external_ids.get(CHASSIS_RESERVATION_KEY_PREFIX + name) !==
    now?.external_ids.get(CHASSIS_RESERVATION_KEY_PREFIX + name);
  return [...listReservations(old), ...listReservations(now)].filter(isChanged);
}

function listReservations(global: NBGlobal | null | undefined): ChassisReservation[] {
  return [...(global?.external_ids ?? [])]
    .filter(([key]) => key.startsWith(CHASSIS_RESERVATION_KEY_PREFIX))
    .map(([key, value]) => ({
      name: key.slice(CHASSIS_RESERVATION_KEY_PREFIX.length),
      addresses: value.split(","),
    }));
}
