/** The fields and constants of match expressions (ovn-sb(5), Logical_Flow.match), as of OVN 26.09. */

import { parseAddress, parsePrefix } from "#core/net/prefix";

/** The properties of a field that decide which comparisons are valid. */
export interface MatchField {
  /** The width of a number. It is infinite if the width is not checked, and null for a port name. */
  readonly bits: number | null;
  /** Whether OVN can test the field only for equality (ovn-sb(5), "Level of Measurement"). */
  readonly isNominal: boolean;
}

function defineFields(bits: number | null, isNominal: boolean, names: string): [string, MatchField][] {
  return names.split(" ").map((name) => [name, { bits, isNominal }]);
}

/** The predicates that test for a protocol or for a multicast address. */
export const PACKET_TYPE_PREDICATES = [
  ...defineFields(1, true, "ip ip4 ip6 arp rarp tcp udp sctp icmp icmp4 icmp6"),
  ...defineFields(1, true, "igmp mldv1 mldv2 nd nd_na nd_ns nd_ns_mcast nd_ra nd_rs"),
  ...defineFields(1, false, "eth.bcast eth.mcast eth.mcastv6 ip4.mcast ip4.src_mcast"),
  ...defineFields(1, false, "ip6.mcast ip6.mcast_rsvd ip6.mcast_flood"),
];

const FIELDS = new Map([
  ...PACKET_TYPE_PREDICATES,
  ...defineFields(null, true, "inport outport"),
  ...defineFields(8, true, "ip.proto ip.ttl ip.dscp ip.ecn icmp4.type icmp4.code icmp6.type icmp6.code"),
  ...defineFields(16, true, "eth.type arp.op"),
  ...defineFields(1, false, "ip.is_frag ip.first_frag ip.later_frag"),
  ...defineFields(16, false, "tcp.src tcp.dst tcp.flags udp.src udp.dst sctp.src sctp.dst"),
  ...defineFields(32, false, "ip4.src ip4.dst arp.spa arp.tpa ip6.label ip.frag"),
  ...defineFields(48, false, "eth.src eth.dst arp.sha arp.tha nd.sll nd.tll"),
  ...defineFields(128, false, "ip6.src ip6.dst nd.target"),
]);

/** Registers, flags and similar fields. Releases often add to them, so every such name counts as valid. */
const UNCHECKED_FIELD_PATTERN = /^(?:x{0,2}reg\d|(?:flags|ct|pkt|vlan|rarp|tun)(?:[._]|$)|remote_outport$)/;

/** Returns undefined if OVN has no field with the name. */
export function findMatchField(name: string): MatchField | undefined {
  const unchecked = { bits: Number.POSITIVE_INFINITY, isNominal: false };
  return FIELDS.get(name) ?? (UNCHECKED_FIELD_PATTERN.test(name) ? unchecked : undefined);
}

/** The fields that OVN 23.03 lacks. */
const RECENT_FIELDS = ["nd_ns_mcast"];

/** Checks whether all supported releases have a field, and whether the parser validates its comparisons. */
export function isPortableField(name: string): boolean {
  return FIELDS.has(name) && !RECENT_FIELDS.includes(name);
}

/** Returns the number of bits that a constant needs, or null if it is not a number, an IP address or a MAC. */
export function measureConstant(text: string): number | null {
  const [value = "", mask] = text.split("/");
  if (/^(?:0|[1-9]\d*|0x[\da-f]+)$/i.test(value)) return BigInt(value).toString(2).length;
  if (/^[\da-f]{2}(?::[\da-f]{2}){5}$/i.test(value)) return measureConstant(`0x${value.replaceAll(":", "")}`);
  // Unlike the columns of NB, a match must not have an IPv4 address with leading zeros.
  const address = /(?:^|\.)0\d+(?:\.|$)/.test(value) ? null : parseAddress(value);
  if (address === null || (/^\d+$/.test(mask ?? "") && parsePrefix(text) === null)) return null;
  return mask === "0" ? 0 : address.words.length * 32;
}
