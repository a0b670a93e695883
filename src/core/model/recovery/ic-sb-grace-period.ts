/**
 * The grace period after IC-SB is recreated. The zone keeps its copies of the missing rows until the other zones
 * have had time to write them again.
 *
 * The evidence of a reset is a difference between IC-SB and the identity that NB records for it. The controller
 * records the new identity only after the period. A run that is killed, or a record that is lost or invalid, can
 * therefore prolong the period, but cannot shorten it.
 */
import type { Gateway } from "../../schema/ic-sb.ts";
import {
  CONTROLLER_MODE_KEY,
  IC_SB_GRACE_PERIOD_KEY,
  IC_SB_UUID_KEY,
  PEER_GRACE_KEY,
  REQUESTED_GRACE_KEY,
} from "../../schema/keys/index.ts";
import { formatCountedNoun } from "../../util/counted-noun.ts";
import { formatNameList } from "../../util/summarize-names.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { assessCronJob, getCronIntervalSeconds } from "../liveness/cron-job.ts";
import { nbGlobalRef } from "../zone/zone-options.ts";
import type { ZoneView } from "../zone/zone-view.ts";
import { getIcDatabaseIdentity, isIcDatabaseReplaced } from "./ic-database-reset.ts";

/** Enough for zones that run daemons. In a test, 16 zones needed 15 seconds to register again. */
const MIN_PERIOD_SECONDS = 30;
/** The jobs of other zones may run less often than this zone's job. */
const MIN_JOB_PERIOD_SECONDS = 600;
/** Two intervals of a weekly job. The limit keeps an invalid value from holding rows forever. */
const MAX_PERIOD_SECONDS = 14 * 86_400;

/** The placeholder for a missing UUID in the record. */
const NO_UUID = "none";

/** The time in which a zone postpones some deletions from its NB and SB; see `held-rows.ts`. */
export interface IcSbGracePeriod {
  /** The start, in milliseconds since the Unix epoch. */
  readonly start: number;
  /** False if no controller has started the period yet. `start` is then the time of the observation. */
  readonly hasStarted: boolean;
  readonly seconds: number;
  /** Identifies the IC databases to which the period applies. Another reset starts another period. */
  readonly databases: string;
}

/**
 * Returns the grace period that applies to a zone, even if it has ended. Returns null if IC-SB was not reset.
 * The period starts at `now` unless NB has a valid record of it.
 *
 * @param isDaemon whether the zone's controller runs continuously
 * @param now milliseconds since the Unix epoch
 */
export function findIcSbGracePeriod(view: ZoneView, isDaemon: boolean, now: number): IcSbGracePeriod | null {
  if (!isIcDatabaseReplaced(view, "icSb")) return null;
  const global = view.nb.NB_Global.first();
  const record = parseRecord(IC_SB_GRACE_PERIOD_KEY.get(global) ?? "");
  // Include the UUID of IC-NB, so that recreating IC-NB restarts the period. A recreated IC-NB suspends the
  // controllers' writes, and no zone can register in IC-SB during that time.
  const uuids = [getIcDatabaseIdentity(view, "icNb").current, getIcDatabaseIdentity(view, "icSb").current];
  const databases = uuids.map((uuid) => uuid ?? NO_UUID).join(" ");
  const job = assessCronJob(global, now);
  const interval = job?.intervalSeconds ?? null;
  const ownSeconds = isDaemon && job === null ? MIN_PERIOD_SECONDS : getJobPeriodSeconds(interval);
  const peerSeconds = PEER_GRACE_KEY.get(global) ?? 0;
  const seconds = Math.min(Math.max(ownSeconds, peerSeconds), MAX_PERIOD_SECONDS);
  // A start in the future means that the clock was set back.
  if (record?.databases !== databases || record.start > now)
    return { databases, start: now, hasStarted: false, seconds };
  return { databases, start: record.start, hasStarted: true, seconds: Math.max(record.seconds, seconds) };
}

/**
 * Returns the grace period that is running by the system clock, or null.
 *
 * @param isDaemon by default, the zone runs a daemon unless NB records a cron job
 */
export function findRunningGracePeriod(view: ZoneView, isDaemon = true): IcSbGracePeriod | null {
  const now = Date.now();
  const period = findIcSbGracePeriod(view, isDaemon, now);
  return period !== null && now < getGracePeriodEnd(period) ? period : null;
}

/** Returns the seconds for which other zones should keep this zone's rows, or null if the zone has no cron job. */
export function getRequestedGraceSeconds(view: ZoneView): number | null {
  const global = view.nb.NB_Global.first();
  if (CONTROLLER_MODE_KEY.get(global) !== "cron") return null;
  return getJobPeriodSeconds(getCronIntervalSeconds(global));
}

/** Checks whether a zone's IC-SB gateways request a grace period, which shows that the zone runs from cron. */
export function requestsGracePeriod(gateways: readonly Pick<Gateway, "external_ids">[]): boolean {
  return gateways.some(REQUESTED_GRACE_KEY.has);
}

/** Returns the longest period that another zone requests in IC-SB, in seconds, or null if there is no request. */
export function findPeerGraceSeconds({ icSb, zone }: ZoneView): number | null {
  let longest = 0;
  for (const gateway of icSb.Gateway)
    if (gateway.availability_zone !== zone)
      longest = Math.max(longest, REQUESTED_GRACE_KEY.get(gateway) ?? 0);
  return longest || null;
}

/** Returns the end of a period, in milliseconds since the Unix epoch. */
function getGracePeriodEnd({ start, seconds }: IcSbGracePeriod): number {
  return start + seconds * 1000;
}

/** Formats the value of `IC_SB_GRACE_PERIOD_KEY`. */
export function formatGracePeriod({ start, seconds, databases }: IcSbGracePeriod): string {
  return `${new Date(start).toISOString()} ${seconds} ${databases}`;
}

/**
 * Explains which rows the zone keeps, and until when.
 *
 * @param rows the display names of the rows
 */
export function describeHeldRows(
  view: ZoneView,
  period: IcSbGracePeriod,
  rows: readonly string[],
): Diagnostic {
  const end = new Date(getGracePeriodEnd(period)).toISOString().replace(/\.\d+/, "");
  const duration = period.hasStarted
    ? `until ${end}`
    : `for ${period.seconds} seconds from the next reconciliation`;
  const summary =
    `IC-SB was recreated: keeping ${formatCountedNoun(rows.length, "row")} ${duration}, ` +
    `so that the other zones can register again: ${formatNameList(rows.toSorted())}`;
  return {
    reason: "ic-sb-recreated",
    text:
      `${summary}. To end the grace period now: ` +
      `ovn-nbctl remove NB_Global . external_ids ${IC_SB_UUID_KEY.name}`,
    summary,
    subject: nbGlobalRef(view),
  };
}

/**
 * Explains which rows the zone deletes because the grace period has ended.
 *
 * @param rows the display names of the rows
 */
export function describeExpiredRows(view: ZoneView, rows: readonly string[]): Diagnostic {
  const text =
    `the grace period of IC-SB has ended: deleting ${formatCountedNoun(rows.length, "row")} that the other zones ` +
    `have not registered again: ${formatNameList(rows.toSorted())}; check the controllers of those zones`;
  return { reason: "ic-sb-grace-ended", text, subject: nbGlobalRef(view) };
}

/** @param interval the seconds between two runs; null if the zone has recorded no job or no valid interval */
function getJobPeriodSeconds(interval: number | null): number {
  return Math.min(Math.max(Math.ceil(2 * (interval ?? 0)), MIN_JOB_PERIOD_SECONDS), MAX_PERIOD_SECONDS);
}

/** Parses the result of `formatGracePeriod`. Returns null if the text is invalid. */
function parseRecord(text: string) {
  const match = /^(\d{4}-\S+Z) (\d+) (\S+ \S+)$/.exec(text);
  if (match === null) return null;
  const [, time = "", duration, databases] = match;
  const [start, seconds] = [Date.parse(time), Number(duration)];
  if (Number.isNaN(start) || seconds > MAX_PERIOD_SECONDS) return null;
  return { start, seconds, databases };
}
