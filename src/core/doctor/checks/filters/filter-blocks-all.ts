import type { ZoneCheck } from "#core/doctor/framework/check";
import {
  ALLOW_LIST_OPTIONS,
  createFilterFinding,
  describeFilter,
  listFilters,
  replaceInvalidEntriesFix,
} from "#core/doctor/shared/prefix-filters";

export const filterBlocksAll: ZoneCheck = {
  code: "IC0502",
  name: "filter-blocks-all",
  severity: "error",
  title: "a list of allowed prefixes has none, and so lets nothing pass",
  *findIn({ name, view }) {
    for (const filter of listFilters(view, ALLOW_LIST_OPTIONS)) {
      if (filter.list.prefixes.length > 0) continue;
      const text = `${describeFilter(filter)} has no prefix, and so lets nothing pass`;
      yield createFilterFinding(name, filter, text, [replaceInvalidEntriesFix({ name, view }, filter)]);
    }
  },
};
