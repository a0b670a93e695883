import { defineCheck } from "#analysis/doctor/model/check";
import { omitRouteCopies } from "#analysis/routing/row-copies";
import { isLearnedRoute, listStaticRoutes, networkKey, routerRef } from "#core/model/index";
import { detectNorthdRelease, hasBehavior } from "#core/model/releases/releases";
import { ORIGIN_OPTION } from "#core/schema/keys/index";
import { formatCountedNoun } from "#core/util/counted-noun";

export const ecmpNotUsed = defineCheck({
  code: "IC0611",
  name: "ecmp-not-used",
  subject: "tenant",
  severity: "note",
  title: "a prefix is learned over multiple transit switches, but only one path is used",
  requires: [],
  *findIn({ name, view }) {
    if (!detectNorthdRelease(view).certain || !hasBehavior(view, "no-ecmp-for-connected-origin")) return;
    for (const router of view.nb.Logical_Router) {
      const seen = new Map<string, number>();
      for (const route of omitRouteCopies(listStaticRoutes(view, router))) {
        if (ORIGIN_OPTION.get(route) !== "connected" || !isLearnedRoute(route)) continue;
        const key = `${networkKey(route.ip_prefix)} ${route.route_table}`;
        seen.set(key, (seen.get(key) ?? 0) + 1);
      }
      const several = [...seen].flatMap(([key, pathCount]) => (pathCount > 1 ? [key.trim()] : []));
      const [first] = several;
      if (first === undefined) continue;
      yield {
        zone: name,
        text: `router ${router.name} has multiple paths to ${formatCountedNoun(several.length, "learned prefix", "learned prefixes")} (e.g. ${first}), but this ovn-northd release uses only one`,
        rows: [routerRef(router)],
        fix: [],
      };
    }
  },
});
