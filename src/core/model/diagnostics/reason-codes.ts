const ROUTE_REASONS = {
  // The link between a router and a transit switch
  "zone-not-registered": "The zone's controller has not registered the zone in IC-SB.",
  "transit-switch-missing": "The transit switch does not exist in IC-NB.",
  "no-transit-port": "The router has no port on the route's transit switch.",
  "port-without-router": "The transit switch port is not connected to a router.",
  "port-not-in-southbound": "ovn-northd has not created the port's SB Port_Binding yet.",
  "port-not-registered": "The zone's controller has not registered the port in IC-SB yet.",

  // Routes, both directions
  "router-disabled": "The router is disabled.",
  "transit-port-disabled": "The transit port is disabled, and ic-route-usable-only is set.",
  "transit-port-without-gateway": "The transit port has no gateway, and ic-route-usable-only is set.",
  "default-route-not-allowed": "Advertising or learning of default routes is disabled in the zone.",
  "load-balancer-not-allowed": "Advertising or learning of load balancer VIPs is disabled in the zone.",
  "deny-list": "The prefix matches a deny list.",
  "allow-list": "The prefix does not match the allow list.",
  tag: "The router port blocks the route's tag, or allows only routes with other tags.",
  "route-table-mismatch": "The route and the port use different route tables.",
  "link-local-prefix": "The prefix is link-local.",
  "loopback-prefix": "The prefix is in the loopback range.",
  "multicast-prefix": "The prefix is in the multicast range.",
  "invalid-prefix": "The prefix is invalid.",
  "invalid-nexthop": "The next hop is not a valid address.",
  "too-many-routes": "The remote zone exceeds this zone's route limit.",

  // Route advertising
  "not-advertised-yet": "No rule rejects the route; the zone's controller is lagging or not running.",
  "advertising-off": "Route advertising is disabled in the zone.",
  "option-unsupported": "The zone's controller does not support the option that the route requires.",
  "zone-drained": "The zone is drained.",
  "no-source": "The source of the route no longer exists in the zone.",
  "transit-network": "The prefix is the subnet of a transit switch, which is never advertised.",
  "source-policy": "The route has the policy src-ip.",
  "link-local-nexthop": "The next hop is link-local.",
  "no-nexthop": "The route has an output port and no next hop; such a route is never advertised.",
  "no-ipv4-address-on-port": "The router's transit port has no IPv4 address to use as the next hop.",
  "no-ipv6-address-on-port": "The router's transit port has no IPv6 address to use as the next hop.",
  "bfd-down": "The route's BFD session is down, and ic-route-usable-only is set.",
  "no-output-port": "No router port leads to the route's next hop, and ic-route-usable-only is set.",
  "output-port-disabled": "The port that leads to the network is disabled, and ic-route-usable-only is set.",
  "duplicate-route": "The router advertises another route to the same prefix instead.",
  aggregated: "The router advertises an aggregate that covers the prefix instead.",
  "no-contributor": "The aggregate covers no connected or static route that could be advertised.",
  "schema-too-old": "The IC-SB schema does not support this route origin.",

  // Route learning
  "not-learned-yet": "No rule rejects the route; the zone's controller is lagging or not running.",
  "learned-route-bfd-down":
    "The route is learned, but ovn-northd ignores it because its BFD session is down.",
  "learning-off": "Route learning is disabled in the zone.",
  withdrawn: "The advertising zone has withdrawn the route.",
  "own-route": "The router itself advertises the route.",
  "router-id-missing": "The route has no lr-id, which the zone's release of OVN's ovn-ic requires.",
  "invalid-router-id": "The route's lr-id is not a valid UUID.",
  "no-address-on-port": "The port on the transit switch has no address.",
  "prefix-too-short": "The prefix is shorter than the configured minimum length.",
  "overlaps-connected-network": "The prefix overlaps a network that the router is connected to.",
  "aggregate-overridden": "Another route to the network takes precedence over the learned aggregate.",
  "own-aggregate-wins": "The router has an aggregate with the same prefix.",
  "own-static-route-wins": "The router has a local static route to this prefix.",
  "own-load-balancer-wins": "The router has a local load balancer with a VIP in this prefix.",
  "dynamic-route-wins": "The router has learned this prefix through dynamic routing.",
  "nexthop-not-on-network": "The next hop is not in any network of the router port.",
  "nexthop-is-own-address": "The next hop is an address of the router itself.",
  "nexthop-zone-mismatch": "The next hop is not an address of the advertising zone on the transit switch.",
} as const;

/** The reasons for which a controller does not register a port in IC-SB. */
const REGISTRATION_REASONS = {
  "port-withdrawn": "The port belongs to a deleted transit switch whose name was reused.",
  "port-name-taken": "The port name is already in use.",
  "port-not-released": "The port moved to this zone, but its former zone still owns the IC-SB row.",
  "no-free-tunnel-key": "All tunnel keys are in use.",
  "duplicate-transit-marker": "Two logical switches or routers represent the same transit switch or router.",
  "no-router-port": "The transit switch port has no router-port option.",
  "no-southbound-port-binding": "ovn-northd has not created an SB Port_Binding for the router port.",
  "port-type-not-exchanged": "The transit switch port has a type other than router or switch.",
} as const;

/** The reason why a controller does not register a port in IC-SB. */
export type RegistrationReason = keyof typeof REGISTRATION_REASONS;

/** Checks whether a reason can keep a port out of IC-SB. */
export function isRegistrationReason(reason: string): reason is RegistrationReason {
  return Object.hasOwn(REGISTRATION_REASONS, reason);
}

/** The reason why a route is not advertised, not learned or not used. An unregistered port exchanges no routes. */
export type RouteReason =
  keyof typeof ROUTE_REASONS | Exclude<keyof typeof REGISTRATION_REASONS, "no-southbound-port-binding">;

/** Checks whether a reason is about a route itself, and not about the registration of its port. */
export function isRouteReason(reason: string): reason is keyof typeof ROUTE_REASONS {
  return Object.hasOwn(ROUTE_REASONS, reason);
}

/**
 * The reason codes and their descriptions. A code explains why an object was rejected, filtered or not
 * written. The codes appear as labels on the `ovn_ic_dropped_candidates` metric and in the JSON output of
 * commands such as `route explain`.
 */
export const REASON_CODES = {
  // Zones, gateways, names
  "zone-name-taken": "Another zone already uses this zone's name.",
  "zone-renamed": "Another client renamed this zone's IC-SB row.",
  "ic-sb-recreated":
    "IC-SB was recreated or may have been restored, and other zones may not have registered again.",
  "ic-sb-grace-ended": "The grace period has ended; the zone deletes the rows that IC-SB still lacks.",
  "ic-nb-recreated": "IC-NB was recreated; the zone keeps its transit switches, routers and ports.",
  "ic-database-foreign":
    "An IC database lacks the rows that the zone has copied; it was recreated, or its remotes are wrong.",
  "ic-cluster-split":
    "The remotes of an IC database belong to different clusters; the zone ignores some of them.",
  "nb-sb-mismatch": "NB and SB belong to different zones; the controller holds no lock and writes nothing.",
  "no-zone-name": "NB_Global.name is empty; the zone's IC-SB rows are no longer updated.",
  "former-zone-owns-rows": "The zone's gateways or ports are still registered under its former name.",
  "row-reassigned": "Another client reassigned a row of this zone to another zone.",
  "row-misowned": "A zone has written an IC-SB row that refers to a row of another zone.",
  "rbac-name-mismatch": "The zone's name differs between NB, IC-SB and the controller's certificate.",
  "gateway-name-taken": "Another zone has a gateway of the same name.",
  "chassis-reserved": "The remote gateway's name or tunnel address is reserved for a local chassis.",
  "no-encap": "A chassis or a gateway has no encapsulation.",
  "encap-type-unknown": "The server's schema does not support this encapsulation type.",
  "encap-ip-invalid": "The tunnel address is not a valid unicast address.",
  "encap-ip-taken": "Another chassis or gateway uses this tunnel address.",
  "encap-filter": "The tunnel address does not match ic-encap-filter.",
  "too-many-gateways": "The remote zone exceeds this zone's gateway limit.",
  "schema-violation": "A value violates the server's schema.",

  // Switches, routers and ports
  "port-address-invalid": "The remote port has an invalid address.",
  "port-address-taken": "The remote port has the same address as another port.",
  "too-many-ports": "The remote zone exceeds this zone's port limit.",
  "no-port-binding": "The port has no usable SB Port_Binding.",
  "router-port-missing": "The router port in options:router-port does not exist.",
  "no-gateway-chassis": "The router port has no gateway chassis.",
  "gateway-router": "The router is a gateway router, so its ports cannot have gateway chassis.",
  "gateway-not-bound": "No gateway chassis has claimed the router port.",
  "gateway-not-interconn": "The gateway chassis is not enabled for interconnection.",
  "gateway-unknown": "The remote port's gateway has no chassis in this zone's SB.",
  "gateway-zone-mismatch": "The remote port's gateway belongs to a different zone than the port.",

  ...REGISTRATION_REASONS,
  ...ROUTE_REASONS,

  // Options
  "invalid-option": "An option has an invalid value and is ignored.",
  "invalid-filter-entry": "A prefix list entry is invalid and is ignored.",
  "invalid-aggregate": "An entry of ic-route-aggregate is invalid and is ignored.",

  // Service monitors and address sets
  "monitor-learning-off": "The zone does not run service monitors for other zones.",
  "monitor-zone-denied": "The zone denies service monitors from the requesting zone.",
  "monitor-ip-port-mismatch": "The monitored address does not belong to the port.",
  "monitor-source-not-remote": "The monitor's source address is invalid or belongs to this zone.",
  "monitor-option-unknown": "A service monitor option is unknown and is ignored.",
  "monitor-not-supported": "This type of service monitor is not supported across zones.",
  "too-many-monitors": "The remote zone exceeds this zone's service monitor limit.",
  "address-set-advertising-off": "Address set advertising is disabled in the zone.",
  "address-set-learning-off": "Address set learning is disabled in the zone.",
  "own-address-set-wins": "The zone has a local address set with this name.",
  "address-set-name-taken": "ovn-northd generates an address set with this name.",
  "invalid-address-set-element": "An address set element is invalid.",
} as const;

/** The machine-readable reason of a `Diagnostic`, such as `deny-list`. */
export type ReasonCode = keyof typeof REASON_CODES;
