import type { ZoneView } from "#core/model/index";
import { findLowestFreeAddress, rankNetworksByUsage } from "#core/net/address-allocation";
import { parsePortAddresses } from "#core/net/port-addresses";
import type { Prefix } from "#core/net/prefix";
import { formatAddress, formatPrefix } from "#core/net/prefix";
import type { PortBinding } from "#core/schema/ic-sb";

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

function listIpv4Addresses(ports: readonly PortBinding[]): Prefix[] {
  return ports.flatMap(({ address }) => parsePortAddresses(address)?.ipv4 ?? []);
}

/**
 * Suggests a free IPv4 address in the most common network among a transit switch's ports. Returns null if
 * there is no such address. If several networks are equally common, the tie is broken by sorting their
 * prefixes, so that every zone gets the same suggestion.
 */
export function suggestFreeAddress(view: ZoneView, transitSwitch: string, port: string): string | null {
  const taken = new Set(listIpv4Addresses(listOtherPorts(view, transitSwitch, port)).map(formatAddress));
  const [network] = rankNetworksByUsage(listIpv4Addresses(view.icSbIndexes.portBySwitch.find(transitSwitch)));
  const free = network && findLowestFreeAddress(network, (address) => taken.has(formatAddress(address)));
  return free ? formatPrefix(free) : null;
}
