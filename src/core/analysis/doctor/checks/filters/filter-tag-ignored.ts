import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import { removeOptionFix } from "#core/analysis/fixes/fixes";
import { routerPortRef } from "#core/model/index";
import { acceptsTag, FILTER_TAG_OPTION, getTagRules, TAG_RULES_OPTION } from "#core/sync/reconcilers/index";

export const filterTagIgnored: ZoneCheck = {
  code: "IC0512",
  name: "filter-tag-ignored",
  severity: "warning",
  title: "ic-route-learn-tag-rules accepts the tag in ic-route-filter-tag",
  *findIn(zone) {
    for (const port of zone.view.nb.Logical_Router_Port) {
      const tag = port.options.get(FILTER_TAG_OPTION) ?? "";
      const rules = tag === "" ? null : getTagRules(port);
      // Blocking a tag with both options is correct during an upgrade.
      if (rules === null || !acceptsTag(rules, tag)) continue;
      const subject = routerPortRef(port);
      const remove = removeOptionFix(zone, subject, FILTER_TAG_OPTION);
      yield {
        zone: zone.name,
        text: `${FILTER_TAG_OPTION}=${tag} on ${port.name} is ignored because ${TAG_RULES_OPTION}=${port.options.get(TAG_RULES_OPTION)} is also set`,
        rows: [subject],
        fix: [{ ...remove, condition: `routes with tag ${tag} should be learned` }],
      };
    }
  },
};
