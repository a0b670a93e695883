import { defineCheck } from "#analysis/doctor/framework/check";
import type { Finding } from "#analysis/fixes/finding";
import { inspectRouteFixes, setOptionFix } from "#analysis/fixes/fixes";
import type { Diagnostic, RowRef } from "#core/model/index";
import { toRowRef } from "#core/model/index";
import { OPTION_RELEASES } from "#core/model/releases/release-table";
import { isNewerThanTable } from "#core/model/releases/releases";
import { isTrue, STRICT_OPTION, USABLE_ONLY_OPTION } from "#core/schema/keys/index";
import { findClosestMatch } from "#core/util/nearest";
import type { LoadedZone } from "#deployment/state/deployment-state";
import { listOptionRows } from "#deployment/state/ignored-options";

/** All route options, in any table, that are supported by this controller or by OVN's ovn-ic. */
const ROUTE_OPTIONS = [...OPTION_RELEASES.keys()].filter((option) => option.startsWith("ic-route-"));

const KNOWN_OPTIONS = [...ROUTE_OPTIONS, STRICT_OPTION.name];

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

/** The Boolean options. Each option is disabled unless its value is `true`. */
const BOOLEAN_OPTIONS = [
  ...ROUTE_OPTIONS.filter((option) => /^ic-route-(adv|learn)(-default|-lb)?$/.test(option)),
  STRICT_OPTION.name,
  USABLE_ONLY_OPTION.name,
];

/** Values that are clearly intended to disable an option. */
const FALSE_PATTERN = /^(false|no|off|0|)$/i;

export const optionInvalid = defineCheck({
  code: "IC0506",
  name: "option-invalid",
  subject: "interconnection",
  severity: "warning",
  title: "an option is unknown, is set in the wrong table, or has an invalid value",
  validation: "invalid-input",
  *findIn(zone, { diagnostics }) {
    for (const diagnostic of diagnostics)
      if (diagnostic.reason === "invalid-option") yield describeRejectedValue(zone, diagnostic);
    for (const { subject, options } of listOptionRows(zone))
      for (const [option, value] of options) {
        const found = checkName(zone, subject, option, value) ?? checkBoolean(zone, subject, option, value);
        if (found !== null)
          yield { zone: zone.name, rows: [subject], key: [subject, `${option}=${value}`], ...found };
      }
  },
});

type OptionFinding = Pick<Finding, "text" | "fix">;

function describeRejectedValue(zone: LoadedZone, { subject, decidedBy, text, summary }: Diagnostic): Finding {
  return {
    zone: zone.name,
    text: summary ?? text,
    rows: decidedBy === undefined ? [subject] : [subject, toRowRef(decidedBy)],
    key: [subject, `${decidedBy?.option}=${decidedBy?.value}`],
    fix: inspectRouteFixes(zone.name, decidedBy ?? subject),
  };
}

function checkBoolean(
  zone: LoadedZone,
  subject: RowRef,
  option: string,
  value: string,
): OptionFinding | null {
  if (!BOOLEAN_OPTIONS.includes(option) || isTrue(value) || FALSE_PATTERN.test(value)) return null;
  const row = subject.table === "NB_Global" ? subject.table : `${subject.table} ${subject.name}`;
  return {
    text: `${option}=${JSON.stringify(value)} on ${row} is treated as false; only "true" enables it`,
    fix: [{ ...setOptionFix(zone, subject, option, "true"), condition: "the option should be enabled" }],
  };
}

function checkName(zone: LoadedZone, subject: RowRef, option: string, value: string): OptionFinding | null {
  const mistake = findMistake(subject.table, option, value);
  if (mistake === null) return null;
  // The option may be a working filter of a release that this program predates.
  const mayBeValid = isNewerThanTable(zone.view);
  const caveat = mayBeValid ? "; the zone's OVN release is newer than this program and may support it" : "";
  const { text, meant } = mistake;
  const guess = meant === undefined ? "" : ` (did you mean ${meant}?)`;
  return {
    text: `${subject.table} ${subject.name} has ${text}${guess}${caveat}`,
    fix: inspectRouteFixes(zone.name, subject),
  };
}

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
