/** Shows the verdicts of paths. */

import type { Topology, TopologyDestination, TopologySource } from "#analysis/topology/model";
import { describeRouter } from "#analysis/topology/model";
import { formatVerdict } from "#analysis/topology/path-verdicts";
import { groupByKeys } from "#core/util/group-by";
import type { ShownVerdict, VerdictCounts } from "../model/paths.ts";
import { countVerdicts, getShownVerdict, SHOWN_VERDICTS } from "../model/paths.ts";
import type { ZoneRouter } from "../model/topology-index.ts";
import { getRouterLocation } from "../model/topology-index.ts";
import type { IconName } from "../util/dom.ts";
import { h, icon } from "../util/dom.ts";
import { formatQuantity } from "../util/format.ts";
import { renderLink } from "./link.ts";
import { renderNameList } from "./name-list.ts";
import { renderHtmlTable } from "./table.ts";

const VERDICT_STYLES: Readonly<Record<ShownVerdict, readonly [icon: IconName, className: string]>> = {
  broken: ["failed", "broken"],
  "partly-broken": ["warning", "broken"],
  "one-way-leak": ["warning", "one-way"],
  unknown: ["unknown", "unknown"],
  reachable: ["ok", "reachable"],
  peer: ["unknown", "reachable"],
  "one-way": ["off", "blocked"],
  blocked: ["off", "blocked"],
  "not-connected": ["off", "blocked"],
};

/** With more zones, a cell of the matrix has only an icon. */
const MAX_LABELLED_ZONES = 8;

/** Returns a phrase for each verdict, such as `2 paths partly broken`. */
export function describeVerdicts(counts: VerdictCounts): string[] {
  return SHOWN_VERDICTS.filter((verdict) => counts.has(verdict)).map(
    (verdict) => `${formatQuantity(counts.get(verdict) ?? 0, "path")} ${labelVerdict(verdict)}`,
  );
}

/** Renders a row for each source zone and a column for each destination zone. Returns null if there is no path. */
export function renderReachabilityMatrix({ zones, destinations }: Topology): HTMLElement | null {
  const byZone = groupByKeys(destinations, ({ zone }) => [zone]);
  const sourceZones = new Set(destinations.flatMap(({ sources }) => sources.map(({ zone }) => zone)));
  const names = zones.map(({ name }) => name);
  const [rows, columns] = [
    names.filter((name) => sourceZones.has(name)),
    names.filter((name) => byZone.has(name)),
  ];
  if (rows.length === 0) return null;
  const renderCell = (from: string, to: string) => {
    const counts = countVerdicts(byZone.get(to) ?? [], from);
    const verdicts = SHOWN_VERDICTS.filter((verdict) => counts.has(verdict));
    if (columns.length <= MAX_LABELLED_ZONES)
      return verdicts.map((verdict) =>
        h("div", {}, renderVerdict(verdict, `${counts.get(verdict)} ${labelVerdict(verdict)}`)),
      );
    const title = `${from} to ${to}: ${describeVerdicts(counts).join(", ")}`;
    return verdicts.slice(0, 1).map((verdict) => {
      const [name, className] = VERDICT_STYLES[verdict];
      return h("span", { class: `state ${className}`, title }, icon(name, title));
    });
  };
  return renderHtmlTable("Paths by zone", rows, [
    { title: "From", cell: (zone) => renderLink({ view: "zone", zone }, zone) },
    ...columns.map((to) => ({ title: `To ${to}`, cell: (from: string) => renderCell(from, to) })),
  ]);
}

/** Renders the verdict and the cause for each source of the destinations, failures first. Returns null if there is no path. */
export function renderPathTable(
  { prefixLists }: Topology,
  title: string,
  destinations: readonly TopologyDestination[],
): HTMLElement | null {
  const rows = destinations
    .flatMap((destination) => destination.sources.map((source) => ({ source, destination })))
    .sort((a, b) => rankFailuresFirst(a.source) - rankFailuresFirst(b.source));
  if (rows.length === 0) return null;
  return renderHtmlTable(title, rows, [
    { title: "From", cell: ({ source }) => renderRouter(source) },
    {
      title: "Source",
      cell: ({ source }) => renderNameList(prefixLists[source.prefixList ?? -1] ?? [source.prefix], 1),
    },
    { title: "To", cell: ({ destination }) => renderRouter(destination) },
    { title: "Destination", cell: ({ destination }) => renderNameList(destination.prefixes, 1) },
    { title: "Verdict", cell: ({ source }) => renderPathVerdict(source) },
    { title: "Cause", cell: ({ source }) => source.cause },
  ]);
}

/** Ranks the packets between tenants that are not meant to reach each other with the broken paths. */
function rankFailuresFirst(source: TopologySource): number {
  if (isLeak(source)) return 0;
  const verdict = getShownVerdict(source);
  return verdict === "reachable" || verdict === "peer"
    ? SHOWN_VERDICTS.length
    : SHOWN_VERDICTS.indexOf(verdict);
}

function isLeak({ isUnintended, isOneWay, verdict }: TopologySource): boolean {
  return isUnintended === true && (isOneWay ?? (verdict === "reachable" || verdict === "partly-broken"));
}

function labelVerdict(verdict: ShownVerdict): string {
  if (verdict === "one-way-leak") return "leaking one way";
  return verdict === "one-way" ? "open one way" : formatVerdict(verdict);
}

function renderPathVerdict(source: TopologySource): HTMLElement[] {
  const verdict = getShownVerdict(source);
  return [
    renderVerdict(verdict, labelVerdict(verdict)),
    ...(source.isOneWay ? [h("div", {}, "requests arrive, but get no reply")] : []),
    ...(isLeak(source) ? [h("div", { class: "state one-way" }, icon("warning"), "not intended")] : []),
  ];
}

function renderVerdict(verdict: ShownVerdict, label: string): HTMLElement {
  const [name, className] = VERDICT_STYLES[verdict];
  return h("span", { class: `state ${className}` }, icon(name), label);
}

function renderRouter(end: ZoneRouter): HTMLElement | string {
  const target = getRouterLocation(end);
  return target === null ? end.zone : renderLink(target, `${end.zone} / ${describeRouter(end)}`);
}
