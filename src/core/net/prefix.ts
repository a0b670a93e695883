/**
 * IPv4 and IPv6 addresses and prefixes, in OVN's syntax.
 *
 * A prefix keeps its host bits, as in `10.0.1.1/24`, because OVN compares and stores routes that way.
 * Addresses are stored as 32-bit words, because a controller compares hundreds of thousands of them.
 */

export interface Address {
  readonly family: 4 | 6;
  /** The address as unsigned 32-bit words, with the most significant word first. */
  readonly words: readonly number[];
}

/** An address with a length in bits: 0 … 32 or 0 … 128. */
export interface Prefix extends Address {
  readonly length: number;
}

/**
 * Parses an IPv4 or IPv6 address.
 *
 * @returns null if the text is not exactly one address.
 * @example parseAddress("169.254.100.1")?.family; // 4
 */
export function parseAddress(text: string): Address | null {
  const words = parseWords(text, text.length);
  return words && { family: words.length === 1 ? 4 : 6, words };
}

/** Parses a next hop address. As in OVN, a prefix length is accepted and ignored. */
export function parseNexthop(text: string): Address | null {
  return parseRoutePrefix(text);
}

const LAX_NUMBER = String.raw`[ \t\n\v\f\r]*([+-]?[0-9]{1,15})`;
const LAX_IPV4 = new RegExp(`^${Array(4).fill(LAX_NUMBER).join("\\.")}$`);
const LAX_LENGTH = new RegExp(`^${LAX_NUMBER}$`);

/**
 * Parses the prefix of a route or route filter in the same way as OVN. The syntax is more lenient than that
 * of `parsePrefix`: a number may be preceded by white space and a sign, and IPv4 octets are taken modulo 256.
 *
 * @returns null if OVN would reject the text.
 * @example formatPrefix(parseRoutePrefix(" 10.44.0.0/16")); // "10.44.0.0/16"
 */
export function parseRoutePrefix(text: string): Prefix | null {
  return parsePrefix(text) ?? parsePrefix(normalizeNumbers(text));
}

function normalizeNumbers(text: string): string {
  const parts = text.split("/").map((part, i) => {
    const octets = LAX_IPV4.exec(part)?.slice(1);
    if (octets !== undefined) return octets.map((octet) => Number(octet) & 255).join(".");
    if (i === 0) return part.replace(/^[ \t\n\v\f\r]+/, "");
    return LAX_LENGTH.test(part) ? String(Number(part)) : part;
  });
  return parts.join("/");
}

/**
 * Parses a prefix of the form `ADDRESS/LENGTH`, `ADDRESS/MASK` or `ADDRESS`. A mask must be contiguous. An
 * address alone is treated as a /32 or /128 prefix.
 *
 * @returns null if the text is not exactly one prefix.
 * @example formatPrefix(parsePrefix("10.0.1.1/255.255.255.0")); // "10.0.1.1/24"
 */
export function parsePrefix(text: string): Prefix | null {
  const slash = text.indexOf("/");
  const words = parseWords(text, slash < 0 ? text.length : slash);
  if (words === null) return null;
  const family = words.length === 1 ? 4 : 6;
  const bits = 32 * words.length;
  const length =
    slash < 0 ? bits : (parseLength(text, slash + 1) ?? parseMask(text.slice(slash + 1), family));
  return length === null || length > bits ? null : { family, words, length };
}

/** Formats an address. IPv6 follows RFC 5952 and inet_ntop(3). */
export function formatAddress(address: Address): string {
  if (address.family === 4) return formatIpv4(address.words[0] ?? 0);
  return formatIpv6(address.words);
}

/**
 * Formats a prefix in OVN's canonical form, which always has a length and keeps the host bits.
 * @example formatPrefix({ family: 4, words: [0x0a050505], length: 32 }); // "10.5.5.5/32"
 */
export function formatPrefix(prefix: Prefix): string {
  return `${formatAddress(prefix)}/${prefix.length}`;
}

/** Formats the network of a given prefix length that contains an address. */
export function formatSupernet({ family, words }: Address, length: number): string {
  return formatPrefix(clearHostBits({ family, words, length }));
}

/** Returns the canonical form of a prefix, or null if it is invalid. */
export function canonicalizePrefix(text: string): string | null {
  const prefix = parseRoutePrefix(text);
  return prefix && formatPrefix(prefix);
}

const PLAIN_IPV4 =
  /^(?:(?:[1-9]?[0-9]|1[0-9][0-9]|2[0-4][0-9]|25[0-5])\.){3}(?:[1-9]?[0-9]|1[0-9][0-9]|2[0-4][0-9]|25[0-5])\/(?:[12]?[0-9]|3[0-2])$/;

/**
 * Checks whether a string is an IPv4 prefix in canonical form. This is the common case, and the check is
 * faster than parsing the string.
 */
export function isPlainIpv4Prefix(text: string): boolean {
  return PLAIN_IPV4.test(text);
}

/** Checks whether a string is a canonical IPv4 prefix without host bits. Faster than parsing. */
export function isPlainIpv4Network(text: string): boolean {
  let word = 0;
  let octet = 0;
  let digits = 0;
  let dots = 0;
  for (let i = 0; i < text.length; i++) {
    const digit = text.charCodeAt(i) - ZERO;
    if (digit >= 0 && digit <= 9) {
      if (digits > 0 && octet === 0) return false;
      octet = octet * 10 + digit;
      digits++;
      if (octet > 255) return false;
      continue;
    }
    const ends = digit === DOT ? dots < 3 : digit === SLASH && dots === 3;
    if (!ends || digits === 0) return false;
    word = word * 256 + octet;
    octet = digits = 0;
    dots++;
  }
  if (dots !== 4 || digits === 0 || octet > 32) return false;
  return octet === 0 ? word === 0 : (word & (0xffffffff << (32 - octet))) >>> 0 === word;
}

/**
 * Checks whether `inner` is the same network as `outer` or a subnet of `outer`. Returns false if the address
 * families differ.
 */
export function prefixContains(outer: Prefix, inner: Address | Prefix): boolean {
  if (outer.family !== inner.family) return false;
  if ("length" in inner && inner.length < outer.length) return false;
  return isSameNetwork(outer, inner, outer.length);
}

/** Checks whether two addresses have the same first `length` bits. */
export function isSameNetwork(a: Address, b: Address, length: number): boolean {
  if (a.family !== b.family) return false;
  for (let i = 0, left = length; left > 0; i++, left -= 32) {
    const difference = (a.words[i] ?? 0) ^ (b.words[i] ?? 0);
    if (difference !== 0 && (left >= 32 || difference >>> (32 - left) !== 0)) return false;
  }
  return true;
}

/** Returns the prefix with its host bits cleared. */
export function clearHostBits(prefix: Prefix): Prefix {
  const words = prefix.words.map((word, i) => {
    const bits = Math.min(Math.max(prefix.length - 32 * i, 0), 32);
    return bits === 0 ? 0 : (word & (0xffffffff << (32 - bits))) >>> 0;
  });
  return { family: prefix.family, words, length: prefix.length };
}

/** Parses a route's prefix and clears its host bits. Returns null if OVN would reject the text. */
export function parseNetwork(text: string): Prefix | null {
  const prefix = parseRoutePrefix(text);
  return prefix && clearHostBits(prefix);
}

/** Checks whether a prefix has length 0. */
export function isDefaultRoute(prefix: Prefix): boolean {
  return prefix.length === 0;
}

/** Returns the /32 or /128 prefix of an address. */
export function toHostPrefix({ family, words }: Address): Prefix {
  return { family, words, length: words.length * 32 };
}

/** Checks whether a prefix is a /32 or a /128. */
export function isHostPrefix({ words, length }: Prefix): boolean {
  return length === words.length * 32;
}

/** Checks whether a prefix is in 169.254.0.0/16 or fe80::/10. Such routes are never exchanged. */
export function isLinkLocal(prefix: Prefix): boolean {
  const first = prefix.words[0] ?? 0;
  if (prefix.family === 4) return prefix.length >= 16 && first >>> 16 === 0xa9fe;
  return prefix.length >= 10 && first >>> 22 === 0xfe80 >>> 6;
}

/**
 * Checks whether a next hop is in fe80::/64. Other link-local addresses, such as 169.254.0.1 and fe80:10::1,
 * do not match, because they are valid next hops.
 */
export function isLinkLocalNexthop(address: Address): boolean {
  return address.family === 6 && address.words[0] === 0xfe800000 && address.words[1] === 0;
}

/**
 * Converts an IPv4-mapped address or prefix (::ffff:0:0/96) to IPv4. If the input is not IPv4-mapped, it is
 * returned unchanged.
 */
export function unmapIpv4(address: Address | Prefix): Address | Prefix {
  if (address.family === 4) return address;
  const [first, second, third, last = 0] = address.words;
  const isMapped = first === 0 && second === 0 && third === 0xffff;
  if (!isMapped || ("length" in address && address.length < 96)) return address;
  return { family: 4, words: [last], ...("length" in address ? { length: address.length - 96 } : {}) };
}

/** Checks whether an address or prefix is in 127.0.0.0/8 or is ::1. */
export function isLoopback(address: Address | Prefix): boolean {
  return LOOPBACK.some((network) => prefixContains(network, unmapIpv4(address)));
}

/** Checks whether an address or prefix is in 224.0.0.0/4 or ff00::/8. */
export function isMulticast(address: Address | Prefix): boolean {
  return MULTICAST.some((network) => prefixContains(network, unmapIpv4(address)));
}

/** Checks for 255.255.255.255 or an IPv4 network's broadcast address. A /31 (RFC 3021) or a /32 has none. */
export function isBroadcast({ family, words: [word = 0], length }: Prefix): boolean {
  const hostCount = 2 ** (length < 31 ? 32 - length : 32);
  return family === 4 && (word >>> 0) % hostCount === hostCount - 1;
}

/** Checks that an address is not loopback, multicast, 255.255.255.255, or in 0.0.0.0/8 or ::/96. */
export function isUnicast(address: Address): boolean {
  if (isLoopback(address) || isMulticast(address)) return false;
  return !NON_HOST_NETWORKS.some((network) => prefixContains(network, unmapIpv4(address)));
}

/** Checks whether two addresses are equal. */
export function isSameAddress(a: Address, b: Address): boolean {
  return isSameNetwork(a, b, a.family === 4 ? 32 : 128);
}

/** Compares addresses numerically, with IPv4 before IPv6. */
export function compareAddresses(a: Address, b: Address): number {
  let order = a.family - b.family;
  for (let i = 0; order === 0 && i < a.words.length; i++) order = (a.words[i] ?? 0) - (b.words[i] ?? 0);
  return order;
}

/** Checks whether either prefix contains the other. */
export function prefixesOverlap(a: Prefix, b: Prefix): boolean {
  return isSameNetwork(a, b, Math.min(a.length, b.length));
}

const ZERO = 0x30;
/** Character codes, expressed as offsets from the code of the digit `0`. */
const DOT = 0x2e - ZERO;
const SLASH = 0x2f - ZERO;

// These parsers scan characters directly, because regular expressions and `split` are several times slower.

/** Parses one to three digits at the end of the text. */
function parseLength(text: string, from: number): number | null {
  if (from === text.length || text.length - from > 3) return null;
  let length = 0;
  for (let i = from; i < text.length; i++) {
    const digit = text.charCodeAt(i) - ZERO;
    if (digit < 0 || digit > 9) return null;
    length = length * 10 + digit;
  }
  return length;
}

function parseMask(text: string, family: 4 | 6): number | null {
  const mask = parseAddress(text);
  if (mask === null || mask.family !== family) return null;
  const bits = mask.words.map((word) => word.toString(2).padStart(32, "0")).join("");
  return /^1*0*$/.test(bits) ? bits.lastIndexOf("1") + 1 : null;
}

/** Parses the address in the first `end` characters. */
function parseWords(text: string, end: number): number[] | null {
  const word = parseIpv4(text, 0, end);
  return word === null ? parseIpv6(text, end) : [word];
}

function parseIpv4(text: string, from: number, end: number): number | null {
  let word = 0;
  let octet = 0;
  let digits = 0;
  let dots = 0;
  for (let i = from; i < end; i++) {
    const digit = text.charCodeAt(i) - ZERO;
    if (digit >= 0 && digit <= 9 && digits < 3) {
      octet = octet * 10 + digit;
      digits++;
    } else if (digit === DOT && digits > 0 && octet <= 255 && dots < 3) {
      word = word * 256 + octet;
      octet = digits = 0;
      dots++;
    } else return null;
  }
  return dots === 3 && digits > 0 && octet <= 255 ? word * 256 + octet : null;
}

/** Parses an IPv6 address (RFC 4291 §2.2). */
function parseIpv6(text: string, end: number): number[] | null {
  const groups: number[] = [];
  // The number of groups before `::`, or -1.
  let gap = text.startsWith("::") ? 0 : -1;
  for (let at = gap === 0 ? 2 : 0; at < end && groups.length <= 8; ) {
    const from = at;
    let group = 0;
    for (; at < end && parseHexDigit(text, at) >= 0; at++) group = (group << 4) | parseHexDigit(text, at);
    if (at < end && text[at] !== ":") {
      const word = parseIpv4(text, from, end);
      if (word === null) return null;
      groups.push(word >>> 16, word & 0xffff);
      break;
    }
    if (at === from || at - from > 4 || at + 1 === end) return null;
    groups.push(group);
    if (++at < end && text[at] === ":" && gap < 0) {
      gap = groups.length;
      at++;
    }
  }
  const missing = 8 - groups.length;
  if (gap < 0 ? missing !== 0 : missing < 1) return null;
  const words = [0, 0, 0, 0];
  groups.forEach((group, i) => {
    const place = i < gap ? i : i + missing;
    words[place >> 1] = (words[place >> 1] ?? 0) + (place % 2 === 0 ? group * 65536 : group);
  });
  return words;
}

/** Returns -1 if the character is not a hex digit. */
function parseHexDigit(text: string, at: number): number {
  const code = text.charCodeAt(at);
  if (code >= ZERO && code <= ZERO + 9) return code - ZERO;
  const letter = (code | 0x20) - 0x61;
  return letter >= 0 && letter < 6 ? 10 + letter : -1;
}

function formatIpv4(word: number): string {
  return `${word >>> 24}.${(word >>> 16) & 255}.${(word >>> 8) & 255}.${word & 255}`;
}

function formatIpv6(words: readonly number[]): string {
  const groups: number[] = [];
  for (const word of words) groups.push(word >>> 16, word & 0xffff);
  const zeros = findLongestZeroRun(groups);
  const embedded = zeros.start === 0 && (zeros.length === 6 || (zeros.length === 5 && groups[5] === 0xffff));
  if (embedded) return `${zeros.length === 6 ? "::" : "::ffff:"}${formatIpv4(words[3] ?? 0)}`;
  if (zeros.length < 2) return formatGroups(groups, 0, 8);
  return `${formatGroups(groups, 0, zeros.start)}::${formatGroups(groups, zeros.start + zeros.length, 8)}`;
}

function formatGroups(groups: readonly number[], from: number, to: number): string {
  let text = "";
  for (let i = from; i < to; i++) text += (i === from ? "" : ":") + (groups[i] ?? 0).toString(16);
  return text;
}

function findLongestZeroRun(groups: readonly number[]): { start: number; length: number } {
  let best = { start: 0, length: 0 };
  for (let start = 0; start < groups.length; start++) {
    let length = 0;
    while (groups[start + length] === 0) length++;
    if (length > best.length) best = { start, length };
    if (length > 0) start += length;
  }
  return best;
}

const LOOPBACK = parseNetworks("127.0.0.0/8", "::1/128");
const MULTICAST = parseNetworks("224.0.0.0/4", "ff00::/8");
const NON_HOST_NETWORKS = parseNetworks("0.0.0.0/8", "255.255.255.255/32", "::/96");

export const PRIVATE_NETWORKS = parseNetworks(
  "10.0.0.0/8",
  "172.16.0.0/12",
  "192.168.0.0/16",
  "100.64.0.0/10",
  "fc00::/7",
);

/** Checks whether a prefix is within a private or shared range (RFC 1918, RFC 6598, RFC 4193). */
export function isPrivate(prefix: Prefix): boolean {
  return PRIVATE_NETWORKS.some((network) => prefixContains(network, prefix));
}

function parseNetworks(...texts: string[]): readonly Prefix[] {
  return texts.flatMap((text) => parsePrefix(text) ?? []);
}

/** Returns the canonical form of a prefix without host bits, or `text` if it is invalid. */
export function networkKey(text: string): string {
  if (isPlainIpv4Network(text)) return text;
  const prefix = parseNetwork(text);
  const key = prefix === null ? text : formatPrefix(prefix);
  // If the text is already canonical, return the original string instead of an equal copy. This saves memory,
  // because indexes keep a reference to each key.
  return key === text ? text : key;
}
