import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import { ROUTE_OPTIONS } from "#core/analysis/doctor/shared/route-options";
import { setOptionFix } from "#core/analysis/fixes/fixes";
import {
  isTrue,
  nbGlobalRef,
  routerPortRef,
  routerRef,
  STRICT_OPTION,
  USABLE_ONLY_OPTION,
} from "#core/model/index";

/** The Boolean options in NB_Global. Each option is disabled unless its value is `true`. */
const BOOLEAN_OPTIONS = [
  ...ROUTE_OPTIONS.filter((option) => /^ic-route-(adv|learn)(-default|-lb)?$/.test(option)),
  STRICT_OPTION,
  USABLE_ONLY_OPTION,
];

/** Values that are clearly intended to disable an option. */
const FALSE_PATTERN = /^(false|no|off|0|)$/i;

export const optionNotBoolean: ZoneCheck = {
  code: "IC0510",
  name: "option-not-boolean",
  severity: "warning",
  title: "a boolean option has an invalid value and is treated as false",
  *findIn({ name, view }) {
    const option = USABLE_ONLY_OPTION;
    const settings = [
      ...BOOLEAN_OPTIONS.map((option) => ({ subject: nbGlobalRef(view), options: view.options, option })),
      ...[...view.nb.Logical_Router].map((row) => ({
        subject: routerRef(row),
        options: row.options,
        option,
      })),
      ...[...view.nb.Logical_Router_Port].map((row) => ({
        subject: routerPortRef(row),
        options: row.options,
        option,
      })),
    ];
    for (const { subject, options, option } of settings) {
      const value = options.get(option) ?? "";
      const row = subject.table === "NB_Global" ? subject.table : `${subject.table} ${subject.name}`;
      if (isTrue(value) || FALSE_PATTERN.test(value)) continue;
      yield {
        zone: name,
        text: `${option}=${JSON.stringify(value)} on ${row} is treated as false; only "true" enables it`,
        rows: [subject],
        key: `${subject.uuid} ${option}`,
        fix: [
          {
            ...setOptionFix({ name, view }, subject, option, "true"),
            condition: "the option should be enabled",
          },
        ],
      };
    }
  },
};
