import { defineCheck } from "#analysis/doctor/model/check";
import { isLearnedRoute, listStaticRoutes, networkKey, routerRef } from "#core/model/index";
import { detectNorthdRelease, hasBehavior } from "#core/model/releases/releases";
import { ORIGIN_OPTION } from "#core/schema/keys/index";
import { formatCountedNoun } from "#core/util/counted-noun";

export const originUnknown = defineCheck({
  code: "IC0615",
  name: "origin-unknown",
  subject: "interconnection",
  severity: "note",
  title: "ovn-northd treats learned routes with an unsupported origin as static",
  requires: [],
  *findIn({ name, view }) {
    const { release, certain } = detectNorthdRelease(view);
    if (!certain || hasBehavior(view, "connected-dynamic-origin")) return;
    for (const router of view.nb.Logical_Router) {
      const found = listStaticRoutes(view, router).filter(
        (route) => ORIGIN_OPTION.get(route) === "connected-dynamic" && isLearnedRoute(route),
      );
      const [first] = found;
      if (first === undefined) continue;
      yield {
        zone: name,
        text:
          `router ${router.name} learned ${formatCountedNoun(found.length, "route")} with origin connected-dynamic (e.g. ${networkKey(first.ip_prefix)}), ` +
          `which ovn-northd ${release} treats as static`,
        rows: [routerRef(router)],
        fix: [],
      };
    }
  },
});
