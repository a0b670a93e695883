/**
 * Address reservations on a transit switch. The reservations are stored in the switch's `external_ids` column
 * in IC-NB.
 */
import type { Prefix } from "../../net/prefix.ts";
import { clearHostBits, parsePrefix } from "../../net/prefix.ts";
import type { TransitSwitch } from "../../schema/ic-nb.ts";
import {
  INCUS_IPV4_SUBNET_KEY,
  INCUS_IPV6_SUBNET_KEY,
  KUBE_OVN_SUBNET_KEY,
  SUBNET_KEY,
} from "../../schema/keys/index.ts";

/**
 * The prefix of the `external_ids` keys that reserve addresses on a transit switch, as in
 * `ovn-ic-address:169.254.100.3/24=az1/lr1`.
 */
const RESERVATION_KEY_PREFIX = "ovn-ic-address:";

/** Returns the `external_ids` key that reserves an address. */
export function formatReservationKey(address: string): string {
  return `${RESERVATION_KEY_PREFIX}${address}`;
}

/** Checks whether an `external_ids` key reserves an address. */
export function isReservationKey(key: string): boolean {
  return key.startsWith(RESERVATION_KEY_PREFIX);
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

/** Returns the subnets that an operator, kube-ovn or Incus has recorded for a transit switch. */
export function listDeclaredSubnets(ts: TransitSwitch): Prefix[] {
  const incusSubnets = [INCUS_IPV4_SUBNET_KEY.get(ts), INCUS_IPV6_SUBNET_KEY.get(ts)].join();
  const subnets = SUBNET_KEY.get(ts) ?? KUBE_OVN_SUBNET_KEY.get(ts) ?? incusSubnets;
  return subnets
    .split(/[\s,]+/)
    .flatMap((text) => parsePrefix(text) ?? [])
    .map(clearHostBits);
}

/** The prefix of the keys in which Incus records a zone's addresses, as in `incus-allocation-az1="IPV4,IPV6"`. */
export const INCUS_ALLOCATION_KEY_PREFIX = "incus-allocation-";

/**
 * Returns the addresses that Incus has allocated. The addresses have no prefix length. The owner of each
 * address is the zone's switch port. Incus names this port `SWITCH-ZONE`.
 */
export function listIncusAllocations({
  name,
  external_ids,
}: TransitSwitch): { address: string; owner: string }[] {
  return [...external_ids].flatMap(([key, value]) => {
    if (!key.startsWith(INCUS_ALLOCATION_KEY_PREFIX)) return [];
    const owner = `${name}-${key.slice(INCUS_ALLOCATION_KEY_PREFIX.length)}`;
    return (value.match(/[^\s,]+/g) ?? []).map((address) => ({ address, owner }));
  });
}
