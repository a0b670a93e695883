/** IC06: routes that zones tell each other of. */

import type { DoctorCheck, Finding, Fix, LoadedZone } from "../diagnostics/check.ts";
import {
  denyRouteFixes,
  nbctlFix,
  removeRouteFixes,
  setOptionFix,
  undrainFix,
} from "../diagnostics/fixes.ts";
import { detectNorthdRelease, selectBestRoute } from "../explain/index.ts";
import type { RowRef, ZoneView } from "../model/index.ts";
import {
  getLearnedRouteSource,
  isDrained,
  isLearnedRoute,
  isTrue,
  nbGlobalRef,
  networkKey,
  routerPortRef,
  routerRef,
} from "../model/index.ts";
import type { Prefix } from "../net/prefix.ts";
import {
  isDefaultRoute,
  isLinkLocalNexthop,
  parsePrefix,
  parseRoutePrefix,
  prefixContains,
} from "../net/prefix.ts";
import type { LogicalRouter, LogicalRouterStaticRoute } from "../schema/nb.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { formatCountedNoun } from "../util/counted-noun.ts";
import { defineDiagnosticCheck } from "./diagnostic-check.ts";
import { DYNAMIC_ROUTING_CHECKS } from "./dynamic-routing.ts";
import { findDuplicatePrefixes, findOverlappingPrefixes } from "./prefix-overlaps.ts";
import { defineRejectedRouteCheck } from "./rejected-route-check.ts";

/** An option that is off by default, and lets some routes pass. */
const enableOptionSpec = (option: string) => ({
  because: () => `${option} is not true`,
  fix: (_dropped: unknown, zone: LoadedZone): Fix[] => {
    const fix =
      option === "ic-route-adv" && isDrained(zone.view.options)
        ? undrainFix(zone.name)
        : setOptionFix(zone, nbGlobalRef(zone.view), option, "true");
    return [{ ...fix, when: "they are wanted" }];
  },
});

export const ROUTE_CHECKS: readonly DoctorCheck[] = [
  defineRejectedRouteCheck({
    code: "IC0601",
    name: "advertising-off",
    severity: "info",
    title: "a zone advertises no routes",
    reasons: ["advertising-off"],
    ...enableOptionSpec("ic-route-adv"),
  }),
  defineRejectedRouteCheck({
    code: "IC0602",
    name: "learning-off",
    severity: "info",
    title: "a zone learns no routes",
    reasons: ["learning-off"],
    ...enableOptionSpec("ic-route-learn"),
  }),
  defineRejectedRouteCheck({
    code: "IC0603",
    name: "default-route-not-learned",
    severity: "info",
    title: "a zone does not learn the default route that another one advertises",
    reasons: ["default-route-not-allowed"],
    option: "ic-route-learn-default",
    ...enableOptionSpec("ic-route-learn-default"),
  }),
  defineRejectedRouteCheck({
    code: "IC0604",
    name: "load-balancer-not-learned",
    severity: "info",
    title: "a zone does not learn the load balancers' addresses that another one advertises",
    reasons: ["load-balancer-not-allowed"],
    option: "ic-route-learn-lb",
    ...enableOptionSpec("ic-route-learn-lb"),
  }),
  defineRejectedRouteCheck({
    code: "IC0605",
    name: "family-without-address",
    severity: "warning",
    title: "a port on a transit switch has no address for a router's IPv4, or IPv6, networks",
    reasons: ["no-ipv4-address-on-port", "no-ipv6-address-on-port"],
    // An address that the port has, and its global binding has not, the controller is about to write.
    isPersistent: ({ reason, decidedBy }, { view }) => {
      const port = view.nb.Logical_Router_Port.get(decidedBy?.uuid ?? "");
      const networks = port?.networks.flatMap((text) => parsePrefix(text) ?? []) ?? [];
      const family = reason.includes("4") ? 4 : 6;
      return !networks.some((network) => network.family === family && !isLinkLocalNexthop(network));
    },
    because: ({ reason, decidedBy }) =>
      `port ${decidedBy?.name} has no ${reason.includes("4") ? "IPv4" : "IPv6"} address to be reached by`,
    fix: ({ decidedBy }, { name }) => [
      nbctlFix(name, ["add", "Logical_Router_Port", decidedBy?.name ?? "", "networks", "ADDRESS"], {
        fill: ["ADDRESS"],
      }),
    ],
  }),
  defineRejectedRouteCheck({
    code: "IC0606",
    name: "local-route-preferred",
    severity: "info",
    title: "a route is not learned, since the router has one of its own",
    reasons: ["own-static-route-wins", "own-load-balancer-wins"],
    because: ({ decidedBy }) => `the router's own ${decidedBy?.table} ${decidedBy?.name} comes first`,
    fix: ({ decidedBy }, { name, view }) =>
      removeRouteFixes(name, view, decidedBy?.uuid ?? "", { when: "the other zone's is wanted" }),
  }),
  defineDiagnosticCheck({
    code: "IC0607",
    name: "route-invalid",
    severity: "warning",
    title: "a route's prefix or next hop is none, or leads nowhere",
    reasons: ["invalid-prefix", "invalid-nexthop", "link-local-nexthop"],
    getKey: ({ subject }) => subject.uuid,
    fix: ({ subject }, { name, view }) => removeRouteFixes(name, view, subject.uuid),
  }),
  {
    code: "IC0608",
    name: "duplicate-prefix",
    severity: "warning",
    title: "two zones advertise one prefix",
    requires: ["icSb"],
    find: findDuplicatePrefixes,
  },
  {
    code: "IC0609",
    name: "prefix-overlaps",
    severity: "info",
    title: "a zone advertises a part of another one's prefix",
    requires: ["icSb"],
    find: findOverlappingPrefixes,
  },
  {
    code: "IC0610",
    name: "learned-over-connected",
    severity: "error",
    title: "a learned route leads away from a network that the router is connected to",
    findIn: findHijackedConnectedNetworks,
  },
  {
    code: "IC0611",
    name: "ecmp-not-used",
    severity: "info",
    title: "a prefix is learned over several transit switches, and only one of them is used",
    findIn: findRoutesWithoutEcmp,
  },
  defineRejectedRouteCheck({
    code: "IC0612",
    name: "default-route-not-advertised",
    severity: "info",
    title: "a zone keeps back a default route that another one is set to learn",
    reasons: ["default-route-not-allowed"],
    option: "ic-route-adv-default",
    appliesTo: isLearnedByPeer("ic-route-learn-default"),
    ...enableOptionSpec("ic-route-adv-default"),
  }),
  defineRejectedRouteCheck({
    code: "IC0613",
    name: "load-balancer-not-advertised",
    severity: "info",
    title: "a zone keeps back its load balancers' addresses, which another one is set to learn",
    reasons: ["load-balancer-not-allowed"],
    option: "ic-route-adv-lb",
    appliesTo: isLearnedByPeer("ic-route-learn-lb"),
    ...enableOptionSpec("ic-route-adv-lb"),
  }),
  ...DYNAMIC_ROUTING_CHECKS,
];

/** Whether another zone is set to learn what this one keeps back. */
function isLearnedByPeer(option: string) {
  return (zone: LoadedZone, { zones }: FleetState): boolean =>
    [...zones.values()].some(
      ({ name, view }) =>
        name !== zone.name &&
        isTrue(view?.options.get("ic-route-learn")) &&
        isTrue(view?.options.get(option)),
    );
}

/** A part of a connected network, or all of it, is sent to another zone. What is larger does no harm. */
function* findHijackedConnectedNetworks({ name, view }: LoadedZone): Generator<Finding> {
  for (const router of view.nb.Logical_Router) {
    const connected = router.ports.flatMap((uuid) => {
      const port = view.nb.Logical_Router_Port.get(uuid);
      const networks = port?.networks.flatMap((text) => parsePrefix(text) ?? []) ?? [];
      return port === undefined ? [] : networks.map((network) => ({ port, network }));
    });
    if (connected.length === 0) continue;
    for (const uuid of router.static_routes) {
      const route = view.nb.Logical_Router_Static_Route.get(uuid);
      if (route === undefined || !isLearnedRoute(route)) continue;
      const prefix = parseRoutePrefix(route.ip_prefix);
      const hit = prefix && connected.find(({ network }) => covers(network, prefix));
      // To one and the same network northd mostly takes the connected port: then the route does no harm.
      if (prefix === null || !hit || !isBestRoute(view, router, route)) continue;
      const subject: RowRef = {
        database: "nb",
        table: "Logical_Router_Static_Route",
        uuid,
        name: route.ip_prefix,
      };
      yield {
        zone: name,
        text: `router ${router.name} has learned ${route.ip_prefix} via ${route.nexthop}, and port ${hit.port.name} is connected to ${hit.port.networks.join(" ")}`,
        rows: [subject, routerPortRef(hit.port)],
        fix: denyRouteFixes("learn", name, view, router, getLearnedRouteSource(route), route.ip_prefix),
      };
    }
  }
}

/** Whether packets take this route, of all that the router has to the same network. */
function isBestRoute(
  view: ZoneView,
  router: LogicalRouter,
  { _uuid, ip_prefix }: LogicalRouterStaticRoute,
): boolean {
  const { candidates: contenders } = selectBestRoute(view, router, networkKey(ip_prefix));
  return contenders.some(({ row, best: wins }) => wins && row.uuid === _uuid);
}

function covers(network: Prefix, prefix: Prefix): boolean {
  return !isDefaultRoute(prefix) && prefixContains(network, prefix);
}

/** northd from 25.03 on makes no group of learned routes with the origin `connected`. */
function* findRoutesWithoutEcmp({ name, view }: LoadedZone): Generator<Finding> {
  const { release, certain } = detectNorthdRelease(view);
  if (release < "25.03" || !certain) return;
  for (const router of view.nb.Logical_Router) {
    const seen = new Map<string, number>();
    for (const uuid of router.static_routes) {
      const route = view.nb.Logical_Router_Static_Route.get(uuid);
      if (route === undefined || !isLearnedRoute(route) || route.options.get("origin") !== "connected")
        continue;
      const key = `${networkKey(route.ip_prefix)} ${route.route_table}`;
      seen.set(key, (seen.get(key) ?? 0) + 1);
    }
    const several = [...seen].flatMap(([key, pathCount]) => (pathCount > 1 ? [key.trim()] : []));
    const [first] = several;
    if (first === undefined) continue;
    yield {
      zone: name,
      text: `router ${router.name} has several ways to ${formatCountedNoun(several.length, "learned prefix", "learned prefixes")}, ${first} for example: this ovn-northd uses one of them`,
      rows: [routerRef(router)],
      fix: [],
    };
  }
}
