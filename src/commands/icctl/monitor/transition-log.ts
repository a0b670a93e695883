/** Logs the errors and the causes of broken and lost paths as they appear and disappear, because the metrics do not include their text. */

import { listDatabaseStates } from "#analysis/monitoring/infrastructure";
import type { MonitorReport } from "#analysis/monitoring/monitor-report";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { Severity } from "#core/util/severity";
import { suggestCommand } from "#core/util/suggested-commands";
import { isPeer } from "#deployment/state/deployment-state";

/** One fault of a gateway can cause an error for each of 1,000 tenants. */
const MAX_LINES_PER_UPDATE = 10;

interface LogEntry {
  readonly severity: Severity;
  readonly text: string;
}

/** Returns a function that logs the differences between each report and the previous one. */
export function createTransitionLog(log: (line: string) => void): (report: MonitorReport) => void {
  let known = new Map<string, LogEntry>();
  return ({ deployment, health }) => {
    const locate = (zone: string | null, text: string) =>
      zone === null ? text : `${isPeer(deployment.zones.get(zone)) ? "peer " : ""}${zone}: ${text}`;
    const current = new Map<string, LogEntry>();
    for (const { zone, name, error } of listDatabaseStates(deployment))
      if (error !== null)
        current.set(locate(zone, name), {
          severity: "error",
          text: locate(zone, `cannot read ${name}: ${error}`),
        });
    for (const { id, zone, code, severity, degrades, text } of health.problems)
      if (severity === "error" || degrades === "paths-broken" || degrades === "paths-lost")
        current.set(id, { severity, text: `${code} ${locate(zone, text)}` });
    const lines = [
      ...[...current].flatMap(([id, { severity, text }]) =>
        known.get(id)?.severity === severity ? [] : `${severity}: ${text}`,
      ),
      // A finding also disappears if its database becomes unreadable, so it is not necessarily resolved.
      ...[...known].flatMap(([id, { text }]) => (current.has(id) ? [] : `no longer reported: ${text}`)),
    ];
    known = current;
    for (const line of lines.slice(0, MAX_LINES_PER_UPDATE)) log(line);
    const omitted = lines.length - MAX_LINES_PER_UPDATE;
    if (omitted > 0)
      log(`${formatCountedNoun(omitted, "more change")} omitted; run ${suggestCommand("doctor")}`);
  };
}
