import {
  createFilterFinding,
  DENY_LIST_OPTIONS,
  describeFilter,
  getFilteredRows,
  isOptionSet,
  listFilters,
} from "#analysis/doctor/facts/filters/prefix-filters";
import { defineCheck } from "#analysis/doctor/model/check";
import { formatPrefix } from "#core/net/prefix";
import { ADVERTISE_OPTION, BLACKLIST_OPTION, DENYLIST_OPTION, LEARN_OPTION } from "#core/schema/keys/index";

/**
 * Reports filters that have no effect. The check runs only if both route advertising and route learning are
 * enabled, because otherwise some deny lists are never evaluated.
 */
export const filterWithoutEffect = defineCheck({
  code: "IC0504",
  name: "filter-without-effect",
  subject: "tenant",
  severity: "note",
  title: "a deny list matches no routes",
  needsAllDomains: true,
  *findIn({ name, view }, { rejections }, deployment) {
    if (!LEARN_OPTION.get(view) || !ADVERTISE_OPTION.get(view)) return;
    const hidden = isOptionSet(view, DENYLIST_OPTION) ? [BLACKLIST_OPTION.name] : [];
    for (const filter of listFilters(view, DENY_LIST_OPTIONS)) {
      const { subject, option, list } = filter;
      const [first] = list.prefixes;
      if (first === undefined || hidden.includes(option)) continue;
      const hits = rejections.some(
        ({ reason, decidedBy }) =>
          reason === "deny-list" && decidedBy?.uuid === subject.uuid && decidedBy.option === option,
      );
      if (
        hits ||
        [...getFilteredRows(deployment, subject).listRoutes()].every((route) => view.isOwnRow(route))
      )
        continue;
      const text = `${describeFilter(filter)} currently matches no routes`;
      yield createFilterFinding(name, filter, text, formatPrefix(first));
    }
  },
});
