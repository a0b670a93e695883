/** IC06: routes that come by a routing protocol, as BGP, in this zone or in another one. */

import type { DoctorCheck, Finding, Fix, LoadedZone } from "../diagnostics/check.ts";
import { denyRouteFixes } from "../diagnostics/fixes.ts";
import { detectNorthdRelease } from "../explain/index.ts";
import {
  findRouterIdByDatapath,
  getLearnedRouteSource,
  isLearnedRoute,
  isStrict,
  listDynamicRoutes,
  networkKey,
  routerRef,
  STATIC_ROUTES_BY_NETWORK,
} from "../model/index.ts";
import { formatCountedNoun } from "../util/counted-noun.ts";
import { defineRejectedRouteCheck } from "./rejected-route-check.ts";

const SUPPRESSED_DUPLICATES = defineRejectedRouteCheck({
  code: "IC0614",
  name: "dynamic-route-conflict",
  severity: "warning",
  title: "a prefix comes by interconnection and by a routing protocol, as BGP",
  reasons: ["dynamic-route-wins"],
  because: () => "the router has it by a routing protocol already",
  fix: ({ example, decidedBy }, zone) => preferDynamicRouteFixes(zone, example.subject.uuid, decidedBy?.uuid),
});

export const DYNAMIC_ROUTING_CHECKS: readonly DoctorCheck[] = [
  {
    ...SUPPRESSED_DUPLICATES,
    *findIn(zone, planned, world) {
      yield* SUPPRESSED_DUPLICATES.findIn(zone, planned, world);
      yield* findLearnedDuplicates(zone);
    },
  },
  {
    code: "IC0615",
    name: "origin-unknown",
    severity: "info",
    title: "ovn-northd doesn't know where learned routes stem from, and takes them for static",
    findIn: findUnknownRouteOrigins,
  },
];

/** Finds networks that a router has learned both ways because the two prefixes differ as strings. */
function* findLearnedDuplicates(zone: LoadedZone): Generator<Finding> {
  const { name, view } = zone;
  // In strict mode the controller suppresses these routes.
  if (isStrict(view)) return;
  for (const router of view.nb.Logical_Router) {
    const byPrefix = new Map(listDynamicRoutes(view, router).map((route) => [route.ip_prefix, route]));
    for (const [prefix, dynamic] of byPrefix) {
      const learned = STATIC_ROUTES_BY_NETWORK.find(view, router, networkKey(prefix)).find(
        (route) => isLearnedRoute(route) && !byPrefix.has(route.ip_prefix),
      );
      if (learned === undefined) continue;
      yield {
        zone: name,
        text: `router ${router.name} has learned ${learned.ip_prefix} from another zone and ${prefix} from a routing protocol`,
        rows: [{ database: "sb", table: "Learned_Route", uuid: dynamic._uuid, name: prefix }],
        fix: preferDynamicRouteFixes(zone, getLearnedRouteSource(learned), dynamic._uuid),
      };
    }
  }
}

/** Suggests a filter that leaves a prefix to the routing protocol. */
function preferDynamicRouteFixes(
  { name, view }: LoadedZone,
  icRoute: string | undefined,
  dynamicRoute = "",
): Fix[] {
  const dynamic = view.sb.Learned_Route.get(dynamicRoute);
  const router = view.nb.Logical_Router.get(findRouterIdByDatapath(view, dynamic?.datapath ?? "") ?? "");
  if (dynamic === undefined || router === undefined) return [];
  return denyRouteFixes("learn", name, view, router, icRoute, dynamic.ip_prefix).map((command) => ({
    ...command,
    when: "the routing protocol's way is the right one",
  }));
}

/** It came with 26.09, and what northd doesn't know it ranks lowest. */
function* findUnknownRouteOrigins({ name, view }: LoadedZone): Generator<Finding> {
  const { release, certain } = detectNorthdRelease(view);
  if (release >= "26.09" || !certain) return;
  for (const router of view.nb.Logical_Router) {
    const routes = router.static_routes.flatMap(
      (uuid) => view.nb.Logical_Router_Static_Route.get(uuid) ?? [],
    );
    const found = routes.filter(
      (route) => isLearnedRoute(route) && route.options.get("origin") === "connected-dynamic",
    );
    const [first] = found;
    if (first === undefined) continue;
    yield {
      zone: name,
      text:
        `router ${router.name} has learned ${formatCountedNoun(found.length, "route")} that another zone has by a routing protocol, ${first.ip_prefix} ` +
        `for example: ovn-northd ${release} takes ${found.length === 1 ? "it" : "them"} for static`,
      rows: [routerRef(router)],
      fix: [],
    };
  }
}
