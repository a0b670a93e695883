/**
 * The differences between OVN releases. `releases.ts` applies them to a zone.
 *
 * OVN 23.03.1 and 26.03.1 are the releases that the tests run. "Observed" refers to these two. A boundary
 * between or after them comes from OVN's documentation and history, unless the entry states otherwise.
 */

/** The OVN releases that have a behavior. A release is written as `YY.MM`. */
export interface ReleaseRange {
  /** The first release. Omitted if the oldest supported release has the behavior; null if no release has it. */
  readonly first?: string | null;
  /** The last release. Omitted if the newest release has the behavior. */
  readonly last?: string;
  /** For each branch before `first` that received the behavior later, the first version that has it. */
  readonly backports?: readonly string[];
}

/** The behaviors of ovn-northd. */
export const NORTHD_BEHAVIORS = {
  /** With `default_acl_drop`, a switch that has a load balancer but no ACL drops IP packets (observed). */
  "default-acl-drop-without-acls": { last: "23.03" },
  /**
   * A distributed router keeps SNAT and DNAT connections in one table, and does not track untranslated inbound
   * connections (observed in `lr_out_snat`; the releases before `nat-tracks-inbound` are not tested).
   */
  "nat-shares-connection-table": { last: "23.03" },
  /**
   * A distributed router exempts the replies of inbound connections from SNAT, and reverses load balancing at
   * every gateway port (observed in `lr_out_post_snat` and `lr_out_undnat`; earlier releases may do so too).
   */
  "nat-tracks-inbound": { first: "26.03" },
  /**
   * SNAT, DNAT and stateful ACLs on one chassis can exceed the recirculation limit of the userspace datapath
   * (observed in 26.03.1; assumed for all releases after 23.03).
   */
  "nat-may-exceed-recirculation-limit": { first: "23.06" },
  /**
   * A packet that is translated as it leaves through its ingress port is sometimes lost (observed in 26.03.1;
   * assumed for all releases after 23.03).
   */
  "nat-on-ingress-port-unreliable": { first: "23.06" },
  /** A router serves its load balancers on all of its gateway ports instead of one (observed since 25.03). */
  "load-balancer-on-all-gateway-ports": { first: "25.03" },
  /** `options:enable_router_port_acl` has no effect (observed; the releases before `router-port-acl` are not tested). */
  "ignores-router-port-acl": { last: "23.03" },
  /** `options:enable_router_port_acl` makes ACLs stateful at a gateway port (observed; earlier releases may do so too). */
  "router-port-acl": { first: "26.03" },
  /** A switch forwards to a router's MAC even if its port lacks that address (observed; earlier releases may do so too). */
  "router-mac-without-address": { first: "26.03" },
  /** A `src-ip` route without a route table applies to all route tables (`lr_in_ip_routing`). */
  "source-route-in-all-tables": { last: "24.09" },
  /** Learned routes of origin `connected` do not form an ECMP group (observed in `lr_in_ip_routing`). */
  "no-ecmp-for-connected-origin": { first: "25.03" },
  /** A static route can have a next hop of the other address family (observed in 26.03.1, not in 23.03.1). */
  "nexthop-of-other-family": { first: "25.03" },
  /**
   * A route of origin `connected-dynamic` ranks as connected and is redistributed as `hub-spoke`, instead of
   * counting as static (ovn-nb(5), `dynamic-routing-redistribute`).
   */
  "connected-dynamic-origin": { first: "26.09" },
  /** A route with `options:override-connected` outranks a connected network (ovn-nb(5)). */
  "override-connected": { first: "26.09" },
} as const satisfies Record<string, ReleaseRange>;

/**
 * The behaviors of OVN's controller. This project's controller has all of them. Unless an entry names another
 * source, the comparison of both controllers in `test/oracle/sync` shows the behavior.
 */
export const CONTROLLER_BEHAVIORS = {
  /** An advertised route names its router in `external_ids:lr-id`. */
  "router-id-in-routes": { first: "23.09" },
  /** The controller acknowledges `nb_ic_cfg` (ovn-ic-nb(5), IC_NB_Global). */
  "sequence-numbers": { first: "24.03" },
  /** An IPv6 deny list entry matches by address, not only by length (24.03 to 25.09 are not tested). */
  "ipv6-deny-list-matches-address": { first: "24.03" },
  /** The controller copies service monitors between zones (ovn-ic-sb(5), Service_Monitor). */
  "service-monitors": { first: "25.09" },
  /** Routes to load balancer VIPs have their own learning rules (ovn-nb(5), `ic-route-learn-lb`). */
  "load-balancer-routes": { first: "25.09" },
  /** A router does not learn a route whose next hop is outside the networks of its transit port. */
  "checks-nexthop-network": { first: "25.09" },
  /** The advertised routes of a zone's last port on a transit switch are deleted with the port. */
  "withdraws-routes-of-deleted-ports": { first: "25.09" },
  /** The learned routes of a disabled router are not reinserted in an endless loop. */
  "stable-routes-on-disabled-router": { first: "26.03", backports: ["24.03.8"] },
  /** The controller creates transit routers and their ports (ovn-ic-nb(5), Transit_Router). */
  "transit-routers": { first: "26.03" },
  /** A router with several ports on one transit switch advertises its routes through each port. */
  "advertises-on-every-port": { first: "26.03" },
  /** A static route with the next hop `discard` is advertised (observed). */
  "advertises-discard-routes": { first: "26.03" },
  /** A router does not learn a prefix that it has from a routing protocol (observed with BGP). */
  "prefers-dynamic-routes": { first: "26.03" },
  /** The controller creates the ports that IC-NB declares (ovn-ic-nb(5), Transit_Switch_Port). */
  "transit-switch-ports": { first: "26.09" },
  /** A connected network is advertised in the route table of its port (ovn-nb(5), `route_table`). */
  "connected-routes-in-route-tables": { first: "26.09" },
  /** A disabled router learns no routes. */
  "disabled-router-learns-nothing": { first: null },
  /** Duplicates of a learned route are deleted. */
  "deletes-duplicate-learned-routes": { first: null },
  /** The learned routes of a router are deleted when its last transit port is deleted or loses its address. */
  "deletes-routes-of-detached-router": { first: null },
  /** The discard route of a former aggregate is deleted. */
  "deletes-aggregate-discard-routes": { first: null },
  /** The IC-SB binding of a deleted transit router port is deleted while the transit router exists. */
  "deletes-transit-router-port-bindings": { first: null },
  /** A route with an invalid prefix or a link-local next hop is not advertised. */
  "withdraws-unusable-routes": { first: null },
  /** The discard route of an aggregate is not advertised (`ic-route-aggregate` is an extension). */
  "withholds-aggregate-discard-routes": { first: null },
  /** A prefix in ::ffff:0:0/96 is advertised as IPv6, instead of as an invalid IPv4 prefix. */
  "ipv4-mapped-prefixes": { first: null },
  /** Columns that OVN writes only when it inserts a row are kept up to date. */
  "updates-all-columns": { first: null },
  /** A switch port of type `router` is registered in IC-SB even without `options:router-port`. */
  "registers-port-without-router-port": { first: null },
} as const satisfies Record<string, ReleaseRange>;

/** The oldest release that the tests run. */
export const OLDEST_TESTED_RELEASE = "23.03";

/**
 * The first OVN release that supports each NB_Global, router or router port option. A null value means that
 * the option is an extension that only this project's controller supports.
 * Each option was checked against the OVN 23.03.1 and 26.03.1 programs. All other release numbers in this
 * table come from OVN's documentation. `23.03` means 23.03 or earlier.
 */
export const OPTION_RELEASES: ReadonlyMap<string, string | null> = new Map([
  ["ic-route-adv", "23.03"],
  ["ic-route-adv-default", "23.03"],
  ["ic-route-blacklist", "23.03"],
  ["ic-route-learn", "23.03"],
  ["ic-route-learn-default", "23.03"],
  ["ic-route-denylist", "24.09"],
  ["ic-route-filter-tag", "25.03"],
  ["ic-route-tag", "25.03"],
  ["ic-route-adv-lb", "25.09"],
  ["ic-route-filter-adv", "25.09"],
  ["ic-route-filter-learn", "25.09"],
  ["ic-route-learn-lb", "25.09"],
  ["ic-route-deny-adv", "26.03"],
  ["ic-route-deny-learn", "26.03"],
  ["ic-as-adv", "26.09"],
  ["ic-as-learn", "26.09"],
  ["ic-route-ipv4-next-hop-ipv6", "26.09"],
  ["ic-encap-filter", null],
  ["ic-max-gateways", null],
  ["ic-max-ports", null],
  ["ic-max-routes", null],
  ["ic-max-svc-monitors", null],
  ["ic-port-address-check", null],
  ["ic-route-aggregate", null],
  ["ic-route-learn-check-nexthop", null],
  ["ic-route-learn-ignore-override", null],
  ["ic-route-learn-min-plen", null],
  ["ic-route-learn-min-plen-ipv6", null],
  ["ic-route-learn-protect-connected", null],
  ["ic-route-usable-only", null],
  ["ic-strict", null],
  ["ic-svc-monitor-deny", null],
  ["ic-svc-monitor-learn", null],
]);

/**
 * The first NB schema version of each release that changed how routes are selected, newest first.
 */
export const RELEASE_BY_NB_SCHEMA = [
  { schema: "7.19", release: "26.09" },
  { schema: "7.11", release: "25.03" },
] as const;

/** The release that is assumed if the NB schema is older than all of `RELEASE_BY_NB_SCHEMA`. */
export const RELEASE_OF_OLD_NB_SCHEMA = "24.09";
