/** Which addresses a port of a switch may have: packets of others, or for others, don't pass. */
import { hostKey, parsePortAddresses } from "../net/port-addresses.ts";
import type { Address, Prefix } from "../net/prefix.ts";
import { clearHostBits, formatPrefix, isSameAddress, prefixContains } from "../net/prefix.ts";
import type { LogicalSwitchPort } from "../schema/nb.ts";

/** By ovn-nb(5), Logical_Switch_Port.port_security. */
export function isAllowedByPortSecurity(
  { addresses, port_security }: LogicalSwitchPort,
  address: Address,
): boolean {
  const [own, allowed] = [addresses, port_security].map((texts) =>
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

/** A network stands for all that is in it, and an address with a length for itself. */
function entryCoversAddress(prefix: Prefix, address: Address): boolean {
  const isNetwork = formatPrefix(clearHostBits(prefix)) === formatPrefix(prefix);
  return isNetwork ? prefixContains(prefix, address) : isSameAddress(prefix, address);
}
