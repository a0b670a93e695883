/**
 * The differences between OVN releases. `releases.ts` applies them to a zone's ovn-northd, and
 * `src/deployment/state/controller-release.ts` to its controller.
 *
 * Behavior does not follow the release number, because each stable branch receives fixes: 24.03.9 has fixes that
 * 25.03.0 lacks.
 */

/**
 * The first version that has a change on each stable branch, oldest first. An unlisted branch has the change
 * only if it is newer than the last entry. An empty list means that no version has the change.
 *
 * For example, with `["24.03.8", "25.03.3"]`, the versions 24.03.9 and 25.09.0 have the change, but 24.09.1
 * and 25.03.2 do not.
 */
export type FirstVersions = readonly `${number}.${number}.${number}`[];

/** The OVN versions that have a behavior. */
export interface ReleaseRange {
  /** The versions that introduced the behavior. Omitted if the oldest supported release has it. */
  readonly since?: FirstVersions;
  /** The versions that removed the behavior. Omitted if the newest release has it. */
  readonly until?: FirstVersions;
  /** A commit in OVN's repository, a manual page, or the versions on which the behavior was observed. */
  readonly source: string;
}

/** The behaviors of ovn-northd. */
export const NORTHD_BEHAVIORS = {
  /** NAT and load balancers work as `trace` simulates them. */
  "simulated-translation": {
    since: ["22.06.0"],
    source: "22.03.8 differs with two gateway ports and for VIPs",
  },
  /** `NB_Global.options:always_tunnel` makes a switch with a localnet port use tunnels. */
  "always-tunnel": { since: ["24.09.0"], source: "ovn-nb(5), always_tunnel; 26.03.1" },
  /** A router can have a port in another zone, as a transit router does. */
  "remote-router-ports": { since: ["25.03.0"], source: "packets on 23.03.1, 24.03 and 25.03.0" },
  /** With `default_acl_drop`, a switch that has a load balancer but no ACL drops IP packets. */
  "default-acl-drop-without-acls": {
    until: ["23.06.0"],
    source: "test/ovn-behavior/default-acl-drop-balancer.sh",
  },
  /**
   * A distributed router keeps SNAT and DNAT connections in one table, and does not track untranslated inbound
   * connections.
   */
  "nat-shares-connection-table": { until: ["23.06.0"], source: "lr_out_snat in 23.03.1; OVN's history" },
  /** The `exempted_ext_ips` of a stateless NAT rule drop only packets to the rule's external address. */
  "narrow-stateless-exemption": { since: ["25.03.0"], source: "lr_in_gw_redirect in 23.03.1 and 25.03.0" },
  /** A distributed router exempts the replies of inbound connections from SNAT (`lr_out_post_snat`). */
  "nat-tracks-inbound": { since: ["24.03.2", "24.09.0"], source: "commit 40136a2f2" },
  /** The exemption of inbound connections also covers `dnat_and_snat` rules. */
  "nat-tracks-inbound-to-floating-ip": {
    since: ["26.03.0"],
    source: "lr_out_post_snat in 25.03.0 and 26.03.1",
  },
  /** SNAT, DNAT and stateful ACLs on one chassis can exceed the recirculation limit of the userspace datapath. */
  "nat-may-exceed-recirculation-limit": { since: ["23.06.0"], source: "26.03.1; assumed after 23.03" },
  /** A packet that is translated as it leaves through its ingress port is sometimes lost. */
  "nat-on-ingress-port-unreliable": { since: ["23.06.0"], source: "26.03.1; assumed after 23.03" },
  /** `lr_in_unsnat` also applies to the packets for a VIP. OVN made this change, and later reverted it. */
  "unsnat-applies-to-vips": {
    since: ["22.03.7", "23.03.3", "23.06.3", "23.09.3", "24.03.1", "24.09.0"],
    until: ["24.03.7", "24.09.4", "25.03.2", "25.09.0"],
    source: "commits ffe267317 and 342eb7fec",
  },
  /** A router applies and reverses load balancing at all of its gateway ports instead of one. */
  "load-balancer-on-all-gateway-ports": { since: ["25.03.0"], source: "commit 264c8310c" },
  /** The one gateway port at which a router applies its load balancers can change with each full recompute. */
  "load-balancer-port-varies": {
    since: ["24.03.6", "24.09.0"],
    until: ["25.03.0"],
    source: "lr_in_dnat and packets on 24.03.9",
  },
  /** `options:enable_router_port_acl` has no effect. */
  "ignores-router-port-acl": { until: ["24.03.0"], source: "commit 9a0f30756" },
  /** A gateway port with `options:enable_router_port_acl` has a conntrack zone, which makes its ACLs stateful. */
  "router-port-acl": { since: ["24.03.8", "25.03.3", "25.09.3", "26.03.0"], source: "commit 4ff608e91" },
  /** Stateful ACLs do not track connections at ports of type `switch`, where replies would be invalid. */
  "untracked-switch-ports": { since: ["25.09.3", "26.03.0"], source: "commit 2f2b263df; 25.03.0" },
  /** If several ports contain a next hop, the one with the lowest UUID is used. Later, the names matter too. */
  "output-port-by-uuid": { until: ["23.06.0"], source: "23.03.1; 25.03.0 and 26.03.1 differ" },
  /** A switch forwards to a router's MAC even if its port lacks that address. */
  "router-mac-without-address": { since: ["24.03.6", "24.09.0"], source: "commit 373c458e2" },
  /**
   * A switch without a localnet port sends the traffic for a router's only gateway port to its gateway, through the
   * binding `cr-SWITCHPORT`.
   */
  "redirects-switch-port": { since: ["24.03.6", "24.09.0"], source: "Port_Binding in 23.03.1 and 26.03.1" },
  /** That redirection needs `options:centralize_routing` on the router port. */
  "redirection-needs-option": { until: ["25.03.0"], source: "commit c71383f85; packets on 24.03.9" },
  /** A `src-ip` route without a route table applies to all route tables. */
  "source-route-in-all-tables": { until: ["25.03.0"], source: "lr_in_ip_routing in 24.03.9 and 25.03.0" },
  /** The policy action `redirect` exists. It sends a packet through `output_port` to the next hop of its route. */
  "redirect-policies": {
    since: ["27.03.0"],
    source: "ovn-nb(5), Logical_Router_Policy; packets on 26.09.90",
  },
  /** A `reroute` policy that sets the deprecated column `nexthop` is skipped, even if it also has `nexthops`. */
  "skips-reroute-with-nexthop": { since: ["26.03.0"], source: "packets on 25.03.0, 26.03.1 and 26.09.90" },
  /** A policy with another action is also skipped if it sets the column `nexthop`. */
  "skips-any-policy-with-nexthop": {
    since: ["26.03.0"],
    until: ["27.03.0"],
    source: "packets on 26.03.1 and 26.09.90",
  },
  /** A `reroute` policy is skipped if no port leads to one of its next hops. Later, only that next hop is. */
  "reroute-needs-all-nexthops": { until: ["24.09.0"], source: "packets on 23.03.1, 24.03.9 and 25.03.0" },
  /** A policy with priority 0 is skipped. In earlier releases, it ties with the flow that allows all packets. */
  "skips-policy-priority-zero": { since: ["27.03.0"], source: "packets on 26.09.90" },
  /** A policy whose `output_port` is on another router is skipped. Earlier releases install it. */
  "output-port-on-own-router": { since: ["27.03.0"], source: "packets on 26.03.1 and 26.09.90" },
  /** `ip_port_mappings` can name the protocol and the port of a backend's probes. */
  "health-check-port": { since: ["27.03.0"], source: "ovn-nb(5), ip_port_mappings; packets on 26.09.90" },
  /** With `options:fail_open`, all probed backends get traffic while none of them is online. */
  "health-check-fails-open": { since: ["27.03.0"], source: "ovn-nb(5), fail_open; packets on 26.09.90" },
  /** Learned routes of origin `connected` do not form an ECMP group. */
  "no-ecmp-for-connected-origin": { since: ["25.03.0"], source: "lr_in_ip_routing in 24.03.9 to 26.09.0" },
  /** A static route can have a next hop of the other address family. */
  "nexthop-of-other-family": { since: ["25.03.0"], source: "lr_in_ip_routing in 24.03.9 and 25.03.0" },
  /** A switch with `other_config:ic-vxlan_mode`, even `false`, limits the zone to 1,023 datapath keys. */
  "vxlan-key-limits-datapaths": {
    since: ["25.03.0"],
    until: ["27.03.0"],
    source: "commit 059763e86; 25.03.0 to 26.09.0, and 26.09.90",
  },
  /**
   * A route of origin `connected-dynamic` ranks as connected and is redistributed as `hub-spoke`, instead of
   * counting as static.
   */
  "connected-dynamic-origin": { since: ["26.09.0"], source: "ovn-nb(5), dynamic-routing-redistribute" },
  /** A change of `NB_Global.external_ids` causes a full recompute. */
  "recomputes-on-global-ids": {
    until: ["25.03.0"],
    source: "23.03.1, 25.03.0 and 26.03.1; assumed for the releases before 25.03",
  },
  /** The release's ovn-controller keeps the old tunnel key of a switch port in the flows of its router port. */
  "keeps-old-peer-key": { until: ["24.03.2", "24.09.0"], source: "commits 20ab6c83f and ddf051cbc; 23.03.1" },
  /** `other_config:broadcast-arps-to-all-routers=false` stops neighbor discovery between zones. */
  "limited-broadcast-stops-discovery": { since: ["26.09.0"], source: "26.03.1 and 26.09.0" },
  /** A route with `options:override-connected` outranks a connected network. */
  "override-connected": { since: ["26.09.0"], source: "ovn-nb(5), Logical_Router_Static_Route" },
} as const satisfies Record<string, ReleaseRange>;

/**
 * The configurations in which ovn-northd or ovn-controller loses packets, although a later release could deliver them.
 * Query an entry without `until` through `hasLimitation`, which does not assume it beyond `NEWEST_KNOWN_RELEASE`.
 */
export const NORTHD_LIMITATIONS = {
  /** A router with the lower address of a /31 drops the packets from the upper one. */
  "drops-upper-address-of-31": {
    until: ["25.09.5", "26.03.3", "26.09.0"],
    source: "packets on 23.03.1, 26.03.1 and 26.09.0",
  },
  /**
   * A distributed router with an address in `lb_force_snat_ip` does not translate the replies of its load balancers.
   * Later, it also gives that source to the balanced requests that leave through a gateway port.
   */
  "forced-snat-skips-replies": {
    until: ["26.03.4", "26.09.1"],
    source: "packets on 23.03.1, 26.03.1 and 26.09.90",
  },
  /** A packet is dropped if one router redirects it to a gateway, and the next one redirects it straight back. */
  "drops-redirection-to-input-tunnel": {
    until: ["25.03.0"],
    source: "packets on 23.03.1, 25.03.0 and 26.03.1; assumed between 23.03 and 25.03",
  },
  /** The load balancers of a distributed router work only if it has a gateway port. */
  "load-balancer-needs-gateway-port": { until: ["27.03.0"], source: "packets on 26.03.1 and 26.09.90" },
  /** A router with gateway ports balances only the requests that enter it on the chassis of such a port. */
  "load-balancer-only-on-gateway": { source: "packets on 25.03.0, 26.03.1 and 26.09.90" },
  /** A router with gateway ports translates a backend's reply only if it passes such a port. */
  "load-balancer-reply-needs-gateway-port": { source: "packets on 25.03.0, 26.03.1 and 26.09.90" },
  /**
   * A router does not reverse SNAT for the protocol of a VIP that has the SNAT address and no port, except in the
   * versions with `unsnat-applies-to-vips`.
   */
  "vip-skips-unsnat": { source: "packets on 24.03.9, 26.03.1 and 26.09.0" },
  /** A router does not answer a request that it has translated to its own address. */
  "no-answer-after-translation": { source: "packets on 23.03.1 and 26.03.1" },
  /** Other chassis reach a gateway port only through a localnet port of its switch, or through `cr-SWITCHPORT`. */
  "gateway-port-needs-localnet": {
    source: "test/ovn-behavior/neighbor-gateway-drops.sh; 23.03.1 to 26.09.90",
  },
  /** A zone passes ARP and neighbor discovery replies on only if the transit router has a port in another zone. */
  "neighbor-replies-need-remote-port": { source: "packets on 26.03.1, 26.09.0 and 26.09.90" },
  /** A chassis has no flows for a switch or router merely because a port is pinned to it. */
  "pinned-port-needs-local-datapath": { source: "packets on 26.03.1" },
} as const satisfies Record<string, ReleaseRange>;

const COMPARISON = "the comparison of both controllers in test/oracle/core/sync";
const AGGREGATE_EXTENSION = "ic-route-aggregate is an extension";

const NEXTHOP_NETWORK_FIX: ReleaseRange = {
  since: ["24.03.6", "24.09.3", "25.03.1", "25.09.0"],
  source: "commit c03bda692",
};

/** The behaviors of OVN's controller that this project's controller also has. */
export const CONTROLLER_BEHAVIORS = {
  /** An advertised route names its router in `external_ids:lr-id`, so the routers of a zone learn from each other. */
  "router-id-in-routes": { since: ["23.09.0"], source: "commit b1f8d7263" },
  /** A router with several ports on one transit switch advertises its routes through each port. */
  "advertises-on-every-port": { since: ["23.09.0"], source: "commit 918ba7b29" },
  /** Several routers of a zone on one transit switch keep their advertised routes, instead of only the last one. */
  "advertises-every-router": { since: ["23.09.0"], source: "commits 918ba7b29 and b1f8d7263; 23.03.1" },
  /** The controller acknowledges `nb_ic_cfg`. */
  "sequence-numbers": { since: ["24.03.0"], source: "ovn-ic-nb(5), IC_NB_Global" },
  /**
   * An IPv6 deny list entry matches only the prefixes that it contains. An earlier fix (22.03.6, 23.03.3, 23.06.3,
   * 23.09.2 and 24.03.0) still denies unrelated prefixes.
   */
  "ipv6-deny-list-matches-address": {
    since: ["24.03.6", "24.09.3", "25.03.0"],
    source: "commits c4f248a31 and 78750699a",
  },
  /** The controller supports VXLAN mode, and writes `other_config:ic-vxlan_mode` on transit switches. */
  "vxlan-mode": { since: ["25.03.0"], source: "commit 059763e86" },
  /** A port of type `switch` on a transit switch is registered in IC-SB. */
  "registers-switch-ports": { since: ["25.03.0"], source: "commit 67100f0ca" },
  /** The controller copies service monitors between zones. */
  "service-monitors": { since: ["25.09.0"], source: "ovn-ic-sb(5), Service_Monitor" },
  /** Routes to load balancer VIPs have their own learning rules. */
  "load-balancer-routes": { since: ["25.09.0"], source: "ovn-nb(5), ic-route-learn-lb" },
  /** A router does not learn a route whose next hop is outside the networks of its transit port. */
  "checks-nexthop-network": NEXTHOP_NETWORK_FIX,
  /** The advertised routes of a zone's last port on a transit switch are deleted with the port. */
  "withdraws-routes-of-deleted-ports": NEXTHOP_NETWORK_FIX,
  /** A disabled router learns no routes. */
  "disabled-router-learns-nothing": {
    since: ["24.03.7", "25.03.2", "25.09.1", "26.03.0"],
    source: "OVN's history",
  },
  /** The controller creates transit routers and their ports. */
  "transit-routers": { since: ["26.03.0"], source: "ovn-ic-nb(5), Transit_Router" },
  /** A static route with the next hop `discard` is advertised. */
  "advertises-discard-routes": { since: ["26.03.0"], source: COMPARISON },
  /** A router does not learn a prefix that it has from a routing protocol. */
  "prefers-dynamic-routes": { since: ["26.03.0"], source: "26.03.1 with BGP; OVN's history" },
  /** The controller creates the ports that IC-NB declares. */
  "transit-switch-ports": { since: ["26.09.0"], source: "ovn-ic-nb(5), Transit_Switch_Port" },
  /** A connected network is advertised in the route table of its port. */
  "connected-routes-in-route-tables": { since: ["26.09.0"], source: "ovn-nb(5), route_table" },
  /** A route with a link-local next hop is not advertised. */
  "withdraws-link-local-routes": { since: ["26.03.3", "26.09.0"], source: `${COMPARISON}; OVN's history` },
  /** A switch port of type `router` is registered in IC-SB even without `options:router-port`. */
  "registers-port-without-router-port": { since: ["26.09.0"], source: COMPARISON },
  /** The holder of the IC-SB lock registers a transit router port that has no chassis. */
  "registers-router-ports-without-chassis": { since: ["27.03.0"], source: "26.09.0 and 26.09.90" },
  /** The release that `doctor` recommends if a learned route has copies. */
  "fewer-route-copies": { since: ["26.03.0"], source: "23.03.1 and 26.03.1" },
  /** Duplicates of a learned route are deleted. */
  "deletes-duplicate-learned-routes": { since: [], source: COMPARISON },
  /** The learned routes of a router are deleted when its last transit port is deleted or loses its address. */
  "deletes-routes-of-detached-router": { since: [], source: COMPARISON },
  /** The discard route of a former aggregate is deleted. */
  "deletes-aggregate-discard-routes": { since: [], source: AGGREGATE_EXTENSION },
  /** The IC-SB binding of a deleted transit router port is deleted while the transit router exists. */
  "deletes-transit-router-port-bindings": { since: [], source: COMPARISON },
  /** A route with an invalid prefix is not advertised. */
  "withdraws-invalid-routes": { since: [], source: COMPARISON },
  /** The discard route of an aggregate is not advertised. */
  "withholds-aggregate-discard-routes": { since: [], source: AGGREGATE_EXTENSION },
  /** A backend whose port has been bound, and is now unbound or deleted, is reported as offline. */
  "reports-stopped-backends": { since: [], source: COMPARISON },
  /** A zone requests a service monitor under its current name, even if IC-SB has the same request under another. */
  "requests-monitors-per-zone": { since: [], source: COMPARISON },
  /** The advertised routes of a transit port are deleted when its type is no longer `router`. */
  "withdraws-routes-of-retyped-ports": { since: [], source: COMPARISON },
  /** The zone that owns a port that IC-NB declares keeps its NB row while the port's chassis is missing. */
  "keeps-ports-of-missing-chassis": { since: [], source: COMPARISON },
  /** Columns that OVN writes only when it inserts a row are kept up to date. */
  "updates-all-columns": { since: [], source: COMPARISON },
} as const satisfies Record<string, ReleaseRange>;

/** The behaviors of OVN's controller that conflict with other releases. This project's controller has none of them. */
export const CONTROLLER_LIMITATIONS = {
  /** A route without `external_ids:lr-id` is not learned. */
  "skips-routes-without-router-id": {
    since: ["23.09.0"],
    until: ["24.03.7", "25.03.2", "25.09.1", "26.03.0"],
    source: "commits b1f8d7263 and 951d99295",
  },
  /** Ports and datapaths are written to IC-SB with `nb_ic_uuid`, even if the schema lacks that column. */
  "requires-nb-ic-uuid": { since: ["26.03.0"], source: "commit 89eb631d5" },
  /** Every IC-SB transaction also sets `nb_ic_uuid` on the datapaths that lack it, so an old schema rejects it. */
  "writes-nb-ic-uuid-in-every-transaction": {
    since: ["26.03.0"],
    until: ["26.09.0"],
    source: "26.03.1 and 26.09.0",
  },
  /** The IC-SB datapath of a transit router is deleted as a stale row. */
  "deletes-transit-router-datapaths": { until: ["26.03.0"], source: "commit 89eb631d5" },
} as const satisfies Record<string, ReleaseRange>;

/** The oldest release that the tests run. */
export const OLDEST_TESTED_RELEASE = "23.03";

/**
 * The newest release that the tables in this file describe completely. An entry for the next release describes OVN
 * main, which can still change.
 */
export const NEWEST_KNOWN_RELEASE = "26.09";

/** The schema versions of some releases, newest first. Source: the .ovsschema files of each release. */
export const SCHEMA_VERSIONS = [
  { release: "26.09", nb: "7.19", icNb: "1.4", icSb: "2.7" },
  { release: "26.03", nb: "7.18", icNb: "1.3", icSb: "2.4" },
  { release: "25.09", nb: "7.12", icNb: "1.2", icSb: "2.2" },
  { release: "25.03", nb: "7.11", icNb: "1.2", icSb: "1.3" },
  { release: "24.03", nb: "7.3", icNb: "1.1", icSb: "1.2" },
] as const;

/** The release that is assumed if the NB schema is older than all of `SCHEMA_VERSIONS`. */
export const RELEASE_OF_OLD_NB_SCHEMA = "23.09";
