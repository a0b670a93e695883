/**
 * The record that a zone's cron job keeps in `NB_Global.external_ids`, and the rule that decides whether the job is
 * overdue. The job's host writes the time, so the reader's clock must agree with that host's clock.
 */
import {
  CONTROLLER_MODE_KEY,
  CRON_INTERVAL_KEY,
  CRON_LAST_RUN_KEY,
  CRON_RESOLUTION_KEY,
} from "../../schema/keys/index.ts";
import type { NBGlobal } from "../../schema/nb.ts";

/** A job may miss one run. */
const INTERVALS_UNTIL_OVERDUE = 2;
/** The allowance for a late start, and for a run that takes longer than the previous one. */
const OVERDUE_MARGIN_SECONDS = 10;
/** How far in the future a recorded time may be. A later time shows that one of the clocks is wrong. */
const MAX_CLOCK_SKEW_SECONDS = 60;
/** The minimum time between two records if each write makes ovn-northd recompute. */
const LIMITED_RESOLUTION_SECONDS = 300;

/** The states of a cron job. */
export const CRON_JOB_STATES = ["on-time", "overdue", "no-interval", "unknown"] as const;

/** The state of a job that runs `sync` periodically instead of a daemon, at the time of an observation. */
export interface CronJob {
  /**
   * - `overdue`: no run has succeeded for two intervals plus 10 seconds, plus `resolutionSeconds`.
   * - `no-interval`: the job has not stated its interval, and is therefore never overdue.
   * - `unknown`: the record is missing or invalid, or its time is in the future.
   */
  readonly state: "on-time" | "overdue" | "no-interval" | "unknown";
  /** The time between two runs; null if the job has not stated a valid interval. */
  readonly intervalSeconds: number | null;
  /** The end of the last recorded successful run: ISO 8601, UTC. Null if no valid time is recorded. */
  readonly lastRun: string | null;
  /** The whole seconds since `lastRun`; null if the state is `unknown`. */
  readonly ageSeconds: number | null;
  /** For how long after `lastRun` successful runs are not recorded. Zero if each of them is. */
  readonly resolutionSeconds: number;
}

type GlobalIds = Pick<NBGlobal, "external_ids"> | undefined;

/**
 * Decides whether a zone's cron job is overdue. Returns null if the zone has no such job.
 *
 * @param now the time at which `global` was read, in milliseconds since the epoch
 */
export function assessCronJob(global: GlobalIds, now: number): CronJob | null {
  if (CONTROLLER_MODE_KEY.get(global) !== "cron") return null;
  const interval = parseSeconds(CRON_INTERVAL_KEY.get(global));
  const { lastRun, age, resolution } = readLastRun(global, now);
  const record = { intervalSeconds: interval || null, lastRun, resolutionSeconds: resolution ?? 0 };
  if (interval === null || age === null || resolution === null)
    return { state: "unknown", ...record, ageSeconds: null };
  const ageSeconds = Math.floor(age);
  if (interval === 0) return { state: "no-interval", ...record, ageSeconds };
  const limit = INTERVALS_UNTIL_OVERDUE * interval + OVERDUE_MARGIN_SECONDS + resolution;
  return { state: age > limit ? "overdue" : "on-time", ...record, ageSeconds };
}

/** Returns the seconds between two runs of a zone's cron job, or null if it has not stated a valid interval. */
export function getCronIntervalSeconds(global: GlobalIds): number | null {
  return parseSeconds(CRON_INTERVAL_KEY.get(global)) || null;
}

/**
 * Returns the values to store in NB after a successful run, or null if no write is needed. A null
 * `cronResolution` removes that key.
 *
 * @param now the end of the run, in milliseconds since the epoch
 * @param limitsWrites whether to record at most one run per `LIMITED_RESOLUTION_SECONDS`. Set it if each
 * write makes the zone's ovn-northd recompute.
 */
export function buildCronRunRecord(
  global: GlobalIds,
  now: number,
  limitsWrites: boolean,
): { cronLastRun: string; cronResolution: string | null } | null {
  const cronLastRun = new Date(now).toISOString();
  if (!limitsWrites) return { cronLastRun, cronResolution: null };
  const { age, resolution } = readLastRun(global, now);
  if (resolution === LIMITED_RESOLUTION_SECONDS && age !== null && age < resolution) return null;
  return { cronLastRun, cronResolution: String(LIMITED_RESOLUTION_SECONDS) };
}

/** Returns a phrase such as `every 60 s; last successful run 3 min ago`, which follows "runs from cron". */
export function describeCronJob(job: CronJob): string {
  const schedule = job.intervalSeconds === null ? "at an unknown interval" : `every ${job.intervalSeconds} s`;
  return `${schedule}${job.state === "overdue" ? ", and is overdue" : ""}; ${describeLastRun(job)}`;
}

function describeLastRun({ state, lastRun, ageSeconds, resolutionSeconds }: CronJob): string {
  if (lastRun === null) return "no successful run is recorded";
  if (ageSeconds === null) return `its record of a run at ${lastRun} is invalid or in the future`;
  // The text for a working job stays the same from run to run, so that it does not count as a change.
  const age = ageSeconds < 60 && state !== "overdue" ? "less than 1 min" : formatDuration(ageSeconds);
  const limit =
    resolutionSeconds === 0 ? "" : ` (recorded at most every ${formatDuration(resolutionSeconds)})`;
  return `last successful run ${age} ago${limit}`;
}

function formatDuration(seconds: number): string {
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 120) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} h` : `${Math.floor(hours / 24)} days`;
}

/** Returns null for each invalid value. The age and the resolution are in seconds. */
function readLastRun(global: GlobalIds, now: number) {
  const resolution = parseSeconds(CRON_RESOLUTION_KEY.get(global));
  const lastRun = CRON_LAST_RUN_KEY.get(global) ?? "";
  // Date.parse also accepts texts such as "5", and times in the local time zone.
  const time = /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(lastRun) ? Date.parse(lastRun) : Number.NaN;
  if (Number.isNaN(time)) return { lastRun: null, age: null, resolution };
  const age = (now - time) / 1000;
  return { lastRun, age: age < -MAX_CLOCK_SKEW_SECONDS ? null : Math.max(0, age), resolution };
}

/** Returns zero for an absent value, and null for an invalid one. */
function parseSeconds(text = "0"): number | null {
  return /^\d{1,15}(\.\d+)?$/.test(text) ? Number(text) : null;
}
