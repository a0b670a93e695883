/** Selects and orders the rows of the list of incidents. */

import type { Incident, IncidentList, MonitorGap } from "#analysis/topology/incidents";

/** An incident, or a period in which the monitor could not record any. */
export type HistoryRow = Incident | MonitorGap;

/** Selects the incidents that a view shows. */
export type IncidentFilter = (incident: Incident) => boolean;

export function isIncident(row: HistoryRow): row is Incident {
  return "finding" in row;
}

/**
 * Lists the open incidents, newest first, and then the closed ones and the gaps by their end, so that a long outage that
 * has just ended is at the top.
 *
 * @param query words that a row must all have, in any case. The gaps remain, because a match can be missing in them.
 */
export function listHistoryRows(
  incidents: readonly Incident[],
  gaps: IncidentList["gaps"],
  query: string,
): HistoryRow[] {
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  const matches = ({ finding, zone, tenants, start, end, reason }: Incident) => {
    const times = [start, end ?? ""].map((time) => time.slice(0, 19));
    const text = [finding.code, finding.text, zone, ...tenants, ...times, reason ?? "open"]
      .join(" ")
      .toLowerCase();
    return words.every((word) => text.includes(word));
  };
  const getRank = ({ start, end }: HistoryRow) => (end === null ? `open ${start}` : `closed ${end} ${start}`);
  return [...(words.length === 0 ? incidents : incidents.filter(matches)), ...gaps]
    .map((row) => ({ row, rank: getRank(row) }))
    .sort((left, right) => Number(left.rank < right.rank) - Number(left.rank > right.rank))
    .map(({ row }) => row);
}
