import { defineCheck } from "#analysis/doctor/model/check";
import { groupEqualRows } from "#analysis/routing/row-copies";
import { listStaticRoutes, normalizeRouteName, routerRef } from "#core/model/index";
import { findNextChange } from "#core/model/releases/releases";
import { formatRouteTarget } from "#core/model/routing/next-hops";
import { LEARNED_ROUTE_KEY } from "#core/schema/keys/index";
import { findRoutingDomain } from "#deployment/domains/routing-domains";
import { detectController } from "#deployment/state/controller-release";

export const routeCopies = defineCheck({
  code: "IC0657",
  name: "route-copies",
  subject: "tenant",
  severity: "warning",
  title: "a router has several copies of a route",
  requires: [],
  *findIn(loaded, _planned, deployment) {
    const { name: zone, view } = loaded;
    for (const router of view.nb.Logical_Router) {
      const groups = groupEqualRows(listStaticRoutes(view, router), ({ ip_prefix }) => ip_prefix);
      const [equal = [], ...others] = groups.filter(({ length }) => length > 1);
      if (!equal[0] || !findRoutingDomain(deployment, { kind: "router", zone, uuid: router._uuid })) continue;
      const more = others.length > 0 ? ` (${others.length + 1} routes have copies)` : "";
      const release = LEARNED_ROUTE_KEY.has(equal[0]) && detectController(loaded).release;
      const fixed = release && findNextChange(release, "fewer-route-copies");
      const advice = fixed ? `; upgrade OVN's ovn-ic to ${fixed}, which fixes one cause` : "";
      yield {
        zone,
        text: `router ${router.name} has ${equal.length} copies of route ${normalizeRouteName(equal[0].ip_prefix)} via ${formatRouteTarget(equal[0].nexthop, equal[0].output_port)}${more}${advice}`,
        rows: [routerRef(router)],
        fix: [],
      };
    }
  },
});
