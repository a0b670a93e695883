/**
 * The cases in which the state of `status` may differ from the result of the packets. An entry needs a reason that
 * holds for every deployment. A failing seed is not a reason.
 */

/**
 * The settings whose mutation can lose a path and leave a valid configuration, by reason. Only a baseline shows that
 * the path was meant to work.
 */
export const VALID_CONFIGURATIONS: Readonly<Record<string, readonly string[]>> = {
  "a router does not need a route to every network, so the path is only not connected": [
    "nb.Logical_Router_Static_Route",
    "nb.Logical_Router_Static_Route.ip_prefix",
    "nb.Logical_Router_Static_Route.policy",
    "nb.Logical_Router_Policy",
  ],
  "a route table exists to give a port only some of the routes": [
    "nb.Logical_Router_Static_Route.route_table",
    "nb.Logical_Router_Port.options:route_table",
  ],
  "a router does not have to use the routes of a routing protocol": [
    "nb.Logical_Router.options:dynamic-routing",
    "nb.Logical_Router_Port.options:dynamic-routing-no-learning",
  ],
  "a NAT rule or load balancer can be limited to some clients or to one protocol": [
    "nb.NAT.allowed_ext_ips",
    "nb.NAT.exempted_ext_ips",
    "nb.NAT.match",
    "nb.Load_Balancer.protocol",
  ],
  "a router port does not need a switch, and no VM remains that could use it": ["nb.Logical_Switch"],
  "zones do not have to be connected, and no row shows that they were": ["icNb.Transit_Switch"],
};

/**
 * The settings that stop the exchange of routes. The remaining rows are valid only if both zones of a lost flow still
 * have a working flow, because static routes, policies and stretched switches can connect zones without an exchange.
 */
export const ROUTE_EXCHANGE_SETTINGS: readonly string[] = [
  "nb.NB_Global.options:ic-route-adv",
  "nb.NB_Global.options:ic-route-learn",
  "incident.overwritten-route-options",
];

/** The settings whose mutation makes all paths of a zone depend on something that no database shows, by reason. */
export const UNKNOWABLE_SETTINGS: Readonly<Record<string, readonly string[]>> = {
  "a localnet port on a transit switch sends packets to a physical network, which may connect the zones": [
    "nb.Logical_Switch.ports",
  ],
};

/** The names of the checks that may lower the state although no packet is lost, by reason. */
export const DEFECTS_WITHOUT_LOSS: Readonly<Record<string, readonly string[]>> = {
  "redundancy is lost: a gateway or a second transit port could not take over": [
    "duplicate-port-name",
    "gateway-chassis-unusable",
    "port-on-remote-chassis",
    "port-without-router",
    "zone-without-port",
  ],
  "a declared port without a chassis can carry no traffic, even if its paths have never worked": [
    "transit-router-port-unbound",
  ],
  "the oracle runs no IPsec daemon, so it delivers the packets that a zone requires to be encrypted": [
    "ipsec-mismatch",
  ],
  "a next hop that no port has can carry no traffic, even if another rule already stops its paths": [
    "nexthop-unreachable",
  ],
  "a zone that is marked as drained still has routes, so its maintenance would lose traffic": [
    "drain-reverted",
  ],
  "a duplicate address works only until a neighbor learns the other port": ["duplicate-transit-address"],
};
