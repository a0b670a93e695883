import type { ZoneDryRun } from "#analysis/doctor/dry-run/zone-dry-run";
import {
  ALLOW_LIST_OPTIONS,
  createFilterFinding,
  DENY_LIST_OPTIONS,
  describeFilter,
  listFilters,
} from "#analysis/doctor/facts/filters/prefix-filters";
import { defineCheck } from "#analysis/doctor/model/check";
import { findRejectedRoute } from "#analysis/doctor/reporting/report-rejected-routes";
import type { Finding } from "#analysis/fixes/finding";
import type { PrefixFilter } from "#core/model/index";
import { networkKey } from "#core/model/index";
import { clearHostBits, parsePrefix } from "#core/net/prefix";
import type { LoadedZone } from "#deployment/state/deployment-state";

export const filterEntryTooBroad = defineCheck({
  code: "IC0507",
  name: "filter-entry-too-broad",
  subject: "tenant",
  severity: "warning",
  title: "a prefix list entry matches more than intended",
  requires: "inferred-ic",
  *findIn(zone, dryRun) {
    yield* findShortPrefixEntries(zone, dryRun);
    yield* findDenyAllEntries(zone, dryRun);
  },
});

/**
 * Finds deny list entries with prefix length 0. `0.0.0.0/0` matches every IPv4 route, not only the default
 * route.
 */
function* findDenyAllEntries({ name, view }: LoadedZone, dryRun: ZoneDryRun): Generator<Finding> {
  for (const filter of listFilters(view, DENY_LIST_OPTIONS)) {
    const all = listEntries(filter).find((entry) => parsePrefix(entry)?.length === 0);
    if (all === undefined) continue;
    const text = `${describeFilter(filter)}: ${all} blocks all IPv${all.includes(":") ? 6 : 4} routes, not only the default route`;
    yield {
      ...createFilterFinding(name, filter, text),
      key: [filter.subject, filter.option, all],
      example: findRejectedRoute(dryRun, filter),
    };
  }
}

/** Finds entries such as `10.0.1.0/2`, which is probably a typo for `10.0.1.0/24`. */
function* findShortPrefixEntries({ name, view }: LoadedZone, dryRun: ZoneDryRun): Generator<Finding> {
  for (const filter of listFilters(view, [...ALLOW_LIST_OPTIONS, ...DENY_LIST_OPTIONS])) {
    const wide = listEntries(filter).filter(isLengthTooShort);
    if (wide.length === 0) continue;
    const stands = wide.map((entry) => `${entry} is equivalent to ${networkKey(entry)}`).join(", ");
    yield {
      ...createFilterFinding(name, filter, `${describeFilter(filter)}: ${stands}`),
      key: [filter.subject, filter.option, ...wide],
      example: findRejectedRoute(dryRun, filter),
    };
  }
}

function listEntries({ value }: PrefixFilter): string[] {
  return value.split(",").map((entry) => entry.trim());
}

/**
 * Checks whether an entry has a network address that needs a longer prefix length, such as `10.0.1.0/8`. A
 * host address such as `10.0.1.1/24` is not treated as a mistake.
 */
function isLengthTooShort(entry: string): boolean {
  const prefix = parsePrefix(entry);
  if (prefix === null) return false;
  const holds = (length: number) => clearHostBits({ ...prefix, length }).words.join() === prefix.words.join();
  return !holds(prefix.length) && holds(prefix.family === 4 ? 24 : 112);
}
