import { PreconditionError } from "#core/model/tables/database-edit";
import { formatPrefix, parsePrefix, prefixesOverlap } from "#core/net/prefix";
import type { AddressPool } from "../ipam/address-pool.ts";
import type { AttachmentContext } from "./attachment-context.ts";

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
 * the next free addresses.
 *
 * @throws PreconditionError if a network has no free address
 */
export function chooseAddresses(
  databases: Pick<AttachmentContext, "nb" | "icNb">,
  pool: AddressPool,
  { transitSwitch: ts, owner, kept = [] }: AddressRequest,
): string[] {
  const reserved = pool.reservedBy(owner).filter((address) => !kept.includes(address));
  if (reserved.length > 0) return reserved;
  if (pool.networks.length === 0) return [findUnusedNetworkAddress(databases, kept)];
  return pool.nextFreeAddresses().map((address, i) => {
    const network = pool.networks[i];
    if (address === null && network !== undefined)
      throw new PreconditionError(`no free address in ${formatPrefix(network)} on ${ts}`, {
        code: "resource-exhausted",
      });
    return address ?? "";
  });
}

/**
 * Returns the first address of a /24 network that no logical router or transit router uses. The search starts
 * at 169.254.100.0/24, which is the network used in OVN's tutorial.
 *
 * @param planned further addresses whose networks are in use
 */
export function findUnusedNetworkAddress(
  { nb, icNb }: Pick<AttachmentContext, "nb" | "icNb">,
  planned: readonly string[] = [],
): string {
  const ports = [...nb.table("Logical_Router_Port"), ...icNb.table("Transit_Router_Port")];
  const taken = [...ports.flatMap(({ networks }) => networks), ...planned].flatMap(
    (network) => parsePrefix(network) ?? [],
  );
  for (let third = 100; third < 255; third++) {
    const network = parsePrefix(`169.254.${third}.1/24`);
    if (network !== null && !taken.some((used) => prefixesOverlap(used, network)))
      return formatPrefix(network);
  }
  throw new PreconditionError(
    "cannot find an unused network; specify an address, or give the transit switch a subnet",
    { code: "resource-exhausted" },
  );
}
