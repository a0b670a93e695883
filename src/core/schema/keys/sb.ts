/** The keys of OVN_Southbound. See ovn-sb(5) and ovn-controller(8). */
import type { AddressSet, Chassis, DatapathBinding, Encap, PortBinding, SBGlobal } from "../sb.ts";
import { defineColumn } from "./define-column.ts";

const globalOptions = defineColumn<SBGlobal, "options">("options");
/** The source MAC address of health checks. ovn-northd writes it. */
export const MONITOR_MAC_OPTION = globalOptions.string("svc_monitor_mac");

const chassisConfig = defineColumn<Chassis, "other_config">("other_config");
/** Marks an interconnection gateway. ovn-controller copies it from `ovn-is-interconn`. */
export const IS_INTERCONN_KEY = chassisConfig.boolean("is-interconn");
/** Marks a gateway of another zone. The controller writes it. */
export const IS_REMOTE_KEY = chassisConfig.boolean("is-remote");
/** The datapath type of the integration bridge. ovn-controller writes it. */
export const DATAPATH_TYPE_KEY = chassisConfig.string("datapath-type");
/** The physical networks of the chassis, as `NETWORK:BRIDGE,...`. ovn-controller writes it. */
export const BRIDGE_MAPPINGS_KEY = chassisConfig.string("ovn-bridge-mappings");
/** A feature that ovn-controller announces in the releases up to 26.03. */
export const PORT_UP_FEATURE_KEY = chassisConfig.boolean("port-up-notif");
/** A feature that ovn-controller announces from 23.09. */
export const FDB_TIMESTAMP_FEATURE_KEY = chassisConfig.boolean("fdb-timestamp");
/** A key that ovn-controller writes from 25.03. Its value depends on the datapath. */
export const CT_LABEL_FLUSH_FEATURE_KEY = chassisConfig.boolean("ct-label-flush");
/** A feature that ovn-controller announces from 25.09. It was backported to 24.03, 24.09 and 25.03.1. */
export const CT_STATE_SAVE_FEATURE_KEY = chassisConfig.boolean("ct-state-save");

const encapOptions = defineColumn<Encap, "options">("options");
/** Marks the preferred tunnel endpoint of a chassis. */
export const DEFAULT_ENCAP_OPTION = encapOptions.boolean("is_default");
/** The UDP port of the tunnel, if it is not the default. */
export const DESTINATION_PORT_OPTION = encapOptions.string("dst_port");

const datapathIds = defineColumn<DatapathBinding, "external_ids">("external_ids");
/** The UUID of the datapath's NB switch. ovn-northd writes it. */
export const DATAPATH_SWITCH_KEY = datapathIds.string("logical-switch");
/** The UUID of the datapath's NB router. ovn-northd writes it. */
export const DATAPATH_ROUTER_KEY = datapathIds.string("logical-router");
/** The name of the datapath's transit switch. ovn-northd copies it from NB. */
export const DATAPATH_TRANSIT_SWITCH_KEY = datapathIds.string("interconn-ts");

const portOptions = defineColumn<PortBinding, "options">("options");
/** The name of the port at the other end of a link. ovn-northd writes it. */
export const PEER_OPTION = portOptions.string("peer");
/** The router port that a `chassisredirect` port represents. ovn-northd writes it. */
export const DISTRIBUTED_PORT_OPTION = portOptions.string("distributed-port");

const addressSetOptions = defineColumn<AddressSet, "options">("options");
/** Selects an address set for advertising. */
export const ADVERTISED_ADDRESS_SET_OPTION = addressSetOptions.boolean("ic-adv");
