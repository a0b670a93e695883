import {
  ALLOW_LIST_OPTIONS,
  createFilterFinding,
  describeFilter,
  getPortFilter,
  getRouterFilter,
} from "#analysis/doctor/facts/filters/prefix-filters";
import { defineCheck } from "#analysis/doctor/model/check";
import { isTransitPort, listRouterPorts, networkKey } from "#core/model/index";
import { FILTER_ADVERTISE_OPTION } from "#core/schema/keys/index";
import { getDomainRows, listRouterDomains } from "#deployment/domains/domain-rows";

/** A route passes if it matches the allow list of either the port or its router. */
export const filterBlocksFamily = defineCheck({
  code: "IC0503",
  name: "filter-blocks-family",
  subject: "tenant",
  severity: "warning",
  degrades: "no-routes",
  confirmedBy: "blocked",
  title: "an allow list blocks all IPv4 or all IPv6 routes",
  requires: "inferred-ic",
  *findIn({ name, view }, _planned, deployment) {
    const listOffered = function* (router: string) {
      for (const route of getDomainRows(deployment, listRouterDomains(deployment, name, router)).listRoutes())
        if (route.availability_zone !== view.zone) yield route.ip_prefix;
    };
    for (const router of view.nb.Logical_Router) {
      const ports = listRouterPorts(view, router);
      const transit = ports.filter((port) => isTransitPort(view, router, port));
      const own = firstPrefixPerFamily(
        ports.filter((candidate) => !transit.includes(candidate)).flatMap(({ networks }) => networks),
      );
      for (const port of transit) {
        for (const option of ALLOW_LIST_OPTIONS) {
          const lists = [getPortFilter(view, port, option), getRouterFilter(view, router, option)];
          const [filter] = lists.filter(({ list }) => list.exists);
          const families = new Set(lists.flatMap(({ list }) => list.prefixes).map(({ family }) => family));
          if (filter === undefined || families.size !== 1) continue;
          const other = families.has(4) ? 6 : 4;
          const blocked = (
            option === FILTER_ADVERTISE_OPTION ? own : firstPrefixPerFamily(listOffered(router.name))
          )[other];
          if (blocked === undefined) continue;
          const text = `${describeFilter(filter)} has no IPv${other} prefix and blocks all IPv${other} routes, e.g. ${networkKey(blocked)}`;
          yield { ...createFilterFinding(name, filter, text, blocked), family: other };
        }
      }
    }
  },
});

function firstPrefixPerFamily(texts: Iterable<string>): { 4?: string; 6?: string } {
  const first: { 4?: string; 6?: string } = {};
  for (const text of texts) {
    const family = text.includes(":") ? 6 : 4;
    first[family] ??= text;
    if (first[4] !== undefined && first[6] !== undefined) break;
  }
  return first;
}
