/** The kinds of faults, and how the analyses treat each. `analysis/faults/catalog.ts` has their texts and fixes. */

type FaultCategory =
  /** A router has no route that forwards the packet. */
  | "missing-route"
  /** A route leads to a missing port, router or neighbor, which does not show where it was meant to lead. */
  | "dead-end"
  /** The packet ends at an address of a router. */
  | "router-address"
  | "disabled-port"
  /** A router port has no gateway that other zones can use. */
  | "no-gateway"
  /** The packet can go to another port than the trace assumes, and so past a later drop. */
  | "misdirection"
  /** The packet passes from OVN to a next hop. */
  | "exit";

interface FaultTraits {
  /** null if no category describes the kind. */
  readonly category: FaultCategory | null;
  /**
   * Whether the fault can prove that a set of packets is stopped, because it follows from the configuration in NB.
   * The other kinds depend on the state of chassis, tunnels and controllers, or their repair opens the path.
   */
  readonly isolates: boolean;
  /**
   * Whether the fault counts in the result that a trace predicts for ovn-trace(8) in one zone. For example, logical
   * flows show neither a missing tunnel nor a loop between zones.
   */
  readonly affectsSegment: boolean;
}

/** A kind that the controller also reports has the name of its reason code. */
export const FAULT_KINDS = {
  "port-disabled": { category: "disabled-port", isolates: true, affectsSegment: true },
  "port-withdrawn": { category: "disabled-port", isolates: true, affectsSegment: true },
  "port-not-bound": { category: null, isolates: false, affectsSegment: false },
  "router-disabled": { category: null, isolates: true, affectsSegment: true },
  "router-port-disabled": { category: "disabled-port", isolates: true, affectsSegment: true },
  "no-router": { category: "dead-end", isolates: true, affectsSegment: true },
  "no-route": { category: "missing-route", isolates: true, affectsSegment: true },
  "discard-route": { category: "missing-route", isolates: true, affectsSegment: true },
  "no-neighbor": { category: "dead-end", isolates: true, affectsSegment: true },
  "neighbor-unknown": { category: "exit", isolates: false, affectsSegment: true },
  "neighbor-reply-lost": { category: null, isolates: false, affectsSegment: false },
  "wrong-mac-binding": { category: "misdirection", isolates: false, affectsSegment: true },
  "no-switch-port": { category: "dead-end", isolates: true, affectsSegment: true },
  "no-localnet-port": { category: null, isolates: false, affectsSegment: true },
  "gateways-differ": { category: null, isolates: false, affectsSegment: true },
  "no-bridge-mapping": { category: null, isolates: false, affectsSegment: true },
  "no-service": { category: "router-address", isolates: true, affectsSegment: true },
  "no-backend": { category: null, isolates: true, affectsSegment: true },
  "not-translated": { category: null, isolates: true, affectsSegment: true },
  "vip-on-snat-address": { category: null, isolates: false, affectsSegment: false },
  "reply-mismatch": { category: null, isolates: false, affectsSegment: true },
  unsupported: { category: null, isolates: false, affectsSegment: true },
  acl: { category: null, isolates: true, affectsSegment: true },
  "stateless-acl": { category: null, isolates: false, affectsSegment: true },
  "untracked-reply": { category: null, isolates: false, affectsSegment: true },
  "arp-dropped": { category: null, isolates: false, affectsSegment: false },
  "port-security": { category: null, isolates: true, affectsSegment: true },
  policy: { category: null, isolates: true, affectsSegment: true },
  "policy-diverts": { category: null, isolates: false, affectsSegment: true },
  loop: { category: null, isolates: true, affectsSegment: false },
  "hop-limit": { category: null, isolates: false, affectsSegment: true },
  "too-many-paths": { category: null, isolates: false, affectsSegment: true },
  "no-southbound-port-binding": { category: "no-gateway", isolates: false, affectsSegment: false },
  "gateway-router": { category: "no-gateway", isolates: false, affectsSegment: false },
  "no-gateway-chassis": { category: "no-gateway", isolates: false, affectsSegment: false },
  "gateway-not-bound": { category: "no-gateway", isolates: false, affectsSegment: false },
  "gateway-not-interconn": { category: "no-gateway", isolates: false, affectsSegment: false },
  "gateway-mismatch": { category: null, isolates: false, affectsSegment: true },
  "no-tunnel": { category: null, isolates: false, affectsSegment: false },
  "tunnel-down": { category: null, isolates: false, affectsSegment: false },
  "vxlan-key-range": { category: null, isolates: false, affectsSegment: false },
  "datapath-not-local": { category: null, isolates: false, affectsSegment: true },
  "switch-port-unusable": { category: null, isolates: false, affectsSegment: true },
  "tunnel-key-mismatch": { category: "misdirection", isolates: false, affectsSegment: true },
  "mac-mismatch": { category: null, isolates: false, affectsSegment: true },
  "router-mac-missing": { category: null, isolates: false, affectsSegment: true },
  "duplicate-mac": { category: "misdirection", isolates: false, affectsSegment: true },
  "multicast-mac": { category: null, isolates: false, affectsSegment: true },
  "broadcast-source": { category: null, isolates: false, affectsSegment: true },
  "remote-port-missing": { category: null, isolates: false, affectsSegment: true },
  "northd-not-working": { category: null, isolates: false, affectsSegment: true },
  "gateway-not-working": { category: null, isolates: false, affectsSegment: true },
  "not-advertised": { category: "missing-route", isolates: false, affectsSegment: true },
  "zone-unavailable": { category: null, isolates: false, affectsSegment: true },
  "leaves-ovn": { category: "exit", isolates: false, affectsSegment: true },
  "duplicate-address": { category: null, isolates: true, affectsSegment: true },
  "address-unknown": { category: null, isolates: false, affectsSegment: true },
} as const satisfies Record<string, FaultTraits>;

type Kinds = typeof FAULT_KINDS;

/** The kinds in a category. */
export type FaultKindIn<C extends FaultCategory> = {
  [K in keyof Kinds]: Kinds[K]["category"] extends C ? K : never;
}[keyof Kinds];

/** Checks whether a kind of fault is in one of the categories. */
export function isInCategory(kind: keyof Kinds, ...categories: FaultCategory[]): boolean {
  return categories.some((category) => category === FAULT_KINDS[kind].category);
}
