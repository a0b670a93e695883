import { setOptionFix } from "#core/diagnostics/fixes";
import type { ZoneCheck } from "#core/doctor/framework/check";
import { ROUTE_OPTIONS } from "#core/doctor/shared/route-options";
import { isTrue, nbGlobalRef, STRICT_OPTION } from "#core/model/index";

/** Those of a zone that are off unless they are true. */
const BOOLEAN_OPTIONS = [
  ...ROUTE_OPTIONS.filter((option) => /^ic-route-(adv|learn)(-default|-lb)?$/.test(option)),
  STRICT_OPTION,
];

/** What nobody writes who wants them on. */
const FALSE_PATTERN = /^(false|no|off|0|)$/i;

export const optionNotBoolean: ZoneCheck = {
  code: "IC0510",
  name: "option-not-boolean",
  severity: "warning",
  title: "an option that is to be true is something else, and so is off",
  *findIn({ name, view }) {
    const subject = nbGlobalRef(view);
    for (const option of BOOLEAN_OPTIONS) {
      const value = view.options.get(option) ?? "";
      if (isTrue(value) || FALSE_PATTERN.test(value)) continue;
      yield {
        zone: name,
        text: `the zone's ${option} is ${JSON.stringify(value)}, and not "true": so it is off`,
        rows: [subject],
        key: `${subject.uuid} ${option}`,
        fix: [{ ...setOptionFix({ name, view }, subject, option, "true"), condition: "it is to be on" }],
      };
    }
  },
};
