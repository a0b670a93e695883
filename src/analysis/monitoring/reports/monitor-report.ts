import type { Mute } from "#analysis/doctor/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { HealthSummary, LossOutcome } from "../shards/health-summary.ts";

/** The latest results of a `HealthMonitor`. */
export interface MonitorReport {
  /** The state of the databases and components. Its rows change when the next evaluation starts. */
  readonly deployment: DeploymentState;
  readonly health: HealthSummary;
  readonly mutes: readonly Mute[];
  /** False at the start, and after a database was lost or has returned, until all domains are evaluated. */
  readonly isComplete: boolean;
  /**
   * True until the first analysis is complete, and each change that was pending in it is applied or overdue. Until then,
   * the results can omit a fault that is older than the monitor.
   */
  readonly isStarting: boolean;
  /** Whether a database has not sent its first contents, and may be merely slow. It ends with the monitor's timeout. */
  readonly awaitsDatabase?: boolean;
  /**
   * The results include all changes up to this time, except for the deferred ones. In milliseconds on each clock; 0
   * before the first analysis.
   */
  readonly analyzedAt: { readonly monotonic: number; readonly epoch: number };
  /**
   * When the oldest change of a VM or pod arrived that the results omit (see `WorkloadPause`), on the clock of
   * `performance.now`. Absent if no change is deferred.
   */
  readonly deferredSince?: number | undefined;
  /**
   * When each unreadable zone, or with the key null an IC database, was lost; see `DoctorFinding.since`. Only
   * `IncidentHistory.addTimes` sets it.
   */
  readonly unreadSince?: ReadonlyMap<string | null, string | null>;
  readonly evaluations: number;
  /** How often a path was retired. */
  readonly retiredPaths: number;
  /**
   * What has become of the paths of the current and recent IC0655 findings, by identity, also across a restart. A
   * finding that has ended and has no entry was repaired.
   */
  readonly lossOutcomes?: ReadonlyMap<string, LossOutcome>;
}
