import { isOptionSet } from "#analysis/doctor/facts/filters/prefix-filters";
import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import { inspectRouteFixes } from "#analysis/fixes/fixes";
import { nbGlobalRef, routerPortRef } from "#core/model/index";
import {
  BLACKLIST_OPTION,
  DENYLIST_OPTION,
  FILTER_TAG_OPTION,
  TAG_RULES_OPTION,
} from "#core/schema/keys/index";
import { acceptsTag, getTagRules } from "#core/sync/reconcilers/index";
import type { LoadedZone } from "#deployment/state/deployment-state";

export const optionSuperseded = defineCheck({
  code: "IC0505",
  name: "option-superseded",
  subject: "interconnection",
  severity: "warning",
  title: "a deprecated option is ignored because its replacement is also set",
  requires: [],
  findIn: (zone) => [...findIgnoredBlacklist(zone), ...findIgnoredTags(zone)],
});

function* findIgnoredBlacklist({ name, view }: LoadedZone): Generator<Finding> {
  if (!isOptionSet(view, DENYLIST_OPTION) || !isOptionSet(view, BLACKLIST_OPTION)) return;
  const current = DENYLIST_OPTION.get(view) ?? "";
  const old = BLACKLIST_OPTION.get(view) ?? "";
  const subject = nbGlobalRef(view);
  yield {
    zone: name,
    text: `ic-route-blacklist (${old}) is ignored because ic-route-denylist (${current}) is also set`,
    rows: [subject],
    fix: inspectRouteFixes(name, subject),
  };
}

function* findIgnoredTags(zone: LoadedZone): Generator<Finding> {
  for (const port of zone.view.nb.Logical_Router_Port) {
    const tag = FILTER_TAG_OPTION.get(port) ?? "";
    const rules = tag === "" ? null : getTagRules(port);
    // Blocking a tag with both options is correct during an upgrade.
    if (rules === null || !acceptsTag(rules, tag)) continue;
    const subject = routerPortRef(port);
    yield {
      zone: zone.name,
      text: `${FILTER_TAG_OPTION.name}=${tag} on ${port.name} is ignored because ${TAG_RULES_OPTION.name}=${TAG_RULES_OPTION.get(port)} is also set`,
      rows: [subject],
      fix: inspectRouteFixes(zone.name, subject),
    };
  }
}
