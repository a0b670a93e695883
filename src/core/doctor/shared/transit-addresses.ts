import type { ZoneView } from "#core/model/index";
import { findLowestFreeAddress, rankNetworksByUsage } from "#core/net/address-allocation";
import { parsePortAddresses } from "#core/net/port-addresses";
import type { Prefix } from "#core/net/prefix";
import { formatAddress, formatPrefix } from "#core/net/prefix";
import type { PortBinding } from "#core/schema/ic-sb";

/** The other ports on a transit switch. */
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
 * An IPv4 address that a port could have: a free one in the network that most ports are in; null if they
 * don't tell. Of networks with as many ports it is the first by name, so that all zones are told the same.
 */
export function suggestFreeAddress(view: ZoneView, transitSwitch: string, port: string): string | null {
  const taken = new Set(listIpv4Addresses(listOtherPorts(view, transitSwitch, port)).map(formatAddress));
  const [network] = rankNetworksByUsage(listIpv4Addresses(view.icSbIndexes.portBySwitch.find(transitSwitch)));
  const free = network && findLowestFreeAddress(network, (address) => taken.has(formatAddress(address)));
  return free ? formatPrefix(free) : null;
}
