/**
 * Address reservations on a transit switch. The reservations are stored in the switch's `external_ids` column
 * in IC-NB.
 */

/**
 * The prefix of the `external_ids` keys that reserve addresses on a transit switch, as in
 * `ovn-ic-address:169.254.100.3/24=az1/lr1`.
 */
const RESERVATION_KEY_PREFIX = "ovn-ic-address:";

/** Returns the `external_ids` key that reserves an address. */
export function formatReservationKey(address: string): string {
  return `${RESERVATION_KEY_PREFIX}${address}`;
}

/** Returns the reserved addresses and their owners. `attach` writes the owner as `ZONE/ROUTER`. */
export function listReservations(
  externalIds: ReadonlyMap<string, string>,
): { address: string; owner: string }[] {
  return [...externalIds].flatMap(([key, owner]) =>
    key.startsWith(RESERVATION_KEY_PREFIX)
      ? [{ address: key.slice(RESERVATION_KEY_PREFIX.length), owner }]
      : [],
  );
}
