/**
 * A layout describes the rows that a cloud platform writes for an interconnected deployment. Each command is
 * a ctl command line in the syntax that `splitCommandLine` accepts. All commands in a list can run in a
 * single transaction.
 */

/** The maximum zone number. The zone number appears as a single digit in addresses and chassis names. */
export const MAX_LAYOUT_ZONES = 9;

/** Optional variations in a zone's layout. A platform ignores any variation that it does not support. */
export interface ZoneVariation {
  /** Whether the uplink is in a shared subnet. All zones that set this option use the same subnet. */
  readonly sharedUplink?: boolean;
  /** Whether the SNAT address lies outside the uplink's subnet. */
  readonly offLinkSnat?: boolean;
  /** Whether the VM has a floating IP. */
  readonly floatingIp?: boolean;
  /** Whether `options:chassis` pins the router to one chassis. */
  readonly pinnedRouter?: boolean;
}

/** A switch port through which packets enter and leave a zone. */
export interface LayoutPort {
  readonly name: string;
  readonly mac: string;
  /** The MAC address of the router on the same switch. */
  readonly routerMac: string;
}

/** The path from a zone to external networks. */
export interface LayoutUplink extends LayoutPort {
  /** The source address of the VM's IPv4 packets when they leave the zone. */
  readonly source: string;
  /** The address at which external hosts reach the VM, if there is one. */
  readonly floatingIp: string | null;
  /** The next hop that the router resolves with ARP, if there is one. */
  readonly neighbor: { readonly routerPort: string; readonly address: string } | null;
}

/** The connection that the platform creates between a router and the transit switch. */
export interface LayoutAttachment {
  readonly routerPort: string;
  readonly switchPort: string;
  /** The addresses of the router port in CIDR notation, IPv4 first. */
  readonly networks: readonly string[];
  /** The gateway with the highest priority. */
  readonly gateway: string;
  readonly icNbCommands: readonly string[];
  /** The NB commands. The transit switch must already exist in the zone's NB. */
  readonly nbCommands: readonly string[];
}

/**
 * One zone of a layout. After the zone is attached, its VM can reach the uplink and the VMs in all other
 * attached zones.
 */
export interface ZoneLayout {
  readonly router: string;
  /** The prefixes that the other zones learn, IPv4 first. */
  readonly subnets: readonly string[];
  /** A VM or pod, with one address in each of the subnets. */
  readonly vm: LayoutPort & { readonly addresses: readonly string[]; readonly chassis: string };
  readonly uplink: LayoutUplink;
  /** The chassis that are interconnection gateways. The first chassis hosts the uplink's router port. */
  readonly gateways: readonly string[];
  readonly sbCommands: readonly string[];
  readonly nbCommands: readonly string[];
  readonly attachment: LayoutAttachment;
}

/** The deployment of one platform. */
export interface PlatformLayout {
  readonly transitSwitch: string;
  /** Creates the transit switch. */
  readonly icNbCommands: readonly string[];
  /** Describes the zone with the number `n`, from 1 to `MAX_LAYOUT_ZONES`. */
  describeZone(name: string, n: number, variation?: ZoneVariation): ZoneLayout;
  /** Returns the `ovn-nbctl` commands that the platform runs when the router learns or loses a route. */
  followLearnedRoute?(prefix: string, effect: "added" | "removed"): string[];
}
