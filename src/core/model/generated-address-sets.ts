/**
 * Address sets that northd makes in SB of other things than address sets of NB (seen with 23.03.1 and
 * 26.03.1).
 */
import type { ZoneView } from "./zone-view.ts";

const PORT_GROUP_SET_SUFFIXES = ["_ip4", "_ip6"] as const;

/**
 * The port group whose addresses northd would put into a set of some name; undefined if there can't be one.
 */
export function parsePortGroupSetName(set: string): string | undefined {
  const suffix = PORT_GROUP_SET_SUFFIXES.find((one) => set.endsWith(one));
  return suffix === undefined ? undefined : set.slice(0, -suffix.length);
}

/** The sets that northd makes of a port group. */
export function listPortGroupSetNames(group: string): string[] {
  return PORT_GROUP_SET_SUFFIXES.map((suffix) => group + suffix);
}

/** Of the addresses of load balancers at a router, and of the one that monitors come from. */
const RESERVED_SET_NAME = /^(?:_rtr_lb_[0-9]+_ip[46]|svc_monitor_mac)$/;

/** Of what northd makes a set of some name, if that can be told; else null. */
export function describeGeneratedSet(view: ZoneView, set: string): string | null {
  if (RESERVED_SET_NAME.test(set)) return "the name is reserved by ovn-northd";
  const group = parsePortGroupSetName(set);
  if (group === undefined || !view.nbIndexes.portGroupByName.has(group)) return null;
  return `ovn-northd generates a set with this name for port group ${group}`;
}
