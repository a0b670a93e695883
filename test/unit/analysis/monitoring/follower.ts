/** Drives the incremental analysis on a fake `performance` clock, and compares it with a direct read. */

import { vi } from "vitest";
import type { Mute, MutedDiagnosis } from "#analysis/doctor/index";
import { DOCTOR_CHECKS, FindingConfirmer } from "#analysis/doctor/index";
import { IncrementalHealth } from "#analysis/monitoring/incremental-health";
import type { LossRecords } from "#analysis/monitoring/losses/loss-records";
import type { MemorySnapshot } from "#analysis/monitoring/losses/memory-snapshot";
import type { PathList } from "#analysis/monitoring/losses/path-list";
import type { MonitorReport } from "#analysis/monitoring/reports/monitor-report";
import { getShownState } from "#analysis/status/health";
import { omitOtherTenants } from "#analysis/status/selected-findings";
import { decodeLosses, encodeLosses } from "#commands/icctl/health/loss-file-format";
import { decodePaths, encodePaths } from "#commands/icctl/health/path-file-format";
import { buildStatusResults } from "#commands/icctl/health/results";
import { runSteps } from "#core/util/steps";
import { createEmptyRowSource, DeploymentState } from "#deployment/state/deployment-state";
import { buildDeployment } from "#test/harness/analysis/fixture-mutations";
import { markChangedRows } from "#test/harness/analysis/row-changes";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";

export const TIMEOUT_MS = 10_000;
export const DAY_MS = 86_400_000;
/** A `maxDuration` that every evaluation exceeds. */
export const POSTPONE_ALL_SHARDS = -1;

export function omitDatabases(
  { dumps, rows }: DeploymentState,
  ...databases: ("icNb" | "icSb")[]
): DeploymentState {
  const replace = <T>(build: (database: "icNb" | "icSb") => T) =>
    Object.fromEntries(databases.map((database) => [database, build(database)]));
  return new DeploymentState(
    { ...dumps, ...replace(buildUnreachable) },
    { ...rows, ...replace(createEmptyRowSource) },
  );
}

/** Returns a state in which the NB of a zone is unreadable. */
export function omitNb(deployment: DeploymentState, name: string): DeploymentState {
  const { dumps, rows } = deployment;
  const index = deployment.getConfigIndex(name);
  return new DeploymentState(
    {
      ...dumps,
      zones: dumps.zones.map((zone, i) => (i === index ? { ...zone, nb: buildUnreachable("nb") } : zone)),
    },
    {
      ...rows,
      zones: rows.zones.map((zone, i) => (i === index ? { ...zone, nb: createEmptyRowSource("nb") } : zone)),
    },
  );
}

/** Follows a series of states, each of which is sharded. */
export class Follower {
  readonly incremental = new IncrementalHealth(TIMEOUT_MS, 1);
  mutes: Mute[];
  #deployment: DeploymentState;

  constructor(
    deployment = buildDeployment(),
    mutes: Mute[] = [],
    losses: LossRecords | null = null,
    paths: PathList | null = null,
  ) {
    this.mutes = mutes;
    this.#deployment = deployment;
    runSteps(this.incremental.memory.restore(losses, paths, performance.now()));
    this.advance(0);
  }

  /** Reports the rows that differ from the previous state, as a replica would. */
  change(deployment: DeploymentState): this {
    markChangedRows(this.incremental, this.#deployment, deployment);
    this.#deployment = deployment;
    return this.advance(0);
  }

  advance(milliseconds: number): this {
    vi.advanceTimersByTime(milliseconds);
    do runSteps(this.incremental.evaluate(this.#deployment, this.mutes));
    while (this.incremental.dueAt <= performance.now());
    return this;
  }

  get report(): MonitorReport {
    const { health, isComplete, isStarting, evaluations, retiredPaths, lossOutcomes } = this.incremental;
    const analyzedAt = { monotonic: 1, epoch: 1 };
    return {
      deployment: this.#deployment,
      health,
      mutes: this.mutes,
      isComplete,
      isStarting,
      evaluations,
      retiredPaths,
      lossOutcomes,
      analyzedAt,
    };
  }

  get snapshot(): MemorySnapshot {
    const { snapshot } = this.incremental.memory;
    if (snapshot === null) throw new Error("nothing was evaluated");
    return snapshot;
  }

  /** Starts another process with the files that this one writes at its stop. */
  async restart(deployment: DeploymentState, downtime = 0, maxLossBytes?: number): Promise<Follower> {
    const losses = await encodeLosses(this.snapshot.records, maxLossBytes);
    const { text } = encodePaths(this.snapshot.paths);
    vi.advanceTimersByTime(downtime);
    const paths = text === null ? null : decodePaths(text);
    return new Follower(deployment, this.mutes, await decodeLosses(losses.text), paths);
  }

  get codes(): string[] {
    return listCodes(this.incremental.health.findings);
  }

  get losses(): string[] {
    return this.codes.filter((code) => code.startsWith("IC0655"));
  }
}

export function listCodes(
  findings: readonly { code: string; zone: string | null; severity: string }[],
): string[] {
  return [
    ...new Set(
      findings.flatMap(({ code, zone, severity }) => (severity === "note" ? [] : `${code} ${zone}`)),
    ),
  ].sort();
}

/** The findings about rows that no router or transit switch leads to. */
export const OUTSIDE_ANY_DOMAIN = /backend 10\.0\.2\.5 |switch ls8:/;

/** Omits the texts, which can name another example or count the rows of one shard. */
export function summarizeResults(diagnosed: MutedDiagnosis) {
  const { status, findings } = buildStatusResults(diagnosed, []);
  const { zones, ic, transits, detachedRouters, paths, assertions } = status;
  const parts = [ic, ...zones, ...zones.flatMap(({ steps }) => steps), ...transits, ...detachedRouters];
  return {
    states: parts.map((part) => `${getShownState(part)} ${part.code}`),
    identities: diagnosed.diagnosis.findings
      .map((own) => `${own.id} ${own.severity} ${own.paths?.count}`)
      .sort(),
    findings,
    paths,
    assertions,
  };
}

/** Diagnoses a state like a direct read, which waits for the pending changes. */
export function diagnoseDirectly(deployment: DeploymentState): MutedDiagnosis {
  const tracker = new FindingConfirmer(TIMEOUT_MS);
  const first = tracker.observe(deployment, DOCTOR_CHECKS, 0);
  const { report } =
    first.awaited.size === 0 ? first : tracker.observe(deployment, DOCTOR_CHECKS, TIMEOUT_MS);
  const findings = report.findings.filter(({ text }) => !OUTSIDE_ANY_DOMAIN.test(text));
  const diagnosis = omitOtherTenants(deployment, { ...report, findings });
  return { deployment, diagnosis, mutes: [], mutedCount: 0 };
}
