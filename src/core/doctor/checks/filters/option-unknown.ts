import { removeOptionFix, setOptionFix } from "#core/diagnostics/fixes";
import type { ZoneCheck } from "#core/doctor/framework/check";
import { ROUTE_OPTIONS } from "#core/doctor/shared/route-options";
import { nbGlobalRef, routerPortRef, routerRef, STRICT_OPTION } from "#core/model/index";
import { findClosestMatch } from "#core/util/nearest";

const KNOWN_OPTIONS = [...ROUTE_OPTIONS, STRICT_OPTION];

export const optionUnknown: ZoneCheck = {
  code: "IC0509",
  name: "option-unknown",
  severity: "warning",
  title: "a route option is not recognized",
  *findIn({ name: zone, view }) {
    const { nb } = view;
    const rows = [
      { subject: nbGlobalRef(view), options: view.options },
      ...[...nb.Logical_Router].map((row) => ({ subject: routerRef(row), options: row.options })),
      ...[...nb.Logical_Router_Port].map((row) => ({ subject: routerPortRef(row), options: row.options })),
    ];
    for (const { subject, options } of rows)
      for (const [option, value] of options) {
        // Other OVN options use underscores, so also detect misspellings such as `ic_route_adv`.
        const plain = option.toLowerCase().replaceAll("_", "-");
        if (!/^ic-(route-|strict)/.test(plain) || KNOWN_OPTIONS.includes(option)) continue;
        const meant = KNOWN_OPTIONS.includes(plain) ? plain : findClosestMatch(plain, KNOWN_OPTIONS);
        yield {
          zone,
          text: `${subject.table} ${subject.name} has unknown option ${option}=${value}`,
          rows: [subject],
          key: `${subject.uuid} ${option}`,
          fix: [
            ...(meant === undefined
              ? []
              : [
                  {
                    ...setOptionFix({ name: zone, view }, subject, meant, value),
                    condition: `the intended option is ${meant}`,
                  },
                ]),
            {
              ...removeOptionFix({ name: zone, view }, subject, option),
              condition: "the option was set by mistake",
            },
          ],
        };
      }
  },
};
