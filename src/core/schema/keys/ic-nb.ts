/** The keys of OVN_IC_Northbound. See ovn-ic-nb(5). */
import type { ICNBGlobal, TransitRouter, TransitSwitch } from "../ic-nb.ts";
import { defineColumn } from "./define-column.ts";

const globalOptions = defineColumn<ICNBGlobal, "options">("options");
/** Limits tunnel keys to the range that VXLAN can carry. */
export const VXLAN_MODE_OPTION = globalOptions.boolean("vxlan_mode");

const switchConfig = defineColumn<TransitSwitch, "other_config">("other_config");
/** The subnets from which the addresses of transit ports are allocated. */
export const SUBNET_KEY = switchConfig.string("subnet");

const switchIds = defineColumn<TransitSwitch, "external_ids">("external_ids");
/** The subnets that kube-ovn has recorded. */
export const KUBE_OVN_SUBNET_KEY = switchIds.string("subnet");
/** The IPv4 subnet that Incus has recorded. */
export const INCUS_IPV4_SUBNET_KEY = switchIds.string("incus-subnet-ipv4");
/** The IPv6 subnet that Incus has recorded. */
export const INCUS_IPV6_SUBNET_KEY = switchIds.string("incus-subnet-ipv6");
/** Marks a transit switch that Incus has created. */
export const INCUS_MANAGED_KEY = switchIds.boolean("incus-managed");

const transitIds = defineColumn<TransitSwitch | TransitRouter, "external_ids">("external_ids");
/** `true` if the owner of a transit switch or router lets other tenants attach to it. */
export const SHARED_TRANSIT_KEY = transitIds.string("ovn-ic-shared");
