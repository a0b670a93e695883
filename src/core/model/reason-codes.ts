/**
 * Why something is left out, kept back or not written: for programs, and with what each stands for. They are
 * the labels of the metric `ovn_ic_dropped_candidates`, and in the JSON of `route explain` and others.
 */
export const REASON_CODES = {
  // Zones, gateways, names
  "zone-name-taken": "Another zone has the name that this one asks for.",
  "zone-renamed": "Somebody else had renamed this zone's row.",
  "zone-not-registered": "The zone's controller has not registered it.",
  "ic-sb-recreated": "A global database was made anew, and other zones have not registered again.",
  "ic-nb-recreated": "A global database was made anew, and what depends on it is kept for now.",
  "no-zone-name": "The zone has lost its name, and what it has made known stays.",
  "former-zone-owns-rows": "The row of a former name of the zone holds what it needs.",
  "row-reassigned": "Somebody else had given a row of this zone to another one.",
  "gateway-name-taken": "Another zone has a gateway of the same name.",
  "no-encap": "A chassis or a gateway has no encapsulation.",
  "encap-type-unknown": "The server's schema does not have this type of encapsulation.",
  "encap-ip-invalid": "The tunnel address can be no host's.",
  "encap-ip-taken": "Another gateway has this tunnel address.",
  "encap-filter": "The zone lets no tunnel lead to this address.",
  "too-many-gateways": "The other zone has more gateways than this one takes.",
  "schema-violation": "The server's schema does not allow a value.",

  // Switches, routers and ports
  "duplicate-transit-marker": "Two switches or routers are marked as the same transit switch or router.",
  "transit-switch-missing": "The transit switch is not in the global database.",
  "no-free-tunnel-key": "All tunnel keys are taken.",
  "port-name-taken": "Something else has the name of the port.",
  "port-address-invalid": "The address of another zone's port is not understood.",
  "port-address-taken": "A port of this zone has the address of another zone's port.",
  "too-many-ports": "The other zone has more ports than this one takes.",
  "no-port-binding": "The southbound database has no usable binding of the port.",
  "no-router-port": "The port on the transit switch names no router's port.",
  "router-port-missing": "The router's port that it names does not exist.",
  "port-without-router": "The port on the transit switch leads to no router.",
  "port-not-in-southbound": "northd has not made the port's binding yet.",
  "port-not-registered": "The zone's controller has not made the port known yet.",
  "no-transit-port": "The router has no port on a transit switch.",
  "no-southbound-port-binding": "northd has made no binding of the router's port.",
  "no-gateway-chassis": "The router's port has no gateway chassis.",
  "gateway-router": "The router is bound to a chassis as a whole, and its ports can't have gateways.",
  "gateway-not-bound": "No chassis has taken the router's port.",
  "gateway-not-interconn": "The gateway is not marked as one for interconnection.",
  "gateway-unknown": "The gateway of another zone's port is not known here.",
  "gateway-zone-mismatch": "The gateway of another zone's port is not that zone's.",

  // Routes, whichever way
  "router-disabled": "The router is disabled.",
  "default-route-not-allowed": "Default routes are advertised or learned only if the zone allows it.",
  "load-balancer-not-allowed":
    "Addresses of load balancers are advertised or learned only if the zone allows it.",
  "deny-list": "A list of denied prefixes has it.",
  "allow-list": "There is a list of allowed prefixes, and it is not on it.",
  tag: "The port refuses routes with this tag.",
  "route-table-mismatch": "The route is of another table than the port.",
  "link-local-prefix": "The prefix is link-local.",
  "loopback-prefix": "The prefix is of a host's own addresses.",
  "multicast-prefix": "The prefix is of groups.",
  "invalid-prefix": "The prefix is none.",
  "invalid-nexthop": "The next hop is no address.",
  "invalid-option": "The value of an option is not understood, and the option ignored.",
  "invalid-filter-entry": "An entry of a list of prefixes is none, and is ignored.",
  "too-many-routes": "The other zone has more routes than this one takes.",

  // Routes to be advertised
  "not-advertised-yet": "Nothing keeps it back: the zone's controller has not come to it, or does not run.",
  "advertising-off": "The zone advertises no routes.",
  "no-source": "Nothing in the zone gives rise to the route any more.",
  "transit-network": "It is the network of a transit switch itself, which is never advertised.",
  "source-policy": "The route is by source address.",
  "link-local-nexthop": "The next hop is link-local.",
  "no-ipv4-address-on-port": "The router's port on the transit switch has no IPv4 address to be reached at.",
  "no-ipv6-address-on-port": "The router's port on the transit switch has no IPv6 address to be reached at.",
  "duplicate-route": "Another route of the router to the same prefix is advertised in its place.",
  "schema-too-old": "The global database does not know routes of this kind.",

  // Routes to be learned
  "not-learned-yet": "Nothing keeps it back: the zone's controller has not come to it, or does not run.",
  "learning-off": "The zone learns no routes.",
  withdrawn: "Its zone does not advertise the route any more.",
  "own-route": "It is the router's own.",
  "invalid-router-id": "The router that it names can be none.",
  "no-address-on-port": "The port on the transit switch has no address.",
  "prefix-too-short": "The prefix is shorter than the port, router or zone takes.",
  "overlaps-connected-network": "The prefix overlaps a network that the router is connected to.",
  "own-static-route-wins": "The router has a static route of its own to this prefix.",
  "own-load-balancer-wins": "The router has a load balancer of its own with this address.",
  "dynamic-route-wins": "The router has learned this prefix from its neighbours.",
  "nexthop-not-on-network": "The next hop is on no network of the router's port.",
  "nexthop-is-own-address": "The next hop is an address of the router itself.",
  "nexthop-zone-mismatch": "The next hop is no address that the other zone has on the transit switch.",

  // Service monitors and address sets
  "monitor-learning-off": "The zone monitors no services for others.",
  "monitor-zone-denied": "The zone monitors no services for that one.",
  "monitor-ip-port-mismatch": "The address to be monitored is none of the port.",
  "monitor-source-not-remote": "The address to ask from can't be another zone's.",
  "monitor-option-unknown": "An option of a service monitor is not known, and left out.",
  "monitor-not-supported": "Service monitors of this kind can't reach across zones.",
  "too-many-monitors": "The other zone asks for more service monitors than this one takes.",
  "address-set-advertising-off": "The zone makes no address sets known.",
  "address-set-learning-off": "The zone does not learn address sets.",
  "own-address-set-wins": "The zone has an address set of its own of this name.",
  "address-set-name-taken": "northd has an address set of this name.",
  "invalid-address-set-element": "An element of an address set can be none.",
} as const;

/** The machine-readable reason of a `Diagnostic`, such as `deny-list`. */
export type ReasonCode = keyof typeof REASON_CODES;
