/**
 * Parses port addresses of the form `MAC [IP[/LENGTH]]…`, as in Logical_Switch_Port.addresses and
 * Port_Binding.mac (ovn-nb(5)).
 */
import type { Address, Prefix } from "./prefix.ts";
import { formatAddress, isLinkLocalNexthop, parseAddress, parsePrefix } from "./prefix.ts";

const MAC_PATTERN = /^(?:[0-9a-fA-F]{1,2}:){5}[0-9a-fA-F]{1,2}$/;
/** A MAC or IPv4 address in canonical form, which is the common case and needs no parsing. */
const CANONICAL_HOST =
  /^(?:(?:[0-9a-f]{2}:){5}[0-9a-f]{2}|(?:(?:[1-9]?\d|1\d\d|2[0-4]\d|25[0-5])(?:\.(?!$)|$)){4})$/;

export interface PortAddresses {
  readonly mac: string;
  readonly ipv4: readonly Prefix[];
  readonly ipv6: readonly Prefix[];
}

/**
 * Parses one element of a port's addresses. As in OVN, parsing stops at the first invalid IP address.
 *
 * @returns null if the text does not start with a MAC address (`unknown`, `dynamic`, `router`, empty).
 * @example parsePortAddresses("aa:bb:cc:00:00:01 169.254.100.1/24 fd00::1/64")?.ipv4.length; // 1
 */
export function parsePortAddresses(text: string): PortAddresses | null {
  const [mac, ...words] = text.split(" ").filter((word) => word !== "");
  if (mac === undefined || !MAC_PATTERN.test(mac)) return null;
  const ipv4: Prefix[] = [];
  const ipv6: Prefix[] = [];
  for (const word of words) {
    const prefix = parsePrefix(word);
    if (prefix === null) break;
    (prefix.family === 4 ? ipv4 : ipv6).push(prefix);
  }
  return { mac, ipv4, ipv6 };
}

/**
 * Like `parsePortAddresses`, but rejects trailing text.
 *
 * @returns null unless the text is a MAC address followed only by IP addresses.
 * @example parsePortAddressesStrict("aa:bb:cc:00:00:01 10.0.0.1 and more"); // null
 */
export function parsePortAddressesStrict(text: string): PortAddresses | null {
  const parsed = parsePortAddresses(text);
  if (parsed === null) return null;
  const words = text.split(" ").filter((word) => word !== "");
  return words.length === 1 + parsed.ipv4.length + parsed.ipv6.length ? parsed : null;
}

/**
 * Returns the index key of a MAC or IP address. The key is the address in canonical form, without a prefix
 * length.
 *
 * @returns null if the text is not a MAC or IP address.
 * @example hostKey("FD00:0::1/64"); // "fd00::1"
 */
export function hostKey(text: string): string | null {
  if (CANONICAL_HOST.test(text)) return text;
  if (MAC_PATTERN.test(text)) {
    const bytes = text.toLowerCase().split(":");
    return bytes.map((byte) => byte.padStart(2, "0")).join(":");
  }
  const prefix = parsePrefix(text);
  return prefix === null ? null : formatAddress(prefix);
}

/**
 * Returns the index key of the MAC from which a link-local address is derived (RFC 4291, appendix A). Every router
 * port has such an address, although no column lists it.
 *
 * @returns null if the address is not derived from a MAC.
 * @example getLinkLocalMac(parseAddress("fe80::800:ff:fe00:6402")); // "0a:00:00:00:64:02"
 */
export function getLinkLocalMac(address: Address): string | null {
  const [, , high = 0, low = 0] = address.words;
  if (!isLinkLocalNexthop(address) || (high & 0xff) !== 0xff || low >>> 24 !== 0xfe) return null;
  const bytes = [(high >>> 24) ^ 0x02, high >>> 16, high >>> 8, low >>> 16, low >>> 8, low];
  return bytes.map((byte) => (byte & 0xff).toString(16).padStart(2, "0")).join(":");
}

/** Checks whether the index key of an address represents a MAC address. */
export function isMacKey(key: string): boolean {
  return MAC_PATTERN.test(key);
}

/**
 * Returns the distinct index keys of the MAC and IP addresses in port address strings. Each string is read up
 * to its first invalid word.
 */
export function hostKeys(texts: readonly string[]): string[] {
  const keys = new Set<string>();
  for (const text of texts) {
    for (const word of text.split(" ")) {
      if (word === "") continue;
      const key = hostKey(word);
      if (key === null) break;
      keys.add(key);
    }
  }
  return [...keys];
}

/**
 * Checks whether a string is a valid address set element (ovn-nb(5), Address_Set). A valid element is a MAC,
 * IPv4 or IPv6 address with an optional mask. An IP address may have a prefix length instead of a mask.
 * @example isAddressSetElement("10.0.0.0/8"); // true
 */
export function isAddressSetElement(text: string): boolean {
  const slash = text.indexOf("/");
  if (slash < 0) return MAC_PATTERN.test(text) || parseAddress(text) !== null;
  if (parsePrefix(text) !== null) return true;
  const [value, mask] = [text.slice(0, slash), text.slice(slash + 1)];
  if (MAC_PATTERN.test(value)) return MAC_PATTERN.test(mask);
  // Bits of a mask need not be contiguous.
  const family = parseAddress(value)?.family;
  return family !== undefined && parseAddress(mask)?.family === family;
}

/** Checks whether a text is a MAC address with the group bit, which is not valid as a source (IEEE 802.3 §3.2.3). */
export function isMulticastMac(text: string): boolean {
  return /^.?[13579bdf](:\w\w?){5}$/i.test(text);
}
