import { PreconditionError } from "#core/model/tables/database-edit";
import { formatPrefix } from "#core/net/prefix";
import type { AddressPool } from "../ipam/address-pool.ts";

/** A new router port on a transit switch. */
export interface AddressRequest {
  readonly transitSwitch: string;
  /** The name under which the router reserves addresses. */
  readonly owner: string;
  /** The addresses of the router's other ports. Default: none. */
  readonly kept?: readonly string[];
}

/**
 * Returns the addresses that are reserved for the router on the transit switch. If there are none, returns
 * the next free addresses. The result is empty if the switch has no network yet; see `LinkNetworks`.
 *
 * @throws PreconditionError if a network has no free address
 */
export function chooseAddresses(
  pool: AddressPool,
  { transitSwitch: ts, owner, kept = [] }: AddressRequest,
): string[] {
  const reserved = pool.reservedBy(owner).filter((address) => !kept.includes(address));
  if (reserved.length > 0) return reserved;
  return pool.nextFreeAddresses().map((address, i) => {
    const network = pool.networks[i];
    if (address === null && network !== undefined)
      throw new PreconditionError(`no free address in ${formatPrefix(network)} on ${ts}`, {
        code: "resource-exhausted",
      });
    return address ?? "";
  });
}
