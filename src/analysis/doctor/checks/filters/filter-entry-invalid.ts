import {
  ALLOW_LIST_OPTIONS,
  createFilterFinding,
  DENY_LIST_OPTIONS,
  describeFilter,
  listFilters,
} from "#analysis/doctor/facts/filters/prefix-filters";
import { defineCheck } from "#analysis/doctor/model/check";
import { findRejectedRoute } from "#analysis/doctor/reporting/report-rejected-routes";
import { getZoneFilter } from "#core/model/index";
import { ENCAP_FILTER_OPTION } from "#core/schema/keys/index";

export const filterEntryInvalid = defineCheck({
  code: "IC0501",
  name: "filter-entry-invalid",
  subject: "tenant",
  severity: "warning",
  confirmedBy: "blocked",
  title: "a prefix list has an invalid entry",
  requires: "inferred-ic",
  inChange: { validation: "invalid-input" },
  *findIn({ name, view }, dryRun) {
    const routeFilters = listFilters(view, [...ALLOW_LIST_OPTIONS, ...DENY_LIST_OPTIONS]);
    for (const filter of [...routeFilters, getZoneFilter(view, ENCAP_FILTER_OPTION)]) {
      const { invalid, prefixes } = filter.list;
      const blocksAll =
        prefixes.length === 0 && ALLOW_LIST_OPTIONS.some((option) => option.name === filter.option);
      if (invalid.length === 0 && !blocksAll) continue;
      const entries = invalid.map((entry) => JSON.stringify(entry)).join(", ");
      const text = blocksAll
        ? `${describeFilter(filter)} has no valid prefix and blocks all routes`
        : `${describeFilter(filter)}: ${entries} ${invalid.length === 1 ? "is not a valid prefix" : "are not valid prefixes"}`;
      yield {
        ...createFilterFinding(name, filter, text),
        key: [filter.subject, filter.option, ...invalid, ...(blocksAll ? ["blocks-all"] : [])],
        example: findRejectedRoute(dryRun, filter),
        ...(blocksAll && { degrades: "no-routes" }),
      };
    }
  },
});
