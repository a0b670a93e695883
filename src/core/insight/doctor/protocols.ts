/** IC06: routes that come by a routing protocol, as BGP, in this zone or in another one. */
import {
  dynamicRoutesOf,
  isLearned,
  isStrict,
  learnedFrom,
  networkKey,
  routerOfDatapath,
  routerSubject,
  STATIC_ROUTES_BY_NETWORK,
} from "../../model/index.ts";
import { northdOf } from "../routes/index.ts";
import { count } from "../status.ts";
import type { Check, Finding, ReadZone, Remedy } from "./check.ts";
import { leftOut } from "./left-out.ts";
import { denyRoute } from "./remedies.ts";

const SUPPRESSED_DUPLICATES = leftOut({
  code: "IC0614",
  name: "route-by-two-protocols",
  severity: "warning",
  title: "a prefix comes by interconnection and by a routing protocol, as BGP",
  reasons: ["dynamic-route-wins"],
  because: () => "the router has it by a routing protocol already",
  remedy: ({ example, decidedBy }, zone) => denyTwice(zone, example.subject.uuid, decidedBy?.uuid),
});

export const PROTOCOL_CHECKS: readonly Check[] = [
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
    findIn: findUnknownOrigin,
  },
];

/** Finds networks that a router has learned both ways because the two prefixes differ as strings. */
function* findLearnedDuplicates(zone: ReadZone): Generator<Finding> {
  const { name, view } = zone;
  // In strict mode the controller suppresses these routes.
  if (isStrict(view)) return;
  for (const router of view.nb.Logical_Router) {
    const byPrefix = new Map(dynamicRoutesOf(view, router).map((route) => [route.ip_prefix, route]));
    for (const [prefix, dynamic] of byPrefix) {
      const learned = STATIC_ROUTES_BY_NETWORK.of(view, router, networkKey(prefix)).find(
        (route) => isLearned(route) && !byPrefix.has(route.ip_prefix),
      );
      if (learned === undefined) continue;
      yield {
        zone: name,
        text: `router ${router.name} has learned ${learned.ip_prefix} from another zone and ${prefix} from a routing protocol`,
        rows: [{ database: "sb", table: "Learned_Route", uuid: dynamic._uuid, name: prefix }],
        remedy: denyTwice(zone, learnedFrom(learned), dynamic._uuid),
      };
    }
  }
}

/** Suggests a filter that leaves a prefix to the routing protocol. */
function denyTwice({ name, view }: ReadZone, icRoute: string | undefined, dynamicRoute = ""): Remedy[] {
  const dynamic = view.sb.Learned_Route.get(dynamicRoute);
  const router = view.nb.Logical_Router.get(routerOfDatapath(view, dynamic?.datapath ?? "") ?? "");
  if (dynamic === undefined || router === undefined) return [];
  return denyRoute("learn", name, view, router, icRoute, dynamic.ip_prefix).map((command) => ({
    ...command,
    when: "the routing protocol's way is the right one",
  }));
}

/** It came with 26.09, and what northd doesn't know it ranks lowest. */
function* findUnknownOrigin({ name, view }: ReadZone): Generator<Finding> {
  const { release, certain } = northdOf(view);
  if (release >= "26.09" || !certain) return;
  for (const router of view.nb.Logical_Router) {
    const routes = router.static_routes.flatMap(
      (uuid) => view.nb.Logical_Router_Static_Route.get(uuid) ?? [],
    );
    const found = routes.filter(
      (route) => isLearned(route) && route.options.get("origin") === "connected-dynamic",
    );
    const [first] = found;
    if (first === undefined) continue;
    yield {
      zone: name,
      text:
        `router ${router.name} has learned ${count(found.length, "route")} that another zone has by a routing protocol, ${first.ip_prefix} ` +
        `for example: ovn-northd ${release} takes ${found.length === 1 ? "it" : "them"} for static`,
      rows: [routerSubject(router)],
      remedy: [],
    };
  }
}
