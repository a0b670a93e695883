import type { UnreachableDatabase } from "#core/deployment/state/database-dump";
import { describeUnreachable, isDatabaseDump } from "#core/deployment/state/database-dump";
import type { LoadedZone, ZoneState } from "#core/deployment/state/fleet-state";
import { FleetState, withMemoization } from "#core/deployment/state/fleet-state";
import type { RowRef } from "#core/model/index";
import type { Fix, Problem } from "#core/util/problem";
import type { Severity } from "#core/util/severity";
import { SEVERITIES } from "#core/util/severity";
import { omitIgnoredOptions } from "../explain/index.ts";
import type { Finding } from "../fixes/finding.ts";
import type { CheckCode, CheckGroup, DoctorCheck } from "./framework/check.ts";
import { getCheckGroup, isFleetCheck } from "./framework/check.ts";
import { selectSupportedFixes } from "./framework/supported-fixes.ts";
import type { ZoneDryRun } from "./framework/zone-dry-run.ts";
import { dryRunZone } from "./framework/zone-dry-run.ts";
import { findInconsistentZones } from "./inconsistent-zones.ts";
import * as registry from "./registry.ts";
import { listDuplicateNamePairs } from "./shared/zones.ts";

/** All checks, sorted by code. */
export const DOCTOR_CHECKS: readonly DoctorCheck[] = Object.values(registry).sort((a, b) =>
  a.code < b.code ? -1 : 1,
);

/** A problem with the check that reported it, and with the rows involved. */
export interface DoctorProblem extends Problem {
  /** Identifier that is stable across runs and independent of the message text. */
  readonly id: string;
  readonly code: CheckCode;
  readonly name: string;
  readonly group: CheckGroup;
  readonly severity: Severity;
  /** Rows involved, starting with the cause. */
  readonly rows: readonly RowRef[];
  readonly fix: readonly Fix[];
}

/** A group of checks that were skipped for the same reason. */
export interface SkippedChecks {
  /** Affected zone; null for all zones. */
  readonly zone: string | null;
  readonly reason: string;
  /**
   * True if the checks were skipped because a configured database was unreachable or inconsistent. False if
   * they were skipped because they did not apply.
   */
  readonly failed: boolean;
  readonly checks: readonly CheckCode[];
}

/** The findings of the checks, and the checks that ran or were skipped. */
export interface DoctorReport {
  /** Deduplicated problems, most severe first. */
  readonly problems: readonly DoctorProblem[];
  readonly checks: readonly CheckCode[];
  readonly skipped: readonly SkippedChecks[];
}

const IC_DATABASES = ["icNb", "icSb"] as const;

/** Returns the first of the given IC databases that is unavailable. */
function findUnreachableIcDatabase(
  { dumps }: FleetState,
  names: readonly (typeof IC_DATABASES)[number][],
): UnreachableDatabase | undefined {
  return names.map((name) => dumps[name]).find((one): one is UnreachableDatabase => !isDatabaseDump(one));
}

/** Runs `checks` on a fleet. If the data for a check is unavailable, the check is reported as skipped. */
export function runChecks(
  rawFleet: FleetState,
  checks: readonly DoctorCheck[],
  { verbose = false } = {},
): DoctorReport {
  const inconsistent = findInconsistentZones(rawFleet);
  const names = new Set(inconsistent.keys());
  const fleet = omitIgnoredOptions(
    names.size === 0 ? rawFleet : new FleetState(rawFleet.dumps, rawFleet.rows, names),
  );
  const problems = new Map<string, DoctorProblem>();
  const skipped = new Map<string, SkippedChecks & { readonly checks: CheckCode[] }>();
  const skip = ({ code }: DoctorCheck, zone: string | null, reason: string, failed: boolean) => {
    const key = `${zone ?? ""}\n${reason}`;
    const known = skipped.get(key) ?? { zone, reason, failed, checks: [] };
    skipped.set(key, known);
    if (!known.checks.includes(code)) known.checks.push(code);
  };
  const planned = new Map<ZoneState, ZoneDryRun>();
  const getZonePlan = (zone: LoadedZone) => {
    const known = planned.get(zone) ?? dryRunZone(zone.view);
    planned.set(zone, known);
    return known;
  };
  // Skip zones that have the same name. Otherwise, each zone's checks would report the other zone's rows as
  // stale.
  const shared = new Set([...listDuplicateNamePairs(fleet)].flatMap((pair) => pair.map(({ name }) => name)));
  const runCheck = (check: DoctorCheck) => {
    // Both IC databases are required for per-zone checks.
    const away = findUnreachableIcDatabase(fleet, isFleetCheck(check) ? check.requires : IC_DATABASES);
    if (away !== undefined) skip(check, null, describeUnreachable(away), true);
    else if (isFleetCheck(check)) {
      const reason = check.skipReason?.(fleet) ?? null;
      if (reason === null) collectFindings(problems, check, check.find(fleet, rawFleet), verbose);
      else skip(check, null, reason, false);
    } else
      for (const zone of fleet.zones.values()) {
        const inconsistency = inconsistent.get(zone.name);
        if (inconsistency !== undefined) skip(check, zone.name, inconsistency, true);
        else if (shared.has(zone.name)) skip(check, zone.name, DUPLICATE_NAME_REASON, true);
        else if (isLoaded(zone)) {
          const reason = check.skipReason?.(zone) ?? null;
          if (reason !== null) skip(check, zone.name, reason, false);
          else collectFindings(problems, check, check.findIn(zone, getZonePlan(zone), fleet), verbose);
        } else skip(check, zone.name, ...describeNotLoaded(zone));
      }
  };
  withMemoization(fleet, () => checks.forEach(runCheck));
  return {
    problems: [...problems.values()]
      .map((problem) => ({ ...problem, fix: selectSupportedFixes(fleet, problem.fix) }))
      .sort(createProblemComparator(checks)),
    checks: checks.map(({ code }) => code),
    skipped: [...skipped.values()],
  };
}

const DUPLICATE_NAME_REASON =
  "another deployment has the same zone name (IC0202), so the owner of its IC-SB rows cannot be determined";

function isLoaded(zone: ZoneState): zone is LoadedZone {
  return zone.view !== null;
}

function describeNotLoaded({ dumps }: ZoneState): [reason: string, failed: boolean] {
  if (dumps === null) return ["its databases are not configured", false];
  const away = [dumps.nb, dumps.sb].find((one): one is UnreachableDatabase => !isDatabaseDump(one));
  return [away === undefined ? "" : describeUnreachable(away), true];
}

function collectFindings(
  problems: Map<string, DoctorProblem>,
  check: DoctorCheck,
  found: Iterable<Finding>,
  verbose: boolean,
): void {
  const { code, name, severity } = check;
  const group = getCheckGroup(code);
  for (const { key, verboseOnly = false, ...finding } of found) {
    if (verboseOnly && !verbose) continue;
    const { zone, rows } = finding;
    const id = `${code} ${key ?? [zone ?? "", ...rows.map(({ uuid }) => uuid)].join(" ")}`;
    if (!problems.has(id)) problems.set(id, { id, code, name, group, severity, ...finding });
  }
}

/**
 * Creates a comparator that orders problems by severity. Within one severity, a cause comes before its
 * effects.
 */
function createProblemComparator(
  checks: readonly DoctorCheck[],
): (a: DoctorProblem, b: DoctorProblem) => number {
  const effects = new Map(checks.map(({ code, leadsTo }) => [code, leadsTo]));
  const getSortPosition = (
    code: CheckCode,
    steps = 0,
  ): { readonly at: CheckCode; readonly steps: number } => {
    const effect = effects.get(code);
    return effect === undefined ? { at: code, steps } : getSortPosition(effect, steps + 1);
  };
  return (a, b) => {
    const bySeverity = SEVERITIES.indexOf(b.severity) - SEVERITIES.indexOf(a.severity);
    if (bySeverity !== 0) return bySeverity;
    const [first, second] = [getSortPosition(a.code), getSortPosition(b.code)];
    if (first.at !== second.at) return first.at < second.at ? -1 : 1;
    if (first.steps !== second.steps) return second.steps - first.steps;
    const [one, other] = [a, b].map(({ code, zone, text }) => `${code} ${zone ?? ""} ${text}`);
    return (one ?? "") < (other ?? "") ? -1 : 1;
  };
}
