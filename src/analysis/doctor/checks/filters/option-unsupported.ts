import { defineCheck } from "#analysis/doctor/model/check";
import { inspectRouteFixes } from "#analysis/fixes/fixes";
import { toRowRef } from "#core/model/index";
import { describeController, detectController, getOptionRelease } from "#deployment/state/controller-release";
import { listIgnoredOptions } from "#deployment/state/ignored-options";

export const optionUnsupported = defineCheck({
  code: "IC0511",
  name: "option-unsupported",
  subject: "interconnection",
  severity: "warning",
  title: "a zone's controller ignores an option that is set",
  requires: ["icSb"],
  inChange: { validation: "invalid-input" },
  *find(deployment, rawDeployment) {
    for (const zone of rawDeployment.loadedZones.values()) {
      const { name } = zone;
      if (!deployment.loadedZones.has(name)) continue;
      for (const ignored of listIgnoredOptions(zone)) {
        const { table, option, value } = ignored;
        // An empty or false value does not enable the option.
        if (/^(false|)$/i.test(value)) continue;
        const since = getOptionRelease(option, table);
        yield {
          zone: name,
          text:
            `${option}=${value} on ${table} ${ignored.name} has no effect: zone ${name} runs ` +
            `${describeController(detectController(zone))}, and the option requires ovn-ic-tools${since ? ` or OVN ${since}` : ""}`,
          rows: [toRowRef(ignored)],
          key: [ignored, `${option}=${value}`],
          fix: inspectRouteFixes(name, ignored),
        };
      }
    }
  },
});
