/**
 * Allocates addresses on a transit switch. An address is in use if it is assigned to a port or reserved in
 * the switch's external_ids column. All zones can read this column. Incus records its own allocations in the
 * same column.
 */

import { listDeclaredSubnets, listIncusAllocations, listReservations } from "#core/model/index";
import {
  findHighestFreeAddress,
  findLowestFreeAddress,
  rankNetworksByUsage,
} from "#core/net/address-allocation";
import { hostKey, hostKeys } from "#core/net/port-addresses";
import type { Prefix } from "#core/net/prefix";
import { formatAddress, formatPrefix, isMulticast, parsePrefix } from "#core/net/prefix";
import type { TransitSwitch } from "#core/schema/ic-nb";
import type { PortBinding } from "#core/schema/ic-sb";
import { INCUS_MANAGED_KEY } from "#core/schema/keys/index";

/** An address that is in use on a transit switch, in CIDR notation. */
export interface AddressAllocation {
  readonly address: string;
  /** The port that has the address, or the owner of the reservation. */
  readonly owner: string;
  readonly reserved: boolean;
  /** Present if the reservation was made by Incus. Only Incus may release such a reservation. */
  readonly managedBy?: "incus";
}

export class AddressPool {
  readonly networks: readonly Prefix[];
  readonly allocations: readonly AddressAllocation[];
  readonly #hosts: Set<string>;
  readonly #isIncusManaged: boolean;

  /** @param ports the ports of all zones on the switch */
  constructor(ts: TransitSwitch, ports: readonly Pick<PortBinding, "address" | "logical_port">[]) {
    const reserved: AddressAllocation[] = [
      ...listReservations(ts.external_ids).map((entry) => ({ ...entry, reserved: true })),
      ...listIncusAllocations(ts).map((entry) => ({ ...entry, reserved: true, managedBy: "incus" as const })),
    ];
    this.#isIncusManaged = INCUS_MANAGED_KEY.getText(ts) === "true";
    const bound = ports.flatMap(({ address, logical_port: owner }): AddressAllocation[] =>
      parseAddresses(address).map((parsed) => ({ address: parsed, owner, reserved: false })),
    );
    this.allocations = [...bound, ...reserved];
    this.#hosts = new Set([
      ...hostKeys(ports.map(({ address }) => address)),
      ...reserved.flatMap(({ address }) => hostKey(address) ?? []),
    ]);
    const named = listDeclaredSubnets(ts);
    this.networks = named.length > 0 ? named : findMostUsedNetworks(this.allocations);
  }

  /** Excludes addresses from later results of `nextFreeAddresses`. */
  markUsed(addresses: readonly string[]): void {
    for (const host of hostKeys(addresses)) this.#hosts.add(host);
  }

  /** Checks that no port has an address, and that it is neither reserved nor marked as used. */
  isFree(address: Prefix): boolean {
    return !this.#hosts.has(formatAddress(address));
  }

  /** Lists the addresses that `owner` has reserved, in network order. */
  reservedBy(owner: string): string[] {
    return this.allocations
      .filter((entry) => entry.reserved && entry.managedBy === undefined && entry.owner === owner)
      .map(({ address }) => address);
  }

  /**
   * Finds an owner of an address. Owners that are listed in `except` are skipped, and the prefix length is
   * ignored.
   */
  findOtherOwner(address: string, except: readonly string[]): string | undefined {
    const host = hostKey(address);
    return this.allocations.find((entry) => hostKey(entry.address) === host && !except.includes(entry.owner))
      ?.owner;
  }

  /**
   * Returns the lowest free address of each network, or null for a network that has no free address. If Incus
   * manages the switch, returns the highest free address instead. This avoids conflicts: Incus picks the
   * lowest address that is not in its own records, even if a port already uses the address.
   */
  nextFreeAddresses(): (string | null)[] {
    const findFreeAddress = this.#isIncusManaged ? findHighestFreeAddress : findLowestFreeAddress;
    return this.networks.map((network) => {
      const free = findFreeAddress(network, (address) => !this.isFree(address));
      return free && formatPrefix(free);
    });
  }
}

/**
 * Derives a locally administered MAC from the last 32 bits of an IP address, so that distinct addresses in a
 * subnet get distinct MACs.
 */
export function deriveMac(address: string): string {
  const word = parsePrefix(address)?.words.at(-1) ?? 0;
  const bytes = [24, 16, 8, 0].map((shift) => ((word >>> shift) & 0xff).toString(16).padStart(2, "0"));
  return ["0a", "00", ...bytes].join(":");
}

function parseAddresses(text: string): string[] {
  return text.split(" ").filter((word) => parsePrefix(word) !== null);
}

/** Finds the most used network of each address family. */
function findMostUsedNetworks(allocations: readonly AddressAllocation[]): Prefix[] {
  const addresses = allocations.flatMap(({ address }) => parsePrefix(address) ?? []);
  const networks = rankNetworksByUsage(addresses.filter((address) => !isMulticast(address)));
  return ([4, 6] as const).flatMap((family) => networks.find((network) => network.family === family) ?? []);
}
