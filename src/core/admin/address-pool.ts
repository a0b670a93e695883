/**
 * Allocates addresses on a transit switch. An address is in use if a port has it or if it is reserved in the
 * switch's external_ids, which all zones can read.
 */

import { listReservations } from "../model/index.ts";
import { findLowestFreeAddress, rankNetworksByUsage } from "../net/address-allocation.ts";
import { hostKey, hostKeys } from "../net/port-addresses.ts";
import type { Prefix } from "../net/prefix.ts";
import { clearHostBits, formatAddress, formatPrefix, isMulticast, parsePrefix } from "../net/prefix.ts";
import type { TransitSwitch } from "../schema/ic-nb.ts";
import type { PortBinding } from "../schema/ic-sb.ts";

export interface AddressAllocation {
  readonly address: string;
  /** The port that has the address, or the owner of the reservation. */
  readonly owner: string;
  readonly reserved: boolean;
}

export class AddressPool {
  readonly networks: readonly Prefix[];
  readonly allocations: readonly AddressAllocation[];
  readonly #hosts: ReadonlySet<string>;

  /** @param ports the ports of all zones on the switch */
  constructor({ other_config, external_ids }: TransitSwitch, ports: readonly PortBinding[]) {
    const reserved = listReservations(external_ids).map(
      (one): AddressAllocation => ({ ...one, reserved: true }),
    );
    const bound = ports.flatMap(({ address, logical_port: owner }): AddressAllocation[] =>
      parseAddresses(address).map((one) => ({ address: one, owner, reserved: false })),
    );
    this.allocations = [...bound, ...reserved];
    this.#hosts = new Set([
      ...hostKeys(ports.map(({ address }) => address)),
      ...reserved.flatMap(({ address }) => hostKey(address) ?? []),
    ]);
    const subnets = (other_config.get("subnet") ?? external_ids.get("subnet") ?? "").split(/[\s,]+/);
    const named = subnets.flatMap((text) => parsePrefix(text) ?? []);
    this.networks = named.length > 0 ? named.map(clearHostBits) : findMostUsedNetworks(this.allocations);
  }

  /** Lists the addresses that `owner` has reserved, in network order. */
  reservedBy(owner: string): string[] {
    return this.allocations
      .filter((entry) => entry.reserved && entry.owner === owner)
      .map(({ address }) => address);
  }

  /** Finds the owner of an address, ignoring its prefix length. Returns null if it is free. */
  findOwner(address: string): string | null {
    const host = hostKey(address);
    return this.allocations.find((one) => hostKey(one.address) === host)?.owner ?? null;
  }

  /** Returns the lowest free address of each network, or null for a network that has no free address. */
  nextFreeAddresses(): (string | null)[] {
    return this.networks.map((network) => {
      const free = findLowestFreeAddress(network, (address) => this.#hosts.has(formatAddress(address)));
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
  return ([4, 6] as const).flatMap((family) => networks.find((one) => one.family === family) ?? []);
}
