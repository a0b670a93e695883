/** Parses load balancer VIPs (ovn-nb(5), Load_Balancer.vips). */
import type { Prefix } from "./prefix.ts";
import { formatPrefix, parseAddress } from "./prefix.ts";

/**
 * These patterns match VIPs of the forms `[IP]:PORT`, `[IP]` and `IP:PORT`. The port is either empty or a
 * number in the syntax of strtol(3).
 */
const BRACKETED_VIP = /^\[([^\]]*)\](?::([ \t\n\v\f\r]*\+?[0-9]+)?)?$/;
const VIP_WITH_PORT = /^([^:]*):([ \t\n\v\f\r]*\+?[0-9]+)?$/;

/**
 * Parses a key of Load_Balancer.vips (`IP`, `IP:PORT` or `[IP6]:PORT`) as a host prefix.
 *
 * This parser is as strict as northd (observed in 23.03.1 and 26.03.1). If northd rejects a VIP, the VIP has
 * no flows and must not attract traffic. For example, `10.0.0.05` is valid in a route but not as a VIP.
 *
 * @returns null if the key is invalid.
 * @example formatPrefix(parseVip("[fd00::1]:80")); // "fd00::1/128"
 */
export function parseVip(key: string): Prefix | null {
  const [, text = key, port = ""] = BRACKETED_VIP.exec(key) ?? VIP_WITH_PORT.exec(key) ?? [];
  if (Number(port) > 65535) return null;
  const address = hasLeadingZeros(text) ? null : parseAddress(text);
  return address && { ...address, length: address.family === 4 ? 32 : 128 };
}

/** Returns the port of a VIP key, or null if the VIP covers all ports. */
export function parseVipPort(key: string): number | null {
  const [, , port = ""] = BRACKETED_VIP.exec(key) ?? VIP_WITH_PORT.exec(key) ?? [];
  return Number(port) || null;
}

/** Checks whether an IPv4 octet has a leading zero. inet_pton(3) rejects such octets. */
function hasLeadingZeros(text: string): boolean {
  const dotted = text.slice(text.lastIndexOf(":") + 1);
  return dotted.includes(".") && dotted.split(".").some((octet) => octet.length > 1 && octet.startsWith("0"));
}

/** Returns the distinct VIPs of a load balancer as canonical prefixes. */
export function listVipPrefixes(loadBalancer: { readonly vips: ReadonlyMap<string, string> }): string[] {
  const prefixes = [...loadBalancer.vips.keys()].flatMap((key) => parseVip(key) ?? []);
  return [...new Set(prefixes.map(formatPrefix))];
}

/** Lists the distinct backends of a VIP. */
export function splitBackends(text: string): string[] {
  return [...new Set(text.split(",").map((backend) => backend.trim()))];
}
