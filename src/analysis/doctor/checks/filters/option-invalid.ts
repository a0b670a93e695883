import { defineCheck } from "#analysis/doctor/model/check";
import type { Finding } from "#analysis/fixes/finding";
import { inspectRouteFixes, setOptionFix } from "#analysis/fixes/fixes";
import type { Diagnostic, RowRef } from "#core/model/index";
import { toRowRef } from "#core/model/index";
import { isNewerThanTable } from "#core/model/releases/releases";
import {
  DENY_MONITORS_OPTION,
  FILTER_TAG_OPTION,
  IC_OPTIONS,
  ROUTE_TAG_OPTION,
  TAG_RULES_OPTION,
} from "#core/schema/keys/index";
import { findClosestMatch } from "#core/util/nearest";
import type { LoadedZone } from "#deployment/state/deployment-state";
import { listOptionRows } from "#deployment/state/ignored-options";

/** For each Boolean type, the only value that overrides the default, and the values whose intent matches their effect. */
const BOOLEAN_TYPES = {
  boolean: { fallback: "false", override: "true", verb: "enable", accepted: /^(true|false|no|off|0|)$/i },
  "opt-out": { fallback: "true", override: "false", verb: "disable", accepted: /^(true|false|yes|on|1|)$/i },
};

export const optionInvalid = defineCheck({
  code: "IC0506",
  name: "option-invalid",
  subject: "interconnection",
  severity: "warning",
  title: "an option is unknown, is set in the wrong table, or has an invalid value",
  requires: "inferred-ic",
  inChange: { validation: "invalid-input" },
  *findIn(zone, { diagnostics }) {
    for (const diagnostic of diagnostics)
      if (diagnostic.reason === "invalid-option") yield describeRejectedValue(zone, diagnostic);
    for (const { subject, options } of listOptionRows(zone))
      for (const [option, value] of options) {
        const found =
          checkName(zone, subject, option, value) ??
          checkBoolean(zone, subject, option, value) ??
          checkTags(zone, subject, option, value) ??
          checkDeniedZones(zone, subject, option, value);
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
  const type = IC_OPTIONS.get(option)?.type;
  if (type !== "boolean" && type !== "opt-out") return null;
  const { fallback, override, verb, accepted } = BOOLEAN_TYPES[type];
  if (accepted.test(value)) return null;
  const row = subject.table === "NB_Global" ? subject.table : `${subject.table} ${subject.name}`;
  return {
    text: `${option}=${JSON.stringify(value)} on ${row} is treated as ${fallback}; only "${override}" ${verb}s it`,
    fix: [{ ...setOptionFix(zone, subject, option, override), condition: `the option should be ${verb}d` }],
  };
}

/** Reports a tag that contains a part of a list's syntax. As in OVN, the controller compares such a tag literally. */
function checkTags(zone: LoadedZone, subject: RowRef, option: string, value: string): OptionFinding | null {
  const isList = option === TAG_RULES_OPTION.name;
  if (!isList && option !== ROUTE_TAG_OPTION.name && option !== FILTER_TAG_OPTION.name) return null;
  // The controller itself reports rules without a valid action.
  const tags = isList ? (/^(?:allow|block):(.*)/s.exec(value)?.[1]?.split(",") ?? []) : [value];
  const tag = tags.find((entry) => /[\s,]|^(?:allow|block):/.test(entry));
  if (tag === undefined) return null;
  const expected = isList ? "allow:TAG,... or block:TAG,..." : "one tag";
  return {
    text: `${option}=${JSON.stringify(value)} on ${subject.table} ${subject.name} names the tag ${JSON.stringify(tag)}; expected ${expected} without spaces`,
    fix: inspectRouteFixes(zone.name, subject),
  };
}

/** Reports zones that are separated by spaces. The controller ignores only the spaces around a comma. */
function checkDeniedZones(
  zone: LoadedZone,
  subject: RowRef,
  option: string,
  value: string,
): OptionFinding | null {
  if (option !== DENY_MONITORS_OPTION.name) return null;
  const known = [...zone.view.icSb.Availability_Zone].map(({ name }) => name);
  const name = value
    .split(",")
    .map((entry) => entry.trim())
    .find((entry) => /\s/.test(entry) && !known.includes(entry));
  if (name === undefined) return null;
  return {
    text: `${option}=${JSON.stringify(value)} on ${subject.table} names the unknown zone ${JSON.stringify(name)}; expected comma-separated zones`,
    fix: inspectRouteFixes(zone.name, subject),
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

/** Describes an unknown or misplaced option. Returns null if the option is valid or unrelated to interconnection. */
function findMistake(
  table: string,
  option: string,
  value: string,
): { text: string; meant?: string | undefined } | null {
  const tables = IC_OPTIONS.get(option)?.tables;
  if (tables !== undefined) {
    if (tables.includes(table)) return null;
    return { text: `option ${option}=${value}, which applies only to ${tables.join(" and ")}` };
  }
  // Other OVN options use underscores, so also detect misspellings such as `ic_route_adv`.
  const plain = option.toLowerCase().replaceAll("_", "-");
  const meant = /ic|route/.test(plain) ? findClosestMatch(plain, IC_OPTIONS.keys()) : undefined;
  if (meant === undefined && !/^ic-(route-|strict)/.test(plain)) return null;
  return { text: `unknown option ${option}=${value}`, meant };
}
