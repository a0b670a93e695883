import type { DeploymentState } from "#deployment/state/deployment-state";
import type { HealthSummary } from "./health-summary.ts";

/** The latest results of a `HealthMonitor`. */
export interface MonitorReport {
  /** The state of the databases and components. Its rows change when the next evaluation starts. */
  readonly deployment: DeploymentState;
  readonly health: HealthSummary;
  /** False at the start, and after a database was lost or has returned, until all domains are evaluated. */
  readonly isComplete: boolean;
  /** The results include all changes up to this time, in milliseconds on each clock; 0 before the first analysis. */
  readonly analyzedAt: { readonly monotonic: number; readonly epoch: number };
  readonly evaluations: number;
  /** How often a path was retired. */
  readonly retiredPaths: number;
}
