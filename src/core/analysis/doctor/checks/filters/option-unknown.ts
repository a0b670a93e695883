import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import { ROUTE_OPTIONS } from "#core/analysis/doctor/shared/route-options";
import { removeOptionFix, setOptionFix } from "#core/analysis/fixes/fixes";
import { isNewerThanTable } from "#core/deployment/releases";
import { nbGlobalRef, routerPortRef, routerRef, STRICT_OPTION } from "#core/model/index";
import { findClosestMatch } from "#core/util/nearest";
import type { Fix } from "#core/util/problem";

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
  [/^ic-route-(tag|filter-tag|learn-tag-rules)$/, ["Logical_Router_Port"]],
];

export const optionUnknown: ZoneCheck = {
  code: "IC0509",
  name: "option-unknown",
  severity: "warning",
  title: "a route option is not recognized",
  *findIn(zone) {
    const { view } = zone;
    const { nb } = view;
    const rows = [
      { subject: nbGlobalRef(view), options: view.options },
      ...[...nb.Logical_Router].map((row) => ({ subject: routerRef(row), options: row.options })),
      ...[...nb.Logical_Router_Port].map((row) => ({ subject: routerPortRef(row), options: row.options })),
    ];
    // The option may be a working filter of a release that this program predates.
    const mayBeValid = isNewerThanTable(view);
    const caveat = mayBeValid ? "; the zone's OVN release is newer than this program and may support it" : "";
    for (const { subject, options } of rows)
      for (const [option, value] of options) {
        const mistake = findMistake(subject.table, option, value);
        if (mistake === null) continue;
        const { text, meant } = mistake;
        const fix: Fix[] = [];
        if (meant !== undefined)
          fix.push({
            ...setOptionFix(zone, subject, meant, value),
            condition: `the intended option is ${meant}`,
          });
        if (!mayBeValid)
          fix.push({ ...removeOptionFix(zone, subject, option), condition: "the option was set by mistake" });
        yield {
          zone: zone.name,
          text: `${subject.table} ${subject.name} has ${text}${caveat}`,
          rows: [subject],
          key: `${subject.uuid} ${option}`,
          fix,
        };
      }
  },
};

/** Describes an unknown or misplaced option. Returns null if the option is valid or unrelated to routes. */
function findMistake(
  table: string,
  option: string,
  value: string,
): { text: string; meant?: string | undefined } | null {
  if (KNOWN_OPTIONS.includes(option)) {
    const tables = OPTION_TABLES.find(([pattern]) => pattern.test(option))?.[1];
    if (tables === undefined || tables.includes(table)) return null;
    return { text: `option ${option}=${value}, which applies only to ${tables.join(" and ")}` };
  }
  // Other OVN options use underscores, so also detect misspellings such as `ic_route_adv`.
  const plain = option.toLowerCase().replaceAll("_", "-");
  const meant = /ic|route/.test(plain) ? findClosestMatch(plain, KNOWN_OPTIONS) : undefined;
  if (meant === undefined && !/^ic-(route-|strict)/.test(plain)) return null;
  return { text: `unknown option ${option}=${value}`, meant };
}
