/** Logs the errors and the causes of broken and lost paths as they appear and disappear, because the metrics do not include their text. */

import type { MonitorReport } from "#analysis/monitoring/index";
import { FindingTracker, listDatabaseStates } from "#analysis/monitoring/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { suggestCommand } from "#core/util/suggested-commands";
import { isPeer } from "#deployment/state/deployment-state";

/** One fault of a gateway can cause an error for each of 1,000 tenants. */
const MAX_LINES_PER_UPDATE = 10;

/** Returns a function that logs the differences between each report and the previous one. */
export function createTransitionLog(log: (line: string) => void): (report: MonitorReport) => void {
  const findings = new FindingTracker(
    ({ severity, degrades }) =>
      severity === "error" || degrades === "paths-broken" || degrades === "paths-lost",
  );
  let knownErrors = new Map<string, string>();
  return (report) => {
    const { deployment } = report;
    const locate = (zone: string | null, text: string) =>
      zone === null ? text : `${isPeer(deployment.zones.get(zone)) ? "peer " : ""}${zone}: ${text}`;
    const errors = new Map<string, string>();
    for (const { zone, name, error } of listDatabaseStates(deployment))
      if (error !== null) errors.set(locate(zone, name), locate(zone, `cannot read ${name}: ${error}`));
    const lines = [
      ...[...errors].flatMap(([id, text]) => (knownErrors.has(id) ? [] : `error: ${text}`)),
      ...[...knownErrors].flatMap(([id, text]) => (errors.has(id) ? [] : `no longer reported: ${text}`)),
      ...findings
        .takeChanges(report)
        .map(
          ({ change, finding: { severity, code, zone, text } }) =>
            `${change === "added" ? severity : "no longer reported"}: ${code} ${locate(zone, text)}`,
        ),
    ];
    knownErrors = errors;
    for (const line of lines.slice(0, MAX_LINES_PER_UPDATE)) log(line);
    const omitted = lines.length - MAX_LINES_PER_UPDATE;
    if (omitted > 0)
      log(`${formatCountedNoun(omitted, "more change")} omitted; run ${suggestCommand("doctor")}`);
  };
}
