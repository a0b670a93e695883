import type { ZoneCheck } from "#core/doctor/framework/check";
import { detectNorthdRelease } from "#core/explain/index";
import { isLearnedRoute, routerRef } from "#core/model/index";
import { formatCountedNoun } from "#core/util/counted-noun";

/** It came with 26.09, and what northd doesn't know it ranks lowest. */
export const originUnknown: ZoneCheck = {
  code: "IC0615",
  name: "origin-unknown",
  severity: "info",
  title: "ovn-northd doesn't know where learned routes stem from, and takes them for static",
  *findIn({ name, view }) {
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
  },
};
