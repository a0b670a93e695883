import type { ZoneCheck } from "#analysis/doctor/framework/check";
import { isOptionSet } from "#analysis/doctor/shared/prefix-filters";
import type { Finding } from "#analysis/fixes/finding";
import { removeOptionFix, setOptionFix } from "#analysis/fixes/fixes";
import { nbGlobalRef, routerPortRef } from "#core/model/index";
import { acceptsTag, FILTER_TAG_OPTION, getTagRules, TAG_RULES_OPTION } from "#core/sync/reconcilers/index";
import type { LoadedZone } from "#deployment/state/deployment-state";

export const optionSuperseded: ZoneCheck = {
  code: "IC0505",
  name: "option-superseded",
  severity: "warning",
  title: "a deprecated option is ignored because its replacement is also set",
  findIn: (zone) => [...findIgnoredBlacklist(zone), ...findIgnoredTags(zone)],
};

function* findIgnoredBlacklist({ name, view }: LoadedZone): Generator<Finding> {
  if (!isOptionSet(view, "ic-route-denylist") || !isOptionSet(view, "ic-route-blacklist")) return;
  const [current = "", old = ""] = ["ic-route-denylist", "ic-route-blacklist"].map((key) =>
    view.options.get(key),
  );
  const both = [...new Set([...current.split(","), ...old.split(",")].map((entry) => entry.trim()))];
  const subject = nbGlobalRef(view);
  yield {
    zone: name,
    text: `ic-route-blacklist (${old}) is ignored because ic-route-denylist (${current}) is also set`,
    rows: [subject],
    fix: [
      {
        ...setOptionFix({ name, view }, subject, "ic-route-denylist", both.join(",")),
        condition: `all routers of the zone should filter ${old}`,
      },
      removeOptionFix({ name, view }, subject, "ic-route-blacklist"),
    ],
  };
}

function* findIgnoredTags(zone: LoadedZone): Generator<Finding> {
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
}
