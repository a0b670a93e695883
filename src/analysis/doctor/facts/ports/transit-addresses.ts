import { nbctlFix } from "#analysis/fixes/fixes";
import type { NbWrite } from "#analysis/fixes/nb-writes";
import { changeElement } from "#analysis/fixes/nb-writes";
import type { ZoneView } from "#core/model/index";
import { listReservations } from "#core/model/index";
import {
  findHighestFreeAddress,
  findLowestFreeAddress,
  rankNetworksByUsage,
} from "#core/net/address-allocation";
import { hostKey, hostKeys, parsePortAddresses } from "#core/net/port-addresses";
import type { Prefix } from "#core/net/prefix";
import { clearHostBits, formatAddress, formatPrefix } from "#core/net/prefix";
import type { PortBinding } from "#core/schema/ic-sb";
import { INCUS_MANAGED_KEY } from "#core/schema/keys/index";
import type { Fix } from "#core/util/problem";

/** Returns all ports on a transit switch except the given port. */
export function listOtherPorts(
  view: ZoneView,
  transitSwitch: string,
  except: string,
): readonly PortBinding[] {
  return view.icSbIndexes.portBySwitch
    .find(transitSwitch)
    .filter(({ logical_port: name }) => name !== except);
}

function listAddresses(ports: readonly PortBinding[], family: 4 | 6): Prefix[] {
  return ports.flatMap(({ address }) => parsePortAddresses(address)?.[family === 4 ? "ipv4" : "ipv6"] ?? []);
}

/**
 * Returns the most common network among a transit switch's ports, for the given IP family. Ties are broken by
 * sorting the prefixes, so that every zone gets the same result.
 */
export function findCommonNetwork(view: ZoneView, transitSwitch: string, family: 4 | 6): Prefix | undefined {
  return rankNetworksByUsage(listAddresses(view.icSbIndexes.portBySwitch.find(transitSwitch), family))[0];
}

/**
 * Suggests a free address in `network`. An address is free unless it is used by another port, reserved by
 * another zone or allocated by Incus. Returns null if there is no free address.
 */
export function suggestFreeAddress(view: ZoneView, port: PortBinding, network: Prefix): string | null {
  const { transit_switch: transitSwitch, logical_port: name } = port;
  const ts = view.icNbIndexes.transitSwitchByName.get(transitSwitch);
  const ids = ts?.external_ids ?? new Map<string, string>();
  const taken = new Set([
    ...hostKeys(listOtherPorts(view, transitSwitch, name).map(({ address }) => address)),
    ...[
      ...listReservations(ids).flatMap(({ address, owner }) =>
        owner.startsWith(`${view.identity.name}/`) ? [] : address,
      ),
      ...[...ids].flatMap(([key, value]) => (key.startsWith("incus-allocation-") ? value.split(",") : [])),
    ].map((address) => hostKey(address)),
  ]);
  // Incus allocates from the bottom of the subnet, and does not look at existing ports.
  const findFreeAddress = INCUS_MANAGED_KEY.get(ts) ? findHighestFreeAddress : findLowestFreeAddress;
  const free = findFreeAddress(clearHostBits(network), (address) => taken.has(formatAddress(address)));
  return free ? formatPrefix(free) : null;
}

/** Returns the writes that change one element of a router port's `networks` column, and keep the others. */
export function buildNetworkWrites(port: string, added: string, removed?: string): NbWrite[] {
  const build = (verb: "add" | "remove", network: string) =>
    changeElement(verb, "Logical_Router_Port", port, "networks", network);
  return [build("add", added), ...(removed === undefined ? [] : [build("remove", removed)])];
}

/** Builds one command from writes, and marks their placeholders. */
export function buildAddressFix(zone: string, writes: readonly NbWrite[]): Fix {
  const placeholders = ["PORT", "MAC", "ADDRESS", "OLD_ADDRESS"].filter((word) =>
    writes.some(({ record, key, value }) => [record, key, value].includes(word)),
  );
  return nbctlFix(zone, writes, placeholders.length === 0 ? {} : { placeholders });
}
