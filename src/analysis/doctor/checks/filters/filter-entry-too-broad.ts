import { defineCheck } from "#analysis/doctor/framework/check";
import {
  ALLOW_LIST_OPTIONS,
  createFilterFinding,
  DENY_LIST_OPTIONS,
  describeFilter,
  listFilters,
  ZONE_DENY_LIST_OPTIONS,
} from "#analysis/doctor/shared/prefix-filters";
import type { Finding } from "#analysis/fixes/finding";
import { removeOptionFix, setOptionFix } from "#analysis/fixes/fixes";
import { networkKey } from "#core/model/index";
import { clearHostBits, formatPrefix, parsePrefix } from "#core/net/prefix";
import type { LoadedZone } from "#deployment/state/deployment-state";

export const filterEntryTooBroad = defineCheck({
  code: "IC0507",
  name: "filter-entry-too-broad",
  subject: "tenant",
  severity: "warning",
  title: "a prefix list entry matches more than intended",
  *findIn(zone) {
    yield* findShortPrefixEntries(zone);
    yield* findDenyAllEntries(zone);
  },
});

/**
 * Finds deny list entries with prefix length 0. `0.0.0.0/0` matches every IPv4 route, not only the default
 * route.
 */
function* findDenyAllEntries({ name, view }: LoadedZone): Generator<Finding> {
  for (const filter of listFilters(view, DENY_LIST_OPTIONS, ZONE_DENY_LIST_OPTIONS)) {
    const { subject, option, value } = filter;
    const entries = value.split(",").map((entry) => entry.trim());
    const others = entries.filter((entry) => parsePrefix(entry)?.length !== 0);
    const [all] = entries.filter((entry) => !others.includes(entry));
    if (all === undefined) continue;
    const fix =
      others.length === 0
        ? removeOptionFix({ name, view }, subject, option)
        : setOptionFix({ name, view }, subject, option, others.join(","));
    const text = `${describeFilter(filter)}: ${all} blocks all IPv${all.includes(":") ? 6 : 4} routes, not only the default route`;
    yield createFilterFinding(name, filter, text, [
      { ...fix, condition: "only the default route should be blocked" },
    ]);
  }
}

/** Finds entries such as `10.0.1.0/2`, which is probably a typo for `10.0.1.0/24`. */
function* findShortPrefixEntries({ name, view }: LoadedZone): Generator<Finding> {
  for (const filter of listFilters(
    view,
    [...ALLOW_LIST_OPTIONS, ...DENY_LIST_OPTIONS],
    ZONE_DENY_LIST_OPTIONS,
  )) {
    const entries = filter.value
      .split(",")
      .map((entry) => ({ entry: entry.trim(), meant: guessIntendedPrefix(entry) }));
    const wide = entries.flatMap(({ entry, meant }) => (meant === null ? [] : [entry]));
    if (wide.length === 0) continue;
    const stands = wide.map((entry) => `${entry} is equivalent to ${networkKey(entry)}`).join(", ");
    const all = entries.map(({ entry, meant }) => meant ?? entry).join(",");
    yield createFilterFinding(name, filter, `${describeFilter(filter)}: ${stands}`, [
      {
        ...setOptionFix({ name, view }, filter.subject, filter.option, all),
        condition: "the prefix length is a typo",
      },
    ]);
  }
}

/**
 * Suggests a corrected prefix for a filter entry whose prefix length is too short, such as `10.0.1.0/2`.
 * Returns null if the entry looks correct. A host address such as `10.0.1.1/24` is not treated as a mistake.
 */
function guessIntendedPrefix(entry: string): string | null {
  const prefix = parsePrefix(entry.trim());
  if (prefix === null) return null;
  const { family, length, words } = prefix;
  const [bits, step] = family === 4 ? [32, 8] : [128, 16];
  const holds = (one: number) => clearHostBits({ ...prefix, length: one }).words.join() === words.join();
  if (holds(length) || !holds(bits - step)) return null;
  let whole = step;
  while (!holds(whole)) whole += step;
  return formatPrefix({ ...prefix, length: whole });
}
