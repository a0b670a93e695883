/** Evaluates the port security of a switch port. */

import { hostKey, parsePortAddresses } from "#core/net/port-addresses";
import type { Address, Prefix } from "#core/net/prefix";
import { clearHostBits, formatPrefix, prefixContains, toHostPrefix } from "#core/net/prefix";
import type { LogicalSwitchPort } from "#core/schema/nb";

/** Whether a port's security settings allow an address. See ovn-nb(5), Logical_Switch_Port.port_security. */
export function isAllowedByPortSecurity(port: LogicalSwitchPort, address: Address): boolean {
  return findAllowedPrefixes(port)?.some((prefix) => prefixContains(prefix, address)) ?? true;
}

/** Returns the prefixes to which port security restricts a port, or null if it allows all addresses. */
export function findAllowedPrefixes(port: LogicalSwitchPort): Prefix[] | null {
  // ovn-controller does not enforce the settings of a port that links two datapaths (observed in 23.03.1 and 26.03.1).
  if (port.port_security.length === 0 || port.type === "router" || port.type === "switch") return null;
  const parse = (texts: readonly string[]) => texts.flatMap((text) => parsePortAddresses(text) ?? []);
  const allowed = parse(port.port_security);
  if (allowed.length === 0) return null;
  const macs = parse(port.addresses).map(({ mac }) => hostKey(mac));
  const entries = allowed
    .filter(({ mac }) => macs.length === 0 || macs.includes(hostKey(mac)))
    .map(({ ipv4, ipv6 }) => [...ipv4, ...ipv6]);
  return entries.some((all) => all.length === 0) ? null : entries.flat().map(toCoveredPrefix);
}

/** An entry without host bits allows its whole subnet, and an entry with host bits allows only its own address. */
function toCoveredPrefix(prefix: Prefix): Prefix {
  return formatPrefix(clearHostBits(prefix)) === formatPrefix(prefix) ? prefix : toHostPrefix(prefix);
}
