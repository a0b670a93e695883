import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import { ROUTE_OPTIONS } from "#core/analysis/doctor/shared/route-options";
import { removeOptionFix, setOptionFix } from "#core/analysis/fixes/fixes";
import { nbGlobalRef, routerPortRef, routerRef, STRICT_OPTION } from "#core/model/index";
import { findClosestMatch } from "#core/util/nearest";

const KNOWN_OPTIONS = [...ROUTE_OPTIONS, STRICT_OPTION];

/**
 * The tables in which each option takes effect. An option that is not listed takes effect in NB_Global,
 * Logical_Router and Logical_Router_Port.
 */
const OPTION_TABLES: readonly (readonly [option: RegExp, tables: readonly string[]])[] = [
  [/^ic-(strict|route-(denylist|blacklist|(adv|learn)(-default|-lb)?))$/, ["NB_Global"]],
  [
    /^ic-route-(filter-(adv|learn)|deny-adv|aggregate|ipv4-next-hop-ipv6)$/,
    ["Logical_Router", "Logical_Router_Port"],
  ],
  [/^ic-route-(filter-)?tag$/, ["Logical_Router_Port"]],
];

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
        const isKnown = KNOWN_OPTIONS.includes(option);
        const tables = OPTION_TABLES.find(([pattern]) => isKnown && pattern.test(option))?.[1];
        if (isKnown && (tables?.includes(subject.table) ?? true)) continue;
        const meant = isKnown || !/ic|route/.test(plain) ? undefined : findClosestMatch(plain, KNOWN_OPTIONS);
        if (meant === undefined && !/^ic-(route-|strict)/.test(plain)) continue;
        const problem =
          tables === undefined
            ? `unknown option ${option}=${value}`
            : `option ${option}=${value}, which applies only to ${tables.join(" and ")}`;
        yield {
          zone,
          text: `${subject.table} ${subject.name} has ${problem}`,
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
