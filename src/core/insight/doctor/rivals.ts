/** IC06: what goes before a learned route in a router, and what a learned route should not go before. */
import type { Subject, View } from "../../model/index.ts";
import {
  icRouteSubject,
  isLearned,
  isTransitPort,
  learnedFrom,
  networkKey,
  routerPortSubject,
  routerSubject,
  routersOfRoute,
  STATIC_ROUTES_BY_NETWORK,
  transitSwitchOf,
} from "../../model/index.ts";
import { hostKey } from "../../net/addresses.ts";
import { parseNexthop } from "../../net/prefix.ts";
import type { LogicalRouter, LogicalRouterStaticRoute } from "../../schema/nb.ts";
import { choiceOf, isInAllTables, northdOf, portTowards } from "../routes/index.ts";
import { count } from "../status.ts";
import { openPort, portWith, switchOfPort } from "../trace/hops/ports.ts";
import type { World } from "../world.ts";
import { findAnsweredTwice, findTakenBefore } from "./answered.ts";
import type { Check, Finding, ReadZone } from "./check.ts";
import type { PlannedZone } from "./planned.ts";
import { findPolicies } from "./policies.ts";
import { anotherNexthop, denyRoute, removeOption } from "./remedies.ts";

export const RIVAL_CHECKS: readonly Check[] = [
  {
    code: "IC0616",
    name: "policy-before-route",
    severity: "warning",
    title: "a router's policy decides about packets that a learned route is for",
    findIn: findPolicies,
  },
  {
    code: "IC0617",
    name: "route-table-without-learned",
    severity: "warning",
    title: "packets of a port go by a route table that learned routes are not in",
    findIn: findOtherTables,
  },
  {
    code: "IC0618",
    name: "learned-before-own",
    severity: "warning",
    title: "a learned route goes before a static one that somebody wrote",
    findIn: findPassedOver,
  },
  {
    code: "IC0619",
    leadsTo: "IC0610",
    name: "route-loop",
    severity: "error",
    title: "two zones send the packets for a network to each other",
    needs: ["icSb"],
    find: findLoops,
  },
  {
    code: "IC0620",
    leadsTo: "IC0610",
    name: "nexthop-nobody",
    severity: "error",
    title: "a static route leads to an address that nobody has on a transit switch",
    findIn: findNobody,
  },
  {
    code: "IC0621",
    name: "address-answered-twice",
    severity: "info",
    title: "two zones have one address for NAT, or for a load balancer",
    needs: [],
    find: findAnsweredTwice,
  },
  {
    code: "IC0622",
    name: "balancer-before-learned",
    severity: "warning",
    title: "a load balancer takes packets for an address that is in another zone's network",
    findIn: findTakenBefore,
  },
];

/** The first of a router's learned routes for which something holds. */
function learnedRoute(
  { nb }: View,
  router: LogicalRouter,
  holds: (route: LogicalRouterStaticRoute) => boolean,
): LogicalRouterStaticRoute | undefined {
  for (const uuid of router.static_routes) {
    const route = nb.Logical_Router_Static_Route.get(uuid);
    if (route !== undefined && isLearned(route) && holds(route)) return route;
  }
  return undefined;
}

function* findOtherTables({ name: zone, view }: ReadZone): Generator<Finding> {
  const { release, certain } = northdOf(view);
  if (!certain) return;
  for (const router of view.nb.Logical_Router) {
    for (const uuid of router.ports) {
      const port = view.nb.Logical_Router_Port.get(uuid);
      const table = port?.options.get("route_table") ?? "";
      if (port === undefined || table === "" || isTransitPort(view, router, port)) continue;
      const isOut = (route: LogicalRouterStaticRoute) =>
        route.route_table !== table &&
        !isInAllTables(view, router, route, release) &&
        !hasOwnRoute(view, router, table, route.ip_prefix);
      const example = learnedRoute(view, router, isOut);
      if (example === undefined) continue;
      const subject = routerPortSubject(port);
      yield {
        zone,
        text:
          `what comes in by port ${port.name} goes by route table ${table}, and what router ${router.name} has learned is not in it, ` +
          `${example.ip_prefix} for example`,
        rows: [subject, routerSubject(router)],
        remedy: [
          {
            ...removeOption({ name: zone, view }, subject, "route_table"),
            when: "its hosts are to reach other zones",
          },
        ],
      };
    }
  }
}

function hasOwnRoute(view: View, router: LogicalRouter, table: string, prefix: string): boolean {
  return STATIC_ROUTES_BY_NETWORK.of(view, router, networkKey(prefix)).some(
    (route) => route.route_table === table,
  );
}

/** ovn-northd from 25.03 on takes what is connected in another zone for connected. */
function* findPassedOver({ name: zone, view }: ReadZone): Generator<Finding> {
  for (const router of view.nb.Logical_Router) {
    for (const uuid of router.static_routes) {
      const own = view.nb.Logical_Router_Static_Route.get(uuid);
      if (own === undefined || isLearned(own)) continue;
      const network = networkKey(own.ip_prefix);
      // As a rule nobody has learned it, and then there is nothing to compare.
      if (view.nbIndexes.routeByNetwork.count(network) < 2) continue;
      const { contenders, northd } = choiceOf(view, router, network);
      const winner = contenders.find(({ kind, wins }) => kind === "learned" && wins);
      const loses = contenders.some(({ row, wins }) => row.uuid === uuid && !wins);
      const learned = view.nb.Logical_Router_Static_Route.get(winner?.row.uuid ?? "");
      if (!northd.certain || !loses || learned === undefined) continue;
      const row: Subject = {
        database: "nb",
        table: "Logical_Router_Static_Route",
        uuid,
        name: own.ip_prefix,
      };
      yield {
        zone,
        text:
          `router ${router.name} has a static route to ${own.ip_prefix} via ${own.nexthop}, ` +
          `and sends by ${learned.nexthop}, as it has learned ${learned.ip_prefix} from another zone`,
        rows: [row, routerSubject(router)],
        remedy: denyRoute("learn", zone, view, router, learnedFrom(learned), learned.ip_prefix),
      };
    }
  }
}

/**
 * A zone advertises a static route whose next hop is another zone's port: that one learns it, and sends back.
 */
function* findLoops({ global, zones }: World): Generator<Finding> {
  const nameOf = (uuid: string) => global.icSb.Availability_Zone.get(uuid)?.name ?? "";
  for (const route of global.icSb.Route) {
    if (route.origin !== "static") continue;
    const advertiser = zones.get(nameOf(route.availability_zone));
    const view = advertiser?.view ?? null;
    const source = view?.nb.Logical_Router_Static_Route.get(route.external_ids.get("nb-id") ?? "");
    const routers = view === null || source === undefined ? [] : routersOfRoute(view, source);
    const router = routers.find(({ _uuid }) => _uuid === route.external_ids.get("lr-id")) ?? routers[0];
    if (advertiser === undefined || view === null || source === undefined || router === undefined) continue;
    const [next] = global.icSbIndexes.portByAddress.find(hostKey(source.nexthop) ?? "");
    const other = zones.get(nameOf(next?.availability_zone ?? ""));
    if (next === undefined || other === undefined || other === advertiser) continue;
    const back = other.view?.nbIndexes.routeByNetwork
      .find(networkKey(route.ip_prefix))
      .find((one) => learnedFrom(one) === route._uuid);
    if (back === undefined) continue;
    yield {
      zone: advertiser.name,
      text:
        `zone ${advertiser.name} sends packets for ${route.ip_prefix} to zone ${other.name} (via ${source.nexthop}), ` +
        `and advertises it: zone ${other.name} has learned it, and sends them back`,
      rows: [icRouteSubject(route)],
      remedy: denyRoute("adv", advertiser.name, view, router, route._uuid, route.ip_prefix),
    };
  }
}

/** Routes that somebody wrote, by the next hop that they share. */
function* findNobody(
  { name: zone, view }: ReadZone,
  _planned: PlannedZone,
  world: World,
): Generator<Finding> {
  for (const router of view.nb.Logical_Router) {
    const routes = router.static_routes.flatMap((uuid) => {
      const route = view.nb.Logical_Router_Static_Route.get(uuid);
      return route === undefined || isLearned(route) ? [] : [route];
    });
    const lost = new Map<string, LogicalRouterStaticRoute[]>();
    for (const route of routes) {
      const transitSwitch = nobodyOn(world, view, router, route);
      if (transitSwitch === null) continue;
      const key = `${route.nexthop} on ${transitSwitch}`;
      lost.set(key, [...(lost.get(key) ?? []), route]);
    }
    for (const [where, [first, ...others]] of lost) {
      if (first === undefined) continue;
      const more = others.length === 0 ? "" : ` (and for ${count(others.length, "more network")})`;
      yield {
        zone,
        text: `router ${router.name} sends packets for ${first.ip_prefix}${more} to ${where}, and nobody there has that address`,
        rows: [first, ...others].map(({ _uuid: uuid, ip_prefix: name }) => ({
          database: "nb",
          table: "Logical_Router_Static_Route",
          uuid,
          name,
        })),
        remedy: [first, ...others].map(({ _uuid: uuid }) => anotherNexthop(zone, uuid)),
      };
    }
  }
}

/** The transit switch on which a route's next hop is to be, if it is certain that nobody has it there. */
function nobodyOn(
  world: World,
  view: View,
  router: LogicalRouter,
  route: LogicalRouterStaticRoute,
): string | null {
  const [port, nexthop] = [portTowards(view, router, route), parseNexthop(route.nexthop)];
  if (port === undefined || nexthop === null || !isTransitPort(view, router, port)) return null;
  for (const switchPort of view.nbIndexes.switchPortByRouterPort.find(port.name)) {
    const transitSwitch = transitSwitchOf(view, switchPort);
    const ls = switchOfPort(view, switchPort);
    if (transitSwitch === undefined || ls === undefined) continue;
    const isThere = portWith(world, view, ls, nexthop) !== undefined;
    return isThere || openPort(world, view, ls) !== undefined ? null : transitSwitch;
  }
  return null;
}
