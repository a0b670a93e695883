/** The NB options that control the exchange of routes. See ovn-ic(8). */
import type { LogicalRouter, LogicalRouterPort, NBGlobal } from "../nb.ts";
import type { ColumnKey, RowWithColumn } from "./define-column.ts";
import { defineColumn } from "./define-column.ts";

/** An option of both routers and router ports. */
export type RouterOption = ColumnKey<RowWithColumn<LogicalRouter | LogicalRouterPort, "options">>;

/** An option that can be set in NB_Global, in a router and in a router port. */
export type InheritedOption = ColumnKey<
  RowWithColumn<NBGlobal | LogicalRouter | LogicalRouterPort, "options">
>;

const zoneOptions = defineColumn<NBGlobal, "options">("options");
/** Enables the advertising of routes. `ovn-icctl az drain` overrides it. */
export const ADVERTISE_OPTION = zoneOptions.boolean("ic-route-adv");
/** Enables the learning of routes. */
export const LEARN_OPTION = zoneOptions.boolean("ic-route-learn");
/** Also advertises default routes. */
export const ADVERTISE_DEFAULT_OPTION = zoneOptions.boolean("ic-route-adv-default");
/** Also learns default routes. */
export const LEARN_DEFAULT_OPTION = zoneOptions.boolean("ic-route-learn-default");
/** Also advertises the VIPs of load balancers. */
export const ADVERTISE_LB_OPTION = zoneOptions.boolean("ic-route-adv-lb");
/** Also learns the VIPs of load balancers. */
export const LEARN_LB_OPTION = zoneOptions.boolean("ic-route-learn-lb");
/** The prefixes that are neither advertised nor learned, as comma-separated CIDRs. */
export const DENYLIST_OPTION = zoneOptions.string("ic-route-denylist");
/** The name of `ic-route-denylist` before OVN 24.09. */
export const BLACKLIST_OPTION = zoneOptions.string("ic-route-blacklist");
/** The maximum number of routes that are learned from each zone. */
export const MAX_ROUTES_OPTION = zoneOptions.number("ic-max-routes");

const inheritedOptions = defineColumn<NBGlobal | LogicalRouter | LogicalRouterPort, "options">("options");
/** The deny list that applies only to learning. */
export const DENY_LEARN_OPTION = inheritedOptions.string("ic-route-deny-learn");
/** Restricts route exchange to the routes and ports that can forward traffic (USABLE ROUTES). */
export const USABLE_ONLY_OPTION = inheritedOptions.boolean("ic-route-usable-only");
/** Rejects prefixes that overlap one of the router's connected networks. */
export const PROTECT_CONNECTED_OPTION = inheritedOptions.boolean("ic-route-learn-protect-connected");
/** Requires the next hop to be one of the advertising zone's addresses on the transit switch. */
export const CHECK_NEXTHOP_OPTION = inheritedOptions.boolean("ic-route-learn-check-nexthop");
/** Ignores the `override-connected` option of advertised routes. */
export const IGNORE_OVERRIDE_OPTION = inheritedOptions.boolean("ic-route-learn-ignore-override");
/** The minimum length of a learned IPv4 prefix. Default routes are exempt. */
export const MIN_IPV4_LENGTH_OPTION = inheritedOptions.number("ic-route-learn-min-plen");
/** The minimum length of a learned IPv6 prefix. Default routes are exempt. */
export const MIN_IPV6_LENGTH_OPTION = inheritedOptions.number("ic-route-learn-min-plen-ipv6");

const routerOrPortOptions = defineColumn<LogicalRouter | LogicalRouterPort, "options">("options");
/** The deny list that applies only to advertising. */
export const DENY_ADVERTISE_OPTION = routerOrPortOptions.string("ic-route-deny-adv");
/** The only prefixes that are advertised, as comma-separated CIDRs. */
export const FILTER_ADVERTISE_OPTION = routerOrPortOptions.string("ic-route-filter-adv");
/** The only prefixes that are learned, as comma-separated CIDRs. */
export const FILTER_LEARN_OPTION = routerOrPortOptions.string("ic-route-filter-learn");
/** The aggregates that are advertised instead of the routes that they cover, as comma-separated CIDRs. */
export const AGGREGATE_OPTION = routerOrPortOptions.string("ic-route-aggregate");
/** Advertises IPv4 prefixes with an IPv6 next hop. */
export const IPV6_NEXTHOP_OPTION = routerOrPortOptions.boolean("ic-route-ipv4-next-hop-ipv6");

const routerPortOptions = defineColumn<LogicalRouterPort, "options">("options");
/** The tag of the routes that are advertised through the port. */
export const ROUTE_TAG_OPTION = routerPortOptions.string("ic-route-tag");
/** The tags that the port learns or rejects: `allow:TAG,...` or `block:TAG,...`. */
export const TAG_RULES_OPTION = routerPortOptions.string("ic-route-learn-tag-rules");
/** One tag that the port rejects. The option is deprecated, and valid tag rules override it. */
export const FILTER_TAG_OPTION = routerPortOptions.string("ic-route-filter-tag");
