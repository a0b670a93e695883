/** Evaluates the port security of a switch port. */

import { hostKey, parsePortAddresses } from "#core/net/port-addresses";
import type { Address, Prefix } from "#core/net/prefix";
import { clearHostBits, formatPrefix, isSameAddress, prefixContains } from "#core/net/prefix";
import type { LogicalSwitchPort } from "#core/schema/nb";

/** Whether a port's security settings allow an address. See ovn-nb(5), Logical_Switch_Port.port_security. */
export function isAllowedByPortSecurity(port: LogicalSwitchPort, address: Address): boolean {
  // ovn-controller does not enforce the settings of a port that links two datapaths (observed in 23.03.1 and 26.03.1).
  if (port.port_security.length === 0 || port.type === "router" || port.type === "switch") return true;
  const [own, allowed] = [port.addresses, port.port_security].map((texts) =>
    texts.flatMap((text) => parsePortAddresses(text) ?? []),
  );
  if (allowed === undefined || allowed.length === 0) return true;
  const macs = (own ?? []).map(({ mac }) => hostKey(mac));
  return allowed.some(({ mac, ipv4, ipv6 }) => {
    const all = [...ipv4, ...ipv6];
    const isOwn = macs.length === 0 || macs.includes(hostKey(mac));
    return isOwn && (all.length === 0 || all.some((prefix) => entryCoversAddress(prefix, address)));
  });
}

/**
 * Whether a port security entry allows an address. An entry without host bits allows its whole subnet, and an
 * entry with host bits allows only its own address.
 */
function entryCoversAddress(prefix: Prefix, address: Address): boolean {
  const isNetwork = formatPrefix(clearHostBits(prefix)) === formatPrefix(prefix);
  return isNetwork ? prefixContains(prefix, address) : isSameAddress(prefix, address);
}
