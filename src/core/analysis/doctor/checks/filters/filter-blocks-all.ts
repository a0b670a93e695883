import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import {
  ALLOW_LIST_OPTIONS,
  createFilterFinding,
  describeFilter,
  listFilters,
  replaceInvalidEntriesFix,
} from "#core/analysis/doctor/shared/prefix-filters";

export const filterBlocksAll: ZoneCheck = {
  code: "IC0502",
  name: "filter-blocks-all",
  severity: "error",
  title: "an allow list has no valid prefix and blocks all routes",
  *findIn({ name, view }) {
    for (const filter of listFilters(view, ALLOW_LIST_OPTIONS)) {
      if (filter.list.prefixes.length > 0) continue;
      const text = `${describeFilter(filter)} has no valid prefix and blocks all routes`;
      yield createFilterFinding(name, filter, text, [replaceInvalidEntriesFix({ name, view }, filter)]);
    }
  },
};
