/** The rules that keep a route of the global database from being learned by a router. */
import { isUuid } from "ovsdb-client-ts";
import type { TransitPort, View } from "../../model/index.ts";
import {
  balancerCovered,
  DYNAMIC_ROUTES_BY_NETWORK,
  icRouteSubject,
  isStrict,
  isTrue,
  networkKey,
  networksOfPort,
  routerPortSubject,
  routerSubject,
  zoneOption,
} from "../../model/index.ts";
import type { Address, Prefix } from "../../net/prefix.ts";
import {
  isLinkLocalNexthop,
  parseNexthop,
  parseRoutePrefix,
  sameNetwork,
  unmapped,
} from "../../net/prefix.ts";
import type { Route } from "../../schema/ic-sb.ts";
import type { LogicalRouterStaticRoute } from "../../schema/nb.ts";
import type { Drop, Warns } from "../drops.ts";
import type { Rule, Ruling } from "../rules.ts";
import { firstDrop, judge } from "../rules.ts";
import { prefixRules } from "./route-filters.ts";
import {
  dropByConnected,
  dropByLength,
  dropByNexthop,
  dropByOwnAddress,
  ROUTE_QUOTA,
} from "./route-guards.ts";

/** A route of the global database that a router could learn by one of its ports. */
export interface Offer {
  readonly view: View;
  readonly plan: Warns;
  readonly port: TransitPort;
  readonly route: Route;
  /** Static routes of the router that are not learned, to the same network. */
  readonly own: readonly LogicalRouterStaticRoute[];
}

/** One whose prefix and next hop can be read. */
interface ReadableOffer extends Offer {
  readonly prefix: Prefix;
  readonly nexthop: Address;
}

/** The rules of one that can be read, in their order. */
const LEARNING_RULES: readonly Rule<ReadableOffer>[] = [
  { name: "port-address", drop: dropByAddress },
  { name: "own-route", drop: dropByOrigin },
  { name: "tag", drop: dropByTag },
  { name: "route-table", drop: dropByTable },
  { name: "load-balancer", drop: dropByKind },
  {
    name: "router-enabled",
    drop: ({ port: { router } }) =>
      router.enabled === false ? { reason: "router-disabled", decidedBy: routerSubject(router) } : null,
  },
  ...prefixRules("learn"),
  { name: "own-static-route", drop: dropByOwn },
  { name: "nexthop-network", drop: dropByNetwork },
  {
    name: "nexthop-own-address",
    drop: ({ view, port, nexthop }) => (isStrict(view) ? dropByOwnAddress(view, port, nexthop) : null),
  },
  { name: "prefix-length", drop: ({ view, plan, port, prefix }) => dropByLength(view, plan, port, prefix) },
  { name: "connected-networks", drop: ({ view, port, prefix }) => dropByConnected(view, port, prefix) },
  {
    name: "nexthop-of-zone",
    drop: ({ view, port, route, nexthop }) => dropByNexthop(view, port, route, nexthop),
  },
  { name: "own-load-balancer", drop: dropByBalancer },
  { name: "dynamic-route", drop: dropByDynamic },
  { name: "most-routes", drop: ({ view, plan, route }) => ROUTE_QUOTA.drop(view, plan, route) },
];

/** The first rule that keeps a route from being learned; null if none does. */
export function whyNotLearned(offer: Offer): Drop | null {
  const off = dropByOption(offer);
  if (off !== null) return off;
  const read = readOffer(offer);
  return "reason" in read ? read : firstDrop(LEARNING_RULES, read);
}

/** What every rule says of an offer. */
export function judgeOffer(offer: Offer): Ruling[] {
  const read = readOffer(offer);
  const isReadable = !("reason" in read);
  return [
    { rule: "learning-on", drop: dropByOption(offer) },
    { rule: "prefix-and-nexthop", drop: isReadable ? null : read },
    // Nothing can be said of what can't be read.
    ...(isReadable
      ? judge(LEARNING_RULES, read)
      : LEARNING_RULES.map(({ name }) => ({ rule: name, drop: null }))),
  ];
}

function dropByOption({ view }: Offer): Drop | null {
  if (isTrue(view.options.get("ic-route-learn"))) return null;
  return { reason: "learning-off", decidedBy: zoneOption(view, "ic-route-learn") };
}

function readOffer({ view, plan, port, route, own }: Offer): ReadableOffer | Drop {
  const prefix = parseRoutePrefix(route.ip_prefix);
  const nexthop = parseNexthop(route.nexthop);
  if (prefix !== null && nexthop !== null && !isLinkLocalNexthop(nexthop))
    return { view, plan, port, route, own, prefix, nexthop: unmapped(nexthop) };
  const reason =
    prefix === null ? "invalid-prefix" : nexthop === null ? "invalid-nexthop" : "link-local-nexthop";
  const subject = icRouteSubject(route);
  plan.warn({
    reason,
    text: `ISB Route ${subject.name} on ${route.transit_switch} is not learned: ${reason}`,
    subject,
  });
  return { reason };
}

function dropByAddress({ port: { binding, router, routerPort } }: Offer): Drop | null {
  if (binding.address !== "") return null;
  // northd leaves out all ports of such a router, and with them their addresses.
  if (router.enabled === false) return { reason: "router-disabled", decidedBy: routerSubject(router) };
  return { reason: "no-address-on-port", decidedBy: routerPortSubject(routerPort) };
}

function dropByOrigin({ view, port: { router }, route }: Offer): Drop | null {
  const routerId = route.external_ids.get("lr-id");
  if (routerId === undefined ? route.availability_zone === view.zone : routerId === router._uuid)
    return { reason: "own-route", decidedBy: routerSubject(router) };
  if (routerId !== undefined && !isUuid(routerId.toLowerCase())) return { reason: "invalid-router-id" };
  return null;
}

function dropByTag({ port: { routerPort }, route }: Offer): Drop | null {
  const option = "ic-route-filter-tag";
  // A port without a filter rejects the empty tag, as in C.
  const value = routerPort.options.get(option) ?? "";
  if (value !== route.external_ids.get("ic-route-tag")) return null;
  return { reason: "tag", decidedBy: { ...routerPortSubject(routerPort), option, value } };
}

function dropByTable({ port: { routerPort }, route }: Offer): Drop | null {
  const value = routerPort.options.get("route_table") ?? "";
  if (route.route_table === "" || route.route_table === value) return null;
  return {
    reason: "other-route-table",
    decidedBy: { ...routerPortSubject(routerPort), option: "route_table", value },
  };
}

function dropByKind({ view, route }: Offer): Drop | null {
  if (route.origin !== "loadbalancer" || isTrue(view.options.get("ic-route-learn-lb"))) return null;
  return { reason: "load-balancer-not-allowed", decidedBy: zoneOption(view, "ic-route-learn-lb") };
}

/**
 * Returns whether a local route suppresses an advertised route to the same network. OVN compares the prefixes
 * as strings, so 10.0.1.0/24 suppresses 10.0.1.1/24 in strict mode only.
 */
function suppresses(view: View, local: { readonly ip_prefix: string }, advertised: Route): boolean {
  return local.ip_prefix === advertised.ip_prefix || isStrict(view);
}

function dropByOwn({ view, port, route, own }: Offer): Drop | null {
  const winner = own.find(
    (local) => local.route_table === route.route_table && suppresses(view, local, route),
  );
  if (winner === undefined) return null;
  const name = `${winner.ip_prefix} of ${port.router.name}`;
  return {
    reason: "own-static-route-wins",
    decidedBy: { database: "nb", table: "Logical_Router_Static_Route", uuid: winner._uuid, name },
  };
}

function dropByNetwork({ port, nexthop }: ReadableOffer): Drop | null {
  if (networksOfPort(port).some((network) => sameNetwork(network, nexthop, network.length))) return null;
  return { reason: "nexthop-not-on-network", decidedBy: routerPortSubject(port.routerPort) };
}

function dropByBalancer({ view, port, route, prefix }: ReadableOffer): Drop | null {
  const balancer = balancerCovered(view, port.router, prefix, route.ip_prefix);
  if (balancer === undefined) return null;
  return {
    reason: "own-load-balancer-wins",
    decidedBy: { database: "nb", table: "Load_Balancer", uuid: balancer._uuid, name: balancer.name },
  };
}

function dropByDynamic({ view, port, route }: Offer): Drop | null {
  if (!view.sb.Learned_Route.exists) return null;
  const dynamic = DYNAMIC_ROUTES_BY_NETWORK.of(view, port.router, networkKey(route.ip_prefix)).find((local) =>
    suppresses(view, local, route),
  );
  if (dynamic === undefined) return null;
  return {
    reason: "dynamic-route-wins",
    decidedBy: { database: "sb", table: "Learned_Route", uuid: dynamic._uuid, name: dynamic.ip_prefix },
  };
}
