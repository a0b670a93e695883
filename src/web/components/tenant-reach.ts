/** Shows whom the tenants of a shared transit reach, and who reaches them. */

import type { TenantLink, TopologyTenant } from "#analysis/topology/model";
import { describeLinkNotes } from "#analysis/topology/path-verdicts";
import type { TopologyIndex } from "../model/topology-index.ts";
import { getTransitLocation } from "../model/topology-index.ts";
import { h, icon } from "../util/dom.ts";
import { renderLink } from "./link.ts";
import { renderNameList } from "./name-list.ts";
import { renderHtmlTable } from "./table.ts";

/** Renders the rows of `reachability --by-tenant`, problems first. Returns null if there is no tenant. */
export function renderTenantTable(
  index: TopologyIndex,
  title: string,
  tenants: readonly TopologyTenant[],
): HTMLElement | null {
  if (tenants.length === 0) return null;
  const countProblems = (tenant: TopologyTenant) => tenant.causes.length + listLeaks(tenant).length;
  const rows = tenants.toSorted((left, right) => countProblems(right) - countProblems(left));
  return renderHtmlTable(title, rows, [
    { title: "Name", cell: ({ name }) => renderTenantName(index, name) },
    { title: "State", cell: ({ verdict }) => verdict.state },
    { title: "Reaches", cell: ({ reach }) => renderLinks(index, reach?.reaches) },
    { title: "Reached by", cell: ({ reach }) => renderLinks(index, reach?.reachedBy) },
  ]);
}

/**
 * Renders a warning if the named tenants exchange packets with others that they are not meant to reach. Their views
 * omit those paths, and must not suggest isolation.
 */
export function renderLeakWarning(index: TopologyIndex, names: readonly string[]): HTMLElement[] {
  const tenants = names.flatMap((name) => index.findTenant(name) ?? []);
  const others = [...new Set(tenants.flatMap(listLeaks))].map((name) => renderTenantName(index, name));
  if (others.length === 0) return [];
  const text = h("span", {}, "unintended traffic with ", renderNameList(others));
  return [h("span", { class: "state one-way" }, icon("warning"), text)];
}

function listLeaks({ reach }: TopologyTenant): string[] {
  return [...(reach?.reaches ?? []), ...(reach?.reachedBy ?? [])].filter(isLeak).map(({ tenant }) => tenant);
}

function isLeak({ state, isIntended }: TenantLink): boolean {
  return !isIntended && (state === "reachable" || state === "one-way");
}

/** A tenant outside the selection has no view. */
function renderTenantName(index: TopologyIndex, name: string): HTMLElement | string {
  const tenant = index.findTenant(name);
  return tenant === undefined ? name : renderLink(getTransitLocation(tenant), name);
}

function renderLinks(index: TopologyIndex, links: readonly TenantLink[] | undefined): HTMLElement | string {
  if (links === undefined) return "unknown";
  const items = links
    .toSorted((left, right) => Number(isLeak(right)) - Number(isLeak(left)))
    .map((link) => {
      const notes = describeLinkNotes(link);
      const remark = h("span", { class: isLeak(link) && "leak" }, notes === "" ? "" : ` (${notes})`);
      return h("span", {}, renderTenantName(index, link.tenant), remark);
    });
  return items.length === 0 ? "none" : renderNameList(items);
}
