/** Logs the changes of the incidents and the unreadable databases, because the metrics do not include their text. */

import type { IncidentChange, MonitorReport } from "#analysis/monitoring/index";
import { listDatabaseStates } from "#analysis/monitoring/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { isPeer } from "#deployment/state/deployment-state";

/** One fault of a gateway can cause an error for each of 1,000 tenants. */
const MAX_LINES_PER_UPDATE = 50;

/** Returns a function that must be called with each report, and with the changes that the history has found in it. */
export function createTransitionLog(
  log: (line: string) => void,
): (report: MonitorReport, changes: readonly IncidentChange[]) => void {
  let knownErrors = new Map<string, string>();
  return ({ deployment }, changes) => {
    const locate = (zone: string | null, text: string) =>
      zone === null ? text : `${isPeer(deployment.zones.get(zone)) ? "peer " : ""}${zone}: ${text}`;
    const errors = new Map<string, string>();
    for (const { zone, name, error } of listDatabaseStates(deployment))
      if (error !== null) errors.set(locate(zone, name), locate(zone, `cannot read ${name}: ${error}`));
    for (const [id, text] of errors) if (!knownErrors.has(id)) log(`error: ${text}`);
    for (const [id, text] of knownErrors) if (!errors.has(id)) log(`no longer reported: ${text}`);
    knownErrors = errors;
    for (const { finding, zone, reason } of changes.slice(0, MAX_LINES_PER_UPDATE))
      log(`${reason ?? finding.severity}: ${finding.code} ${locate(zone, finding.text)}`);
    const omitted = changes.length - MAX_LINES_PER_UPDATE;
    if (omitted > 0)
      log(
        `${formatCountedNoun(omitted, "more change")} not logged; run ovn-icctl status --from URL --history`,
      );
  };
}
