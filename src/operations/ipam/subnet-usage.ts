// Counts the used and the free addresses in the subnets of all transit switches.

import { listDeclaredSubnets } from "#core/model/index";
import { containsHost, countAssignable, isAssignable } from "#core/net/address-allocation";
import type { Prefix } from "#core/net/prefix";
import { formatAddress, formatPrefix, parsePrefix } from "#core/net/prefix";
import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import type { AddressPool } from "./address-pool.ts";
import type { IcRows } from "./reservations.ts";
import { requireAddressPool } from "./reservations.ts";

/** The use of one subnet of a transit switch. */
export interface SubnetUsage {
  readonly network: string;
  /** False if the switch declares no subnet, so that the subnet is inferred from the addresses in use. */
  readonly declared: boolean;
  /** The number of distinct addresses that a port has or that are reserved. */
  readonly used: number;
  /** The number of used addresses that no port has. */
  readonly reserved: number;
  /** The number of addresses that can still be allocated. */
  readonly free: bigint;
}

/** The subnets of a transit switch. */
export interface SwitchUsage {
  readonly transitSwitch: string;
  readonly subnets: readonly SubnetUsage[];
  /** The number of used addresses that are in none of the subnets. */
  readonly outside: number;
}

/** Lists the use of the subnets of every transit switch, sorted by the name of the switch. */
export function listSubnetUsage(rows: IcRows): SwitchUsage[] {
  const names = [...rows.icNb.table("Transit_Switch")].map(({ name }) => name).sort(compareNatural);
  return names.map((transitSwitch) => {
    const { ts, pool } = requireAddressPool(rows, transitSwitch);
    const hosts = listUsedHosts(pool);
    const declared = listDeclaredSubnets(ts).length > 0;
    const subnets = pool.networks.map((network): SubnetUsage => {
      const own = hosts.filter(({ address }) => containsHost(network, address));
      const taken = own.filter(({ address }) => isAssignable(network, address));
      return {
        network: formatPrefix(network),
        declared,
        used: own.length,
        reserved: own.filter(({ hasPort }) => !hasPort).length,
        free: countAssignable(network) - BigInt(taken.length),
      };
    });
    const outside = hosts.filter(
      ({ address }) => !pool.networks.some((network) => containsHost(network, address)),
    );
    return { transitSwitch, subnets, outside: outside.length };
  });
}

/** Lists each address once, because `attach` also reserves the address that it gives to a port. */
function listUsedHosts({ allocations }: AddressPool): { address: Prefix; hasPort: boolean }[] {
  const parsed = allocations.flatMap(({ address: text, reserved }) => {
    const address = parsePrefix(text);
    return address === null ? [] : { address, reserved };
  });
  return [...groupByKeys(parsed, ({ address }) => [formatAddress(address)]).values()].flatMap((own) =>
    own.slice(0, 1).map(({ address }) => ({ address, hasPort: own.some(({ reserved }) => !reserved) })),
  );
}
