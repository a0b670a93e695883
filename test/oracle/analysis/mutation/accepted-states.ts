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
  "zones do not have to be connected, and no row shows that they were": ["icNb.Transit_Switch"],
};

/** The names of the checks that may lower the state although no packet is lost, by reason. */
export const DEFECTS_WITHOUT_LOSS: Readonly<Record<string, readonly string[]>> = {
  "redundancy is lost: a gateway or a second transit port could not take over": [
    "gateway-chassis-unusable",
    "port-on-remote-chassis",
    "zone-without-port",
  ],
  "a duplicate address works only until a neighbor learns the other port": ["duplicate-transit-address"],
};
