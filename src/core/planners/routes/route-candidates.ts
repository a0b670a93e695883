/** What routers could advertise: the rows behind routes. */
import { compareAtoms } from "ovsdb-client-ts";
import type { Subject, TransitPort, View } from "../../model/index.ts";
import {
  BALANCERS_BY_VIP,
  DYNAMIC_ROUTES_BY_NETWORK,
  fact,
  isTransitPort,
  isTrue,
  joinKey,
  networkKey,
  OWN_ROUTES_BY_PREFIX,
  PORTS_BY_PREFIX,
  prefixKey,
  routerPortSubject,
  routerSubject,
  routersOnSwitch,
  routesOnSwitch,
  transitPortsOn,
} from "../../model/index.ts";
import type {
  LoadBalancer,
  LogicalRouter,
  LogicalRouterPort,
  LogicalRouterStaticRoute,
} from "../../schema/nb.ts";
import type { LearnedRoute } from "../../schema/sb.ts";
import type { Candidate, Source } from "./advertising-rules.ts";

const RANKS: Readonly<Record<Source, number>> = { static: 0, connected: 1, loadbalancer: 2, dynamic: 3 };

const routersThere = fact(
  (view: View, transitSwitch: string) => new Set(routersOnSwitch(view, transitSwitch)),
);

/** What has this prefix, the most wanted first. */
export function candidates(view: View, transitSwitch: string, text: string): Candidate[] {
  const found: Candidate[][] = [];
  const here = routersThere(view, transitSwitch);
  const portsOf = (router: LogicalRouter) => transitPortsOn(view, router, transitSwitch);
  for (const { router, row } of OWN_ROUTES_BY_PREFIX.among(view, here, text))
    for (const port of portsOf(router)) found.push([staticCandidate(view, row, port)]);
  for (const { router, row } of PORTS_BY_PREFIX.among(view, here, text)) {
    if (isTransitPort(view, router, row)) continue;
    for (const port of portsOf(router)) found.push(connectedCandidates(view, row, port));
  }
  for (const { router, row } of BALANCERS_BY_VIP.among(view, here, text))
    for (const port of portsOf(router)) found.push(balancerCandidate(row, port));
  for (const { router, row } of DYNAMIC_ROUTES_BY_NETWORK.among(view, here, networkKey(text))) {
    if (prefixKey(row.ip_prefix) !== text) continue;
    for (const port of portsOf(router)) found.push(dynamicCandidates(view, row, port));
  }
  // Load balancers with the same VIP yield the same route. Keeping the one that the row names avoids a write
  // after taking over from OVN, which may have chosen either.
  const isCurrent = ({ kind, source }: Candidate) =>
    kind === "loadbalancer" &&
    routesOnSwitch(view, transitSwitch, networkKey(text)).some(
      (route) => route.availability_zone === view.zone && route.external_ids.get("nb-id") === source.uuid,
    );
  return found
    .flat()
    .sort(
      (a, b) =>
        RANKS[a.kind] - RANKS[b.kind] || Number(isCurrent(b)) - Number(isCurrent(a)) || compareSources(a, b),
    );
}

/** Of several candidates with one place in the global database the first one gets it. */
export function placeOf({ routeTable }: Candidate, nexthop: string): string {
  return joinKey(routeTable, nexthop);
}

/** What a candidate becomes in the global database. */
export function advertisement(view: View, candidate: Candidate, text: string, nexthop: string) {
  const { port, source, routeTable, origin, override } = candidate;
  return {
    columns: {
      transit_switch: port.transitSwitch,
      availability_zone: view.zone ?? "",
      route_table: routeTable,
      ip_prefix: text,
      nexthop,
      origin,
    },
    mapKeys: {
      options: { "override-connected": override ? "true" : null },
      external_ids: {
        "nb-id": source.uuid,
        "lr-id": port.router._uuid,
        "ic-route-tag": port.routerPort.options.get("ic-route-tag") ?? null,
      },
    },
  };
}

function compareSources(a: Candidate, b: Candidate): number {
  if (a.source.uuid !== b.source.uuid) return a.source.uuid < b.source.uuid ? -1 : 1;
  // Of routers that share it, the same one in each run.
  return Number(a.override) - Number(b.override) || compareAtoms(a.port.router._uuid, b.port.router._uuid);
}

function staticCandidate(view: View, route: LogicalRouterStaticRoute, port: TransitPort): Candidate {
  return {
    kind: "static",
    origin: "static",
    port,
    source: routeSubject(route),
    routeTable: route.route_table,
    override: view.has("icSb", "Route", "options") && isTrue(route.options.get("override-connected")),
    route,
  };
}

function routeSubject(route: LogicalRouterStaticRoute): Subject {
  return {
    database: "nb",
    table: "Logical_Router_Static_Route",
    uuid: route._uuid,
    name: route.ip_prefix,
  };
}

/**
 * A network is advertised into the main table, and where the transit port has a table of its own, into that
 * too.
 */
function connectedCandidates(view: View, routerPort: LogicalRouterPort, port: TransitPort): Candidate[] {
  const main: Candidate = {
    kind: "connected",
    origin: "connected",
    port,
    source: routerPortSubject(routerPort),
    routeTable: "",
    override: false,
  };
  return [main, ...inOwnTable(view, main)];
}

/** Networks go into the table of the transit port once more, if it has one. */
function inOwnTable(view: View, main: Candidate): Candidate[] {
  const table = main.port.routerPort.options.get("route_table") ?? "";
  if (table === "" || !view.has("icSb", "Route", "options")) return [];
  return [{ ...main, origin: "connected", routeTable: table, override: true }];
}

function balancerCandidate(balancer: LoadBalancer, port: TransitPort): Candidate[] {
  const source: Subject = {
    database: "nb",
    table: "Load_Balancer",
    uuid: balancer._uuid,
    name: balancer.name,
  };
  const candidate: Candidate = {
    kind: "loadbalancer",
    origin: "loadbalancer",
    port,
    source,
    routeTable: "",
    override: false,
  };
  return [candidate];
}

/** What northd learned from outside, by dynamic routing. */
function dynamicCandidates(view: View, route: LearnedRoute, port: TransitPort): Candidate[] {
  const known = view.allows("icSb", "Route", "origin", "connected-dynamic");
  const main: Candidate = {
    kind: "dynamic",
    origin: known ? "connected-dynamic" : "connected",
    port,
    source: { ...routerSubject(port.router), name: `${port.router.name} (${route.ip_prefix})` },
    routeTable: "",
    override: false,
  };
  return [main, ...inOwnTable(view, main)];
}
