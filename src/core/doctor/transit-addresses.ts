/** Addresses that a port on a transit switch could have. */
import type { ZoneView } from "../model/index.ts";
import { findLowestFreeAddress, rankNetworksByUsage } from "../net/address-allocation.ts";
import { hostKeys, isMacKey, parsePortAddresses } from "../net/port-addresses.ts";
import type { Prefix } from "../net/prefix.ts";
import { formatAddress, formatPrefix } from "../net/prefix.ts";
import type { PortBinding } from "../schema/ic-sb.ts";

/** The other ports on a transit switch. */
function listOtherPorts(view: ZoneView, transitSwitch: string, except: string): readonly PortBinding[] {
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

/** An Ethernet address that a port could have: one like the others', and free. */
export function suggestFreeMac(view: ZoneView, transitSwitch: string, port: string): string {
  const used = hostKeys(listOtherPorts(view, transitSwitch, port).map(({ address }) => address)).filter(
    isMacKey,
  );
  // Locally administered, if there is nothing to go by.
  const head = used[0]?.slice(0, -2) ?? "02:00:00:00:01:";
  for (let last = 1; last < 256; last++) {
    const mac = head + last.toString(16).padStart(2, "0");
    if (!used.includes(mac)) return mac;
  }
  return "MAC";
}
