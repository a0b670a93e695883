/** Renders the rows and the notes of the search box. */

import { formatNameList } from "#core/util/summarize-names";
import { formatOwner } from "../model/networks.ts";
import type { SearchResult, TopologySearch } from "../model/search.ts";
import type { VmLookup } from "../model/vm-lookup.ts";
import { h } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";
import { renderPrefixHealth } from "./prefix-health.ts";

/** Renders a result as an option of the list. */
export function renderSearchResult({ kind, name, detail, network, health }: SearchResult): HTMLElement {
  const state = health?.tenantState ?? "healthy";
  const tenant = network && formatNameList(network.tenants) + (state === "healthy" ? "" : ` (${state})`);
  const place = [tenant, network && formatOwner(network), detail].filter((part) => part !== undefined);
  return h(
    "li",
    { role: "option" },
    h("small", { class: "kind" }, kind),
    h(
      "div",
      {},
      h("span", { class: "name" }, name),
      h("small", { class: "place" }, place.join(" · ")),
      health === undefined ? null : renderPrefixHealth(health),
    ),
  );
}

/**
 * Lists the sentences below the results, which state what the search has not covered.
 *
 * @param vms null for an exported file
 */
export function listSearchNotes(
  search: TopologySearch,
  query: string,
  results: readonly SearchResult[],
  vms: VmLookup | null,
): string[] {
  const { selection, unavailable, zones } = search.topology;
  const isAddress = search.parseAddress(query) !== null;
  const isEmpty = results.length === 0 && vms?.result !== "pending";
  return [
    isEmpty && (isAddress ? "No network has this address." : "No name matches."),
    isEmpty && `The search covers only the ${selection ? "selected tenants" : "interconnected routers"}.`,
    (unavailable.length > 0 || zones.some(({ loaded }) => !loaded)) &&
      "Some databases were not read, so results may be missing.",
    results.some(({ network }) => network !== undefined) &&
      "A verdict applies to a network, not to one VM. Open a result for the trace command.",
    !isAddress && describeVmLookup(vms),
  ].filter((note) => note !== false);
}

function describeVmLookup(vms: VmLookup | null): string | false {
  if (vms === null)
    return "This file contains no VMs. Search by address, or use the page of ovn-icctl monitor.";
  const { result } = vms;
  if (result === "pending") return "Searching for VM ports…";
  if (result === "failed") return "Cannot search for VM ports: the monitor is not available.";
  if (result === null || result.omitted === 0) return false;
  return `The list omits ${formatQuantity(result.omitted, "VM port")}. Type more of the name.`;
}
