/** The NB options that control what a zone exchanges with the other zones. See ovn-ic(8). */
import type { LogicalRouter, LogicalRouterPort, NBGlobal } from "../nb.ts";
import type { ColumnKey, RowWithColumn } from "./define-column.ts";
import { defineOptions } from "./define-options.ts";

/** An option of both routers and router ports. */
export type RouterOption = ColumnKey<RowWithColumn<LogicalRouter | LogicalRouterPort, "options">>;

/** An option that can be set in NB_Global, in a router and in a router port. */
export type InheritedOption = ColumnKey<
  RowWithColumn<NBGlobal | LogicalRouter | LogicalRouterPort, "options">
>;

const zone = defineOptions("NB_Global");
/** Enables the advertising of routes. `ovn-icctl az drain` overrides it. */
export const ADVERTISE_OPTION = zone.boolean("ic-route-adv", "23.03", "starts-exchange");
/** Enables the learning of routes. */
export const LEARN_OPTION = zone.boolean("ic-route-learn", "23.03", "starts-exchange");
/** Also advertises default routes. */
export const ADVERTISE_DEFAULT_OPTION = zone.boolean("ic-route-adv-default", "23.03", "widens-filter");
/** Also learns default routes. */
export const LEARN_DEFAULT_OPTION = zone.boolean("ic-route-learn-default", "23.03", "widens-filter");
/** Also advertises the VIPs of load balancers. */
export const ADVERTISE_LB_OPTION = zone.boolean("ic-route-adv-lb", "25.09", "starts-exchange");
/** Also learns the VIPs of load balancers. */
export const LEARN_LB_OPTION = zone.boolean("ic-route-learn-lb", "25.09", "starts-exchange");
/** The prefixes that are neither advertised nor learned, as comma-separated CIDRs. */
export const DENYLIST_OPTION = zone.string("ic-route-denylist", "24.09", "denies-in-zone");
/** The name of `ic-route-denylist` before OVN 24.09. */
export const BLACKLIST_OPTION = zone.string("ic-route-blacklist", "23.03", "denies-in-zone");
/** The maximum number of routes that are learned from each zone. */
export const MAX_ROUTES_OPTION = zone.number("ic-max-routes", "extension", "widens-filter");
/** Makes validation stricter than in OVN's ovn-ic. See the GUARDS section of ovn-ic(8). */
export const STRICT_OPTION = zone.boolean("ic-strict", "extension", "widens-filter");
/** Enables the advertising of address sets. */
export const ADVERTISE_ADDRESS_SETS_OPTION = zone.boolean("ic-as-adv", "26.09", "widens-filter");
/** Enables the learning of address sets. */
export const LEARN_ADDRESS_SETS_OPTION = zone.boolean("ic-as-learn", "26.09", "widens-filter");
/** Accepts the service monitors of other zones. */
export const LEARN_MONITORS_OPTION = zone.optOut("ic-svc-monitor-learn", "extension", "widens-filter");
/** The comma-separated zones whose service monitors are rejected. */
export const DENY_MONITORS_OPTION = zone.string("ic-svc-monitor-deny", "extension", "widens-filter");
/** The maximum number of service monitors that are imported from each zone. */
export const MAX_MONITORS_OPTION = zone.number("ic-max-svc-monitors", "extension", "widens-filter");
/** The maximum number of gateways that are imported from each zone. */
export const MAX_GATEWAYS_OPTION = zone.number("ic-max-gateways", "extension", "widens-filter");
/** The maximum number of ports that are imported from each zone. */
export const MAX_PORTS_OPTION = zone.number("ic-max-ports", "extension", "widens-filter");
/** The prefixes that must contain the tunnel endpoints of remote gateways. */
export const ENCAP_FILTER_OPTION = zone.string("ic-encap-filter", "extension", "widens-filter");
/** Rejects a remote port whose address is invalid, or belongs to a local port or an earlier remote port. */
export const ADDRESS_CHECK_OPTION = zone.boolean("ic-port-address-check", "extension", "widens-filter");

const inherited = defineOptions("NB_Global", "Logical_Router", "Logical_Router_Port");
/** The deny list that applies only to learning. OVN's controller does not read it in NB_Global. */
export const DENY_LEARN_OPTION = inherited.string(
  "ic-route-deny-learn",
  "26.03",
  "denies-at-row",
  "NB_Global",
);
/** Restricts route exchange to the routes and ports that can forward traffic (USABLE ROUTES). */
export const USABLE_ONLY_OPTION = inherited.boolean("ic-route-usable-only", "extension", "widens-filter");
/** Rejects prefixes that overlap one of the router's connected networks. */
export const PROTECT_CONNECTED_OPTION = inherited.boolean(
  "ic-route-learn-protect-connected",
  "extension",
  "widens-filter",
);
/** Requires the next hop to be one of the advertising zone's addresses on the transit switch. */
export const CHECK_NEXTHOP_OPTION = inherited.boolean(
  "ic-route-learn-check-nexthop",
  "extension",
  "widens-filter",
);
/** Ignores the `override-connected` option of advertised routes. */
export const IGNORE_OVERRIDE_OPTION = inherited.boolean(
  "ic-route-learn-ignore-override",
  "extension",
  "widens-filter",
);
/** The minimum length of a learned IPv4 prefix. Default routes are exempt. */
export const MIN_IPV4_LENGTH_OPTION = inherited.number(
  "ic-route-learn-min-plen",
  "extension",
  "widens-filter",
);
/** The minimum length of a learned IPv6 prefix. Default routes are exempt. */
export const MIN_IPV6_LENGTH_OPTION = inherited.number(
  "ic-route-learn-min-plen-ipv6",
  "extension",
  "widens-filter",
);

const routerOrPort = defineOptions("Logical_Router", "Logical_Router_Port");
/** The deny list that applies only to advertising. */
export const DENY_ADVERTISE_OPTION = routerOrPort.string("ic-route-deny-adv", "26.03", "denies-at-row");
/** The only prefixes that are advertised, as comma-separated CIDRs. */
export const FILTER_ADVERTISE_OPTION = routerOrPort.string("ic-route-filter-adv", "25.09", "widens-filter");
/** The only prefixes that are learned, as comma-separated CIDRs. */
export const FILTER_LEARN_OPTION = routerOrPort.string("ic-route-filter-learn", "25.09", "widens-filter");
/** The aggregates that are advertised instead of the routes that they cover, as comma-separated CIDRs. */
export const AGGREGATE_OPTION = routerOrPort.string("ic-route-aggregate", "extension", "changes-forwarding");
/** Advertises IPv4 prefixes with an IPv6 next hop. */
export const IPV6_NEXTHOP_OPTION = routerOrPort.boolean(
  "ic-route-ipv4-next-hop-ipv6",
  "26.09",
  "widens-filter",
);

const routerPort = defineOptions("Logical_Router_Port");
/** The tag of the routes that are advertised through the port. */
export const ROUTE_TAG_OPTION = routerPort.string("ic-route-tag", "25.03", "widens-filter");
/** The tags that the port learns or rejects: `allow:TAG,...` or `block:TAG,...`. */
export const TAG_RULES_OPTION = routerPort.string("ic-route-learn-tag-rules", "26.09", "widens-filter");
/** One tag that the port rejects. The option is deprecated, and valid tag rules override it. */
export const FILTER_TAG_OPTION = routerPort.string("ic-route-filter-tag", "25.03", "widens-filter");
