/** The keys of OVN_Northbound, except for those in `ic-options.ts`. See ovn-nb(5) and ovn-ic(8). */
import type {
  ACL,
  AddressSet,
  GatewayChassis,
  HAChassis,
  LoadBalancer,
  LoadBalancerHealthCheck,
  LogicalRouter,
  LogicalRouterPolicy,
  LogicalRouterPort,
  LogicalRouterStaticRoute,
  LogicalSwitch,
  LogicalSwitchPort,
  NAT,
  NBGlobal,
} from "../nb.ts";
import type { ColumnKey, RowWithColumn } from "./define-column.ts";
import { defineColumn } from "./define-column.ts";

/** Any key of `NB_Global.options`. */
export type ZoneOption<V = unknown> = ColumnKey<RowWithColumn<NBGlobal, "options">, V>;

const zoneOptions = defineColumn<NBGlobal, "options">("options");
/** The value of `ic-route-adv` that `ovn-icctl az drain` saved; empty if the option was not set. */
export const DRAINED_OPTION = zoneOptions.string("ovn-ic-drained");
/** Whether the controller's IC-SB connection is restricted. The controller publishes it while IC-SB has RBAC. */
export const RBAC_RESTRICTED_OPTION = zoneOptions.boolean("ovn-ic-rbac-restricted");
/** The version that ovn-northd publishes. It starts with the OVN release. */
export const NORTHD_VERSION_OPTION = zoneOptions.string("northd_internal_version");
/** The largest tunnel key of a local datapath, which ovn-northd publishes. */
export const MAX_TUNNEL_KEY_OPTION = zoneOptions.string("max_tunid");
/** Drops the packets that match no ACL. */
export const DEFAULT_ACL_DROP_OPTION = zoneOptions.boolean("default_acl_drop");
/** Makes a switch with a localnet port use tunnels between chassis. */
export const ALWAYS_TUNNEL_OPTION = zoneOptions.boolean("always_tunnel");
/** Stops ACLs from dropping packets that conntrack marks as invalid, if it is `false`. */
export const CT_INVALID_MATCH_OPTION = zoneOptions.string("use_ct_inv_match");

const zoneIds = defineColumn<NBGlobal, "external_ids">("external_ids");
/** The UUID of IC_NB_Global, which the controller records to detect a replaced database. */
export const IC_NB_UUID_KEY = zoneIds.string("interconn-nb", "none");
/** The UUID of IC_SB_Global, which the controller records to detect a replaced database. */
export const IC_SB_UUID_KEY = zoneIds.string("interconn-sb");
/** The grace period after a reset of IC-SB: its start (ISO 8601), its seconds, and the IC databases' identities. */
export const IC_SB_GRACE_PERIOD_KEY = zoneIds.string("interconn-sb-grace");
/** The longest grace period, in seconds, that another zone had requested in IC-SB before any reset. */
export const PEER_GRACE_KEY = zoneIds.number("interconn-peer-grace-seconds");
/** Why the controller cannot work, as a phrase such as `cannot connect to IC-SB: ...`. Absent if it can. */
export const CONTROLLER_PROBLEM_KEY = zoneIds.string("interconn-problem");
/** A work item that the controller delays, because another client keeps reverting its write. */
export const WRITE_CONFLICT_KEY = zoneIds.string("interconn-write-conflict");
/** The expiry date of the controller's certificate: ISO 8601, UTC. Absent without TLS. */
export const CERTIFICATE_EXPIRY_KEY = zoneIds.string("interconn-cert-expiry");
/** The comma-separated key IDs of the CAs that have issued the controller's certificates. Absent if one is unknown. */
export const CERTIFICATE_ISSUERS_KEY = zoneIds.string("interconn-cert-issuers");
/** `cron` if the zone runs `ovn-icctl sync --once` periodically instead of a controller. */
export const CONTROLLER_MODE_KEY = zoneIds.string("interconn-mode");
/** The seconds between two runs of `sync --once`. Absent if the operator has not stated them. */
export const CRON_INTERVAL_KEY = zoneIds.string("interconn-cron-interval");
/** The end of the cron job's last recorded successful run: ISO 8601, UTC. */
export const CRON_LAST_RUN_KEY = zoneIds.string("interconn-cron-last-run");
/** The seconds after that time in which successful runs are not recorded. Absent if each of them is. */
export const CRON_RESOLUTION_KEY = zoneIds.string("interconn-cron-resolution");

const switchConfig = defineColumn<LogicalSwitch, "other_config">("other_config");
/** The name of the transit switch that the switch represents. The controller writes it. */
export const TRANSIT_SWITCH_KEY = switchConfig.string("interconn-ts", "none");
/** The tunnel key of a switch. The controller copies it from IC-SB. */
export const SWITCH_TUNNEL_KEY = switchConfig.string("requested-tnl-key");
/** Enables VXLAN mode in ovn-northd 25.03 and later. Unlike the controller, ovn-northd ignores the value. */
export const VXLAN_MODE_KEY = switchConfig.boolean("ic-vxlan_mode", "none");
/** The VNI of the EVPN to which the switch belongs. */
export const EVPN_VNI_KEY = switchConfig.string("dynamic-routing-vni", "none");

const switchIds = defineColumn<LogicalSwitch, "external_ids">("external_ids");
/** The UUIDs of IC_NB_Global and of the Transit_Switch that the switch represents, separated by a slash. */
export const SWITCH_IDENTITY_KEY = switchIds.string("interconn-ts-identity");

const switchPortOptions = defineColumn<LogicalSwitchPort, "options">("options");
/** The name of the router port to which a port of type `router` is connected. */
export const ROUTER_PORT_OPTION = switchPortOptions.string("router-port", "none");
/** The tunnel endpoint through which a remote port is reached. */
export const REQUESTED_ENCAP_OPTION = switchPortOptions.string("requested-encap-ip");
/** The physical network of a port of type `localnet`. */
export const NETWORK_NAME_OPTION = switchPortOptions.string("network_name");
/** Enables conntrack for ACLs on a port of type `router`. */
export const ROUTER_PORT_ACL_OPTION = switchPortOptions.boolean(
  "enable_router_port_acl",
  "changes-forwarding",
);
/** The guaranteed rate of the port, in bit/s. */
export const MIN_RATE_OPTION = switchPortOptions.string("qos_min_rate");
/** The maximum rate of the port, in bit/s. */
export const MAX_RATE_OPTION = switchPortOptions.string("qos_max_rate");

const switchPortIds = defineColumn<LogicalSwitchPort, "external_ids">("external_ids");
/** Records that the controller, rather than the CMS, has set the port's `requested-encap-ip`. */
export const ENCAP_MARKER_KEY = switchPortIds.string("ic-encap-ip");
/** Marks a port that the controller has withdrawn. The value is the UUID of the port's deleted Transit_Switch. */
export const WITHDRAWN_KEY = switchPortIds.string("interconn-withdrawn", "changes-forwarding");
/** The name that OpenStack shows for the port. Neutron writes it. */
export const NEUTRON_PORT_NAME_KEY = switchPortIds.string("neutron:port_name");

const portOrRouterOptions = defineColumn<LogicalSwitchPort | LogicalRouterPort | LogicalRouter, "options">(
  "options",
);
/** The tunnel key of a port or router. The controller copies it from IC-SB. */
export const TUNNEL_KEY_OPTION = portOrRouterOptions.string("requested-tnl-key", "none");
/** The largest tunnel key of a port (ovn-sb(5) and ovn-ic-sb(5), `Port_Binding.tunnel_key`). */
export const MAX_PORT_KEY = 32_767;
/** The largest tunnel key of a switch or router (ovn-sb(5) and ovn-ic-sb(5), `Datapath_Binding.tunnel_key`). */
export const MAX_DATAPATH_KEY = 16_777_215;

const routerOptions = defineColumn<LogicalRouter, "options">("options");
/** The chassis to which a gateway router is pinned. */
export const ROUTER_CHASSIS_OPTION = routerOptions.string("chassis", "none");
/** The source addresses of load-balanced packets, or `router_ip`. */
export const FORCED_SNAT_OPTION = routerOptions.string("lb_force_snat_ip", "changes-forwarding");
/** The connection tracking zone that a router uses for SNAT. */
export const SNAT_ZONE_OPTION = routerOptions.string("snat-ct-zone");
/** Enables the exchange of routes with a routing protocol. */
export const DYNAMIC_ROUTING_OPTION = routerOptions.boolean("dynamic-routing");
/** Makes a router resolve the other routers of its zone with ARP and neighbor discovery. */
export const DYNAMIC_NEIGHBORS_OPTION = routerOptions.boolean("dynamic_neigh_routers");

const routerIds = defineColumn<LogicalRouter, "external_ids">("external_ids");
/** The name that OpenStack shows for the router. Neutron writes it. */
export const NEUTRON_ROUTER_NAME_KEY = routerIds.string("neutron:router_name");

const routerOrPortOptions = defineColumn<LogicalRouter | LogicalRouterPort, "options">("options");
/** The name of the IC-NB transit router or port that the row represents. The controller writes it. */
export const TRANSIT_ROUTER_OPTION = routerOrPortOptions.string("interconn-tr", "none");
/** The comma-separated kinds of routes that are exported to the routing protocol. */
export const REDISTRIBUTE_OPTION = routerOrPortOptions.string("dynamic-routing-redistribute");

const routerPortOptions = defineColumn<LogicalRouterPort, "options">("options");
/** The route table for packets that enter through the port. */
export const ROUTE_TABLE_OPTION = routerPortOptions.string("route_table");
/** The size in bytes above which the port rejects a packet with an ICMP error. */
export const GATEWAY_MTU_OPTION = routerPortOptions.string("gateway_mtu");
/** How packets reach the gateway chassis: `overlay` or `bridged`. */
export const REDIRECT_TYPE_OPTION = routerPortOptions.string("redirect-type", "none");
/** Makes the port's switch send the router's traffic to the gateway chassis. From OVN 25.03, that needs no option. */
export const CENTRALIZE_ROUTING_OPTION = routerPortOptions.boolean("centralize_routing");
/** Routes the packets of the port's network on the chassis of the router's only gateway port. */
export const RESIDE_ON_GATEWAY_OPTION = routerPortOptions.boolean("reside-on-redirect-chassis");
/** Stops ovn-controller from learning dynamic routes at the port. */
export const NO_DYNAMIC_LEARNING_OPTION = routerPortOptions.boolean(
  "dynamic-routing-no-learning",
  "changes-forwarding",
);

const staticRouteOptions = defineColumn<LogicalRouterStaticRoute, "options">("options");
/** The origin of a learned route. The controller copies it from IC-SB. */
export const ORIGIN_OPTION = staticRouteOptions.string("origin");

const staticRouteIds = defineColumn<LogicalRouterStaticRoute, "external_ids">("external_ids");
/** The UUID of the IC-SB route from which the controller has learned the route. */
export const LEARNED_ROUTE_KEY = staticRouteIds.string("ic-learned-route");

const policyOptions = defineColumn<LogicalRouterPolicy, "options">("options");
/** The mark that the policy sets on a packet. */
export const PACKET_MARK_OPTION = policyOptions.string("pkt_mark");

const natOptions = defineColumn<NAT, "options">("options");
/** Translates addresses without conntrack. */
export const STATELESS_OPTION = natOptions.boolean("stateless");

const loadBalancerOptions = defineColumn<LoadBalancer, "options">("options");
/** Translates the packets from backends without conntrack. */
export const STATELESS_NAT_OPTION = loadBalancerOptions.boolean("use_stateless_nat");
/** Balances on each chassis instead of on the gateway. */
export const DISTRIBUTED_OPTION = loadBalancerOptions.boolean("distributed");

const healthCheckOptions = defineColumn<LoadBalancerHealthCheck, "options">("options");
/** Sends traffic to all probed backends while none of them is online. */
export const FAIL_OPEN_OPTION = healthCheckOptions.boolean("fail_open");

const translationOptions = defineColumn<NAT | LoadBalancer, "options">("options");
/** Gives the neighboring routers a route to the NAT address or to the VIPs. */
export const ADD_ROUTE_OPTION = translationOptions.boolean("add_route");

const aclOptions = defineColumn<ACL, "options">("options");
/** Evaluates a `from-lport` ACL after load balancing. */
export const APPLY_AFTER_LB_OPTION = aclOptions.boolean("apply-after-lb");

const addressSetIds = defineColumn<AddressSet, "external_ids">("external_ids");
/** Marks an address set that the controller has learned. */
export const LEARNED_ADDRESS_SET_KEY = addressSetIds.boolean("ic-learnt");

const priorityIds = defineColumn<GatewayChassis | HAChassis, "external_ids">("external_ids");
/** The priority that `ovn-icctl gateway undrain` restores. */
export const SAVED_PRIORITY_KEY = priorityIds.string("ovn-ic-saved-priority");
/** The priority that `ovn-icctl gateway drain` wrote. */
export const DRAIN_PRIORITY_KEY = priorityIds.string("ovn-ic-drain-priority");

/** The start of the key in `NB_Global.external_ids` that reserves a chassis name. The value lists its addresses. */
export const CHASSIS_RESERVATION_KEY_PREFIX = "interconn-chassis-";
