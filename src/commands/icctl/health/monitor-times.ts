// The times that `status` and `doctor` show for the results of a monitor.

import { toPrintable } from "#core/util/printable";
import type { MonitorTimes } from "./results.ts";

/** Returns the sentences about the period that the results cover, or no sentence for a direct read. */
export function describeMonitorTimes(times: MonitorTimes | undefined): string[] {
  if (times === undefined) return [];
  const { ageSeconds, deferredSeconds, remembersSince } = times;
  const period = `Monitor: results are ${ageSeconds} s old; running ${describeOnset(remembersSince)}.`;
  if (deferredSeconds === undefined) return [period];
  return [period, `Not yet analyzed: changes of VMs and pods in the last ${deferredSeconds} s.`];
}

/** Formats `DoctorFinding.since`, to the second. */
export function describeOnset(since: string | null): string {
  return since === null ? "since before the monitor started" : `since ${formatTime(since)}`;
}

/** Formats a monitor's time in ISO 8601, to the second. */
export function formatTime(time: string): string {
  return toPrintable(time.replace(/\.\d+Z$/, "Z"));
}
