import type { Finding } from "#analysis/fixes/finding";
import { inspectRouteFixes } from "#analysis/fixes/fixes";
import type { PrefixFilter, RowRef, ZoneView } from "#core/model/index";
import { createPrefixFilter, getZoneFilter, routerPortRef, routerRef, toRowRef } from "#core/model/index";
import type { RouterOption, ZoneOption } from "#core/schema/keys/index";
import {
  BLACKLIST_OPTION,
  DENY_ADVERTISE_OPTION,
  DENY_LEARN_OPTION,
  DENYLIST_OPTION,
  FILTER_ADVERTISE_OPTION,
  FILTER_LEARN_OPTION,
} from "#core/schema/keys/index";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import type { DomainRows } from "#deployment/domains/domain-rows";
import { getAllDomainRows, getRowDomainRows } from "#deployment/domains/domain-rows";
import type { DeploymentState } from "#deployment/state/deployment-state";

export const ALLOW_LIST_OPTIONS = [FILTER_ADVERTISE_OPTION, FILTER_LEARN_OPTION];

export const DENY_LIST_OPTIONS = [DENY_ADVERTISE_OPTION, DENY_LEARN_OPTION];

const ZONE_DENY_LIST_OPTIONS = [DENYLIST_OPTION, BLACKLIST_OPTION, DENY_LEARN_OPTION];

export function getRouterFilter(view: ZoneView, row: LogicalRouter, option: RouterOption): PrefixFilter {
  return createPrefixFilter(view, routerRef(row), option.name, option.getText(row));
}

export function getPortFilter(view: ZoneView, row: LogicalRouterPort, option: RouterOption): PrefixFilter {
  return createPrefixFilter(view, routerPortRef(row), option.name, option.getText(row));
}

/**
 * Yields the prefix filters that are set in a zone: the deny lists in NB_Global, and the given `options`
 * of routers and router ports.
 */
export function* listFilters(view: ZoneView, options: readonly RouterOption[]): Generator<PrefixFilter> {
  const all = ZONE_DENY_LIST_OPTIONS.map((option) => getZoneFilter(view, option));
  for (const row of view.nb.Logical_Router)
    for (const option of options) if (option.has(row)) all.push(getRouterFilter(view, row, option));
  for (const row of view.nb.Logical_Router_Port)
    for (const option of options) if (option.has(row)) all.push(getPortFilter(view, row, option));
  for (const filter of all) if (filter.list.exists) yield filter;
}

/** Returns the rows that a filter can affect: all rows for NB_Global, and otherwise those of its routing domain. */
export function getFilteredRows(deployment: DeploymentState, subject: RowRef): DomainRows {
  return subject.table === "NB_Global" ? getAllDomainRows(deployment) : getRowDomainRows(deployment, subject);
}

export function describeFilter({ subject, option, value }: PrefixFilter): string {
  return `${option}=${value} on ${subject.table === "NB_Global" ? subject.table : subject.name}`;
}

export function createFilterFinding(
  zone: string,
  filter: PrefixFilter,
  text: string,
  route?: string,
): Finding {
  const { subject, option } = filter;
  const fix = inspectRouteFixes(zone, subject, route);
  return { zone, text, rows: [toRowRef(subject)], key: [subject, option], fix };
}

export function isOptionSet(view: ZoneView, option: ZoneOption): boolean {
  return (option.getText(view) ?? "") !== "";
}
