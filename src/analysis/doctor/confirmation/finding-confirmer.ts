/**
 * Separates faults from changes that are on their way. The databases are not read atomically, and a change needs
 * time to propagate, so one observation of a healthy deployment can contain findings.
 */

import type { PathGroup, PathNetwork, PathSet } from "#analysis/paths/paths";
import { isBroken } from "#analysis/paths/paths";
import { summarizeReachability } from "#analysis/paths/summary";
import type { AssertionResult } from "#analysis/reachability/index";
import { groupByKeys, joinKey } from "#core/model/index";
import type { Steps } from "#core/util/steps";
import { runSteps } from "#core/util/steps";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { brokenPath } from "../checks/routes/broken-path.ts";
import type { DoctorCheck } from "../model/check.ts";
import type { DoctorFinding } from "../model/doctor-finding.ts";
import type { DoctorReport, InspectOptions } from "../run/run-checks.ts";
import { inspectInSteps } from "../run/run-checks.ts";

/** The confirmed results of one observation. */
interface TrackedReport {
  readonly report: DoctorReport;
  /** Whether the check `broken-path` ran. */
  readonly reportsPaths: boolean;
  /** The paths. A broken path is `unknown` until it is confirmed. */
  readonly groups: readonly PathGroup[];
  readonly pathsByFinding: ReadonlyMap<string, readonly PathSet[]>;
  readonly assertions: readonly AssertionResult[];
  /** The keys of the changes that are pending, but not yet overdue. A run from cron is not awaited. */
  readonly awaited: ReadonlySet<string>;
  /** The keys of the changes that have been pending for the whole timeout, or whose cron job is overdue, by finding ID. */
  readonly overdue: ReadonlyMap<string, readonly string[]>;
  /** When the result can change although no row does, on the caller's clock; `Infinity` if it cannot. */
  readonly expiresAt: number;
}

/** The options of a `FindingConfirmer`. */
export interface TrackerOptions extends Pick<InspectOptions, "verbose" | "withoutPaths" | "baseline"> {
  /** Returns the findings that the caller will show; by default all. The changes of the others are not awaited. */
  readonly selectShown?: (report: DoctorReport) => readonly DoctorFinding[];
}

/** The parts of an observation that confirm the findings of a later one. */
interface Evidence {
  /** The keys of the overdue changes. */
  readonly expired: readonly string[];
  /** The results of `getFaultKey`. */
  readonly faults: ReadonlySet<string>;
  readonly wasBroken: (set: PathSet) => boolean;
}

/** The delay of the observation that confirms a new finding. */
const CONFIRMATION_DELAY_MS = 500;

/**
 * Confirms findings in a series of observations. A pending change is reported when it is overdue. While any change
 * is on its way, another finding or a broken path is reported only if the previous observation also had it.
 */
export class FindingConfirmer {
  readonly #timeout: number;
  readonly #options: TrackerOptions;
  /** When each pending change becomes overdue. */
  #deadlines = new Map<string, number>();
  #previous: Evidence | null = null;
  /** An outage of an IC database hides most findings. It must not make them wait for another confirmation. */
  #lastWithIc: Evidence | null = null;

  /** @param timeout how long a change may be pending, in milliseconds */
  constructor(timeout: number, options: TrackerOptions = {}) {
    this.#timeout = timeout;
    this.#options = options;
  }

  /** Returns the warnings and errors that the caller would show. */
  listShown(report: DoctorReport): DoctorFinding[] {
    const shown = this.#options.selectShown?.(report) ?? report.findings;
    return shown.filter(({ severity }) => severity !== "note");
  }

  /** Runs the checks on a state that is not older than the time `now`, in milliseconds. */
  observe(deployment: DeploymentState, checks: readonly DoctorCheck[], now: number): TrackedReport {
    return runSteps(this.observeInSteps(deployment, checks, now));
  }

  /** Like `observe`. Observations must not overlap. */
  *observeInSteps(
    deployment: DeploymentState,
    checks: readonly DoctorCheck[],
    now: number,
  ): Steps<TrackedReport> {
    const beforeOutage = deployment.hasIc ? this.#lastWithIc : null;
    for (const key of beforeOutage?.expired ?? []) this.#deadlines.set(key, now);
    const expired = new Set([...this.#deadlines].flatMap(([key, deadline]) => (deadline <= now ? key : [])));
    const { report, pending, scheduled, reportsPaths, groups, pathsByFinding, assertions } =
      yield* inspectInSteps(deployment, checks, {
        ...this.#options,
        overdue: { keys: expired, timeout: this.#timeout },
      });
    const shown = this.listShown(report).filter(({ id }) => pending.has(id));
    const changes = new Map(
      shown.flatMap(({ id }) => (scheduled.has(id) ? [] : [[id, pending.get(id) ?? []]])),
    );
    const { overdue, nextDeadline } = this.#trackChanges(changes, expired, now);
    for (const { id } of shown)
      if (scheduled.get(id)?.state === "overdue") overdue.set(id, pending.get(id) ?? []);
    const awaited = new Set([...changes.values()].flat().filter((key) => !expired.has(key)));
    const isSettled = awaited.size === 0;

    const faults = report.findings.filter(({ id }) => !changes.has(id) || overdue.has(id));
    // Compare broken paths by their source and destination, because the cause can move to another zone
    // between two observations.
    const isRepeated = (fault: DoctorFinding) =>
      [this.#previous, beforeOutage].some(
        (earlier) =>
          earlier !== null &&
          (pathsByFinding.get(fault.id)?.some(earlier.wasBroken) ||
            (fault.code !== brokenPath.code && earlier.faults.has(getFaultKey(fault)))),
      );
    const findings = faults.filter((fault) => isSettled || overdue.has(fault.id) || isRepeated(fault));
    const listPaths = ({ id }: DoctorFinding) => pathsByFinding.get(id) ?? [];
    this.#previous = {
      expired: [...this.#deadlines.keys()].filter((key) => expired.has(key)),
      faults: new Set(faults.map(getFaultKey)),
      wasBroken: createPathMatcher(faults.flatMap(listPaths)),
    };
    if (deployment.hasIc) this.#lastWithIc = this.#previous;

    const confirmedGroups = isSettled ? groups : markUnconfirmedPaths(groups, findings.flatMap(listPaths));
    const paths =
      isSettled || report.paths === null
        ? report.paths
        : summarizeReachability({ groups: confirmedGroups }).counts;
    return {
      report: { ...report, findings, paths },
      reportsPaths,
      groups: confirmedGroups,
      pathsByFinding,
      assertions,
      awaited,
      overdue,
      expiresAt:
        findings.length < faults.length ? Math.min(nextDeadline, now + CONFIRMATION_DELAY_MS) : nextDeadline,
    };
  }

  #trackChanges(changes: ReadonlyMap<string, readonly string[]>, expired: ReadonlySet<string>, now: number) {
    const earlier = this.#deadlines;
    this.#deadlines = new Map();
    let nextDeadline = Number.POSITIVE_INFINITY;
    for (const key of [...changes.values()].flat()) {
      const deadline = earlier.get(key) ?? now + this.#timeout;
      this.#deadlines.set(key, deadline);
      if (!expired.has(key)) nextDeadline = Math.min(nextDeadline, deadline);
    }
    const overdue = [...changes].map(([id, keys]) => [id, keys.filter((key) => expired.has(key))] as const);
    return {
      overdue: new Map<string, readonly string[]>(overdue.filter(([, keys]) => keys.length > 0)),
      nextDeadline,
    };
  }
}

/**
 * Returns a key that identifies a finding by its check and zone. The key omits the rows, because they can
 * change with the routes.
 */
function getFaultKey({ code, zone }: DoctorFinding): string {
  return joinKey(code, zone ?? "");
}

function markUnconfirmedPaths(groups: readonly PathGroup[], confirmed: readonly PathSet[]): PathGroup[] {
  const isConfirmed = createPathMatcher(confirmed);
  return groups.map((group) =>
    isBroken(group.verdict) && !isConfirmed(group) ? { ...group, verdict: "unknown", causes: [] } : group,
  );
}

/** Returns a function that checks whether a set has a path in common with one of `sets`. */
export function createPathMatcher(sets: readonly PathSet[]): (set: PathSet) => boolean {
  const getRouters = ({ sources: [from], destinations: [to] }: PathSet) =>
    JSON.stringify([from?.zone, from?.router, to?.zone, to?.router]);
  const setsByRouters = groupByKeys(sets, (set) => [getRouters(set)]);
  return (set) =>
    (setsByRouters.get(getRouters(set)) ?? []).some(
      (other) => sharePrefix(set.sources, other.sources) && sharePrefix(set.destinations, other.destinations),
    );
}

function sharePrefix(a: readonly PathNetwork[], b: readonly PathNetwork[]): boolean {
  const prefixes = new Set(a.map(({ prefix }) => prefix));
  return b.some(({ prefix }) => prefixes.has(prefix));
}
