/** IC06: routes that zones tell each other of. */
import type { Subject, View } from "../../model/index.ts";
import {
  globalSubject,
  isDrained,
  isLearned,
  isTrue,
  learnedFrom,
  networkKey,
  routerPortSubject,
  routerSubject,
} from "../../model/index.ts";
import type { Prefix } from "../../net/prefix.ts";
import {
  isDefaultRoute,
  isLinkLocalNexthop,
  parsePrefix,
  parseRoutePrefix,
  prefixContains,
} from "../../net/prefix.ts";
import type { LogicalRouter, LogicalRouterStaticRoute } from "../../schema/nb.ts";
import { choiceOf, northdOf } from "../routes/index.ts";
import { count } from "../status.ts";
import type { World } from "../world.ts";
import type { Check, Finding, ReadZone, Remedy } from "./check.ts";
import { leftOut } from "./left-out.ts";
import { noted } from "./noted.ts";
import { findOverlaps, findShared } from "./prefixes.ts";
import { PROTOCOL_CHECKS } from "./protocols.ts";
import { denyRoute, nbctl, removeRoute, setOption, undrain } from "./remedies.ts";

/** An option that is off by default, and lets some routes pass. */
const switchOn = (option: string) => ({
  because: () => `${option} is not true`,
  remedy: (_dropped: unknown, zone: ReadZone): Remedy[] => {
    const remedy =
      option === "ic-route-adv" && isDrained(zone.view.options)
        ? undrain(zone.name)
        : setOption(zone, globalSubject(zone.view), option, "true");
    return [{ ...remedy, when: "they are wanted" }];
  },
});

export const ROUTE_CHECKS: readonly Check[] = [
  leftOut({
    code: "IC0601",
    name: "advertising-off",
    severity: "info",
    title: "a zone advertises no routes",
    reasons: ["advertising-off"],
    ...switchOn("ic-route-adv"),
  }),
  leftOut({
    code: "IC0602",
    name: "learning-off",
    severity: "info",
    title: "a zone learns no routes",
    reasons: ["learning-off"],
    ...switchOn("ic-route-learn"),
  }),
  leftOut({
    code: "IC0603",
    name: "default-route-not-learned",
    severity: "info",
    title: "a zone does not learn the default route that another one advertises",
    reasons: ["default-route-not-allowed"],
    option: "ic-route-learn-default",
    ...switchOn("ic-route-learn-default"),
  }),
  leftOut({
    code: "IC0604",
    name: "load-balancer-not-learned",
    severity: "info",
    title: "a zone does not learn the load balancers' addresses that another one advertises",
    reasons: ["load-balancer-not-allowed"],
    option: "ic-route-learn-lb",
    ...switchOn("ic-route-learn-lb"),
  }),
  leftOut({
    code: "IC0605",
    name: "family-without-address",
    severity: "warning",
    title: "a port on a transit switch has no address for a router's IPv4, or IPv6, networks",
    reasons: ["no-ipv4-address-on-port", "no-ipv6-address-on-port"],
    // An address that the port has, and its global binding has not, the controller is about to write.
    lasts: ({ reason, decidedBy }, { view }) => {
      const port = view.nb.Logical_Router_Port.get(decidedBy?.uuid ?? "");
      const networks = port?.networks.flatMap((text) => parsePrefix(text) ?? []) ?? [];
      const family = reason.includes("4") ? 4 : 6;
      return !networks.some((network) => network.family === family && !isLinkLocalNexthop(network));
    },
    because: ({ reason, decidedBy }) =>
      `port ${decidedBy?.name} has no ${reason.includes("4") ? "IPv4" : "IPv6"} address to be reached by`,
    remedy: ({ decidedBy }, { name }) => [
      nbctl(name, ["add", "Logical_Router_Port", decidedBy?.name ?? "", "networks", "ADDRESS"], {
        fill: ["ADDRESS"],
      }),
    ],
  }),
  leftOut({
    code: "IC0606",
    name: "own-route-wins",
    severity: "info",
    title: "a route is not learned, since the router has one of its own",
    reasons: ["own-static-route-wins", "own-load-balancer-wins"],
    because: ({ decidedBy }) => `the router's own ${decidedBy?.table} ${decidedBy?.name} comes first`,
    remedy: ({ decidedBy }, { name, view }) =>
      removeRoute(name, view, decidedBy?.uuid ?? "", { when: "the other zone's is wanted" }),
  }),
  noted({
    code: "IC0607",
    name: "route-unreadable",
    severity: "warning",
    title: "a route's prefix or next hop is none, or leads nowhere",
    reasons: ["invalid-prefix", "invalid-nexthop", "link-local-nexthop"],
    keyOf: ({ subject }) => subject.uuid,
    remedy: ({ subject }, { name, view }) => removeRoute(name, view, subject.uuid),
  }),
  {
    code: "IC0608",
    name: "prefix-shared",
    severity: "warning",
    title: "two zones advertise one prefix",
    needs: ["icSb"],
    find: findShared,
  },
  {
    code: "IC0609",
    name: "prefix-overlaps",
    severity: "info",
    title: "a zone advertises a part of another one's prefix",
    needs: ["icSb"],
    find: findOverlaps,
  },
  {
    code: "IC0610",
    name: "learned-over-connected",
    severity: "error",
    title: "a learned route leads away from a network that the router is connected to",
    findIn: findHijacked,
  },
  {
    code: "IC0611",
    name: "routes-not-balanced",
    severity: "info",
    title: "a prefix is learned over several transit switches, and only one of them is used",
    findIn: findUnbalanced,
  },
  leftOut({
    code: "IC0612",
    name: "default-route-not-advertised",
    severity: "info",
    title: "a zone keeps back a default route that another one is set to learn",
    reasons: ["default-route-not-allowed"],
    option: "ic-route-adv-default",
    matters: isWanted("ic-route-learn-default"),
    ...switchOn("ic-route-adv-default"),
  }),
  leftOut({
    code: "IC0613",
    name: "load-balancer-not-advertised",
    severity: "info",
    title: "a zone keeps back its load balancers' addresses, which another one is set to learn",
    reasons: ["load-balancer-not-allowed"],
    option: "ic-route-adv-lb",
    matters: isWanted("ic-route-learn-lb"),
    ...switchOn("ic-route-adv-lb"),
  }),
  ...PROTOCOL_CHECKS,
];

/** Whether another zone is set to learn what this one keeps back. */
function isWanted(option: string) {
  return (zone: ReadZone, { zones }: World): boolean =>
    [...zones.values()].some(
      ({ name, view }) =>
        name !== zone.name &&
        isTrue(view?.options.get("ic-route-learn")) &&
        isTrue(view?.options.get(option)),
    );
}

/** A part of a connected network, or all of it, is sent to another zone. What is larger does no harm. */
function* findHijacked({ name, view }: ReadZone): Generator<Finding> {
  for (const router of view.nb.Logical_Router) {
    const connected = router.ports.flatMap((uuid) => {
      const port = view.nb.Logical_Router_Port.get(uuid);
      const networks = port?.networks.flatMap((text) => parsePrefix(text) ?? []) ?? [];
      return port === undefined ? [] : networks.map((network) => ({ port, network }));
    });
    if (connected.length === 0) continue;
    for (const uuid of router.static_routes) {
      const route = view.nb.Logical_Router_Static_Route.get(uuid);
      if (route === undefined || !isLearned(route)) continue;
      const prefix = parseRoutePrefix(route.ip_prefix);
      const hit = prefix && connected.find(({ network }) => covers(network, prefix));
      // To one and the same network northd mostly takes the connected port: then the route does no harm.
      if (prefix === null || !hit || !isTaken(view, router, route)) continue;
      const subject: Subject = {
        database: "nb",
        table: "Logical_Router_Static_Route",
        uuid,
        name: route.ip_prefix,
      };
      yield {
        zone: name,
        text: `router ${router.name} has learned ${route.ip_prefix} via ${route.nexthop}, and port ${hit.port.name} is connected to ${hit.port.networks.join(" ")}`,
        rows: [subject, routerPortSubject(hit.port)],
        remedy: denyRoute("learn", name, view, router, learnedFrom(route), route.ip_prefix),
      };
    }
  }
}

/** Whether packets take this route, of all that the router has to the same network. */
function isTaken(view: View, router: LogicalRouter, { _uuid, ip_prefix }: LogicalRouterStaticRoute): boolean {
  const { contenders } = choiceOf(view, router, networkKey(ip_prefix));
  return contenders.some(({ row, wins }) => wins && row.uuid === _uuid);
}

function covers(network: Prefix, prefix: Prefix): boolean {
  return !isDefaultRoute(prefix) && prefixContains(network, prefix);
}

/** northd from 25.03 on makes no group of learned routes with the origin `connected`. */
function* findUnbalanced({ name, view }: ReadZone): Generator<Finding> {
  const { release, certain } = northdOf(view);
  if (release < "25.03" || !certain) return;
  for (const router of view.nb.Logical_Router) {
    const seen = new Map<string, number>();
    for (const uuid of router.static_routes) {
      const route = view.nb.Logical_Router_Static_Route.get(uuid);
      if (route === undefined || !isLearned(route) || route.options.get("origin") !== "connected") continue;
      const key = `${networkKey(route.ip_prefix)} ${route.route_table}`;
      seen.set(key, (seen.get(key) ?? 0) + 1);
    }
    const several = [...seen].flatMap(([key, ways]) => (ways > 1 ? [key.trim()] : []));
    const [first] = several;
    if (first === undefined) continue;
    yield {
      zone: name,
      text: `router ${router.name} has several ways to ${count(several.length, "learned prefix", "learned prefixes")}, ${first} for example: this ovn-northd uses one of them`,
      rows: [routerSubject(router)],
      remedy: [],
    };
  }
}
