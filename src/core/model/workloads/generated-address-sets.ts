/** SB address sets that northd generates without an NB Address_Set (observed in 23.03.1 and 26.03.1). */
import type { ZoneView } from "../zone/zone-view.ts";

const PORT_GROUP_SET_SUFFIXES = ["_ip4", "_ip6"] as const;

/**
 * Derives a port group name from the name of an address set that northd generated. Returns undefined if the
 * address set name does not follow northd's naming pattern.
 */
export function parsePortGroupSetName(set: string): string | undefined {
  const suffix = PORT_GROUP_SET_SUFFIXES.find((candidate) => set.endsWith(candidate));
  return suffix === undefined ? undefined : set.slice(0, -suffix.length);
}

/** Returns the names of the sets that northd generates for a port group. */
export function listPortGroupSetNames(group: string): string[] {
  return PORT_GROUP_SET_SUFFIXES.map((suffix) => group + suffix);
}

/**
 * Matches the names of two kinds of address set that northd generates. One kind holds a router's load
 * balancer VIPs. The other holds the source MAC address of service monitors.
 */
const RESERVED_SET_NAME = /^(?:_rtr_lb_[0-9]+_ip[46]|svc_monitor_mac)$/;

/**
 * Explains why northd generates an SB address set with the given name. Returns null if northd is not known to
 * generate such a set.
 */
export function describeGeneratedSet(view: ZoneView, set: string): string | null {
  if (RESERVED_SET_NAME.test(set)) return "the name is reserved by ovn-northd";
  const group = parsePortGroupSetName(set);
  if (group === undefined || !view.nbIndexes.portGroupByName.has(group)) return null;
  return `ovn-northd generates a set with this name for port group ${group}`;
}
