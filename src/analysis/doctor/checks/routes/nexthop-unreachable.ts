import { defineCheck } from "#analysis/doctor/framework/check";
import { findSwitchMissingNexthop } from "#analysis/doctor/shared/missing-nexthops";
import { changeNexthopFix } from "#analysis/fixes/fixes";
import { createFaultId } from "#core/model/faults";
import { listOwnStaticRoutes } from "#core/model/index";
import type { LogicalRouterStaticRoute } from "#core/schema/nb";
import { formatCountedNoun } from "#core/util/counted-noun";

/** Checks manually configured routes and reports one finding per next hop. */
export const nexthopUnreachable = defineCheck({
  code: "IC0620",
  leadsTo: "IC0610",
  name: "nexthop-unreachable",
  subject: "interconnection",
  severity: "error",
  title: "a static route's next hop does not exist on the transit switch",
  // Two zones with static routes to each other could otherwise never attach. See `findDependencyErrors`.
  validation: "skip",
  *findIn({ name: zone, view }, _planned, deployment) {
    for (const router of view.nb.Logical_Router) {
      const lost = new Map<string, LogicalRouterStaticRoute[]>();
      for (const route of listOwnStaticRoutes(view, router)) {
        const transitSwitch = findSwitchMissingNexthop(deployment, view, router, route);
        if (transitSwitch === null) continue;
        const key = `${route.nexthop} on ${transitSwitch}`;
        lost.set(key, [...(lost.get(key) ?? []), route]);
      }
      for (const [where, [first, ...others]] of lost) {
        if (first === undefined) continue;
        const more = others.length === 0 ? "" : ` (and ${formatCountedNoun(others.length, "more network")})`;
        yield {
          zone,
          text: `router ${router.name} routes ${first.ip_prefix}${more} via ${where}, but no port on the switch has that address`,
          rows: [first, ...others].map(({ _uuid: uuid, ip_prefix: name }) => ({
            database: "nb",
            table: "Logical_Router_Static_Route",
            uuid,
            name,
          })),
          faults: [first, ...others].map(({ _uuid }) => createFaultId("no-neighbour", zone, _uuid)),
          fix: [first, ...others].map(({ _uuid: uuid }) => changeNexthopFix(zone, uuid)),
        };
      }
    }
  },
});
