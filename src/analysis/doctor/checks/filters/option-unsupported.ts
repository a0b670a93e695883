import { defineCheck } from "#analysis/doctor/framework/check";
import { listIgnoredOptions } from "#analysis/explain/index";
import { removeOptionFix, setOptionFix } from "#analysis/fixes/fixes";
import type { OptionRef } from "#core/model/index";
import { toRowRef } from "#core/model/index";
import { BLACKLIST_OPTION, DENYLIST_OPTION } from "#core/schema/keys/index";
import type { Fix } from "#core/util/problem";
import {
  describeController,
  detectController,
  getOptionRelease,
  hasControllerBehavior,
} from "#deployment/controller-release";
import type { LoadedZone } from "#deployment/state/deployment-state";

export const optionUnsupported = defineCheck({
  code: "IC0511",
  name: "option-unsupported",
  subject: "interconnection",
  severity: "warning",
  title: "a zone's controller ignores an option that is set",
  validation: "invalid-input",
  requires: ["icNb", "icSb"],
  *find(deployment, rawDeployment) {
    for (const zone of rawDeployment.loadedZones.values()) {
      const { name } = zone;
      if (!deployment.loadedZones.has(name)) continue;
      for (const ignored of listIgnoredOptions(zone)) {
        const { table, uuid, option, value } = ignored;
        // An empty or false value does not enable the option.
        if (/^(false|)$/i.test(value)) continue;
        const since = getOptionRelease(option, table);
        yield {
          zone: name,
          text:
            `${option}=${value} on ${table} ${ignored.name} has no effect: zone ${name} runs ` +
            `${describeController(detectController(zone))}, and the option requires ovn-ic-tools${since ? ` or OVN ${since}` : ""}`,
          rows: [toRowRef(ignored)],
          key: `${uuid} ${option}`,
          fix: suggestFixes(zone, ignored),
        };
      }
    }
  },
});

function suggestFixes(zone: LoadedZone, ignored: OptionRef): Fix[] {
  const remove = removeOptionFix(zone, ignored, ignored.option);
  // An IPv6 entry that matches only by prefix length would block unrelated routes.
  const isMisread =
    ignored.value.includes(":") && !hasControllerBehavior(zone, "ipv6-deny-list-matches-address");
  if (ignored.option !== DENYLIST_OPTION.name || ignored.table !== "NB_Global" || isMisread)
    return [{ ...remove, condition: "the option is not needed" }];
  const entries = `${BLACKLIST_OPTION.get(zone.view) ?? ""},${ignored.value}`.split(",");
  const merged = new Set(entries.map((entry) => entry.trim()).filter((entry) => entry !== ""));
  const enforce = setOptionFix(zone, ignored, BLACKLIST_OPTION.name, [...merged].join());
  return [{ ...enforce, condition: `all routers of the zone should filter ${ignored.value}` }, remove];
}
