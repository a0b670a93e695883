/** The list of incidents. It outlives the views, so that an update does not interrupt the user's typing. */
import type { Incident, IncidentList } from "#analysis/topology/incidents";
import type { HistoryRow, IncidentFilter } from "../model/history-rows.ts";
import { isIncident, listHistoryRows } from "../model/history-rows.ts";
import type { TopologyIndex } from "../model/topology-index.ts";
import type { Child, IconName } from "../util/dom.ts";
import { h, icon } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";
import { renderLink } from "./link.ts";
import { renderNameList } from "./name-list.ts";
import type { HtmlTableColumn } from "./table.ts";
import { renderHtmlTable } from "./table.ts";
import { renderTime } from "./time.ts";

/** Few enough to keep the following sections near. A shorter list needs no filter. */
const INITIAL_ROWS = 8;

const ROW_STATES = {
  error: ["failed", "Open"],
  warning: ["warning", "Open"],
  unknown: ["unknown", "Unknown"],
  repaired: ["ok", "Repaired"],
  muted: ["warning", "Muted"],
  retired: ["off", "Retired"],
  gap: ["unknown", "Gap"],
} as const satisfies Record<string, readonly [IconName, string]>;

/** The history that a page has. */
export interface PageHistory {
  /** `exported` for a static page, and `pending` until the monitor has sent the list. */
  readonly list: IncidentList | "exported" | "pending";
  /** False if the page may have missed changes. */
  readonly isCurrent: boolean;
}

export class IncidentSection {
  readonly #note = h("p", { class: "note" });
  readonly #filter = h("input", {
    type: "search",
    placeholder: "Filter incidents",
    "aria-label": "Filter incidents",
  });
  readonly #rows = h("div");
  readonly element = h(
    "section",
    { class: "incidents" },
    h("div", { class: "heading" }, h("h2", {}, "Incidents"), this.#filter),
    this.#note,
    this.#rows,
  );

  /** Shows the incidents that `isOwn` selects. Without it, the section is hidden. */
  show(index: TopologyIndex, { list, isCurrent }: PageHistory, isOwn: IncidentFilter | undefined): void {
    this.element.hidden = isOwn === undefined;
    if (typeof list === "string" || isOwn === undefined) {
      this.#filter.hidden = true;
      this.#rows.replaceChildren();
      this.#note.textContent =
        list === "exported"
          ? "An exported page has no history, so earlier incidents are unknown. The monitor's web UI lists them."
          : "The history is unknown: waiting for the monitor.";
      return;
    }
    const incidents = list.incidents.filter(isOwn);
    this.#note.replaceChildren(...describeHistory({ ...list, incidents }, isCurrent));
    this.#filter.hidden = incidents.length <= INITIAL_ROWS && this.#filter.value === "";
    const renderRows = () => {
      const rows = listHistoryRows(incidents, list.gaps, this.#filter.value);
      const isUnmatched = incidents.length > 0 && !rows.some(isIncident);
      this.#rows.replaceChildren(
        isUnmatched ? h("p", {}, "No incident matches the filter.") : "",
        rows.length === 0
          ? ""
          : renderHtmlTable("Incidents", rows, listColumns(index, isCurrent), INITIAL_ROWS),
      );
    };
    this.#filter.oninput = renderRows;
    renderRows();
  }

  clearFilter(): void {
    this.#filter.value = "";
  }
}

function describeHistory(
  { incidents, gaps, completeSince }: IncidentList,
  isCurrent: boolean,
): (Node | string)[] {
  const open = incidents.filter(({ end }) => end === null).length.toLocaleString("en");
  return [
    incidents.length === 0 ? "No incidents recorded" : formatQuantity(incidents.length, "incident"),
    incidents.length > 0 && isCurrent ? `, ${open} open` : "",
    ". The history is complete from ",
    renderTime(completeSince),
    isCurrent ? "" : " until the page's last update",
    gaps.length === 0 ? "." : `, except for ${formatQuantity(gaps.length, "gap")}.`,
  ];
}

function listColumns(index: TopologyIndex, isCurrent: boolean): HtmlTableColumn<HistoryRow>[] {
  const listedCodes = new Set<string>(index.topology.findings.map(({ code }) => code));
  const ofIncident = (render: (incident: Incident) => Child) => (row: HistoryRow) =>
    isIncident(row) ? render(row) : null;
  const renderTenant = (name: string) =>
    renderLink({ view: index.findTenant(name)?.kind === "router" ? "transit-router" : "switch", name }, name);
  const renderZones = ({ zone, zones = [] }: Incident) =>
    renderLinks(zone === null ? zones : [zone], (name) => renderLink({ view: "zone", zone: name }, name));
  return [
    { title: "State", cell: (row) => renderState(row, isCurrent) },
    { title: "Finding", cell: (row) => renderFinding(row, listedCodes) },
    { title: "Zone", cell: ofIncident(renderZones) },
    { title: "Tenant", cell: ofIncident(({ tenants }) => renderLinks(tenants, renderTenant)) },
    { title: "Start", cell: (row) => renderBound(row.start, isIncident(row) ? row.startedAfter : undefined) },
    { title: "End", cell: (row) => renderBound(row.end, isIncident(row) ? row.endedAfter : undefined) },
    { title: "Count", kind: "number", cell: ofIncident(({ count }) => count.toLocaleString("en")) },
  ];
}

function getRowState(row: HistoryRow, isCurrent: boolean): keyof typeof ROW_STATES {
  if (!isIncident(row)) return "gap";
  if (row.reason !== null) return row.reason;
  if (row.isUnverified || !isCurrent) return "unknown";
  return row.finding.severity === "error" ? "error" : "warning";
}

function renderState(row: HistoryRow, isCurrent: boolean): HTMLElement {
  const state = getRowState(row, isCurrent);
  const [name, label] = ROW_STATES[state];
  return h("span", { class: "state", "data-state": state }, icon(name), label);
}

/** @param listedCodes the checks whose view has a finding. It omits the past ones, and the effects of another cause. */
function renderFinding(row: HistoryRow, listedCodes: ReadonlySet<string>): Child[] {
  if (!isIncident(row)) return ["The monitor was stopped or starting. Faults in this period may be missing."];
  const { code, text } = row.finding;
  return [
    row.end === null && listedCodes.has(code) ? renderLink({ view: "findings", code }, code) : code,
    " ",
    text,
  ];
}

function renderLinks(names: readonly string[], render: (name: string) => HTMLElement): HTMLElement | null {
  return names.length === 0 ? null : renderNameList(names.map(render), 2);
}

/** @param after the earliest possible time, if the monitor did not see the change; see `Incident.startedAfter` */
function renderBound(time: string | null, after: string | null | undefined): Child[] {
  if (time === null) return [];
  if (after === undefined) return [renderTime(time)];
  const limit = after === null ? [] : [", after ", renderTime(after)];
  return [renderTime(time), " ", h("small", {}, "or earlier", ...limit)];
}
