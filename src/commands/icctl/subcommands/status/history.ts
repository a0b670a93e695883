// `status --history`, which prints the incidents of a monitor.

import type { Incident, IncidentList } from "#analysis/topology/incidents";
import { askMonitor } from "#commands/icctl/health/monitor-client";
import { formatTime } from "#commands/icctl/health/monitor-times";
import type { TerminalPalette } from "#commands/shared/colors";
import { selectPalette } from "#commands/shared/colors";
import { formatTextTable } from "#commands/shared/format/table";
import { EXIT_STATUS, print, printJson } from "#commands/shared/output";
import { formatCountedNoun } from "#core/util/counted-noun";
import { formatNameList } from "#core/util/summarize-names";
import type { StatusCommandOptions } from "./collect.ts";

const HEAD = ["START", "END", "STATE", "COUNT", "ZONE", "TENANT", "FINDING"];

/** Prints the history. Its exit status does not depend on the incidents, because it is not a health check. */
export async function printHistory(options: StatusCommandOptions): Promise<number> {
  const list = await askMonitor("incidents", options);
  if (options.json === true) printJson("monitor", list);
  else print(formatHistory(list, await selectPalette(process.stdout, process.env)));
  return EXIT_STATUS.ok;
}

/** Formats the incidents and the gaps as one table, oldest first. */
export function formatHistory(
  { completeSince, gaps, incidents }: IncidentList,
  palette?: TerminalPalette,
): string {
  const open = incidents.filter(({ end }) => end === null).length;
  const count =
    incidents.length === 0
      ? "No incidents"
      : `${formatCountedNoun(incidents.length, "incident")}, ${open} open`;
  const summary = `${count}. The history is complete since ${formatTime(completeSince)}${
    gaps.length === 0 ? "" : `, except for ${formatCountedNoun(gaps.length, "gap")}`
  }.\n`;
  const rows = [
    ...gaps.map(({ start, end }) => ({
      start,
      cells: [formatTime(start), formatTime(end), "gap", "", "", "", "the monitor was stopped or starting"],
    })),
    ...incidents.map((incident) => ({ start: incident.start, cells: listCells(incident) })),
  ];
  if (rows.length === 0) return summary;
  const sorted = rows.toSorted((left, right) => Date.parse(left.start) - Date.parse(right.start));
  const table = formatTextTable(
    HEAD,
    sorted.map(({ cells }) => cells),
    palette,
  );
  return `${summary}\n${table}`;
}

function listCells(incident: Incident): string[] {
  const {
    finding,
    zone,
    zones = [],
    tenants,
    start,
    startedAfter,
    end,
    endedAfter,
    reason,
    count,
  } = incident;
  const bounds = [
    ...(typeof startedAfter === "string" ? [`started after ${formatTime(startedAfter)}`] : []),
    ...(endedAfter === undefined ? [] : [`ended after ${formatTime(endedAfter)}`]),
  ];
  return [
    formatBound(start, startedAfter === undefined),
    end === null ? "-" : formatBound(end, endedAfter === undefined),
    reason ?? (incident.isUnverified ? "unknown" : "open"),
    String(count),
    zone ?? (formatNameList(zones) || "-"),
    formatNameList(tenants) || "-",
    `${finding.severity} ${finding.code}: ${finding.text}${bounds.length === 0 ? "" : ` [${bounds.join(", ")}]`}`,
  ];
}

function formatBound(time: string, isExact: boolean): string {
  return isExact ? formatTime(time) : `before ${formatTime(time)}`;
}
